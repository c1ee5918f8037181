import type { ConfigValue, Properties } from '../definitions/definition.ts';
import { imitatesBeforeKafka4, TIMESTAMP_DIFFERENCE } from '../definitions/removed-topic-configs.ts';
import { topicConfigs, topicSynonyms, type TopicConfigName, type TopicConfigValues } from '../definitions/topics.ts';
import type { BrokerConfig } from './broker-config.ts';
import { resourceValue } from './resource-value.ts';

/** The effective configs of one topic. */
export interface TopicConfig {
  get<N extends TopicConfigName>(name: N): TopicConfigValues[N];
}

/** Returns the configs of a topic; those it does not set come from the broker. */
export function topicConfig(broker: BrokerConfig, own: Properties): TopicConfig {
  const difference = imitatesBeforeKafka4(broker) ? own.get(TIMESTAMP_DIFFERENCE) : undefined;
  const overrides =
    difference === undefined
      ? own
      : new Map([
          ['message.timestamp.before.max.ms', difference],
          ['message.timestamp.after.max.ms', difference],
          ...own,
        ]);
  const values = new Map<string, ConfigValue>();
  for (const definition of topicConfigs.values()) {
    const synonym = topicSynonyms[definition.name as TopicConfigName];
    values.set(definition.name, resourceValue(definition, overrides, broker, synonym));
  }
  // `topicConfigs` defines both the parser and the type of each name.
  return { get: (name) => values.get(name) as TopicConfigValues[typeof name] };
}
