/** The variables of the images of Apache Kafka, Confluent, Bitnami and wurstmeister that are more than a config. */
import { UnusableConfigError } from '../../broker/index.ts';
import { isConfigVariable, isServiceVariable } from '../../config/index.ts';

export type Variables = Readonly<Record<string, string | undefined>>;

/** The container in which the broker starts. */
export interface Container {
  readonly hasFile: (path: string) => boolean;
  /** Returns a text file without the line ends at its end. Throws UnusableConfigError, which names the variable. */
  readonly readText: (path: string, variable: string) => string;
  /** The names in a folder; none if it cannot be read. */
  readonly list: (path: string) => readonly string[];
  /** The paths on which something is mounted. */
  readonly mounts: () => readonly string[];
  /** Runs the command in a variable with bash, and returns its output. Throws UnusableConfigError. */
  readonly run: (variable: string) => string;
}

export function refuse(variable: string, problem: string): never {
  throw new UnusableConfigError([{ name: variable, message: `${variable} ${problem}` }]);
}

/** Compose files pass an unset `${NAME:-}` as an empty value. */
export const valueOf = (variables: Variables, name: string): string | undefined =>
  isServiceVariable(name, variables[name]) ? undefined : variables[name]?.trim() || undefined;

export const isForBitnami = (variables: Variables): boolean =>
  Object.entries(variables).some(
    ([name, value]) =>
      /^(KAFKA_CFG_|ALLOW_PLAINTEXT_LISTENER$|KAFKA_CLIENT_USERS?$)/.test(name) && !isServiceVariable(name, value),
  );

/** Variables with a command, and the variable that gets its output. */
const COMMANDS: Readonly<Record<string, string>> = {
  BROKER_ID_COMMAND: 'KAFKA_BROKER_ID',
  KAFKA_BROKER_ID_COMMAND: 'KAFKA_BROKER_ID',
  KAFKA_NODE_ID_COMMAND: 'KAFKA_NODE_ID',
  KAFKA_CONTROLLER_QUORUM_VOTERS_COMMAND: 'KAFKA_CONTROLLER_QUORUM_VOTERS',
  RACK_COMMAND: 'KAFKA_BROKER_RACK',
};

/** Bitnami reads the value of a variable from the file that `NAME_FILE` names. */
const FROM_FILE = /^KAFKA_(CFG_.+|.+_(USERS?|PASSWORDS?)|(KRAFT_)?CLUSTER_ID|INITIAL_CONTROLLERS|TLS_TYPE)_FILE$/;

export const BITNAMI_CONFIG_FOLDERS = ['/bitnami/kafka/config', '/opt/bitnami/kafka/config'];

/** Returns the variables with the values that come from files and commands. Throws UnusableConfigError. */
export function resolveVariables(given: Variables, container: Container): Variables {
  const entries = Object.entries(given).map(([name, value = '']): [string, string] =>
    FROM_FILE.test(name) && value !== '' && !isServiceVariable(name, value)
      ? [name.replace(/_FILE$/, ''), container.readText(value, name)]
      : [name, value],
  );
  const variables: Record<string, string> = Object.fromEntries(entries);
  const has = (name: string): boolean => valueOf(variables, name) !== undefined;
  for (const [command, name] of Object.entries(COMMANDS))
    if (has(command) && !has(name)) variables[name] = container.run(command);
  for (const command of ['HOSTNAME_COMMAND', 'PORT_COMMAND'].filter(has)) {
    const output = container.run(command);
    for (const [name, value] of Object.entries(variables))
      if (name.startsWith('KAFKA_')) variables[name] = value.split(`_{${command}}`).join(output);
    if (command === 'HOSTNAME_COMMAND' && !has('KAFKA_LISTENERS')) variables['KAFKA_ADVERTISED_HOST_NAME'] ||= output;
  }
  const jaasFile = BITNAMI_CONFIG_FOLDERS.map((folder) => `${folder}/kafka_jaas.conf`).find(container.hasFile);
  if (jaasFile !== undefined && !hasJaasFile(variables))
    variables['KAFKA_OPTS'] = `${variables['KAFKA_OPTS'] ?? ''} -Djava.security.auth.login.config=${jaasFile}`;
  return variables;
}

export const hasJaasFile = (variables: Variables): boolean =>
  variables['KAFKA_OPTS']?.includes('-Djava.security.auth.login.config') === true;

const anyOf = (...patterns: string[]): RegExp => new RegExp(`^KAFKA_(${patterns.join('|')})$`);

/** Variables that `imageConfigs` and `imageContents` read. */
const OF_ONE_NODE = anyOf(
  'CREATE_TOPICS(_SEPARATOR)?|ADVERTISED_(HOST_NAME|PORT)|HOST_NAME|PORT|INITIAL_CONTROLLERS',
  'SSL_(KEYSTORE|TRUSTSTORE)_FILENAME|SSL_(KEY|KEYSTORE|TRUSTSTORE)_CREDENTIALS',
  '(CLIENT|BROKER|INTER_BROKER|CONTROLLER)_(USERS?|PASSWORDS?)|CERTIFICATE_PASSWORD|TLS_(TYPE|TRUSTSTORE_FILE|(.+_)?CLIENT_AUTH)',
);

/** Variables that are read elsewhere, and those for Java, its logging, and steps of the start that Ottla does not have. */
const OBEYED_OR_HARMLESS = anyOf(
  '(KRAFT_)?CLUSTER_ID|(BROKER_ID|NODE_ID|CONTROLLER_QUORUM_VOTERS)_COMMAND|OPTS',
  'VERSION|HOME|CONF_FILE|MODE|DEBUG|CLASSPATH|HEAP_OPTS|GC_LOG_OPTS|JVM_PERFORMANCE_OPTS|(TOOLS_)?LOG4J_.*|JMX_HOSTNAME',
  'ENABLE_KRAFT|KRAFT_(MODE|BOOTSTRAP_SCRAM_USERS)|SKIP_KRAFT_STORAGE_INIT|DATA_DIRS|CONFLUENT_.*|REST_BOOTSTRAP_SERVERS',
);

const OF_JMX = /^(KAFKA_)?JMX_(PORT|OPTS)$/;

/**
 * Warnings that name each variable without effect, unless it is harmless.
 * @param isOneNode false with `--brokers`
 * @param metrics how the user gets metrics instead of JMX
 */
export function variableNotes(
  variables: Variables,
  container: Container,
  isOneNode: boolean,
  metrics = 'are on port 9404',
): string[] {
  const names = Object.keys(variables).filter((name) => valueOf(variables, name) !== undefined);
  const note = (some: readonly string[], text: string): string[] =>
    some.length === 0 ? [] : [`${text}: ${[...some].sort().join(', ')}`];
  const ofJmx = names.filter(
    (name) => OF_JMX.test(name) || /^(KAFKA_OPTS|EXTRA_ARGS)=.*-javaagent/.test(`${name}=${variables[name]}`),
  );
  const isUnknown = (name: string): boolean =>
    name.startsWith('KAFKA_') &&
    ![OF_ONE_NODE, OBEYED_OR_HARMLESS, OF_JMX, FROM_FILE].some((known) => known.test(name)) &&
    !isConfigVariable(name);
  const scripts = '/docker-entrypoint-initdb.d';
  return [
    ...note(ofJmx, `there is no JMX and no Java agent; metrics ${metrics} (docs/operating/metrics.md). Without effect`),
    ...note(
      names.filter((name) => isUnknown(name) || name === 'CUSTOM_INIT_SCRIPT'),
      'these variables have no effect',
    ),
    ...note(
      isOneNode ? [] : names.filter((name) => OF_ONE_NODE.test(name)),
      'these variables have no effect with --brokers',
    ),
    ...(container.hasFile(scripts) ? [`the scripts in ${scripts} are not run: run them in an init container`] : []),
  ];
}
