import {
  allSucceeded,
  describeGroups,
  partitionsOf,
  type Client,
  type GroupDescription,
  type TopicPartition,
} from '../../../client/index.ts';
import {
  hiddenOffsetsWarning,
  planOffsetReset,
  resetObstacle,
  resetOffsets,
  type PlannedOffset,
  type ResetStrategy,
} from '../../../admin/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { misuse } from '../failures.ts';
import { onCodes } from '../java/exceptions.ts';
import { inNameOrder, inPartitionOrder } from '../java/order.ts';
import { table } from '../java/table.ts';
import { parseDateTime, parseDuration } from '../java/time.ts';
import type { Session } from '../session.ts';
import { topicsIn, type GroupOptions } from './flags.ts';
import { asConsumerGroup, selectedGroups } from './listing.ts';
import { csvLine, parseCsv, type GroupOffset } from './offsets-csv.ts';

const STRATEGY_FLAGS = [
  'to-earliest',
  'to-latest',
  'to-current',
  'to-offset',
  'shift-by',
  'to-datetime',
  'by-duration',
] as const;

/** `kafka-consumer-groups --reset-offsets` */
export async function resetSelectedGroups(client: Client, options: GroupOptions, session: Session): Promise<void> {
  const strategyOf = await strategiesIn(options, session);
  if (!options.has('dry-run', 'execute')) session.warn('WARN: This is a dry run. --execute commits the offsets.');
  const ids = inNameOrder(await selectedGroups(client, options, session), String);
  if (options.has('all-topics')) await warnOfHiddenOffsets(client, session);
  const plans: GroupOffset[][] = [];
  for (const group of (await describeGroups(client, ids)).map(asConsumerGroup)) {
    const { groupId } = group;
    const strategy = strategyOf(groupId);
    if (refusesActive(group, session)) continue;
    if (strategy === undefined) session.print(`\nError: No reset plan for group ${groupId} found.`);
    else {
      const scope = options.has('all-topics', 'from-file')
        ? undefined
        : await namedPartitions(client, options.values('topic'));
      const plan = await planFor(client, group, strategy, scope);
      reportFallbacks(plan, strategy, session);
      if (options.has('execute')) allSucceeded(await resetOffsets(client, group, plan));
      plans.push(plan.map((each) => ({ ...each, groupId })));
    }
  }
  printPlan(ids, plans.flat(), options, session);
}

export async function warnOfHiddenOffsets(client: Client, session: Session): Promise<void> {
  const warning = await hiddenOffsetsWarning(client);
  if (warning !== undefined) session.warn(`WARN: ${warning}`);
}

export function printPlan(
  ids: readonly string[],
  rows: readonly GroupOffset[],
  options: GroupOptions,
  session: Session,
): void {
  if (options.has('export'))
    session.printAll([...rows.map((row) => csvLine(row, onlyGroupIn(options) === undefined)), '']);
  else session.printAll(['', ...(ids.length === 0 ? [] : planLines(ids, rows))]);
}

const onlyGroupIn = (options: GroupOptions): string | undefined =>
  options.values('group').length === 1 ? options.value('group') : undefined;

/** Prints an error if the group has members, and returns whether it did. */
export function refusesActive(group: GroupDescription, session: Session): boolean {
  const { groupId, state, error } = group;
  if (error !== undefined && error.code !== ErrorCode.GROUP_ID_NOT_FOUND) throw error;
  if (resetObstacle(group) === undefined) return false;
  session.print(
    `\nError: Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${state}.`,
  );
  return true;
}

/** Returns the strategy for each group; undefined for a group that the file omits. */
export async function strategiesIn(
  options: GroupOptions,
  session: Session,
): Promise<(groupId: string) => ResetStrategy | undefined> {
  const flag = options.exactlyOne(...STRATEGY_FLAGS, 'from-file');
  if (flag !== 'from-file') {
    const strategy = strategyOfFlag(flag, options, session.clock.now());
    return () => strategy;
  }
  const path = options.required(flag);
  const byGroup = Map.groupBy(
    parseCsv(await session.lines(path), path, onlyGroupIn(options)),
    ({ groupId }) => groupId,
  );
  return (groupId) => {
    const offsets = byGroup.get(groupId);
    return offsets && { to: 'offsets', offsets };
  };
}

export function strategyOfFlag(
  flag: (typeof STRATEGY_FLAGS)[number],
  options: GroupOptions,
  now: number,
): ResetStrategy {
  switch (flag) {
    case 'to-earliest':
      return { to: 'earliest' };
    case 'to-latest':
      return { to: 'latest' };
    case 'to-current':
      return { to: 'current' };
    case 'to-offset':
      return { to: 'offset', offset: options.integer(flag, 64) ?? options.missing(flag) };
    case 'shift-by':
      return { to: 'shift', by: options.integer(flag, 64) ?? options.missing(flag) };
    case 'to-datetime':
      return { to: 'time', timestampMs: parseDateTime(options.required(flag)) };
    case 'by-duration':
      return { to: 'time', timestampMs: now - parseDuration(options.required(flag)) };
  }
}

export async function planFor(
  client: Client,
  group: GroupDescription,
  strategy: ResetStrategy,
  scope: readonly TopicPartition[] | undefined,
): Promise<PlannedOffset[]> {
  const plan = await planOffsetReset(client, group, strategy, scope).catch(
    onCodes(strategy.to === 'shift' ? [ErrorCode.INVALID_REQUEST] : [], undefined),
  );
  return inPartitionOrder(
    plan ?? misuse(`--shift-by needs a committed offset of the group ${group.groupId} for each partition`),
  );
}

export async function namedPartitions(client: Client, values: readonly string[]): Promise<TopicPartition[]> {
  const { topics, partitions } = topicsIn(values);
  return [...partitions, ...inNameOrder(await partitionsOf(client, topics), ({ topic }) => topic)];
}

export function reportFallbacks(plan: readonly PlannedOffset[], { to }: ResetStrategy, session: Session): void {
  for (const { topic, partition, requested, offset } of plan) {
    if (requested === undefined && to === 'time')
      session.print(
        `\nWarn: Partition ${partition} from topic ${topic} is empty. Falling back to latest known offset.`,
      );
    if (requested !== undefined && requested !== offset)
      session.warn(`WARN: ${topic}-${partition} has no offset ${requested}; the nearest is ${offset}.`);
  }
}

const planLines = (ids: readonly string[], rows: readonly GroupOffset[]): string[] =>
  table(rows, [
    ['GROUP', ids.reduce((most, { length }) => Math.max(most, length), 15), ({ groupId }) => groupId],
    ['TOPIC', { atLeast: 15 }, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => partition],
    ['NEW-OFFSET', 0, ({ offset }) => offset],
  ]);
