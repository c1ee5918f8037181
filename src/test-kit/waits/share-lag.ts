import { byPartition, partitionName, shareOffsets, type GroupDescription } from '../../client/index.ts';
import { topicsOfGroup } from '../../admin/index.ts';
import { partitionsOfTopic, unreadRecords } from '../access/reading.ts';
import type { Unreplicated } from '../access/replicating.ts';
import type { Kit } from '../assembly/kit.ts';

/** Describes what a share group has not yet accepted or given up; undefined if there is nothing. */
export async function shareLag(
  { nodes, traffic }: Kit,
  { groupId, members }: GroupDescription,
  given: readonly string[] | undefined,
  unreplicated: Unreplicated,
): Promise<string | undefined> {
  const missing = given?.find((topic) => nodes.image().topics.byName(topic) === undefined);
  if (missing !== undefined) return `topic ${missing} does not exist`;
  // The lag counts only what is readable when it is asked for.
  const wasReplicated = unreplicated() === undefined;
  let stored = await shareOffsets(nodes.client, groupId);
  const topics = new Set(given ?? [...topicsOfGroup(members, stored), ...traffic.account.members.topicsOf(groupId)]);
  const partitions = [...topics].flatMap((topic) => partitionsOfTopic(nodes, topic));
  if (partitions.length === 0) return `group ${groupId} subscribes to no existing topic`;
  const problem = unreplicated(topics);
  if (problem !== undefined) return problem;
  if (!wasReplicated) stored = await shareOffsets(nodes.client, groupId);
  const storedOf = byPartition(stored);
  const positions = partitions
    .filter((each) => storedOf(each)?.lag !== 0)
    .map((each) => ({ ...each, offset: storedOf(each)?.offset ?? -1 }));
  // The lag also counts records that were cleared, until a member fetches again.
  const counts = new Map<string, number>();
  for (const unread of await unreadRecords(nodes, positions))
    counts.set(partitionName(unread), Math.min(unread.records, storedOf(unread)?.lag ?? Infinity));
  if (counts.size === 0) return undefined;
  const open = [...counts].map(([where, count]) => `${count} in ${where}`).join(', ');
  const hint =
    members.length === 0
      ? 'It has no members'
      : 'A new member gets its partitions with its second heartbeat, and by default starts at the end (share.auto.offset.reset)';
  return `share group ${groupId} has records that are not acknowledged: ${open}. ${hint}`;
}
