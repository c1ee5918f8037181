import { definitionOf } from '../definitions/brokers.ts';
import type { Properties } from '../definitions/definition.ts';
import { isServiceVariable } from './service-variables.ts';
import { isZooKeeperConfig, similarConfigs, zooKeeperMessage } from './unknown-names.ts';

/** The broker settings found in environment variables. */
export interface EnvironmentConfig {
  readonly properties: Properties;
  /** Used only when a directory is formatted; a formatted directory keeps its cluster id. */
  readonly clusterId: string | undefined;
  /** Warnings, one for each variable that looks like a broker config but matches none. */
  readonly notes: readonly string[];
}

const PREFIX = 'KAFKA_';
/** Prefix of the variables that the image bitnami/kafka converts to broker configs. */
const BITNAMI_PREFIX = 'KAFKA_CFG_';

/** The images apache/kafka and confluentinc/cp-kafka use the first variable, bitnami/kafka the others. */
const CLUSTER_ID_VARIABLES = ['CLUSTER_ID', 'KAFKA_CLUSTER_ID', 'KAFKA_KRAFT_CLUSTER_ID'];

/**
 * Variables of the three images that set no broker config: JVM options, logging, options of the start scripts, and the
 * users and key stores that those scripts create.
 */
const IMAGE_VARIABLES = new RegExp(
  '^KAFKA_(' +
    [
      'VERSION|HOME|CONF_FILE|MODE|DEBUG|CLASSPATH|OPTS|HEAP_OPTS|GC_LOG_OPTS|JVM_PERFORMANCE_OPTS|JMX_.*|(TOOLS_)?LOG4J_.*',
      'ENABLE_KRAFT|KRAFT_.*|CLUSTER_ID|SKIP_KRAFT_STORAGE_INIT|INITIAL_CONTROLLERS',
      '(INTER_BROKER|CONTROLLER|CLIENT)_(USERS?|PASSWORDS?|CLIENT_ID|CLIENT_SECRET)|CERTIFICATE_PASSWORD|TLS_.*',
      'SSL_(KEY|KEYSTORE|TRUSTSTORE)_(FILENAME|CREDENTIALS)|CONFLUENT_.*',
    ].join('|') +
    ')$',
);

/** Configs that are not in the table of broker configs: those of Apache Kafka's authorizer, of plug-ins, and ZooKeeper's address. */
const WITHOUT_DEFINITION =
  /^(super\.users|allow\.everyone\.if\.no\.acl\.found|(config\.providers|rsm\.config|rlmm\.config)\..+|zookeeper\.connect)$/;

/** The images write variables to a properties file, where a backslash continues a line. YAML may have folded the line end to a space. */
const CONTINUATION = /(?<=\s)\\\s+/g;

const isBitnami = (variable: string): boolean => variable.startsWith(BITNAMI_PREFIX);

/**
 * Converts variables to configs as Kafka's container images do: `KAFKA_LOG_RETENTION_MS` becomes `log.retention.ms`;
 * two underscores stand for one underscore, three for a dash. `KAFKA_CFG_LOG_RETENTION_MS` sets the same config and
 * takes precedence.
 */
export function readEnvironment(environment: Readonly<Record<string, string | undefined>>): EnvironmentConfig {
  const properties = new Map<string, string>();
  const notes: string[] = [];
  const variables = Object.keys(environment).filter((variable) => variable.startsWith(PREFIX));
  for (const variable of [...variables.filter((each) => !isBitnami(each)), ...variables.filter(isBitnami)]) {
    const value = variable.endsWith('_JAAS_CONFIG')
      ? environment[variable]?.replace(CONTINUATION, ' ')
      : environment[variable];
    if (value === undefined || IMAGE_VARIABLES.test(variable) || isServiceVariable(variable, value)) continue;
    const name = configOf(variable);
    const definition = definitionOf(name);
    if (WITHOUT_DEFINITION.test(name)) {
      if (value.trim() !== '') properties.set(name, value);
    } else if (definition === undefined) {
      const note = unknownVariable(variable, name);
      if (note !== undefined) notes.push(note);
    } else if (value.trim() !== '' || !('message' in definition.parse(value))) properties.set(name, value);
    // Compose files pass an unset `${NAME:-}` as an empty value. Ignore it for configs that need a value.
  }
  const clusterId = CLUSTER_ID_VARIABLES.map((variable) => environment[variable]?.trim()).find((id) => id);
  return { properties, clusterId, notes };
}

/** Reads configs that only Ottla has: `OTTLA_METRICS_LISTENER` sets `ottla.metrics.listener`. */
export function ottlaEnvironment(
  names: Iterable<string>,
  environment: Readonly<Record<string, string | undefined>>,
): Map<string, string> {
  const found = new Map<string, string>();
  for (const name of names) {
    const value = environment[name.replaceAll('.', '_').toUpperCase()];
    if (value !== undefined) found.set(name, value);
  }
  return found;
}

/** Whether a variable with the prefix `KAFKA_` sets a config, or `readEnvironment` warns of it. */
export function isConfigVariable(variable: string): boolean {
  const { properties, notes } = readEnvironment({ [variable]: '1' });
  return properties.size + notes.length > 0;
}

function configOf(variable: string): string {
  const rest = variable.slice((isBitnami(variable) ? BITNAMI_PREFIX : PREFIX).length);
  const name = rest.toLowerCase().replace(/___|__|_/g, (run) => ({ 3: '-', 2: '_' })[run.length] ?? '.');
  // Bitnami's image knows the names of these listeners and mechanisms.
  return isBitnami(variable)
    ? name.replace(/\bsasl\.(ssl|plaintext)\b/, 'sasl_$1').replace(/\bscram\.sha\.(256|512)\b/, 'scram-sha-$1')
    : name;
}

function variableName(prefix: string, name: string): string {
  return prefix + name.replace(/[-_.]/g, (sign) => ({ '-': '___', _: '__' })[sign] ?? '_').toUpperCase();
}

/**
 * Returns a warning for an unknown variable. Other programs use the prefix `KAFKA_` too (`KAFKA_BROKERS`), so names
 * without the prefix `KAFKA_CFG_` cause a warning only if they resemble a config.
 */
function unknownVariable(variable: string, name: string): string | undefined {
  if (isZooKeeperConfig(name)) return zooKeeperMessage(variable);
  const isForBrokers = variable.startsWith(BITNAMI_PREFIX);
  const near = similarConfigs(name).map((each) => variableName(isForBrokers ? BITNAMI_PREFIX : PREFIX, each));
  if (near.length > 0) return `${variable} sets no broker config; did you mean ${near.join(' or ')}?`;
  return isForBrokers ? `${variable} sets no broker config: there is none called ${name}` : undefined;
}
