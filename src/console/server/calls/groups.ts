import { isError } from '../../../base/index.ts';
import {
  deleteGroups,
  groupToReset,
  missingCoordinators,
  partitionsOf,
  planOffsetReset,
  resetOffsets,
  type ResetStrategy,
} from '../../../client/index.ts';
import type { Handlers } from '../call.ts';
import { INT32_MAX, type Fields } from '../fields.ts';
import { groupRow, readGroup } from '../group-kinds.ts';
import { leftOut, Refusal } from '../refusal.ts';
import { changed } from './topics.ts';

/** The number of samples in the small plot of a list. */
const TREND = 30;

function strategyIn(input: Fields): ResetStrategy {
  const to = input.oneOf('to', ['earliest', 'latest', 'offset', 'time', 'shift']);
  if (to === 'offset') return { to, offset: input.whole('value') };
  if (to === 'time') return { to, timestampMs: input.whole('value') };
  return to === 'shift' ? { to, by: input.whole('value', -Number.MAX_SAFE_INTEGER) } : { to };
}

export const groupCalls: Handlers<'groups' | 'groupsGap' | 'group' | 'planReset' | 'reset' | 'deleteGroup'> = {
  async groups({ sampler }) {
    const { groups } = await sampler.current();
    if (isError(groups)) throw groups;
    return groups.groups.map((group) => ({
      ...groupRow(group),
      trend: sampler.lagHistory(group.groupId, TREND).values,
    }));
  },

  groupsGap: async ({ client }) => (await missingCoordinators(client, 'group'))?.detail ?? null,

  async group({ client, sampler }, input) {
    const [group] = await Promise.all([readGroup(client, input.text('group')), sampler.current().catch(leftOut)]);
    return { ...group, history: sampler.lagHistory(group.id) };
  },

  async planReset({ client }, input) {
    const strategy = strategyIn(input);
    const group = await groupToReset(client, input.text('group'));
    const partitions = input.has('topic') ? await partitionsOf(client, [input.text('topic')]) : undefined;
    const plan = await planOffsetReset(client, group, strategy, partitions);
    if (plan.length === 0) throw new Refusal('invalid', 'the group has no offsets: choose a topic');
    return plan.map(({ topic, partition, offset, current = null, end }) => ({
      topic,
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
      partition: each.whole('partition', 0, INT32_MAX),
      offset: each.whole('offset'),
    }));
    const group = await groupToReset(session.actionClient, input.text('group'));
    return changed(session, await resetOffsets(session.actionClient, group, offsets));
  },

  deleteGroup: async (session, input) =>
    changed(session, await deleteGroups(session.actionClient, [input.text('group')])),
};
