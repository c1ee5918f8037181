import { assert } from '../../base/index.ts';
import {
  brokerConfigs,
  definitionOf,
  type BrokerConfigName,
  type PlainBrokerConfigValues,
} from '../definitions/brokers.ts';
import type {
  ConfigDefinition,
  ConfigProblem,
  ConfigValue,
  ParsedConfig,
  Properties,
} from '../definitions/definition.ts';
import { withOlderLimit } from '../definitions/older-limits.ts';
import { IMITATED_RELEASE, isBeforeKafka4 } from '../definitions/removed-configs.ts';
import type { BrokerConfigReader, BrokerConfigValues, DerivedValues } from './broker-config-values.ts';
import { brokenRules } from './broker-rules.ts';
import { readListeners } from './listeners.ts';

/** The sources of config values, with their numbers in DescribeConfigs. */
export const configSource = {
  topic: 1,
  dynamicBroker: 2,
  dynamicDefaultBroker: 3,
  staticBroker: 4,
  default: 5,
  dynamicBrokerLogger: 6,
  clientMetrics: 7,
  group: 8,
} as const;
export type ConfigSource = (typeof configSource)[keyof typeof configSource];

export interface ConfigLayer {
  readonly source: ConfigSource;
  readonly properties: Properties;
}

/** Dynamic configs, as stored in the metadata log. */
export interface DynamicLayers {
  /** Cluster-wide defaults: the ConfigRecords of the broker resource with the empty name. */
  readonly clusterDefaults?: Properties;
  /** Configs of this broker. */
  readonly brokerOverrides?: Properties;
}

const hourMs = 3_600_000;
const minuteMs = 60_000;

/** The function that computes each of the `DerivedValues` (Kafka's KafkaConfig and AbstractKafkaConfig). */
const derivations: { readonly [N in keyof DerivedValues]: (config: BrokerConfig) => DerivedValues[N] } = {
  'node.id': (config) => config.plain('node.id'),
  'broker.id': (config) => config.plain('node.id'),
  'log.dirs': (config) => config.plain('log.dirs') ?? config.plain('log.dir'),
  'metadata.log.dir': (config) => config.plain('metadata.log.dir') ?? config.get('log.dirs')[0] ?? '',
  'advertised.listeners': (config) => config.plain('advertised.listeners') ?? config.plain('listeners'),
  'log.retention.ms': (config) => {
    const minutes = config.plain('log.retention.minutes');
    const coarse = minutes === null ? config.plain('log.retention.hours') * hourMs : minutes * minuteMs;
    return Math.max(-1, config.plain('log.retention.ms') ?? coarse);
  },
  'log.roll.ms': (config) => config.plain('log.roll.ms') ?? config.plain('log.roll.hours') * hourMs,
  'log.roll.jitter.ms': (config) =>
    config.plain('log.roll.jitter.ms') ?? config.plain('log.roll.jitter.hours') * hourMs,
  'log.flush.interval.ms': (config) =>
    config.plain('log.flush.interval.ms') ?? config.plain('log.flush.scheduler.interval.ms'),
  'num.replica.alter.log.dirs.threads': (config) =>
    config.plain('num.replica.alter.log.dirs.threads') ?? config.get('log.dirs').length,
};

/** The effective configs of one broker. Immutable: `with` returns a changed copy. */
export class BrokerConfig implements BrokerConfigReader {
  /** The configs of each source in order of precedence, without the defaults. */
  readonly layers: readonly ConfigLayer[];
  private readonly values = new Map<string, ConfigValue>();

  private readonly nodeDefaults: readonly string[];

  private constructor(layers: readonly ConfigLayer[], nodeDefaults: readonly string[]) {
    this.layers = layers;
    this.nodeDefaults = nodeDefaults;
  }

  /**
   * Parses the static configs. Invalid values are left out and listed in `problems`; `unknown` lists names that Kafka
   * does not define, which plugins may use.
   * @param nodeDefaults the names in `given` that the operator has not set
   */
  static from(
    given: Properties,
    nodeDefaults: readonly string[] = [],
  ): { config: BrokerConfig; problems: ConfigProblem[]; unknown: string[] } {
    const properties = withNodeId(given);
    const invalid = valueProblems(properties);
    const valid = new Map([...properties].filter(([name]) => !invalid.some((problem) => problem.name === name)));
    const unknown = [...properties.keys()].filter((name) => definitionOf(name) === undefined);
    // node.id and broker.id share one value: report the problem only for the name that was given.
    const problems = invalid.filter(({ name }) => given.has(name));
    for (const definition of brokerConfigs.values()) {
      if (definition.required && !properties.has(definition.name)) {
        problems.push({ name: definition.name, message: `${definition.name} must be set` });
      }
    }
    const config = new BrokerConfig([{ source: configSource.staticBroker, properties: valid }], nodeDefaults);
    problems.push(...brokenRules(config), ...readListeners(config).problems);
    return { config, problems, unknown };
  }

  /** Returns a copy with the same static configs and these dynamic ones, which replace both dynamic layers. */
  with(layers: DynamicLayers): BrokerConfig {
    return new BrokerConfig(
      [
        { source: configSource.dynamicBroker, properties: layers.brokerOverrides ?? new Map() },
        { source: configSource.dynamicDefaultBroker, properties: layers.clusterDefaults ?? new Map() },
        ...this.layers.filter((layer) => layer.source === configSource.staticBroker),
      ],
      this.nodeDefaults,
    );
  }

  /** Whether the static value is Ottla's default for this kind of node, which counts as set but is no choice of the operator. */
  isNodeDefault(name: string): boolean {
    return this.nodeDefaults.includes(name);
  }

  /** The effective value, which may come from a synonym: `log.retention.ms` falls back to `log.retention.hours`. */
  get<N extends BrokerConfigName>(name: N): BrokerConfigValues[N] {
    let value = this.values.get(name);
    if (value === undefined) {
      value = name in derivations ? derivations[name as keyof DerivedValues](this) : this.plain(name);
      this.values.set(name, value);
    }
    // `brokerConfigs` defines both the parser and the type of each name.
    return value as BrokerConfigValues[N];
  }

  /**
   * The value set under exactly this name, or its default. Throws InvariantError for a required config that is not set.
   */
  plain<N extends BrokerConfigName>(name: N): PlainBrokerConfigValues[N] {
    const { value } = this.read(name);
    assert(value !== null || brokerConfigs.get(name)?.required !== true, `${name} is set`);
    // `brokerConfigs` defines both the parser and the type of each name.
    return value as PlainBrokerConfigValues[N];
  }

  /** Whether any layer sets a valid value under exactly this name. */
  isSet(name: BrokerConfigName): boolean {
    return this.read(name) !== brokerConfigs.get(name)?.initial;
  }

  /**
   * The value for one listener: `listener.name.<listener>.<name>` if set, else the broker's.
   * @param mechanism a SASL mechanism, whose own value `listener.name.<listener>.<mechanism>.<name>` comes first
   */
  ofListener<N extends BrokerConfigName>(listener: string, name: N, mechanism?: string): BrokerConfigValues[N] {
    const definition = brokerConfigs.get(name);
    for (const own of mechanism === undefined ? [name] : [`${mechanism.toLowerCase()}.${name}`, name]) {
      const text = this.ownOfListener(listener, own);
      const parsed = text === undefined ? undefined : definition?.parse(text);
      // `brokerConfigs` defines both the parser and the type of each name.
      if (parsed !== undefined && !('message' in parsed)) return parsed.value as BrokerConfigValues[N];
    }
    return this.get(name);
  }

  /**
   * The unparsed text of `listener.name.<listener>.<name>`; undefined if it is not set. `name` may begin with a SASL
   * mechanism.
   */
  ownOfListener(listener: string, name: string): string | undefined {
    const prefixed = `listener.name.${listener.toLowerCase()}.${name}`;
    return this.layers.find(({ properties }) => properties.has(prefixed))?.properties.get(prefixed);
  }

  /** The unparsed configs of one layer. */
  layer(source: ConfigSource): Properties {
    return this.layers.find((layer) => layer.source === source)?.properties ?? new Map();
  }

  /** The value of `plain` as text, as DescribeConfigs shows it; null if there is none. */
  text(name: BrokerConfigName): string | null {
    const { value, text } = this.read(name);
    return value === null ? null : text;
  }

  private read(name: string): ParsedConfig<ConfigValue> {
    const definition = brokerConfigs.get(name);
    assert(definition !== undefined, `${name} is a broker config`);
    return effective(definition, this.layers);
  }
}

/** The value set under exactly this name in the layer with the highest precedence, or the default. */
function effective(definition: ConfigDefinition, layers: readonly ConfigLayer[]): ParsedConfig<ConfigValue> {
  for (const layer of layers) {
    const text = layer.properties.get(definition.name);
    if (text === undefined || !appliesIn(definition, layer.source)) continue;
    const parsed = withOlderLimit(definition).parse(text);
    // A newer version may have written values that this one cannot parse: skip them.
    if (!('message' in parsed)) return parsed;
  }
  return definition.initial;
}

/** Dynamic values apply only to configs that can change at runtime (DynamicBrokerConfig ignores the others). */
function appliesIn(definition: ConfigDefinition, source: ConfigSource): boolean {
  if (source === configSource.dynamicBroker) return definition.scope !== 'read-only';
  if (source === configSource.dynamicDefaultBroker) return definition.scope === 'cluster-wide';
  return true;
}

/** `node.id` and `broker.id` are synonyms; either sets both (AbstractKafkaConfig.populateSynonyms). */
function withNodeId(properties: Properties): Properties {
  const id = properties.get('node.id') ?? properties.get('broker.id');
  if (id === undefined) return properties;
  return new Map([...properties, ['node.id', id], ['broker.id', properties.get('broker.id') ?? id]]);
}

/** The values that their definitions refuse, whatever the other configs are. */
export function valueProblems(properties: Properties): ConfigProblem[] {
  const isOlder = isBeforeKafka4(properties.get(IMITATED_RELEASE));
  return [...properties].flatMap(([name, text]) => {
    const definition = definitionOf(name);
    const parsed = definition && (isOlder ? withOlderLimit(definition) : definition).parse(text);
    return parsed !== undefined && 'message' in parsed ? { ...parsed, name } : [];
  });
}
