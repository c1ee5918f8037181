import type { Precondition, ShardSet } from '../../coordinator/index.ts';
import type {
  GroupApi,
  GroupApis,
  GroupReply,
  GroupRequest,
  RequestContext as GroupContext,
  TransactionEnd,
} from '../../groups/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { requestFromAllShards, requestFromShard, type ListingOptions } from './shard-requests.ts';
import { coordinatorTopic, type CoordinatorTopic, type CoordinatorTopicOptions } from './coordinator-topic.ts';
import { tellShards, type MetadataFollower } from './metadata-follower.ts';
import type { RequestContext } from '../route.ts';

/**
 * Sends requests to the group coordinators on this broker. Resolves to an error code if the coordinator is unavailable.
 */
export interface GroupCoordinator extends CoordinatorTopic, MetadataFollower {
  request<A extends GroupApi>(
    api: A,
    groupId: string,
    request: GroupApis[A]['request'],
    context: RequestContext,
    precondition?: Precondition,
  ): Promise<GroupApis[A]['response'] | number>;
  /** Sends the request to every shard on this broker. */
  requestFromAll<A extends GroupApi>(
    api: A,
    request: GroupApis[A]['request'],
    context: RequestContext,
  ): Promise<(GroupApis[A]['response'] | number)[]>;
  /**
   * Commits or aborts the offsets of a transaction in one partition of the internal topic. Resolves to an error code.
   */
  endTransaction(partition: number, end: TransactionEnd, precondition: Precondition): Promise<number>;
  /** Gives these members more time to send heartbeats and to rejoin. */
  postponeTimeouts(memberIds: ReadonlySet<string>, byMs: number): void;
}

type GroupShards = Pick<
  ShardSet<unknown, unknown, GroupRequest, GroupReply, unknown>,
  'topic' | 'request' | 'partitions' | 'loading' | 'canCommit'
>;

/** Requests that do nothing but write to the log. */
const WRITING: ReadonlySet<GroupApi> = new Set([
  'offsetCommit',
  'txnOffsetCommit',
  'offsetDelete',
  'deleteGroup',
  'endTransaction',
]);

interface GroupCoordinatorOptions extends CoordinatorTopicOptions, ListingOptions {
  /** Whether this broker leads the partition in the metadata that the groups see. */
  readonly isElected: (partition: number) => boolean;
}

export function groupCoordinator(shards: GroupShards, options: GroupCoordinatorOptions): GroupCoordinator {
  const topic = coordinatorTopic(shards, options);
  const requestFromPartition = <A extends GroupApi>(
    partition: number,
    api: A,
    request: GroupApis[A]['request'],
    context: GroupContext,
    precondition?: Precondition,
  ): Promise<GroupApis[A]['response'] | number> => {
    if (WRITING.has(api) && !shards.canCommit(partition)) return Promise.resolve(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    return requestFromShard(shards, partition, { api, request, context } as GroupRequest, precondition);
  };
  return {
    ...topic,
    request(api, groupId, request, context, precondition) {
      const partition = topic.partitionOf(groupId);
      // A shard can load before the update with its election ends. Until then, it would take new topics for deleted ones.
      if (!options.isElected(partition)) return Promise.resolve(ErrorCode.NOT_COORDINATOR);
      return requestFromPartition(partition, api, request, groupContext(context), precondition);
    },
    requestFromAll: (api, request, context) =>
      requestFromAllShards(shards, options, (partition) =>
        requestFromPartition(partition, api, request, groupContext(context)),
      ),
    async endTransaction(partition, end, precondition) {
      const answer = await requestFromPartition(partition, 'endTransaction', end, BROKER_ITSELF, precondition);
      return typeof answer === 'number' ? answer : ErrorCode.NONE;
    },
    follow({ topics: { deleted: topics } }) {
      if (topics.length === 0) return;
      tellShards(shards, (partition, isLate) =>
        requestFromPartition(partition, 'topicsDeleted', { topics, isLate }, BROKER_ITSELF),
      );
    },
    postponeTimeouts(memberIds, byMs) {
      for (const partition of shards.partitions)
        void requestFromPartition(partition, 'postponeTimeouts', { memberIds, byMs }, BROKER_ITSELF);
    },
  };
}

const BROKER_ITSELF: GroupContext = { version: 0, clientId: '', clientHost: '' };

const groupContext = ({ version, clientId, connection, rights }: RequestContext): GroupContext => ({
  version,
  clientId: clientId ?? '',
  clientHost: `/${connection.clientAddress}`,
  mayDescribe: rights && ((topic) => rights.includes('Describe', 'Topic', topic)),
});
