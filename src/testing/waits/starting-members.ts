import { isError } from '../../base/index.ts';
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
  const { positions, consumers } = traffic;
  const isShare = type === 'share';
  if (!isShare && protocolType !== 'consumer') return false;
  const active = members.filter(
    ({ clientId, memberId }) =>
      positions.idleMs(groupId, clientId) < (positions.isUnacknowledged(memberId) ? UNACKNOWLEDGED_MS : IDLE_MS),
  );
  if (active.length === 0) return false;
  const stored = isShare ? await shareOffsets(nodes.client, groupId) : await offsetsOfGroup(nodes, groupId);
  const storedOf = byPartition(stored.filter(({ offset }) => offset >= 0));
  return active.some(({ clientId, assignment }) => {
    // Many clients have one default id, so the fetches of another group can look like those of this member.
    const others = [...traffic.members.groupsOf(clientId)].filter((each) => each !== groupId);
    const readersOf = (topic: string): number =>
      1 + others.filter((each) => [...consumers.topicsOf(each)].includes(topic)).length;
    const isKnown = (partition: TopicPartition): boolean =>
      storedOf(partition) !== undefined ||
      (!isShare && positions.isFetched(groupId, clientId, partition, readersOf(partition.topic)));
    return !assignment.every(isKnown);
  });
}
