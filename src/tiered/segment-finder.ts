import { success, type Outcome } from '../object-store/index.ts';
import { partitionPrefix, type RemoteSegment } from '../remote-segments/index.ts';
import { REMOTE_METADATA_TOPIC } from '../replication/index.ts';
import type { PartitionLog } from '../storage/index.ts';
import type { TieredContext } from './context.ts';
import type { SegmentEvent } from './metadata/records.ts';

type Gap = readonly [from: number, to: number];

/** Segments whose events share one batch. */
const BATCH_SEGMENTS = 100;

/**
 * Searches the store for offsets that neither the disk nor the catalog has. Usually an earlier leader has deleted them. If
 * `__remote_log_metadata` has lost events instead, their segments are recorded again.
 */
export class SegmentFinder {
  readonly #context: TieredContext;
  /** The gaps for which the store had nothing. */
  readonly #searched = new WeakMap<PartitionLog, string>();
  /** The logs whose last search has failed. */
  readonly #failing = new WeakSet<PartitionLog>();

  constructor(context: TieredContext) {
    this.#context = context;
  }

  /** Whether the catalog is known to have all segments that the store has for the gaps of the log. */
  isSettled(log: PartitionLog): boolean {
    const gaps = this.#gapsOf(log);
    return gaps.length === 0 || this.#searched.get(log) === gaps.join();
  }

  async search(log: PartitionLog, mayAct: () => boolean): Promise<void> {
    const { metadata, logger } = this.#context;
    const { topic, partition } = log;
    const gaps = this.#gapsOf(log);
    const found = await this.#unrecorded(log, gaps);
    if (!mayAct()) return;
    if (!found.ok) {
      if (!this.#failing.has(log))
        logger.warn(`remote storage cannot be searched for missing offsets: ${found.message}`, { topic, partition });
      this.#failing.add(log);
      return;
    }
    this.#failing.delete(log);
    const segments = found.value;
    if (segments.length === 0) {
      this.#searched.set(log, gaps.join());
      return;
    }
    const fields = { topic, partition, segments: segments.length };
    logger.warn(`recording remote segments again, because ${REMOTE_METADATA_TOPIC} has lost them`, fields);
    for (let at = 0; at < segments.length; at += BATCH_SEGMENTS) {
      const events = segments.slice(at, at + BATCH_SEGMENTS).flatMap(eventsOfCopy);
      if (!mayAct() || !(await metadata.append(metadata.partitionOf(log), events))) return;
    }
  }

  #gapsOf(log: PartitionLog): Gap[] {
    const { logStartOffset, localStartOffset } = log;
    const gaps: Gap[] = [];
    let next = logStartOffset;
    for (const { from, to } of this.#context.coverages.of(log).spans) {
      if (from >= localStartOffset) break;
      if (next < from) gaps.push([next, from]);
      next = to;
    }
    return next < localStartOffset ? [...gaps, [next, localStartOffset]] : gaps;
  }

  async #unrecorded(log: PartitionLog, gaps: readonly Gap[]): Promise<Outcome<RemoteSegment[]>> {
    const { metadata, remote } = this.#context;
    // A segment whose deletion finishes during the listing leaves the catalog.
    const known = new Set(metadata.catalog.of(log)?.entries.keys());
    const listed = await remote.list(partitionPrefix(log));
    if (!listed.ok) return listed;
    const segments: RemoteSegment[] = [];
    for (const { name, isComplete, sizeInBytes } of listed.value) {
      if (!isComplete || known.has(name.id) || metadata.catalog.entryOf(name) !== undefined) continue;
      const described = await remote.describe(name);
      if (!described.ok) {
        if (described.kind === 'absent' || described.kind === 'damaged') continue;
        return described;
      }
      const segment = described.value;
      const fillsGap = gaps.some(([from, to]) => segment.startOffset < to && segment.endOffset >= from);
      if (fillsGap && segment.sizeInBytes === sizeInBytes) segments.push(segment);
    }
    return success(segments);
  }
}

function eventsOfCopy(segment: RemoteSegment): SegmentEvent[] {
  const { brokerId, eventTimestampMs } = segment;
  return [
    { kind: 'added', segment, state: 'copy started', customMetadata: null },
    { kind: 'update', segment, state: 'copy finished', brokerId, eventTimestampMs, customMetadata: null },
  ];
}
