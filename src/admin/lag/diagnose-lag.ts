import { counted, mapInSlices } from '../../base/index.ts';
import {
  asValue,
  byPartition,
  isKafkaError,
  listOffsets,
  offsetsInTransactions,
  partitionName,
  type Client,
  type TopicPartition,
} from '../../client/index.ts';
import { firstUnreadOffset, isInDoubt, isNotBegun, unreadRange, type GroupLag, type PartitionLag } from './lag.ts';
import { recordsText, sumOfCounts } from '../counting/record-counter.ts';
import { offsetHolder, transactionsAt } from '../transactions/transaction-names.ts';
import {
  causesOf,
  durationText,
  isBehind,
  LATEST_SKIPS,
  stuckMsOf,
  type ExaminedPartition,
  type LagCause,
} from './lag-causes.ts';
import type { LagWatch } from './lag-watch.ts';
import { nextRecords } from './next-records.ts';
import { recall } from './recall.ts';
import { verdictOf, type Verdict } from './verdict.ts';

export type LagDiagnosis = Verdict & {
  /** The age of the oldest record after a committed offset; null if one is unknown. */
  readonly behindMs: number | null;
  readonly causes: readonly LagCause[];
  /** What could not be examined, as sentences. */
  readonly unchecked: readonly string[];
  readonly partitions: readonly (TopicPartition & { readonly behindMs: number | null })[];
};

/** Limit of the partitions whose next record is read: those with the most lag. */
const MAX_READ = 500;
const OFFSETS_MS = 2_000;
const READ_MS = 3_000;
/** For a group without members, a list reads only where at most this many offsets wait, because they can all be transaction markers. */
const MAX_MARKERS = 100;

/**
 * Says how far a group is behind, whether it is catching up, and why not.
 * @param watch has got `group`
 * @param hidesTopics whether ACLs can hide topics from the user, and with them the group's offsets there
 */
export async function diagnoseLag(
  client: Client,
  group: GroupLag,
  watch: LagWatch,
  hidesTopics = false,
): Promise<LagDiagnosis> {
  const measured = group.partitions.filter(({ end }) => end !== undefined);
  const bounds = await boundsOf(client, measured, OFFSETS_MS);
  const errors = new Set([group.partitions.find(({ error }) => error)?.error?.message ?? [], bounds.errors].flat());
  const unchecked = [...errors].map((message) => `Some partitions were not examined: ${message}.`);
  const lagging = measured
    .filter((each) => (each.lag ?? each.uncommitted) > 0)
    .sort((one, other) => (other.lag ?? other.uncommitted) - (one.lag ?? one.uncommitted));
  if (lagging.length > MAX_READ)
    unchecked.push(`Only the ${MAX_READ} partitions with the most lag have a lag as time.`);
  const problems = await readNext(client, lagging.slice(0, MAX_READ), bounds, watch, READ_MS);
  for (const message of problems.slice(0, 1)) unchecked.push(`The lag as time is unknown: ${message}.`);
  await recall(client, group, examine(group, bounds, watch, []), watch);
  const held = await heldOffsets(client, group, watch);
  const unnamed = examine(group, bounds, watch, held);
  const firsts = unnamed.flatMap(({ topic, partition, transaction }) =>
    transaction === undefined ? [] : [{ topic, partition, offset: transaction.offset }],
  );
  const transactionOf = byPartition(await transactionsAt(client, firsts));
  const holder = held.length === 0 ? undefined : await offsetHolder(client, group.groupId);
  const examined = unnamed.map((each) => ({
    ...each,
    transaction: transactionOf(each),
    holder: each.holder && holder,
  }));
  const partitions = examined.map((each) => {
    const { topic, partition, lag, next, ageMs } = each;
    if (lag === 0 || next === null) return { topic, partition, behindMs: 0 };
    return { topic, partition, behindMs: isInDoubt(each) || ageMs === undefined ? null : Math.max(0, ageMs) };
  });
  const times = partitions.filter((_, at) => !isInDoubt(examined[at] as PartitionLag)).map(({ behindMs }) => behindMs);
  const isKnown = group.total.atLeast !== undefined && !times.includes(null);
  const behindMs = isKnown ? times.reduce<number>((most, ms) => Math.max(most, ms ?? 0), 0) : null;
  const causes = causesOf(group, examined, watch);
  const verdict = verdictOf(group, examined, causes, watch, hidesTopics);
  const hasAge = behindMs !== null && group.total.lag !== undefined && examined.some(isBehind);
  const age = hasAge ? [`The oldest unread record is ${durationText(behindMs)} old.`] : [];
  const summary = [...age, ...unreadTexts(group, examined), verdict.summary].join(' ');
  return { ...verdict, behindMs, summary, causes, unchecked, partitions };
}

/**
 * The verdicts of `diagnoseLag` by group id, with few requests.
 * @param watchOf its watches have got the groups
 * @param timeoutMs the limit of the requests for offsets, and of all reads
 */
export async function judgeGroups(
  client: Client,
  groups: readonly GroupLag[],
  watchOf: (group: GroupLag) => LagWatch,
  { hidesTopics = false, timeoutMs = READ_MS } = {},
): Promise<Map<string, Verdict>> {
  const distinct = new Map<string, TopicPartition>();
  const waiting = await mapInSlices(client.clock, groups, (group) => {
    const lagging = group.partitions.filter((each) => (each.lag ?? each.uncommitted) > 0);
    for (const each of lagging) distinct.set(partitionName(each), each);
    return { group, lagging, watch: watchOf(group) };
  });
  const bounds = await boundsOf(client, [...distinct.values()], timeoutMs);
  const deadline = client.deadline(timeoutMs);
  let unread = MAX_READ;
  for (const { group, lagging, watch } of waiting) {
    if (deadline.leftMs === 0) break;
    const doubtful = lagging.filter(
      (each) =>
        (watch.standsForMs(each) > 0 || watch.paceOf(each) === undefined) &&
        watch.readingOf(each) === undefined &&
        ((bounds.stableEndOf(each) ?? Infinity) - firstUnreadOffset(each) <= MAX_MARKERS ||
          ((group.members.length > 0 || each.silent !== undefined) && unread-- > 0)),
    );
    if (doubtful.length > 0) await readNext(client, doubtful, bounds, watch, deadline.leftMs);
  }
  const held = await Promise.all(
    waiting.map(async ({ group, lagging, watch }) => {
      if (lagging.length > 0 && group.members.length > 0)
        await recall(client, group, examine(group, bounds, watch, []), watch);
      return heldOffsets(client, group, watch);
    }),
  );
  return new Map(
    await mapInSlices(client.clock, waiting.entries(), ([at, { group, watch }]) => {
      const examined = examine(group, bounds, watch, held[at] ?? []);
      return [group.groupId, verdictOf(group, examined, causesOf(group, examined, watch), watch, hidesTopics)] as const;
    }),
  );
}

/** Sentences about the records that a lag of committed partitions does not show. */
function unreadTexts({ type }: GroupLag, partitions: readonly ExaminedPartition[]): string[] {
  const skips = type === 'share' ? '' : ` ${LATEST_SKIPS}`;
  const about = (some: readonly ExaminedPartition[], text: (place: string, records: string) => string): string[] => {
    if (some[0] === undefined) return [];
    const place = some.length === 1 ? partitionName(some[0]) : counted(some.length, 'partition');
    return [text(place, recordsText({ ...sumOfCounts(some.map(({ unread }) => unread)), aborted: 0 }))];
  };
  const uncommitted = partitions.filter((each) => isInDoubt(each) && isBehind(each));
  const { aborted } = sumOfCounts(partitions.map(({ unread }) => unread));
  return [
    ...about(
      partitions.filter(isNotBegun),
      (place, records) => `The group has not begun ${place}, with ${records}.${skips}`,
    ),
    ...about(uncommitted, (place, records) => `Nothing is committed in ${place}, with ${records}.`),
    ...(aborted > 0 ? [`A consumer with read_uncommitted also gets ${counted(aborted, 'aborted record')}.`] : []),
  ];
}

interface Bounds {
  readonly stableEndOf: (partition: TopicPartition) => number | undefined;
  readonly errors: readonly string[];
}

async function boundsOf(client: Client, partitions: readonly TopicPartition[], timeoutMs: number): Promise<Bounds> {
  const listed = await listOffsets(client, partitions, 'latest', { isolation: 'read_committed', timeoutMs });
  const listedOf = byPartition(listed.filter(({ error }) => error === undefined));
  const errors = listed.flatMap(({ error }) => error?.message ?? []).slice(0, 1);
  return { stableEndOf: (partition) => listedOf(partition)?.offset, errors };
}

/** Notes the next record of each partition in the watch. Resolves to the reasons why some are missing. */
async function readNext(
  client: Client,
  partitions: readonly PartitionLag[],
  { stableEndOf }: Bounds,
  watch: LagWatch,
  timeoutMs: number,
): Promise<string[]> {
  const deadline = client.deadline(timeoutMs);
  const { found, problems } = await nextRecords(client, partitions.map(unreadRange), stableEndOf, deadline);
  // A list repeats a read that was late, but none that was refused: brokers log each denial.
  for (const each of partitions)
    if (found.has(partitionName(each)) || deadline.leftMs > 0) watch.noteReading(each, found.get(partitionName(each)));
  return problems;
}

/** Asks only about partitions without progress whose group has members, because a healthy transaction holds offsets too. */
async function heldOffsets(client: Client, group: GroupLag, watch: LagWatch): Promise<TopicPartition[]> {
  const standing = group.partitions.filter(
    (each) =>
      each.member !== undefined && (each.lag ?? each.uncommitted) > 0 && watch.standsForMs(each) >= stuckMsOf(group),
  );
  const held = await offsetsInTransactions(client, group, standing).catch(asValue);
  return isKafkaError(held) ? [] : held;
}

function examine(
  { partitions, atMs }: GroupLag,
  bounds: Bounds,
  watch: LagWatch,
  held: readonly TopicPartition[],
): ExaminedPartition[] {
  const heldOf = byPartition(held);
  return partitions.map((each) => {
    const [offset, stableEnd = Infinity, end] = [firstUnreadOffset(each), bounds.stableEndOf(each), each.end];
    const next = end !== undefined && (offset >= end || hasNoRecords(each)) ? null : watch.readingOf(each)?.next;
    // A group with an offset after the last stable one reads uncommitted records.
    const waits = offset <= stableEnd && stableEnd <= (next?.offset ?? offset) && stableEnd < (end ?? 0);
    if (waits) watch.noteBlocked(each);
    const transaction = waits ? { offset: stableEnd, name: 'A transaction' } : undefined;
    const ageMs = next && next.timestampMs >= 0 ? atMs - next.timestampMs : undefined;
    return { ...each, next, ageMs, transaction, holder: heldOf(each) && 'An open transaction' };
  });
}

/** Aborted records do not count, because some consumers with `read_committed`, such as kafkajs, never commit past them. */
const hasNoRecords = ({ unread, error }: PartitionLag): boolean => error === undefined && unread.records === 0;
