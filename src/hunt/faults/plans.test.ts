import { expect, test } from '@jest/globals';
import { historyOf, requestOf, runOf } from '../../../test/support/hunted-runs.ts';
import { fc } from '../../../test/support/fast-check.ts';
import type { FetchedRange } from '../history/history.ts';
import type { Relayed } from '../service/relay.ts';
import { unusedKey } from './bad-record.ts';
import { faultOf, idsNamed, SCENARIOS } from './kinds.ts';
import { kindsFor, plansFrom } from './plans.ts';

const relayed = (name: string, texts: readonly string[]): Relayed => ({
  name,
  requests: texts.map((text) => requestOf(text)),
  isUsed: true,
  namesItself: false,
  failure: undefined,
});

function plansOf(kind: string, value: Buffer, length: number, asked = ['']): { name: string; rules: object[] }[] {
  const records = Array.from({ length }, () => ({ timestampMs: 0, key: null, value }));
  const dependencies = [relayed('PRICES', asked), relayed('STORE', asked)];
  const run = runOf(historyOf(['a']), {
    input: [['orders', records]],
    dependencies,
    registry: relayed('registry', asked),
  });
  const calm = { first: run, second: run };
  const plans = [...plansFrom(1, SCENARIOS.length, kindsFor(calm, idsNamed(kind)), calm)];
  return plans.map(({ name, faults }) => ({ name, rules: faults.map(({ rule }) => rule) }));
}

const TEXT = Buffer.from('order');

test.each([
  ['bad-record', 'badRecord', 1, [1]],
  ['bad-record', 'badRecord', 21, [expect.any(Number), 21]],
  ['tombstone', 'tombstone', 21, [expect.any(Number), 21]],
])('a %s precedes the last record, so that no update hides a loss', (kind, form, length, numbers) => {
  expect(plansOf(kind, TEXT, length)[0]?.rules).toEqual(numbers.map((number) => ({ topic: 'orders', [form]: number })));
});

test('each dependency has a run of its own', () => {
  expect(plansOf('dependency-outage', TEXT, 3).map(({ name }) => name)).toEqual([
    'seed 12, an outage of the dependency PRICES',
    'seed 12, an outage of the dependency STORE',
  ]);
});

const FRAMED = Buffer.of(0, 0, 0, 0, 1, 2);
const LOOKUP = 'GET /schemas/ids/1 HTTP/1.1';
const REGISTRATION = 'POST /subjects/bills-value/versions HTTP/1.1';
const ASSOCIATIONS = 'GET /associations/resources/-/orders HTTP/1.1';
const LATEST = 'GET /subjects/bills-value/versions/latest HTTP/1.1';
const NEW_SCHEMA = { topic: 'orders', newSchema: 3 };

test.each([
  ['looks up and registers', FRAMED, [LOOKUP, REGISTRATION], [NEW_SCHEMA, { call: 2 }]],
  ['first asks for the subject of its input', FRAMED, [ASSOCIATIONS, LOOKUP, REGISTRATION], [NEW_SCHEMA, { call: 3 }]],
  ['loads the latest version', FRAMED, [ASSOCIATIONS, LOOKUP, LATEST], [NEW_SCHEMA, { call: 3 }]],
  ['only reads', FRAMED, [ASSOCIATIONS, LOOKUP], [NEW_SCHEMA, { call: 1 }]],
  ['only registers, as with generated code', FRAMED, [REGISTRATION], [{ call: 1 }]],
  ['asks only at its start', FRAMED, [], [NEW_SCHEMA]],
  ['looks up the schema of other records', TEXT, [LOOKUP], [{ call: 1 }]],
])('the outages of the registry fit a service that %s', (_, value, asked, expected) => {
  expect(plansOf('registry', value, 9, asked).flatMap(({ rules }) => rules)).toEqual(
    expected.map((more) => ({ registryOutage: '10 s', ...more })),
  );
});

test('a connection breaks before and after each request that two records cause', () => {
  const [{ rules = [] } = {}] = plansOf('dependency-cut', TEXT, 10, Array<string>(10).fill('PUT'));
  expect(rules).toEqual(
    [1, 2].flatMap((position) => ['before', 'after'].map((when) => ({ dependency: 'PRICES', position, break: when }))),
  );
});

test.each([1, 2, 3, 4, 5])('in round %i, the single failing request is the first of a batch', (round) => {
  const deliveries = Array.from(
    { length: 10 },
    (_, at) => ({ atMs: 100 * at, from: 2 * at, to: 2 * at + 2 }) as FetchedRange,
  );
  const requests = deliveries.flatMap(({ atMs }) => [1, 2].map((ms) => requestOf('PUT', { atMs: atMs + ms })));
  const run = runOf(
    { ...historyOf(['a']), deliveries, workMs: 1_000 },
    { dependencies: [{ ...relayed('DB', []), requests }] },
  );
  const calm = { first: run, second: run };
  const [plan] = plansFrom(
    SCENARIOS.length * round + 1,
    SCENARIOS.length,
    kindsFor(calm, ['dependency-failed-request']),
    calm,
  );
  const firsts = [1, 3, 5, 7, 9].map((call) => ({ dependency: 'DB', call, fail: 'hang', for: '1 s' }));
  expect(firsts).toContainEqual(plan?.faults[0]?.rule);
});

test.each([
  [{ api: 'Fetch', call: 1, kill: 'after' }, 'kill'],
  [{ api: 'Fetch', call: 1, kill: 'after', withRecords: true }, 'kill'],
  [{ api: 'Fetch', clientId: 'shop', call: 1, deploy: 'rolling' }, 'deployment'],
  [{ api: 'Fetch', call: 1, freeze: true }, 'freeze'],
  [{ dependency: 'DB', call: 1, freeze: true }, 'freeze'],
  [{ dependency: 'DB', call: 1, fail: 'refuse', for: '8 s', restart: 'SIGKILL' }, 'dependency'],
  [{ api: 'Produce', call: 1, outage: '8 s', close: 'before' }, 'outage'],
  [{ topic: 'orders', badRecord: 2 }, 'bad record'],
  [{ registryOutage: '1 s' }, 'registry'],
  [{ dependency: 'DB', position: 2, break: 'after' }, 'broken connection'],
  [{ api: 'Produce', close: 'after' }, 'request'],
])('the saved rule %j is a fault of the kind %s, which is saved as it was', (rule, kind) => {
  expect(faultOf(rule)).toMatchObject({ kind, rule });
});

test.each([
  [{ api: 'Fetch', kill: 'after' }, 'needs a call from 1'],
  [{ api: 'Fetch', call: 1, kill: 'soon' }, 'kill must be before or after'],
  [{ api: 'Fetch', call: 1, kill: 'after', outage: '1 s' }, 'outage'],
  [{ registryOutage: '1 s', newSchema: 2 }, 'newSchema needs'],
  [{ dependency: 'DB', position: 0, break: 'after' }, 'needs a position from 1'],
  [{ tombstone: 2 }, 'tombstone needs a number from 1, and topic'],
])('refuses the rule %j', (rule, message) => {
  expect(() => faultOf(rule)).toThrow(message);
});

test.each([
  [['customer-0', 'customer-1'], 'customer-2'],
  [['{"id":7}'], '{"id":0}'],
  [['\0\0\0\0\x01\x02', '\0\0\0\0\x01\x04'], '\0\0\0\0\x01~'],
])('the key of a tombstone has the form of %j', (keys, expected) => {
  expect(unusedKey(keys.map((key) => Buffer.from(key))).toString()).toBe(expected);
});

test('the key of a tombstone is never one of the input', async () => {
  await fc.assert(
    fc.property(fc.array(fc.uint8Array({ maxLength: 6 }), { minLength: 1, maxLength: 100 }), (all) => {
      const keys = all.map((key) => Buffer.from(key));
      expect(keys).not.toContainEqual(unusedKey(keys));
    }),
  );
});
