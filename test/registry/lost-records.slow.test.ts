/** Clients keep schema ids in their caches and records, so an id must not get a second schema. */
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom, silentLogger, systemClock } from '../../src/base/index.ts';
import { SchemasLog } from '../../src/schemas/registry/schemas-log.ts';
import { startBroker, startCluster, type TestCluster } from '../../src/test-kit/index.ts';
import { CreateTopics } from '../../src/wire/messages/index.ts';
import { buildBatch } from '../../src/wire/records/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { client, createTopic, fetchFrom, produceTo } from '../support/broker.ts';
import { controller, member } from '../support/quorum.ts';
import { WireClient } from '../support/wire-client.ts';

jest.setTimeout(30_000);

async function call(url: string, method: string, body?: object): Promise<unknown> {
  const headers = { 'content-type': 'application/json', connection: 'close' };
  return (await fetch(url, { method, headers, body: body ? JSON.stringify(body) : null })).json();
}

const register = (url: string | undefined, type: string, subject = type): Promise<unknown> =>
  call(`${url}/subjects/${subject}/versions`, 'POST', { schema: `"${type}"` });

test('a schema id survives a power loss', async () => {
  let fs = new MemoryFileSystem({ simulateCrashes: true });
  const configs = { 'ottla.schema.registry.listener': '127.0.0.1:0' };
  for (const [index, type] of ['int', 'long', 'string'].entries()) {
    const { broker } = await startBrokerIn({ clock: systemClock, fs }, configs);
    const answer = await register(`http://127.0.0.1:${broker.schemaRegistryPort}`, type);
    fs = fs.afterPowerLoss(new SeededRandom(index));
    await broker.close();
    expect(answer).toMatchObject({ id: index + 1 });
  }
});

describe('after compaction and a restart', () => {
  type Request = readonly [method: string, path: string, body?: object];
  const SOFT: Request = ['DELETE', '/subjects/:.a:long'];
  const PERMANENT: Request = ['DELETE', '/subjects/:.a:long?permanent=true'];

  /** Sends requests to a registry with the ids 1 and 2 in context `.a`. Returns the records of `_schemas` that compaction keeps. */
  async function compactedAfter(requests: readonly Request[]) {
    await using broker = await startBroker({ schemaRegistry: true });
    for (const type of ['int', 'long']) await register(broker.schemaRegistryUrl, type, `:.a:${type}`);
    for (const [method, path, body] of requests)
      expect(await call(`${broker.schemaRegistryUrl}${path}`, method, body)).not.toHaveProperty('error_code');
    const latest = new Map((await broker.records('_schemas')).map(({ key, value }) => [key, value]));
    return [...latest].flatMap(([key, value]) => (value === null ? [] : { key, value }));
  }

  test.each<[string, Request[]]>([
    ['a deleted subject', [SOFT, PERMANENT]],
    ['a deleted version', [SOFT, ['DELETE', '/subjects/:.a:long/versions/1?permanent=true']]],
    ['a version that the mode IMPORT has cleared', [SOFT, ['PUT', '/mode/:.a:long', { mode: 'IMPORT' }]]],
    [
      'a version that an import has replaced',
      [
        ['PUT', '/mode/:.a:long?force=true', { mode: 'IMPORT' }],
        ['POST', '/subjects/:.a:long/versions', { schema: '"int"', id: 1, version: 1 }],
      ],
    ],
  ])('no schema gets the id of %s', async (_, requests) => {
    const records = await compactedAfter(requests);
    await using broker = await startBroker({ schemaRegistry: true });
    await broker.produce('_schemas', records);
    expect(await register(broker.schemaRegistryUrl, 'string', ':.a:string')).toMatchObject({ id: 3 });
    expect(await register(broker.schemaRegistryUrl, 'string')).toMatchObject({ id: 1 });
  });

  test.each<[string, Request[]]>([
    ['a soft deletion', [SOFT]],
    [
      'a deletion of one of its subjects',
      [['POST', '/subjects/:.a:b/versions', { schema: '"long"' }], SOFT, PERMANENT],
    ],
    ['a deletion of a lower one', [['POST', '/subjects/:.a:b/versions', { schema: '"null"' }], SOFT, PERMANENT]],
  ])('the highest id has no record of its own after %s', async (_, requests) => {
    expect(JSON.stringify(await compactedAfter(requests))).not.toContain('NOOP');
  });
});

test('the next change keeps the highest id that another registry has deleted, once', async () => {
  await using broker = await startBroker({ schemaRegistry: true });
  await register(broker.schemaRegistryUrl, 'int');
  const key = JSON.stringify({ keytype: 'SCHEMA', subject: 'int', version: 1, magic: 1 });
  await broker.produce('_schemas', [{ key, value: null }]);
  for (const compatibility of ['FULL', 'NONE'])
    await call(`${broker.schemaRegistryUrl}/config`, 'PUT', { compatibility });
  expect((await broker.records('_schemas')).filter((record) => record.key?.includes('NOOP'))).toMatchObject([
    { key: '{"keytype":"NOOP","context":".","magic":0}', value: '{"highestId":1}' },
  ]);
});

test('a registry of a cluster stores a missing highest id, also if it has only served a read', async () => {
  const quorum = await controller();
  const reader = await member(1, quorum, { configs: { 'ottla.schema.registry.listener': '127.0.0.1:0' } });
  const wire = await client(reader);
  await createTopic(wire, '_schemas');
  await member(2, quorum);
  await call(`http://127.0.0.1:${reader.broker.schemaRegistryPort}/subjects`, 'GET');
  const key = Buffer.from(JSON.stringify({ keytype: 'SCHEMA', subject: 's', version: 1, magic: 1 }));
  const schema = Buffer.from(JSON.stringify({ subject: 's', version: 1, id: 7, schema: '"int"', deleted: false }));
  const records = [schema, null].map((value) => ({ timestampMs: Date.now(), key, value }));
  await produceTo(wire, '_schemas', buildBatch({ baseOffset: 0, records }));
  expect(String((await fetchFrom(wire, '_schemas', 2, { maxWaitMs: 20_000 })).records)).toContain('{"highestId":7}');
});

let running: TestCluster | undefined;
afterEach(() => running?.stop());

/** Broker 1 serves the registry, which has read the ids 1 and 2 when `successor` takes `_schemas` over from broker 2. */
async function afterElection(kind: 'clean' | 'unclean', successor: number) {
  const config = { 'unclean.leader.election.enable': true, 'min.insync.replicas': 1 };
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  const cluster = (running = await startCluster({ brokers: 4, schemaRegistry: true, config, logger }));
  const url = cluster.schemaRegistryUrl;
  const admin = await WireClient.connect(cluster.port);
  // With fewer than three replicas, the controller would add one.
  const assignments = [{ partitionIndex: 0, brokerIds: [2, successor, 4] }];
  const topics = [{ name: '_schemas', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
  await admin.request(CreateTopics, 7, { topics, timeoutMs: 30_000 });
  admin.close();
  await cluster.waitForReplicas('_schemas');
  await register(url, 'int');
  await cluster.brokers[3]?.stop();
  if (kind === 'unclean') await cluster.brokers[successor - 1]?.stop();
  await register(url, 'long');
  await cluster.brokers[1]?.kill();
  if (kind === 'unclean') await cluster.brokers[successor - 1]?.restart();
  await cluster.leader('_schemas');
  const subjects = async (): Promise<unknown> => (await fetch(`${url}/subjects`)).json();
  return { cluster, url, subjects, losses: () => warnings.filter((text) => text.includes('_schemas again')).length };
}

/** Writes like another registry, from id 3 on. */
async function produceSchemas(cluster: TestCluster, types: readonly string[]): Promise<void> {
  for (const [index, subject] of types.entries()) {
    const key = JSON.stringify({ keytype: 'SCHEMA', subject, version: 1, magic: 1 });
    const value = JSON.stringify({ subject, version: 1, id: 3 + index, schema: `"${subject}"`, deleted: false });
    await cluster.produce('_schemas', [{ key, value }]);
  }
}

test('a running registry gives out new ids after an unclean election', async () => {
  const { url, subjects } = await afterElection('unclean', 3);
  expect([await register(url, 'string'), await register(url, 'bytes')]).toMatchObject([{ id: 3 }, { id: 4 }]);
  expect(await subjects()).toEqual(['bytes', 'int', 'string']);
});

test('a test cluster gives out new ids after an unclean election and the end of the broker with its registry', async () => {
  const { cluster, url } = await afterElection('unclean', 3);
  await cluster.brokers[0]?.kill();
  expect(await register(url, 'string')).toMatchObject({ id: 3 });
});

test('a restored test cluster gives out the ids after its snapshot again', async () => {
  await using cluster = await startCluster({ brokers: 2, schemaRegistry: true });
  await register(cluster.schemaRegistryUrl, 'int');
  const snapshot = await cluster.snapshot();
  await register(cluster.schemaRegistryUrl, 'long');
  await cluster.restore(snapshot);
  expect(await register(cluster.schemaRegistryUrl, 'string')).toMatchObject({ id: 2 });
});

test.each([[['null']], [['null', 'string']]])(
  'a registry finds %j of another one at the lost offsets',
  async (types) => {
    const { cluster, url, subjects, losses } = await afterElection('unclean', 3);
    await produceSchemas(cluster, types);
    expect(await register(url, 'bytes')).toMatchObject({ id: 3 + types.length });
    expect(await subjects()).toEqual(['bytes', 'int', ...types]);
    expect(losses()).toBe(1);
  },
);

test.each([1, 3])('a registry keeps its state after a clean election of broker %i', async (successor) => {
  const { subjects, losses } = await afterElection('clean', successor);
  expect(await subjects()).toEqual(['int', 'long']);
  expect(losses()).toBe(0);
});

test('a registry notices that a second unclean election has restored the first log', async () => {
  const { cluster, url, subjects } = await afterElection('unclean', 3);
  await register(url, 'bytes');
  await cluster.brokers[2]?.kill();
  await cluster.brokers[1]?.restart();
  await cluster.leader('_schemas');
  expect(await subjects()).toEqual(['int', 'long']);
});

test('a registry notices an unclean election between finding the end and reading up to it', async () => {
  const { cluster, url, subjects } = await afterElection('unclean', 3);
  await produceSchemas(cluster, ['null', 'string']);
  // The last answer of the first leader.
  jest.spyOn(SchemasLog.prototype, 'end').mockResolvedValueOnce({ offset: 3, leaderEpoch: 0 });
  await register(url, 'bytes');
  expect(await subjects()).toEqual(['bytes', 'int', 'null', 'string']);
});
