/** The rules that name the cause of a lag. */
import { counted, groupBy } from '../../../base/index.ts';
import { partitionName, type PartitionOffset } from '../../partitions.ts';
import { firstUnreadOffset, type GroupLag, type PartitionLag } from '../lag.ts';
import { MIN_WATCH_MS, type LagWatch } from './lag-watch.ts';
import type { NextRecord } from './next-records.ts';
import { isRebalancing } from './rebalance-history.ts';

export interface LagCause {
  readonly kind:
    | 'no members'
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
  /** Names the open transaction that holds an offset of the group for this partition. */
  readonly holder: string | undefined;
  /** Set if the group waits at the first record of an open transaction. */
  readonly transaction: { readonly offset: number; readonly name: string } | undefined;
}

const LOOP_REBALANCES = 3;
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

/** A lag of only transaction markers or deleted records does not count. */
export const isBehind = ({ lag, uncommitted, next }: ExaminedPartition): boolean =>
  (lag ?? uncommitted) > 0 && next !== null;

/** Whether the group has no commit in the partition, and its member fetches at an end that is not 0. */
export const isPastUncommitted = ({ committed, uncommitted, end = 0 }: PartitionLag): boolean =>
  committed === undefined && uncommitted === 0 && end > 0;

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
  const waiting = behind.flatMap((each) => waitingCause(group, each, watch) ?? []);
  const explained = new Set(waiting.flatMap(({ record }) => (record === undefined ? [] : partitionName(record))));
  const hot = [...groupBy(partitions, ({ topic }) => topic).values()].flatMap(
    (all) => hotCause(all, explained, watch) ?? [],
  );
  return [
    ...(behind.length > 0 || partitions.length === 0 ? noMembers(group, watch).map(atOnly) : []),
    ...rebalanceLoop(watch).map(atOnly),
    ...waiting,
    ...hot,
    ...partitions.flatMap((each) => deletedRecords(group, each)),
    ...partitions.flatMap(beyondTheEnd),
  ];
}

function noMembers({ members, error }: GroupLag, { hasOutsideCommits }: LagWatch): LagCause[] {
  if (members.length > 0 || hasOutsideCommits || error !== undefined) return [];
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

function waitingCause(group: GroupLag, each: ExaminedPartition, watch: LagWatch): LagCause | undefined {
  const { topic, partition, transaction, member, committed } = each;
  if (transaction !== undefined) {
    const { name, offset } = transaction;
    const text = `${name} is open in ${partitionName(each)} from offset ${offset}. Consumers with read_committed wait there until it ends.`;
    return { kind: 'open transaction', text, record: { topic, partition, offset } };
  }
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
  const record = nextPlace(each);
  const text =
    `${member.clientId || member.memberId} on ${member.clientHost.replace(/^\//, '')} has committed nothing in ${partitionName(each)} ` +
    `for at least ${durationText(standsMs)}${repeats ? `, and fetches offset ${each.repeated} again and again` : ''}. It may be stuck on the record at offset ${record.offset}, or on a later one of the same poll.`;
  return { kind: committed === undefined ? 'no commit' : 'stuck', text, record };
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
