import { Command, InvalidArgumentError } from 'commander';
import {
  deleteGroups,
  deleteOffsets,
  deleteShareOffsets,
  describeGroups,
  partitionName,
  partitionsOf,
  type Client,
  type TopicPartition,
} from '../../client/index.ts';
import {
  durationText,
  hiddenOffsetsWarning,
  isNotBegun,
  planReset,
  totalLag,
  type GroupLag,
  type ResetStrategy,
  type TotalLag,
} from '../../admin/index.ts';
import { counted } from '../output/text.ts';
import { defaultCommand, PREVIEW, type Define } from '../session/action.ts';
import { duration, listOf, pointInTime, repeated, UsageError, wholeNumber } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';
import { emptyListNote } from './empty-list.ts';
import { addSkip } from './skip.ts';
import { watchGroup, watchGroups } from './lag-watching.ts';

const TOPIC_FLAG = '-t, --topic <topic>';
const TOPIC_HELP = 'a topic, or some of its partitions as orders:0,1; can be repeated';

export function groupsCommand(define: Define): Command {
  const groups = new Command('groups').description('show groups of all kinds and their lag, reset their offsets');
  define(defaultCommand(groups, 'list'), list)
    .description('list the groups with their lag and verdict, the worst first')
    .option(
      '--watch <duration>',
      'how long to watch for trends of the lag and for stuck members, such as 10s (default: 0s)',
      duration,
    );
  define(groups.command('describe <group>'), describe)
    .description('show the members, the lag of each partition, and why the group lags')
    .option(
      '--watch <duration>',
      'how long to watch for trends of the lag and for stuck members (default: 10s if a group with members is behind, but 0s with --json)',
      duration,
    );
  define(groups.command('reset <group>'), reset)
    .description('preview or set the offsets of a group without members')
    .option('--to <position>', 'earliest, latest or an offset', position)
    .option('--to-time <time>', 'such as 2026-03-01T12:00:00Z, or 2h for two hours ago')
    .option(
      '--shift-by <count>',
      'negative to read records again',
      wholeNumber(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER),
    )
    .option(
      TOPIC_FLAG,
      `${TOPIC_HELP} (default: all partitions of the topics with a committed offset)`,
      repeated(selection),
    )
    .option('--execute', 'commit the offsets');
  addSkip(groups, define);
  define(groups.command('delete <group...>'), remove).description('delete groups without members');
  define(groups.command('delete-offsets <group>'), removeOffsets)
    .description('delete the offsets of topics that the group no longer reads')
    .requiredOption(TOPIC_FLAG, TOPIC_HELP, repeated(selection));
  return groups;
}

/** Names each lag that is unknown, and sets the exit code. */
function reportUnknown({ output }: Session, { groupId, error, partitions }: GroupLag): void {
  for (const each of error === undefined ? partitions : [{ error }])
    if (each.error !== undefined) output.fail(`the lag of group ${groupId} is unknown: ${each.error.message}`);
}

interface LagFields {
  /** Without the partitions that a member reads without a commit. */
  readonly lag: number | null;
  readonly lagAtMost: number | null;
  /** False if the two count offsets whose records were not read. */
  readonly isExact: boolean;
}

const lagFields = ({ atLeast, atMost, isExact }: TotalLag): LagFields => ({
  lag: atLeast ?? null,
  lagAtMost: atMost ?? null,
  isExact,
});
const lagText = ({ lag, lagAtMost, isExact }: LagFields): string | number | null =>
  lagAtMost !== null && (lagAtMost > (lag ?? 0) || !isExact) ? `up to ${lagAtMost}` : lag;

async function list(session: Session, { watch = 0 }: { readonly watch?: number }): Promise<void> {
  const { groups, error, verdicts } = await watchGroups(session, watch);
  if (error !== undefined) session.output.fail(error.message);
  for (const group of groups) reportUnknown(session, group);
  const rows = groups.map(({ groupId, type, state, coordinator, members, total }) => ({
    group: groupId,
    type,
    state,
    members: coordinator === undefined ? null : members.length,
    ...lagFields(total),
    verdict: verdicts.get(groupId)?.verdict,
  }));
  const rankOf = ({ group }: { readonly group: string }): number => verdicts.get(group)?.rank ?? 0;
  if (!session.output.isJson) rows.sort((one, other) => rankOf(one) - rankOf(other));
  if (!session.output.isJson && watch === 0 && rows.some(({ verdict }) => verdict === 'behind'))
    session.output.note('With --watch 10s, the list tells whether a group that is behind is stuck.');
  await session.output.list(
    rows,
    ({ lagAtMost, isExact, ...row }) => ({ ...row, lag: lagText({ lag: row.lag, lagAtMost, isExact }) }),
    error === undefined ? await emptyListNote(session, rows, 'Group', 'There are no groups.') : 'No group was found.',
  );
}

async function describe(session: Session, groupId: string, { watch }: { readonly watch?: number }): Promise<void> {
  const { group, diagnosis } = await watchGroup(session, groupId, watch);
  const { type, state, assignor, members } = group;
  const coordinator = group.coordinator?.nodeId;
  const lags = lagFields(group.total);
  reportUnknown(session, group);
  const partitions = group.partitions.map((each) => ({
    topic: each.topic,
    partition: each.partition,
    committed: each.committed?.offset ?? null,
    end: each.end ?? null,
    ...lagFields(totalLag([each])),
    isNotBegun: isNotBegun(each),
    member: each.member?.memberId ?? null,
  }));
  const hasAges = diagnosis.partitions.some(({ behindMs }) => behindMs !== 0);
  await session.output.result(
    { group: groupId, type, state, assignor, coordinator, ...lags, members, partitions, diagnosis },
    {
      Group: groupId,
      Type: type,
      State: state,
      Assignor: assignor,
      Coordinator: coordinator,
      Lag: lagText(lags),
      Verdict: diagnosis.verdict,
    },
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
    partitions.map(({ lagAtMost, isExact, isNotBegun, ...each }, at) => {
      const behindMs = diagnosis.partitions[at]?.behindMs ?? null;
      return {
        ...each,
        committed: isNotBegun ? 'not begun' : each.committed,
        lag: lagText({ lag: each.lag, lagAtMost, isExact }),
        ...(hasAges && { behind: behindMs === null ? null : durationText(behindMs) }),
      };
    }),
    [diagnosis.summary, ...diagnosis.causes.map(({ text }) => `- ${text}`), ...diagnosis.unchecked].join('\n'),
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

async function reset(session: Session, groupId: string, options: ResetOptions): Promise<void> {
  const { topic, execute: executed = false } = options;
  const strategy = strategyOf(options, session.environment.clock.now());
  const client = await session.client();
  const partitions = topic && (await selected(client, topic));
  const { shown, commit } = await planReset(client, { group: groupId, strategy, partitions });
  const warning = topic === undefined ? await hiddenOffsetsWarning(client) : undefined;
  if (warning !== undefined) session.output.note(warning);
  if (shown.offsets.length === 0)
    throw new Error(`group ${groupId} has no committed offsets; name a topic with --topic`);
  if (executed && shown.obstacle !== undefined) throw new Error(shown.obstacle);
  const results = executed ? await commit() : [];
  if (shown.obstacle !== undefined) session.output.note(shown.obstacle);
  const offsets = session.output
    .succeeded(shown.offsets.map((each, index) => ({ ...each, error: results[index]?.error })))
    .map(({ topic, partition, current, offset, unread: { records, isExact } }) => ({
      topic,
      partition,
      old: current,
      new: offset,
      lag: records,
      isExact,
    }));
  await session.output.result(
    { group: groupId, executed, offsets, effects: shown.effects },
    offsets.map(({ isExact, ...row }) => ({ ...row, lag: isExact ? row.lag : `up to ${row.lag}` })),
    shown.effects.join('\n'),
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
