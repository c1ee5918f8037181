import type { BrokerConfig } from '../config/index.ts';
import type { CreateTopicsRequest } from '../wire/messages/index.ts';

export const GROUPS_TOPIC = '__consumer_offsets';
export const TRANSACTIONS_TOPIC = '__transaction_state';
export const SHARE_STATE_TOPIC = '__share_group_state';

type TopicToCreate = CreateTopicsRequest['topics'][number];

interface InternalTopic {
  /** Prefix of the configs with which the topic is created. */
  readonly configPrefix: string;
  readonly partitionCount: (config: BrokerConfig) => number;
  readonly replicationFactor: (config: BrokerConfig) => number;
  readonly configs: (config: BrokerConfig) => Readonly<Record<string, string>>;
}

/** The coordinators' topics, created as by Kafka's AutoTopicCreationManager. */
const INTERNAL_TOPICS: ReadonlyMap<string, InternalTopic> = new Map([
  [
    GROUPS_TOPIC,
    {
      configPrefix: 'offsets.topic',
      partitionCount: (config) => config.get('offsets.topic.num.partitions'),
      replicationFactor: (config) => config.get('offsets.topic.replication.factor'),
      configs: (config) => ({
        'compression.type': 'producer',
        'cleanup.policy': 'compact',
        'segment.bytes': String(config.get('offsets.topic.segment.bytes')),
      }),
    },
  ],
  [
    TRANSACTIONS_TOPIC,
    {
      configPrefix: 'transaction.state.log',
      partitionCount: (config) => config.get('transaction.state.log.num.partitions'),
      replicationFactor: (config) => config.get('transaction.state.log.replication.factor'),
      configs: (config) => ({
        'unclean.leader.election.enable': 'false',
        'compression.type': 'uncompressed',
        'cleanup.policy': 'compact',
        'min.insync.replicas': String(config.get('transaction.state.log.min.isr')),
        'segment.bytes': String(config.get('transaction.state.log.segment.bytes')),
      }),
    },
  ],
  [
    SHARE_STATE_TOPIC,
    {
      configPrefix: 'share.coordinator.state.topic',
      partitionCount: (config) => config.get('share.coordinator.state.topic.num.partitions'),
      replicationFactor: (config) => config.get('share.coordinator.state.topic.replication.factor'),
      configs: (config) => ({
        'compression.type': 'producer',
        'cleanup.policy': 'delete',
        'retention.ms': '-1',
        'min.insync.replicas': String(config.get('share.coordinator.state.topic.min.isr')),
        'segment.bytes': String(config.get('share.coordinator.state.topic.segment.bytes')),
      }),
    },
  ],
]);

/** Whether a topic stores the records of a coordinator. */
export const isInternalTopic = (name: string): boolean => INTERNAL_TOPICS.has(name);

/** Prefix of the configs with which an internal topic is created. */
export const configPrefixOf = (name: string): string | undefined => INTERNAL_TOPICS.get(name)?.configPrefix;

const CONTROLLERS_DEFAULT = -1;

/**
 * The settings of an automatically created topic: internal topics have their own configs. Other topics get the defaults that are
 * set on this broker, otherwise those of the controller.
 */
export function topicToCreate(
  name: string,
  config: BrokerConfig,
  configs: Readonly<Record<string, string>> = {},
): TopicToCreate {
  const internal = INTERNAL_TOPICS.get(name);
  const defaultOf = (setting: 'num.partitions' | 'default.replication.factor'): number =>
    config.isSet(setting) ? config.get(setting) : CONTROLLERS_DEFAULT;
  return {
    name,
    numPartitions: internal?.partitionCount(config) ?? defaultOf('num.partitions'),
    replicationFactor: internal?.replicationFactor(config) ?? defaultOf('default.replication.factor'),
    assignments: [],
    configs: Object.entries(internal?.configs(config) ?? configs).map(([key, value]) => ({ name: key, value })),
  };
}
