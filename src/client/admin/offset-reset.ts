import { ErrorCode } from '../../wire/index.ts';
import type { Client } from '../client.ts';
import { allSucceeded, KafkaError } from '../kafka-error.ts';
import { byPartition, partitionName, type PartitionOffset, type TopicPartition } from '../partitions.ts';
import { committedOffsets } from './group-offsets.ts';
import { listOffsets, type OffsetSpec } from './log-offsets.ts';

/** The strategies of kafka-consumer-groups. For `--by-duration`, use `time`; for `--from-file`, `offsets`. */
export type ResetStrategy =
  | { readonly to: 'earliest' | 'latest' | 'current' }
  | { readonly to: 'offset'; readonly offset: number }
  | { readonly to: 'shift'; readonly by: number }
  | { readonly to: 'time'; readonly timestampMs: number }
  | { readonly to: 'offsets'; readonly offsets: readonly PartitionOffset[] };

export interface PlannedOffset extends PartitionOffset {
  /** The committed offset. */
  readonly current: number | undefined;
  /** The offset before it was limited to the log; undefined if the strategy has none, so that the end is used. */
  readonly requested: number | undefined;
  readonly start: number;
  readonly end: number;
}

/**
 * Computes new offsets for a group and changes nothing: `commitOffsets` applies the plan. Rejects if a partition is missing or has
 * no leader (ConsumerGroupCommand).
 * @param partitions by default those of the strategy, or those with a committed offset
 * @param startOffsets those of a share group, which has no committed offsets
 */
export async function planOffsetReset(
  client: Client,
  groupId: string,
  strategy: ResetStrategy,
  partitions?: readonly TopicPartition[],
  startOffsets?: readonly PartitionOffset[],
): Promise<PlannedOffset[]> {
  const committed =
    startOffsets ?? allSucceeded(await committedOffsets(client, [groupId])).flatMap(({ offsets }) => offsets);
  const chosen = partitions ?? (strategy.to === 'offsets' ? strategy.offsets : committed);
  const list = async (at: OffsetSpec) => allSucceeded(await listOffsets(client, chosen, at));
  const [starts, ends] = await Promise.all([list('earliest'), list('latest')]);
  const timed = strategy.to === 'time' ? await list(Math.max(0, strategy.timestampMs)) : [];
  const givenOf = byPartition(strategy.to === 'offsets' ? strategy.offsets : timed.filter(({ offset }) => offset >= 0));
  const committedOf = byPartition(committed);
  return chosen.map((each, index) => {
    const { topic, partition } = each;
    const [start, end] = [starts[index]?.offset ?? 0, ends[index]?.offset ?? 0];
    const known = { topic, partition, start, end, current: committedOf(each)?.offset };
    const requested = requestedOffset(strategy, known, givenOf(each)?.offset);
    const offset = requested ?? end;
    return { ...known, requested, offset: strategy.to === 'current' ? offset : Math.max(start, Math.min(offset, end)) };
  });
}

function requestedOffset(
  strategy: ResetStrategy,
  known: Omit<PlannedOffset, 'offset' | 'requested'>,
  given: number | undefined,
): number | undefined {
  switch (strategy.to) {
    case 'earliest':
      return known.start;
    case 'latest':
      return known.end;
    case 'current':
      return known.current;
    case 'offset':
      return strategy.offset;
    case 'time':
      return given;
    case 'offsets':
      return given ?? known.current;
    case 'shift':
      if (known.current !== undefined) return known.current + strategy.by;
      throw new KafkaError(
        ErrorCode.INVALID_REQUEST,
        partitionName(known),
        'the group has no committed offset to shift',
      );
  }
}
