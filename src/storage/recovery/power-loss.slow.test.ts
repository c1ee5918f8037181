/**
 * Performs random operations on one log and simulates a power failure before every eighth file change, and another one during the
 * following recovery. `OTTLA_POWER_LOSS_SEEDS=1-2000` sets the range of seeds. `test/simulations/power-loss.slow.test.ts` does the same with a
 * whole broker.
 */
import assert from 'node:assert/strict';
import { expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom, type FileOperation } from '../../base/index.ts';
import { recordsOf } from '../../wire/records/index.ts';
import { CleanerFixture } from '../compaction/cleaner-fixture.ts';
import { lostSegments } from '../directories/segment-inventory.ts';
import type { AbortedTransaction } from '../segments/log-types.ts';
import type { PartitionLog } from '../partition-log.ts';

const seedRange = process.env['OTTLA_POWER_LOSS_SEEDS'];
const [first, last] = (seedRange ?? '1-20').split('-').map(Number) as [number, number?];
const SEEDS_PER_TEST = 100;
/** Distance between simulated power failures in file operations; the first one depends on the seed. */
const STRIDE = 8;
const ranges = Array.from({ length: Math.ceil(((last ?? first) - first + 1) / SEEDS_PER_TEST) }, (_, i) => {
  const from = first + i * SEEDS_PER_TEST;
  return [from, Math.min(from + SEEDS_PER_TEST - 1, last ?? first)] as const;
});

const PLAIN = -1;
const IDEMPOTENT = [7, 8];
const TRANSACTIONAL = [100, 101, 102];

const UNCHANGING: ReadonlySet<FileOperation> = new Set(['read', 'open']);

interface SentBatch {
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly leaderEpoch: number;
  readonly producerId: number;
  readonly kind: 'data' | 'COMMIT' | 'ABORT';
  readonly records: readonly string[];
}

/** The state of a log as its clients know it. */
interface Known {
  readonly sent: readonly SentBatch[];
  readonly acknowledgedEnd: number;
  readonly start: { readonly acknowledged: number; readonly sent: number };
}

/** The disk content after a power failure. */
interface CrashedDisk {
  readonly name: string;
  readonly fs: MemoryFileSystem;
  readonly known: Known;
}

/** Saves the disk content after a power failure before each operation for which `isCut` returns true. */
function recordCrashes(
  fs: MemoryFileSystem,
  seed: number,
  isCut: (step: number) => boolean,
  known: () => Known,
): CrashedDisk[] {
  const crashedDisks: CrashedDisk[] = [];
  let steps = 0;
  fs.fault = (operation, path) => {
    if (UNCHANGING.has(operation)) return;
    const step = steps++;
    if (!isCut(step)) return;
    const left = fs.afterPowerLoss(new SeededRandom(seed * 1_000_000 + step));
    // The lock of the stopped broker belongs to the old folder name.
    crashedDisks.push({ name: `step ${step}: ${operation} ${path}`, fs: left, known: known() });
  };
  return crashedDisks;
}

interface Shape {
  readonly isDurable: boolean;
  readonly isCompacted: boolean;
  /** Whether asynchronous syncs take some turns, during which other operations go on. */
  readonly isSlow: boolean;
  readonly segmentBytes: number;
  readonly indexIntervalBytes: number;
  readonly fileDeleteDelayMs: number;
}

function shapeOf(random: SeededRandom): Shape {
  return {
    isDurable: random.chance(70),
    isCompacted: random.chance(40),
    segmentBytes: random.pick([300, 700, 3000]),
    indexIntervalBytes: random.pick([1, 100, 4096]),
    fileDeleteDelayMs: random.pick([0, 1000]),
    isSlow: random.chance(60),
  };
}

/** A log, its clients, and random operations on it. */
class RandomOperations {
  readonly #random: SeededRandom;
  readonly #shape: Shape;
  readonly #fixture: CleanerFixture;
  log: PartitionLog;
  readonly sent: SentBatch[] = [];
  readonly #sequences = new Map<number, number>();
  readonly #open = new Set<number>();
  #start = { acknowledged: 0, sent: 0 };
  #epoch = 0;

  constructor(fs: MemoryFileSystem, shape: Shape, random: SeededRandom) {
    this.#random = random;
    this.#shape = shape;
    this.#fixture = new CleanerFixture(fs);
    this.log = openLog(this.#fixture, shape);
    if (shape.isSlow)
      fs.slowSync = async () => {
        for (let turns = random.below(4); turns > 0; turns--) await turn();
      };
  }

  known(): Known {
    const { writtenEndOffset } = this.log;
    return { sent: [...this.sent], acknowledgedEnd: writtenEndOffset, start: { ...this.#start } };
  }

  async run(steps: number): Promise<void> {
    for (let i = 0; i < steps; i++) await this.#step();
    this.#fixture.directory.close();
  }

  async #step(): Promise<void> {
    const { log } = this;
    const random = this.#random;
    const action = random.below(100);
    this.#fixture.clock.advance(random.below(3));
    // Only synced batches are committed, which limits compaction and retention.
    log.setHighWatermark(log.writtenEndOffset);
    if (action < 60) {
      this.#send(random.pick([PLAIN, ...IDEMPOTENT, ...TRANSACTIONAL]));
      if (random.chance(70)) await turn();
    } else if (action < 75) {
      const [producerId] = this.#open;
      if (producerId !== undefined) this.#end(producerId);
    } else if (action < 79) await log.flushLater();
    else if (action < 83) this.#fixture.directory.checkpoint();
    else if (action < 85) this.#epoch++;
    else if (action < 92 && this.#shape.isCompacted) await this.#fixture.clean();
    else if (action < 96 && !this.#shape.isCompacted) await this.#deleteRecords();
    else if (action < 98) {
      await this.#fixture.restart();
      this.log = openLog(this.#fixture, this.#shape);
    } else this.#fixture.clock.advance(2000);
  }

  #send(producerId: number): void {
    const random = this.#random;
    const count = 1 + random.below(3);
    const records = Array.from(
      { length: count },
      (_, i) => `k${random.below(6)}=${this.sent.length}.${i}${'x'.repeat(random.below(60))}`,
    );
    const isTransactional = TRANSACTIONAL.includes(producerId);
    const baseSequence = this.#sequences.get(producerId) ?? 0;
    this.#sequences.set(producerId, baseSequence + count);
    if (isTransactional) this.#open.add(producerId);
    const producer = { producerId, producerEpoch: 0, baseSequence, isTransactional };
    this.#note({ producerId, kind: 'data', records }, count, () =>
      this.#fixture.send(this.log, records, producerId === PLAIN ? {} : producer, this.#epoch),
    );
  }

  #end(producerId: number): void {
    this.#open.delete(producerId);
    const kind = this.#random.pick(['COMMIT', 'ABORT'] as const);
    this.#note({ producerId, kind, records: [] }, 1, () =>
      this.#fixture.marker(this.log, producerId, 0, kind, this.#epoch),
    );
  }

  /** Records the batch before it is sent, because the power may fail during the write. */
  #note(batch: Pick<SentBatch, 'producerId' | 'kind' | 'records'>, count: number, send: () => number): void {
    const baseOffset = this.log.logEndOffset;
    this.sent.push({ ...batch, baseOffset, nextOffset: baseOffset + count, leaderEpoch: this.#epoch });
    assert.equal(send(), baseOffset);
  }

  /** Deletes records like the broker for DeleteRecords, followed by its next check of retention. */
  async #deleteRecords(): Promise<void> {
    const { log } = this;
    const offset = log.logStartOffset + this.#random.below(log.highWatermark - log.logStartOffset + 1);
    this.#start = { acknowledged: log.logStartOffset, sent: offset };
    log.deleteRecordsBefore(offset);
    await this.#fixture.directory.checkpointLogStartsLater();
    this.#start = { acknowledged: offset, sent: offset };
    if (this.#random.chance(70)) void this.#fixture.directory.enforceRetention(this.#fixture.clock.now());
  }
}

function openLog(fixture: CleanerFixture, shape: Shape): PartitionLog {
  const { isDurable, isCompacted, isSlow: _isSlow, ...config } = shape;
  return fixture.open({
    ...config,
    cleanupPolicy: { delete: !isCompacted, compact: isCompacted },
    retentionMs: -1,
    flushMessages: isDurable ? 1 : Number.MAX_SAFE_INTEGER,
  });
}

const turn = (): Promise<void> => new Promise((done) => setImmediate(done));

/**
 * Opens the log after a power failure and compares it with the state that its clients know. Returns the disk contents after a
 * second failure.
 */
function checkAfterCrash(
  { fs, known }: CrashedDisk,
  shape: Shape,
  seed: number,
  isCut: (step: number) => boolean,
): CrashedDisk[] {
  assert.deepEqual(lostSegments(fs, '/data', undefined), [], 'no listed segment is missing');
  const crashedDisks = recordCrashes(fs, seed, isCut, () => known);
  const fixture = new CleanerFixture(fs);
  const log = openLog(fixture, shape);
  fs.fault = undefined;
  const { logStartOffset: start, logEndOffset: end } = log;
  const sent = known.sent.filter(({ nextOffset }) => nextOffset <= end);
  // If unsynced batches up to the log start offset are lost, the log continues empty at that offset.
  if (start < end) assert.equal(end, sent.at(-1)?.nextOffset, 'the log ends where a batch does');
  assert.ok(start <= Math.max(known.start.sent, end), `the log starts at ${start}`);
  if (shape.isDurable) {
    assert.ok(end >= known.acknowledgedEnd, `the log ends at ${end}, not ${known.acknowledgedEnd}`);
    assert.ok(start >= known.start.acknowledged, `the log starts at ${start}, not ${known.start.acknowledged}`);
  }

  const found = new Map<number, string>();
  for (const batch of log.batches(start)) {
    assert.ok(batch.isValid(), `the batch at ${batch.baseOffset}`);
    if (batch.isControl) continue;
    for (const { offset, key, value } of recordsOf(batch, { maxBytes: 2 ** 20 }))
      found.set(offset, `${String(key)}=${String(value)}`);
  }
  const expected = committedOf(sent);
  const all = new Map(sent.flatMap(({ baseOffset, records }) => records.map((text, i) => [baseOffset + i, text])));
  for (const [offset, text] of found) assert.equal(text, all.get(offset), `the record at ${offset}`);
  if (!shape.isCompacted) {
    for (const offset of all.keys()) assert.ok(offset < start || found.has(offset), `the record at ${offset} is gone`);
    // Records below the log start offset may be lost, including the start of a transaction.
    const visible = (aborted: readonly AbortedTransaction[]) =>
      aborted
        .flatMap(({ producerId, firstOffset }) => {
          const later = sent.filter((b) => b.producerId === producerId && b.baseOffset >= firstOffset);
          const first = later.find(({ nextOffset }) => nextOffset > start);
          return first?.kind === 'data' ? [[first.baseOffset, producerId] as const] : [];
        })
        .sort(([a], [b]) => a - b);
    assert.deepEqual(
      visible(log.abortedTransactions(start, end)),
      visible(expected.aborted.filter(({ marker }) => marker >= start)),
      'aborted',
    );
  } else if (shape.isDurable) {
    for (const [key, offset] of expected.newest)
      assert.ok(found.has(offset), `the last of ${key} at ${offset} is gone`);
  }
  // Compaction assumes that batches are durable: without syncs, a batch may be lost together with the ones that replaced it.
  const isKnown = shape.isDurable || !shape.isCompacted;
  if (isKnown && start < end) assert.equal(log.latestEpoch, sent.at(-1)?.leaderEpoch, 'the leader epoch');
  if (shape.isDurable || (isKnown && start === 0)) {
    for (const { producerId, batches } of log.producers) {
      if (batches.length === 0 && shape.isCompacted) continue;
      assert.equal(batches.at(-1)?.lastSequence, expected.sequences.get(producerId), `the sequence of ${producerId}`);
      expected.sequences.delete(producerId);
    }
    // Compaction removes a producer's batch if there is a later one, which may be lost if it was not acknowledged.
    if (!shape.isCompacted) assert.deepEqual([...expected.sequences.keys()], [], 'producers that are not known');
    assert.equal(log.lastStableOffset, Math.max(start, expected.firstOpen ?? end), 'the last stable offset');
  }
  assert.equal(fixture.send(log, ['after=it'], {}, log.latestEpoch), end);
  fixture.directory.close();
  return crashedDisks;
}

/** Transactions, keys and producers according to the sent batches. */
function committedOf(sent: readonly SentBatch[]) {
  const open = new Map<number, { first: number; records: [key: string, offset: number][] }>();
  const aborted: (AbortedTransaction & { readonly marker: number })[] = [];
  const newest = new Map<string, number>();
  const sequences = new Map<number, number>();
  for (const { baseOffset, producerId, kind, records } of sent) {
    const transaction = open.get(producerId);
    if (kind !== 'data') {
      open.delete(producerId);
      if (transaction === undefined) continue;
      if (kind === 'ABORT') aborted.push({ producerId, firstOffset: transaction.first, marker: baseOffset });
      else for (const [key, offset] of transaction.records) newest.set(key, Math.max(newest.get(key) ?? -1, offset));
      continue;
    }
    if (producerId !== PLAIN) sequences.set(producerId, (sequences.get(producerId) ?? -1) + records.length);
    const keyed = records.map((text, i): [string, number] => [text.slice(0, text.indexOf('=')), baseOffset + i]);
    if (!TRANSACTIONAL.includes(producerId)) for (const [key, offset] of keyed) newest.set(key, offset);
    else if (transaction === undefined) open.set(producerId, { first: baseOffset, records: keyed });
    else transaction.records.push(...keyed);
  }
  aborted.sort((a, b) => a.firstOffset - b.firstOffset);
  const firstOpen = open.size === 0 ? undefined : Math.min(...[...open.values()].map(({ first }) => first));
  return { aborted, newest, sequences, firstOpen };
}

test.each(ranges)(
  'a log keeps its synced batches, complete and in order, after a power failure at any point (seeds %i to %i)',
  async (from, to) => {
    let cuts = 0;
    for (let seed = from; seed <= to; seed++) {
      const random = new SeededRandom(seed);
      const shape = shapeOf(random);
      const fs = new MemoryFileSystem({ simulateCrashes: true });
      const operations: RandomOperations = new RandomOperations(fs, shape, random);
      const crashedDisks = recordCrashes(
        fs,
        seed,
        (step) => step % STRIDE === seed % STRIDE,
        () => operations.known(),
      );
      await operations.run(40);
      for (const [i, crashedDisk] of crashedDisks.entries()) {
        try {
          for (const second of checkAfterCrash(crashedDisk, shape, seed + i, (step) => step === (seed + i) % 17))
            checkAfterCrash(second, shape, 0, () => false);
        } catch (error) {
          throw new Error(`seed ${seed}, ${crashedDisk.name}, ${JSON.stringify(shape)}: ${String(error)}`, {
            cause: error,
          });
        }
      }
      cuts += crashedDisks.length;
    }
    expect(cuts).toBeGreaterThan((to - from + 1) * 30);
  },
  600_000,
);
