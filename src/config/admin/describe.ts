import { brokerConfigs, brokerSynonyms, definitionOf, type BrokerConfigName } from '../definitions/brokers.ts';
import { clientMetricsConfigs } from '../definitions/client-metrics.ts';
import type { ConfigDefinition, ConfigType, Properties } from '../definitions/definition.ts';
import { groupConfigs, groupSynonym, STREAMS_ASSIGNOR } from '../definitions/groups.ts';
import { withCommas } from '../definitions/text.ts';
import { withOlderLimit } from '../definitions/older-limits.ts';
import { imitatesBeforeKafka4, removedBrokerConfigs, removedTopicConfigs } from '../definitions/removed-configs.ts';
import { topicConfigs, topicSynonyms, type TopicConfigName } from '../definitions/topics.ts';
import { configSource, type BrokerConfig, type ConfigSource } from '../effective/broker-config.ts';
import { streamsAssignorNames } from '../effective/group-config.ts';
import { standaloneProperties } from '../definitions/node-defaults.ts';
import { isOfLaterRelease } from '../effective/topic-config.ts';

/** The value that one source has for a config or for one of its synonyms. */
export interface DescribedSynonym {
  readonly name: string;
  readonly value: string | null;
  readonly source: ConfigSource;
}

/** One config in a DescribeConfigs response (Kafka's ConfigHelper), with the fields of all versions. */
export interface DescribedConfig {
  readonly name: string;
  /** Null for sensitive configs and those without a value. */
  readonly value: string | null;
  readonly readOnly: boolean;
  readonly isSensitive: boolean;
  readonly configSource: ConfigSource;
  readonly configType: number;
  readonly documentation: string | null;
  /** In order of precedence. */
  readonly synonyms: readonly DescribedSynonym[];
}

/** The type numbers in DescribeConfigs; 0 stands for an unknown config. */
const typeNumbers: Readonly<Record<ConfigType, number>> = {
  boolean: 1,
  string: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  class: 8,
  password: 9,
};

/** All configs of a broker that Kafka lists, and all others that are set. Sorted by name. */
export function describeBroker(config: BrokerConfig): DescribedConfig[] {
  const names = new Set([...brokerConfigs.values()].filter((each) => !each.internal).map((each) => each.name));
  if (imitatesBeforeKafka4(config)) for (const name of removedBrokerConfigs.keys()) names.add(name);
  for (const layer of config.layers) for (const name of layer.properties.keys()) names.add(name);
  return [...names].sort().map((name) => {
    const synonyms = synonymsOf(config, name);
    return described(name, definitionOf(name), brokerValue(config, name), isReadOnly(name), synonyms);
  });
}

/** The cluster-wide defaults, which belong to the broker resource with the empty name. Contains only what is set. */
export function describeClusterDefaults(clusterDefaults: Properties): DescribedConfig[] {
  const source = configSource.dynamicDefaultBroker;
  return [...clusterDefaults].sort(byName).map(([name, text]) => {
    const value = shown(definitionOf(name), text);
    return described(name, definitionOf(name), value, isReadOnly(name), [{ name, value, source }]);
  });
}

/** All configs of a topic, including those inherited from the broker. Sorted by name. */
export function describeTopic(config: BrokerConfig, overrides: Properties): DescribedConfig[] {
  const entries: DescribedConfig[] = [];
  const definitions = imitatesBeforeKafka4(config)
    ? [...topicConfigs.values(), ...removedTopicConfigs.values()].sort((a, b) => (a.name < b.name ? -1 : 1))
    : topicConfigs.values();
  for (const definition of definitions) {
    const own = ownText(definition, overrides);
    if ((definition.internal || isOfLaterRelease(definition.name, config)) && own === undefined) continue;
    const removed = removedBrokerConfigs.get(`log.${definition.name}`);
    const synonym = removed?.supported ? removed.name : topicSynonyms[definition.name as TopicConfigName];
    entries.push(describedResource(config, definition, own, configSource.topic, synonym));
  }
  return entries;
}

/** All configs of a group, including those inherited from the broker. Sorted by name. */
export function describeGroup(config: BrokerConfig, overrides: Properties): DescribedConfig[] {
  const listed = [...groupConfigs.values()].filter(({ name, internal }) => !internal || overrides.has(name));
  return listed.map((definition) => {
    const own = ownText(definition, overrides);
    const synonym = groupSynonym(definition.name);
    const entry = describedResource(config, definition, own, configSource.group, synonym);
    if (definition.name === STREAMS_ASSIGNOR)
      return { ...entry, value: own ?? streamsAssignorNames(config)[0] ?? null };
    if (synonym !== undefined) return entry;
    const standing = { name: definition.name, value: definition.defaultValue, source: configSource.default };
    return { ...entry, synonyms: [...entry.synonyms, standing] };
  });
}

/** The configs of a client metrics subscription. Sorted by name. */
export function describeClientMetrics(overrides: Properties): DescribedConfig[] {
  return [...clientMetricsConfigs.values()].map((definition) => {
    const { name } = definition;
    const own = ownText(definition, overrides);
    const synonyms = own === undefined ? [] : [{ name, value: own, source: configSource.clientMetrics }];
    return described(name, definition, own ?? definition.defaultValue, false, synonyms);
  });
}

function describedResource(
  config: BrokerConfig,
  definition: ConfigDefinition,
  own: string | undefined,
  source: ConfigSource,
  synonym: string | undefined,
): DescribedConfig {
  const { name, defaultValue } = definition;
  const mine = own === undefined ? [] : [{ name, value: own, source }];
  const inherited = synonym === undefined ? [] : synonymsOf(config, synonym);
  const standing = synonym === undefined ? defaultValue : effectiveText(config, synonym);
  return described(name, definition, own ?? standing, false, [...mine, ...inherited]);
}

function described(
  name: string,
  definition: ConfigDefinition | undefined,
  value: string | null,
  readOnly: boolean,
  synonyms: readonly DescribedSynonym[],
): DescribedConfig {
  return {
    name,
    value,
    readOnly,
    isSensitive: definition?.sensitive ?? true,
    configSource: synonyms[0]?.source ?? configSource.default,
    configType: definition === undefined ? 0 : typeNumbers[definition.type],
    documentation: definition?.doc ?? null,
    synonyms,
  };
}

function isReadOnly(name: string): boolean {
  return (brokerConfigs.get(name)?.scope ?? 'read-only') === 'read-only';
}

/** Hides the values of sensitive configs, and of unknown ones because they may be sensitive. */
function shown(definition: ConfigDefinition | undefined, text: string | null): string | null {
  return definition === undefined || definition.sensitive ? null : text;
}

/** The canonical text of a value that the topic or group sets. */
function ownText(definition: ConfigDefinition, overrides: Properties): string | undefined {
  const text = overrides.get(definition.name);
  if (text === undefined) return undefined;
  const parsed = withOlderLimit(definition).parse(text);
  return 'message' in parsed ? undefined : parsed.text;
}

function brokerValue(config: BrokerConfig, name: string): string | null {
  const definition = definitionOf(name);
  if (definition === undefined || !brokerConfigs.has(name)) {
    const layer = config.layers.find((each) => each.properties.has(name));
    return shown(definition, layer?.properties.get(name) ?? removedBrokerConfigs.get(name)?.defaultValue ?? null);
  }
  // Like Kafka, shows the default instead of the static value if only a synonym has a dynamic value.
  const synonyms = brokerSynonyms(name);
  const dynamic = config.layers.filter((layer) => layer.source !== configSource.staticBroker);
  const isOverruled = dynamic.some((layer) => synonyms.some((each) => layer.properties.has(each)));
  const isOwn = dynamic.some((layer) => layer.properties.has(name));
  return shown(definition, isOverruled && !isOwn ? definition.defaultValue : config.text(name as BrokerConfigName));
}

/** The values of a config and its synonyms in all layers. Starts with the first value under the config's own name. */
function synonymsOf(config: BrokerConfig, name: string): DescribedSynonym[] {
  const names = brokerSynonyms(name);
  const all: DescribedSynonym[] = [];
  for (const { source, properties } of config.layers) {
    for (const each of names) {
      const given = properties.get(each);
      const text = each === 'log.dirs' && given !== undefined ? withCommas(given) : given;
      // The default of an imitated release is a default to clients too.
      const isDefault =
        source === configSource.staticBroker && config.isNodeDefault(each) && !standaloneProperties.has(each);
      if (text !== undefined)
        all.push({
          name: each,
          value: shown(definitionOf(each), text),
          source: isDefault ? configSource.default : source,
        });
    }
  }
  for (const each of names) {
    const value = brokerConfigs.get(each)?.defaultValue ?? null;
    if (value !== null) all.push({ name: each, value, source: configSource.default });
  }
  const first = all.findIndex((each) => each.name === name);
  return first === -1 ? [] : all.slice(first);
}

/**
 * The text of the effective value. For a long that a JavaScript number cannot hold exactly, this is the configured
 * text.
 */
function effectiveText(config: BrokerConfig, synonym: string): string | null {
  if (removedBrokerConfigs.has(synonym)) return brokerValue(config, synonym);
  const name = synonym as BrokerConfigName;
  const value = config.get(name);
  const isDerived = Number.isSafeInteger(value) && brokerConfigs.get(name)?.type !== 'double';
  if (isDerived) return String(value);
  return config.text(name) ?? config.text(name === 'log.flush.interval.ms' ? 'log.flush.scheduler.interval.ms' : name);
}

function byName(a: readonly [string, string], b: readonly [string, string]): number {
  return a[0] < b[0] ? -1 : 1;
}
