import { Rate, type Clock } from '../base/index.ts';

/**
 * The replication throttles of a broker: one for the records that it sends as leader, one for those that it receives as follower.
 */
export class ReplicationThrottles {
  readonly leader: ReplicationThrottle;
  readonly follower: ReplicationThrottle;

  constructor(
    options: Omit<ReplicationThrottleOptions, 'bytesPerSecond'> & {
      readonly leaderBytesPerSecond: () => number | undefined;
      readonly followerBytesPerSecond: () => number | undefined;
    },
  ) {
    this.leader = new ReplicationThrottle({ ...options, bytesPerSecond: options.leaderBytesPerSecond });
    this.follower = new ReplicationThrottle({ ...options, bytesPerSecond: options.followerBytesPerSecond });
  }

  /** Applies a topic's configs. */
  configure(topic: string, configs: ReadonlyMap<string, string>): void {
    this.leader.configure(topic, configs.get('leader.replication.throttled.replicas'));
    this.follower.configure(topic, configs.get('follower.replication.throttled.replicas'));
  }
}

export interface ReplicationThrottleOptions {
  readonly nodeId: number;
  readonly clock: Clock;
  /** `leader.replication.throttled.rate` or `follower.replication.throttled.rate`; undefined for no limit. */
  readonly bytesPerSecond: () => number | undefined;
  /** `replication.quota.window.size.seconds`, in ms */
  readonly windowMs: number;
  /** `replication.quota.window.num` */
  readonly windows: number;
}

const ALL = '*';

/**
 * Limits the replication traffic of selected partitions, which this broker sends as leader or receives as follower (KIP-73). Only
 * replicas outside the ISR are held back while the rate is exceeded.
 */
export class ReplicationThrottle {
  readonly #options: ReplicationThrottleOptions;
  /** The throttled partitions by topic. */
  readonly #topics = new Map<string, typeof ALL | ReadonlySet<number>>();
  readonly #rate: Rate;

  constructor(options: ReplicationThrottleOptions) {
    this.#options = options;
    this.#rate = new Rate({ samples: options.windows, sampleMs: options.windowMs });
  }

  /** Whether any partition is throttled. */
  get isActive(): boolean {
    return this.#topics.size > 0;
  }

  /** Sets a topic's throttled replicas: `*`, or pairs of partition and broker such as `0:1,1:2`. */
  configure(topic: string, replicas: string | undefined): void {
    const value = replicas?.trim() ?? '';
    if (value === ALL) return void this.#topics.set(topic, ALL);
    const partitions = new Set<number>();
    for (const pair of value === '' ? [] : value.split(',')) {
      const [partition, broker] = pair.split(':').map(Number);
      if (partition !== undefined && broker === this.#options.nodeId) partitions.add(partition);
    }
    if (partitions.size > 0) this.#topics.set(topic, partitions);
    else this.#topics.delete(topic);
  }

  isThrottled(topic: string, partition: number): boolean {
    const partitions = this.#topics.get(topic);
    return partitions === ALL || partitions?.has(partition) === true;
  }

  /** Counts replicated bytes if the partition is throttled. */
  record(topic: string, partition: number, bytes: number): void {
    if (bytes === 0 || !this.isThrottled(topic, partition)) return;
    this.#rate.add(bytes, this.#options.clock.elapsed());
  }

  /** Whether the average rate of the last windows is above the limit. */
  get isExceeded(): boolean {
    const { clock, bytesPerSecond } = this.#options;
    const limit = bytesPerSecond();
    return limit !== undefined && this.#rate.perSecond(clock.elapsed()) > limit;
  }
}
