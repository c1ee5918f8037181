import { byPartition, partitionName, type GroupDescription, type PartitionOffset } from '../../client/index.ts';
import { topicsOfGroup } from '../../admin/index.ts';
import { check, listOf, text } from '../../input/index.ts';
import { describeGroup, offsetsOfGroup } from '../../operations/target/index.ts';
import { partitionsOfTopic, unreadRecords } from '../access/reading.ts';
import { noteLogEnds, type Unreplicated } from '../access/replicating.ts';
import type { WaitOptions } from '../api/index.ts';
import type { Kit } from '../assembly/kit.ts';
import { untilMarkersAreWritten } from '../access/ending-transactions.ts';
import { withCheckedNames } from './misspelt-names.ts';
import { obstacles } from './obstacles.ts';
import { shareLag } from './share-lag.ts';
import { subscribedBy } from './subscriptions.ts';
import { checkWaitOptions } from '../access/waiting.ts';

/** The default of `auto.commit.interval.ms` in the Java client and in librdkafka. */
const AUTO_COMMIT_MS = 5_000;

interface Progress {
  readonly group: GroupDescription | undefined;
  /** The committed offset of each partition that the group must read; -1 without a commit. */
  readonly positions: readonly PartitionOffset[];
  /** The reason why there is no lag to measure. */
  readonly problem: string | undefined;
}

export async function waitForZeroLag(
  kit: Kit,
  groupId: string,
  options: WaitOptions & { readonly topics?: readonly string[] },
): Promise<void> {
  check(text, groupId, 'group');
  checkWaitOptions('waitForZeroLag', options, { topics: listOf(text) });
  const { topics, timeout } = options;
  if (topics?.length === 0) throw new Error('topics is an empty list');
  let progress: Progress;
  let unreplicated: Unreplicated | undefined;
  let markers: Promise<void> | undefined;
  const wait = kit.activity.until(
    async () => {
      unreplicated ??= noteLogEnds(kit.nodes, topics ?? [...kit.nodes.image().topics].map(({ name }) => name));
      await (markers ??= untilMarkersAreWritten(kit.nodes, kit.activity));
      progress = await progressOf(kit, groupId, topics, unreplicated);
      if (progress.problem !== undefined) return undefined;
      if (progress.positions.length === 0) return true;
      return (await unreadRecords(kit.nodes, progress.positions, true)).length === 0 ? true : undefined;
    },
    {
      timeout,
      subject: `zero lag of group ${groupId}`,
      missing: async (timeoutMs) =>
        [
          progress.problem ?? (await describeLag(kit, groupId, progress, timeoutMs)),
          ...obstacles(kit, progress.group),
        ].join('\n'),
    },
  );
  await withCheckedNames(kit, { group: groupId, topics }, wait);
}

async function progressOf(
  kit: Kit,
  groupId: string,
  given: readonly string[] | undefined,
  unreplicated: Unreplicated,
): Promise<Progress> {
  const { nodes } = kit;
  const group = await describeGroup(nodes, groupId);
  if (group?.type === 'share')
    return { group, positions: [], problem: await shareLag(kit, group, given, unreplicated) };
  const committed = await offsetsOfGroup(nodes, groupId);
  const topics = new Set(given ?? [...topicsOfGroup(group?.members ?? [], committed), ...observedTopics(kit, group)]);
  const committedOf = byPartition(committed);
  const positions = [...topics]
    .flatMap((topic) => partitionsOfTopic(nodes, topic))
    .map((each) => ({ ...each, offset: committedOf(each)?.offset ?? -1 }));
  const missing = given?.find((topic) => nodes.image().topics.byName(topic) === undefined);
  if (missing !== undefined) return { group, positions, problem: `topic ${missing} does not exist` };
  const why = group === undefined ? 'it does not exist' : 'it subscribes to no existing topic';
  return {
    group,
    positions,
    problem: positions.length > 0 ? unreplicated(topics) : `group ${groupId} has committed nothing: ${why}`,
  };
}

/** The coordinator names no topics during a rebalance, after a consumer has crashed and left, or if consumers use `assign()`. */
function observedTopics(kit: Kit, group: GroupDescription | undefined): readonly string[] {
  if (group === undefined) return [];
  const { members, offsets } = kit.traffic.account;
  const current = subscribedBy(kit, group);
  if (group.state === 'Stable') return current;
  const earlier = members.topicsOf(group.groupId);
  return [...current, ...(earlier.size > 0 ? earlier : offsets.askedTopicsOf(group.groupId))];
}

async function describeLag(
  { nodes, traffic }: Kit,
  groupId: string,
  { group, positions }: Progress,
  timeoutMs: number,
): Promise<string> {
  const members = group?.members ?? [];
  const counts = new Map<string, number>();
  let isFetched = true;
  for (const unread of await unreadRecords(nodes, positions)) {
    const { records, pending } = unread;
    if (records > pending) counts.set(partitionName(unread), records - pending);
    if (pending > 0) counts.set(`${partitionName(unread)} behind an open transaction`, pending);
    const topic = nodes.image().topics.byName(unread.topic);
    const offsetOf = (clientId: string): number =>
      topic === undefined ? -1 : traffic.account.fetches.offsetOf(clientId, { ...unread, topic });
    isFetched &&= pending === 0 && members.some(({ clientId }) => offsetOf(clientId) > unread.lastOffset);
  }
  const lag = `group ${groupId} has unread records: ${[...counts].map(([where, count]) => `${count} in ${where}`).join(', ')}`;
  if (members.length === 0) return `${lag}. It has no members`;
  if (!isFetched) return lag;
  const later = timeoutMs <= AUTO_COMMIT_MS ? ', which is later than this timeout' : '';
  return (
    `${lag}. Its consumers have fetched past these records, but have not committed them. An automatic commit comes after ` +
    `auto.commit.interval.ms (by default ${AUTO_COMMIT_MS} ms${later}). ` +
    'Records that a consumer skips with auto.offset.reset=latest may never be committed'
  );
}
