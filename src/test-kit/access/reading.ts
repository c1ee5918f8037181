import {
  allSucceeded,
  byPartition,
  listOffsets,
  readAllKeys,
  type ConsumedRecord,
  type OffsetRange,
  type PartitionOffset,
  type TopicPartition,
} from '../../client/index.ts';
import { RecordCounter, type RangeCount } from '../../admin/index.ts';
import { check, text } from '../../input/index.ts';
import { spreadMetadata, type ClusterAccess } from '../../operations/target/index.ts';

const COMMITTED = { isolation: 'read_committed' } as const;

export type StoredRecord = Pick<
  ConsumedRecord,
  'topic' | 'partition' | 'offset' | 'timestampMs' | 'key' | 'value' | 'headers'
>;

/** Empty if the topic does not exist. */
export const partitionsOfTopic = (target: ClusterAccess, topic: string): TopicPartition[] =>
  (target.image().topics.byName(topic)?.partitions ?? []).map(({ index }) => ({ topic, partition: index }));

/** Reads the records of a topic like a consumer with `read_committed`. Each call returns the records after the previous call. */
export class TopicReader {
  readonly #topic: string;
  #topicId: string | undefined;
  /** The next offset by partition. */
  #positions: readonly number[] = [];

  constructor(topic: string) {
    check(text, topic, 'topic');
    this.#topic = topic;
  }

  /**
   * Sorted by partition and offset. Empty if the topic does not exist yet. The caller awaits `target.ready()` first: a second wait
   * here would let a later `advance` or `clear` overtake the read.
   */
  async next(target: ClusterAccess & { readonly readTopicIds: Set<string> }): Promise<StoredRecord[]> {
    const topicId = target.image().topics.byName(this.#topic)?.id;
    if (topicId !== undefined) target.readTopicIds.add(topicId);
    if (topicId !== this.#topicId) [this.#topicId, this.#positions] = [topicId, []];
    const positions = partitionsOfTopic(target, this.#topic).map((each) => ({
      ...each,
      offset: this.#positions[each.partition] ?? 0,
    }));
    const ranges = await stableRanges(target, positions);
    const pieces: StoredRecord[][] = [];
    // A pause would let a concurrent `clear` or `reset` cut the result short.
    for await (const records of readAllKeys(target.client, ranges, COMMITTED)) pieces.push(records);
    const lastOf = byPartition(pieces.flatMap((piece) => piece.slice(-1)));
    this.#positions = ranges.map((each) => Math.max(each.end, (lastOf(each)?.offset ?? -1) + 1));
    pieces.sort(([one], [other]) => (one?.partition ?? 0) - (other?.partition ?? 0));
    // `flat` is several times slower.
    const all: StoredRecord[] = [];
    for (const piece of pieces) for (const record of piece) all.push(record);
    return all;
  }
}

/** The records from these offsets on. @param isAnyEnough ends at the first records, so that the counts are only upper limits */
export async function unreadRecords(
  target: ClusterAccess,
  positions: readonly PartitionOffset[],
  isAnyEnough = false,
): Promise<(TopicPartition & RangeCount)[]> {
  const ranges = await rangesFrom(target, positions, {});
  const limits = {
    partitions: Infinity,
    offsets: Infinity,
    bytes: isAnyEnough ? 0 : Infinity,
    ms: target.client.timeoutMs,
  };
  const counts = allSucceeded(await new RecordCounter(target.client, limits).count(ranges));
  return ranges.map((range, at) => ({ ...range, ...(counts[at] as RangeCount) })).filter(({ records }) => records > 0);
}

/** They end at the last stable offset. */
export const stableRanges = (target: ClusterAccess, positions: readonly PartitionOffset[]): Promise<OffsetRange[]> =>
  rangesFrom(target, positions, COMMITTED);

/** From each position, or the log start offset if that is higher, to the end. */
async function rangesFrom(
  target: ClusterAccess,
  positions: readonly PartitionOffset[],
  options: Partial<typeof COMMITTED>,
): Promise<OffsetRange[]> {
  await spreadMetadata(target);
  const starts = allSucceeded(await listOffsets(target.client, positions, 'earliest'));
  const ends = allSucceeded(await listOffsets(target.client, positions, 'latest', options));
  return positions.map((each, at) => ({
    ...each,
    offset: Math.max(each.offset, starts[at]?.offset ?? 0),
    end: ends[at]?.offset ?? 0,
  }));
}
