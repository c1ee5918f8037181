import { extended, mapInSlices } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { CallOptions, Client } from '../client.ts';
import { asValue, isKafkaError, type Outcome } from '../kafka-error.ts';
import { byPartition, comparePartitions, partitionName, type TopicPartition } from '../partitions.ts';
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

export interface PartitionLag extends Progress, Lag {}

export interface GroupLag extends GroupDescription {
  /** The partitions that have a committed offset or an error, or are assigned, sorted. */
  readonly partitions: readonly PartitionLag[];
  readonly total: TotalLag;
}

/** `lag` is undefined without any committed offset, and with the error of a part: a sum without that part would look too good. */
export type TotalLag = Pick<Lag, 'lag' | 'error'>;

/** Adds up the lags of partitions, or other totals. */
export function totalLag(parts: readonly TotalLag[]): TotalLag {
  const error = parts.find((part) => part.error !== undefined)?.error;
  const isKnown = error === undefined && parts.some(({ lag }) => lag !== undefined);
  return { lag: isKnown ? parts.reduce((sum, { lag = 0 }) => sum + lag, 0) : undefined, error };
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
  const progress = await mapInSlices(client.clock, groups.entries(), ([index, { members }]) => {
    const asCommitted = (starts[index] ?? []).map((each) => ({ ...each, leaderEpoch: -1, metadata: '' }));
    const ofGroup = progressOf(members, [...(offsets[index]?.offsets ?? []), ...asCommitted]);
    for (const [name, each] of ofGroup) distinct.set(name, each);
    return [...ofGroup.values()].sort(comparePartitions);
  });
  const lagOf = await measureLag(client, [...distinct.values()], {
    timeoutMs: Math.min(client.timeoutMs, endOffsetsMs),
  });
  return mapInSlices(client.clock, groups.entries(), ([index, group]) => {
    const [share, startOf] = [shares[index], byPartition(starts[index] ?? [])];
    const partitions = (progress[index] ?? []).map((each) => {
      const measured = lagOf(each, each.committed?.offset);
      // A share group has finished some records after its start offset.
      const { lag = measured.lag, error = measured.error } = startOf(each) ?? {};
      return extended(each, { end: measured.end, lag, error });
    });
    const error = group.error ?? (isKafkaError(share) ? share : offsets[index]?.error);
    return { ...group, partitions, total: totalLag([{ lag: undefined, error }, ...partitions]), error };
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
