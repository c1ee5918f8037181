/** `ottla restore` after all data folders are lost, with remote storage in a folder. */
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import { startBroker, startCluster, type TestBroker, type TestBrokerOptions } from '../../src/testing/index.ts';
import { commandsFor } from '../kit/client-command.ts';
import { endAll, ottla, ready } from '../kit/command.ts';
import { Clients, disconnectAll, PATIENT, send } from '../kit/kafkajs-clients.ts';

jest.setTimeout(180_000);

const root = mkdtempSync(join(tmpdir(), 'ottla-restore-'));
let folders = 0;
const newFolder = (): string => join(root, String(++folders));

/** Each batch gets its own segment. */
const TIERED = { 'remote.storage.enable': true, 'internal.segment.bytes': 150, 'local.retention.bytes': 1 };
const FAST = { 'remote.log.manager.task.interval.ms': 50, 'rlmm.config.remote.log.metadata.topic.num.partitions': 2 };
const AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
const valueAt = (offset: number): string => `record ${offset}`.padEnd(40, '.');
const valuesAt = (...offsets: number[]): string[] => offsets.map(valueAt);

const running: TestBroker[] = [];
afterEach(async () => {
  await disconnectAll();
  await Promise.all([endAll(), ...running.splice(0).map((broker) => broker.stop())]);
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

async function start(remoteStorage: string, options: TestBrokerOptions = {}): Promise<TestBroker> {
  const broker = await startBroker({ ...options, remoteStorage, config: { ...FAST, ...options.config } });
  running.push(broker);
  return broker;
}

async function until(isTrue: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await isTrue())) await sleep(20);
}

const filesIn = (folder: string): string[] =>
  existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort() : [];
const objectsOf = (store: string, topic: string, suffix = '.rsm-manifest'): string[] =>
  filesIn(store).filter((name) => name.startsWith(`${topic}-`) && name.endsWith(suffix));

async function append(broker: TestBroker, topic: string, offsets: readonly number[]): Promise<void> {
  for (const offset of offsets) await broker.produce(topic, { value: valueAt(offset), partition: 0 });
}

const valuesOf = async (broker: TestBroker, topic: string): Promise<unknown[]> =>
  (await broker.records(topic)).map(({ value }) => value);

async function restore(store: string, dataDir: string, ...flags: string[]): Promise<{ code: unknown; output: string }> {
  const run = ottla(['restore', '--remote-storage', store, '--data-dir', dataDir, ...flags]);
  return { code: await run.ended, output: run.output() };
}

/** Returns the new data folder and the preview. */
async function restored(store: string, ...flags: string[]): Promise<{ dataDir: string; output: string }> {
  const dataDir = newFolder();
  const { code, output } = await restore(store, dataDir, '--execute', ...flags);
  expect({ code, output }).toMatchObject({ code: 0, output: expect.stringContaining('Restored cluster') });
  return { dataDir, output };
}

const original = newFolder();

/** The store of a lost broker. `orders-0` had the offsets 1 to 5, of which 5 was not uploaded. */
function lostStore(): string {
  const store = newFolder();
  cpSync(original, store, { recursive: true });
  return store;
}

beforeAll(async () => {
  const broker = await start(original, {
    config: { 'log.retention.ms': -1 },
    topics: [{ name: 'orders', partitions: 2, config: TIERED }, 'local'],
    schemas: { 'people-value': [{ schema: { type: 'int' } }, { schema: { type: 'long' } }] },
    users: { alice: 'secret' },
  });
  await append(broker, 'orders', [0, 1, 2, 3, 4, 5]);
  await append(broker, 'local', [0, 1]);
  const admin = await new Clients(broker).admin();
  const commit = (groupId: string, offset: string) =>
    admin.setOffsets({ groupId, topic: 'orders', partitions: [{ partition: 0, offset }] });
  await Promise.all([commit('kitchen', '3'), commit('ahead', '6')]);
  await admin.deleteTopicRecords({ topic: 'orders', partitions: [{ partition: 0, offset: '1' }] });
  await commandsFor(broker.bootstrapServers).json('quotas set --client-id slow producer_byte_rate=1000');
  const changedAt = Date.now();
  await until(() => objectsOf(original, 'orders').some((name) => name.includes('0004-')));
  await until(() => objectsOf(original, 'orders', '.log').length === 4 && savedAt(original) > changedAt);
  await admin.disconnect();
  await broker.stop();
});

function savedAt(store: string): number {
  const name = '_cluster/heartbeat.json';
  return filesIn(store).includes(name) ? (JSON.parse(readFileSync(join(store, name), 'utf8')) as { at: number }).at : 0;
}

describe('the preview', () => {
  test('says what is restored and what is missing, and changes nothing', async () => {
    const [store, dataDir] = [lostStore(), newFolder()];
    const { code, output } = await restore(store, dataDir);
    expect(code).toBe(0);
    expect(output.split('\n').slice(1)).toEqual([
      '',
      'Restored:',
      '  topic local: 1 partition, empty',
      '  topic orders: 2 partitions, 4 offsets in 4 segments (0.0 MiB); gets retention.ms=-1 from the configs of its broker',
      '  2 schema versions, the offsets of 2 groups, 0 ACLs, 1 quota',
      '',
      'Missing:',
      '  topic local: all records (2 offsets), because it has no remote.storage.enable',
      '  orders-0: offsets 5 to 5 were not uploaded',
      '  group "ahead": moved back to the end of 1 partition',
      '  passwords are not saved; create these users again: "alice"',
      '',
      `Nothing was changed. Add --execute to write ${dataDir}.`,
      '',
    ]);
    expect(existsSync(dataDir)).toBe(false);
    expect(readFileSync(join(store, '_cluster/claim.json'))).toEqual(
      readFileSync(join(original, '_cluster/claim.json')),
    );
  });

  test('of a folder without a cluster is a refusal', async () => {
    const { code, output } = await restore(newFolder(), newFolder());
    expect({ code, output }).toEqual({ code: 1, output: expect.stringMatching(/^ottla: .* has nothing to restore/) });
  });
});

describe('a restored broker', () => {
  test('has topics, configs, records, schemas, offsets and quotas, without a local copy of the records', async () => {
    const store = lostStore();
    const { dataDir } = await restored(store);
    for (const name of filesIn(dataDir).filter((each) => /^orders-.*\.log$/.test(each)))
      expect(readFileSync(join(dataDir, name))).toHaveLength(0);
    const broker = await start(store, { dataDir, schemaRegistry: true });
    const { json } = commandsFor(broker.bootstrapServers);
    expect(await valuesOf(broker, 'orders')).toEqual(valuesAt(1, 2, 3, 4));
    expect(await json('topics describe orders')).toMatchObject({
      configs: { 'remote.storage.enable': 'true', 'local.retention.bytes': '1', 'retention.ms': '-1' },
      partitions: [
        { start: 1, end: 5, localStart: 5, remoteEnd: 5 },
        { start: 0, end: 0 },
      ],
    });
    expect(await (await fetch(`${broker.schemaRegistryUrl}/subjects/people-value/versions`)).json()).toEqual([1, 2]);
    expect(JSON.stringify(await json('quotas'))).toContain('slow');
    const clients = new Clients(broker);
    const [ahead] = await (await clients.admin()).fetchOffsets({ groupId: 'ahead' });
    expect(ahead?.partitions).toMatchObject([{ partition: 0, offset: '5' }]);
    const { received } = await clients.consumer(['orders']);
    await append(broker, 'orders', [5]);
    await until(() => received.length >= 3);
    expect(received).toEqual(valuesAt(3, 4, 5));
  });

  test('goes on uploading, survives a restart, and can be restored again', async () => {
    const store = lostStore();
    const { dataDir } = await restored(store);
    await (await start(store, { dataDir })).stop();
    const broker = await start(store, { dataDir });
    await append(broker, 'orders', [5, 6, 7]);
    await until(() => objectsOf(store, 'orders').length === 6);
    await broker.stop();
    const again = await start(store, { dataDir: (await restored(store)).dataDir });
    expect(await valuesOf(again, 'orders')).toEqual(valuesAt(1, 2, 3, 4, 5, 6));
  });

  test('aborts a transaction whose end was not uploaded, and keeps those that ended', async () => {
    const store = newFolder();
    const broker = await start(store, { topics: [{ name: 'paid', config: TIERED }] });
    const producer = await new Clients(broker).producer({ transactionalId: 'till', idempotent: true });
    for (const [offset, end] of [
      [0, 'commit'],
      [2, 'abort'],
      [4, 'commit'],
    ] as const) {
      const transaction = await producer.transaction();
      await send(transaction, 'paid', valueAt(offset));
      await transaction[end]();
    }
    await until(() => objectsOf(store, 'paid').length === 5);
    await disconnectAll();
    await broker.stop();
    const { dataDir, output } = await restored(store);
    expect(output).toContain('paid-0: the end of the transaction from offset 4 was not uploaded; it is aborted');
    const next = await start(store, { dataDir });
    await append(next, 'paid', [6]);
    expect(await valuesOf(next, 'paid')).toEqual(valuesAt(0, 6));
  });

  test('skips missing and damaged segments, which the preview names', async () => {
    const store = lostStore();
    const [, second = '', , last = ''] = objectsOf(store, 'orders', '.log');
    truncateSync(join(store, second), 10);
    writeFileSync(join(store, last.replace('.log', '.indexes')), 'no index');
    const { dataDir, output } = await restored(store);
    expect(output).toContain('orders-0: offsets 2 to 2 are not in the storage');
    expect(output).toContain('orders-0: offsets 4 to 5 were not uploaded');
    expect(output).toContain(`a segment: ${second} has 10 bytes`);
    expect(await valuesOf(await start(store, { dataDir }), 'orders')).toEqual(valuesAt(1, 3));
  });

  test.each(['absent', 'damaged'])('has the records and keeps them for ever if the snapshot is %s', async (how) => {
    const store = lostStore();
    if (how === 'absent') rmSync(join(store, '_cluster'), { recursive: true });
    else truncateSync(join(store, '_cluster/snapshot.json.gz'), 100);
    const { dataDir, output } = await restored(store);
    expect(output).toContain(`configs, schemas, committed offsets and ACLs: the snapshot is ${how}`);
    const broker = await start(store, { dataDir });
    await broker.clock.advance('30 days');
    expect(await valuesOf(broker, 'orders')).toEqual(valuesAt(1, 2, 3, 4));
  });

  test('keeps its ACLs', async () => {
    const store = newFolder();
    const acls = [{ principal: 'alice', operations: ['Read'], topic: 'orders' }];
    const config = { 'allow.everyone.if.no.acl.found': true, 'authorizer.class.name': AUTHORIZER };
    const broker = await start(store, { acls, config });
    const changedAt = Date.now();
    await until(() => savedAt(store) > changedAt);
    await broker.stop();
    const next = await start(store, { dataDir: (await restored(store)).dataDir, config });
    expect(await commandsFor(next.bootstrapServers).json('acls')).toMatchObject([{ principal: 'User:alice' }]);
  });
});

test('a cluster of three is restored with its replicas, and serves after the loss of a leader', async () => {
  const remoteStorage = newFolder();
  const lost = await startCluster({ remoteStorage, config: FAST, topics: [{ name: 'orders', config: TIERED }] });
  running.push(lost);
  await append(lost, 'orders', [0, 1, 2]);
  const changedAt = Date.now();
  await until(() => savedAt(remoteStorage) > changedAt);
  await until(() => objectsOf(remoteStorage, 'orders').length === 2);
  await lost.stop();
  const { dataDir } = await restored(remoteStorage, '--brokers', '3');
  const cluster = await startCluster({ remoteStorage, config: FAST, dataDir });
  running.push(cluster);
  await append(cluster, 'orders', [2]);
  await cluster.waitForReplicas('orders', PATIENT);
  await (await cluster.leader('orders', 0, PATIENT)).kill();
  expect(await valuesOf(cluster, 'orders')).toEqual(valuesAt(0, 1, 2));
});

describe('two clusters and one storage', () => {
  const warnings = (logger: RecordingLogger): string => logger.lines.map(({ message }) => message).join('\n');

  test('a second cluster writes nothing, says why, and keeps its records', async () => {
    const [store, logger] = [lostStore(), new RecordingLogger()];
    const broker = await start(store, { logger, topics: [{ name: 'other', config: TIERED }] });
    await append(broker, 'other', [0, 1, 2]);
    await broker.clock.advance('1 min');
    await until(() => warnings(logger).includes('belongs to another cluster'));
    expect(await valuesOf(broker, 'other')).toEqual(valuesAt(0, 1, 2));
    await broker.stop();
    expect(warnings(logger).match(/belongs to another cluster/g)).toHaveLength(1);
    expect(filesIn(store)).toEqual(filesIn(original));
    expect(savedAt(store)).toBe(savedAt(original));
  });

  test('a copied cluster id does not make them one cluster', async () => {
    const store = lostStore();
    const { clusterId } = JSON.parse(readFileSync(join(store, '_cluster/claim.json'), 'utf8')) as { clusterId: string };
    const flags = ['--port', '0', '--memory', '--no-metrics', '--no-schema-registry', '--no-console'];
    const run = ottla(['start', '--host', '127.0.0.1', ...flags, '--remote-storage', store], {
      env: { CLUSTER_ID: clusterId },
    });
    await ready(run);
    await until(() => run.output().includes('belongs to another cluster with the same id'));
    expect(savedAt(store)).toBe(savedAt(original));
  });

  test('the old cluster stops writing when it returns after a restore', async () => {
    const [store, logger] = [lostStore(), new RecordingLogger()];
    const { dataDir } = await restored(store);
    await restored(store);
    const old = await start(store, { dataDir, logger });
    await (await new Clients(old).admin()).deleteTopics({ topics: ['orders'] });
    await old.clock.advance('1 min');
    await until(() => warnings(logger).includes('belongs to another cluster'));
    expect(filesIn(store)).toEqual(filesIn(original));
  });

  test('the storage of a running cluster is not taken over, but --read-only reads it', async () => {
    const store = lostStore();
    // The command waits for the next heartbeat one and a half intervals, and three seconds.
    const config = { 'remote.log.manager.task.interval.ms': 3_000 };
    const owner = await start(store, { dataDir: (await restored(store)).dataDir, config });
    await until(() => savedAt(store) > savedAt(original));
    const refused = await restore(store, newFolder(), '--execute');
    expect(refused).toEqual({ code: 1, output: expect.stringContaining('a cluster still writes to') });
    const copy = await start(store, { dataDir: (await restored(store, '--read-only')).dataDir });
    expect(await valuesOf(copy, 'orders')).toEqual(valuesAt(1, 2, 3, 4));
    expect(readFileSync(join(store, '_cluster/claim.json'), 'utf8')).toContain(owner.clusterId);
  });

  test('a copy with --read-only does not change a storage that has no claim', async () => {
    const [store, logger] = [lostStore(), new RecordingLogger()];
    rmSync(join(store, '_cluster'), { recursive: true });
    const before = filesIn(store);
    const copy = await start(store, { dataDir: (await restored(store, '--read-only')).dataDir, logger });
    await (await new Clients(copy).admin()).deleteTopics({ topics: ['orders'] });
    await copy.clock.advance('1 min');
    expect(filesIn(store)).toEqual(before);
    await until(() => warnings(logger).includes('restored with --read-only'));
  });

  test('a cluster writes nothing to a location that lacks its segments, until their offsets are deleted', async () => {
    const [wrong, logger] = [newFolder(), new RecordingLogger()];
    const broker = await start(wrong, { dataDir: (await restored(lostStore())).dataDir, logger });
    await append(broker, 'orders', [5, 6, 7]);
    await broker.clock.advance('1 min');
    expect(filesIn(wrong)).toEqual([]);
    await until(() => warnings(logger).includes('lacks the segments that this cluster has uploaded'));
    await commandsFor(broker.bootstrapServers).json('topics empty orders --partition 0 --before 5');
    await until(() => objectsOf(wrong, 'orders').length === 2);
    expect(await valuesOf(broker, 'orders')).toEqual(valuesAt(5, 6, 7));
  });

  test('a data folder with files is refused before the storage changes', async () => {
    const [store, dataDir] = [lostStore(), lostStore()];
    const refused = await restore(store, dataDir, '--execute');
    expect(refused).toEqual({ code: 1, output: `ottla: ${dataDir} is not empty: choose another --data-dir\n` });
    expect(filesIn(dataDir)).toEqual(filesIn(original));
  });
});
