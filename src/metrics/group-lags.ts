import type { Clock } from '../base/index.ts';
import type { BrokerAccess, TopicPartition } from '../client/index.ts';
import type { ShardSet } from '../coordinator/index.ts';
import type { GroupApi, GroupApis, GroupReply, GroupRequest, RequestContext } from '../groups/index.ts';
import type { Replicas } from '../replication/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { shareLags } from './share-lags.ts';

/** The shards of the group coordinator. */
export type GroupShards = Pick<ShardSet<unknown, unknown, GroupRequest, GroupReply, unknown>, 'request' | 'partitions'>;

export interface GroupFigures {
  readonly groupId: string;
  readonly state: string;
  readonly type: string;
  readonly offsets: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly committed: number;
    /** Number of offsets from the committed offset to the high watermark; undefined if no leader answers. */
    readonly lag: number | undefined;
  }[];
}

/** Number of groups handled in one turn of the event loop. */
const GROUPS_PER_TURN = 20;

const BROKER_CONTEXT: RequestContext = { version: 5, clientId: '', clientHost: '' };

interface LagSources {
  readonly groups: GroupShards;
  readonly replicas: Pick<Replicas, 'leader'>;
  readonly access: BrokerAccess;
  readonly clock: Clock;
}

/** The groups that this broker coordinates. It loads the client only if other brokers lead some of their partitions. */
export async function groupLags(sources: LagSources, maxOffsets: number): Promise<GroupFigures[]> {
  const groups = await Promise.all(
    (await localLags(sources, maxOffsets)).map(async (group) =>
      group.type === 'share' ? { ...group, offsets: await shareLags(group.groupId, sources) } : group,
    ),
  );
  const remote: TopicPartition[] = groups.flatMap(({ offsets }) => offsets.filter(({ lag }) => lag === undefined));
  if (remote.length === 0) return groups;
  const { remoteLag } = await import('./remote-lag.ts');
  const lagOf = await remoteLag(remote, sources);
  return groups.map((group) => ({
    ...group,
    offsets: group.offsets.map((each) => ({ ...each, lag: each.lag ?? lagOf(each, each.committed).lag })),
  }));
}

/**
 * Requests groups and offsets from the coordinator as a client would, a few per turn. Skips shards that are loading or closed.
 * Once `maxOffsets` offsets are collected, further groups are returned without offsets.
 */
async function localLags({ groups: shards, replicas, clock }: LagSources, maxOffsets: number): Promise<GroupFigures[]> {
  const figures: GroupFigures[] = [];
  let offsets = 0;
  for (const shard of shards.partitions) {
    const listed = await requestFromShard(shards, shard, 'listGroups', { statesFilter: [], typesFilter: [] });
    for (const { groupId, groupState, groupType } of listed?.groups ?? []) {
      const group = { groupId, state: groupState ?? '', type: groupType ?? '' };
      const request = { groupId, memberId: null, memberEpoch: -1, topics: null, requireStable: false };
      const committed =
        offsets < maxOffsets ? await requestFromShard(shards, shard, 'offsetFetch', request) : undefined;
      const lags = (committed?.topics ?? []).flatMap(({ name = '', partitions }) =>
        partitions.map(({ partitionIndex, committedOffset }) => {
          const led = replicas.leader(name, partitionIndex);
          const lag = typeof led === 'number' ? undefined : Math.max(0, led.highWatermark - committedOffset);
          return { topic: name, partition: partitionIndex, committed: committedOffset, lag };
        }),
      );
      offsets += lags.length;
      figures.push({ ...group, offsets: lags });
      if (figures.length % GROUPS_PER_TURN === 0) await new Promise<void>((done) => clock.endOfTurn(done));
    }
  }
  return figures;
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
