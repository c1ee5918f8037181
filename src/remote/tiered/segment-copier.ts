import { FileError, pauseIfDue, randomUuid, sleep, Slots, TokenBucket } from '../../base/index.ts';
import type { ByteSource } from '../../adapters/object-store/index.ts';
import type { RemoteSegment } from '../remote-segments/index.ts';
import type { PartitionLeader } from '../../replication/index.ts';
import { encodeEpochs, type ClosedSegment, type PartitionLog, type SegmentIndexFiles } from '../../storage/index.ts';
import { BatchScan, nameOf } from './batch-scan.ts';
import { quotaOf, type Quota, type TieredContext } from './context.ts';
import { hasDiverged } from './coverage.ts';
import { isLocalFailure, SegmentFailure } from './failures.ts';

/** A copy that has not finished. The next try reuses its segment id, so a failing store causes no further events or objects. */
interface Attempt {
  readonly segment: RemoteSegment;
  isUploaded: boolean;
}

/** Ends an upload whose partition is no longer led or tiered. */
class Cancelled extends Error {
  override name = 'Cancelled';
}

/** The size of a read. Each needs a turn of the event loop, in which the producers of a busy broker write some MiB. */
const SCAN_BYTES = { unhurried: 256 * 1024, behind: 2 * 2 ** 20 } as const;
/**
 * The rate of an upload while no other segment waits for it. At full speed, checksums and copies keep the event loop and a processor busy, and
 * delay the requests of clients.
 */
const UNHURRIED_BYTES_PER_SECOND = 32 * 2 ** 20;
/** Small segments do not wait. */
const BURST_MS = 250;
/** The quota may be raised during a wait. */
const MAX_QUOTA_WAIT_MS = 1000;

/**
 * Copies the closed segments of leaders to remote storage (Kafka's RLMCopyTask). Each copy has three steps: the event `copy
 * started`, so that a crash leaves no unknown object; the upload of verified batches; and the event `copy finished`, after which
 * all replicas may delete the segment.
 */
export class SegmentCopier {
  readonly #context: TieredContext;
  readonly #quota: Quota;
  readonly #slots: Slots;
  readonly #attempts = new WeakMap<PartitionLeader, Attempt>();
  readonly #inProgress = new Set<string>();

  constructor(context: TieredContext) {
    this.#context = context;
    this.#quota = quotaOf('copy', context);
    this.#slots = new Slots(() => context.config().get('remote.log.manager.copier.thread.pool.size'));
  }

  isCopying({ id }: RemoteSegment): boolean {
    return this.#inProgress.has(id);
  }

  /** Copies segments in order until one is not due or fails. */
  async copy(leader: PartitionLeader, isLeading: () => boolean): Promise<void> {
    const { coverages, clock } = this.#context;
    const { log } = leader;
    const isWanted = (): boolean => isLeading() && leader.log === log && log.config.tiering?.isCopying === true;
    if (!isWanted()) return;
    const segments = log.tiers.closedSegments(coverages.copiedEndOf(log));
    // Otherwise a power failure could take records from the log that remote storage keeps.
    if (segments.length > 0) await log.tiers.syncClosed();
    let bytesAfter = log.segmentSizes.reduce(
      (sum, [base, bytes]) => (base >= (segments[0]?.baseOffset ?? 0) ? sum + bytes : sum),
      0,
    );
    for (const local of segments) {
      bytesAfter -= local.sizeInBytes;
      await pauseIfDue(clock);
      if (!isWanted() || local.nextOffset > log.lastStableOffset) return;
      if (local.nextOffset <= coverages.copiedEndOf(log)) continue;
      if (!isDue(log, clock.now() - local.timestampMs(), bytesAfter)) return;
      if (!(await this.#slots.run(async () => isWanted() && (await this.#copyOne(leader, local, isWanted))))) return;
    }
  }

  /**
   * Writes the objects of a recorded segment again, under its id, so that the catalog stays valid for every copy of the store. Does
   * nothing unless the log has a segment with the same offsets and size. Replicas usually roll at the same offsets.
   */
  async copyAgain(log: PartitionLog, segment: RemoteSegment): Promise<void> {
    const { metadata, remote } = this.#context;
    const [local] = log.tiers.closedSegments(segment.startOffset);
    if (local?.baseOffset !== segment.startOffset || hasDiverged(segment, log)) return;
    if (local.nextOffset !== segment.endOffset + 1 || local.sizeInBytes !== segment.sizeInBytes) return;
    const entry = metadata.catalog.entryOf(segment);
    const goesOn = (): boolean => entry?.state === 'copy finished';
    await this.#slots.run(async () => this.#upload(log, local, segment, local.indexes(), goesOn, 'repair'));
    remote.forget(segment);
    if (entry?.state === 'delete started' || entry?.state === 'delete finished') await remote.delete(segment);
  }

  async #copyOne(leader: PartitionLeader, local: ClosedSegment, isWanted: () => boolean): Promise<boolean> {
    const { metadata, nodeId: brokerId, networkClock, remote, ownership, status } = this.#context;
    // First, because a restore of an earlier snapshot compares the time of a segment with that of the claim.
    const claimed = await ownership.check();
    if (!isWanted()) return false;
    if (!claimed.ok) {
      status.refused('copy', leader.log, claimed);
      return false;
    }
    // The records were deleted during the waits. The segment would have no leader epochs, which RemoteLogSegmentMetadata refuses.
    if (local.nextOffset <= leader.log.logStartOffset) return true;
    const indexes = local.indexes();
    const attempt = this.#attemptFor(leader, local, indexes);
    const { segment } = attempt;
    const entry = () => metadata.catalog.entryOf(segment);
    const metadataPartition = entry()?.metadataPartition ?? metadata.partitionOf(segment);
    this.#inProgress.add(segment.id);
    try {
      if (entry() === undefined) {
        attempt.isUploaded = false;
        const started = { kind: 'added', segment, state: 'copy started', customMetadata: null } as const;
        if (!(await metadata.append(metadataPartition, [started]))) return false;
      }
      const goesOn = (): boolean => isWanted() && entry()?.state === 'copy started';
      attempt.isUploaded ||= await this.#upload(leader.log, local, segment, indexes, goesOn);
      if (attempt.isUploaded) {
        const finished = { kind: 'update', segment, state: 'copy finished', customMetadata: null } as const;
        const isRecorded = await metadata.append(metadataPartition, [
          // The check for an older copy of the store compares this time with that of a heartbeat.
          { ...finished, brokerId, eventTimestampMs: networkClock.now() },
        ]);
        if (!isRecorded) return false;
      }
      const state = entry()?.state;
      // Another broker has deleted the segment during the upload, possibly before its objects existed.
      if (state === 'delete started' || (state === undefined && metadata.isComplete)) await remote.delete(segment);
      return state === 'copy finished';
    } finally {
      this.#inProgress.delete(segment.id);
    }
  }

  #attemptFor(leader: PartitionLeader, local: ClosedSegment, indexes: SegmentIndexFiles): Attempt {
    const { metadata, nodeId, clock, random } = this.#context;
    const { baseOffset: startOffset, nextOffset, sizeInBytes } = local;
    const earlier = this.#attempts.get(leader);
    if (earlier?.segment.startOffset === startOffset && earlier.segment.endOffset === nextOffset - 1) {
      const entry = metadata.catalog.entryOf(earlier.segment);
      const isOpen = entry === undefined ? !earlier.isUploaded : entry.state === 'copy started' && !entry.isCondemned;
      if (isOpen && earlier.segment.sizeInBytes === sizeInBytes) return earlier;
    }
    const { topic, topicId, partition, tiers } = leader.log;
    const { epochs } = tiers;
    const segment = {
      ...{ topic, topicId, partition, startOffset, sizeInBytes },
      id: randomUuid(random),
      endOffset: nextOffset - 1,
      maxTimestampMs: local.timestampMs(),
      brokerId: nodeId,
      eventTimestampMs: clock.now(),
      leaderEpochs: epochs
        .filter((each, i) => each.startOffset < nextOffset && (epochs[i + 1]?.startOffset ?? Infinity) > startOffset)
        .map((each) => ({ epoch: each.epoch, startOffset: Math.max(each.startOffset, startOffset) })),
      isTransactionIndexEmpty: indexes.transactions.length === 0,
    };
    const attempt = { segment, isUploaded: false };
    this.#attempts.set(leader, attempt);
    return attempt;
  }

  async #upload(
    log: PartitionLog,
    local: ClosedSegment,
    segment: RemoteSegment,
    { offsets, times, transactions, producerSnapshot }: SegmentIndexFiles,
    goesOn: () => boolean,
    method: 'copy' | 'repair' = 'copy',
  ): Promise<boolean> {
    const { remote, status, ownership } = this.#context;
    const { claimedAt } = ownership;
    const leaderEpoch = encodeEpochs(log.tiers.epochs.filter(({ startOffset }) => startOffset < local.nextOffset));
    const indexes = { offset: offsets, timestamp: times, producerSnapshot, leaderEpoch, transaction: transactions };
    try {
      const copied = await remote[method](segment, { log: this.#sourceOf(log, local, segment, goesOn), indexes });
      // The store may have been emptied or replaced since the last check, and replicas delete a segment whose copy is recorded.
      const outcome = copied.ok ? await ownership.checkUnchanged(claimedAt) : copied;
      if (outcome.ok) status.succeeded('copy', segment, segment.sizeInBytes);
      else if (goesOn()) status.failed('copy', segment, outcome);
      return outcome.ok;
    } catch (error) {
      if (error instanceof Cancelled) return false;
      if (!(error instanceof SegmentFailure) && !isLocalFailure(error)) throw error;
      // DeleteRecords may have removed the segment.
      if (goesOn() && local.nextOffset > log.logStartOffset)
        status.unusable('copy', segment, `a local segment cannot be copied to remote storage: ${error.message}`);
      return false;
    }
  }

  /** The bytes of the segment, each verified before it leaves: replicas delete their intact segments when the copy is recorded. */
  #sourceOf(log: PartitionLog, local: ClosedSegment, segment: RemoteSegment, goesOn: () => boolean): ByteSource {
    const { networkClock } = this.#context;
    let buffer = Buffer.alloc(0);
    // One buffer serves all reads, because the batches of a read are sent before the next one.
    const scan = new BatchScan(networkClock, segment, async (position, length) => {
      if (buffer.length < length) buffer = Buffer.allocUnsafe(length);
      const bytes = buffer.subarray(0, length);
      if ((await local.readLater(bytes, position)) < length) throw new FileError('EIO', 'read', nameOf(segment));
      return bytes;
    });
    let verified: Buffer = buffer;
    const pace = new TokenBucket(BURST_MS);
    return {
      size: segment.sizeInBytes,
      read: async (target) => {
        for (let waitMs = this.#quota.excessMs(); waitMs > 0 && goesOn(); waitMs = this.#quota.excessMs())
          await sleep(networkClock, Math.min(waitMs, MAX_QUOTA_WAIT_MS));
        const isBehind = this.#slots.waiting > 0 || log.tiers.closedEndOffset > local.nextOffset;
        const pauseMs = isBehind ? 0 : pace.excessMs(UNHURRIED_BYTES_PER_SECOND, networkClock.elapsed());
        if (pauseMs > 0) await sleep(networkClock, pauseMs);
        if (!isBehind) pace.take(target.length, UNHURRIED_BYTES_PER_SECOND, networkClock.elapsed());
        this.#quota.add(target.length);
        const scanBytes = isBehind ? SCAN_BYTES.behind : SCAN_BYTES.unhurried;
        for (let filled = 0; filled < target.length;) {
          const next = verified.length > 0 ? verified : (await scan.next(scanBytes))?.bytes;
          if (next === undefined || !goesOn()) throw new Cancelled();
          const copied = next.copy(target, filled);
          verified = next.subarray(copied);
          filled += copied;
        }
      },
    };
  }
}

/** Whether `remote.copy.lag.ms` or `remote.copy.lag.bytes` is reached. A segment with future timestamps does not wait. */
function isDue({ config: { tiering } }: PartitionLog, ageMs: number, bytesAfter: number): boolean {
  const { copyLagMs = -1, copyLagBytes = -1 } = tiering ?? {};
  if (copyLagMs < 0 && copyLagBytes < 0) return true;
  return (copyLagMs >= 0 && (ageMs >= copyLagMs || ageMs < 0)) || (copyLagBytes >= 0 && bytesAfter >= copyLagBytes);
}
