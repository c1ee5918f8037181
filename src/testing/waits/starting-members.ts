import { isError, systemClock } from '../../base/index.ts';
import { byPartition, shareOffsets, type GroupDescription, type TopicPartition } from '../../client/index.ts';
import { describeGroup, offsetsOfGroup } from '../../tools/contents/index.ts';
import type { Kit } from '../kit/kit.ts';

/** A member that takes no step towards its positions for this time has paused its partitions, or no longer polls, ms. No request says so. */
const IDLE_MS = 2_000;
/** The Java client can take over an assignment of the consumer protocol as late as its next heartbeat, by default after 5 s. */
const UNACKNOWLEDGED_MS = 5_000 + IDLE_MS;
const MAX_WAIT_MS = 15_000;

/**
 * Resolves when no member is still looking for its first offsets. With `auto.offset.reset=latest`, such a member would miss a record that
 * is produced now. It never rejects for a slow member, because a paused one looks the same.
 */
export async function untilMembersHaveStarted(kit: Kit, groupId: string): Promise<void> {
  const check = async (): Promise<true | undefined> => {
    const group = await describeGroup(kit.nodes, groupId);
    const isStarted =
      group === undefined ||
      group.members.length === 0 ||
      (group.state === 'Stable' && !(await hasStartingMember(kit, group)));
    return isStarted || undefined;
  };
  await kit.activity.until(check, { timeout: MAX_WAIT_MS, missing: () => '' }).catch((error: unknown) => {
    if (!isError(error, 'WaitTimeoutError')) throw error;
  });
}

async function hasStartingMember({ nodes, traffic }: Kit, group: GroupDescription): Promise<boolean> {
  const { groupId, type, protocolType, members } = group;
  const { account } = traffic;
  const assignedMs = account.members.assignedMs(groupId);
  const isShare = type === 'share';
  if (!isShare && protocolType !== 'consumer') return false;
  const active = members.filter(({ memberId }) => {
    const member = account.members.get(groupId, memberId);
    const idleMs = systemClock.elapsed() - Math.max(assignedMs, member?.last.client.lookedUpMs ?? 0);
    return idleMs < (member?.isUnacknowledged === true ? UNACKNOWLEDGED_MS : IDLE_MS);
  });
  if (active.length === 0) return false;
  const stored = isShare ? await shareOffsets(nodes.client, groupId) : await offsetsOfGroup(nodes, groupId);
  const storedOf = byPartition(stored.filter(({ offset }) => offset >= 0));
  return active.some(({ clientId, assignment }) => {
    // Many clients have one default id, so the fetches of another group can look like those of this member.
    const own = account.members.connected().filter(({ last }) => last.client.id === clientId);
    const others = [...new Set(own.map((each) => each.groupId))].filter((each) => each !== groupId);
    const isFetched = ({ topic: name, partition }: TopicPartition): boolean => {
      const topic = nodes.image().topics.byName(name);
      const positions = topic === undefined ? [] : account.fetches.positions({ topic, partition });
      const found = positions.filter(({ link, isCurrent }) => isCurrent && link.client.id === clientId);
      const readers = 1 + others.filter((each) => account.members.topicsOf(each).has(name)).length;
      return (
        found.length >= readers &&
        found.some(({ link }) => (account.fetches.lastOf(link)?.arrivedMs ?? 0) >= assignedMs)
      );
    };
    const isKnown = (partition: TopicPartition): boolean =>
      storedOf(partition) !== undefined || (!isShare && isFetched(partition));
    return !assignment.every(isKnown);
  });
}
