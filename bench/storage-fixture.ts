import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { diskFileSystem, silentLogger, systemClock, systemRandom } from '../src/base/index.ts';
import { defaultLogConfig, LogDirectory, type LogConfig, type PartitionLog } from '../src/storage/index.ts';
import { buildBatch } from '../src/wire/records/index.ts';

/** One row of the table. */
export interface Row {
  readonly what: string;
  readonly unit: string;
  readonly figure: number;
  /** The value to compare with, in the same unit. */
  readonly reference: { readonly what: string; readonly figure: number };
}

export interface Scale {
  /** 1 for the full amount of data, less for a smoke test. */
  readonly size: number;
  /** Number of segments in the log that is read, 1 MiB each. */
  readonly segments: number;
  readonly withApacheKafka: boolean;
}

export const MB = 1e6;

/** Runs `work` with a temporary folder. */
export async function inFolder<T>(work: (folder: string) => Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-bench-'));
  try {
    return await work(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export function openDirectory(path: string): LogDirectory {
  return LogDirectory.open({
    fs: diskFileSystem,
    clock: systemClock,
    random: systemRandom,
    logger: silentLogger,
    path,
    nodeId: 1,
    producerIdExpirationMs: () => 86_400_000,
  });
}

export function openLog(directory: LogDirectory, topic: string, config: Partial<LogConfig> = {}): PartitionLog {
  return directory.openLog({ topic, partition: 0, config: { ...defaultLogConfig, ...config } });
}

/**
 * Returns a function that creates a batch of about `bytes` bytes with records of 1 KiB. Each append needs a new batch, because
 * it modifies the batch.
 */
export function batchMaker(bytes: number): () => Buffer {
  const records = Array.from({ length: Math.max(1, Math.round(bytes / 1034)) }, () => ({
    timestampMs: Date.now(),
    key: null,
    value: systemRandom.bytes(1024),
    headers: [],
  }));
  const batch = buildBatch({ baseOffset: 0, records });
  return () => Buffer.from(batch);
}

export function append(log: PartitionLog, batch: Buffer): void {
  const result = log.append(batch, { leaderEpoch: 0, origin: 'client' });
  if (result.kind === 'refused') throw new Error(`refused: ${result.errorCode} ${result.errorMessage}`);
}

const waiting = new WeakMap<PartitionLog, (() => void)[]>();

/** Resolves when all appended data are written. */
export function untilWritten(log: PartitionLog): Promise<void> {
  let waiters = waiting.get(log);
  if (waiters === undefined) {
    waiting.set(log, (waiters = []));
    const all = waiters;
    log.onReadable((end) => {
      if (end >= log.logEndOffset) for (const resolve of all.splice(0)) resolve();
    });
  }
  if (log.writtenEndOffset >= log.logEndOffset) return Promise.resolve();
  return new Promise((resolve) => waiters.push(resolve));
}

/** Removes the files in a folder and its subfolders from the system's page cache. */
export function dropFromPageCache(folder: string): void {
  const names = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = names.map((entry) => join(entry.parentPath, entry.name));
  const script =
    'import os, sys\nfor p in sys.stdin.read().split("\\0"):\n  f = os.open(p, os.O_RDONLY)\n  os.fdatasync(f)\n' +
    '  os.posix_fadvise(f, 0, 0, os.POSIX_FADV_DONTNEED)\n  os.close(f)';
  execFileSync('python3', ['-c', script], { input: paths.join('\0') });
}

/** Returns the duration of `work`. */
export async function seconds(work: () => Promise<void> | void): Promise<number> {
  const start = performance.now();
  await work();
  return (performance.now() - start) / 1000;
}
