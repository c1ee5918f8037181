import type { Clock, Logger } from '../base/index.ts';
import type { BrokerConfig } from '../config/index.ts';
import {
  missingFeature,
  SHARE_VERSION,
  type Cluster,
  type MetadataDelta,
  type MetadataImage,
} from '../metadata/index.ts';
import type { PartitionLeader, Replicas } from '../replication/index.ts';
import {
  autoTopics,
  coordinatorTopic,
  SHARE_STATE_TOPIC,
  topicToCreate,
  type BufferPool,
  type ShareAccess,
} from '../server/index.ts';
import type { Share, ShareFigures } from '../share/index.ts';
import type { CreatePeers } from './peers.ts';
import { shareSettings } from './share-settings.ts';

export interface LazyShareOptions {
  readonly nodeId: number;
  readonly cluster: Cluster;
  readonly replicas: Replicas;
  readonly peersFor: CreatePeers;
  readonly pool: BufferPool;
  readonly config: () => BrokerConfig;
  readonly clock: Clock;
  readonly networkClock: Clock;
  readonly logger: Logger;
}

/** Loads the module `share` for the first request of a share group, or when this broker leads a part of their state. */
export class LazyShare implements ShareAccess {
  readonly stateTopic;
  readonly #options: LazyShareOptions;
  /** The leaders of the state topic that were elected before the module was loaded. */
  readonly #elected = new Map<number, PartitionLeader>();
  #share: Share | undefined;
  #loading: Promise<Share> | undefined;
  #isClosed = false;
  #hasWarned = false;

  constructor(options: LazyShareOptions) {
    const { cluster, config, replicas, logger } = options;
    this.#options = options;
    const loading = (partition: number): Promise<void> | undefined =>
      this.#share === undefined
        ? this.#loading?.then(({ coordinator }) => coordinator.loading(partition))
        : this.#share.coordinator.loading(partition);
    this.stateTopic = coordinatorTopic(
      { topic: SHARE_STATE_TOPIC, loading },
      {
        current: () => cluster.image().topics.byName(SHARE_STATE_TOPIC),
        partitionsWhenCreated: () => topicToCreate(SHARE_STATE_TOPIC, config()).numPartitions,
      },
    );
    replicas.onLeadership({
      elected: (topic, partition, leader) => {
        if (topic !== SHARE_STATE_TOPIC) return;
        if (this.#share !== undefined) return this.#share.coordinator.elected(partition, leader);
        this.#elected.set(partition, leader);
        this.#import().catch((error: unknown) => logger.error('the share coordinator could not be loaded', { error }));
      },
      resigned: (topic, partition) => {
        if (topic !== SHARE_STATE_TOPIC) return;
        this.#elected.delete(partition);
        this.#share?.coordinator.resigned(partition);
      },
    });
  }

  /** Undefined if share groups have not been used. */
  get figures(): ShareFigures | undefined {
    return this.#share?.figures;
  }

  get hasDeadLetters(): boolean {
    return this.#share?.hasDeadLetters ?? false;
  }

  load(): Share | Promise<Share> {
    return this.#share ?? this.#import();
  }

  whyDisabled(): string | undefined {
    const reason = missingFeature(this.#options.cluster.image().features, SHARE_VERSION, 1);
    // Java's client replaces the message of the error by its own.
    if (reason !== undefined && !this.#hasWarned) this.#options.logger.warn(`share groups are not enabled: ${reason}`);
    this.#hasWarned = reason !== undefined;
    return reason;
  }

  follow(delta: MetadataDelta, image: MetadataImage): void {
    this.#share?.follow(delta, image);
  }

  close(): void {
    this.#isClosed = true;
    this.#share?.close();
  }

  #import(): Promise<Share> {
    return (this.#loading ??= import('../share/index.ts')
      .finally(() => (this.#loading = undefined))
      .then(({ Share }) => {
        if (this.#share !== undefined) return this.#share;
        const { cluster, config, pool, networkClock, logger } = this.#options;
        const image = () => cluster.image();
        const topics = autoTopics({ cluster, forward: undefined, config, clock: networkClock, logger });
        const share = new Share({
          ...this.#options,
          settings: shareSettings(config, image, logger),
          image,
          stateTopic: this.stateTopic,
          createTopic: (name, configs) => topics.create([name], undefined, configs),
          buffers: pool,
        });
        if (this.#isClosed) share.close();
        else for (const [partition, leader] of this.#elected) share.coordinator.elected(partition, leader);
        this.#elected.clear();
        return (this.#share = share);
      }));
  }
}
