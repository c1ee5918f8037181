import {
  type Clock,
  type FileSystem,
  type KeptPorts,
  type Logger,
  type LoggerLevel,
  type Random,
} from '../base/index.ts';
import type { BrokerAccess } from '../client/index.ts';
import type { RemoteStorageSettings } from '../config/index.ts';
import type { GroupEvent } from '../groups/index.ts';
import type { MetadataImage } from '../metadata/index.ts';
import type { Connect } from '../adapters/network/index.ts';
import type { ObjectStore } from '../adapters/object-store/index.ts';
import type { Replicas } from '../replication/index.ts';
import type { ClientWatch, ConnectionContext, Interceptor, OwnRequests } from '../server/index.ts';
import type { TieredStorage } from '../remote/tiered/index.ts';
import type { ConsoleAccess } from './console-access.ts';
import type { CandidateNode } from './controller.ts';
import type { RegistryListener } from './schema-registry.ts';
import type { ListenerPlan } from './settings.ts';
import type { Validation } from './validation.ts';

/** The disk, clock, randomness and logger of a broker or controller; real or simulated. */
export interface Environment {
  readonly fs: FileSystem;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Opens connections to other nodes; by default over TCP, with the configured TLS and SASL. */
  readonly connect?: Connect;
  /** Whether the broker runs with `--memory`. */
  readonly isInMemory?: boolean;
  /** Whether the test kit runs the node. It then accepts weak certificates, with a warning. */
  readonly isForTests?: boolean;
  /** Whether the node began with a copy of a data folder (`--from`). */
  readonly isPreloaded?: boolean | undefined;
  /** When the machine booted, ms since the epoch. Earlier writes may be lost in a power loss. Unset for files in memory and for test brokers. */
  readonly bootTimeMs?: (() => number) | undefined;
  /** Differs after a reboot. Unset like `bootTimeMs`. */
  readonly bootId?: (() => string) | undefined;
  /** The number of files that the process may have open, if it is known. */
  readonly openFileLimit?: () => number | undefined;
  /** Level of all loggers at the start; INFO by default. */
  readonly logLevel?: LoggerLevel;
}

/** The address at which clients reach a listener. */
export interface Address {
  readonly listener: string;
  readonly host: string;
  readonly port: number;
}

/** A running broker. */
export interface Broker {
  readonly nodeId: number;
  readonly clusterId: string;
  /** The advertised addresses in the order of the `listeners` config, with the opened ports. */
  readonly addresses: readonly Address[];
  /** The port that each listener is open on, by its name. */
  readonly openPorts: ReadonlyMap<string, number>;
  /** The current cluster metadata. */
  image(): MetadataImage;
  /** Sends a request to this broker without a connection. */
  readonly request: OwnRequests;
  /** For a client that reaches the whole cluster with the rights of this broker. */
  readonly access: BrokerAccess;
  readonly forConsole: ConsoleAccess;
  /** The partitions on this broker. */
  readonly replicas: Pick<Replicas, 'opening' | 'replica' | 'leader' | 'checkpointLogStartsLater'>;
  /** Undefined without remote storage. */
  readonly tiered: Pick<TieredStorage, 'figures' | 'runOnce'> | undefined;
  /** Gives these group members more time to send heartbeats and to rejoin. */
  postponeTimeouts(memberIds: ReadonlySet<string>, byMs: number): void;
  /** Resolves when the coordinators of groups and transactions are loaded, and have appended the records of their current work. */
  coordinatorsIdle(): Promise<void>;
  /** Whether records of share groups wait for their dead-letter topics. */
  hasDeadLetters(): boolean;
  /** Runs retention, compaction and the tasks of tiered storage now. Resolves when they are done. */
  cleanLogs(): Promise<void>;
  /** Returns the response that a client with this connection context would get. Both frames are without their size. */
  answerFrame(frame: Buffer, client: ConnectionContext): Promise<Buffer>;
  /** Port of `/metrics` and `/health`; undefined if they are off. */
  readonly metricsPort: number | undefined;
  /** Port of the schema registry; undefined if it is off. */
  readonly schemaRegistryPort: number | undefined;
  /** Sends a request to the schema registry without a connection and with all rights; undefined if it is off. */
  readonly schemaRegistry: ((request: Request) => Promise<Response>) | undefined;
  /** Checks records against their schemas. */
  readonly validator: Validation['validator'];
  /** Resolves when the broker must be closed, because its disk or its metadata log has failed. */
  readonly failed: Promise<Error>;
  /** Saves the last snapshot in remote storage, before all brokers close without a handover. */
  prepareClusterStop(): Promise<void>;
  /**
   * Stops answering requests, flushes the logs and unlocks the log directories. A second call waits for the first.
   * @param options.handsOver false if no controller is left that could elect other leaders for the partitions of this broker.
   * In a second call, false cancels a handover in progress.
   * @param options.isKilled whether a test has killed the broker, which then saves no snapshot in remote storage
   */
  close(options?: { readonly handsOver?: boolean; readonly isKilled?: boolean }): Promise<void>;
}

/** Controls that only test brokers have. */
export interface BrokerControls {
  /** Receives each request of a client before the handler. */
  readonly interceptor?: Interceptor | undefined;
  /** Listening sockets that stay open when the broker closes. */
  readonly keptPorts: KeptPorts;
  /** The clock for connections and long polls. `Environment.clock` is the clock for records and deadlines. */
  readonly networkClock: Clock;
  readonly onGroupEvent?: ((event: GroupEvent) => void) | undefined;
  readonly watch?: ClientWatch | undefined;
  /** The broker skips these ids and adds those that it gives out. The controller's own count goes back with a reset. */
  readonly usedProducerIds?: Set<number> | undefined;
}

export type BrokerObserver = Pick<BrokerControls, 'interceptor' | 'onGroupEvent' | 'watch'>;

export interface BrokerExtras {
  /** Listeners of this node's controller for other nodes. By default, there are none. */
  readonly controllerListeners?: readonly ListenerPlan[] | undefined;
  /** The controller of a voter with a store. The broker waits for it, and closes it last. */
  readonly candidate?:
    | Pick<
        CandidateNode,
        'ready' | 'activeEpoch' | 'problem' | 'isMovingIn' | 'storeFigures' | 'isStranded' | 'failed' | 'close'
      >
    | undefined;
  readonly controls?: BrokerControls | undefined;
  /** For a broker without `controls`: sees the requests of clients and the changes of groups. */
  readonly observer?: BrokerObserver | undefined;
  /** Cluster id of new log directories; random by default. */
  readonly newClusterId?: string | undefined;
  /** Address of the schema registry. By default there is none. */
  readonly schemaRegistry?: RegistryListener | undefined;
  /** By default there is no tiered storage. */
  readonly remoteStorage?: RemoteStorageSettings | undefined;
  /** Replaces the store of `remoteStorage`. */
  readonly objectStore?: ObjectStore | undefined;
}
