import { counted } from '../../../base/index.ts';
import type { Client } from '../../client.ts';
import { asValue, isKafkaError } from '../../kafka-error.ts';
import { byPartition, partitionName, type PartitionOffset, type TopicPartition } from '../../partitions.ts';
import type { GroupLag } from '../lag.ts';
import { listOffsets, type Isolation } from '../log-offsets.ts';
import { describeProducers, listTransactions } from '../transactions.ts';
import { causesOf, durationText, type ExaminedPartition, type LagCause } from './lag-causes.ts';
import { MIN_WATCH_MS, type LagWatch } from './lag-watch.ts';
import { nextRecords } from './next-records.ts';

export interface LagDiagnosis {
  /** The age of the oldest record that the group has not committed; null if one is unknown. */
  readonly behindMs: number | null;
  readonly trend: 'caught up' | 'keeping up' | 'catching up' | 'steady' | 'falling behind' | 'standing' | 'unknown';
  /** Only while it is catching up. */
  readonly doneInMs: number | null;
  /** The three above as sentences. */
  readonly summary: string;
  readonly causes: readonly LagCause[];
  /** What could not be examined, as sentences. */
  readonly unchecked: readonly string[];
  readonly partitions: readonly (TopicPartition & { readonly behindMs: number | null })[];
}

/** Limit of the partitions whose next record is read: those with the most lag. */
const MAX_READ = 500;
const OFFSETS_MS = 2_000;
/** Rates that differ by less than this share count as equal. */
const STEADY_SHARE = 0.1;

/** Says how far a group is behind, whether it is catching up, and why not. @param watch has got `group` */
export async function diagnoseLag(client: Client, group: GroupLag, watch: LagWatch): Promise<LagDiagnosis> {
  const unchecked: string[] = [];
  const examined = await examine(client, group, unchecked);
  const nowMs = client.clock.now();
  const partitions = examined.map(({ topic, partition, lag, next }) => {
    if (lag === 0 || next === null) return { topic, partition, behindMs: 0 };
    const isKnown = next !== undefined && next.timestampMs >= 0;
    return { topic, partition, behindMs: isKnown ? Math.max(0, nowMs - next.timestampMs) : null };
  });
  // The group has not begun these, and its auto.offset.reset decides whether their records count.
  const isUnread = ({ committed, error, start, end }: ExaminedPartition): boolean =>
    committed === undefined && error === undefined && start !== end;
  const unread = examined.filter(isUnread).length;
  if (unread > 0)
    unchecked.push(`The lag leaves out ${counted(unread, 'partition')} with records but no committed offset.`);
  const times = partitions.filter((_, at) => examined[at]?.committed !== undefined).map(({ behindMs }) => behindMs);
  const { lag } = group.total;
  const behindMs =
    lag === undefined || times.includes(null) ? null : times.reduce<number>((most, ms) => Math.max(most, ms ?? 0), 0);
  const isDone = lag !== undefined && examined.every(({ lag = 0, next }) => lag === 0 || next === null);
  const causes = causesOf(group, examined, watch);
  const isReliable = unread === 0 && !causes.some(({ kind }) => kind === 'beyond the end');
  const course = isDone && isReliable ? CAUGHT_UP : courseOf(isDone ? undefined : lag, behindMs, watch);
  const age = behindMs === null || isDone ? [] : [`The oldest unread record is ${durationText(behindMs)} old.`];
  const { trend, doneInMs = null, text } = course;
  return { behindMs, trend, doneInMs, summary: [...age, text].join(' '), causes, unchecked, partitions };
}

interface Course extends Pick<LagDiagnosis, 'trend'> {
  readonly doneInMs?: number;
  readonly text: string;
}

const CAUGHT_UP: Course = { trend: 'caught up', text: 'The group has read all records.' };

function courseOf(lag: number | undefined, behindMs: number | null, { rates }: LagWatch): Course {
  if (lag === undefined) return { trend: 'unknown', text: 'The lag is unknown.' };
  if (rates === undefined)
    return {
      trend: 'unknown',
      text: `Whether the group is catching up shows after ${durationText(MIN_WATCH_MS)} of watching.`,
    };
  const { produced, consumed } = rates;
  const perSecond = (rate: number): number => Number(rate.toPrecision(rate < 1 ? 1 : 3));
  const figures = `it commits ${perSecond(consumed)} records per second, and ${perSecond(produced)} arrive`;
  if (consumed > 0 && behindMs !== null && behindMs < MIN_WATCH_MS)
    return { trend: 'keeping up', text: `The group is keeping up: ${figures}.` };
  if (consumed === 0 && produced === 0)
    return { trend: 'standing', text: 'The group commits nothing, and no records arrive.' };
  if (Math.abs(consumed - produced) <= STEADY_SHARE * produced)
    return { trend: 'steady', text: `The lag stays about the same: ${figures}.` };
  if (consumed < produced) return { trend: 'falling behind', text: `The group is falling behind: ${figures}.` };
  const doneInMs = Math.round((lag / (consumed - produced)) * 1000);
  return {
    trend: 'catching up',
    doneInMs,
    text: `The group is catching up, and will be done in about ${durationText(doneInMs)}: ${figures}.`,
  };
}

async function examine(client: Client, { partitions }: GroupLag, unchecked: string[]): Promise<ExaminedPartition[]> {
  const measured = partitions.filter(({ end }) => end !== undefined);
  const errors = new Set(partitions.flatMap(({ error }) => error?.message ?? []).slice(0, 1));
  const list = async (at: 'earliest' | 'latest', isolation?: Isolation) => {
    const listed = await listOffsets(client, measured, at, { isolation, timeoutMs: OFFSETS_MS });
    for (const message of listed.flatMap(({ error }) => error?.message ?? []).slice(0, 1)) errors.add(message);
    return byPartition(listed.filter(({ error }) => error === undefined));
  };
  const [startOf, stableEndOf] = await Promise.all([list('earliest'), list('latest', 'read_committed')]);
  const lagging = measured
    .filter((each) => (each.lag ?? 0) > 0 && startOf(each) !== undefined)
    .sort((one, other) => (other.lag ?? 0) - (one.lag ?? 0))
    .map(({ topic, partition, committed, end = 0 }) => {
      const offset = Math.max(committed?.offset ?? 0, startOf({ topic, partition })?.offset ?? 0);
      return { topic, partition, offset, end };
    });
  if (lagging.length > MAX_READ)
    unchecked.push(`Only the ${MAX_READ} partitions with the most lag have a lag as time.`);
  const { found, problems } = await nextRecords(client, lagging.slice(0, MAX_READ));
  for (const message of errors) unchecked.push(`Some partitions were not examined: ${message}.`);
  for (const message of problems.slice(0, 1)) unchecked.push(`The lag as time is unknown: ${message}.`);
  const blocked = lagging.flatMap((each) => {
    const stableEnd = stableEndOf(each)?.offset ?? Infinity;
    // A group with an offset after the last stable one reads uncommitted records.
    const waits = each.offset <= stableEnd && stableEnd <= (found.get(partitionName(each))?.offset ?? each.offset);
    return waits && stableEnd < each.end ? [{ ...each, offset: stableEnd }] : [];
  });
  const transactionOf = byPartition(await named(client, blocked));
  return partitions.map((each) => ({
    ...each,
    start: startOf(each)?.offset,
    next: found.get(partitionName(each)),
    transaction: transactionOf(each),
  }));
}

/** Names the transactions that begin at these offsets. */
async function named(
  client: Client,
  firsts: readonly PartitionOffset[],
): Promise<(PartitionOffset & { readonly name: string })[]> {
  if (firsts.length === 0) return [];
  const producerIds = (await describeProducers(client, firsts)).map(
    ({ producers }, at) => producers.find((each) => each.currentTxnStartOffset === firsts[at]?.offset)?.producerId,
  );
  const producerIdFilters = [...new Set(producerIds.flatMap((id) => id ?? []))];
  const listed =
    producerIdFilters.length === 0 ? [] : await listTransactions(client, { producerIdFilters }).catch(asValue);
  return firsts.map((each, at) => {
    const producerId = producerIds[at];
    const id = isKafkaError(listed)
      ? undefined
      : listed.find((known) => known.producerId === producerId)?.transactionalId;
    const unnamed = producerId === undefined ? 'A transaction' : `A transaction of the producer ${producerId}`;
    return { ...each, name: id === undefined ? unnamed : `The transaction ${id}` };
  });
}
