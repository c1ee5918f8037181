import { byPartition, shareOffsets, type GroupDescription, type TopicPartition } from '../../client/index.ts';
import { offsetsOfGroup } from '../access/groups.ts';
import type { Kit } from '../kit.ts';

/**
 * A member that takes no step towards its positions for this time has paused its partitions, or no longer polls, ms. No request says
 * so. The value is longer than the pauses between the retries of clients, and shorter than the default timeout of a wait.
 */
const IDLE_MS = 2_000;

/** Whether a member is still looking for its first offsets. With `auto.offset.reset=latest`, it would miss a record that is produced now. */
export async function hasStartingMember({ nodes, traffic }: Kit, group: GroupDescription): Promise<boolean> {
  const { groupId, type, protocolType, members } = group;
  const { positions, consumers } = traffic;
  const isShare = type === 'share';
  if (!isShare && protocolType !== 'consumer') return false;
  const active = members.filter(({ clientId }) => positions.idleMs(groupId, clientId) < IDLE_MS);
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
