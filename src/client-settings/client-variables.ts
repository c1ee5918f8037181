/** Prints the settings for clients as environment variables. */
import type { ClientSettings, ClientSignIn, ClientAddresses } from './client-settings.ts';
import { isLoopback, Secret, shellWord } from '../base/index.ts';
import { SIGN_IN_WAYS } from '../settings/index.ts';
import type { HttpAddress } from '../adapters/http/index.ts';
import { readEnvironment, type Properties } from '../config/index.ts';
import { javaProperties, librdkafkaProperties } from './client-files.ts';

/** `ottla status --env` sets it beside the addresses, which another broker can have later. */
export const PROJECT_VARIABLE = 'OTTLA_PROJECT';

/** Quarkus reads KAFKA_BOOTSTRAP_SERVERS. Spring Boot prefers the name without the last underscore. */
const BOOTSTRAP = [
  'KAFKA_BOOTSTRAP_SERVERS',
  'KAFKA_BROKERS',
  'OTTLA_CLIENT_BOOTSTRAP_SERVERS',
  'SPRING_KAFKA_BOOTSTRAP_SERVERS',
  'SPRING_KAFKA_BOOTSTRAPSERVERS',
];
const REGISTRY = [
  'SCHEMA_REGISTRY_URL',
  'SPRING_KAFKA_PROPERTIES_SCHEMA_REGISTRY_URL',
  'MP_MESSAGING_CONNECTOR_SMALLRYE_KAFKA_SCHEMA_REGISTRY_URL',
];

/** These would take precedence, and lead the command to another cluster. */
const OTHER_CLUSTER_VARIABLE =
  /^(OTTLA_(PROFILE|PROJECT|COMMAND_CONFIG|CONTROL_TOKEN|CLIENT_.+)|SPRING_KAFKA_\w+_BOOTSTRAP_?SERVERS)$/;
const SIGN_IN_VARIABLE =
  /^(KAFKA|SPRING_KAFKA_PROPERTIES)_(SASL_|SSL_|SECURITY_PROTOCOL$|SCHEMA_REGISTRY_|BASIC_AUTH_)/;

/** The inherited variables with those of these settings. */
export function clientVariables(inherited: NodeJS.ProcessEnv, settings: ClientSettings): NodeJS.ProcessEnv {
  const { bootstrapServers, registryUrl, proxyUrl, controlUrl, controlToken, signIn } = settings;
  const replacesSignIn = PROJECT_VARIABLE in inherited || signIn !== undefined;
  const isKept = (name: string): boolean =>
    !OTHER_CLUSTER_VARIABLE.test(name) && !(replacesSignIn && SIGN_IN_VARIABLE.test(name));
  return {
    ...Object.fromEntries(Object.entries(inherited).filter(([name]) => isKept(name))),
    ...(signIn === 'none'
      ? { KAFKA_SECURITY_PROTOCOL: 'PLAINTEXT' }
      : signIn && signInVariables(signIn, settings, inherited)),
    ...Object.fromEntries(BOOTSTRAP.map((name) => [name, bootstrapServers])),
    // Without a registry, the command must not get that of another cluster.
    ...Object.fromEntries(REGISTRY.map((name) => [name, registryUrl])),
    OTTLA_PROXY_URL: proxyUrl,
    OTTLA_CONTROL_URL: controlUrl,
    OTTLA_CONTROL_TOKEN: controlToken?.reveal(),
  };
}

/** The names that Ottla prints for any way of signing in. */
function printedNames(): Set<string> {
  const secret = new Secret('');
  const credentials = { username: '', password: secret, token: secret, folder: '', caPath: '' };
  const names = SIGN_IN_WAYS.flatMap((way) => {
    const signIn = way === 'none' ? way : ({ ...credentials, way, protocol: 'SASL_SSL', mechanism: 'PLAIN' } as const);
    return Object.keys(clientVariables({}, { bootstrapServers: '', registryUrl: '', signIn }));
  });
  return new Set(names.filter((name) => /^(KAFKA|SCHEMA_REGISTRY|SPRING|OTTLA)_/.test(name)));
}

/** A broker would mistake some of the variables of `ottla status --env` or `ottla run` for its own configs. */
export function forgetClientVariables(variables: NodeJS.ProcessEnv): void {
  if (variables['OTTLA_CLIENT_BOOTSTRAP_SERVERS'] === undefined) return;
  for (const name of printedNames()) {
    // A user can set a config of the same name for the broker. Ottla prints each property for Spring too.
    const isPrinted =
      readEnvironment({ [name]: '1' }).properties.size === 0 ||
      variables[name] === variables[name.replace('KAFKA_', 'SPRING_KAFKA_PROPERTIES_')];
    if (name.startsWith('KAFKA_') && isPrinted) Reflect.deleteProperty(variables, name);
  }
}

/** The readers of .env files do not join quoted parts, as the shell's form of an apostrophe needs. */
const quoted = (value: string): string =>
  /^[^"$`\\!]*$/.test(value) && value.includes("'") ? `"${value}"` : shellWord(value);

/**
 * Lines for a shell or a .env file.
 * @param project the value of `PROJECT_VARIABLE`
 * @param inherited those of the shell, which may still have the variables of another project
 */
export function shellExports(
  settings: ClientSettings,
  project: string,
  inherited: NodeJS.ProcessEnv,
  ofContainers?: NodeJS.ProcessEnv,
): string[] {
  const { JAVA_TOOL_OPTIONS, AWS_REGION } = inherited;
  const all: NodeJS.ProcessEnv = {
    ...clientVariables({ JAVA_TOOL_OPTIONS, AWS_REGION }, settings),
    [PROJECT_VARIABLE]: project,
    ...ofContainers,
  };
  const replaced = [
    ...(ofContainers === undefined ? [] : ['DOCKER_CONTEXT', 'DOCKER_TLS_VERIFY', 'DOCKER_CERT_PATH']),
    ...(PROJECT_VARIABLE in inherited ? printedNames() : []),
    ...Object.keys(all).filter((name) => name.startsWith('AWS_')),
  ];
  const outdated = replaced.filter((name) => inherited[name] !== undefined && all[name] === undefined);
  const exported = Object.entries(all).flatMap(([name, value]) =>
    value === undefined || (/^(JAVA_TOOL_OPTIONS|AWS_REGION)$/.test(name) && value === inherited[name])
      ? []
      : `export ${name}=${quoted(value)}`,
  );
  return outdated.length === 0 ? exported : [`unset ${outdated.join(' ')}`, ...exported];
}

/** The addresses of all clusters of a start. */
export interface Listeners {
  readonly listeners: readonly HttpAddress[];
  readonly registries: readonly HttpAddress[];
}

/** Under `--compose`, tests keep their addresses: each one that the user has set stays. */
export function withOwnVariables(
  ours: NodeJS.ProcessEnv,
  inherited: NodeJS.ProcessEnv,
  { listeners: brokers, registries }: Listeners,
): { readonly variables: NodeJS.ProcessEnv; readonly warnings: string[] } {
  const isOfBrokers = (name: string): boolean =>
    BOOTSTRAP.includes(name) || /^SPRING_KAFKA_\w+_BOOTSTRAP_?SERVERS$/.test(name);
  // Those of `ottla status --env` lead to a developer's broker.
  const own = Object.entries(PROJECT_VARIABLE in inherited ? {} : inherited).filter(
    ([name, value]) => value && (isOfBrokers(name) || REGISTRY.includes(name) || name.startsWith('OTTLA_CLIENT_')),
  );
  const warnings = own.flatMap(([name, value = '']) => {
    const [kind, addresses] = isOfBrokers(name) ? ['broker', brokers] : ['schema registry', registries];
    const isOfRun = [...value.matchAll(/([\w.-]+|\[[\d:a-f]+\]):(\d+)/gi)].some(([, host = '', port]) =>
      addresses.some(
        (each) => each.port === Number(port) && (each.host === host || isLoopback(host.replace(/[[\]]/g, ''))),
      ),
    );
    const isAddress = isOfBrokers(name) || REGISTRY.includes(name);
    return isAddress && !isOfRun ? `${name} keeps the value that you have set, which names no ${kind} of this run` : [];
  });
  return { variables: { ...ours, ...Object.fromEntries(own) }, warnings };
}

const prefixed = (prefix: string, properties: Properties): [string, string][] =>
  [...properties].map(([name, value]) => [prefix + name.toUpperCase().replaceAll('.', '_'), value]);

function credentialVariables(
  signIn: ClientSignIn,
  { bootstrapServers, registryUrl }: ClientAddresses,
): NodeJS.ProcessEnv {
  const { way, folder, username, password, token } = signIn;
  const options = { ...signIn, bootstrapServers, registryUrl };
  const java = javaProperties(options);
  return {
    ...Object.fromEntries([
      ...prefixed('KAFKA_', librdkafkaProperties(options)),
      ...prefixed('KAFKA_', java),
      ...prefixed('SPRING_KAFKA_PROPERTIES_', java),
    ]),
    OTTLA_COMMAND_CONFIG: `${folder}/client.properties`,
    ...(way === 'oauthbearer' && { KAFKA_SASL_OAUTHBEARER_TOKEN: token?.reveal() }),
    ...(way === 'aws-msk-iam' && { AWS_ACCESS_KEY_ID: username, AWS_SECRET_ACCESS_KEY: password.reveal() }),
  };
}

/** The variables that a way of signing in needs besides the properties, and all settings once more with credentials that the broker refuses. */
function signInVariables(
  signIn: ClientSignIn,
  addresses: ClientAddresses,
  inherited: NodeJS.ProcessEnv,
): NodeJS.ProcessEnv {
  const { way, tokenUrl } = signIn;
  const right = credentialVariables(signIn, addresses);
  const wrong = Object.entries(signIn.wrong === undefined ? {} : credentialVariables(signIn.wrong, addresses)).filter(
    ([name]) => !name.startsWith('SPRING_'),
  );
  // Java's client asks only the token endpoints that this system property lists.
  const allowed = `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${tokenUrl}`;
  return {
    ...right,
    ...Object.fromEntries(wrong.map(([name, value]) => [`WRONG_${name}`, value])),
    ...(way === 'oauthbearer' && {
      JAVA_TOOL_OPTIONS: `${inherited['JAVA_TOOL_OPTIONS']?.replace(allowed, '').trim() ?? ''} ${allowed}`.trim(),
    }),
    ...(way === 'aws-msk-iam' && {
      AWS_REGION: inherited['AWS_REGION'] ?? 'us-east-1',
      AWS_SESSION_TOKEN: undefined,
      AWS_PROFILE: undefined,
    }),
  };
}
