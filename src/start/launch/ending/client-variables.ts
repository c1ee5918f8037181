/** The environment in which `ottla run` starts its command. */
import { resolve } from 'node:path';
import { DEFAULT_SECURE_FOLDER, type SignInWay } from '../../settings/index.ts';
import { diskFileSystem, isLoopback } from '../../../base/index.ts';
import { PROJECT_VARIABLE, type ProjectService } from '../../project/index.ts';
import { formatAddress } from '../../../adapters/http/index.ts';
import { readPropertiesFile, type Properties } from '../../../config/index.ts';
import type { RunningBrokers } from '../runners/running.ts';
import { WRONG_FOLDER } from '../plan/secure-folder.ts';
import type { StartPlan } from '../plan/start-plan.ts';
import { clientAddresses } from './ready-event.ts';

export interface ClientAddresses {
  readonly bootstrapServers: string;
  readonly registryUrl?: string | undefined;
  readonly proxyUrl?: string | undefined;
  readonly controlUrl?: string | undefined;
  readonly controlToken?: string | undefined;
  /** The folder with the settings for clients, of `--secure`. */
  readonly secureFolder?: string | undefined;
  /** Only if the start has named it. */
  readonly signIn?: SignInWay | undefined;
}

export function runAddresses(plan: StartPlan, running: RunningBrokers): ClientAddresses {
  const { control, secure, signIn } = plan.options;
  const { isSecured, ...addresses } = clientAddresses(plan, running);
  const host = control === undefined || ['', '0.0.0.0', '::'].includes(control.host) ? 'localhost' : control.host;
  return {
    ...addresses,
    controlUrl: control && `http://${formatAddress({ host, port: running.controlPort ?? 0 })}`,
    proxyUrl: running.proxyUrl,
    controlToken: control?.token,
    signIn,
    secureFolder: isSecured ? resolve(typeof secure === 'string' ? secure : DEFAULT_SECURE_FOLDER) : undefined,
  };
}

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
const OF_OTHER_CLUSTERS =
  /^(OTTLA_(PROFILE|PROJECT|COMMAND_CONFIG|CONTROL_TOKEN|CLIENT_.+)|SPRING_KAFKA_\w+_BOOTSTRAP_?SERVERS)$/;

/** What `ottla status --env` has printed for a secure broker. */
const OF_SIGN_IN = /^(KAFKA|SPRING_KAFKA_PROPERTIES)_(SASL_|SSL_|SECURITY_PROTOCOL$|SCHEMA_REGISTRY_|BASIC_AUTH_)/;

export function clientVariables(inherited: NodeJS.ProcessEnv, addresses: ClientAddresses): NodeJS.ProcessEnv {
  const isOfProject = (name: string): boolean =>
    (PROJECT_VARIABLE in inherited || signIn !== undefined) && OF_SIGN_IN.test(name);
  const { bootstrapServers, registryUrl, proxyUrl, controlUrl, controlToken, secureFolder, signIn } = addresses;
  return {
    ...Object.fromEntries(
      Object.entries(inherited).filter(([name]) => !OF_OTHER_CLUSTERS.test(name) && !isOfProject(name)),
    ),
    ...(secureFolder !== undefined && securityVariables(secureFolder)),
    ...(signIn !== undefined && signInVariables(signIn, secureFolder, inherited)),
    ...Object.fromEntries(BOOTSTRAP.map((name) => [name, bootstrapServers])),
    // Without a registry, the command must not get that of another cluster.
    ...Object.fromEntries(REGISTRY.map((name) => [name, registryUrl])),
    OTTLA_PROXY_URL: proxyUrl,
    OTTLA_CONTROL_URL: controlUrl,
    OTTLA_CONTROL_TOKEN: controlToken,
  };
}

/** The addresses of all clusters of a start. */
export function listenersOf(running: RunningBrokers): Listeners {
  const clusters = [running, ...(running.further ?? [])];
  return {
    listeners: clusters.flatMap((each) => each.brokers.flatMap(({ addresses }) => addresses)),
    registries: clusters.flatMap(({ registryPort: port }) => (port === undefined ? [] : { host: 'localhost', port })),
  };
}

export type Listeners = Pick<ProjectService, 'listeners' | 'registries'>;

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

function securityVariables(folder: string): NodeJS.ProcessEnv {
  const read = (file: string): Properties =>
    readPropertiesFile(diskFileSystem.readFile(`${folder}/${file}`))?.properties ?? new Map();
  const named = (prefix: string, properties: Properties): [string, string][] =>
    [...properties].map(([name, value]) => [prefix + name.toUpperCase().replaceAll('.', '_'), value]);
  const ofJava = read('client.properties');
  return Object.fromEntries([
    ...named('KAFKA_', read('librdkafka.conf')),
    ...named('KAFKA_', ofJava),
    ...named('SPRING_KAFKA_PROPERTIES_', ofJava),
    ['OTTLA_COMMAND_CONFIG', `${folder}/client.properties`],
  ]);
}

/** What a way of signing in needs besides the properties, and all settings once more with a proof that the broker refuses. */
function signInVariables(way: SignInWay, folder: string | undefined, inherited: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  if (folder === undefined) return { KAFKA_SECURITY_PROTOCOL: 'PLAINTEXT' };
  const variablesIn = (path: string): NodeJS.ProcessEnv => {
    const all = securityVariables(path);
    if (way === 'oauthbearer')
      return { ...all, KAFKA_SASL_OAUTHBEARER_TOKEN: diskFileSystem.readFile(`${path}/token.jwt`).toString() };
    const keys = { AWS_ACCESS_KEY_ID: all['KAFKA_SASL_USERNAME'], AWS_SECRET_ACCESS_KEY: all['KAFKA_SASL_PASSWORD'] };
    return way === 'aws-msk-iam' ? { ...all, ...keys } : all;
  };
  const right = variablesIn(folder);
  const wrong = Object.entries(variablesIn(`${folder}/${WRONG_FOLDER}`)).filter(
    ([name]) => !name.startsWith('SPRING_'),
  );
  // Java's client asks only the token endpoints that this system property lists.
  const allowed = `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${right['KAFKA_SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL']}`;
  return {
    ...right,
    ...Object.fromEntries(wrong.map(([name, value]) => [`WRONG_${name}`, value])),
    ...(way === 'oauthbearer' && { JAVA_TOOL_OPTIONS: `${inherited['JAVA_TOOL_OPTIONS'] ?? ''} ${allowed}`.trim() }),
    ...(way === 'aws-msk-iam' && {
      AWS_REGION: inherited['AWS_REGION'] ?? 'us-east-1',
      AWS_SESSION_TOKEN: undefined,
      AWS_PROFILE: undefined,
    }),
  };
}
