/** Which cluster may write to a store and delete there. The simulation of tiered storage does the same with three brokers. */
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, jest, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import { startBroker, startCluster, type TestBroker } from '../../src/test-kit/index.ts';
import { commandsFor } from '../support/client-command.ts';
import { Clients } from '../support/kafkajs-clients.ts';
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
  valuesAt,
  valuesOf,
  warnings,
} from './stage.ts';

jest.setTimeout(180_000);

const topics = [{ name: 'orders', config: TIERED }];
/** A copy takes the store after 1.5 intervals and 3 s without a heartbeat, which a loaded machine must not cause. */
const STEADY = { 'remote.log.manager.task.interval.ms': 5_000 };

/** A stopped broker with the offsets 0 to 2, of which 2 is local. */
async function stopped(): Promise<{ store: string; dataDir: string }> {
  const [store, dataDir] = [newFolder(), newFolder()];
  const broker = await start(store, { dataDir, topics });
  await append(broker, 'orders', [0, 1, 2]);
  await broker.clock.advance('10 min');
  await until(() => objectsOf(store, 'orders').length === 2);
  await broker.stop();
  return { store, dataDir };
}

function copyOf(folder: string): string {
  const copy = newFolder();
  cpSync(folder, copy, { recursive: true, preserveTimestamps: true });
  return copy;
}

async function deleteOrders(broker: TestBroker): Promise<void> {
  await (await new Clients(broker).admin()).deleteTopics({ topics: ['orders'] });
  await broker.clock.advance('1 min');
}

test('a restore after the stop of a test cluster does not wait for a heartbeat', async () => {
  const store = newFolder();
  const cluster = await startCluster({ remoteStorage: store, config: FAST });
  await until(() => savedAt(store) > 0).finally(() => cluster.stop());
  expect((await restored(store)).output).not.toContain('ran recently');
});

describe('a copy of a data folder', () => {
  test('changes nothing beside its original, nor after that has stopped', async () => {
    const [{ store, dataDir }, logger] = [await stopped(), new RecordingLogger()];
    const [copyDir, before] = [copyOf(dataDir), savedAt(store)];
    const original = await start(store, { dataDir, config: STEADY });
    await until(() => savedAt(store) > before);
    const copy = await start(store, { dataDir: copyDir, logger });
    await until(() => warnings(logger).includes('of which this data folder is a copy'));
    await deleteOrders(copy);
    expect(await valuesOf(original, 'orders')).toEqual(valuesAt(0, 1, 2));
    await Promise.all([copy.stop(), original.stop()]);
    const [files, at] = [filesIn(store), savedAt(store)];
    await (await start(store, { dataDir: copyDir })).clock.advance('1 min');
    expect([filesIn(store), savedAt(store)]).toEqual([files, at]);
    expect(existsSync(join(store, '_cluster/hold.json'))).toBe(false);
  });

  test('uploads while its original is stopped, but deletes nothing that the original needs', async () => {
    const [{ store, dataDir }, logger] = [await stopped(), new RecordingLogger()];
    const copy = await start(store, { dataDir: copyOf(dataDir), logger });
    await append(copy, 'orders', [30, 40]);
    await until(() => objectsOf(store, 'orders').length === 4);
    await deleteOrders(copy);
    await until(() => warnings(logger).includes('because the data folder of this cluster is a copy'));
    await copy.stop();
    const original = await start(store, { dataDir });
    await append(original, 'orders', [3, 4]);
    await until(() => objectsOf(store, 'orders').length === 6);
    expect(await valuesOf(original, 'orders')).toEqual(valuesAt(0, 1, 2, 3, 4));
    await original.stop();
    const { output } = await restore(store, newFolder());
    expect(output).toMatch(
      /4 offsets in 4 segments[^]*orders-0: 2 segments with the offsets 2 to 3 of another history/,
    );
  });

  test('deletes when the operator has removed the hold', async () => {
    const { store, dataDir } = await stopped();
    const copy = await start(store, { dataDir: copyOf(dataDir) });
    await deleteOrders(copy);
    await until(() => existsSync(join(store, '_cluster/hold.json')));
    expect(objectsOf(store, 'orders')).toHaveLength(2);
    rmSync(join(store, '_cluster/hold.json'));
    await until(() => objectsOf(store, 'orders', '').length <= 2);
    expect(objectsOf(store, 'orders')).toEqual([]);
  });
});

describe('a data folder in another boot of the machine, as the snapshot of a disk is', () => {
  /** Starts the folder in its place, deletes its topic, and returns when the deletion of the objects is put off. */
  async function rebooted(store: string, dataDir: string): Promise<TestBroker> {
    const [origin, logger] = [join(dataDir, 'remote-storage-origin'), new RecordingLogger()];
    writeFileSync(origin, readFileSync(origin, 'utf8').split('\n').with(2, 'another boot').join('\n'));
    const broker = await start(store, { dataDir, logger });
    await deleteOrders(broker);
    await until(() => warnings(logger).includes('wait up to 3 days'));
    await broker.clock.advance('1 h');
    return broker;
  }

  test('leaves the objects of a deleted topic to its stopped original', async () => {
    const { store, dataDir } = await stopped();
    const original = copyOf(dataDir);
    await (await rebooted(store, dataDir)).stop();
    expect(await valuesOf(await start(store, { dataDir: original }), 'orders')).toEqual(valuesAt(0, 1, 2));
  });

  test('is assumed for a folder of release 0.1.0, which has not recorded its place', async () => {
    const [{ store, dataDir }, logger] = [await stopped(), new RecordingLogger()];
    rmSync(join(dataDir, 'remote-storage-origin'));
    await deleteOrders(await start(store, { dataDir, logger }));
    await until(() => warnings(logger).includes('wait up to 3 days'));
    expect(objectsOf(store, 'orders')).toHaveLength(2);
  });

  test('deletes them three days later', async () => {
    const { store, dataDir } = await stopped();
    const broker = await rebooted(store, dataDir);
    expect(objectsOf(store, 'orders')).toHaveLength(2);
    await broker.clock.advance('72 h');
    await until(() => objectsOf(store, 'orders').length === 0);
  });
});

test('a stopped cluster returns after a mistaken restore, whose cluster has deleted its topic', async () => {
  const [{ store, dataDir }, logger] = [await stopped(), new RecordingLogger()];
  const mistaken = await start(store, { dataDir: (await restored(store)).dataDir, logger });
  await append(mistaken, 'orders', [20, 30]);
  await until(() => objectsOf(store, 'orders').length === 3);
  await deleteOrders(mistaken);
  await until(() => warnings(logger).includes('the old one may return'));
  await mistaken.stop();
  rmSync(join(store, '_cluster'), { recursive: true });
  const original = await start(store, { dataDir });
  await append(original, 'orders', [3]);
  await until(() => objectsOf(store, 'orders').length === 4);
  expect(await valuesOf(original, 'orders')).toEqual(valuesAt(0, 1, 2, 3));
});

test('a copy of a restored folder that has never run deletes nothing', async () => {
  const { store } = await stopped();
  const logger = new RecordingLogger();
  const copy = await start(store, { dataDir: copyOf((await restored(store)).dataDir), logger });
  await deleteOrders(copy);
  await until(() => warnings(logger).includes('nothing is deleted'));
  expect(objectsOf(store, 'orders')).toHaveLength(2);
});

test('a backup starts after the segments that were deleted since', async () => {
  const { store, dataDir } = await stopped();
  const backup = copyOf(dataDir);
  const original = await start(store, { dataDir });
  await commandsFor(original.bootstrapServers).json('topics empty orders --execute --partition 0 --before 1');
  await until(() => objectsOf(store, 'orders', '.log').length === 1);
  await original.stop();
  const logger = new RecordingLogger();
  const returned = await start(store, { dataDir: backup, logger });
  await until(() => warnings(logger).includes('deleted after its backup'));
  expect(await valuesOf(returned, 'orders')).toEqual(valuesAt(1, 2));
});

test('a renamed data folder uploads and deletes as before', async () => {
  const [{ store, dataDir }, moved] = [await stopped(), newFolder()];
  renameSync(dataDir, moved);
  const broker = await start(store, { dataDir: moved });
  await append(broker, 'orders', [3]);
  await until(() => objectsOf(store, 'orders').length === 3);
  await deleteOrders(broker);
  await until(() => objectsOf(store, 'orders').length === 0);
  expect(existsSync(join(store, '_cluster/hold.json'))).toBe(false);
});

test.each(['_cluster/claim.json', '_cluster'])(
  'an empty cluster does not take a used store that lacks %s',
  async (lost) => {
    const [{ store }, logger] = [await stopped(), new RecordingLogger()];
    rmSync(join(store, lost), { recursive: true });
    const files = filesIn(store);
    await start(store, { logger });
    await until(() => warnings(logger).includes('belongs to another cluster'));
    expect(filesIn(store)).toEqual(files);
  },
);

test('a running cluster writes its claim and its snapshot again if they are removed', async () => {
  const { store, dataDir } = await stopped();
  const [keys, before] = [
    ['claim.json', 'snapshot.json.gz'].map((name) => join(store, '_cluster', name)),
    savedAt(store),
  ];
  const broker = await start(store, { dataDir });
  await until(() => savedAt(store) > before);
  for (const key of keys) rmSync(key);
  await until(() => keys.every((key) => existsSync(key)));
  await broker.stop();
  expect((await restore(store, newFolder())).output).toContain('from the configs of its brokers');
});

test('a folder that is replaced by an empty one just after an upload takes no records from the local disk', async () => {
  const [store, away, logger] = [newFolder(), newFolder(), new RecordingLogger()];
  const broker = await start(store, { topics, logger });
  await append(broker, 'orders', [0, 1]);
  await broker.clock.advance('10 min');
  await until(() => objectsOf(store, 'orders').length === 1);
  await broker.clock.advance('10 min');
  renameSync(store, away);
  mkdirSync(store);
  await append(broker, 'orders', [2, 3, 4]);
  await broker.clock.advance('10 min');
  await until(() => warnings(logger).includes('lacks the segments'));
  await broker.clock.advance('10 min');
  rmSync(store, { recursive: true });
  renameSync(away, store);
  await broker.clock.advance('10 min');
  await until(() => objectsOf(store, 'orders').length === 4);
  expect(await valuesOf(broker, 'orders')).toEqual(valuesAt(0, 1, 2, 3, 4));
});

test('an empty mount point gets no segments when all remote ones have passed their retention', async () => {
  const [{ store, dataDir }, away, logger] = [await stopped(), newFolder(), new RecordingLogger()];
  renameSync(store, away);
  mkdirSync(store);
  const broker = await start(store, { dataDir, logger });
  await broker.createTopics({ name: 'bills', config: { ...TIERED, 'retention.ms': -1 } });
  await append(broker, 'bills', [0, 1]);
  await broker.clock.advance('8 d');
  await until(() => warnings(logger).includes('moved the start of a tiered log'));
  await broker.clock.advance('10 min');
  expect(objectsOf(store, 'bills')).toEqual([]);
  rmSync(store, { recursive: true });
  renameSync(away, store);
  await broker.clock.advance('10 min');
  await until(() => objectsOf(store, 'bills').length === 1 && objectsOf(store, 'orders').length === 0);
  expect(await valuesOf(broker, 'bills')).toEqual(valuesAt(0, 1));
});

test('a failed upload of a deleted topic counts until the store is back', async () => {
  const [{ store, dataDir }, away, logger] = [await stopped(), newFolder(), new RecordingLogger()];
  renameSync(store, away);
  const broker = await start(store, { dataDir, logger });
  await broker.createTopics({ name: 'bills', config: TIERED });
  await append(broker, 'bills', [0, 1]);
  await broker.clock.advance('1 min');
  await (await new Clients(broker).admin()).deleteTopics({ topics: ['bills'] });
  await broker.clock.advance('1 min');
  expect(warnings(logger)).not.toContain('works again');
  rmSync(store, { recursive: true, force: true });
  renameSync(away, store);
  await until(() => warnings(logger).includes('remote storage works again'));
});

describe('an older copy of the store', () => {
  /** A running broker with the offsets 0 to 4, and a copy of its store that ends with offset 1. */
  async function withOlderCopy(
    logger: RecordingLogger,
  ): Promise<{ broker: TestBroker; store: string; dataDir: string; older: string }> {
    const { store, dataDir } = await stopped();
    const before = savedAt(store);
    const broker = await start(store, { dataDir, logger });
    await until(() => savedAt(store) > before);
    const older = newFolder();
    cpSync(store, older, { recursive: true, filter: (path) => !path.includes('.uploads') });
    await append(broker, 'orders', [3, 4]);
    await broker.clock.advance('10 min');
    await until(() => objectsOf(store, 'orders').length === 4);
    await broker.clock.advance('10 min');
    return { broker, store, dataDir, older };
  }

  test('gets no segments from a running broker, which continues when the store is back', async () => {
    const [logger, away] = [new RecordingLogger(), newFolder()];
    const { broker, store, older } = await withOlderCopy(logger);
    renameSync(store, away);
    renameSync(older, store);
    await append(broker, 'orders', [5, 6]);
    await broker.clock.advance('10 min');
    await until(() => warnings(logger).includes('is an older copy'));
    await broker.clock.advance('10 min');
    rmSync(store, { recursive: true });
    renameSync(away, store);
    await broker.clock.advance('10 min');
    await until(() => objectsOf(store, 'orders').length === 6);
    expect(await valuesOf(broker, 'orders')).toEqual(valuesAt(0, 1, 2, 3, 4, 5, 6));
  });

  test('is refused if it was made before the manifest of the last upload', async () => {
    const logger = new RecordingLogger();
    const { broker, store, dataDir, older } = await withOlderCopy(logger);
    await broker.stop();
    for (const name of objectsOf(store, 'orders', '.log')) cpSync(join(store, name), join(older, name));
    await start(older, { dataDir, logger });
    await until(() => warnings(logger).includes('is an older copy'));
  });

  test('is refused at a start, until the operator deletes its heartbeat', async () => {
    const logger = new RecordingLogger();
    const { broker: first, dataDir, older } = await withOlderCopy(logger);
    await first.stop();
    const broker = await start(older, { dataDir, logger });
    await append(broker, 'orders', [5]);
    await until(() => warnings(logger).includes('is an older copy'));
    await broker.clock.advance('10 min');
    expect(objectsOf(older, 'orders')).toHaveLength(2);
    rmSync(join(older, '_cluster/heartbeat.json'));
    await broker.clock.advance('10 min');
    await until(() => objectsOf(older, 'orders').length === 3);
  });
});

test('a cluster without remote segments warns when it claims a second location', async () => {
  const [first, second, dataDir, logger] = [newFolder(), newFolder(), newFolder(), new RecordingLogger()];
  const broker = await start(first, { dataDir, topics, logger });
  await until(() => savedAt(first) > 0);
  await broker.stop();
  expect(warnings(logger)).not.toContain('had no _cluster/claim.json');
  await start(second, { dataDir, logger });
  await until(() => savedAt(second) > 0);
  expect(warnings(logger)).toContain(`${second} had no _cluster/claim.json`);
});

describe('a cluster without remote segments does not upload into the empty mount point of its store', () => {
  async function unmounted(): Promise<{ broker: TestBroker; store: string; disk: string }> {
    const [store, disk, dataDir, logger] = [newFolder(), newFolder(), newFolder(), new RecordingLogger()];
    const first = await start(store, { dataDir, topics });
    await until(() => savedAt(store) > 0);
    await first.stop();
    renameSync(store, disk);
    mkdirSync(store);
    const broker = await start(store, { dataDir, logger });
    await append(broker, 'orders', [0, 1, 2]);
    await broker.clock.advance('10 min');
    await until(() => warnings(logger).includes('lacks the objects that this cluster has written'));
    expect(filesIn(store)).toEqual([]);
    return { broker, store, disk };
  }

  test.each(['the disk is mounted', 'the operator confirms the folder'])('until %s', async (remedy) => {
    const { broker, store, disk } = await unmounted();
    if (remedy === 'the disk is mounted') renameSync(disk, store);
    else {
      mkdirSync(join(store, '_cluster'));
      writeFileSync(join(store, '_cluster/use-this-location'), '');
    }
    await broker.clock.advance('10 min');
    await until(() => objectsOf(store, 'orders').length === 2);
    expect(await valuesOf(broker, 'orders')).toEqual(valuesAt(0, 1, 2));
  });
});

test('clusters whose prefixes start alike do not take each other for their own', async () => {
  const root = newFolder();
  const plugin = (prefix: string): Record<string, string> => ({
    'remote.log.storage.system.enable': 'true',
    'remote.log.storage.manager.class.name': 'io.aiven.kafka.tieredstorage.RemoteStorageManager',
    'rsm.config.storage.backend.class': 'io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage',
    'rsm.config.storage.root': root,
    'rsm.config.key.prefix': prefix,
  });
  for (const prefix of ['eu', '']) {
    const broker = await startBroker({ topics, config: { ...FAST, ...plugin(prefix) } });
    running.push(broker);
    await append(broker, 'orders', [0, 1]);
    await until(() => objectsOf(root, `${prefix}orders`).length === 1);
    await broker.stop();
  }
  rmSync(join(root, '_cluster'), { recursive: true });
  const { output } = await restore(root, newFolder());
  expect(output.match(/topic \w+: \d/g)).toEqual(['topic orders: 1']);
});
