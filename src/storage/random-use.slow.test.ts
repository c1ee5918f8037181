/** Compares a log with a simple model during random operations. `OTTLA_RANDOM_USE_SEEDS=1000` sets the number of seeds. */
import { describe, expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom } from '../base/index.ts';
import { append, LogFixture, read, values } from './log-fixture.ts';
import type { PartitionLog } from './partition-log.ts';

const SEEDS = Number(process.env['OTTLA_RANDOM_USE_SEEDS'] ?? 30);

interface Kept {
  readonly base: number;
  readonly last: number;
  readonly values: readonly string[];
  readonly timestampMs: number;
  readonly epoch: number;
}

/** A simple model of a log: a list of batches. */
class LogModel {
  batches: Kept[] = [];
  start = 0;
  end = 0;

  from(offset: number, upTo: number): Kept[] {
    return this.batches.filter(({ base, last }) => last >= offset && last < upTo && base < upTo);
  }

  /** A truncation within a batch leaves an offset gap, which is lost after a restart. */
  restart(end: number): void {
    const last = this.batches.at(-1)?.last ?? this.start - 1;
    if (end <= last || end > this.end)
      throw new Error(`the log ends at ${end}, not between ${last + 1} and ${this.end}`);
    this.end = end;
  }

  cut(offset: number): void {
    this.batches = this.batches.filter(({ last }) => last < offset);
    this.end = offset;
  }
}

/** A disk whose asynchronous writes and syncs are delayed if `isBusy` is set. */
class BusyDisk {
  readonly fs = new MemoryFileSystem();
  readonly #random: SeededRandom;
  readonly #writes: (() => void)[] = [];

  constructor(seed: number, isBusy: boolean) {
    this.#random = new SeededRandom(seed);
    if (isBusy) this.fs.busy = this.fs.slowSync = () => new Promise((done) => this.#writes.push(done));
  }

  async finishWritesSometimes(): Promise<void> {
    if (this.#random.chance(20)) await this.finishWrites();
  }

  async finishWrites(): Promise<void> {
    for (const write of this.#writes.splice(0)) write();
    await new Promise((done) => setImmediate(done));
  }
}

/** Appends, reads, rolls, truncates, deletes and restarts a log in random order, and compares it with the model. */
async function compareWithModel(seed: number, isBusy: boolean): Promise<void> {
  const random = new SeededRandom(seed);
  const disk = new BusyDisk(seed, isBusy);
  const kit = new LogFixture(disk.fs);
  const config = {
    segmentBytes: random.pick([300, 2000, 20_000]),
    indexIntervalBytes: random.pick([1, 100, 4096]),
    segmentMs: random.pick([500, 1e9]),
    fileDeleteDelayMs: random.pick([0, 1000]),
    retentionMs: -1,
    flushMessages: random.pick([1, Number.MAX_SAFE_INTEGER]),
    retentionBytes: random.pick([-1, 3000]),
  };
  let log: PartitionLog = kit.open(config);
  let epoch = 0;
  const model = new LogModel();
  for (let step = 0; step < 120; step++) {
    const action = random.below(100);
    await disk.finishWritesSometimes();
    if (action < 50) {
      const count = 1 + random.below(4);
      const kept = Array.from({ length: count }, (_, i) => `${step}.${i}${'x'.repeat(random.below(30))}`);
      if (random.chance(5)) epoch += 1 + random.below(2);
      const { baseOffset } = append(log, kit.batch(kept), epoch);
      expect(baseOffset).toBe(model.end);
      model.batches.push({
        base: baseOffset,
        last: baseOffset + count - 1,
        values: kept,
        timestampMs: kit.clock.now(),
        epoch,
      });
      model.end += count;
    } else if (action < 60) kit.endTurn();
    else if (action < 65) kit.clock.advance(random.below(400));
    else if (action < 70 && model.end > 0) {
      const offset = Math.max(0, model.end - random.below(6));
      if (offset >= model.start) {
        log.truncateTo(offset);
        model.cut(offset);
      }
    } else if (action < 72) {
      log.close();
      log = kit.open(config, { logStartOffset: model.start });
      model.restart(log.logEndOffset);
    } else if (action < 74) {
      while (log.settled !== undefined) await disk.finishWrites();
      log.writeQueued();
      const recoveryPoint = random.pick([0, log.recoveryPoint]);
      kit.kill(log);
      log = kit.open(config, { cleanShutdown: false, logStartOffset: model.start, recoveryPoint });
      model.restart(log.logEndOffset);
    } else if (action < 77) {
      log.setHighWatermark(log.logEndOffset);
      log.deleteRecordsBefore(Math.min(log.highWatermark, model.start + random.below(4)));
      log.deleteOldSegments(kit.clock.now());
      model.start = log.logStartOffset;
    } else if (action < 79) void log.flushLater();
    else await compareReads(kit, log, model, random);
    expect([log.logStartOffset, log.logEndOffset]).toEqual([model.start, model.end]);
  }
  kit.endTurn();
  expect(values(log.batches(model.start))).toEqual(model.from(model.start, Infinity).flatMap((kept) => kept.values));
  for (let requested = 0; requested <= epoch; requested++) {
    const last = model.batches.findLast((kept) => kept.epoch === requested && kept.base >= model.start)?.last;
    const next = model.batches.find((kept) => kept.last >= model.start && kept.epoch > requested)?.base;
    if (last === undefined || next === undefined) continue;
    const { endOffset } = log.endOffsetForEpoch(requested);
    expect(endOffset).toBeGreaterThan(last);
    expect(endOffset).toBeLessThanOrEqual(next);
  }
}

async function compareReads(kit: LogFixture, log: PartitionLog, model: LogModel, random: SeededRandom): Promise<void> {
  const written = log.writtenEndOffset;
  const from = model.start + random.below(model.end - model.start + 1);
  const upTo = from + random.below(30);
  const maxBytes = 1 + random.below(2000);
  const expected = model.from(from, Math.min(upTo, written));
  const batches = read(log, { from, upTo, maxBytes });
  expect(batches.map(({ baseOffset }) => baseOffset)).toEqual(
    expected.slice(0, batches.length).map(({ base }) => base),
  );
  const bytes = batches.reduce((sum, batch) => sum + batch.sizeInBytes, 0);
  if (batches.length > 1) expect(bytes).toBeLessThanOrEqual(maxBytes);
  if (batches.length === 0) expect(expected).toEqual([]);
  if (batches.length < expected.length) {
    const [next] = read(log, { from: (expected[batches.length] as Kept).base, maxBytes: 1 });
    expect(bytes + (next?.sizeInBytes ?? 0)).toBeGreaterThan(maxBytes);
  }
  const all = model.from(model.start, Infinity);
  if (all.length === 0) return;
  const wanted = random.pick(all).timestampMs - random.below(2);
  const first = all.find(({ timestampMs }) => timestampMs >= wanted) as Kept;
  // A search omits the batches that wait for a busy disk, or for a sync that holds the writes.
  const mayBeOmitted = first.base >= written && (kit.fs.isKnownSlow?.() === true || log.released !== undefined);
  const found = await kit.settled(log.offsetForTimestamp(wanted));
  if (found !== undefined || !mayBeOmitted) expect(found?.offset).toBe(Math.max(first.base, model.start));
}

describe('a log under random operations', () => {
  const seeds = Array.from({ length: SEEDS }, (_, seed) => seed);

  test.each(seeds)('behaves like the model (seed %i)', async (seed) => compareWithModel(seed, false));
  test.each(seeds)('behaves like the model on a busy disk (seed %i)', async (seed) => compareWithModel(seed, true));
});
