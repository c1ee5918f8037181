import type { Random } from '../../base/index.ts';
import {
  describeTopic,
  topicConfig,
  type BrokerConfig,
  type DescribedConfig,
  type TopicConfig,
} from '../../config/index.ts';
import type { DiskNameRule } from '../../storage/index.ts';
import { ConfigResourceType } from '../configs.ts';
import { ELIGIBLE_LEADER_REPLICAS_VERSION, METADATA_VERSION } from '../features.ts';
import type { MetadataImage } from '../image.ts';
import { CORDONED_DIRECTORIES_LEVEL, type MetadataRecord } from '../record.ts';
import type { MutationQuotas } from './mutation-quotas.ts';
import type { BrokerSessions } from './broker-sessions.ts';

/**
 * The effective configs of topics, cached for one set of dynamic configs of the cluster and this node. Topics without own
 * configs share one entry.
 */
export class EffectiveConfigs {
  readonly broker: BrokerConfig;
  readonly #clusterDefaults: ReadonlyMap<string, string>;
  readonly #brokerOverrides: ReadonlyMap<string, string>;
  /** Keyed by the map of the topic's own configs, which all images share until it changes. */
  readonly #topics = new WeakMap<ReadonlyMap<string, string>, TopicConfig>();
  #normalTopic: TopicConfig | undefined;
  #normalDescription: readonly DescribedConfig[] | undefined;

  constructor(staticConfig: BrokerConfig, image: MetadataImage) {
    this.#clusterDefaults = image.configs.of(ConfigResourceType.broker, '');
    this.#brokerOverrides = image.configs.of(ConfigResourceType.broker, String(staticConfig.get('node.id')));
    this.broker = staticConfig.with({ clusterDefaults: this.#clusterDefaults, brokerOverrides: this.#brokerOverrides });
  }

  /**
   * Whether the cache is valid for this image. Compares maps by identity, because images share a map until it changes.
   */
  isOf({ configs }: MetadataImage): boolean {
    const nodeId = String(this.broker.get('node.id'));
    return (
      configs.of(ConfigResourceType.broker, '') === this.#clusterDefaults &&
      configs.of(ConfigResourceType.broker, nodeId) === this.#brokerOverrides
    );
  }

  topic(own: ReadonlyMap<string, string>): TopicConfig {
    if (own.size === 0) return (this.#normalTopic ??= topicConfig(this.broker, own));
    let config = this.#topics.get(own);
    if (config === undefined) this.#topics.set(own, (config = topicConfig(this.broker, own)));
    return config;
  }

  describeTopic(own: ReadonlyMap<string, string>): readonly DescribedConfig[] {
    if (own.size > 0) return describeTopic(this.broker, own);
    return (this.#normalDescription ??= describeTopic(this.broker, own));
  }
}

/** The metadata, the node's configs and the sessions of brokers, on which the controller bases its decisions. */
export class ControllerContext {
  readonly image: MetadataImage;
  readonly random: Random;
  readonly configs: EffectiveConfigs;
  readonly sessions: BrokerSessions;
  readonly mutationQuotas: MutationQuotas;
  /** The time by the monotonic clock. */
  readonly elapsedMs: number;
  readonly diskNameRule: DiskNameRule | undefined;
  /** Whether another cluster may have continued from the same next producer id. */
  readonly hasCopiedProducerIds: boolean;
  readonly #events: string[] = [];

  constructor(
    image: MetadataImage,
    services: {
      readonly configs: EffectiveConfigs;
      readonly random: Random;
      readonly sessions: BrokerSessions;
      readonly mutationQuotas: MutationQuotas;
      readonly elapsedMs: number;
      readonly diskNameRule: DiskNameRule | undefined;
      readonly hasCopiedProducerIds: boolean;
    },
  ) {
    this.image = image;
    this.configs = services.configs;
    this.random = services.random;
    this.sessions = services.sessions;
    this.mutationQuotas = services.mutationQuotas;
    this.elapsedMs = services.elapsedMs;
    this.diskNameRule = services.diskNameRule;
    this.hasCopiedProducerIds = services.hasCopiedProducerIds;
  }

  /** Lines for the operator's log. */
  get events(): readonly string[] {
    return this.#events;
  }

  report(event: string): void {
    this.#events.push(event);
  }

  /** The controller's configs, static and dynamic. */
  get config(): BrokerConfig {
    return this.configs.broker;
  }

  /** The effective configs of a topic. */
  topicConfig(topic: string): TopicConfig {
    return this.configs.topic(this.image.configs.of(ConfigResourceType.topic, topic));
  }

  get isElrEnabled(): boolean {
    return (this.image.features.get(ELIGIBLE_LEADER_REPLICAS_VERSION) ?? 0) > 0;
  }

  /** Whether brokers can cordon log directories. */
  get canCordon(): boolean {
    return (this.image.features.get(METADATA_VERSION) ?? 0) >= CORDONED_DIRECTORIES_LEVEL;
  }

  /** Whether the broker is neither fenced nor shutting down. */
  isActive(brokerId: number): boolean {
    const broker = this.image.brokers.get(brokerId);
    return broker !== undefined && !broker.fenced && !broker.inControlledShutdown;
  }
}

export interface Decision<Response> {
  readonly records: readonly MetadataRecord[];
  readonly response: Response;
}

/** The decision on the first part of a long request. */
export interface PartialDecision<Rest> {
  readonly records: readonly MetadataRecord[];
  /** The remaining part. */
  readonly rest: Rest;
}

/**
 * Maximum number of partitions that one request can create, and of the records that it can write (the maximum records of a batch
 * in Kafka's QuorumController).
 */
export const MAX_RECORDS_PER_REQUEST = 10_000;
