import { brokerConfigs } from '../definitions/brokers.ts';
import { isInRelease, type Properties } from '../definitions/definition.ts';
import { groupConfigs } from '../definitions/groups.ts';
import { standaloneProperties } from '../definitions/node-defaults.ts';
import { topicConfigs } from '../definitions/topics.ts';
import { removedBrokerConfigs, removedTopicConfigs } from '../definitions/removed-configs.ts';

/**
 * Values that cause no warning: those of a single node, and the thread count in the properties file that Apache Kafka
 * ships.
 */
const usualValues: Properties = new Map([...standaloneProperties, ['num.recovery.threads.per.data.dir', '1']]);

const tables = { broker: brokerConfigs, topic: topicConfigs, group: groupConfigs } as const;

/**
 * Returns the given configs that Ottla does not implement yet, except those with usual values, for a warning at start.
 */
export function unsupportedConfigs(properties: Properties, kind: keyof typeof tables = 'broker'): string[] {
  return [...properties]
    .filter(([name, text]) => {
      const definition = tables[kind].get(name);
      if (definition === undefined || definition.supported) return false;
      const parsed = definition.parse(text);
      return 'message' in parsed || ![definition.defaultValue, usualValues.get(name)].includes(parsed.text);
    })
    .map(([name]) => name)
    .sort();
}

/** One sentence for each of these broker or topic configs that the release has removed. */
export const removedConfigNotes = (names: Iterable<string>, release: string | undefined): string[] =>
  [...names].flatMap((name) => {
    const definition = removedBrokerConfigs.get(name) ?? removedTopicConfigs.get(name);
    return definition === undefined || isInRelease(definition, release)
      ? []
      : `${name} has no effect, because Kafka ${definition.removedIn} has removed it`;
  });
