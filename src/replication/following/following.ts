import type { Clock, Logger } from '../../base/index.ts';
import { javaHashCode } from '../../coordinator/index.ts';
import type { ControllerRequests, MetadataImage } from '../../metadata/index.ts';
import { NodeClient, Peers, type Address, type Connect } from '../../adapters/network/index.ts';
import type { RemoteTier } from '../remote-tier.ts';
import type { ReplicationThrottle } from '../replication-throttle.ts';
import { PartitionFollower, type FollowerOptions } from './follower.ts';
import { LeaderRecovery } from './leader-recovery.ts';
import type { LeaderRecoveryOptions } from './recovery-options.ts';
import { ResponseBuffer } from './response-buffer.ts';
import { type FetcherConfig, ReplicaFetcher, type ReplicaFetcherOptions } from './replica-fetcher.ts';

export interface FollowingOptions extends Pick<ReplicaFetcherOptions, 'checkpointRecovery' | 'storeLogStarts'> {
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
  /** The address of a broker on the listener between brokers; undefined if the metadata have none. */
  readonly addressOf: (nodeId: number) => Address | undefined;
  readonly connect: Connect;
  readonly controller: ControllerRequests;
  readonly config: FetcherConfig;
  /** `num.replica.fetchers` */
  readonly fetchersPerLeader: () => number;
  readonly throttle: ReplicationThrottle;
  readonly remoteTier: () => RemoteTier | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Settings for fetching from other brokers. */
export type FollowingSettings = Omit<
  FollowingOptions,
  | 'nodeId'
  | 'clock'
  | 'logger'
  | 'throttle'
  | 'brokerEpoch'
  | 'addressOf'
  | 'checkpointRecovery'
  | 'storeLogStarts'
  | 'remoteTier'
> & {
  /** The address of a broker on the listener between brokers; undefined if it has none. */
  readonly addressOf: (brokerId: number, image: MetadataImage) => Address | undefined;
};

interface Running {
  readonly fetcher: ReplicaFetcher;
  readonly address: Address;
  readonly followers: Set<PartitionFollower>;
}

/**
 * The followers on this broker, and `num.replica.fetchers` fetchers for each leader (Kafka's ReplicaFetcherManager). A separate
 * module, which a single node never loads.
 */
export class Following {
  readonly #options: FollowingOptions;
  readonly #running = new Map<string, Running>();
  /** The key in `#running` of each follower that fetches. */
  readonly #keys = new Map<PartitionFollower, string>();
  #fetchersPerLeader: number;
  #recovery: LeaderRecovery | undefined;

  constructor(options: FollowingOptions) {
    this.#options = options;
    this.#fetchersPerLeader = options.fetchersPerLeader();
  }

  follower(options: Omit<FollowerOptions, 'clock'>): PartitionFollower {
    return new PartitionFollower({ ...options, clock: this.#options.clock });
  }

  /** Starts to fetch from the follower's current leader, unless there is none, its address is unknown, or the log has a loss. */
  start(follower: PartitionFollower): void {
    this.stop(follower);
    const { leader } = follower;
    const address = this.#options.addressOf(leader);
    if (address === undefined || follower.lostFrom !== undefined) return;
    const index = this.#indexOf(follower);
    const key = `${leader}-${index}`;
    let running = this.#running.get(key);
    if (running === undefined || !isSame(running.address, address)) {
      const former = running;
      running = { fetcher: this.#create(leader, index, address), address, followers: new Set(former?.followers) };
      this.#running.set(key, running);
      former?.fetcher.close();
      for (const other of running.followers) running.fetcher.add(other);
    }
    running.followers.add(follower);
    running.fetcher.add(follower);
    this.#keys.set(follower, key);
  }

  stop(follower: PartitionFollower): void {
    const running = this.#running.get(this.#keys.get(follower) ?? '');
    this.#keys.delete(follower);
    running?.followers.delete(follower);
    running?.fetcher.remove(follower);
  }

  /**
   * Must be called after each change of metadata or configs: closes idle fetchers, and applies a changed `num.replica.fetchers`.
   */
  settle(): void {
    const fetchersPerLeader = this.#options.fetchersPerLeader();
    if (fetchersPerLeader !== this.#fetchersPerLeader) {
      this.#fetchersPerLeader = fetchersPerLeader;
      for (const follower of [...this.#keys.keys()]) this.start(follower);
    }
    for (const [key, { fetcher, followers }] of this.#running) {
      if (followers.size > 0) continue;
      fetcher.close();
      this.#running.delete(key);
    }
  }

  /** Starts to find leaders for the partitions of withheld replicas, unless that is in progress. */
  recoverLeaders(options: Omit<LeaderRecoveryOptions, keyof FollowingOptions | 'peers'>): void {
    if (this.#recovery?.isClosed === false || options.withheld().length === 0) return;
    const peers = new Peers({ ...this.#options, clientId: `broker-${this.#options.nodeId}-leader-recovery` });
    this.#recovery = new LeaderRecovery({ ...this.#options, ...options, peers });
  }

  close(): void {
    this.#recovery?.close();
    for (const { fetcher } of this.#running.values()) fetcher.close();
    this.#running.clear();
    this.#keys.clear();
  }

  /** The index of the follower's fetcher, as in Apache Kafka (AbstractFetcherManager.getFetcherId). */
  #indexOf({ log: { topic, partition } }: PartitionFollower): number {
    const hash = (Math.imul(31, javaHashCode(topic)) + partition) | 0;
    return (hash === -(2 ** 31) ? 0 : Math.abs(hash)) % this.#fetchersPerLeader;
  }

  #create(leaderId: number, index: number, { host, port }: Address): ReplicaFetcher {
    const { nodeId, connect, clock } = this.#options;
    const clientId = `broker-${nodeId}-fetcher-${index}`;
    const buffer = new ResponseBuffer();
    const allocate = (bytes: number): Buffer => buffer.take(bytes);
    const client = new NodeClient({ host, port, clientId, connect, clock, allocate });
    return new ReplicaFetcher({ ...this.#options, leaderId, client, buffer });
  }
}

const isSame = (one: Address, other: Address): boolean => one.host === other.host && one.port === other.port;
