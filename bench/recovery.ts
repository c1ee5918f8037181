/**
 * Measures how long a broker takes to open its logs after a clean stop, and to recover them after a crash.
 *
 *   node bench/recovery.ts [--partitions 1000] [--gigabytes 1] [--folder DIR]
 *
 * Writes records of 1 KiB to a new folder below DIR, which is removed afterwards. Opens it after a clean stop, after a crash with recovery
 * points that are a minute old, and after a crash without recovery points, for which all data is read. For comparison, also reads all segments
 * without the broker's code. Prints a table.
 */
import { closeSync, mkdtempSync, openSync, readdirSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { diskFileSystem, silentLogger, systemClock, systemRandom } from '../src/base/index.ts';
import { defaultLogConfig, LogDirectory, type PartitionLog } from '../src/storage/index.ts';
import { buildBatch } from '../src/wire/records/index.ts';

const { values } = parseArgs({
  options: {
    partitions: { type: 'string', default: '1000' },
    gigabytes: { type: 'string', default: '1' },
    folder: { type: 'string', default: tmpdir() },
  },
});
const partitions = Number(values.partitions);
const bytesPerPartition = Math.ceil((Number(values.gigabytes) * 1024 ** 3) / partitions);
const config = { ...defaultLogConfig, segmentBytes: Math.max(1024 ** 2, Math.ceil(bytesPerPartition / 4)) };
const BATCH_RECORDS = 64;
const RECOVERY_POINTS = 'recovery-point-offset-checkpoint';

const path = mkdtempSync(join(values.folder, 'ottla-recovery-'));
const open = (): LogDirectory =>
  LogDirectory.open({
    fs: diskFileSystem,
    clock: systemClock,
    random: systemRandom,
    logger: silentLogger,
    path,
    nodeId: 1,
    producerIdExpirationMs: () => 86_400_000,
  });
const logsOf = (directory: LogDirectory): PartitionLog[] =>
  Array.from({ length: partitions }, (_, partition) => directory.openLog({ topic: 't', partition, config }));
const nextTurn = (): Promise<void> => new Promise((done) => setImmediate(done));

function batchOf(value: Buffer): Buffer {
  const timestampMs = Date.now();
  const records = Array.from({ length: BATCH_RECORDS }, () => ({ timestampMs, key: null, value }));
  return buildBatch({ baseOffset: 0, records });
}

async function fill(logs: readonly PartitionLog[], bytes: number): Promise<void> {
  const batch = batchOf(systemRandom.bytes(1024));
  for (const log of logs) {
    const end = log.sizeInBytes + bytes;
    while (log.sizeInBytes < end) {
      const outcome = log.append(Buffer.from(batch), { leaderEpoch: 0, origin: 'client' });
      if (outcome.kind === 'refused') throw new Error(outcome.errorMessage);
    }
    await nextTurn();
  }
}

/** Opens all logs and measures the duration. */
function openAll(): { readonly directory: LogDirectory; readonly seconds: number } {
  const startedMs = performance.now();
  const directory = open();
  const logs = logsOf(directory);
  const seconds = (performance.now() - startedMs) / 1000;
  if (logs.some((log) => log.logEndOffset === 0)) throw new Error('a log is empty');
  return { directory, seconds };
}

/** Leaves the folder as after a crash: with the lock of a dead process and without the marker of a clean stop. */
function crash(directory: LogDirectory): void {
  for (const log of directory.logs()) log.abandon();
  directory.fail(new Error('crashed'));
  directory.close();
}

function readEverything(): number {
  const startedMs = performance.now();
  const target = Buffer.alloc(1024 ** 2);
  for (const file of readdirSync(path, { recursive: true, encoding: 'utf8' })) {
    if (!file.endsWith('.log')) continue;
    const fd = openSync(join(path, file), 'r');
    while (readSync(fd, target) > 0);
    closeSync(fd);
  }
  return (performance.now() - startedMs) / 1000;
}

try {
  const first = open();
  await fill(logsOf(first), bytesPerPartition);
  first.close();
  const rows: (readonly [string, number])[] = [['reading all segments', readEverything()]];
  const afterStop = openAll();
  rows.push(['open after a clean stop', afterStop.seconds]);
  // Adds 1 % more data, as in the last minute before a crash.
  await fill([...afterStop.directory.logs()], bytesPerPartition / 100);
  crash(afterStop.directory);
  const afterCrash = openAll();
  rows.push(['recover after a crash, from the recovery points', afterCrash.seconds]);
  crash(afterCrash.directory);
  rmSync(join(path, RECOVERY_POINTS));
  const withoutRecoveryPoints = openAll();
  rows.push(['recover everything, without recovery points', withoutRecoveryPoints.seconds]);
  crash(withoutRecoveryPoints.directory);
  console.log(`${partitions} partitions, ${values.gigabytes} GiB, Node ${process.version}\n\n| | s |\n| --- | --- |`);
  for (const [name, seconds] of rows) console.log(`| ${name} | ${seconds.toFixed(1)} |`);
} finally {
  rmSync(path, { recursive: true, force: true });
}
