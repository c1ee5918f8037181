/** `attachBroker` reaches a broker through its control API, and gives the results of that broker's own methods. */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { WaitTimeoutError } from '../../src/test-kit/access/wait-time.ts';
import {
  attachBroker,
  matchers,
  startBroker,
  startCluster,
  type AttachedBroker,
  type RecordMatch,
  type TestBroker,
} from '../../src/test-kit/index.ts';
import { Clients, PATIENT, send } from '../support/kafkajs-clients.ts';

const AT = new Date('2026-03-01T12:00:00Z');
const ORDER = {
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'drink', type: 'string' },
    { name: 'tag', type: 'bytes' },
  ],
};

let own: TestBroker;
let attached: AttachedBroker;

beforeAll(async () => {
  own = await startBroker({ control: true, schemas: { 'drinks-value': { schema: ORDER } } });
  attached = await attachBroker({ url: own.controlUrl });
});
beforeEach(() => attached.reset());
afterAll(() => own.stop());

const produceSamples = (): Promise<unknown> =>
  attached.produce(
    'orders',
    'coffee',
    Uint8Array.of(0xff, 1),
    { key: 'k', value: { drink: 'tea', id: 2n ** 60n, at: AT }, headers: { trace: 'a1' }, timestamp: AT },
    {
      key: Uint8Array.of(0xfe),
      value: null,
      headers: [
        ['h', Uint8Array.of(0xfd)],
        ['h', 'x'],
      ],
    },
    { value: { drink: 'milk', tag: Buffer.from('hi') }, schema: 'drinks-value' },
  );

test('records are the same on both sides', async () => {
  await produceSamples();
  const records = await attached.records('orders');
  expect(records).toEqual(await own.records('orders'));
  expect(records.map(({ valueBytes }) => valueBytes?.[0])).toEqual([0x63, 0xff, 0x7b, undefined, 0]);
  expect(records[2]?.value).toContain('1152921504606846976');
  expect(records[4]?.decodedValue).toEqual({ drink: 'milk', tag: 'aGk=' });
  for (const record of records) expect(await attached.waitForRecords('orders', record)).toEqual([record]);
});

test.each<[string, RecordMatch, number[]]>([
  ['text', 'coffee', [0]],
  ['a pattern', /^cof/, [0]],
  ['bytes', Uint8Array.of(0xff, 1), [1]],
  ['fields', { value: { id: 2n ** 60n, at: AT } }, [2]],
  ['a pattern in a decoded value', { value: { drink: /^mi/ } }, [4]],
  ['a matcher for JSON', { value: expect.objectContaining({ drink: 'tea' }) }, [2]],
  ['a matcher for the record', expect.objectContaining({ key: 'k' }), [2]],
  ['a matcher for a number', { offset: expect.closeTo(3) }, [3]],
  ['a header', { headers: { trace: expect.stringMatching(/a\d/) } }, [2]],
  ['a missing field', { value: { drink: expect.any(String), id: undefined } }, [4]],
  ['an async function', async ({ value }) => value === null, [3]],
  ['where', { key: 'k', where: ({ offset }) => offset > 2 }, []],
])('%s selects the same records on both sides', async (_, match, offsets) => {
  await produceSamples();
  for (const broker of [own, attached]) {
    const found = await broker.waitForRecords('orders', match, { count: 0, exact: false });
    expect(found.map(({ offset }) => offset)).toEqual(offsets);
  }
});

test('a matcher tells a false condition from an error, and shows the last requests', async () => {
  await send(await new Clients(attached).producer(), 'orders', 'coffee');
  expect((await matchers.toHaveRecords.call({}, attached, 'orders', ['coffee'])).pass).toBe(true);
  const missing = await matchers.toHaveRecord.call({}, attached, 'orders', /tea/, { timeout: 0 });
  expect([missing.pass, missing.message()]).toEqual([
    false,
    expect.stringMatching(/\/tea\/.*The last requests.*Produce/s),
  ]);
  await expect(matchers.toHaveTopic.call({ isNot: true }, attached, 7 as never)).rejects.toThrow(
    'must be of type string',
  );
});

test('a fault and the clock act on the broker', async () => {
  const fault = await attached.addFault({ api: 'Produce', close: 'after', times: 1 });
  await send(await new Clients(attached).producer(), 'orders', 'coffee');
  expect(await fault.wait()).toBe(1);
  expect(await attached.records('orders')).toHaveLength(2);
  await expect(attached.assertNoFindings()).rejects.toThrow('duplicate-write');
  await attached.clock.advance('8 days');
  expect(await own.records('orders')).toEqual([]);
});

test('a fault with a function is refused', async () => {
  await expect(attached.addFault({ error: 'NOT_CONTROLLER', when: () => false } as never)).rejects.toThrow('function');
});

test('stop leaves the broker running, and a false condition is a WaitTimeoutError', async () => {
  await attached.stop();
  const error = await attached.waitForTopic('later', { timeout: 0 }).catch((each: unknown) => each);
  expect(error instanceof WaitTimeoutError).toBe(true);
});

test('a leader of a cluster can be killed', async () => {
  const cluster = await startCluster({ control: true, topics: ['orders'] });
  try {
    const remote = await attachBroker({ url: cluster.controlUrl });
    const leader = await remote.leader('orders');
    await leader.kill();
    expect((await remote.leader('orders', 0, PATIENT)).nodeId).not.toBe(leader.nodeId);
    expect(remote.brokers.map(({ address }) => address)).toEqual(cluster.addresses);
  } finally {
    await cluster.stop();
  }
});

describe('attaching says what to do', () => {
  test('without an address', () => expect(attachBroker({ url: '' })).rejects.toThrow('ottla run -- COMMAND'));

  test('when the broker has stopped', async () => {
    const gone = await startBroker({ control: true });
    await gone.stop();
    await expect(attachBroker({ url: gone.controlUrl })).rejects.toThrow(
      `no control API answers at ${gone.controlUrl}`,
    );
  });
});
