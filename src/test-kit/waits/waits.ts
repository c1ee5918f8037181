/** The waits for topics, groups and transactions. */
import { check, text, whole } from '../../input/index.ts';
import { describeGroup, spreadMetadata } from '../../operations/target/index.ts';
import { letConnectionsClose } from '../access/closing-connections.ts';
import { lastTransaction } from '../access/transactions.ts';
import type { GroupDescription } from '../../client/index.ts';
import type { GroupMember, WaitMethods, WaitOptions } from '../api/index.ts';
import type { Kit } from '../assembly/kit.ts';
import { withCheckedNames } from './misspelt-names.ts';
import { obstacles } from './obstacles.ts';
import { ownsAllPartitions, untilMembersHaveStarted } from './starting-members.ts';
import { checkWaitOptions } from '../access/waiting.ts';
import { waitForZeroLag } from './zero-lag.ts';

export const waitMethods = (kit: Kit): WaitMethods => ({
  waitForTopic: (topic, options = {}) => withCheckedNames(kit, { topics: [topic] }, waitForTopic(kit, topic, options)),
  waitForGroup: (group, options = {}) => withCheckedNames(kit, { group }, waitForGroup(kit, group, options)),
  waitForZeroLag: (group, options = {}) => waitForZeroLag(kit, group, options),
  waitForTransaction: (id, options = {}) => waitForTransaction(kit, id, options),
});

async function waitForTopic({ nodes, activity }: Kit, topic: string, options: WaitOptions): Promise<void> {
  check(text, topic, 'topic');
  checkWaitOptions('waitForTopic', options);
  await activity.until(async () => nodes.image().topics.byName(topic), {
    timeout: options.timeout,
    subject: `topic ${topic}`,
    missing: () => `topic ${topic} does not exist`,
  });
  await spreadMetadata(nodes);
}

async function waitForGroup(
  kit: Kit,
  groupId: string,
  options: WaitOptions & { readonly members?: number },
): Promise<readonly GroupMember[]> {
  check(text, groupId, 'group');
  checkWaitOptions('waitForGroup', options, { members: whole });
  const { nodes, activity, traffic } = kit;
  const { members, timeout } = options;
  const size = members === undefined ? 'members' : `${members} ${members === 1 ? 'member' : 'members'}`;
  const wanted = members === 0 ? 'Empty' : `Stable with ${size}`;
  let group: GroupDescription | undefined;
  const isStable = (): boolean =>
    group?.state === 'Stable' && group.members.length > 0 && group.members.length === (members ?? group.members.length);
  // A number also counts the members that have gone, as the coordinator does. Without one, the test wants a working group.
  const hasGoneMember = (): boolean =>
    members === undefined &&
    group?.members.some(({ memberId }) => traffic.account.members.get(groupId, memberId)?.last.link.isLeft) === true;
  const describeState = (): string => {
    if (isStable() && hasGoneMember()) return `group ${groupId} is Stable, but a member has gone`;
    if (group !== undefined && isStable()) {
      const hasNone = group.members.every(({ assignment }) => assignment.length === 0);
      return `group ${groupId} is Stable, but ${hasNone ? 'no member has a partition' : 'not each partition has an owner'}`;
    }
    const found = group === undefined ? 'does not exist' : `is ${group.state} with ${group.members.length}`;
    return `group ${groupId} ${found}, not ${wanted}`;
  };
  const stable = await activity.until(
    async () => {
      await letConnectionsClose();
      group = await describeGroup(nodes, groupId);
      // A deleted group has no members. One that never existed is more likely a wrong name.
      if (group === undefined) return members === 0 && traffic.history.explain(groupId).length > 0 ? [] : undefined;
      const isWanted =
        members === 0 ? group.members.length === 0 : isStable() && !hasGoneMember() && ownsAllPartitions(kit, group);
      return isWanted ? group.members.map(({ memberId, clientId }) => ({ memberId, clientId })) : undefined;
    },
    {
      timeout,
      subject: `group ${groupId}`,
      missing: () => [describeState(), ...obstacles(kit, group), ...traffic.history.explain(groupId)].join('\n'),
    },
  );
  if (stable.length > 0) await untilMembersHaveStarted(kit, groupId, timeout);
  return stable;
}

async function waitForTransaction(
  { nodes, activity, clearedTransactions }: Kit,
  id: string,
  options: WaitOptions,
): Promise<'committed' | 'aborted'> {
  check(text, id, 'transactionalId');
  checkWaitOptions('waitForTransaction', options);
  let state = '';
  return activity.until(
    async () => {
      const last = await lastTransaction(nodes, id);
      state = clearedTransactions.has(last?.identity ?? '')
        ? 'none has begun since clear()'
        : (last?.state ?? 'unknown');
      return state === 'CompleteCommit' ? 'committed' : state === 'CompleteAbort' ? 'aborted' : undefined;
    },
    {
      timeout: options.timeout,
      subject: `the transaction of ${id}`,
      missing: () => `the transaction of ${id} has not ended: ${state}`,
    },
  );
}
