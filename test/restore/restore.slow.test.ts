/** `ottla restore` after all data folders are lost, with remote storage in a folder. */
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { beforeAll, describe, expect, jest, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import { startCluster } from '../../src/test-kit/index.ts';
import { commandsFor } from '../support/client-command.ts';
import { ottla, ready, type Run } from '../support/command.ts';
import { Clients, disconnectAll, PATIENT, send } from '../support/kafkajs-clients.ts';
import { until } from '../support/until.ts';
import {
  append,
  FAST,
  filesIn,
  newFolder,
  objectsOf,
  restore,
  restored,
  running,
  savedAt,
  start,
  TIERED,
  valueAt,
  valuesAt,
  valuesOf,
  warnings,
} from './stage.ts';

jest.setTimeout(180_000);

const OPEN = { 'ottla.unguarded': true };
const AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
const DAY_MS = 24 * 3600_000;
const SNAPSHOT = '_cluster/snapshot.json.gz';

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

describe('the preview', () => {
  test('says what is restored and what is missing, and changes nothing', async () => {
    const [store, dataDir] = [lostStore(), newFolder()];
    const { code, output } = await restore(store, dataDir);
    expect(code).toBe(0);
    expect(output.split('\n').slice(1)).toEqual([
      '',
      'Restored:',
      '  topic local: 1 partition, empty',
      '  topic orders: 2 partitions, 4 offsets in 4 segments (0.0 MiB); gets retention.ms=-1 and retention.bytes=-1 from the configs of its brokers',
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

function changeSnapshot(store: string, change: object): void {
  const snapshot = JSON.parse(gunzipSync(readFileSync(join(store, SNAPSHOT))).toString()) as object;
  writeFileSync(join(store, SNAPSHOT), gzipSync(JSON.stringify({ ...snapshot, ...change })));
}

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
    else truncateSync(join(store, SNAPSHOT), 100);
    const { dataDir, output } = await restored(store);
    expect(output).toContain(`configs, schemas, committed offsets and ACLs: the snapshot is ${how}`);
    const broker = await start(store, { dataDir, config: OPEN });
    await broker.clock.advance('30 days');
    expect(await valuesOf(broker, 'orders')).toEqual(valuesAt(1, 2, 3, 4));
  });

  test('starts without sign-in only on purpose if the snapshot is of release 0.6.0, which lacks the protocols', async () => {
    const store = lostStore();
    changeSnapshot(store, { securityProtocols: undefined });
    const { dataDir, output } = await restored(store);
    expect(output).toMatch(/ --secure\nIt is not known whether the former cluster had sign-in/);
    await expect(start(store, { dataDir })).rejects.toThrow('it is not known whether it has sign-in');
    expect(await valuesOf(await start(store, { dataDir, config: OPEN }), 'orders')).toEqual(valuesAt(1, 2, 3, 4));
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

describe('retention after a restore', () => {
  /** The store of a broker that kept three records of 30 days by a dynamic config. Two of them were uploaded. */
  async function storeWithOldRecords(): Promise<string> {
    const store = newFolder();
    const broker = await start(store, { topics: [{ name: 'orders', config: TIERED }] });
    await commandsFor(broker.bootstrapServers).json(`configs set --broker 1 log.retention.ms=${40 * DAY_MS}`);
    for (const offset of [0, 1, 2])
      await broker.produce('orders', { value: valueAt(offset), timestamp: Date.now() - 30 * DAY_MS });
    await until(() => objectsOf(store, 'orders').length === 2);
    await broker.stop();
    return store;
  }

  async function valuesAfterRetention(store: string, dataDir: string): Promise<unknown[]> {
    const broker = await start(store, { dataDir, config: { 'log.retention.hours': 1 } });
    await broker.clock.advance('10 min');
    return valuesOf(broker, 'orders');
  }

  test('is that of the old brokers, whatever its source and the defaults of the new ones', async () => {
    const store = await storeWithOldRecords();
    const { dataDir, output } = await restored(store);
    expect(output).toContain(`gets retention.ms=${40 * DAY_MS}`);
    expect(await valuesAfterRetention(store, dataDir)).toEqual(valuesAt(0, 1));
  });

  test('has no limit if the snapshot is of release 0.1.0, which lacks the configs of single brokers', async () => {
    const store = await storeWithOldRecords();
    changeSnapshot(store, { brokerRetention: undefined, foreignSegments: undefined });
    expect(await valuesAfterRetention(store, (await restored(store)).dataDir)).toEqual(valuesAt(0, 1));
  });

  test('is named in the preview if it deletes records at once, and --keep-records keeps them', async () => {
    const store = await storeWithOldRecords();
    changeSnapshot(store, { brokerRetention: { 1: { ms: DAY_MS, bytes: -1, deletes: true } } });
    expect((await restore(store, newFolder())).output).toMatch(
      /deleted when the new cluster starts.*\n {2}orders-0: offsets 0 to 1\n/,
    );
    const { dataDir, output } = await restored(store, '--keep-records');
    expect(output).not.toContain('deleted when');
    expect(await valuesAfterRetention(store, dataDir)).toEqual(valuesAt(0, 1));
  });
});

describe('a transaction before a lost segment', () => {
  const UNDECIDED = 'paid-0: the end of the transaction from offset 0 may be in the missing offsets';

  /** Each offset has a segment: the transaction has the records 0 to 2 and the marker 3, and 4 is a plain record. */
  async function storeWith(end: 'abort' | 'commit'): Promise<string> {
    const store = newFolder();
    const broker = await start(store, { topics: [{ name: 'paid', config: TIERED }] });
    const producer = await new Clients(broker).producer({ transactionalId: 'till', idempotent: true });
    const transaction = await producer.transaction();
    for (const offset of [0, 1, 2]) await send(transaction, 'paid', valueAt(offset));
    await transaction[end]();
    await until(() => objectsOf(store, 'paid').length === 3);
    await append(broker, 'paid', [4, 5]);
    await until(() => objectsOf(store, 'paid').length === 5);
    await disconnectAll();
    await broker.stop();
    return store;
  }

  test.each([
    ['is served if the index of its lost marker shows no abort', 'commit', 3, ['.log'], [0, 1, 2, 4], false],
    ['stays hidden if that index shows its abort', 'abort', 3, ['.log'], [4], false],
    ['is served if it is committed after the gap', 'commit', 1, ['.log', '.indexes'], [0, 2, 4], false],
    ['stays hidden if it is aborted after the gap', 'abort', 1, ['.log', '.indexes'], [4], false],
    ['stays hidden if nothing tells its end, and the preview says so', 'abort', 3, ['.log', '.indexes'], [4], true],
  ] as const)('%s', async (_, end, lost, suffixes, served, isNamed) => {
    const store = await storeWith(end);
    for (const suffix of suffixes) rmSync(join(store, objectsOf(store, 'paid', suffix)[lost] ?? ''));
    const { dataDir, output } = await restored(store);
    expect(output.includes(UNDECIDED)).toBe(isNamed);
    // The second start reads the snapshot that the first has written.
    for (const _start of [1, 2]) {
      const [broker, startedAt] = [await start(store, { dataDir }), Date.now()];
      await until(() => savedAt(store) > startedAt);
      expect(await valuesOf(broker, 'paid')).toEqual(valuesAt(...served));
      await broker.stop();
    }
  });
});

describe('an earlier snapshot', () => {
  /** A second cluster has continued the store with offsets 5 and 6, and deleted the topic `local`. */
  async function continuedStore(): Promise<string> {
    const store = lostStore();
    rmSync(join(store, '_cluster/snapshots'), { recursive: true, force: true });
    const broker = await start(store, { dataDir: (await restored(store)).dataDir });
    await until(() => existsSync(join(store, '_cluster/snapshots')));
    await (await new Clients(broker).admin()).deleteTopics({ topics: ['local'] });
    await append(broker, 'orders', [5, 6, 7]);
    await until(() => objectsOf(store, 'orders').length === 6);
    await broker.stop();
    return store;
  }

  test('is listed in the preview, and --snapshot restores it without later uploads', async () => {
    const store = await continuedStore();
    const name = /\(--snapshot\):\n {2}(\S+)/.exec((await restore(store, newFolder())).output)?.[1] ?? '';
    const { dataDir, output } = await restored(store, '--snapshot', name);
    expect(output).toContain('topic local: 1 partition');
    expect(output).toContain('orders-0: 2 segments with the offsets 5 to 6 of another history');
    expect(await valuesOf(await start(store, { dataDir }), 'orders')).toEqual(valuesAt(1, 2, 3, 4));
    const refused = await restore(store, newFolder(), '--snapshot', 'yesterday');
    expect(refused).toEqual({ code: 1, output: expect.stringContaining(`has no snapshot yesterday; it has ${name}`) });
  });

  test('stands in for a damaged one, with all uploads and without a limit of retention', async () => {
    const store = await continuedStore();
    truncateSync(join(store, SNAPSHOT), 100);
    const { output } = await restore(store, newFolder());
    expect(output).toContain('6 offsets in 6 segments (0.0 MiB); gets retention.ms=-1 and retention.bytes=-1\n');
    expect(output).toMatch(/the offsets of 2 groups[^]*the current one is damaged/);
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
    const files = filesIn(store);
    const old = await start(store, { dataDir, logger });
    await (await new Clients(old).admin()).deleteTopics({ topics: ['orders'] });
    await old.clock.advance('1 min');
    await until(() => warnings(logger).includes('belongs to another cluster'));
    expect(filesIn(store)).toEqual(files);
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
    const copy = await start(store, { dataDir: (await restored(store, '--read-only')).dataDir, logger, config: OPEN });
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
    await commandsFor(broker.bootstrapServers).json('topics empty orders --execute --partition 0 --before 5');
    await until(() => objectsOf(wrong, 'orders').length === 2);
    expect(await valuesOf(broker, 'orders')).toEqual(valuesAt(5, 6, 7));
  });

  /** Runs `ottla restore --execute`, and this statement before it creates a folder whose path has this part. */
  function interrupted(store: string, dataDir: string, part: string, statement: string): Run {
    const preload = `${newFolder()}.cjs`;
    const replacement = `(path, ...rest) => { if (path.includes('${part}')) ${statement}; return mkdirSync(path, ...rest); }`;
    writeFileSync(preload, `const fs = require('fs'), { mkdirSync } = fs; fs.mkdirSync = ${replacement};`);
    const env = { NODE_OPTIONS: `--require ${preload}` };
    return ottla(['restore', '--remote-storage', store, '--data-dir', dataDir, '--execute'], { env });
  }

  test('no broker starts from the folder of a killed restore', async () => {
    const dataDir = newFolder();
    await interrupted(lostStore(), dataDir, 'orders-0', 'process.kill(process.pid, 9)').ended;
    await expect(start(newFolder(), { dataDir })).rejects.toThrow('is an incomplete restore');
    const verified = ottla(['log', 'verify', dataDir]);
    expect([await verified.ended, verified.output()]).toEqual([3, expect.stringContaining('has not finished')]);
  });

  test('a restore that fails after its claim says how the old cluster gets that back', async () => {
    const [store, dataDir] = [lostStore(), newFolder()];
    const old = await restored(store);
    const [lastSaved, broker] = [savedAt(store), await start(store, { dataDir: old.dataDir })];
    await until(() => savedAt(store) !== lastSaved);
    await broker.stop();
    const run = interrupted(
      store,
      dataDir,
      '__cluster_metadata',
      'throw Object.assign(new Error(), { code: "ENOSPC" })',
    );
    expect([await run.ended, filesIn(dataDir)]).toEqual([1, ['.gitignore']]);
    expect(run.output()).toContain('delete _cluster/claim.json to return to the old cluster');
    rmSync(join(store, '_cluster/claim.json'));
    const before = objectsOf(store, 'orders').length;
    await append(await start(store, { dataDir: old.dataDir }), 'orders', [5, 6]);
    await until(() => objectsOf(store, 'orders').length > before);
  });

  test('a data folder with only a .gitignore counts as empty, and keeps that file', async () => {
    const dataDir = newFolder();
    mkdirSync(dataDir, { recursive: true });
    writeFileSync(join(dataDir, '.gitignore'), '*\n');
    expect(await restore(lostStore(), dataDir, '--execute')).toMatchObject({ code: 0 });
    expect(readFileSync(join(dataDir, '.gitignore'), 'utf8')).toBe('*\n');
  });

  test('a data folder that a restore creates keeps itself out of git', async () => {
    const dataDir = join(newFolder(), 'data');
    expect(await restore(lostStore(), dataDir, '--execute')).toMatchObject({ code: 0 });
    expect(readFileSync(join(dataDir, '.gitignore'), 'utf8')).toMatch(/^\*$/m);
  });

  test('a data folder with files is refused before the storage changes', async () => {
    const [store, dataDir] = [lostStore(), lostStore()];
    const refused = await restore(store, dataDir, '--execute');
    expect(refused).toEqual({ code: 1, output: `ottla: ${dataDir} is not empty: choose another --data-dir\n` });
    expect(filesIn(dataDir)).toEqual(filesIn(original));
  });
});
