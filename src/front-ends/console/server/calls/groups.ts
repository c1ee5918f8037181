import { mapInSlices, within } from '../../../../base/index.ts';
import { diagnoseLag } from '../../../../admin/index.ts';
import type { Handlers } from '../call.ts';
import { groupOf, readGroup } from '../group-kinds.ts';
import { leftOut } from '../refusal.ts';
import { FIGURE_MS, groupsGapIn } from '../sample.ts';

/** The number of samples in the small plot of a list. */
const TREND = 30;

export const groupCalls: Handlers<'groups' | 'groupsGap' | 'group' | 'diagnosis'> = {
  async groups({ client, sampler }) {
    const sample = await sampler.current();
    if (Error.isError(sample.groups)) throw sample.groups;
    return mapInSlices(client.clock, await sampler.groupRows(sample), (row) => ({
      ...row,
      trend: sampler.lagHistory(row.id, TREND).values,
    }));
  },

  groupsGap: async ({ visibility, sampler }) => (await visibility.groupsGap()) ?? groupsGapIn(await sampler.current()),

  async group({ client, sampler }, input) {
    // Only the plot needs the sample, which other groups can delay.
    const sampling = within(client.clock, FIGURE_MS, sampler.current().catch(leftOut), undefined);
    const [group] = await Promise.all([readGroup(client, input.group, sampler.counter), sampling]);
    return {
      ...groupOf(group),
      history: sampler.lagHistory(group.groupId),
      atMost: sampler.atMostHistory(group.groupId),
    };
  },

  async diagnosis({ client, sampler, visibility }, input) {
    const atMs = client.clock.elapsed();
    const group = await readGroup(client, input.group, sampler.counter);
    return diagnoseLag(client, group, sampler.watch(group, atMs), await visibility.hidesTopics());
  },
};
