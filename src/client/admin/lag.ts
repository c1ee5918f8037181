import { extended, mapInSlices } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { CallOptions, Client } from '../client.ts';
import { asValue, isKafkaError, type Outcome } from '../kafka-error.ts';
import { byPartition, comparePartitions, partitionName, type TopicPartition } from '../partitions.ts';
import { beginnings } from './beginnings.ts';
import { missingCoordinators } from './coordinators.ts';
import { committedOffsets, type CommittedOffset } from './group-offsets.ts';
import { describeGroups, listAvailableGroups, type GroupDescription, type MemberDescription } from './groups.ts';
import { listOffsets } from './log-offsets.ts';
import { shareOffsets } from './share-groups.ts';

interface Progress extends TopicPartition {
  readonly committed: CommittedOffset | undefined;
  readonly member: MemberDescription | undefined;
}

export interface Lag extends Outcome {
  /** The high watermark; undefined with an error. */
  readonly end: number | undefined;
  /** Undefined without a committed offset or with an error. Never negative. */
  readonly lag: number | undefined;
}

export interface PartitionLag extends Progress, Lag {
  /** Without a committed offset, the records from where the member began, or all if that is unknown; otherwise 0. */
  readonly uncommitted: number;
  /** Whether the member may have begun at the end, so that none of `uncommitted` is for it. */
  readonly mayBeIdle: boolean;
}

export interface GroupLag extends GroupDescription {
  /** The partitions that have a committed offset or an error, or are assigned, sorted. */
  readonly partitions: readonly PartitionLag[];
  readonly total: TotalLag;
}

export interface TotalLag extends Pick<Lag, 'lag' | 'error'> {
  /** The known lags and the records of partitions without a committed offset; undefined if no limit is known. */
  readonly atMost: number | undefined;
  /** The sum over the partitions with a committed offset; undefined without any, and with an error. */
  readonly atLeast: number | undefined;
}

/** `lag` is undefined without any committed offset, and if that of a part is unknown: a sum without that part would look too good. */
export function totalLag(parts: readonly PartitionLag[], groupError?: Outcome['error']): TotalLag {
  const error = groupError ?? parts.find((part) => part.error !== undefined)?.error;
  const atMost = error ? undefined : parts.reduce((sum, { lag, uncommitted }) => sum + (lag ?? uncommitted), 0);
  const hasLag = error === undefined && parts.some(({ lag }) => lag !== undefined);
  const atLeast = hasLag ? parts.reduce((sum, { lag = 0 }) => sum + lag, 0) : undefined;
  return { lag: atLeast === atMost ? atMost : undefined, atLeast, atMost, error };
}

/** The error says that the list can lack groups. */
export interface AllGroupLags extends Outcome {
  readonly groups: readonly GroupLag[];
}

/** All groups, sorted by id. One that cannot be described has its error, and the type and state of the list. */
export async function allGroupLags(client: Client, endOffsetsMs?: number): Promise<AllGroupLags> {
  const [{ groups: listed, error }, gap] = await Promise.all([
    listAvailableGroups(client),
    missingCoordinators(client, 'group'),
  ]);
  const lags = await groupLags(
    client,
    listed.map(({ groupId }) => groupId),
    endOffsetsMs,
  );
  const groups = lags
    .map((group, index) => (group.error === undefined ? group : { ...group, ...listed[index] }))
    // Deleted since the list was made.
    .filter((group) => group.error?.code !== ErrorCode.GROUP_ID_NOT_FOUND);
  return { groups, error: gap ?? error };
}

/** A partition without a leader delays the lag of the others by at most this time, ms. */
const END_OFFSETS_MS = 5_000;

export async function groupLags(
  client: Client,
  groupIds: readonly string[],
  endOffsetsMs = END_OFFSETS_MS,
): Promise<GroupLag[]> {
  const [groups, offsets] = await Promise.all([describeGroups(client, groupIds), committedOffsets(client, groupIds)]);
  const shares = await Promise.all(
    groups.map(async ({ groupId, type }) => (type === 'share' ? shareOffsets(client, groupId).catch(asValue) : [])),
  );
  const starts = shares.map((each) => (isKafkaError(each) ? [] : each));
  const distinct = new Map<string, TopicPartition>();
  const unbegun = new Map<string, TopicPartition>();
  const progress = await mapInSlices(client.clock, groups.entries(), ([index, { members }]) => {
    const asCommitted = (starts[index] ?? []).map((each) => ({ ...each, leaderEpoch: -1, metadata: '' }));
    const ofGroup = progressOf(members, [...(offsets[index]?.offsets ?? []), ...asCommitted]);
    for (const [name, each] of ofGroup) {
      distinct.set(name, each);
      if (each.committed === undefined) unbegun.set(name, each);
    }
    return [...ofGroup.values()].sort(comparePartitions);
  });
  const options = { timeoutMs: Math.min(client.timeoutMs, endOffsetsMs) };
  const [lagOf, beginningOf] = await Promise.all([
    measureLag(client, [...distinct.values()], options),
    beginnings(client, [...unbegun.values()], options),
  ]);
  return mapInSlices(client.clock, groups.entries(), ([index, group]) => {
    const [share, startOf] = [shares[index], byPartition(starts[index] ?? [])];
    const partitions = (progress[index] ?? []).map((each) => {
      const measured = lagOf(each, each.committed?.offset);
      // A share group has finished some records after its start offset.
      const { lag = measured.lag, error = measured.error } = startOf(each) ?? {};
      const first = each.committed === undefined ? beginningOf(each, each.member) : undefined;
      const failure = error ?? first?.error;
      const uncommitted = first === undefined || failure ? 0 : Math.max(0, (measured.end ?? 0) - first.offset);
      const mayBeIdle = first !== undefined && (first.highest ?? Infinity) >= (measured.end ?? 0);
      return extended(each, { end: measured.end, lag, uncommitted, mayBeIdle, error: failure });
    });
    const error = group.error ?? (isKafkaError(share) ? share : offsets[index]?.error);
    const total = totalLag(partitions, error);
    // Consumers that end before their first commit leave no sign of what they had to read.
    const isUntraced = partitions.length === 0 && group.members.length === 0 && group.type !== 'share';
    return { ...group, partitions, total: isUntraced ? { ...total, atMost: undefined } : total, error };
  });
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

/** By the name of the partition. A negative offset is that of a share partition with an error, which must stay in the list. */
function progressOf(members: readonly MemberDescription[], offsets: readonly CommittedOffset[]): Map<string, Progress> {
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
      all.set(name, extended(each, { member, committed: all.get(name)?.committed }));
    }
  return all;
}
