/** Draws broker and topic configs from the definitions: those that a release has, and that affect its clients. */
import { createHash } from 'node:crypto';
import {
  BrokerConfig,
  brokerConfigs,
  definitionOf,
  IMITATED_RELEASE,
  isInRelease,
  removedBrokerConfigs,
  removedTopicConfigs,
  standaloneProperties,
  topicConfigs,
  topicSynonyms,
  validateTopicConfigs,
  type ConfigDefinition,
  type TopicConfigName,
} from '../../../src/config/index.ts';

export const MINUTE = 60_000;
export const HOUR = 3_600_000;
export const DAY = 86_400_000;

export type Configs = Readonly<Record<string, string>>;

/** Values that change how an action ends, by the name of the broker config. Other configs get a value near their default. */
const VALUES: Readonly<Record<string, readonly (string | number | boolean)[]>> = {
  'auto.create.topics.enable': [false, false],
  'num.partitions': [3, 6],
  'default.replication.factor': [2],
  'min.insync.replicas': [2],
  'message.max.bytes': [10_000, 100_000, 500_000],
  'log.message.timestamp.difference.max.ms': [HOUR, DAY, DAY],
  'log.message.timestamp.before.max.ms': [HOUR, DAY],
  'log.message.timestamp.after.max.ms': [MINUTE, DAY],
  'log.message.timestamp.type': ['CreateTime', 'CreateTime', 'LogAppendTime'],
  'log.cleanup.policy': ['compact', 'compact,delete'],
  'log.retention.hours': [96, 720],
  'log.retention.ms': [10 * DAY],
  'log.retention.bytes': [500_000_000],
  'log.segment.bytes': [2_000_000],
  'compression.type': ['zstd', 'gzip'],
  'connections.max.reauth.ms': [HOUR],
  'group.min.session.timeout.ms': [10_000, 20_000],
  'group.max.session.timeout.ms': [50_000, 5 * MINUTE],
  'group.initial.rebalance.delay.ms': [100, 500],
  'group.coordinator.rebalance.protocols': ['classic'],
  'offset.metadata.max.bytes': [100, 1_000],
  'transaction.max.timeout.ms': [20_000, MINUTE],
  'offsets.topic.replication.factor': [1],
  'transaction.state.log.replication.factor': [1, 1],
  'transaction.state.log.min.isr': [1, 1],
};

/** Kafka 3 has these as previews, which are off. */
const OF_PREVIEW = /^group\.(consumer|share)\./;

/** A start sets these replication factors by its number of brokers, and an export of Kafka 3 cannot override them. */
export const OF_SHARE_STATE = /^share\.coordinator\.state\.topic\./;

const affectsClients = (definition: ConfigDefinition | undefined, release: string): boolean =>
  definition?.affects === 'clients' &&
  definition.supported &&
  definition.type !== 'class' &&
  isInRelease(definition, release) &&
  !(Number(release) < 4 && OF_PREVIEW.test(definition.name));

const synonymOf = (name: string): string => topicSynonyms[name as TopicConfigName] ?? `log.${name}`;

export const brokerRules = (release: string): ConfigDefinition[] =>
  [...brokerConfigs.values(), ...removedBrokerConfigs.values()].filter((each) => affectsClients(each, release));

export const topicRules = (release: string): ConfigDefinition[] =>
  [...topicConfigs.values(), ...removedTopicConfigs.values()].filter(
    (each) => isInRelease(each, release) && affectsClients(definitionOf(synonymOf(each.name)), release),
  );

function nearDefault({ type, initial: { value } }: ConfigDefinition): (number | boolean)[] {
  if (typeof value === 'boolean') return [!value];
  if (typeof value !== 'number') return [];
  return [0.9, 1.1].map((factor) => (type === 'double' ? value * factor : Math.round(value * factor)));
}

/** Each config gets one of its values, or none. The draw of one config does not depend on the others, unless they conflict. */
function draw(
  seed: string,
  definitions: readonly ConfigDefinition[],
  nameOf: (name: string) => string,
  isValid: (configs: Map<string, string>) => boolean,
): Configs {
  const drawn = new Map<string, string>();
  for (const definition of definitions) {
    const { name } = definition;
    const values = VALUES[nameOf(name)] ?? nearDefault(definition);
    const value = values[createHash('sha256').update(`${seed} ${name}`).digest().readUInt16BE() % (values.length + 1)];
    if (value !== undefined && !isValid(drawn.set(name, String(value)))) drawn.delete(name);
  }
  return Object.fromEntries(drawn);
}

export function drawnConfigs(seed: number, release: string): { readonly broker: Configs; readonly topic: Configs } {
  const read = (configs: Iterable<[string, string]>): ReturnType<typeof BrokerConfig.from> =>
    BrokerConfig.from(new Map([...standaloneProperties, [IMITATED_RELEASE, release], ...configs]));
  const { config, problems } = read([]);
  return {
    broker: draw(`${seed} broker`, brokerRules(release), String, (all) => read(all).problems.length <= problems.length),
    topic: draw(
      `${seed} topic`,
      topicRules(release),
      synonymOf,
      (all) => validateTopicConfigs(all, config).length === 0,
    ),
  };
}
