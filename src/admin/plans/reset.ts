import { counted } from '../../base/index.ts';
import {
  allSucceeded,
  byPartition,
  offsetsInTransactions,
  partitionName,
  partitionsOf,
  type Client,
  type GroupDescription,
  type Outcome,
  type TopicPartition,
} from '../../client/index.ts';
import { topicsOfGroup } from '../lag/lag.ts';
import {
  currentOffsets,
  groupToReset,
  planOffsetReset,
  resetObstacle,
  resetOffsets,
  type PlannedOffset,
  type ResetStrategy,
} from './offset-reset.ts';
import { RecordCounter, sumOfCounts, type RecordCount } from '../counting/record-counter.ts';
import { offsetHolder } from '../transactions/transaction-names.ts';
import type { Change, Preview } from './change.ts';

interface ResetRequest {
  readonly group: string;
  readonly strategy: ResetStrategy;
  /** By default all partitions of the topics in which the group has offsets. */
  readonly partitions?: readonly TopicPartition[] | undefined;
}

interface ResetOffset extends Omit<PlannedOffset, 'current'> {
  readonly current: number | null;
  /** The records between the two offsets; without a committed offset, those before the new one. */
  readonly passed: RecordCount;
  /** The records from the new offset on. */
  readonly unread: RecordCount;
}

export interface ResetPreview extends Preview {
  /** Empty if the group has no offsets, and the request names no partitions. */
  readonly offsets: readonly ResetOffset[];
}

/** Why a new offset for the group would be refused, or overwritten. */
export async function offsetObstacle(
  client: Client,
  group: GroupDescription,
  partitions: readonly TopicPartition[],
): Promise<string | undefined> {
  if (resetObstacle(group) !== undefined)
    return `The group has ${counted(group.members.length, 'member')}. Stop its consumers first. One that was killed stays a member until its session ends.`;
  const [held] = await offsetsInTransactions(client, group, partitions);
  if (held === undefined) return undefined;
  return `${await offsetHolder(client, group.groupId)} holds an offset of the group for ${partitionName(held)}. End it first.`;
}

/** Unlike Kafka's `--all-topics`, this has the partitions without a commit too. Only a shift leaves them out, because it has no start. */
async function scopeOf(
  client: Client,
  group: GroupDescription,
  { to }: ResetStrategy,
): Promise<{ readonly chosen: readonly TopicPartition[]; readonly leftOut: readonly TopicPartition[] }> {
  const { committed } = await currentOffsets(client, group);
  const all = committed.length === 0 ? [] : await partitionsOf(client, topicsOfGroup([], committed));
  const committedOf = byPartition(committed);
  const isChosen = (each: TopicPartition): boolean => to !== 'shift' || committedOf(each) !== undefined;
  return { chosen: all.filter(isChosen), leftOut: all.filter((each) => !isChosen(each)) };
}

/** The sentence about the first partition, and the number of the others. */
const aboutFirst = <T>(all: readonly T[], text: (first: T) => string): string[] =>
  all
    .slice(0, 1)
    .map(
      (first) =>
        text(first) + (all.length > 1 ? ` The same holds for ${counted(all.length - 1, 'other partition')}.` : ''),
    );

/** `commit` is `run` with a result for each of the offsets. */
export async function planReset(
  client: Client,
  { group: groupId, strategy, partitions }: ResetRequest,
  earlier?: ResetPreview,
): Promise<Change<ResetPreview> & { readonly commit: () => Promise<readonly Outcome[]> }> {
  const group = await groupToReset(client, groupId);
  const { chosen, leftOut } = partitions ? { chosen: partitions, leftOut: [] } : await scopeOf(client, group, strategy);
  const planned = await planOffsetReset(client, group, strategy, chosen);
  const counts = await new RecordCounter(client).count(
    planned.flatMap(({ topic, partition, start, end, offset, current = start }) => {
      const from = Math.max(start, Math.min(current, end));
      return [
        { topic, partition, offset: Math.min(from, offset), end: Math.max(from, offset) },
        { topic, partition, offset, end },
      ];
    }),
  );
  const countAt = (at: number): RecordCount => sumOfCounts(counts.slice(at, at + 1));
  const offsets = planned.map((each, at) => ({
    ...each,
    current: each.current ?? null,
    passed: countAt(2 * at),
    unread: countAt(2 * at + 1),
  }));
  const effects = [
    ...aboutFirst(
      planned.filter(({ requested, offset }) => requested !== undefined && requested !== offset),
      (each) =>
        `${partitionName(each)} has the offsets ${each.start} to ${each.end}, so it gets ${each.offset} instead of ${each.requested}.`,
    ),
    ...aboutFirst(
      leftOut,
      (each) =>
        `${partitionName(each)} has no committed offset to shift, so consumers begin there as their auto.offset.reset says.`,
    ),
  ];
  // New records do not change a confirmed offset, but that offset must still be in the log.
  const earlierOf = byPartition(earlier?.offsets ?? []);
  const outdatesEarlier = planned.some(({ start, end, ...each }) => {
    const { offset = start } = earlierOf(each) ?? {};
    return offset < start || offset > end;
  });
  const commit = (): Promise<readonly Outcome[]> => resetOffsets(client, group, planned);
  return {
    shown: { offsets, effects, losesRecords: true, obstacle: await offsetObstacle(client, group, planned) },
    basis: planned.map(({ topic, partition, topicId, current }) => [topic, partition, topicId, current]),
    outdatesEarlier,
    commit,
    run: async () => `Reset ${counted(allSucceeded(await commit()).length, 'offset')}.`,
  };
}
