import { ConfigResourceType } from '../../metadata/index.ts';
import { milliseconds, systemClock } from '../../base/index.ts';
import { byPartition, shareOffsets, type GroupDescription, type TopicPartition } from '../../client/index.ts';
import { describeGroup, offsetsOfGroup } from '../../operations/target/index.ts';
import type { WaitOptions } from '../api/index.ts';
import type { Kit } from '../assembly/kit.ts';
import { consumes, listedPartitions, missingSubscriptions, unownedPartitions } from './obstacles.ts';

/** A member that takes no step towards its positions for this time has paused its partitions, or no longer polls, ms. No request says so. */
const IDLE_MS = 2_000;
/** Unless the test gives a longer timeout. */
const MAX_WAIT_MS = 15_000;

interface StartingMember {
  readonly memberId: string;
  /** The partitions that it has not fetched, and that have no committed offset to begin at. */
  readonly unknown: readonly TopicPartition[];
  /** Whether it has a partition without a committed offset for which it has not shown where it begins. */
  readonly needsLookup: boolean;
}

/** A leader can assign nothing before it has the metadata of its topics, and a cooperative rebalance takes two rounds. */
export const ownsAllPartitions = (kit: Kit, group: GroupDescription): boolean =>
  !consumes(group) ||
  (group.members.some(({ assignment }) => assignment.length > 0) &&
    unownedPartitions(kit, group).length + missingSubscriptions(kit, group).length === 0);

/**
 * Resolves when no member is still looking for its first offsets. With `auto.offset.reset=latest`, such a member would miss a record that
 * is produced now. A member that takes no further step, as a paused one does, is ready only if it has committed offsets.
 */
export async function untilMembersHaveStarted(
  kit: Kit,
  groupId: string,
  timeout: WaitOptions['timeout'],
): Promise<void> {
  const timeoutMs = milliseconds(timeout ?? 1);
  // A timeout of 0 asks for one look at the group.
  if (timeoutMs === 0) return;
  let unknown: readonly TopicPartition[] = [];
  const check = async (): Promise<true | undefined> => {
    const group = await describeGroup(kit.nodes, groupId);
    unknown = [];
    if (group === undefined || group.members.length === 0) return true;
    if (group.state !== 'Stable' || !ownsAllPartitions(kit, group)) return undefined;
    if (!consumes(group)) return true;
    if (hasUnsentAssignment(kit, group)) return undefined;
    const starting = await startingMembers(kit, group);
    unknown = starting.flatMap((member) => member.unknown);
    return starting.every((member) => isIdle(kit, groupId, member, group.type === 'share')) || undefined;
  };
  const missing = (): string =>
    unknown.length === 0
      ? `group ${groupId} is not ready: it is rebalancing again`
      : `group ${groupId} would miss the next records: no member has fetched ${listedPartitions(unknown)}. Let its consumers poll, and resume paused partitions`;
  await kit.activity.until(check, { timeout: Math.max(timeoutMs, MAX_WAIT_MS), missing });
  if (unknown.length > 0)
    await kit.activity.until(async () => ((await check()) && unknown.length === 0) || undefined, { timeout, missing });
}

/** With the consumer protocol, the description of a group can have an assignment before the response that carries it is sent. */
const hasUnsentAssignment = ({ traffic }: Kit, { groupId, type, members }: GroupDescription): boolean =>
  type === 'consumer' &&
  members.some(({ memberId, assignment }) => {
    const { firstAssignedMs, joined, isWaiting = true } = traffic.account.members.get(groupId, memberId) ?? {};
    return assignment.length > 0 && firstAssignedMs === undefined && (joined !== undefined || isWaiting);
  });

function isIdle(
  { traffic }: Kit,
  groupId: string,
  { memberId, needsLookup }: StartingMember,
  isShare: boolean,
): boolean {
  const { members } = traffic.account;
  const member = members.get(groupId, memberId);
  const assignedMs = members.assignedMs(groupId);
  const { lookedUpMs = 0, listedMs = 0, askedMs = 0, disturbedRequests = 0, library } = member?.last.client ?? {};
  // A paused member asks for its offsets too, and with the Java client for the end of its partitions. One that has not is only slow.
  const lastLookupMs = library === 'java' ? listedMs : Math.max(askedMs, listedMs);
  const isSlow = disturbedRequests > 0 || lastLookupMs < (member?.lastAssignedMs ?? 0);
  return !(needsLookup && isSlow && !isShare) && systemClock.elapsed() - Math.max(assignedMs, lookedUpMs) >= IDLE_MS;
}

/** The members that have not shown where they begin. A committed offset does not show it: by default, Platformatic's client ignores it. */
async function startingMembers(
  { nodes, traffic }: Kit,
  { groupId, type, members }: GroupDescription,
): Promise<StartingMember[]> {
  const { account } = traffic;
  const assignedMs = account.members.assignedMs(groupId);
  const isShare = type === 'share';
  // Such a group misses no record, and stores its start only with its first acknowledgement.
  const reset = nodes.image().configs.of(ConfigResourceType.group, groupId).get('share.auto.offset.reset');
  if (isShare && reset?.trim() === 'earliest') return [];
  const stored = isShare ? await shareOffsets(nodes.client, groupId) : await offsetsOfGroup(nodes, groupId);
  const storedOf = byPartition(stored.filter(({ offset }) => offset >= 0));
  const connected = account.members.connected();
  return members.flatMap(({ memberId, clientId, assignment }) => {
    // Many clients have one default id, so the fetches of another group can look like those of this member.
    const own = connected.filter(({ last }) => last.client.id === clientId);
    const others = [...new Set(own.map((each) => each.groupId))].filter((each) => each !== groupId);
    const { firstAssignedMs = 0, last } = account.members.get(groupId, memberId) ?? {};
    const positionsOf = ({ topic: name, partition }: TopicPartition) => {
      const topic = nodes.image().topics.byName(name);
      const positions = topic === undefined ? [] : account.fetches.positions({ topic, partition });
      return positions.filter(({ link, isCurrent }) => isCurrent && link.client.id === clientId);
    };
    const isFetched = (each: TopicPartition): boolean => {
      const found = positionsOf(each);
      const readers = 1 + others.filter((other) => account.members.topicsOf(other).has(each.topic)).length;
      return (
        found.length >= readers &&
        found.some(({ link }) => (account.fetches.lastOf(link)?.arrivedMs ?? 0) >= assignedMs)
      );
    };
    const hasNoOffset = (each: TopicPartition): boolean => storedOf(each) === undefined;
    // A reader without a group can have the same id too. The member fetches only after it has the partition, and has asked where it begins.
    const isNewFetch = (each: TopicPartition): boolean =>
      positionsOf(each).some(({ sinceMs }) => sinceMs >= firstAssignedMs);
    const isOwnFetch = (each: TopicPartition): boolean =>
      isNewFetch(each) && (!hasNoOffset(each) || (last?.client.listedMs ?? 0) >= firstAssignedMs);
    const waiting = assignment.filter((each) => (isShare ? hasNoOffset(each) : !(isFetched(each) && isOwnFetch(each))));
    const unknown = waiting.filter((each) => hasNoOffset(each) && (isShare || !isFetched(each)));
    return waiting.length === 0
      ? []
      : { memberId, unknown, needsLookup: waiting.some((each) => hasNoOffset(each) && !isNewFetch(each)) };
  });
}
