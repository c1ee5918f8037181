/** Decides which cluster a command uses, and with which client properties. */
import { resolve } from 'node:path';
import { Option } from 'commander';
import {
  clientProperties,
  mergeLayers,
  readPropertiesLayer,
  REGISTRY_PROPERTY,
  tidied,
  type ClientEnvironment,
} from '../../client/index.ts';
import type { Properties } from '../../config/index.ts';
import { DEFAULT_BROKER, ownCluster, projectClients, projectOfVariables } from '../../project/index.ts';
import { assignment, duration, repeated, type Assignment } from './arguments.ts';
import { profileNamed, readProfiles } from './profile-file.ts';
import {
  clientVariables,
  javaProperties,
  readStoredClients,
  signInOfUser,
  type StoredClients,
} from '../../client-settings/index.ts';
import { DEFAULT_SECURE_FOLDER } from '../../settings/index.ts';
import { isLoopback } from '../../base/index.ts';

export interface ConnectionOptions {
  readonly profile?: string;
  readonly bootstrapServer?: string;
  readonly commandConfig?: string;
  readonly property?: readonly Assignment[];
  readonly schemaRegistry?: string;
  readonly timeout?: number;
}

export const connectionOptions = (): Option[] =>
  [
    new Option(
      '-b, --bootstrap-server <host:port>',
      `brokers, separated by commas (default: the project's broker, or ${DEFAULT_BROKER})`,
    ),
    new Option(
      '-F, --command-config <file>',
      'client properties of Java or librdkafka, such as those for TLS and SASL',
    ),
    new Option('-X, --property <name=value>', 'one client property; can be repeated').argParser(repeated(assignment)),
    new Option('--profile <profile>', 'a connection that `ottla profiles set` has saved'),
    new Option(
      '--schema-registry <url>',
      'schema registry (default: port 8081 of the first broker, if it serves this cluster)',
    ),
    new Option('--timeout <duration>', 'limit for a request with its retries (default 30s)').argParser(duration),
  ].map((option) => option.helpGroup('Connection:'));

export const BOOTSTRAP = 'bootstrap.servers';
export const REGISTRY_URL = 'schema.registry.url';
const PROPERTY_PREFIX = 'OTTLA_CLIENT_';

export interface Connection {
  readonly properties: Properties;
  /** Set if `ottla profiles use` has chosen the cluster. */
  readonly currentProfile?: string | undefined;
  /** For the user, if the project's broker decides which cluster this is. */
  readonly note?: string | undefined;
  /** The cluster id of the project's broker. */
  readonly clusterId?: string | undefined;
  /** Whether neither the user nor a project has chosen the cluster. */
  readonly isDefault?: boolean;
  /** These variables replace those of the terminal, because the access keys of IAM are not client properties. */
  readonly variables?: NodeJS.ProcessEnv | undefined;
  /** Whether environment variables have chosen the cluster. */
  readonly isFromVariables?: boolean;
  /** Set if the folder of `--secure` was found instead of named. The broker may have been started without `--secure` since. */
  readonly found?: { readonly folder: string; readonly without: Properties };
}

const readLayer = (file: string | undefined, sources: ClientEnvironment, folder: string): Properties =>
  file ? readPropertiesLayer(resolve(folder, file), sources.fs) : new Map();

/** The properties of the flags, and of the file that a flag names. Throws ClientPropertiesError. */
export const propertiesOfFlags = (options: ConnectionOptions, sources: ClientEnvironment, folder: string): Properties =>
  mergeLayers(readLayer(options.commandConfig, sources, folder), ofFlags(options));

/**
 * Flags come first, then the file and the profile that flags name, then environment variables and their file, then the broker of the
 * project. Rejects with ClientPropertiesError, UsageError, ProjectError and FileError.
 */
export async function readConnection(
  options: ConnectionOptions,
  sources: ClientEnvironment,
  folder: string,
): Promise<Connection> {
  const { environment } = sources;
  const read = (file: string | undefined): Properties => readLayer(file, sources, folder);
  const hasOwnFile = (options.commandConfig ?? options.profile) !== undefined;
  const earlier = read(hasOwnFile ? undefined : environment['OTTLA_COMMAND_CONFIG']);
  const variables = mergeLayers(earlier, new Map(ofEnvironment(environment)));
  const flags = propertiesOfFlags(options, sources, folder);
  const profile = chooseProfile(options, sources, { variables, flags });
  const below =
    profile === undefined
      ? [variables]
      : profile.isCurrent
        ? [profile.properties, variables]
        : [variables, profile.properties];
  const given = mergeLayers(...below, flags);
  const over = (defaults: Iterable<Assignment>): Properties =>
    clientProperties(mergeLayers(new Map(defaults), given), sources);
  if (profile !== undefined)
    return { properties: over([]), currentProfile: profile.isCurrent ? profile.name : undefined };
  const isConfigured = options.commandConfig !== undefined || earlier.size > 0 || given.has('security.protocol');
  const isNamed = serversIn(given) !== undefined || given.has('bootstrap.controllers');
  const exported = serversIn(flags) === undefined ? projectOfVariables(environment, serversIn(given) ?? '') : undefined;
  const project =
    isNamed && exported === undefined ? undefined : await ownCluster(exported ?? folder, environment, '-b');
  const isFromVariables = serversIn(flags) === undefined && serversIn(variables) !== undefined;
  if (isNamed && project !== undefined)
    return { properties: over([]), clusterId: project.service.clusterId, isFromVariables };
  if (project?.service.bootstrapServers) {
    const { bootstrapServers, registryUrl, clusterId } = project.service;
    const { signIn } = isConfigured ? {} : projectClients(project.service);
    const own =
      typeof signIn === 'object'
        ? javaProperties({ ...signIn, bootstrapServers, registryUrl })
        : new Map(defined({ [BOOTSTRAP]: bootstrapServers, [REGISTRY_URL]: registryUrl }));
    const note = isAmong(DEFAULT_BROKER, bootstrapServers)
      ? undefined
      : `Using the broker of the project in ${project.folder}: ${bootstrapServers}.`;
    const keys =
      typeof signIn === 'object' && signIn.way === 'aws-msk-iam'
        ? clientVariables(environment, { bootstrapServers, signIn })
        : undefined;
    return { properties: over(forRegistryOf(given, own)), note, clusterId, variables: keys };
  }

  const secureFolder = resolve(folder, DEFAULT_SECURE_FOLDER);
  const stored = isConfigured ? undefined : readStoredClients(secureFolder);
  // The folder can come with a repository, and must not lead a command to another machine.
  const address = stored !== undefined && isOnThisMachine(stored) ? stored.bootstrapServers : undefined;
  const without = over([[BOOTSTRAP, address ?? DEFAULT_BROKER]]);
  const choice = { isDefault: !isNamed, isFromVariables };
  // The password goes only to the addresses in its folder.
  if (stored === undefined || address === undefined || !isAmong(without.get(BOOTSTRAP), address))
    return { ...choice, properties: without };
  const secure = javaProperties({
    ...signInOfUser(secureFolder, stored),
    bootstrapServers: address,
    registryUrl: stored.registryUrl,
  });
  return { ...choice, properties: over(forRegistryOf(given, secure)), found: { folder: secureFolder, without } };
}

const isOnThisMachine = ({ bootstrapServers, registryUrl, tokenUrl }: StoredClients): boolean =>
  [...bootstrapServers.split(',').map((each) => `kafka://${each}`), registryUrl, tokenUrl].every(
    (url) => url === undefined || isLoopback(URL.parse(url)?.hostname.replace(/^\[|\]$/g, '') ?? ''),
  );

/** The found properties, without those of the registry if the user has named another. */
const forRegistryOf = (given: Properties, found: Properties): Properties =>
  isAmong(given.get(REGISTRY_URL), found.get(REGISTRY_URL) ?? '')
    ? found
    : new Map([...found].filter(([name]) => !REGISTRY_PROPERTY.test(name)));

/** Only --profile combines a profile with other brokers, because its password would go to them. */
function chooseProfile(
  options: ConnectionOptions,
  sources: ClientEnvironment,
  { variables, flags }: Readonly<Record<'variables' | 'flags', Properties>>,
): { readonly name: string; readonly properties: Properties; readonly isCurrent: boolean } | undefined {
  if (options.profile === undefined && serversIn(flags) !== undefined) return undefined;
  const named = options.profile ?? (sources.environment['OTTLA_PROFILE'] || undefined);
  if (named === undefined && serversIn(variables) !== undefined) return undefined;
  const profiles = readProfiles(sources);
  const name = named ?? profiles.current;
  return name === undefined
    ? undefined
    : { name, properties: profileNamed(profiles, name), isCurrent: named === undefined };
}

/** Reads either spelling. */
export const serversIn = (properties: Properties): string | undefined =>
  properties.get('metadata.broker.list') ?? properties.get(BOOTSTRAP);

function isAmong(addresses: string | undefined, known: string): boolean {
  const listed = (text: string): string[] => text.replaceAll('127.0.0.1', 'localhost').split(',');
  return addresses === undefined || listed(addresses).every((address) => listed(known).includes(address));
}

const defined = (properties: Readonly<Record<string, string | number | undefined>>): Assignment[] =>
  Object.entries(properties).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)] as const]));

const ofFlags = ({ property = [], bootstrapServer, schemaRegistry, timeout }: ConnectionOptions): Properties =>
  mergeLayers(
    tidied(property),
    new Map(
      defined({
        [BOOTSTRAP]: bootstrapServer,
        [REGISTRY_URL]: schemaRegistry,
        'default.api.timeout.ms': timeout && Math.ceil(timeout),
      }),
    ),
  );

function ofEnvironment(environment: ClientEnvironment['environment']): Assignment[] {
  const properties = defined(environment)
    .filter(([name]) => name.startsWith(PROPERTY_PREFIX))
    .map(([name, value]) => [name.slice(PROPERTY_PREFIX.length).toLowerCase().replaceAll('_', '.'), value] as const);
  return [
    ...defined({
      [BOOTSTRAP]: environment['KAFKA_BOOTSTRAP_SERVERS'] || undefined,
      [REGISTRY_URL]: environment['SCHEMA_REGISTRY_URL'] || undefined,
    }),
    ...properties,
  ];
}
