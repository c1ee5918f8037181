import {
  allSucceeded,
  committedOffsets,
  describeGroups,
  listGroups,
  type GroupDescription,
  type PartitionOffset,
} from '../../client/index.ts';
import { GROUPS_TOPIC } from '../../server/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { ClusterAccess } from './target.ts';

/** A search for the coordinator would create its topic. */
const hasCoordinator = (target: ClusterAccess): boolean => target.image().topics.byName(GROUPS_TOPIC) !== undefined;

/** The state of a group of any kind; undefined if it does not exist. */
export async function describeGroup(target: ClusterAccess, groupId: string): Promise<GroupDescription | undefined> {
  if (!hasCoordinator(target)) return undefined;
  const groups = await describeGroups(target.client, [groupId]);
  return groups[0]?.error?.code === ErrorCode.GROUP_ID_NOT_FOUND ? undefined : allSucceeded(groups)[0];
}

/** Includes groups that only have offsets. Every broker must run. */
export async function groupIdsOf(target: ClusterAccess): Promise<readonly string[]> {
  return hasCoordinator(target) ? (await listGroups(target.client)).map(({ groupId }) => groupId) : [];
}

/** The committed offsets, without those of open transactions. */
export async function offsetsOfGroup(target: ClusterAccess, groupId: string): Promise<readonly PartitionOffset[]> {
  if (!hasCoordinator(target)) return [];
  return allSucceeded(await committedOffsets(target.client, [groupId])).flatMap(({ offsets }) => offsets);
}
