import type { RemoteSegment } from '../../remote-segments/index.ts';
import { ReadableSegments } from './readable-segments.ts';
import { SEGMENT_STATES, type SegmentEvent, type SegmentState } from './records.ts';

export interface PartitionId {
  readonly topicId: string;
  readonly partition: number;
}

/** A segment whose deletion has not finished. */
export interface CatalogEntry {
  readonly segment: RemoteSegment;
  /** The partition of `__remote_log_metadata` with its events. */
  readonly metadataPartition: number;
  state: SegmentState;
  /** The time of the event that set `state`. */
  changedMs: number;
  customMetadata: Buffer | null;
  /** Whether its copy has finished, so that no broker still writes its objects. */
  wasCopied: boolean;
  /** Whether this broker has sent the event that starts its deletion. That event may be stored even if sending failed. */
  isCondemned: boolean;
}

/** The remote segments of one partition. */
export interface CatalogPartition extends PartitionId {
  readonly topic: string;
  /** By segment id. */
  readonly entries: Map<string, CatalogEntry>;
  readonly readable: ReadableSegments;
}

export const keyOf = ({ topicId, partition }: PartitionId): string => `${topicId}/${partition}`;

const isReadable = ({ state, isCondemned }: CatalogEntry): boolean => state === 'copy finished' && !isCondemned;

/** The state that the events of `__remote_log_metadata` result in (Kafka's RemoteLogMetadataCache). */
export class SegmentCatalog {
  readonly #partitions = new Map<string, CatalogPartition>();

  /** Undefined if it has no remote segments. */
  of(partition: PartitionId): CatalogPartition | undefined {
    return this.#partitions.get(keyOf(partition));
  }

  entryOf(segment: PartitionId & { readonly id: string }): CatalogEntry | undefined {
    return this.of(segment)?.entries.get(segment.id);
  }

  partitions(): CatalogPartition[] {
    return [...this.#partitions.values()];
  }

  /** Ignores events that would move a state back: a writer may send an event twice, or after it has lost its partition. */
  apply(event: SegmentEvent, metadataPartition: number): void {
    const { segment, state, customMetadata } = event;
    const known = this.entryOf(segment);
    if (event.kind === 'added') {
      if (known !== undefined || state === 'delete finished') return;
      const { topic, topicId, partition, id, eventTimestampMs: changedMs } = event.segment;
      const of = this.of(segment) ?? {
        topic,
        topicId,
        partition,
        entries: new Map<string, CatalogEntry>(),
        readable: new ReadableSegments(),
      };
      this.#partitions.set(keyOf(of), of);
      const flags = { wasCopied: state === 'copy finished', isCondemned: false };
      of.entries.set(id, { segment: event.segment, metadataPartition, state, changedMs, customMetadata, ...flags });
      if (flags.wasCopied) of.readable.add(event.segment);
    } else if (known !== undefined && SEGMENT_STATES.indexOf(state) > SEGMENT_STATES.indexOf(known.state)) {
      known.state = state;
      known.changedMs = event.eventTimestampMs;
      known.customMetadata = customMetadata;
      known.wasCopied ||= state === 'copy finished';
      this.#changed(known, state === 'delete finished');
    }
  }

  condemn(entry: CatalogEntry): void {
    entry.isCondemned = true;
    this.#changed(entry, false);
  }

  /** Forgets the events of one metadata partition, which are then read again. */
  forget(metadataPartition: number): void {
    for (const { entries } of this.#partitions.values())
      for (const entry of entries.values())
        if (entry.metadataPartition === metadataPartition) this.#changed(entry, true);
  }

  #changed(entry: CatalogEntry, isGone: boolean): void {
    const { segment } = entry;
    const of = this.of(segment);
    if (of === undefined) return;
    if (isReadable(entry) && !isGone) of.readable.add(segment);
    else of.readable.remove(segment);
    if (isGone) of.entries.delete(segment.id);
    if (of.entries.size === 0) this.#partitions.delete(keyOf(of));
  }
}
