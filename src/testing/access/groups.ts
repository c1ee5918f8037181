import { systemClock } from '../../base/index.ts';
import type { BrokerOrCluster, TestTarget } from './target.ts';
import { ErrorCode, type Infer } from '../../wire/index.ts';
import { ConsumerGroupDescribe, DescribeGroups, OffsetFetch } from '../../wire/messages/index.ts';
import { unreadRecords } from './reading.ts';

/** The last version with topic names instead of ids. */
const OFFSETS_VERSION = 9;

const RECHECK_MS = 5;

export interface GroupDescription {
  readonly state: string;
  readonly members: readonly { readonly memberId: string; readonly clientId: string }[];
}

/** The state of a classic or consumer group; undefined if it does not exist. */
export async function describeGroup(broker: BrokerOrCluster, groupId: string): Promise<GroupDescription | undefined> {
  const classic = (await broker.request(DescribeGroups, { groups: [groupId], includeAuthorizedOperations: false }))
    .groups[0];
  if (classic?.errorCode === ErrorCode.NONE) return { state: classic.groupState, members: classic.members };
  const request = { groupIds: [groupId], includeAuthorizedOperations: false };
  const group = (await broker.request(ConsumerGroupDescribe, request)).groups[0];
  return group?.errorCode === ErrorCode.NONE ? { state: group.groupState, members: group.members } : undefined;
}

type CommittedOffsets = Infer<typeof OffsetFetch.response>['groups'][number];

async function committedOffsets(broker: BrokerOrCluster, groupId: string): Promise<CommittedOffsets | undefined> {
  const request = { groups: [{ groupId, topics: null }], requireStable: true };
  return (await broker.request(OffsetFetch, request, { version: OFFSETS_VERSION })).groups[0];
}

/** Whether the group has committed offsets. Waits until a broker that has just started has loaded them. */
export async function hasCommitted({ current }: TestTarget, groupId: string): Promise<boolean> {
  for (;;) {
    const committed = await committedOffsets(current, groupId);
    if (committed?.errorCode !== ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) return (committed?.topics ?? []).length > 0;
    await new Promise<void>((done) => systemClock.after(RECHECK_MS, done));
  }
}

/** Number of unread records by partition; undefined if the group has committed nothing yet. */
export async function lagOf(
  broker: BrokerOrCluster,
  groupId: string,
  topics?: readonly string[],
): Promise<ReadonlyMap<string, number> | undefined> {
  const committed = new Map(
    ((await committedOffsets(broker, groupId))?.topics ?? []).map(({ name, partitions }) => [
      name,
      new Map(partitions.map(({ partitionIndex, committedOffset }) => [partitionIndex, committedOffset])),
    ]),
  );
  const wanted = topics ?? [...committed.keys()];
  if (wanted.length === 0) return undefined;
  const lag = new Map<string, number>();
  for (const topic of wanted) {
    const known = broker.image().topics.byName(topic);
    if (known === undefined) return undefined;
    for (const { index } of known.partitions)
      lag.set(`${topic}-${index}`, await unreadRecords(broker, topic, index, committed.get(topic)?.get(index) ?? 0));
  }
  return lag;
}
