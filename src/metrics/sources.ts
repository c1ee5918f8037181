import type { AuditLog, Clock, EventLoopDelay, FileSystemFigures, Histogram } from '../base/index.ts';
import type { StoreFigures } from '../adapters/quorum-store/index.ts';
import type { BrokerAccess } from '../client/index.ts';
import type { MetadataImage } from '../metadata/index.ts';
import type { Replicas, ReplicationThrottles } from '../replication/index.ts';
import type { ShareFigures } from '../share/index.ts';
import type { LogCleanerFigures, LogDirectories } from '../storage/index.ts';
import type { GroupShards } from './group-lags.ts';
import type { Health } from './health.ts';
import type { ReplicationEvents } from './replication-events.ts';
import type { RemoteFigures } from './tiered-families.ts';
import type { TransactionShards } from './transaction-counts.ts';

/** The counters of one API. */
export interface ApiFigures {
  readonly name: string;
  /** By version. */
  readonly requests: Float64Array;
  /** By error code. */
  readonly errors: ReadonlyMap<number, number>;
  /** ms */
  readonly times: Readonly<
    Record<'queue' | 'local' | 'remote' | 'responseQueue' | 'responseSend' | 'total', Histogram>
  >;
  readonly requestBytes: number;
  readonly responseBytes: number;
  readonly inProgress: number;
}

export interface NetworkFigures {
  /** By listener. */
  readonly accepted: ReadonlyMap<string, number>;
  /** By cause. */
  readonly closed: Readonly<Record<string, number>>;
  /** By cause. */
  readonly rejected: Readonly<Record<string, number>>;
  readonly receivedBytes: number;
  readonly sentBytes: number;
}

/** The sources of all metrics, read when a page is rendered. */
export interface MetricsSources {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly image: () => MetadataImage;
  readonly replicas: Pick<
    Replicas,
    'leader' | 'leaders' | 'logs' | 'counts' | 'damagedLogs' | 'traffic' | 'topicTraffic' | 'opening'
  >;
  readonly health: () => Health;
  /** Where the active controller runs. Its id is unknown during an election. */
  readonly controller: () =>
    | { readonly kind: 'this node' | 'none' }
    | { readonly kind: 'other node'; readonly id: number | undefined };
  /** Undefined unless this node is a voter whose etcd responds. */
  readonly controllerStore: () => StoreFigures | undefined;
  readonly events: ReplicationEvents;
  readonly throttles: ReplicationThrottles;
  /** By the name of the quota. */
  readonly throttled: Readonly<Record<string, { readonly requests: number; readonly pauseMs: number }>>;
  readonly audit: AuditLog['figures'];
  readonly directories: Pick<LogDirectories, 'describe'>;
  readonly access: BrokerAccess;
  readonly groups: GroupShards;
  readonly transactions: TransactionShards;
  /** Undefined without a log cleaner. */
  readonly cleaner: () => LogCleanerFigures | undefined;
  readonly apis: () => Iterable<ApiFigures>;
  readonly network: NetworkFigures;
  /** Open connections by listener. */
  readonly connections: () => ReadonlyMap<string, number>;
  /** Size of responses that are not written to a socket yet. */
  readonly unsentBytes: () => number;
  readonly fetchSessions: () => number;
  /** Undefined if share groups have not been used. */
  readonly share: () => ShareFigures | undefined;
  /** Undefined without remote storage. */
  readonly remote: () => RemoteFigures | undefined;
  readonly fileSystem: FileSystemFigures;
  readonly eventLoopDelay: EventLoopDelay;
  readonly clock: Clock;
}
