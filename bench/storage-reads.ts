import { closeSync, openSync, readdirSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';
import { diskFileSystem, systemRandom } from '../src/base/index.ts';
import { isInPageCache, type PartitionLog, type ReadPlan } from '../src/storage/index.ts';
import {
  append,
  batchMaker,
  dropFromPageCache,
  inFolder,
  MB,
  openDirectory,
  openLog,
  seconds,
  untilWritten,
  type Row,
  type Scale,
} from './storage-fixture.ts';
import { median, quantile } from './slope.ts';

const SEGMENT_BYTES = 1024 * 1024;
const FETCH_BYTES = 1024 * 1024;
const SMALL_FETCH_BYTES = 64 * 1024;
const READS = 400;
const ROUNDS = 9;
const WRITEBACK_SECONDS = 10;

/**
 * Measures a log of many small segments: opening, reads at both ends and replays, with cold and hot page cache, with and
 * without a concurrent producer.
 */
export function reads({ segments }: Scale): Promise<Row[]> {
  return inFolder(async (folder) => {
    await fill(folder, segments);
    const rows: Row[] = [];

    const opening = { large: [] as number[], small: [] as number[] };
    for (let round = 0; round < ROUNDS; round++) {
      const again = openDirectory(folder);
      opening.small.push(1000 * (await seconds(() => void openLog(again, 'small'))));
      opening.large.push(1000 * (await seconds(() => void openLog(again, 'large'))));
      again.close();
    }
    const before = resources();
    let directory = openDirectory(folder);
    let log = openLog(directory, 'large');
    /** Opens the log again, because it assumes that what it has just read is in the page cache. */
    const makeCold = (): void => {
      directory.close();
      directory = openDirectory(folder);
      log = openLog(directory, 'large');
      dropFromPageCache(folder);
    };
    rows.push({
      what: `open a log of ${log.segmentCount} segments after a clean stop`,
      unit: 'ms',
      figure: median(opening.large),
      reference: { what: 'a log of one', figure: median(opening.small) },
    });

    dropFromPageCache(folder);
    const diskColdRate = plainRate(join(folder, 'large-0'));
    rows.push(...(await hotRows('1 MiB', log, join(folder, 'large-0'))));
    makeCold();
    const coldRate = await replay(log);
    rows.push({
      what: 'replay, cold',
      unit: 'MB/s',
      figure: coldRate,
      reference: { what: 'pread, cold', figure: diskColdRate },
    });

    const after = resources();
    rows.push({
      what: 'open files after these replays',
      unit: '',
      figure: after.files - before.files,
      reference: { what: 'segments', figure: log.segmentCount },
    });
    rows.push({
      what: 'memory after them',
      unit: 'MiB',
      figure: after.memoryMiB,
      reference: { what: 'before the log was opened', figure: before.memoryMiB },
    });

    const tenth = Math.floor(log.logEndOffset / 10);
    const inFirst = (): number => systemRandom.below(tenth);
    const inLast = (): number => 9 * tenth + systemRandom.below(tenth - 100);
    // The first pass loads the data into the page cache.
    for (const pick of [inFirst, inLast]) await readLatencies(log, pick);
    const [first, last] = [await readLatencies(log, inFirst), await readLatencies(log, inLast)];
    rows.push({
      what: 'read 64 KiB anywhere in the first tenth, hot, median',
      unit: 'ms',
      figure: median(first),
      reference: { what: 'in the last tenth', figure: median(last) },
    });
    makeCold();
    const cold = await readLatencies(log, inFirst);
    rows.push({
      what: 'the same, cold, median',
      unit: 'ms',
      figure: median(cold),
      reference: { what: 'hot', figure: median(first) },
    });

    const producer = (): PartitionLog => openLog(directory, 'producer');
    await replay(log);
    const alone = await appendLatencies(producer(), new Promise((done) => setTimeout(done, 2000)));
    for (const kind of ['hot', 'cold'] as const) {
      if (kind === 'cold') makeCold();
      const duringReplay = await appendLatencies(producer(), replay(log));
      rows.push({
        what: `append of 16 KiB beside a ${kind} replay, p99`,
        unit: 'ms',
        figure: quantile(duringReplay, 0.99),
        reference: { what: 'alone', figure: quantile(alone, 0.99) },
      });
    }
    rows.push(...(await hotRows('1 GiB', openLog(directory, 'whole'), join(folder, 'whole-0'))));
    directory.close();
    return rows;
  });
}

/** The first replay verifies the checksums of a reopened log. */
async function hotRows(segmentSize: string, log: PartitionLog, folder: string): Promise<Row[]> {
  // Around writeback, a log reads idle data in the thread pool.
  for (let left = WRITEBACK_SECONDS; left > 0 && diskFileSystem.isBusy?.() === true; left--) await pause(1000);
  plainRate(folder);
  const first = await replay(log);
  const rates = { log: [] as number[], plain: [] as number[], inTurns: [] as number[] };
  for (let round = 0; round < ROUNDS; round++) {
    rates.plain.push(plainRate(folder));
    rates.inTurns.push(await plannedRate(log));
    rates.log.push(await replay(log));
  }
  const [what, unit, figure] = [`replay, hot, segments of ${segmentSize}`, 'MB/s', median(rates.log)];
  const reference = { what: 'pread, hot', figure: median(rates.plain) };
  return [
    { what, unit, figure, reference },
    { what, unit, figure, reference: { what: 'its preads alone', figure: median(rates.inTurns) } },
    { what: 'the first replay after opening', unit, figure: first, reference },
  ];
}

/** Open files and memory of this process. */
function resources(): { readonly files: number; readonly memoryMiB: number } {
  return { files: readdirSync('/proc/self/fd').length, memoryMiB: process.memoryUsage().rss / 2 ** 20 };
}

async function fill(folder: string, segments: number): Promise<void> {
  const directory = openDirectory(folder);
  const log = openLog(directory, 'large', { segmentBytes: SEGMENT_BYTES });
  const whole = openLog(directory, 'whole');
  const make = batchMaker(16 * 1024);
  while (log.segmentCount < segments) {
    for (const each of [log, whole]) {
      for (let i = 0; i < 64; i++) append(each, make());
      await untilWritten(each);
    }
  }
  append(openLog(directory, 'small'), make());
  directory.close();
}

function planFrom(log: PartitionLog, from: number, maxBytes: number): ReadPlan {
  const plan = log.plan({ from, maxBytes, upTo: log.logEndOffset, minOneBatch: true });
  if (plan.kind === 'refused') throw new Error(`refused: ${plan.errorCode}`);
  return plan;
}

/** Reads like the Fetch handler. Returns the number of bytes and the next offset. */
async function readFrom(log: PartitionLog, from: number, maxBytes: number): Promise<{ bytes: number; next: number }> {
  await log.planPreparation(from, maxBytes);
  const plan = planFrom(log, from, maxBytes);
  const bytes = isInPageCache(plan)
    ? log.read(plan, target(plan.sizeInBytes))
    : await log.readLater(plan, target(plan.sizeInBytes));
  if (bytes.length !== plan.sizeInBytes) throw new Error(`${bytes.length} of ${plan.sizeInBytes} bytes`);
  return { bytes: bytes.length, next: plan.endOffset };
}

/**
 * Reused for all reads, like the broker's buffers. Large buffers start 16 bytes into a page, and some AMD processors copy whole pages
 * to such an address five times slower, which would lower the reference, `plainRate`.
 */
const memory = Buffer.allocUnsafeSlow(4 * FETCH_BYTES).subarray(2048);
const target = (bytes: number): Buffer => memory.subarray(0, bytes);

/** Reads the whole log with one read per turn of the event loop. Returns MB/s. */
async function replay(log: PartitionLog): Promise<number> {
  let bytes = 0;
  const took = await seconds(async () => {
    for (let from = 0; from < log.logEndOffset;) {
      const read = await readFrom(log, from, FETCH_BYTES);
      bytes += read.bytes;
      from = read.next;
      await nextTurn();
    }
  });
  return bytes / took / MB;
}

async function readLatencies(log: PartitionLog, pick: () => number): Promise<number[]> {
  const all: number[] = [];
  for (let i = 0; i < READS; i++)
    all.push(1000 * (await seconds(async () => void (await readFrom(log, pick(), SMALL_FETCH_BYTES)))));
  return all;
}

/** Appends every 2 ms until `over` resolves. Returns the time from each scheduled start to the end of the append, ms. */
async function appendLatencies(log: PartitionLog, over: Promise<unknown>): Promise<number[]> {
  const make = batchMaker(16 * 1024);
  const all: number[] = [];
  let isOver = false;
  void over.finally(() => (isOver = true));
  while (!isOver) {
    const due = performance.now() + 2;
    await new Promise((done) => setTimeout(done, 2));
    append(log, make());
    await untilWritten(log);
    all.push(performance.now() - due);
  }
  await over;
  return all;
}

/** Plain reads of the same bytes with the same read size, MB/s. */
function plainRate(folder: string): number {
  const paths = readdirSync(folder).filter((name) => name.endsWith('.log'));
  const start = performance.now();
  let bytes = 0;
  for (const path of paths) {
    const file = openSync(join(folder, path), 'r');
    for (let read = -1, at = 0; read !== 0; at += read) bytes += read = readSync(file, memory, 0, FETCH_BYTES, at);
    closeSync(file);
  }
  return bytes / ((performance.now() - start) / 1000) / MB;
}

/** Plain reads of the ranges that `replay` reads, with the same turns of the event loop, MB/s. */
async function plannedRate(log: PartitionLog): Promise<number> {
  const plans: { readonly path: string; readonly position: number; readonly bytes: number }[][] = [];
  for (let from = 0; from < log.logEndOffset;) {
    const { parts, endOffset } = planFrom(log, from, FETCH_BYTES);
    plans.push(parts.map(({ segment, position, bytes }) => ({ path: segment.path('.log'), position, bytes })));
    from = endOffset;
  }
  let total = 0;
  const took = await seconds(async () => {
    let open: { readonly path: string; readonly file: number } | undefined;
    for (const parts of plans) {
      for (const { path, position, bytes } of parts) {
        if (open?.path !== path) {
          if (open !== undefined) closeSync(open.file);
          open = { path, file: openSync(path, 'r') };
        }
        total += readSync(open.file, memory, 0, bytes, position);
      }
      await nextTurn();
    }
    if (open !== undefined) closeSync(open.file);
  });
  return total / took / MB;
}
