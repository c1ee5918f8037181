/** Facts that only Ottla's own brokers report. The brokers do not check rights for them, so a Kafka request checks the rights first. */
import { systemClock } from '../../../../base/index.ts';
import type { BrokerActivity } from '../../../../broker/index.ts';
import { clusterRights, describeCluster } from '../../../../client/index.ts';
import { clientReports, factLines } from '../../../../admin/index.ts';
import type { Handlers } from '../call.ts';
import { readGroup } from '../group-kinds.ts';
import { Refusal } from '../refusal.ts';
import type { Session } from '../session.ts';

function activityOf({ target }: Session): Promise<readonly BrokerActivity[]> {
  if (target.activity !== undefined) return target.activity();
  throw new Refusal('off', 'No API of Kafka tells this. The console of `ottla start` and of a test broker shows it.');
}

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
    const may = await clusterRights(session.client);
    if (!may('Describe')) throw new Refusal('denied', 'no ACL allows Describe on the cluster');
    return clientReports(activity).map((client) => {
      const {
        clientId,
        software,
        principal,
        address,
        connections,
        lastApi,
        lastMs,
        refusals: [last],
      } = client;
      const lastError = last === undefined ? null : { name: last.error, atMs: last.lastMs };
      // These facts can name any topic and group. A user who may change the ACLs can see those anyway.
      const facts = may('Alter') ? factLines(client, systemClock.now()) : null;
      return { clientId, software, principal, address, connections, lastApi, lastMs, lastError, facts };
    });
  },
};
