/** Computes the records that each group has not read, for both the commands and the console. */
import { mapInSlices } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import {
  asValue,
  byPartition,
  committedOffsets,
  comparePartitions,
  describeGroups,
  describeTopics,
  isKafkaError,
  listAvailableGroups,
  listOffsets,
  missingCoordinators,
  partitionName,
  shareOffsets,
  type CallOptions,
  type Client,
  type CommittedOffset,
  type Departure,
  type GroupDescription,
  type MemberDescription,
  type OffsetRange,
  type Outcome,
  type ShareOffset,
  type TopicDescription,
  type TopicPartition,
} from '../../client/index.ts';
import { beginnings, type Beginning } from './beginnings.ts';
import type { RecordCount, RecordCounter } from '../counting/record-counter.ts';

interface Progress extends TopicPartition {
  readonly committed: CommittedOffset | undefined;
  readonly member: MemberDescription | undefined;
}

export interface Lag extends Outcome {
  /** The high watermark; undefined with an error. */
  readonly end: number | undefined;
  /** In offsets. Undefined without a committed offset or with an error. Never negative. */
  readonly lag: number | undefined;
}

export interface PartitionLag extends Progress, Lag {
  /** The log start offset; undefined with an error, and in a list if the group has committed the end. `lag` leaves out the offsets before it. */
  readonly start: number | undefined;
  /** Without a committed offset, the offsets from where the member began, or all if that is unknown; otherwise 0. */
  readonly uncommitted: number;
  /** Whether the member may have begun at the end, so that none of `uncommitted` is for it. */
  readonly mayBeIdle: boolean;
  /** The offset that its member fetches again and again, if its leader knows one. */
  readonly repeated: number | undefined;
  /** The latest former member that has ended again and again at the first unread offset. */
  readonly crashed?: Departure | undefined;
  /** The latest former member that is still connected to the leader, and no longer fetches. */
  readonly silent?: Departure | undefined;
  /** The records at the offsets of `lag` or `uncommitted`. */
  readonly unread: RecordCount;
}

export interface GroupLag extends GroupDescription {
  /** All partitions of the topics in which the group has offsets, or to which its members subscribe, sorted. */
  readonly partitions: readonly PartitionLag[];
  readonly total: TotalLag;
  /** The time at which its offsets were requested, ms since 1970. */
  readonly atMs: number;
  /** The last members that it has lost, the latest first. */
  readonly departures: readonly Departure[];
}

/** Sums of `unread`. */
export interface TotalLag extends Outcome {
  /** Undefined if `atLeast` and `atMost` differ. */
  readonly lag: number | undefined;
  /** Of all partitions; undefined if no limit is known. */
  readonly atMost: number | undefined;
  /** Without the partitions that a member reads without a commit; undefined without others, and with an error. */
  readonly atLeast: number | undefined;
  /** False if the sums have offsets that were not read, and so can be too high. */
  readonly isExact: boolean;
}

/** Whether a member reads the partition without a commit, so that it may have processed some of `unread`. */
export const isInDoubt = ({ committed, member }: PartitionLag): boolean =>
  committed === undefined && member !== undefined;

/** Whether the partition has records for the group, and neither a commit nor a member. */
export const isNotBegun = ({ committed, member, unread }: PartitionLag): boolean =>
  committed === undefined && member === undefined && unread.records > 0;

/** There are no sums if the lag of a part is unknown: a sum without that part would look too good. */
export function totalLag(parts: readonly PartitionLag[], groupError?: Outcome['error']): TotalLag {
  const error = groupError ?? parts.find((part) => part.error !== undefined)?.error;
  const sumOf = (some: readonly PartitionLag[]): number => some.reduce((sum, { unread }) => sum + unread.records, 0);
  const certain = parts.filter((part) => !isInDoubt(part));
  const atMost = error ? undefined : sumOf(parts);
  const atLeast = error || certain.length === 0 ? undefined : sumOf(certain);
  const isExact = parts.every(({ unread }) => unread.isExact);
  return { lag: atLeast === atMost ? atMost : undefined, atLeast, atMost, isExact, error };
}

export interface LagOptions {
  /** Without it, no record is read, and `unread` has offsets. */
  readonly counter?: RecordCounter | undefined;
  /** A partition without a leader delays the lag of the others by at most this time, ms. */
  readonly endOffsetsMs?: number | undefined;
  /** All topics, if the caller has just described them. */
  readonly topics?: readonly TopicDescription[];
}

/** The error says that the list can lack groups. */
export interface AllGroupLags extends Outcome {
  readonly groups: readonly GroupLag[];
}

/** All groups, sorted by id. One that cannot be described has its error, and the type and state of the list. */
export async function allGroupLags(client: Client, options?: LagOptions): Promise<AllGroupLags> {
  const [{ groups: listed, error }, gap] = await Promise.all([
    listAvailableGroups(client),
    missingCoordinators(client, 'group'),
  ]);
  const lags = await groupLags(
    client,
    listed.map(({ groupId }) => groupId),
    options,
  );
  const groups = lags
    .map((group, index) => (group.error === undefined ? group : { ...group, ...listed[index] }))
    // Deleted since the list was made.
    .filter((group) => group.error?.code !== ErrorCode.GROUP_ID_NOT_FOUND);
  return { groups, error: gap ?? error };
}

const END_OFFSETS_MS = 5_000;
const NO_RECORDS: RecordCount = { records: 0, aborted: 0, isExact: true };

export async function groupLags(
  client: Client,
  groupIds: readonly string[],
  { counter, endOffsetsMs = END_OFFSETS_MS, topics }: LagOptions = {},
): Promise<GroupLag[]> {
  const atMs = client.clock.now();
  const [groups, offsets] = await Promise.all([
    describeGroups(client, groupIds),
    committedOffsets(client, groupIds, { withDepartures: true }),
  ]);
  const shares = await Promise.all(
    groups.map(async ({ groupId, type }) => (type === 'share' ? shareOffsets(client, groupId).catch(asValue) : [])),
  );
  const starts = shares.map((each) => (isKafkaError(each) ? [] : each));
  const commits = starts.map((ofShare, index) => [
    ...(offsets[index]?.offsets ?? []),
    ...ofShare.map((each) => ({ ...each, leaderEpoch: -1, metadata: '' })),
  ]);
  const subscriptions = groups.map(({ members }, index) => {
    const topics = topicsOfGroup(members, commits[index] ?? []);
    // Only a former member tells the topics of a group that has never committed.
    return topics.length > 0 || members.length > 0 ? topics : (offsets[index]?.departures?.[0]?.topics ?? []);
  });
  const names = [...new Set(subscriptions.flat())];
  const described = topics ?? (names.length === 0 ? [] : await describeTopics(client, names));
  const partitionsOf = new Map(described.map(({ name, partitions }) => [name, partitions]));
  const progress = await mapInSlices(client.clock, groups.entries(), ([index, { members }]) =>
    progressOf(
      members,
      commits[index] ?? [],
      subscriptions[index]?.flatMap((name) => partitionsOf.get(name) ?? []) ?? [],
    ),
  );
  const options = { timeoutMs: Math.min(client.timeoutMs, endOffsetsMs) };
  const lagOf = await measureLag(client, distinctPartitions(progress.flat()), options);
  // A list saves the request for the partitions without lag.
  const needsStart = (each: Progress): boolean => {
    const { end } = lagOf(each, undefined);
    return end !== undefined && (groupIds.length === 1 || (each.committed?.offset ?? -1) < end);
  };
  const beginningOf = await beginnings(
    client,
    distinctPartitions(progress.flat().filter(needsStart)),
    options,
    progress.flat().some(({ member, committed }) => member !== undefined && (committed?.offset ?? -1) < 0),
  );
  const measured = await mapInSlices(client.clock, progress.entries(), ([index, partitions]) => {
    const shareOf = byPartition(starts[index] ?? []);
    return partitions.map((each) =>
      partitionLag(
        each,
        lagOf(each, undefined),
        needsStart(each) ? beginningOf(each, each.member) : undefined,
        shareOf(each),
        offsets[index]?.departures ?? [],
      ),
    );
  });
  const counted = counter === undefined ? measured : await withCounts(counter, measured);
  return mapInSlices(client.clock, groups.entries(), ([index, group]) => {
    const share = shares[index];
    const partitions = counted[index] ?? [];
    const error = group.error ?? (isKafkaError(share) ? share : offsets[index]?.error);
    const total = totalLag(partitions, error);
    // Consumers that end before their first commit leave no sign of what they had to read.
    const isUntraced = partitions.length === 0 && group.members.length === 0 && group.type !== 'share';
    const departures = offsets[index]?.departures ?? [];
    return {
      ...group,
      partitions,
      atMs,
      departures,
      total: isUntraced ? { ...total, atMost: undefined } : total,
      error,
    };
  });
}

/** The topics in which a group has offsets, and those that its members subscribe to or are assigned. */
export function topicsOfGroup(members: readonly MemberDescription[], offsets: readonly TopicPartition[]): string[] {
  const known = [
    ...offsets,
    ...members.flatMap(({ assignment, targetAssignment = [] }) => [...assignment, ...targetAssignment]),
  ];
  return [...new Set([...known.map(({ topic }) => topic), ...members.flatMap(({ topics }) => topics)])];
}

function distinctPartitions(all: readonly TopicPartition[]): TopicPartition[] {
  const lastOf = byPartition(all);
  return all.filter((each) => lastOf(each) === each);
}

/** librdkafka fetches ahead until it leaves its group, and a leader needs 10 s to report a consumer as silent. */
const hasJustLeft = ({ hasTimedOut, agoMs }: Departure): boolean => !hasTimedOut && agoMs < 15_000;

/** @param share a share group has finished some records after its start offset, so its brokers tell the lag */
function partitionLag(
  progress: Progress,
  ended: Lag,
  first: Beginning | undefined,
  share: ShareOffset | undefined,
  departures: readonly Departure[],
): PartitionLag {
  const { committed } = progress;
  const { end } = ended;
  const error = share?.error ?? ended.error ?? first?.error;
  const start = error ? undefined : first?.start;
  const from = Math.max(committed?.offset ?? first?.offset ?? 0, start ?? 0);
  const waiting = error ? 0 : Math.min(Math.max(0, (end ?? 0) - from), share?.lag ?? Infinity);
  return {
    ...progress,
    start,
    end,
    lag: committed === undefined || error ? undefined : waiting,
    uncommitted: committed === undefined ? waiting : 0,
    mayBeIdle: committed === undefined && (first?.highest ?? Infinity) >= (end ?? 0),
    repeated: first?.repeated,
    crashed: departures.find((each) => first?.signs?.(each, 'ended').includes(from)),
    silent: departures.find((each) => first?.signs?.(each, hasJustLeft(each) ? undefined : 'silent').length),
    unread: waiting === 0 ? NO_RECORDS : { records: waiting, aborted: 0, isExact: false },
    error,
  };
}

/** The first offset of the log that the group has not committed. */
export const firstUnreadOffset = ({ committed, start = 0, end = 0, uncommitted }: PartitionLag): number =>
  Math.max(start, committed?.offset ?? end - uncommitted);

export function unreadRange(each: PartitionLag): OffsetRange {
  const { topic, partition, end = 0 } = each;
  return { topic, partition, offset: firstUnreadOffset(each), end };
}

/** Replaces the offsets in `unread` by records, as far as the limits of the counter allow. */
async function withCounts(counter: RecordCounter, groups: readonly PartitionLag[][]): Promise<PartitionLag[][]> {
  const uncounted = groups.flat().filter(({ unread }) => !unread.isExact);
  const counts = (await counter.count(uncounted.map(unreadRange))).values();
  return groups.map((partitions) =>
    partitions.map((each) => {
      if (each.unread.isExact) return each;
      const { records, aborted, isExact } = counts.next().value as RecordCount;
      const distance = (each.end ?? 0) - firstUnreadOffset(each);
      if (!isExact && records === distance) return each;
      const { records: open } = each.unread;
      // A share group can have finished some of these offsets, and it is unknown whether they had records.
      const isCertain = open === distance || records === distance || records === 0;
      return { ...each, unread: { records: Math.min(records, open), aborted, isExact: isExact && isCertain } };
    }),
  );
}

/** Requests the ends of the partitions. Returns a function that computes the lag of a committed offset in one of them. */
export async function measureLag(
  client: Client,
  partitions: readonly TopicPartition[],
  options: CallOptions,
): Promise<(partition: TopicPartition, committed: number | undefined) => Lag> {
  const endOf = byPartition(await listOffsets(client, partitions, 'latest', options));
  return (partition, committed) => {
    const { offset, error } = endOf(partition) ?? {};
    const end = error === undefined ? offset : undefined;
    return { end, lag: end === undefined || committed === undefined ? undefined : Math.max(0, end - committed), error };
  };
}

/** Sorted. A negative offset is that of a share partition with an error, which must stay in the list. */
function progressOf(
  members: readonly MemberDescription[],
  offsets: readonly CommittedOffset[],
  partitions: readonly TopicPartition[],
): Progress[] {
  const all = new Map<string, Progress>();
  for (const committed of offsets) {
    const { topic, partition, offset } = committed;
    all.set(partitionName(committed), {
      topic,
      partition,
      member: undefined,
      committed: offset < 0 ? undefined : committed,
    });
  }
  for (const member of members)
    for (const each of member.assignment) {
      const name = partitionName(each);
      all.set(name, { ...each, member, committed: all.get(name)?.committed });
    }
  for (const { topic, partition } of partitions) {
    const unbegun = { topic, partition, member: undefined, committed: undefined };
    if (!all.has(partitionName(unbegun))) all.set(partitionName(unbegun), unbegun);
  }
  return [...all.values()].sort(comparePartitions);
}
