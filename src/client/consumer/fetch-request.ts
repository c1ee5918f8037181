import { ZERO_UUID } from '../../base/index.ts';
import { Fetch } from '../../wire/messages/index.ts';
import { isolationLevel, type Isolation } from '../admin/log-offsets.ts';
import { checked } from '../kafka-error.ts';
import type { Lane, Send } from '../lane.ts';
import { partitionsIn, type TopicPartition } from '../partitions.ts';
import type { FetchedPartition, OffsetRange } from './fetched-records.ts';

export interface FetchOptions {
  /** By default `read_uncommitted`, as in Java. */
  readonly isolation?: Isolation | undefined;
  readonly minBytes?: number | undefined;
  readonly maxBytes?: number | undefined;
  readonly partitionMaxBytes?: number | undefined;
}

export interface FetchResult {
  readonly parts: (FetchedPartition & TopicPartition)[];
  /** The pause that a quota demands; 0 for none. */
  readonly throttleTimeMs: number;
}

const LAST_VERSION_WITH_NAMES = 12;
const FIRST_VERSION_WITH_EPOCHS = 12;
const MAX_BYTES = 1024 * 1024;

/** Sends one Fetch request, without a session. */
export async function fetchRanges(
  send: Send,
  ranges: readonly OffsetRange[],
  options: FetchOptions & { readonly maxWaitMs: number },
  lane: Lane,
): Promise<FetchResult> {
  const { maxWaitMs, minBytes = 1, maxBytes = MAX_BYTES, partitionMaxBytes = MAX_BYTES, isolation } = options;
  const names = new Map(ranges.map(({ topicId = ZERO_UUID, topic }) => [topicId, topic]));
  const maxVersion = names.has(ZERO_UUID) ? LAST_VERSION_WITH_NAMES : Infinity;
  const body = (version: number) => {
    const topics = [...Map.groupBy(ranges, ({ topic }) => topic)].map(([topic, all]) => ({
      topic,
      topicId: all[0]?.topicId ?? ZERO_UUID,
      partitions: all.map(({ partition, offset, leaderEpoch = -1 }) => ({
        partition,
        fetchOffset: offset,
        lastFetchedEpoch: version >= FIRST_VERSION_WITH_EPOCHS ? leaderEpoch : -1,
        partitionMaxBytes,
      })),
    }));
    return { maxWaitMs, minBytes, maxBytes, isolationLevel: isolationLevel(isolation), topics };
  };
  const { responses, throttleTimeMs } = checked(await send(Fetch, body, { maxVersion, lane, waitMs: maxWaitMs }));
  const parts = partitionsIn(
    responses.map(({ topic, topicId, partitions }) => ({ name: topic || (names.get(topicId) ?? ''), partitions })),
  );
  return { parts, throttleTimeMs };
}
