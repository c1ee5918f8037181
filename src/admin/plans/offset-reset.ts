import { counted } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import {
  allSucceeded,
  alterShareOffsets,
  byPartition,
  canBeHidden,
  changeSameTopics,
  commitOffsets,
  committedOffsets,
  describeGroups,
  describeNewestTopics,
  KafkaError,
  listOffsets,
  partitionName,
  sameTopicCheck,
  shareOffsets,
  type Client,
  type GroupDescription,
  type OffsetSpec,
  type Outcome,
  type PartitionOffset,
  type ShareOffset,
  type TopicPartition,
  type WithTopicId,
} from '../../client/index.ts';

/** The strategies of kafka-consumer-groups. For `--by-duration`, use `time`; for `--from-file`, `offsets`. */
export type ResetStrategy =
  | { readonly to: 'earliest' | 'latest' | 'current' }
  | { readonly to: 'offset'; readonly offset: number }
  | { readonly to: 'shift'; readonly by: number }
  | { readonly to: 'time'; readonly timestampMs: number }
  | { readonly to: 'offsets'; readonly offsets: readonly PartitionOffset[] };

export interface PlannedOffset extends PartitionOffset, WithTopicId {
  /** The committed offset. */
  readonly current: number | undefined;
  /** The offset before it was limited to the log; undefined if the strategy has none, so that the end is used. */
  readonly requested: number | undefined;
  readonly start: number;
  readonly end: number;
}

/** Describes a group for the functions below. It need not exist, because a commit creates it. */
export async function groupToReset(client: Client, groupId: string): Promise<GroupDescription> {
  const [group] = (await describeGroups(client, [groupId])) as [GroupDescription];
  if (group.error !== undefined && group.error.code !== ErrorCode.GROUP_ID_NOT_FOUND) throw group.error;
  return group;
}

/** The reason why `resetOffsets` would refuse the group. */
export function resetObstacle({ groupId, members }: GroupDescription): KafkaError | undefined {
  const detail = `group ${groupId} has ${counted(members.length, 'member')}; stop its consumers before you reset its offsets`;
  return members.length === 0 ? undefined : new KafkaError(ErrorCode.NON_EMPTY_GROUP, undefined, detail);
}

/** The warning for a reset of all topics of a group. Brokers omit the offsets of hidden topics without an error, so no client can name them. */
export async function hiddenOffsetsWarning(client: Client): Promise<string | undefined> {
  if (!(await canBeHidden(client, 'Topic'))) return undefined;
  return 'This reset covers only the listed topics. Offsets of topics that no ACL lets you describe stay unchanged.';
}

/** Sets the offsets of a group of any kind. Rejects if it has members, or if a topic no longer has its `topicId`. */
export async function resetOffsets(
  client: Client,
  group: GroupDescription,
  offsets: readonly (PartitionOffset & WithTopicId)[],
): Promise<(TopicPartition & Outcome)[]> {
  const obstacle = resetObstacle(group);
  if (obstacle !== undefined) throw obstacle;
  const commit = group.type === 'share' ? alterShareOffsets : commitOffsets;
  // Requests for share groups and for older brokers have no topic ids.
  const advice = `, so group ${group.groupId} may have wrong offsets for it; reset them again`;
  return changeSameTopics(client, offsets, advice, (guarded) => commit(client, group.groupId, offsets, guarded));
}

/**
 * Computes new offsets for a group and changes nothing: `resetOffsets` applies the plan. Rejects if a partition is missing or has
 * no leader (ConsumerGroupCommand), or if a shift would deliver acknowledged records of a share group again.
 * @param partitions by default those of the strategy, or those with a committed offset
 */
export async function planOffsetReset(
  client: Client,
  group: GroupDescription,
  strategy: ResetStrategy,
  partitions?: readonly (TopicPartition & WithTopicId)[],
): Promise<PlannedOffset[]> {
  const named = partitions ?? (strategy.to === 'offsets' ? strategy.offsets : undefined);
  const names = (named ?? (await currentOffsets(client, group)).committed).map(({ topic }) => topic);
  // A former leader that is cut off from the controller would name an old end.
  const ids = new Map((await describeNewestTopics(client, names)).map(({ name, id }) => [name, id]));
  // Offsets that were read before the ids could be those of a former topic.
  const { committed, shared } = await currentOffsets(client, group);
  const chosen = (named ?? committed).map(
    ({ topic, partition, topicId = ids.get(topic) }: TopicPartition & WithTopicId) => ({ topic, partition, topicId }),
  );
  const checkTopic = sameTopicCheck(client, chosen);
  const list = async (at: OffsetSpec) => allSucceeded(await listOffsets(client, chosen, at));
  const [starts, ends] = await Promise.all([list('earliest'), list('latest')]);
  const timed = strategy.to === 'time' ? await list(Math.max(0, strategy.timestampMs)) : [];
  allSucceeded(chosen.map((each) => ({ error: checkTopic(each) })));
  const givenOf = byPartition(strategy.to === 'offsets' ? strategy.offsets : timed.filter(({ offset }) => offset >= 0));
  const committedOf = byPartition(committed);
  const plan = chosen.map((each, index) => {
    const start = starts[index]?.offset ?? 0;
    const end = ends[index]?.offset ?? 0;
    const known = { ...each, start, end, current: committedOf(each)?.offset };
    const requested = requestedOffset(strategy, known, givenOf(each)?.offset);
    const offset = requested ?? end;
    return { ...known, requested, offset: strategy.to === 'current' ? offset : Math.max(start, Math.min(offset, end)) };
  });
  if (shared !== undefined && strategy.to === 'shift') checkShift(plan, shared);
  return plan;
}

/** For a share group, `shared` has the same offsets with their lag. */
export async function currentOffsets(
  client: Client,
  { groupId, type, error }: GroupDescription,
): Promise<{ readonly committed: readonly PartitionOffset[]; readonly shared?: readonly ShareOffset[] }> {
  if (type !== 'share' || error !== undefined)
    return { committed: allSucceeded(await committedOffsets(client, [groupId])).flatMap(({ offsets }) => offsets) };
  const shared = allSucceeded(await shareOffsets(client, groupId));
  return { committed: shared, shared };
}

/** The reported start offset of a share group can be behind accepted records, which a shift would deliver again. */
function checkShift(plan: readonly PlannedOffset[], starts: readonly ShareOffset[]): void {
  const startOf = byPartition(starts);
  const unclear = plan.find((each) => startOf(each)?.lag !== each.end - (each.current ?? 0));
  if (unclear === undefined) return;
  const detail =
    `${partitionName(unclear)} has acknowledged records after the start offset ${unclear.current}, ` +
    'so a shift could deliver them again; reset to an offset instead';
  throw new KafkaError(ErrorCode.INVALID_REQUEST, undefined, detail);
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
