import { assert, Backoff, sleep } from '../../base/index.ts';
import type { RemoteSegment } from '../remote-segments/index.ts';
import type { Election } from '../../replication/index.ts';
import type { LogPrefix, PartitionLog } from '../../storage/index.ts';
import { markerBatch } from '../../wire/records/index.ts';
import type { TieredContext } from './context.ts';
import { Coverage, newestSegments, readableSegments } from './coverage.ts';
import { SegmentFailure } from './failures.ts';
import type { SegmentFinder } from './segment-finder.ts';
import { SegmentReader } from './segment-reader.ts';

const RETRY_MS = { first: 10, max: 1_000 } as const;
/** A wait is logged after this time, ms. */
const REPORT_MS = 10_000;

/** Lets a log continue after its remote segments. Transactions that are open there have lost their markers, and are aborted. */
export function continueAfter(log: PartitionLog, prefix: LogPrefix, leaderEpoch: number, now: number): void {
  log.tiers.startAfter(prefix);
  for (const { producerId, producerEpoch, coordinatorEpoch, currentTransactionFirstOffset } of log.producers) {
    if (currentTransactionFirstOffset < 0) continue;
    const marker = markerBatch('ABORT', {
      producerId,
      producerEpoch,
      coordinatorEpoch: Math.max(0, coordinatorEpoch),
      timestampMs: now,
    });
    const outcome = log.append(marker, { leaderEpoch, origin: 'coordinator' });
    assert(outcome.kind === 'appended' || log.isOffline, `${log.topic}-${log.partition} accepts an abort marker`);
  }
}

/**
 * Keeps a new leader that has lost its local records from writing at offsets that remote storage has: it continues after the remote
 * segments instead. Apache Kafka starts such a log again at offset 0.
 */
export class LogResumption {
  readonly #context: TieredContext;
  readonly #finder: SegmentFinder;
  readonly #reader: SegmentReader;
  readonly #checkpoint: () => Promise<void>;
  readonly #pending = new Set<Promise<void>>();

  /** @param checkpoint writes the log start offsets */
  constructor(context: TieredContext, finder: SegmentFinder, checkpoint: () => Promise<void>) {
    this.#context = context;
    this.#finder = finder;
    this.#reader = new SegmentReader(context);
    this.#checkpoint = checkpoint;
  }

  /** Resolves when the logs that wait now can lead. */
  settled(): Promise<unknown> {
    return Promise.all(this.#pending);
  }

  resume(log: PartitionLog, election: Election): Promise<void> | undefined {
    const { metadata } = this.#context;
    const { leaderEpoch, isOnlyReplica, hasLostRecords } = election;
    if (log.config.tiering === undefined || leaderEpoch === 0) return undefined;
    if (log.logEndOffset > 0 && !(isOnlyReplica && hasLostRecords)) return undefined;
    if (!hasLostRecords && metadata.isLoaded(log) && metadata.catalog.of(log) === undefined) return undefined;
    const resuming = this.#resume(log, election).finally(() => this.#pending.delete(resuming));
    this.#pending.add(resuming);
    return resuming;
  }

  async #resume(log: PartitionLog, election: Election): Promise<void> {
    const { networkClock, logger } = this.#context;
    const backoff = new Backoff(RETRY_MS.first, RETRY_MS.max);
    let reportAt = networkClock.elapsed() + REPORT_MS;
    do {
      await sleep(networkClock, backoff.nextMs());
      if (networkClock.elapsed() < reportAt) continue;
      reportAt = Infinity;
      const fields = { topic: log.topic, partition: log.partition };
      logger.warn('a log that may have lost records does not lead before its remote segments can be read', fields);
    } while (election.isCurrent() && !(await this.#tryToResume(log, election)));
  }

  /** Resolves to whether the log can lead. */
  async #tryToResume(log: PartitionLog, { leaderEpoch, hasLostRecords, isCurrent }: Election): Promise<boolean> {
    const { metadata, logger, clock, status } = this.#context;
    if (!metadata.isLoaded(log) || !(await metadata.catchUp(log))) return false;
    // The disk may also have had the only replica of the metadata.
    const isUnknown = hasLostRecords && log.logEndOffset === 0 && metadata.catalog.of(log) === undefined;
    if (isUnknown && (await this.#finder.search(log, [[0, Infinity]], isCurrent)) === undefined) return false;
    const segments = readableSegments(metadata.catalog.of(log));
    for (const last of newestSegments(segments)) {
      if (last.endOffset < log.logEndOffset || (last.leaderEpochs.at(-1)?.epoch ?? -1) >= leaderEpoch) break;
      try {
        const prefix = await this.#reader.prefix(last);
        const logStartOffset = Math.max(log.logStartOffset, segments[0]?.startOffset ?? 0);
        if (!isCurrent() || !hasAllRecordsOf(log, segments, prefix)) break;
        continueAfter(log, { ...prefix, logStartOffset }, leaderEpoch, clock.now());
        await log.flushLater();
        await this.#checkpoint();
        const fields = { topic: log.topic, partition: log.partition, offset: prefix.offset };
        logger.warn('a log has lost its local records, and continues after its remote segments', fields);
        break;
      } catch (error) {
        if (!(error instanceof SegmentFailure)) throw error;
        status.failed('fetch', last, error.failure);
        if (error.failure.kind !== 'damaged' && error.failure.kind !== 'absent') return false;
      }
    }
    return !hasLostRecords || this.#deleteIncomplete(log, isCurrent);
  }

  /** Deletes the local segments up to the last one that is smaller than its copies, if all their copies are intact. */
  async #deleteIncomplete(log: PartitionLog, isCurrent: () => boolean): Promise<boolean> {
    const { coverages, logger, status } = this.#context;
    const [coverage, copiedEnd] = [coverages.of(log), coverages.copiedEndOf(log)];
    const incomplete = log.tiers.closedSegments(0).findLast(({ baseOffset, nextOffset, sizeInBytes }) => {
      let copiedBytes = 0;
      for (
        let span = coverage.at(baseOffset);
        span !== undefined && span.segment.endOffset < nextOffset;
        span = coverage.at(span.to)
      )
        if (span.from >= baseOffset && span.from === span.segment.startOffset) copiedBytes += span.segment.sizeInBytes;
      return nextOffset <= copiedEnd && sizeInBytes < copiedBytes;
    });
    if (incomplete === undefined) return true;
    // The spans can change during a verification.
    for (const { segment, from, to } of [...coverage.spans]) {
      if (to <= log.localStartOffset || from >= incomplete.nextOffset || !isCurrent()) continue;
      try {
        await this.#reader.verify(segment);
      } catch (error) {
        if (!(error instanceof SegmentFailure)) throw error;
        status.failed('fetch', segment, error.failure);
        return error.failure.kind === 'damaged' || error.failure.kind === 'absent';
      }
    }
    if (isCurrent() && (await log.tiers.deleteLocalBefore(incomplete.nextOffset)) > 0) {
      const fields = { topic: log.topic, partition: log.partition, offset: log.localStartOffset };
      logger.warn('a log has lost local records, and reads them from remote storage', fields);
    }
    return true;
  }
}

/** Whether the remote history has the local records of the log, which are deleted when it continues. */
function hasAllRecordsOf(
  log: PartitionLog,
  segments: readonly RemoteSegment[],
  { epochs }: Pick<LogPrefix, 'epochs'>,
): boolean {
  const { localStartOffset, logEndOffset } = log;
  return [epochs, log.tiers.epochs].every(
    (each) => new Coverage(segments, each, localStartOffset).endFrom(localStartOffset) >= logEndOffset,
  );
}
