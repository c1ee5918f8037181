/** The rules that name the cause of a lag. */
import { counted, listed } from '../../base/index.ts';
import { partitionName, type Departure, type PartitionOffset } from '../../client/index.ts';
import type { MemberClient } from './beginnings.ts';
import { firstUnreadOffset, type GroupLag, type PartitionLag } from './lag.ts';
import { MAX_POLL_INTERVAL_MS } from './commit-rhythm.ts';
import { MIN_WATCH_MS, type LagWatch } from './lag-watch.ts';
import type { NextRecord } from './next-records.ts';
import { isRebalancing } from './rebalance-history.ts';

export interface LagCause {
  readonly kind:
    | 'no members'
    | 'timed out'
    | 'rebalance loop'
    | 'open transaction'
    | 'stuck'
    | 'no commit'
    | 'unassigned'
    | 'hot partition'
    | 'deleted records'
    | 'beyond the end';
  /** Whole sentences. */
  readonly text: string;
  /** The record at which the group waits. */
  readonly record?: PartitionOffset;
}

export interface ExaminedPartition extends PartitionLag {
  /** The first record that the group has not committed; undefined if that is unknown. */
  readonly next: NextRecord | undefined;
  /** That of `next` by its timestamp, which is negative if the producer's clock is ahead. */
  readonly ageMs: number | undefined;
  /** Names the open transaction that holds an offset of the group for this partition. */
  readonly holder: string | undefined;
  /** Set if the group waits at the first record of an open transaction. */
  readonly transaction: { readonly offset: number; readonly name: string } | undefined;
}

const LOOP_REBALANCES = 3;
/** The least time after the end of a member in which its restart is expected, ms. A killed one takes 45 s to end. */
const RESTART_MS = 60_000;
/** Longer than the default `session.timeout.ms`, after which a dead member no longer holds up a rebalance. */
const LONG_REBALANCE_MS = 50_000;
/** A hot partition has this share of its topic's lag, and this many records of lag. */
const HOT_LAG_SHARE = 0.8;
const HOT_MIN_LAG = 100;
/** It gets this multiple of the average of the other partitions. */
const HOT_FACTOR = 3;

export function durationText(ms: number): string {
  const units = [
    [86_400_000, 'd'],
    [3_600_000, 'h'],
    [60_000, 'min'],
  ] as const;
  const [size, unit] = units.find(([size]) => ms >= size) ?? [1_000, 's'];
  return `${Number((ms / size).toFixed(ms / size < 10 ? 1 : 0))} ${unit}`;
}

/** Two default intervals between commits: 30 s in Kafka Streams, 60 s in the sinks of Kafka Connect. */
export const stuckMsOf = ({ type, groupId, assignor }: GroupLag): number =>
  groupId.startsWith('connect-') ? 120_000 : type === 'streams' || assignor === 'stream' ? 60_000 : MIN_WATCH_MS;

/** The time without a commit after which a partition is stuck. */
const patienceMsOf = (group: GroupLag, partition: PartitionLag, watch: LagWatch): number =>
  Math.max(stuckMsOf(group), watch.rhythm.patienceMs(watch.workOf(partition)));

/** A lag of only transaction markers, aborted or deleted records does not count. */
export const isBehind = ({ lag, uncommitted, next }: ExaminedPartition): boolean =>
  (lag ?? uncommitted) > 0 && next !== null;

/** Whether the group has no commit in the partition, and its member fetches at an end that is not 0. */
export const isPastUncommitted = ({ committed, uncommitted, end = 0 }: PartitionLag): boolean =>
  committed === undefined && uncommitted === 0 && end > 0;

/** Whether the next record is newer than the time that the group may take for a commit. */
export const isRecent = (group: GroupLag, { ageMs = Infinity }: ExaminedPartition): boolean =>
  Math.abs(ageMs) < stuckMsOf(group);

const nameOf = ({ memberId, clientId, clientHost }: MemberClient & { readonly memberId: string }): string =>
  `${clientId || memberId} on ${clientHost.replace(/^\//, '')}`;

const departureText = (each: Departure): string =>
  `${nameOf(each)} ${each.hasTimedOut ? 'timed out' : 'left the group'} ${durationText(each.agoMs)} ago`;

/** Whether another restart can follow the last departure. Supervisors double their pauses. */
function isRestarting({ departures: [last, before] }: GroupLag): boolean {
  return last !== undefined && last.agoMs < RESTART_MS + 2 * ((before ?? last).agoMs - last.agoMs);
}

const nextPlace = (each: ExaminedPartition): PartitionOffset => ({
  topic: each.topic,
  partition: each.partition,
  offset: each.next?.offset ?? firstUnreadOffset(each),
});

export function causesOf(group: GroupLag, partitions: readonly ExaminedPartition[], watch: LagWatch): LagCause[] {
  const behind = partitions.filter(isBehind);
  // Nothing shows in which of several partitions a consumer crashes.
  const only = behind.length === 1 ? behind[0] : undefined;
  const atOnly = (cause: LagCause): LagCause => (only === undefined ? cause : { ...cause, record: nextPlace(only) });
  const ofPartitions = behind.flatMap((each) => waitingCause(group, each, watch) ?? []);
  const explained = new Set(ofPartitions.flatMap(({ record }) => (record === undefined ? [] : partitionName(record))));
  const waiting = [...Map.groupBy(ofPartitions, (each) => each.memberId ?? each).values()].map(joinedCause);
  const hot = [...Map.groupBy(partitions, ({ topic }) => topic).values()].flatMap(
    (all) => hotCause(all, explained, watch) ?? [],
  );
  return [
    ...(partitions.length === 0 ? endsUncommitted(group) : []),
    ...(behind.length > 0 || partitions.length === 0 ? noMembers(group, waiting, watch).map(atOnly) : []),
    ...timedOut(group),
    ...rebalanceLoop(watch).map(atOnly),
    ...waiting,
    ...hot,
    ...partitions.flatMap((each) => deletedRecords(group, each)),
    ...partitions.flatMap(beyondTheEnd),
  ];
}

/** A cause in one partition. */
interface WaitingCause extends LagCause {
  /** Set if this member or former member is stuck. */
  readonly memberId?: string;
  /** What was seen of it, as a sentence without its end. */
  readonly finding?: string;
  /** Whether it has fetched the record again and again. */
  readonly repeats?: boolean;
}

const MAX_NAMED = 5;

/**
 * A member that hangs on one record makes no progress in any of its partitions. Unless it fetches one offset repeatedly, it is unknown which
 * partition has the record.
 */
function joinedCause(all: readonly WaitingCause[]): LagCause {
  const repeated = all.filter(({ repeats }) => repeats);
  const candidates = repeated.length > 0 ? repeated : all;
  const { kind, text, finding, record } = candidates[0] as WaitingCause;
  if (candidates.length === 1) return { kind, text, ...(record && { record }) };
  const places = candidates.flatMap((each) =>
    each.record ? `${partitionName(each.record)} at offset ${each.record.offset}` : [],
  );
  return {
    kind: candidates.some((each) => each.kind === 'stuck') ? 'stuck' : kind,
    text: `${finding}. It stands in ${listed(places, MAX_NAMED)}. One record can hold up all of these, and only the consumer's log tells which.`,
  };
}

const isStuck = ({ kind }: LagCause): boolean => kind === 'stuck' || kind === 'no commit';

/** While a group without offsets has no members, it has no partitions whose leaders could give more facts. */
function endsUncommitted(group: GroupLag): LagCause[] {
  const [last, before] = group.departures;
  const isRepeated = last !== undefined && before !== undefined && before.agoMs - last.agoMs >= MIN_WATCH_MS;
  if (!isRepeated || group.protocolType !== 'consumer' || !isRestarting(group)) return [];
  return [{ kind: 'no commit', text: `Members end again and again before a first commit: ${departureText(last)}.` }];
}

function timedOut({ departures, members }: GroupLag): LagCause[] {
  const last = departures.find(
    ({ hasTimedOut, agoMs }, at) => hasTimedOut && (agoMs < 2 * RESTART_MS || at + members.length === 0),
  );
  if (last === undefined) return [];
  const text = `${departureText(last)}, as member ${last.memberId}. It was killed, lost its connection, or took too long for a record.`;
  return [{ kind: 'timed out', text }];
}

function noMembers({ members, error }: GroupLag, waiting: readonly LagCause[], watch: LagWatch): LagCause[] {
  if (members.length > 0 || watch.hasOutsideCommits || error !== undefined || waiting.some(isStuck)) return [];
  return [{ kind: 'no members', text: 'The group has no members. Start its consumers, or see why they have ended.' }];
}

function rebalanceLoop({ rebalances, watchedMs, rebalancingMs }: LagWatch): LagCause[] {
  const advice = 'Members may crash, or need longer than max.poll.interval.ms for their records.';
  const finding =
    rebalances >= LOOP_REBALANCES
      ? `The group has rebalanced at least ${counted(rebalances, 'time')} in ${durationText(watchedMs)}.`
      : rebalancingMs >= LONG_REBALANCE_MS && `The group has been rebalancing for ${durationText(rebalancingMs)}.`;
  return finding === false ? [] : [{ kind: 'rebalance loop', text: `${finding} ${advice}` }];
}

function waitingCause(group: GroupLag, each: ExaminedPartition, watch: LagWatch): WaitingCause | undefined {
  const { topic, partition, transaction, member, committed } = each;
  if (transaction !== undefined) {
    const { name, offset } = transaction;
    const text = `${name} is open in ${partitionName(each)} from offset ${offset}. Consumers with read_committed wait there until it ends.`;
    return { kind: 'open transaction', text, record: { topic, partition, offset } };
  }
  const record = nextPlace(each);
  const stuck = (memberId: string, finding: string, repeats = false): WaitingCause => ({
    memberId,
    finding,
    repeats,
    kind: committed === undefined ? 'no commit' : 'stuck',
    text: `${finding}. It may be stuck on the record at offset ${record.offset}, or on a later one of the same poll.`,
    record,
  });
  const ofFormer = isRecent(group, each) || watch.hasOutsideCommits ? undefined : formerMemberFinding(group, each);
  if (ofFormer !== undefined) return stuck('former member', ofFormer);
  const standsMs = Math.min(watch.standsForMs(each), watch.freeForMs(each));
  if (standsMs < stuckMsOf(group)) return undefined;
  if (each.holder !== undefined) {
    const text = `${each.holder} holds an offset of the group for ${partitionName(each)}. It counts only when that transaction commits, and new members wait until it ends.`;
    return { kind: 'open transaction', text };
  }
  if (member === undefined) {
    const text = `No member is assigned to ${partitionName(each)}. If the group no longer reads ${topic}, delete its offsets there.`;
    return isRebalancing(group.state) ? undefined : { kind: 'unassigned', text };
  }
  const repeats = each.repeated !== undefined && each.repeated >= firstUnreadOffset(each);
  const isOverdue =
    !each.mayBeIdle && Math.min(standsMs, watch.unoccupiedForMs(each)) >= patienceMsOf(group, each, watch);
  if (!repeats && !isOverdue) return undefined;
  return stuck(
    member.memberId,
    `${nameOf(member)} has committed nothing in ${partitionName(each)} ` +
      `for at least ${durationText(standsMs)}${repeats ? `, and fetches offset ${each.repeated} again and again` : ''}`,
    repeats,
  );
}

/** A consumer that crashes or hangs is outside its group for much of the time. */
function formerMemberFinding(group: GroupLag, each: ExaminedPartition): string | undefined {
  const { crashed, silent, ageMs = 0 } = each;
  if (crashed !== undefined && isRestarting(group))
    return `${departureText(crashed)}, and has fetched offset ${firstUnreadOffset(each)} of ${partitionName(each)} again and again without a commit`;
  // Java and librdkafka leave by themselves after max.poll.interval.ms. The next record can be newer than their last poll.
  const hangs = silent !== undefined && (silent.hasTimedOut || ageMs - silent.agoMs >= MAX_POLL_INTERVAL_MS / 2);
  if (!hangs || group.members.length > 0) return undefined;
  return `${departureText(silent)}. It is still connected, but no longer fetches from ${partitionName(each)}`;
}

const sum = (values: readonly number[]): number => values.reduce((all, value) => all + value, 0);
const percent = (share: number): string => `${Math.floor(share * 100)} %`;

/** @param all the partitions of one topic */
function hotCause(
  all: readonly ExaminedPartition[],
  explained: ReadonlySet<string>,
  watch: LagWatch,
): LagCause | undefined {
  const hot = all.reduce((one, other) => ((other.lag ?? 0) > (one.lag ?? 0) ? other : one));
  const { lag = 0 } = hot;
  const lagShare = lag / sum(all.map((each) => each.lag ?? 0));
  const isMeasured = all.every(({ error }) => error === undefined);
  if (
    all.length < 2 ||
    !isMeasured ||
    lag < HOT_MIN_LAG ||
    lagShare < HOT_LAG_SHARE ||
    explained.has(partitionName(hot))
  )
    return undefined;
  const hasTraffic = sum(all.map((each) => watch.producedTo(each))) >= HOT_MIN_LAG;
  const recordsOf = (each: ExaminedPartition): number =>
    hasTraffic ? watch.producedTo(each) : (each.end ?? 0) - (each.start ?? 0);
  const records = sum(all.map(recordsOf));
  if (recordsOf(hot) <= (HOT_FACTOR * (records - recordsOf(hot))) / (all.length - 1)) return undefined;
  const text =
    `${partitionName(hot)} has ${percent(lagShare)} of the lag of its topic, and gets ${percent(recordsOf(hot) / records)} of its records. ` +
    'A few keys may have most of the traffic.';
  return { kind: 'hot partition', text };
}

/** For records that a group has no valid offset for. */
export const LATEST_SKIPS =
  "Consumers with auto.offset.reset=latest, the default of most clients, skip these records unless the group's offset is reset first.";

function deletedRecords({ type }: GroupLag, { start = 0, committed, unread, ...each }: ExaminedPartition): LagCause[] {
  if (committed === undefined || committed.offset >= start) return [];
  const rest = type !== 'share' && unread.records > 0 ? ` Later records remain. ${LATEST_SKIPS}` : '';
  const text = `${partitionName(each)} starts at offset ${start}, so ${counted(start - committed.offset, 'offset')} that the group has not read are deleted.${rest}`;
  return [{ kind: 'deleted records', text }];
}

function beyondTheEnd({ end = Infinity, committed, ...each }: ExaminedPartition): LagCause[] {
  if (committed === undefined || committed.offset <= end) return [];
  const text =
    `${partitionName(each)} ends at offset ${end}, but the group has committed ${committed.offset}, so it can skip new records. ` +
    'The log may have lost its end. Reset the offset.';
  return [{ kind: 'beyond the end', text }];
}
