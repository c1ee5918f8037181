/** The requests of share groups to their group coordinator. */
import type { Input } from '../../wire/index.ts';
import type {
  ShareGroupDescribeResponse,
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
} from '../../wire/messages/index.ts';
import type { ModernGroupsConfig } from '../modern/modern-group.ts';
import type { ListedPartitions } from '../partitions.ts';

export interface ShareGroupsConfig extends ModernGroupsConfig {
  /** `group.share.initialize.retry.interval.ms` */
  readonly initializeRetryIntervalMs: number;
}

/** Partitions whose state the sender of the request must now initialize or delete at the share coordinator. */
export interface StateWork {
  readonly stateEpoch: number;
  readonly topics: readonly ListedPartitions[];
}

export interface SubscribedWork extends StateWork {
  /** Topics that the group reads already. Their further partitions start at offset 0, so that no new record is skipped (KAFKA-20742). */
  readonly grownTopicIds: ReadonlySet<string>;
}

interface OfGroup {
  readonly groupId: string;
}

type OrRefusal<T> = T | { readonly errorCode: number; readonly errorMessage: string };

export interface ShareGroupApis {
  shareGroupHeartbeat: {
    request: ShareGroupHeartbeatRequest;
    response: Input<typeof ShareGroupHeartbeatResponse> & { readonly initialize?: SubscribedWork | undefined };
  };
  /** The response is an entry of `ShareGroupDescribeResponse.groups`. */
  describeShareGroup: { request: OfGroup; response: Input<typeof ShareGroupDescribeResponse>['groups'][number] };
  /** The partitions that have a state at the share coordinator. */
  listSharePartitions: { request: OfGroup; response: { readonly topics: readonly ListedPartitions[] } };
  /** For new start offsets of an empty group, which it creates if necessary. */
  beginShareInitialization: {
    request: OfGroup & { readonly topics: readonly ListedPartitions[] };
    response: OrRefusal<StateWork>;
  };
  endShareInitialization: {
    request: OfGroup & { readonly topics: readonly ListedPartitions[]; readonly hasSucceeded: boolean };
    response: Record<string, never>;
  };
  /** For the state of these topics of an empty group, or without ids, for all of it. */
  beginShareDeletion: {
    request: OfGroup & { readonly topicIds?: readonly string[] };
    response: OrRefusal<StateWork>;
  };
  endShareDeletion: { request: OfGroup & { readonly topicIds: readonly string[] }; response: Record<string, never> };
}
