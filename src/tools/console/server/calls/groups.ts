import { counted, isError, mapInSlices, messageOf, within } from '../../../../base/index.ts';
import {
  byPartition,
  deleteGroups,
  diagnoseLag,
  groupToReset,
  partitionName,
  partitionsOf,
  planOffsetReset,
  resetObstacle,
  resetOffsets,
  type GroupDescription,
  type Client,
  type ResetStrategy,
  type TopicPartition,
} from '../../../../client/index.ts';
import type { Handlers } from '../call.ts';
import { INT32_MAX, type Fields } from '../fields.ts';
import { groupOf, readGroup } from '../group-kinds.ts';
import { leftOut, Refusal } from '../refusal.ts';
import { FIGURE_MS, groupsGapIn } from '../sample.ts';
import { copySkipped } from '../skipped-records.ts';
import { changed } from './topics.ts';

/** The number of samples in the small plot of a list. */
const TREND = 30;

function strategyIn(input: Fields): ResetStrategy {
  const to = input.oneOf('to', ['earliest', 'latest', 'offset', 'time', 'shift']);
  if (to === 'offset') return { to, offset: input.whole('value') };
  if (to === 'time') return { to, timestampMs: input.whole('value') };
  return to === 'shift' ? { to, by: input.whole('value', -Number.MAX_SAFE_INTEGER) } : { to };
}

async function partitionsIn(client: Client, input: Fields): Promise<TopicPartition[] | undefined> {
  if (input.has('partitions') && !input.has('topic')) throw new Refusal('invalid', 'single partitions need a topic');
  if (!input.has('topic')) return undefined;
  const topic = input.text('topic');
  return input.has('partitions')
    ? input.ids('partitions').map((partition) => ({ topic, partition }))
    : partitionsOf(client, [topic]);
}

const offsetIn = (input: Fields) => ({
  topic: input.text('topic'),
  topicId: input.topicId(),
  partition: input.whole('partition', 0, INT32_MAX),
  offset: input.whole('offset'),
  current: input.all['current'] === null ? null : input.optionalWhole('current', -1),
});

/** Rejects if the group has members, or if an offset is no longer the `current` that the user saw. */
async function unchangedGroup(
  client: Client,
  groupId: string,
  offsets: readonly ReturnType<typeof offsetIn>[],
): Promise<GroupDescription> {
  const group = await groupToReset(client, groupId);
  const obstacle = resetObstacle(group);
  if (obstacle !== undefined) throw obstacle;
  const shown = offsets.filter(({ current }) => current !== undefined);
  const nowOf = byPartition(shown.length === 0 ? [] : await planOffsetReset(client, group, { to: 'current' }, shown));
  const moved = shown.find((each) => (nowOf(each)?.current ?? null) !== each.current);
  if (moved !== undefined)
    throw new Refusal('invalid', `the offset of ${partitionName(moved)} has changed since the preview`);
  return group;
}

export const groupCalls: Handlers<
  'groups' | 'groupsGap' | 'group' | 'diagnosis' | 'planReset' | 'reset' | 'skip' | 'deleteGroup'
> = {
  async groups({ client, sampler }) {
    const sample = await sampler.current();
    if (isError(sample.groups)) throw sample.groups;
    return mapInSlices(client.clock, await sampler.groupRows(sample), (row) => ({
      ...row,
      trend: sampler.lagHistory(row.id, TREND).values,
    }));
  },

  groupsGap: async ({ sight, sampler }) => (await sight.groupsGap()) ?? groupsGapIn(await sampler.current()),

  async group({ client, sampler }, input) {
    // Only the plot needs the sample, which other groups can delay.
    const sampling = within(client.clock, FIGURE_MS, sampler.current().catch(leftOut), undefined);
    const [group] = await Promise.all([readGroup(client, input.text('group')), sampling]);
    return {
      ...groupOf(group),
      history: sampler.lagHistory(group.groupId),
      atMost: sampler.atMostHistory(group.groupId),
    };
  },

  async diagnosis({ client, sampler }, input) {
    const atMs = client.clock.elapsed();
    const group = await readGroup(client, input.text('group'));
    return diagnoseLag(client, group, sampler.watch(group, atMs));
  },

  async planReset({ client }, input) {
    const strategy = strategyIn(input);
    const group = await groupToReset(client, input.text('group'));
    const partitions = await partitionsIn(client, input);
    const plan = await planOffsetReset(client, group, strategy, partitions);
    if (plan.length === 0) throw new Refusal('invalid', 'the group has no offsets: choose a topic');
    return plan.map(({ topic, topicId, partition, offset, current = null, end }) => ({
      topic,
      topicId,
      partition,
      offset,
      current,
      end,
    }));
  },

  /** Takes the offsets of the preview, so that the user gets what was shown. */
  async reset(session, input) {
    const offsets = input.list('offsets').map(offsetIn);
    const group = await unchangedGroup(session.actionClient, input.text('group'), offsets);
    return changed(session, await resetOffsets(session.actionClient, group, offsets));
  },

  /** Copies first, so that a failure between the two steps loses no record. */
  async skip(session, input) {
    const [client, groupId, last] = [session.actionClient, input.text('group'), offsetIn(input)];
    const group = await unchangedGroup(client, groupId, [last]);
    const [now] = await planOffsetReset(client, group, { to: 'current' }, [last]);
    const first = Math.max(now?.current ?? 0, now?.start ?? 0);
    if (last.offset < first || last.offset >= (now?.end ?? 0))
      throw new Refusal('invalid', 'the group has no uncommitted record at this offset');
    const range = { topic: last.topic, partition: last.partition, offset: first, end: last.offset + 1 };
    const copied = input.has('copyTo') ? await copySkipped(session, groupId, range, input.text('copyTo')) : 0;
    try {
      const stopped = await unchangedGroup(client, groupId, [last]);
      changed(session, await resetOffsets(client, stopped, [{ ...last, topicId: now?.topicId, offset: range.end }]));
    } catch (error) {
      if (copied === 0) throw error;
      throw new Refusal('failed', `copied ${counted(copied, 'record')}, but the skip failed: ${messageOf(error)}`);
    }
    return { copied };
  },

  deleteGroup: async (session, input) =>
    changed(session, await deleteGroups(session.actionClient, [input.text('group')])),
};
