import { similarNames } from '../../base/index.ts';
import { isServiceVariable } from '../../config/index.ts';

const PREFIX = 'OTTLA_';

/** The variables for users, without the prefix. They are listed here, because their modules would slow the start of each command. */
const FOR_USERS = `AS STRICT REMOTE_STORAGE CONTROL_TOKEN CONTROL_URL CONSOLE_PORT CONSOLE_HOST CONSOLE_ORIGIN CACHE_DIR
  PROJECT UNGUARDED
  CONSOLE_READ_ONLY CONSOLE_CONNECT_URL PROXY_PORT PROXY_HOST PROXY_ORIGIN PROXY_ADVERTISED_URL PROXY_URL
  METRICS_LISTENER METRICS_AUTHENTICATION METRICS_ACCESS_CONTROL_ALLOW_ORIGIN METRICS_PER_PARTITION METRICS_MAX_SERIES
  METRICS_KAFKA_NAMES
  SCHEMA_REGISTRY_LISTENER SCHEMA_REGISTRY_AUTHENTICATION SCHEMA_REGISTRY_ACCESS_CONTROL_ALLOW_ORIGIN SCHEMA_REGISTRY_AS
  CONTROLLER_STORE CONTROLLER_STORE_USER CONTROLLER_STORE_PASSWORD CONTROLLER_STORE_COMPACTION CONTROLLER_STORE_SSL_CA_LOCATION
  CONTROLLER_STORE_SSL_CERTIFICATE_LOCATION CONTROLLER_STORE_SSL_KEY_LOCATION
  PROFILE COMMAND_CONFIG CLIENT_BOOTSTRAP_SERVERS`.split(/\s+/);

const OTHERS = [
  // The commands check the names of client properties themselves.
  'CLIENT_.+',
  // Those of a local cluster, of the container image and of the project's tests.
  'BROKER_OF_CLUSTER|CONTAINERS|DETACHED|IMAGE_(STATE|PROPERTIES)|(.+_)?SEEDS?|(COMPAT|TEST)_.+|CLUSTER_(ROUNDS|LOG_LINES)|FLIPS|FLAGS',
  // The links of Docker set these for a service named ottla.
  'NAME|ENV_.+',
].join('|');

/** A warning for each variable that starts with OTTLA_ and has no effect. It never shows the value, which may be a secret. */
export function unknownVariables(environment: Readonly<Record<string, string | undefined>>): string[] {
  return Object.keys(environment).flatMap((variable) => {
    const upper = variable.toUpperCase();
    const name = upper.slice(PREFIX.length);
    if (!upper.startsWith(PREFIX) || isServiceVariable(upper, environment[variable])) return [];
    // Only on Windows does the upper-case name find a variable that is written otherwise.
    if (environment[upper] !== undefined && (FOR_USERS.includes(name) || new RegExp(`^(${OTHERS})$`).test(name)))
      return [];
    const [near] = similarNames(name, FOR_USERS, (known) => known.length / 3);
    return [`the variable ${variable} has no effect${near === undefined ? '' : `; did you mean ${PREFIX}${near}?`}`];
  });
}
