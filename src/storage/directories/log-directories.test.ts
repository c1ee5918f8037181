import { describe, expect, test } from '@jest/globals';
import { FileError, MemoryFileSystem, RecordingLogger, SeededRandom, SimulatedClock } from '../../base/index.ts';
import { defaultLogConfig as config } from '../segments/log-config.ts';
import { DuplicateLogError, LogDirectories, type LogDirectoriesOptions } from './log-directories.ts';
import type { LogDirectory } from './log-directory.ts';
import { append, LogFixture } from '../log-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';

const TOPIC_ID = 'bxZwbVyLRUKHW5hxiyyxkQ';

class Disks {
  readonly clock = new SimulatedClock();
  readonly fs = new MemoryFileSystem({ clock: this.clock });
  readonly logger = new RecordingLogger();
  seed = 1;

  open(options: Partial<LogDirectoriesOptions> = {}): LogDirectories {
    return LogDirectories.open({
      fs: this.fs,
      clock: this.clock,
      random: new SeededRandom(this.seed++),
      logger: this.logger,
      paths: ['/a', '/b', '/c'],
      metadataPath: '/a',
      nodeId: 1,
      producerIdExpirationMs: () => 86_400_000,
      ...options,
    });
  }

  fail(path: string): void {
    this.fs.fault = (operation, file) => {
      if (file.startsWith(`${path}/`)) throw new FileError('EIO', operation, file);
    };
  }
}

function open(directories: LogDirectories, partition: number, directoryId?: string): PartitionLog {
  const log = directories.openLog({ topic: 'orders', partition, topicId: TOPIC_ID, config, directoryId });
  if (log === undefined) throw new Error('the log may lie in a directory that is offline');
  return log;
}

const pathOf = (directories: LogDirectories, log: PartitionLog): string | undefined =>
  directories.directoryOf(log)?.path;

function copy(fs: MemoryFileSystem, from: string, to: string): void {
  fs.makeDirectory(to);
  for (const name of fs.list(from)) fs.replaceFile(`${to}/${name}`, fs.readFile(`${from}/${name}`));
}

describe('identity of log directories', () => {
  test('all directories have the same cluster id, and different directory ids', () => {
    const disks = new Disks();
    const first = disks.open();
    expect(new Set(first.directoryIds).size).toBe(3);
    first.close({ brokerEpoch: 7 });
    const again = disks.open();
    expect([again.clusterId, again.directoryIds]).toEqual([first.clusterId, first.directoryIds]);
    expect(again.previousBrokerEpoch).toBe(7);
  });

  test('a new directory gets the cluster id of the others, and does not affect their clean shutdown', () => {
    const disks = new Disks();
    const first = disks.open({ paths: ['/b'], metadataPath: '/b' });
    open(first, 0);
    first.close({ brokerEpoch: 7 });
    const more = disks.open({ metadataPath: '/b' });
    expect([more.clusterId, more.previousBrokerEpoch]).toEqual([first.clusterId, 7]);
  });

  test('a directory of another cluster is rejected', () => {
    const disks = new Disks();
    disks.open({ paths: ['/a'] }).close();
    disks.open({ paths: ['/b'], metadataPath: '/b' }).close();
    expect(() => disks.open()).toThrow(/\/b belongs to cluster .*another directory/);
    expect(() => disks.open({ paths: ['/a'] })).not.toThrow();
  });

  test('a copy of a directory is rejected', () => {
    const disks = new Disks();
    disks.open({ paths: ['/a'] }).close();
    copy(disks.fs, '/a', '/b');
    expect(() => disks.open({ paths: ['/a', '/b'] })).toThrow(/same directory\.id.*one is a copy/);
  });

  test('a directory in use is rejected, and the locks of the others are released', () => {
    const disks = new Disks();
    const other = disks.open({ paths: ['/c'], metadataPath: '/c' });
    expect(() => disks.open({ paths: ['/a', '/c'] })).toThrow(/\/c is in use/);
    other.close();
    expect(() => disks.open({ paths: ['/a'] })).not.toThrow();
  });

  test('a separate metadata directory is locked too', () => {
    const disks = new Disks();
    const directories = disks.open({ metadataPath: '/m' });
    expect(directories.directoryIds).toHaveLength(3);
    expect(disks.fs.readFile('/m/meta.properties').toString()).toContain(directories.clusterId);
    expect(() => disks.open({ paths: ['/x'], metadataPath: '/m' })).toThrow(/in use/);
    directories.close();
    expect(disks.fs.info('/m/.kafka_cleanshutdown')).toBeUndefined();
  });
});

describe('placement of logs', () => {
  test('a new partition is created in the first directory with the fewest logs', () => {
    const directories = new Disks().open();
    const paths = [0, 1, 2, 3].map((partition) => pathOf(directories, open(directories, partition)));
    expect(paths).toEqual(['/a', '/b', '/c', '/a']);
    directories.deleteLog(open(directories, 1));
    expect(pathOf(directories, open(directories, 4))).toBe('/b');
  });

  test('logs found at startup count before they are opened', () => {
    const disks = new Disks();
    const first = disks.open({ paths: ['/a'] });
    for (const partition of [0, 1]) append(open(first, partition), new LogFixture().batch(['x']));
    first.close();
    const again = disks.open();
    expect([2, 3, 4].map((partition) => pathOf(again, open(again, partition)))).toEqual(['/b', '/c', '/b']);
  });

  test('an existing partition is opened in its directory, a new one is created in the assigned directory', () => {
    const disks = new Disks();
    const first = disks.open();
    const [, second] = [open(first, 0), open(first, 1)];
    const c = first.online.find(({ path }) => path === '/c')?.directoryId;
    expect(pathOf(first, open(first, 9, c))).toBe('/c');
    expect(pathOf(first, second)).toBe('/b');
    first.close();
    const again = disks.open();
    expect(pathOf(again, open(again, 1, c))).toBe('/b');
  });

  test('a cordoned directory gets no new partitions', () => {
    const directories = new Disks().open({ isCordoned: (path) => path === '/a' });
    expect([0, 1, 2].map((partition) => pathOf(directories, open(directories, partition)))).toEqual(['/b', '/c', '/b']);
    expect(directories.cordonedIds).toEqual([directories.online[0]?.directoryId]);
  });

  test('if a partition has two folders, the one in the assigned directory is kept', () => {
    const disks = new Disks();
    const first = disks.open();
    const log = open(first, 0);
    append(log, new LogFixture().batch(['x']));
    first.close();
    copy(disks.fs, '/a/orders-0', '/b/orders-0');
    const b = first.online.find(({ path }) => path === '/b')?.directoryId;
    const again = disks.open();
    expect(() => open(again, 0)).toThrow(DuplicateLogError);
    expect(() => open(again, 0)).toThrow(/exists in \/a and in \/b: .*remove/);
    expect(pathOf(again, open(again, 0, b))).toBe('/b');
    expect(disks.fs.info('/a/orders-0')).toBeUndefined();
  });
});

describe('a disk that fails', () => {
  test('takes its directory offline, and the others continue', async () => {
    const disks = new Disks();
    const directories = disks.open();
    const logs = [0, 1, 2].map((partition) => open(directories, partition));
    const offline: string[] = [];
    let isLost = false;
    directories.onOffline(({ path }) => offline.push(path));
    directories.onLost(() => (isLost = true));
    disks.fail('/b');
    for (const log of logs) append(log, new LogFixture().batch(['x']));
    await directories.checkpointLater();
    expect(offline).toEqual(['/b']);
    expect(logs.map(({ isOffline }) => isOffline)).toEqual([false, true, false]);
    expect(directories.directoryIds).toHaveLength(2);
    expect(directories.hasOffline).toBe(true);
    expect(isLost).toBe(false);
    expect(directories.describe().map(({ directory }) => directory?.path)).toEqual(['/a', undefined, '/c']);
    disks.fs.fault = undefined;
    directories.close({ brokerEpoch: 3 });
    expect(['/a', '/b', '/c'].map((path) => disks.fs.info(`${path}/.kafka_cleanshutdown`) !== undefined)).toEqual([
      true,
      false,
      true,
    ]);
  });

  test.each([
    ['the one with the metadata log', '/a', 3],
    ['the last', '/c', 1],
  ])('requires the broker to stop if it is %s', async (_, path, count) => {
    const disks = new Disks();
    const paths = ['/a', '/b', '/c'].slice(3 - count);
    const directories = disks.open({ paths, metadataPath: count === 1 ? '/m' : '/a' });
    open(directories, 0);
    let lost: Error | undefined;
    directories.onLost((error) => (lost = error));
    disks.fail(path);
    await directories.checkpointLater();
    expect(lost).toBeInstanceOf(FileError);
  });

  test('is skipped when a new partition cannot be created on it', () => {
    const disks = new Disks();
    const directories = disks.open();
    disks.fail('/a');
    expect(pathOf(directories, open(directories, 0))).toBe('/b');
    expect(directories.hasOffline).toBe(true);
  });

  test('at startup is skipped and logged, and its partitions are not created on other disks', () => {
    const disks = new Disks();
    const first = disks.open();
    const [, b] = first.online.map(({ directoryId }) => directoryId);
    for (const partition of [0, 1, 2]) open(first, partition);
    first.close({ brokerEpoch: 3 });
    disks.fail('/b');
    const again = disks.open();
    expect(disks.logger.lines.map(({ message }) => message)).toContain(
      'skipping a log directory that cannot be opened',
    );
    expect(again.previousBrokerEpoch).toBeUndefined();
    expect(again.openLog({ topic: 'orders', partition: 1, topicId: TOPIC_ID, config, directoryId: b })).toBe(undefined);
    expect(pathOf(again, open(again, 7))).toBe('/a');
  });

  test.each([
    ['the only one', { paths: ['/a'] }, '/a'],
    ['the one with the metadata log', { metadataPath: '/a' }, '/a'],
    ['that of a separate metadata directory', { metadataPath: '/m' }, '/m'],
  ])('at startup prevents the start if it is %s', (_, options, path) => {
    const disks = new Disks();
    disks.fail(path);
    expect(() => disks.open(options)).toThrow(/cannot be used as a log directory: .*EIO/);
  });
});

test('an incomplete start after a crash does not count as a clean shutdown', async () => {
  const disks = new Disks();
  const first = disks.open({ paths: ['/a'] });
  open(first, 0);
  await first.checkpointLater();
  // The process is killed here, which releases its lock.
  const killed = new Disks();
  killed.fs.makeDirectory('/a/orders-0');
  killed.fs.replaceFile('/a/orders-0/00000000000000000000.log', '');
  for (const name of disks.fs.list('/a').filter((each) => disks.fs.info(`/a/${each}`)?.isDirectory !== true))
    killed.fs.replaceFile(`/a/${name}`, disks.fs.readFile(`/a/${name}`));
  killed.open({ paths: ['/a'] }).close();
  expect(killed.fs.info('/a/.kafka_cleanshutdown')).toBeUndefined();
  const second = killed.open({ paths: ['/a'] });
  open(second, 0);
  second.close();
  expect(killed.fs.info('/a/.kafka_cleanshutdown')).toBeDefined();
});

test('the deletion of a log also deletes the copy of its interrupted move', () => {
  const directories = new Disks().open();
  const log = open(directories, 0);
  directories.online[1]?.openFuture({ topic: 'orders', partition: 0, topicId: TOPIC_ID, config });
  expect(directories.futureDirectoryOf('orders', 0)?.path).toBe('/b');
  void [...directories.deleteLogs([log])];
  expect(directories.futureDirectoryOf('orders', 0)).toBeUndefined();
});

describe('while the name of a moved log is not durable', () => {
  function moved() {
    const disks = new Disks();
    const directories = disks.open();
    const [source, target] = directories.online as [LogDirectory, LogDirectory];
    const former = open(directories, 0, source.directoryId);
    disks.fs.slowSync = () => new Promise(() => {});
    const log = target.promote(target.openFuture({ topic: 'orders', partition: 0, topicId: TOPIC_ID, config }), config);
    source.deleteReplaced(former, log);
    expect(disks.fs.list('/a')).toContain('orders-0');
    return { fs: disks.fs, directories, log, former };
  }

  test('a read that still uses the former log gets no list of aborted transactions', () => {
    const { former } = moved();
    expect(() => former.abortedTransactions(0, 1)).toThrow(FileError);
  });

  test('its deletion also deletes the former folder', () => {
    const { fs, directories, log } = moved();
    void [...directories.deleteLogs([log])];
    expect([...fs.list('/a'), ...fs.list('/b')]).not.toContain('orders-0');
  });

  test('a failure of its disk keeps the former folder, which the next start recovers', () => {
    const { fs, directories, log } = moved();
    log.fail(new FileError('EIO', 'sync', '/b'));
    directories.close();
    expect(fs.list('/a')).toContain('orders-0');
    expect(fs.list('/a')).not.toContain('.kafka_cleanshutdown');
  });
});
