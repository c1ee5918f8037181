import { isError, mapInSlices, within } from '../../../../base/index.ts';
import {
  byPartition,
  deleteGroups,
  diagnoseLag,
  groupToReset,
  partitionName,
  partitionsOf,
  planOffsetReset,
  resetOffsets,
  type Client,
  type ResetStrategy,
  type TopicPartition,
} from '../../../../client/index.ts';
import type { Handlers } from '../call.ts';
import { INT32_MAX, type Fields } from '../fields.ts';
import { groupOf, groupRow, readGroup } from '../group-kinds.ts';
import { leftOut, Refusal } from '../refusal.ts';
import { FIGURE_MS, groupsGapIn } from '../sample.ts';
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

export const groupCalls: Handlers<
  'groups' | 'groupsGap' | 'group' | 'diagnosis' | 'planReset' | 'reset' | 'deleteGroup'
> = {
  async groups({ client, sampler }) {
    const { groups } = await sampler.current();
    if (isError(groups)) throw groups;
    return mapInSlices(client.clock, groups.groups, (group) => ({
      ...groupRow(group),
      trend: sampler.lagHistory(group.groupId, TREND).values,
    }));
  },

  groupsGap: async ({ sight, sampler }) => (await sight.groupsGap()) ?? groupsGapIn(await sampler.current()),

  async group({ client, sampler }, input) {
    // Only the plot needs the sample, which other groups can delay.
    const sampling = within(client.clock, FIGURE_MS, sampler.current().catch(leftOut), undefined);
    const [group] = await Promise.all([readGroup(client, input.text('group')), sampling]);
    return { ...groupOf(group), history: sampler.lagHistory(group.groupId) };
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
    const offsets = input.list('offsets').map((each) => ({
      topic: each.text('topic'),
      topicId: each.topicId(),
      partition: each.whole('partition', 0, INT32_MAX),
      offset: each.whole('offset'),
      current: each.all['current'] === null ? null : each.optionalWhole('current', -1),
    }));
    const group = await groupToReset(session.actionClient, input.text('group'));
    const shown = offsets.filter(({ current }) => current !== undefined);
    if (shown.length > 0 && group.members.length === 0) {
      const nowOf = byPartition(await planOffsetReset(session.actionClient, group, { to: 'current' }, shown));
      const moved = shown.find((each) => (nowOf(each)?.current ?? null) !== each.current);
      if (moved !== undefined)
        throw new Refusal('invalid', `the offset of ${partitionName(moved)} has changed since the preview`);
    }
    return changed(session, await resetOffsets(session.actionClient, group, offsets));
  },

  deleteGroup: async (session, input) =>
    changed(session, await deleteGroups(session.actionClient, [input.text('group')])),
};
