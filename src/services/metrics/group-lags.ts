import { forEachInSlices, nextTurn, type Clock } from '../../base/index.ts';
import type { BrokerAccess } from '../../client/index.ts';
import type { ShardSet } from '../../coordinator/index.ts';
import type { GroupApi, GroupApis, GroupReply, GroupRequest, RequestContext } from '../../groups/index.ts';
import type { Replicas } from '../../replication/index.ts';
import { ErrorCode } from '../../wire/index.ts';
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

export interface GroupFigures {
  readonly groupId: string;
  readonly state: string;
  readonly type: string;
  /** Undefined if they were not counted. */
  readonly members: number | undefined;
  readonly offsets: readonly GroupOffset[];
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

interface Wanted {
  /** Once more offsets than this are collected, further groups are returned without offsets. */
  readonly maxOffsets: number;
  readonly countsMembers: boolean;
}

/** The groups that this broker coordinates. It loads the client only if other brokers lead some of their partitions. */
export async function groupLags(sources: LagSources, wanted: Wanted): Promise<GroupFigures[]> {
  const committed = await committedOffsets(sources, wanted);
  const shareIds = committed.filter(({ type }) => type === 'share').map(({ groupId }) => groupId);
  const shared = await shareLags(shareIds, wanted.maxOffsets, sources);
  const groups: GroupFigures[] = committed.map((group) =>
    group.type === 'share' ? { ...group, offsets: shared.get(group.groupId) ?? [] } : group,
  );
  const remote: GroupOffset[] = [];
  await nextTurn(sources.clock);
  await forEachInSlices(sources.clock, groups, ({ offsets }) => {
    for (const each of offsets) {
      if (each.lag !== undefined) continue;
      const led = sources.replicas.leader(each.topic, each.partition);
      if (typeof led === 'number') remote.push(each);
      // The high watermark of a new leader may be too low, which would hide a lag.
      else if (!led.isHighWatermarkStale) each.lag = Math.max(0, led.highWatermark - each.committed);
    }
  });
  if (remote.length > 0) await (await import('./remote-lag.ts')).addRemoteLags(remote, sources);
  return groups;
}

/** Requests groups and offsets from the coordinator as a client would, a few per turn. Skips shards that are loading or closed. */
async function committedOffsets({ groups: shards, clock }: LagSources, wanted: Wanted): Promise<GroupFigures[]> {
  const figures: GroupFigures[] = [];
  let collected = 0;
  let inThisTurn = 0;
  for (const shard of shards.partitions) {
    const ask: Ask = (api, request) => requestFromShard(shards, shard, api, request);
    const listed = await ask('listGroups', { statesFilter: [], typesFilter: [] });
    for (const { groupId, groupState: state = '', groupType: type = '' } of listed?.groups ?? []) {
      const request = { groupId, memberId: null, memberEpoch: -1, topics: null, requireStable: false };
      const committed = collected <= wanted.maxOffsets ? await ask('offsetFetch', request) : undefined;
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
      const members = wanted.countsMembers ? await countMembers(ask, groupId, type) : undefined;
      figures.push({ groupId, state, type, members, offsets });
      collected += offsets.length;
    }
  }
  return figures;
}

type Ask = <A extends GroupApi>(
  api: A,
  request: GroupApis[A]['request'],
) => Promise<GroupApis[A]['response'] | undefined>;

async function countMembers(ask: Ask, groupId: string, type: string): Promise<number | undefined> {
  if (type !== 'classic' && type !== 'consumer') return undefined;
  const group = await ask(type === 'classic' ? 'describeGroup' : 'describeConsumerGroup', { groupId });
  return group && (group.members?.length ?? 0);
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
