import assert from 'node:assert/strict';
import { nextTurn, systemClock, type SeededRandom } from '../../base/index.ts';
import { buildBatch } from '../../wire/records/index.ts';
import { keyedRecords, type CleanerFixture } from '../compaction/cleaner-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';
import {
  expiredEnd,
  IDEMPOTENT,
  NEW_PRODUCER,
  PLAIN,
  producersOf,
  TRANSACTIONAL,
  type History,
  type SentBatch,
} from './history-fixture.ts';
import { cleanupOf, configOf, openLog, type Shape } from './shape-fixture.ts';

/** Random operations on an open log, in the order in which a broker calls them. */
export class RandomOperations {
  readonly #fixture: CleanerFixture;
  readonly #shape: Shape;
  readonly #random: SeededRandom;
  #log: PartitionLog;
  #history: History;
  #epoch: number;
  #retention: Promise<void> | undefined;
  /** Batches of an earlier process were not acknowledged by this one. */
  readonly #recoveredEnd: number;

  constructor(fixture: CleanerFixture, shape: Shape, history: History, random: SeededRandom) {
    this.#fixture = fixture;
    this.#shape = shape;
    this.#history = history;
    this.#random = random;
    this.#log = openLog(fixture, shape, history.cleanup);
    this.#epoch = history.leaderEpoch + 1;
    this.#recoveredEnd = this.#log.logEndOffset;
  }

  history(): History {
    const { writtenEndOffset: writtenEnd, recoveryPoint, config } = this.#log;
    const { truncation, syncedEnd, committedEnd, compactedEnd, maxStart } = this.#history;
    const acknowledged = this.#shape.isDurable && writtenEnd > this.#recoveredEnd ? writtenEnd : 0;
    const history = {
      ...this.#history,
      ...(truncation === 'none' && { writtenEnd, syncedEnd: Math.max(syncedEnd, recoveryPoint, acknowledged) }),
      compactedEnd: Math.max(compactedEnd, config.cleanupPolicy.compact ? committedEnd : 0),
      leaderEpoch: this.#epoch,
      nowMs: this.#fixture.clock.now(),
    };
    return { ...history, maxStart: Math.max(maxStart, expiredEnd(history)) };
  }

  async run(steps: number): Promise<void> {
    for (let i = 0; i < steps; i++) {
      await this.#step();
      assert.ok(!this.#log.isOffline, 'the log is offline');
      assert.equal(this.#fixture.cleaner.figures.uncleanableLogs, 0, 'the log cannot be compacted');
    }
    await this.#fixture.cleaner.close();
    this.#fixture.directory.close();
  }

  #note(change: Partial<History>): void {
    this.#history = { ...this.history(), ...change };
  }

  async #step(): Promise<void> {
    const [log, random, fixture] = [this.#log, this.#random, this.#fixture];
    const { isFollower, changesCleanup, config } = this.#shape;
    if (changesCleanup && random.chance(10)) this.#changeCleanup();
    if (config.tiering !== undefined && random.chance(20)) await this.#copy();
    const { policy } = this.#history.cleanup;
    fixture.clock.advance(random.below(3));
    if (!isFollower || random.chance(20)) this.#note({ committedEnd: log.writtenEndOffset });
    log.setHighWatermark(this.#history.committedEnd);
    const action = random.below(100);
    if (action < 45) this.#send();
    else if (action < 65) this.#endTransaction();
    else if (action < 68) await log.flushLater();
    else if (action < 70) fixture.directory.checkpoint();
    else if (action < 72) await fixture.directory.checkpointLater();
    else if (action < 75) this.#epoch++;
    else if (action < 85) await this.#cleanUp();
    else if (action < 88 && policy !== 'compact') await this.#deleteRecords();
    else if (action < 94 && isFollower)
      await (config.tiering !== undefined || random.chance(85) ? this.#truncate() : this.#truncateFully());
    else if (action < 98) fixture.clock.advance(1000);
    else await this.#restart();
    if (random.chance(70)) await nextTurn(systemClock);
  }

  #changeCleanup(): void {
    this.#note({ cleanup: cleanupOf(this.#random, this.#shape) });
    this.#log.config = configOf(this.#shape, this.#history.cleanup);
  }

  /** A follower learns of its leader's copies, and syncs nothing for them. */
  async #copy(): Promise<void> {
    const { tiers, lastStableOffset } = this.#log;
    const end = tiers.closedSegments(0).findLast(({ nextOffset }) => nextOffset <= lastStableOffset)?.nextOffset ?? 0;
    if (!this.#shape.isFollower) await tiers.syncClosed();
    this.#note({ copiedEnd: Math.max(this.#history.copiedEnd, end) });
    tiers.copiedEndOffset = Math.max(tiers.copiedEndOffset, end);
  }

  #send(): void {
    const random = this.#random;
    const producerId = random.pick([PLAIN, ...IDEMPOTENT, ...TRANSACTIONAL]);
    const { epoch, nextSequence, openFrom } = producersOf(this.#history.sent).get(producerId) ?? NEW_PRODUCER;
    const [producerEpoch, baseSequence] = openFrom < 0 && random.chance(10) ? [epoch + 1, 0] : [epoch, nextSequence];
    const value = (): string => (random.chance(25) ? '' : `=${random.below(1e6)}${'x'.repeat(random.below(55))}`);
    const records = Array.from({ length: 1 + random.below(3) }, () => `k${random.below(10)}${value()}`);
    const producer = { producerId, producerEpoch, baseSequence, isTransactional: TRANSACTIONAL.includes(producerId) };
    const { isFollower, hasGaps, maxAgeMs } = this.#shape;
    const baseOffset = this.#log.logEndOffset + (hasGaps && random.chance(30) ? 1 + random.below(9) : 0);
    const timestampMs = this.#fixture.clock.now() - random.below(maxAgeMs + 1);
    const batch = buildBatch({
      baseOffset: isFollower ? baseOffset : 0,
      partitionLeaderEpoch: this.#epoch,
      records: keyedRecords(records, timestampMs),
      ...(producerId !== PLAIN && producer),
    });
    this.#append({ baseOffset, timestampMs, producerId, producerEpoch, kind: 'data', records }, () =>
      this.#fixture.append(this.#log, batch, {
        leaderEpoch: this.#epoch,
        origin: isFollower ? 'replication' : 'client',
      }),
    );
  }

  #endTransaction(): void {
    const open = [...producersOf(this.#history.sent)].filter(([, { openFrom }]) => openFrom >= 0);
    if (open.length === 0) return;
    const [producerId, { epoch }] = this.#random.pick(open);
    const producerEpoch = epoch + Number(this.#random.chance(30));
    const kind = this.#random.pick(['COMMIT', 'ABORT'] as const);
    const [baseOffset, timestampMs] = [this.#log.logEndOffset, this.#fixture.clock.now()];
    this.#append({ baseOffset, timestampMs, producerId, producerEpoch, kind, records: [] }, () =>
      this.#fixture.marker(this.#log, producerId, producerEpoch, kind, this.#epoch),
    );
  }

  /** Records the batch before it is sent, because the crash may come during the write. */
  #append(batch: Omit<SentBatch, 'nextOffset' | 'leaderEpoch'>, send: () => number): void {
    const { baseOffset } = batch;
    const nextOffset = baseOffset + Math.max(batch.records.length, 1);
    this.#note({
      sent: [...this.#history.sent, { ...batch, nextOffset, leaderEpoch: this.#epoch }],
    });
    assert.equal(send(), baseOffset);
  }

  async #cleanUp(): Promise<void> {
    const fixture = this.#fixture;
    if (this.#history.cleanup.policy === 'delete')
      this.#retention = fixture.directory
        .enforceRetention(fixture.clock.now())
        .then(() => fixture.directory.enforceLocalRetention(fixture.clock.now()));
    else fixture.cleaner.start();
    if (this.#random.chance(60)) await Promise.all([this.#retention, fixture.cleaner.idle()]);
  }

  async #deleteRecords(): Promise<void> {
    const { logStartOffset, highWatermark } = this.#log;
    const offset = logStartOffset + this.#random.below(highWatermark - logStartOffset + 1);
    this.#note({ maxStart: Math.max(offset, this.history().maxStart) });
    this.#log.deleteRecordsBefore(offset);
    await this.#fixture.directory.checkpointLogStartsLater();
    this.#note({ minStart: offset });
  }

  async #truncate(): Promise<void> {
    const { sent, committedEnd, compactedEnd, writtenEnd, syncedEnd } = this.history();
    // Compaction can use an uncommitted marker. A coordinator would repeat its result, unlike this simulation.
    const marker = compactedEnd === 0 ? undefined : sent.findLast(({ kind }) => kind !== 'data');
    // The leader has compacted only committed records.
    const afterGap = this.#shape.hasGaps
      ? sent.findLast(({ baseOffset }, i) => baseOffset > (sent[i - 1]?.nextOffset ?? 0))
      : undefined;
    const keptEnd = Math.max(committedEnd, marker?.nextOffset ?? 0, afterGap?.nextOffset ?? 0);
    const uncommitted = sent.filter(({ baseOffset }) => baseOffset >= keptEnd);
    if (uncommitted.length === 0) return;
    const offset = this.#random.pick(uncommitted).baseOffset;
    await this.#log.truncationPreparation(offset);
    this.#note({
      truncation: 'partial',
      writtenEnd: Math.min(writtenEnd, offset),
      syncedEnd: Math.min(syncedEnd, offset),
    });
    this.#log.truncateTo(offset);
    await this.#finishTruncation(sent.filter(({ baseOffset }) => baseOffset < offset));
  }

  async #truncateFully(): Promise<void> {
    const offset = this.#log.logEndOffset + 1 + this.#random.below(5);
    this.#note({
      truncation: 'full',
      writtenEnd: 0,
      syncedEnd: 0,
      minStart: 0,
      maxStart: offset,
      committedEnd: offset,
    });
    this.#log.truncateFullyAndStartAt(offset);
    await this.#finishTruncation([]);
    this.#note({ minStart: offset });
  }

  /** Waits like a replica fetcher. */
  async #finishTruncation(sent: readonly SentBatch[]): Promise<void> {
    await this.#fixture.directory.checkpointRecoveryPointsLater();
    await this.#log.settled;
    this.#note({ truncation: 'none', sent });
    this.#epoch++;
  }

  async #restart(): Promise<void> {
    await this.#fixture.restart();
    this.#log = openLog(this.#fixture, this.#shape, this.#history.cleanup);
  }
}
