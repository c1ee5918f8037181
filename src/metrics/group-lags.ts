import { forEachInSlices, nextTurn, type Clock } from '../base/index.ts';
import type { BrokerAccess } from '../client/index.ts';
import type { MemberClient } from '../admin/index.ts';
import type { ShardSet } from '../coordinator/index.ts';
import type { GroupApi, GroupApis, GroupReply, GroupRequest, RequestContext } from '../groups/index.ts';
import type { Replicas } from '../replication/index.ts';
import { decodeCompatible, ErrorCode } from '../wire/index.ts';
import { ConsumerProtocolAssignment } from '../wire/messages/index.ts';
import { shareLags } from './share-lags.ts';

/** The shards of the group coordinator. */
export type GroupShards = Pick<ShardSet<unknown, unknown, GroupRequest, GroupReply, unknown>, 'request' | 'partitions'>;

export interface GroupOffset {
  readonly topic: string;
  readonly partition: number;
  readonly committed: number;
  /** Number of offsets from the committed offset to the high watermark; undefined if no leader answers. */
  lag: number | undefined;
  /** Age of the first record of the lag; undefined if it is unknown. */
  lagMs?: number | undefined;
}

/** A partition that is assigned to a member and has no committed offset. */
interface Uncommitted extends Pick<GroupOffset, 'topic' | 'partition'> {
  readonly committed: undefined;
  readonly member: MemberClient;
  /** Its records from where the member began, or all if that is unknown; undefined if no leader answers. */
  lag: number | undefined;
}

export interface GroupFigures {
  readonly groupId: string;
  readonly state: string;
  readonly type: string;
  /** Undefined if they are unknown, and for share and streams groups. */
  readonly members: number | undefined;
  readonly offsets: readonly GroupOffset[];
  readonly uncommitted: readonly Uncommitted[];
}

/** Limits for one turn of the event loop. */
const GROUPS_PER_TURN = 20;
const OFFSETS_PER_TURN = 1_000;

const BROKER_CONTEXT: RequestContext = { version: 5, clientId: '', clientHost: '' };

export interface LagSources {
  readonly groups: GroupShards;
  readonly replicas: Pick<Replicas, 'leader'>;
  readonly access: BrokerAccess;
  readonly clock: Clock;
}

/**
 * The groups that this broker coordinates. It loads the client only for partitions that other brokers lead, or that have records but no commit.
 * @param maxOffsets once more offsets than this are collected, further groups are returned without offsets
 */
export async function groupLags(sources: LagSources, maxOffsets: number): Promise<GroupFigures[]> {
  const committed = await committedOffsets(sources, maxOffsets);
  const shareIds = committed.filter(({ type }) => type === 'share').map(({ groupId }) => groupId);
  const shared = await shareLags(shareIds, maxOffsets, sources);
  const groups: GroupFigures[] = committed.map((group) =>
    group.type === 'share' ? { ...group, offsets: shared.get(group.groupId) ?? [] } : group,
  );
  const remote: (GroupOffset | Uncommitted)[] = [];
  await nextTurn(sources.clock);
  await forEachInSlices(sources.clock, groups, ({ offsets, uncommitted }) => {
    for (const each of [...offsets, ...uncommitted]) {
      if (each.lag !== undefined) continue;
      const led = sources.replicas.leader(each.topic, each.partition);
      // Only a request tells where a member began.
      if (typeof led === 'number' || (each.committed === undefined && led.highWatermark > led.logStartOffset))
        remote.push(each);
      // The high watermark of a new leader may be too low, which would hide a lag.
      else if (!led.isHighWatermarkStale)
        each.lag = Math.max(0, led.highWatermark - (each.committed ?? led.logStartOffset));
    }
  });
  if (remote.length > 0) await (await import('./remote-lag.ts')).addRemoteLags(remote, sources);
  return groups;
}

/** Requests groups and offsets from the coordinator as a client would, a few per turn. Skips shards that are loading or closed. */
async function committedOffsets({ groups: shards, clock }: LagSources, maxOffsets: number): Promise<GroupFigures[]> {
  const figures: GroupFigures[] = [];
  let collected = 0;
  let uncommittedRoom = maxOffsets;
  let inThisTurn = 0;
  for (const shard of shards.partitions) {
    const ask: Ask = (api, request) => requestFromShard(shards, shard, api, request);
    const listed = await ask('listGroups', { statesFilter: [], typesFilter: [] });
    for (const { groupId, groupState: state = '', groupType: type = '' } of listed?.groups ?? []) {
      const request = { groupId, memberId: null, memberEpoch: -1, topics: null, requireStable: false };
      const committed = collected <= maxOffsets ? await ask('offsetFetch', request) : undefined;
      inThisTurn += OFFSETS_PER_TURN / GROUPS_PER_TURN;
      for (const { partitions } of committed?.topics ?? []) inThisTurn += partitions.length;
      if (inThisTurn >= OFFSETS_PER_TURN) {
        inThisTurn = 0;
        await nextTurn(clock);
      }
      const offsets: GroupOffset[] = [];
      for (const { name: topic = '', partitions } of committed?.topics ?? [])
        for (const { partitionIndex: partition, committedOffset } of partitions)
          offsets.push({ topic, partition, committed: committedOffset, lag: undefined, lagMs: undefined });
      const assignments = state === 'Empty' ? [] : await assignmentsOf(ask, groupId, type);
      const members = type === 'classic' || type === 'consumer' ? assignments?.length : undefined;
      const assigned = committed === undefined || uncommittedRoom < 0 ? [] : (assignments?.flat() ?? []);
      const uncommitted = withoutOffset(assigned, offsets);
      figures.push({ groupId, state, type, members, offsets, uncommitted });
      uncommittedRoom -= uncommitted.length;
      inThisTurn += uncommitted.length;
      collected += offsets.length;
    }
  }
  return figures;
}

type Ask = <A extends GroupApi>(
  api: A,
  request: GroupApis[A]['request'],
) => Promise<GroupApis[A]['response'] | undefined>;

type Assignment = readonly {
  readonly topic: string;
  readonly partitions: readonly number[];
  readonly member: MemberClient;
}[];

const ofMember = (
  { clientId = '', clientHost = '' }: Partial<MemberClient>,
  topics: readonly Omit<Assignment[number], 'member'>[],
): Assignment => topics.map(({ topic, partitions }) => ({ topic, partitions, member: { clientId, clientHost } }));

/** The assignment of each member. Undefined if the shard is not available, and for a share group, which commits no offsets. */
async function assignmentsOf(ask: Ask, groupId: string, type: string): Promise<Assignment[] | undefined> {
  if (type === 'classic') {
    const group = await ask('describeGroup', { groupId });
    return group?.members?.map((member) =>
      group.protocolType === 'consumer' && member.memberAssignment
        ? ofMember(
            member,
            decodeCompatible(ConsumerProtocolAssignment, member.memberAssignment)?.assignedPartitions ?? [],
          )
        : [],
    );
  }
  if (type === 'consumer')
    return (await ask('describeConsumerGroup', { groupId }))?.members?.map((member) =>
      ofMember(
        member,
        (member.assignment?.topicPartitions ?? []).map(({ topicName: topic = '', partitions = [] }) => ({
          topic,
          partitions,
        })),
      ),
    );
  const group = type === 'streams' ? await ask('describeStreamsGroup', { groupId }) : undefined;
  return group?.members?.map((member) =>
    (member.assignment?.activeTasks ?? []).flatMap(({ subtopologyId, partitions = [] }) => {
      const subtopology = group.topology?.subtopologies?.find((each) => each.subtopologyId === subtopologyId);
      return ofMember(
        member,
        (subtopology?.sourceTopics ?? []).map((topic) => ({ topic, partitions })),
      );
    }),
  );
}

function withoutOffset(assigned: Assignment, offsets: readonly GroupOffset[]): Uncommitted[] {
  if (assigned.length === 0) return [];
  const seen = new Set(offsets.map(({ topic, partition }) => `${topic} ${partition}`));
  const uncommitted: Uncommitted[] = [];
  for (const { topic, partitions, member } of assigned)
    for (const partition of partitions) {
      if (!seen.has(`${topic} ${partition}`))
        uncommitted.push({ topic, partition, member, committed: undefined, lag: undefined });
      // A custom assignor can give a partition to several members.
      seen.add(`${topic} ${partition}`);
    }
  return uncommitted;
}

/** Undefined if the shard is not available. */
async function requestFromShard<A extends GroupApi>(
  shards: GroupShards,
  shard: number,
  api: A,
  request: GroupApis[A]['request'],
): Promise<GroupApis[A]['response'] | undefined> {
  try {
    const groupRequest = { api, request, context: BROKER_CONTEXT } as GroupRequest;
    const reply = (await shards.request(shard, groupRequest)).response as GroupApis[A]['response'];
    return 'errorCode' in reply && reply.errorCode !== ErrorCode.NONE ? undefined : reply;
  } catch {
    return undefined;
  }
}
