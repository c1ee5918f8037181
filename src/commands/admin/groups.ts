import { Command, InvalidArgumentError } from 'commander';
import {
  allSucceeded,
  alterShareOffsets,
  byPartition,
  commitOffsets,
  deleteGroups,
  deleteOffsets,
  deleteShareOffsets,
  describeGroups,
  groupLags,
  listGroups,
  partitionName,
  partitionsOf,
  planOffsetReset,
  shareOffsets,
  type Client,
  type GroupLag,
  type PlannedOffset,
  type ResetStrategy,
  type ShareOffset,
  type TopicPartition,
} from '../../client/index.ts';
import { counted } from '../output/text.ts';
import { defaultCommand, PREVIEW, type Define } from '../session/action.ts';
import { listOf, pointInTime, repeated, UsageError, wholeNumber } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';

const TOPIC_FLAG = '-t, --topic <topic>';
const TOPIC_HELP = 'a topic, or some of its partitions as orders:0,1; can be repeated';

export function groupsCommand(define: Define): Command {
  const groups = new Command('groups').description('show groups of all kinds and their lag, reset their offsets');
  define(defaultCommand(groups, 'list'), list).description('list the groups with their lag');
  define(groups.command('describe <group>'), describe).description('show the members, and the lag of each partition');
  define(groups.command('reset <group>'), reset)
    .description('preview or set the offsets of a group without members')
    .option('--to <position>', 'earliest, latest or an offset', position)
    .option('--to-time <time>', 'such as 2026-03-01T12:00:00Z, or 2h for two hours ago')
    .option(
      '--shift-by <count>',
      'negative to read records again',
      wholeNumber(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER),
    )
    .option(TOPIC_FLAG, `${TOPIC_HELP} (default: all with a committed offset)`, repeated(selection))
    .option('--execute', 'commit the offsets');
  define(groups.command('delete <group...>'), remove).description('delete groups without members');
  define(groups.command('delete-offsets <group>'), removeOffsets)
    .description('delete the offsets of topics that the group no longer reads')
    .requiredOption(TOPIC_FLAG, TOPIC_HELP, repeated(selection));
  return groups;
}

/** Null if it is unknown: a sum without an offline partition would look too good. */
const totalLag = (group: GroupLag | undefined): number | null =>
  group?.partitions.some(({ lag }) => lag !== undefined) === true &&
  group.partitions.every(({ error }) => error === undefined)
    ? group.lag
    : null;

async function list(session: Session): Promise<void> {
  const client = await session.client();
  const listed = await listGroups(client);
  const lags = await groupLags(
    client,
    listed.map(({ groupId }) => groupId),
  );
  const groups = listed.map(({ groupId, type, state }, index) => {
    const group = lags[index];
    return {
      group: groupId,
      type,
      state,
      members: group?.coordinator === undefined ? null : group.members.length,
      lag: totalLag(group),
    };
  });
  await session.output.list(groups, (row) => row, 'There are no groups.');
}

async function describe(session: Session, groupId: string): Promise<void> {
  const [group] = allSucceeded(await groupLags(await session.client(), [groupId])) as [GroupLag];
  const { type, state, assignor, members } = group;
  const [coordinator, lag] = [group.coordinator?.nodeId, totalLag(group)];
  const partitions = group.partitions.map(({ topic, partition, committed, end = null, lag = null, member }) => ({
    topic,
    partition,
    committed: committed?.offset ?? null,
    end,
    lag,
    member: member?.memberId ?? null,
  }));
  await session.output.result(
    { group: groupId, type, state, assignor, coordinator, lag, members, partitions },
    { Group: groupId, Type: type, State: state, Assignor: assignor, Coordinator: coordinator, Lag: lag },
    members.map((each) => ({
      member: each.memberId,
      instance: each.instanceId,
      client: each.clientId,
      host: each.clientHost,
      partitions: each.assignment.length,
      ...(each.activeTasks && {
        process: each.processId,
        active: each.activeTasks.join(' '),
        standby: each.standbyTasks?.join(' '),
      }),
    })),
    partitions,
  );
}

interface Selection {
  readonly topic: string;
  readonly partitions: readonly number[] | undefined;
}

function selection(text: string): Selection {
  const [topic = '', numbers] = text.split(/:(.*)/);
  return { topic, partitions: numbers === undefined ? undefined : listOf(wholeNumber(0))(numbers) };
}

async function selected(client: Client, selections: readonly Selection[]): Promise<TopicPartition[]> {
  const all = selections.map(
    async ({ topic, partitions }) =>
      partitions?.map((partition) => ({ topic, partition })) ?? partitionsOf(client, [topic]),
  );
  return (await Promise.all(all)).flat();
}

function position(text: string): ResetStrategy {
  const to = text.toLowerCase();
  if (to === 'earliest' || to === 'latest') return { to };
  if (/^\d+$/.test(text)) return { to: 'offset', offset: Number(text) };
  throw new InvalidArgumentError('Expected earliest, latest or an offset. For a time, use --to-time.');
}

interface ResetOptions {
  readonly to?: ResetStrategy;
  readonly toTime?: string;
  readonly shiftBy?: number;
  readonly topic?: readonly Selection[];
  readonly execute?: boolean;
}

function strategyOf({ to, toTime, shiftBy }: ResetOptions, nowMs: number): ResetStrategy {
  if ([to, toTime, shiftBy].filter((flag) => flag !== undefined).length !== 1)
    throw new UsageError('give one of --to, --to-time and --shift-by');
  if (toTime !== undefined) return { to: 'time', timestampMs: pointInTime(toTime, nowMs) };
  return to ?? { to: 'shift', by: shiftBy ?? 0 };
}

/** The reported start offset of a share group can be behind accepted records, which a shift would deliver again. */
function checkShift(plan: readonly PlannedOffset[], starts: readonly ShareOffset[]): void {
  const startOf = byPartition(starts);
  const unclear = plan.find((each) => startOf(each)?.lag !== each.end - (each.current ?? 0));
  if (unclear !== undefined)
    throw new Error(
      `${partitionName(unclear)} has acknowledged records after the start offset ${unclear.current}, ` +
        'so a shift could deliver them again; give an offset with --to',
    );
}

async function reset(session: Session, groupId: string, options: ResetOptions): Promise<void> {
  const { topic, execute: executed = false } = options;
  const strategy = strategyOf(options, session.environment.clock.now());
  const client = await session.client();
  const [group] = await describeGroups(client, [groupId]);
  const starts = group?.type === 'share' ? allSucceeded(await shareOffsets(client, groupId)) : undefined;
  const plan = await planOffsetReset(client, groupId, strategy, topic && (await selected(client, topic)), starts);
  if (plan.length === 0) throw new Error(`group ${groupId} has no committed offsets; name a topic with --topic`);
  if (starts !== undefined && strategy.to === 'shift') checkShift(plan, starts);
  const members = group?.members.length ?? 0;
  if (members > 0) {
    const problem = `group ${groupId} has ${counted(members, 'member')}; stop its consumers before you reset its offsets`;
    if (executed) throw new Error(problem);
    session.output.note(problem);
  }
  const results = executed
    ? await (starts === undefined ? commitOffsets : alterShareOffsets)(client, groupId, plan)
    : [];
  const offsets = session.output
    .succeeded(plan.map((each, index) => ({ ...each, error: results[index]?.error })))
    .map(({ topic, partition, current = null, offset, end }) => ({
      topic,
      partition,
      old: current,
      new: offset,
      lag: end - offset,
    }));
  await session.output.result(
    { group: groupId, executed, offsets },
    offsets,
    executed ? `Committed ${counted(offsets.length, 'offset')}.` : PREVIEW,
  );
}

async function remove(session: Session, groupIds: readonly string[]): Promise<void> {
  const results = await deleteGroups(await session.client(), groupIds);
  await session.output.changes(
    results.map(({ groupId, error }) => ({ group: groupId, error })),
    ({ group }) => `Deleted ${group}.`,
  );
}

async function removeOffsets(
  session: Session,
  groupId: string,
  { topic }: { readonly topic: readonly Selection[] },
): Promise<void> {
  const client = await session.client();
  if ((await describeGroups(client, [groupId]))[0]?.type === 'share') {
    if (topic.some(({ partitions }) => partitions !== undefined))
      throw new UsageError('the offsets of a share group can be deleted only for whole topics');
    const deleted = await deleteShareOffsets(client, groupId, [...new Set(topic.map((each) => each.topic))]);
    return session.output.changes(deleted, (each) => `Deleted the offsets of ${each.topic}.`);
  }
  const results = await deleteOffsets(client, groupId, await selected(client, topic));
  await session.output.changes(results, (each) => `Deleted the offset of ${partitionName(each)}.`);
}
