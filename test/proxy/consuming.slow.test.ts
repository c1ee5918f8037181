/** Consumer instances: above all, a commit covers only records that an answer has contained. */
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { expect, test } from '@jest/globals';
import { SimulatedClock, silentLogger } from '../../src/base/index.ts';
import type { TestBrokerOptions } from '../../src/test-kit/index.ts';
import { openProxy } from '../../src/front-ends/proxy/index.ts';
import { broker } from '../support/broker.ts';
import { mediaType, proxyAt, refusal } from '../support/proxy.ts';
import { eventually } from '../support/until.ts';

const FIRST = { topic: 'orders', partition: 0 };
const MANUAL = { 'auto.commit.enable': 'false' };

async function withOrders(options: TestBrokerOptions = {}) {
  const own = await broker({ proxy: true, ...options });
  const http = proxyAt(own.proxyUrl);
  await http.produceValues('orders', 1, 2, 3);
  return { own, http };
}

function proxyFor(bootstrapServers: string, clock = new SimulatedClock()) {
  const target = {
    properties: new Map([['bootstrap.servers', bootstrapServers]]),
    mechanisms: undefined,
    registry: undefined,
  };
  return openProxy({ host: '127.0.0.1', port: 0, target: () => target, logger: silentLogger, clock });
}

type Instance = Awaited<ReturnType<ReturnType<typeof proxyAt>['instance']>>;
const committed = async ({ call }: Instance): Promise<unknown> =>
  (await call('GET /offsets', { partitions: [FIRST] })).body;

test('an instance is created, subscribed, read and deleted', async () => {
  const { http } = await withOrders();
  const { call, read } = await http.instance('g', ['orders'], { name: 'a/b' });
  expect(await http.send('POST /consumers/g', { name: 'a/b' })).toMatchObject(refusal(40902));
  expect(await http.send('POST /consumers/g', { format: 'xml' })).toMatchObject(refusal(42204));
  expect(await call('GET /records', undefined, { accept: mediaType('avro') })).toMatchObject(refusal(40601));
  expect((await read())[0]).toEqual({ ...FIRST, key: null, value: 1, offset: 0 });
  expect((await call('GET /subscription')).body).toEqual({ topics: ['orders'] });
  expect((await call('GET /assignments')).body).toEqual({ partitions: [FIRST] });
  expect(await call('POST /assignments', { partitions: [FIRST] })).toMatchObject(refusal(40903));
  expect((await call('DELETE /subscription')).status).toBe(204);
  expect(await call('GET /records')).toMatchObject(refusal(40903));
  expect((await call('DELETE')).status).toBe(204);
  expect(await call('GET /records')).toMatchObject(refusal(40403));
});

test('a record above max_bytes is returned, and no commit covers the records after it', async () => {
  const { http } = await withOrders();
  const manual = await http.instance('g', ['orders'], MANUAL);
  expect(await manual.values('max_bytes=1&timeout=10000')).toEqual([1]);
  expect(await committed(manual)).toEqual({ offsets: [] });
  await manual.call('POST /offsets');
  expect(await committed(manual)).toMatchObject({ offsets: [{ offset: 1 }] });
  await manual.call('DELETE');
  const automatic = await http.instance('g', ['orders']);
  expect(await automatic.values('max_bytes=1&timeout=10000')).toEqual([2]);
  await automatic.call('DELETE');
  expect(await (await http.instance('g', ['orders'])).values()).toEqual([3]);
});

test('records that were collected for a client that has gone are returned again', async () => {
  const { own, http } = await withOrders();
  const waiting = await http.instance('g', [], { 'fetch.min.bytes': 1000 });
  await waiting.call('POST /assignments', { partitions: [FIRST] });
  await new Promise((gone) =>
    request(`${own.proxyUrl}${waiting.path}/records?timeout=60000`, { signal: AbortSignal.timeout(300) })
      .on('error', gone)
      .end(),
  );
  await waiting.call('POST /offsets');
  expect(await committed(waiting)).toMatchObject({ offsets: [{ offset: 0 }] });
  expect(await waiting.values('max_bytes=2&timeout=10000')).toEqual([1, 2]);
});

test('a commit stores the given offset plus 1, and a seek drops the records that were fetched ahead', async () => {
  const { own, http } = await withOrders();
  const instance = await http.instance('g', [], MANUAL);
  const { call, values } = instance;
  expect(await call('POST /positions', { offsets: [{ ...FIRST, offset: 2 }] })).toMatchObject(refusal(40903));
  await call('POST /assignments', { partitions: [FIRST] });
  expect(await values('max_bytes=1&timeout=10000')).toEqual([1]);
  await call('POST /positions', { offsets: [{ ...FIRST, offset: 2 }] });
  expect(await values()).toEqual([3]);
  await call('POST /offsets', { offsets: [{ ...FIRST, offset: 1, metadata: 'm' }] });
  expect(await committed(instance)).toEqual({ offsets: [{ ...FIRST, offset: 2, metadata: 'm' }] });
  await call('POST /positions/beginning', { partitions: [FIRST] });
  expect(await values()).toEqual([1, 2, 3]);
  await call('POST /positions', {
    timestamps: [{ ...FIRST, timestamp: new Date(own.clock.now() - 60_000).toISOString() }],
  });
  expect(await values('max_bytes=1&timeout=10000')).toEqual([1]);
  await call('POST /positions/end', { partitions: [FIRST] });
  await http.produceValues('orders', 4);
  expect(await values()).toEqual([4]);
});

test('a commit of a record that was not returned is refused, unless a seek has skipped it', async () => {
  const { http } = await withOrders();
  const instance = await http.instance('g', ['orders'], MANUAL);
  const commit = (offset: number, partition = 0) =>
    instance.call('POST /offsets', { offsets: [{ ...FIRST, partition, offset }] });
  expect(await instance.values('max_bytes=1&timeout=10000')).toEqual([1]);
  expect(await commit(1)).toMatchObject(refusal(40903));
  expect(await commit(0, 1)).toMatchObject(refusal(40903));
  expect(await committed(instance)).toEqual({ offsets: [] });
  await instance.call('POST /positions/beginning', { partitions: [FIRST] });
  expect((await commit(0)).status).toBe(200);
  await instance.call('POST /positions/end', { partitions: [FIRST] });
  expect((await commit(2)).status).toBe(200);
  expect(await committed(instance)).toMatchObject({ offsets: [{ offset: 3 }] });
});

test('without its broker, an instance answers with an error instead of no records', async () => {
  const own = await broker({ topics: ['orders'] });
  const proxy = await proxyFor(own.bootstrapServers);
  try {
    const http = proxyAt(proxy.url);
    const [reading, joining] = [await http.instance('g', [], MANUAL), await http.instance('h', [], MANUAL)];
    await reading.call('POST /assignments', { partitions: [FIRST] });
    expect(await reading.values('timeout=0')).toEqual([]);
    await own.stop();
    await joining.call('POST /subscription', { topics: ['orders'] });
    const answers = await Promise.all([reading, joining].map(({ call }) => call('GET /records?timeout=0')));
    expect(answers).toMatchObject([refusal(50003), refusal(50003)]);
  } finally {
    await proxy.reset();
    await proxy.close();
  }
});

test.each(['closes', 'stays open'])(
  'an answer is returned again if its connection %s before it is sent',
  async (how) => {
    const own = await broker({ proxy: true });
    const http = proxyAt(own.proxyUrl);
    for (let count = 0; count < 8; count++) await http.produceValues('orders', 'x'.repeat(1_000_000));
    const instance = await http.instance('g', ['orders'], { format: 'binary', 'fetch.min.bytes': 8_000_000 });
    const unread = request(`${own.proxyUrl}${instance.path}/records?timeout=60000`).end();
    const [response] = (await once(unread, 'response')) as [IncomingMessage];
    response.on('error', () => {});
    if (how === 'closes') unread.destroy();
    await instance.call('POST /offsets');
    unread.destroy();
    expect(await committed(instance)).toMatchObject({ offsets: [{ offset: 0 }] });
    expect((await instance.read('max_bytes=1&timeout=10000'))[0]?.offset).toBe(0);
  },
);

test('after an answer that got lost, a new instance with manual commits returns its records', async () => {
  const { http } = await withOrders();
  const first = await http.instance('g', ['orders'], MANUAL);
  await first.read('max_bytes=1&timeout=10000');
  await first.call('POST /offsets');
  await first.read();
  await first.call('DELETE');
  expect(await (await http.instance('g', ['orders'], MANUAL)).values()).toEqual([2, 3]);
});

test("a commit can have Redpanda's form", async () => {
  const { http } = await withOrders();
  const instance = await http.instance('g', ['orders'], MANUAL);
  await instance.read();
  await instance.call('POST /offsets', { partitions: [{ ...FIRST, offset: 1 }] });
  expect(await committed(instance)).toMatchObject({ offsets: [{ offset: 2 }] });
  await instance.call('POST /offsets', { partitions: [] });
  expect(await committed(instance)).toMatchObject({ offsets: [{ offset: 3 }] });
  expect(await instance.call('POST /offsets', { partitions: [], offsets: [] })).toMatchObject(refusal(422));
});

test('a record that cannot be decoded is returned once, in an error', async () => {
  const { http } = await withOrders();
  await http.produce('orders', { records: [{ value: 'ew==' }, { value: 'NQ==' }] }, 'binary');
  const { call, values } = await http.instance('g', ['orders']);
  expect(await values()).toEqual([1, 2, 3]);
  // HTTP libraries would repeat the request after the status 408.
  expect(await call('GET /records?timeout=10000')).toMatchObject({
    status: 422,
    body: { error_code: 40801, record: { offset: 3, value: 'ew==' } },
  });
  expect(await values()).toEqual([5]);
});

test('without a registry, a record with a schema is neither skipped nor committed', async () => {
  const { http } = await withOrders();
  const instance = await http.instance('g', ['orders'], { format: 'avro' });
  expect(await instance.call('GET /records?timeout=10000')).toMatchObject(refusal(501));
  await instance.call('POST /offsets');
  expect(await committed(instance)).toMatchObject({ offsets: [{ offset: 0 }] });
});

test('two instances share the topics of a pattern, and get each record once', async () => {
  const { http } = await withOrders({ topics: [{ name: 'orders', partitions: 2 }] });
  const [one, other] = [await http.instance('g', []), await http.instance('g', [])];
  await one.call('POST /subscription', { topic_pattern: 'ord.*' });
  const seen = await one.values('max_bytes=1&timeout=10000');
  await other.call('POST /subscription', { topic_pattern: 'ord.*' });
  await eventually(async () => expect((await other.call('GET /assignments')).body).toMatchObject({ partitions: [{}] }));
  await http.produce('orders', { records: [0, 1].map((partition) => ({ partition, value: 4 + partition })) });
  await eventually(async () => {
    for (const each of [one, other]) seen.push(...(await each.values('timeout=50')));
    expect(seen.toSorted()).toEqual([1, 2, 3, 4, 5]);
  });
});

test('instances that lose the records which they have fetched ahead skip none', async () => {
  const { http } = await withOrders();
  await http.produce('orders', { records: [{ value: 'ew==' }] }, 'binary');
  const all = await Promise.all(Array.from({ length: 40 }, (_, group) => http.instance(`g${group}`, ['orders'])));
  for (const value of [1, 2])
    expect(await Promise.all(all.map(({ values }) => values('max_bytes=1&timeout=10000')))).toEqual(
      all.map(() => [value]),
    );
});

test('a reset of the test broker ends the instances, and a fork has its own proxy', async () => {
  const { own, http } = await withOrders();
  const { call, values } = await http.instance('g', ['orders']);
  await values();
  await using fork = await own.fork();
  await own.reset();
  expect(await call('GET /records')).toMatchObject(refusal(40403));
  expect((await http.produceValues('orders', 9)).body).toMatchObject({ offsets: [{ offset: 0 }] });
  expect((await proxyAt(fork.proxyUrl).produceValues('orders', 9)).body).toMatchObject({ offsets: [{ offset: 3 }] });
});

test('instances are limited, and end after five minutes without a request', async () => {
  const clock = new SimulatedClock();
  const proxy = await proxyFor((await broker()).bootstrapServers, clock);
  try {
    const create = async (): Promise<number> => {
      const response = await fetch(`${proxy.url}/consumers/g`, { method: 'POST' });
      return response.text().then(() => response.status);
    };
    const { call } = await proxyAt(proxy.url).instance('g', []);
    for (let count = 1; count < 2_000; count++) await create();
    expect(await create()).toBe(429);
    clock.advance(290_000);
    await call('GET /subscription');
    clock.advance(20_000);
    expect(await create()).toBe(200);
    expect((await call('GET /subscription')).status).toBe(200);
  } finally {
    await proxy.close();
  }
});
