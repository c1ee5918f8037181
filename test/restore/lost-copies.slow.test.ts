/** Segments that the store loses, or may have lost, while their records are still on the disk. */
import { cpSync, mkdirSync, renameSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import type { TestBroker } from '../../src/test-kit/index.ts';
import { figure, getPage, parsePage } from '../support/metrics-page.ts';
import { until } from '../support/until.ts';
import {
  append,
  filesIn,
  newFolder,
  objectsOf,
  restored,
  start,
  TIERED,
  valuesAt,
  valuesOf,
  warnings,
} from './stage.ts';

jest.setTimeout(180_000);

const HOUR_MS = 3_600_000;
const config = { 'ottla.metrics.listener': '127.0.0.1:0' };

/** A broker with the offsets 0 to 3 on its disk. The first three are uploaded. */
async function uploaded(
  localMs = HOUR_MS / 6,
): Promise<{ broker: TestBroker; store: string; dataDir: string; logger: RecordingLogger }> {
  const [store, dataDir, logger] = [newFolder(), newFolder(), new RecordingLogger()];
  const topics = [
    { name: 'orders', config: { ...TIERED, 'local.retention.bytes': -2, 'local.retention.ms': localMs } },
  ];
  const broker = await start(store, { dataDir, logger, topics, config });
  await append(broker, 'orders', [0, 1, 2, 3]);
  await broker.clock.advance('1 min');
  await until(() => objectsOf(store, 'orders').length === 3);
  await broker.clock.advance('1 min');
  return { broker, store, dataDir, logger };
}

const localSegments = (dataDir: string): number =>
  filesIn(join(dataDir, 'orders-0')).filter((name) => name.endsWith('.log')).length;

const untilOnlyRemote = (broker: TestBroker, dataDir: string): Promise<void> =>
  until(async () => {
    await broker.clock.advance('20 min');
    return localSegments(dataDir) === 1;
  });

const failing = async ({ metricsPort }: TestBroker, cause: string): Promise<number> =>
  figure(parsePage((await getPage(metricsPort, '/metrics')).body), `ottla_remote_storage_failing{cause="${cause}"}`);

async function valuesOfRestore(broker: TestBroker, store: string): Promise<unknown[]> {
  await broker.stop();
  return valuesOf(await start(store, { dataDir: (await restored(store)).dataDir }), 'orders');
}

test.each([
  ['.log', 'lost'],
  ['.indexes', 'lost'],
  ['.rsm-manifest', 'lost'],
  ['.log', 'shortened'],
  ['.indexes', 'shortened'],
  ['.rsm-manifest', 'shortened'],
])('a segment whose %s the store has %s is uploaded again before it leaves the disk', async (suffix, accident) => {
  const { broker, store, dataDir, logger } = await uploaded();
  const lost = objectsOf(store, 'orders', suffix).slice(0, 2);
  for (const name of lost)
    if (accident === 'shortened') truncateSync(join(store, name), 5);
    else rmSync(join(store, name));
  await untilOnlyRemote(broker, dataDir);
  expect(warnings(logger)).toContain('must be copied again');
  expect(objectsOf(store, 'orders', suffix).slice(0, 2)).toEqual(lost);
  expect(await valuesOf(broker, 'orders')).toEqual(valuesAt(0, 1, 2, 3));
});

test('an emptied store gets the local segments as soon as the operator confirms it', async () => {
  const { broker, store, dataDir, logger } = await uploaded();
  renameSync(store, newFolder());
  mkdirSync(store, { recursive: true });
  await until(() => warnings(logger).includes('lacks the segments'));
  mkdirSync(join(store, '_cluster'), { recursive: true });
  writeFileSync(join(store, '_cluster/use-this-location'), '');
  await until(() => objectsOf(store, 'orders').length === 3);
  await until(async () => (await failing(broker, 'absent')) === 0);
  expect(localSegments(dataDir)).toBe(4);
  expect(await valuesOfRestore(broker, store)).toEqual(valuesAt(0, 1, 2));
});

test('an older copy of the store gets the later segments as soon as the operator accepts it', async () => {
  const [{ broker, store, logger }, older] = [await uploaded(), newFolder()];
  cpSync(store, older, { recursive: true, filter: (path) => !path.includes('.uploads') });
  await append(broker, 'orders', [4, 5]);
  await broker.clock.advance('1 min');
  await until(() => objectsOf(store, 'orders').length === 5);
  await broker.clock.advance('1 min');
  renameSync(store, newFolder());
  renameSync(older, store);
  await until(() => warnings(logger).includes('is an older copy'));
  rmSync(join(store, '_cluster/heartbeat.json'));
  await until(() => objectsOf(store, 'orders').length === 5);
  expect(await valuesOfRestore(broker, store)).toEqual(valuesAt(0, 1, 2, 3, 4));
});

test('a start finds a segment that the store has lost since the stop', async () => {
  const { broker, store, dataDir } = await uploaded();
  await broker.stop();
  const objects = objectsOf(store, 'orders', '.log');
  rmSync(join(store, objects[1] ?? ''));
  await start(store, { dataDir });
  await until(() => objectsOf(store, 'orders', '.log').length === 3);
  expect(objectsOf(store, 'orders', '.log')).toEqual(objects);
});

test('a lost segment is found after an outage of the store', async () => {
  const [{ store, logger }, away] = [await uploaded(), newFolder()];
  renameSync(store, away);
  await until(() => warnings(logger).includes('remote storage fails'));
  for (const name of objectsOf(away, 'orders', '.log')) rmSync(join(away, name));
  renameSync(away, store);
  await until(() => objectsOf(store, 'orders', '.log').length === 3);
  expect(warnings(logger).match(/must be copied again/g)).toHaveLength(1);
});

test('a lost segment is found within an hour, long before its local retention ends', async () => {
  const { broker, store } = await uploaded(48 * HOUR_MS);
  rmSync(join(store, objectsOf(store, 'orders', '.log')[0] ?? ''));
  await broker.clock.advance('1 h');
  await until(() => objectsOf(store, 'orders', '.log').length === 3);
});

test('local retention deletes nothing while the store is away, and continues when it is back', async () => {
  const [{ broker, store, dataDir }, away] = [await uploaded(), newFolder()];
  renameSync(store, away);
  await broker.clock.advance('20 min');
  expect(localSegments(dataDir)).toBeGreaterThanOrEqual(4);
  expect(await valuesOf(broker, 'orders')).toEqual(valuesAt(0, 1, 2, 3));
  renameSync(away, store);
  await untilOnlyRemote(broker, dataDir);
  expect(await valuesOf(broker, 'orders')).toEqual(valuesAt(0, 1, 2, 3));
});

test('local retention stops at a segment whose copy cannot be read, and the metric shows that', async () => {
  const [{ broker, store, dataDir, logger }, aside] = [await uploaded(), newFolder()];
  const manifest = join(store, objectsOf(store, 'orders')[1] ?? '');
  renameSync(manifest, aside);
  symlinkSync(manifest, manifest);
  await until(async () => {
    await broker.clock.advance('20 min');
    return warnings(logger).includes('a remote segment cannot be checked');
  });
  expect(filesIn(join(dataDir, 'orders-0'))).toContain('00000000000000000001.log');
  expect(await failing(broker, 'unreachable')).toBe(1);
  renameSync(aside, manifest);
  await untilOnlyRemote(broker, dataDir);
  expect(await failing(broker, 'unreachable')).toBe(0);
});
