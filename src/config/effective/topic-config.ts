import { isInRelease, type ConfigValue, type Properties } from '../definitions/definition.ts';
import { IMITATED_RELEASE, imitatesBeforeKafka4, TIMESTAMP_DIFFERENCE } from '../definitions/removed-configs.ts';
import { topicConfigs, topicSynonyms, type TopicConfigName, type TopicConfigValues } from '../definitions/topics.ts';
import type { BrokerConfig } from './broker-config.ts';
import { resourceValue } from './resource-value.ts';

/** The effective configs of one topic. */
export interface TopicConfig {
  get<N extends TopicConfigName>(name: N): TopicConfigValues[N];
}

/** Returns the configs of a topic; those it does not set come from the broker. */
export function topicConfig(broker: BrokerConfig, own: Properties): TopicConfig {
  const values = new Map<string, ConfigValue>();
  for (const definition of topicConfigs.values()) {
    const synonym = topicSynonyms[definition.name as TopicConfigName];
    values.set(definition.name, resourceValue(definition, own, broker, synonym));
  }
  // As in Kafka 3.6, `message.timestamp.difference.max.ms` replaces each of the two limits that has its default
  // (LogConfig.getMessageTimestampBeforeMaxMs).
  for (const difference of imitatesBeforeKafka4(broker) ? timestampDifferences(broker, own) : [])
    for (const name of TIMESTAMP_LIMITS) if (Number(values.get(name)) >= 2 ** 63) values.set(name, Number(difference));
  // `topicConfigs` defines both the parser and the type of each name.
  return { get: (name) => values.get(name) as TopicConfigValues[typeof name] };
}

const TIMESTAMP_LIMITS = ['message.timestamp.before.max.ms', 'message.timestamp.after.max.ms'] as const;

/** In the order in which they apply. Since Kafka 3.6 the broker's value comes first, because it is the default of both limits. */
function timestampDifferences(broker: BrokerConfig, own: Properties): string[] {
  const topicValue = own.get(TIMESTAMP_DIFFERENCE);
  const brokerValue = broker.layers.at(-1)?.properties.get(`log.${TIMESTAMP_DIFFERENCE}`);
  const values = isOfLaterRelease(TIMESTAMP_LIMITS[0], broker)
    ? [topicValue ?? brokerValue]
    : [brokerValue, topicValue];
  return values.filter((value) => value !== undefined);
}

/** Whether the imitated release does not have this topic config yet. */
export function isOfLaterRelease(name: string, broker: BrokerConfig): boolean {
  const definition = topicConfigs.get(name);
  return definition !== undefined && !isInRelease(definition, broker.layers.at(-1)?.properties.get(IMITATED_RELEASE));
}
