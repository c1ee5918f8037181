/** A broker that continues without synced records of an only replica does not report itself as healthy. */
import { afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { MemoryFileSystem, RecordingLogger, SeededRandom, silentLogger, systemClock } from '../../src/base/index.ts';
import { LogDirectory } from '../../src/storage/index.ts';
import { repair, verifyDirectory, type Finding } from '../../src/storage/inspection/index.ts';
import { startBrokerIn, type RunningBroker } from '../support/broker-in.ts';
import { getPage } from '../support/metrics-page.ts';
import { batchOf, createTopic, fetchFrom, produceTo } from '../support/requests.ts';
import { until } from '../support/until.ts';
import { WireClient } from '../support/wire-client.ts';

const SEGMENT = `/data/orders-0/${'0'.repeat(20)}.log`;
const stopped = new MemoryFileSystem();
let running: RunningBroker | undefined;
let wire: WireClient;
let logger: RecordingLogger;

async function stop(): Promise<void> {
  if (running !== undefined) wire.close();
  await running?.broker.close();
  running = undefined;
}

async function restart(fs: MemoryFileSystem, configs: Record<string, string> = {}): Promise<void> {
  await stop();
  logger = new RecordingLogger();
  running = await startBrokerIn(
    { fs, clock: systemClock, logger },
    { 'ottla.metrics.listener': '127.0.0.1:0', ...configs },
  );
  wire = await WireClient.connect(running.port);
}

const statusOf = async (path: string): Promise<number> => (await getPage(running?.broker.metricsPort, path)).status;

beforeAll(async () => {
  await restart(stopped);
  await createTopic(wire, 'orders');
  await produceTo(wire, 'orders', batchOf(['a']));
  await stop();
});

afterEach(stop);

function tearAfterKill(fs: MemoryFileSystem): void {
  fs.replaceFile(SEGMENT, fs.readFile(SEGMENT).subarray(0, -3));
  fs.remove('/data/.kafka_cleanshutdown');
}

const environment = { clock: systemClock, random: new SeededRandom(1), logger: silentLogger };

function deleteBeforeFailedStart(fs: MemoryFileSystem): void {
  fs.removeTree('/data/orders-0');
  LogDirectory.open({ ...environment, fs, path: '/data', nodeId: 1, producerIdExpirationMs: () => 1_000 }).close();
}

test.each<[string, (fs: MemoryFileSystem) => void]>([
  ['a deleted segment', (fs) => fs.remove(SEGMENT)],
  ['a deleted folder', (fs) => fs.removeTree('/data/orders-0')],
  ['a damaged last batch after a kill', tearAfterKill],
  ['a loss that an unfinished start has found', deleteBeforeFailedStart],
])('%s fails the health check until its mark is removed', async (_, destroy) => {
  const fs = stopped.copy();
  destroy(fs);
  for (const baseOffset of [0, 1]) {
    await restart(fs);
    expect([await statusOf('/health'), await statusOf('/ready')]).toEqual([503, 200]);
    expect(await produceTo(wire, 'orders', batchOf(['b']))).toMatchObject({ baseOffset });
  }
  fs.removeTree(`/data/${fs.list('/data').find((name) => name.endsWith('-stray'))}`);
  expect(await statusOf('/health')).toBe(200);
  await restart(fs);
  expect(await statusOf('/health')).toBe(200);
});

test('a topic with unclean elections accepts the loss', async () => {
  const fs = stopped.copy();
  fs.remove(SEGMENT);
  await restart(fs, { 'unclean.leader.election.enable': 'true' });
  expect(await statusOf('/health')).toBe(200);
});

test('a repair accepts the loss', async () => {
  const fs = stopped.copy();
  fs.removeTree('/data/orders-0');
  const findings: Finding[] = [];
  Array.from(verifyDirectory(fs, '/data', (finding) => void findings.push(finding)));
  repair(findings, { ...environment, fs, directory: '/data', damagedDirectory: '/damaged' });
  await restart(fs);
  expect(await statusOf('/health')).toBe(200);
});

test('a folder that was moved to another directory is no loss', async () => {
  const fs = stopped.copy();
  const configs = { 'log.dirs': '/data,/other' };
  await restart(fs, configs);
  await stop();
  fs.makeDirectory('/other/orders-0');
  for (const name of fs.list('/data/orders-0'))
    fs.replaceFile(`/other/orders-0/${name}`, fs.readFile(`/data/orders-0/${name}`));
  fs.removeTree('/data/orders-0');
  await restart(fs, configs);
  expect([await statusOf('/health'), (await fetchFrom(wire, 'orders', 0)).highWatermark]).toEqual([200, 1]);
  expect(logger.lines.filter(({ message }) => message.includes('has lost'))).toEqual([]);
});

describe('a second log directory that is empty at a start', () => {
  const configs = { 'log.dirs': '/data,/other' };
  const straysIn = (fs: MemoryFileSystem): string[] =>
    ['/data', '/other'].flatMap((path) =>
      fs
        .list(path)
        .filter((name) => name.endsWith('-stray'))
        .map((name) => `${path}/${name}`),
    );

  async function withSecondDirectory(): Promise<MemoryFileSystem> {
    const fs = stopped.copy();
    await restart(fs, configs);
    await createTopic(wire, 'bills');
    await produceTo(wire, 'bills', batchOf(['a']));
    await restart(fs, configs);
    await stop();
    return fs;
  }

  test('fails the health check until the marks of its only replicas are removed', async () => {
    const fs = await withSecondDirectory();
    fs.removeTree('/other');
    for (let starts = 0; starts < 2; starts++) {
      await restart(fs, configs);
      expect([await statusOf('/health'), straysIn(fs)]).toEqual([503, [expect.stringContaining('bills-0')]]);
    }
    fs.remove(`${straysIn(fs)[0]}/loss`);
    await restart(fs, configs);
    expect(await statusOf('/health')).toBe(200);
  });

  test.each(['a clean stop', 'a crash'])('fails it again when the disk from %s covers new records', async (end) => {
    const fs = await withSecondDirectory();
    if (end === 'a crash') fs.remove('/other/.kafka_cleanshutdown');
    fs.rename('/other', '/unmounted');
    await restart(fs, { ...configs, 'cordoned.log.dirs': '/data' });
    await produceTo(wire, 'bills', batchOf(['covered']));
    await stop();
    fs.removeTree(straysIn(fs)[0]!);
    fs.removeTree('/other');
    fs.rename('/unmounted', '/other');
    await restart(fs, configs);
    expect([await statusOf('/health'), straysIn(fs)]).toEqual([503, [expect.stringContaining('bills-0')]]);
    expect(logger.lines.map(({ message }) => message)).toContainEqual(expect.stringContaining('may be an older one'));
    fs.removeTree(straysIn(fs)[0]!);
    await restart(fs, configs);
    expect(await statusOf('/health')).toBe(200);
  });

  test('gets no marks, which its disk would cover', async () => {
    const fs = await withSecondDirectory();
    fs.removeTree('/other');
    await restart(fs, { 'log.dirs': '/other,/data', 'metadata.log.dir': '/data' });
    expect(straysIn(fs)).toEqual([expect.stringContaining('/data/bills-0')]);
  });

  test.each(['/data', '/other'])('is no loss if its folders were moved to %s', async (target) => {
    const fs = await withSecondDirectory();
    fs.rename('/other', '/former');
    fs.makeDirectory(`${target}/bills-0`);
    for (const name of fs.list('/former/bills-0'))
      fs.replaceFile(`${target}/bills-0/${name}`, fs.readFile(`/former/bills-0/${name}`));
    await restart(fs, configs);
    expect([await statusOf('/health'), (await fetchFrom(wire, 'bills', 0)).highWatermark]).toEqual([200, 1]);
  });
});

test('a folder whose deletion a kill has interrupted is no loss', async () => {
  const fs = stopped.copy();
  fs.rename('/data/orders-0', `/data/orders-0.${'0'.repeat(32)}-delete`);
  fs.remove('/data/.kafka_cleanshutdown');
  await restart(fs);
  expect(await statusOf('/health')).toBe(200);
});

test('a power loss leaves a mark only if it takes records below the stored high watermark', async () => {
  const fs = new MemoryFileSystem({ simulateCrashes: true });
  await restart(fs, { 'log.flush.offset.checkpoint.interval.ms': '10' });
  await createTopic(wire, 'orders');
  await produceTo(wire, 'orders', batchOf(['a']));
  const checkpoint = '/data/replication-offset-checkpoint';
  await until(() => fs.info(checkpoint) !== undefined && fs.readFile(checkpoint).includes('orders 0 1'));
  const ends: number[] = [];
  const disks = Array.from({ length: 10 }, (_, seed) => fs.afterPowerLoss(new SeededRandom(seed)));
  const withoutFolder = fs.copy();
  withoutFolder.removeTree('/data/orders-0');
  for (const crashed of [...disks, withoutFolder]) {
    await restart(crashed);
    ends.push((await fetchFrom(wire, 'orders', 0)).highWatermark);
    expect(await statusOf('/health')).toBe(ends.at(-1) === 1 ? 200 : 503);
  }
  expect(new Set(ends.slice(0, -1))).toEqual(new Set([0, 1]));
});
