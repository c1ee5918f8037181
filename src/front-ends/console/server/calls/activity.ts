/** What only Ottla's own brokers tell. They do not check rights for it, so a request of Kafka does that first. */
import type { BrokerActivity } from '../../../../broker/index.ts';
import { clusterRights, describeCluster } from '../../../../client/index.ts';
import type { Handlers } from '../call.ts';
import { readGroup } from '../group-kinds.ts';
import { Refusal } from '../refusal.ts';
import type { Session } from '../session.ts';

function activityOf({ target }: Session): Promise<readonly BrokerActivity[]> {
  if (target.activity !== undefined) return target.activity();
  throw new Refusal('off', 'No API of Kafka tells this. The console of `ottla start` and of a test broker shows it.');
}

const latest = <T>(items: readonly T[], timeOf: (item: T) => number | null | undefined): T =>
  items.reduce((one, other) => ((timeOf(other) ?? 0) > (timeOf(one) ?? 0) ? other : one));

export const activityCalls: Handlers<'rebalances' | 'clients' | 'clientsGap'> = {
  async rebalances(session, input) {
    const { groupId: id, coordinator } = await readGroup(session.client, input.group);
    const activity = await activityOf(session);
    if (!activity.some(({ nodeId }) => nodeId === coordinator?.nodeId))
      throw new Refusal(
        'off',
        `broker ${coordinator?.nodeId} coordinates the group, and only its own console has the rebalances`,
      );
    return activity
      .flatMap(({ changes }) => changes.filter(({ groupId }) => groupId === id))
      .sort((one, other) => one.atMs - other.atMs)
      .map(({ atMs, from, to, generation, reason }) => ({ atMs, from, to, generation, reason }));
  },

  async clientsGap(session) {
    const [activity, { brokers }] = await Promise.all([activityOf(session), describeCluster(session.client)]);
    const others = brokers.map(({ nodeId }) => nodeId).filter((id) => !activity.some(({ nodeId }) => nodeId === id));
    return others.length === 0 ? null : `the clients of these brokers are left out: ${others.join(', ')}`;
  },

  async clients(session) {
    const activity = await activityOf(session);
    if (!(await clusterRights(session.client))('Describe'))
      throw new Refusal('denied', 'no ACL allows Describe on the cluster');
    const connections = activity.flatMap(({ nodeId, connections }) => connections.map((each) => ({ ...each, nodeId })));
    const clients = Map.groupBy(connections, ({ clientId, software, principal, address }) =>
      JSON.stringify([clientId, software, principal, address]),
    );
    return [...clients.values()].map((all) => {
      const { clientId, software, principal, address, lastApi, lastMs } = latest(all, (each) => each.lastMs);
      const open = all.filter(({ isOpen }) => isOpen);
      return {
        ...{ clientId: clientId ?? '', software, principal, address, lastApi, lastMs },
        brokers: [...new Set(open.map(({ nodeId }) => nodeId))],
        connections: open.length,
        requests: all.reduce((sum, { requests }) => sum + requests, 0),
        lastError: latest(all, ({ lastError }) => lastError?.atMs).lastError,
      };
    });
  },
};
