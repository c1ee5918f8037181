/** The configs with which the broker of a container runs on this machine. */
import { diskFileSystem, isLoopback } from '../../../base/index.ts';
import {
  endpointText,
  interBrokerListenerOf,
  listenersForAdvertised,
  parseEndpoint,
  protocolsOf,
  splitList,
  withJaasFile,
  type Properties,
} from '../../../config/index.ts';
import {
  BITNAMI_CONFIG_FOLDERS,
  containerSettings,
  effectiveVariables,
  ignoredVariables,
  refuse,
  resolveVariables,
  thisContainer,
  variableNotes,
  type Container,
} from '../../image/index.ts';
import {
  CONFIGS_OF_ONE_NODE,
  isAccessible,
  readConfigFile,
  ZOOKEEPER,
  type InitialContents,
  type ScramUser,
  type StartOptions,
} from '../../../settings/index.ts';
import { UNKNOWN } from '../model/calls.ts';
import { fileWith, mountAt, pathOnHost } from '../model/mounts.ts';
import type { ContainerSpec } from '../model/spec.ts';
import { valuesOf } from '../model/words.ts';
import { mainTrace } from '../programs/commands.ts';
import {
  hostListeners,
  withOneForHost,
  type ContainerListener,
  type HostListener,
  type Surroundings,
} from './host-listeners.ts';
import { portsIn } from './redpanda.ts';

export interface ServiceBroker extends Pick<InitialContents, 'topics' | 'users'> {
  readonly service: ContainerSpec;
  /** As in the container. */
  readonly given: Properties;
  /** For this machine, without the id, the roles and the folders. */
  readonly configs: Properties;
  readonly clusterId: string | undefined;
  readonly listeners: readonly HostListener[];
  /** The ports of all its listeners in the container. */
  readonly innerPorts: readonly number[];
  readonly notes: readonly string[];
}

const PROPERTIES_FOLDERS = ['/mnt/shared/config', ...BITNAMI_CONFIG_FOLDERS, '/opt/kafka/config'];
/** Bitnami's image runs the scripts in this folder. */
const INIT_SCRIPTS = '/docker-entrypoint-initdb.d';
const STORE = /(^|\.)ssl\.(key|trust)store\.location$/;
const OF_CONTAINER = [...Object.values(CONFIGS_OF_ONE_NODE).flat(), ZOOKEEPER, 'controller.listener.names'];

/** Where the images keep their data. */
const DATA_FOLDERS = [
  '/var/lib/redpanda/data',
  '/data',
  '/var/lib/kafka/data',
  '/bitnami/kafka/data',
  '/kafka',
  '/tmp/kraft-combined-logs',
  '/tmp/kafka-logs',
];

/** The paths in the container of the scripts that Bitnami's image runs at its first start. */
export function initScriptsOf(service: ContainerSpec): string[] {
  const inFolder = thisContainer({}).list(pathOnHost(service, INIT_SCRIPTS) ?? '');
  const paths = [...inFolder.map((name) => `${INIT_SCRIPTS}/${name}`), ...service.mounts.keys()];
  return paths.filter((path) => path.startsWith(INIT_SCRIPTS) && path.endsWith('.sh')).sort();
}

/** The path in the container of the volume or host folder that has the data. */
export function dataMount(service: ContainerSpec, given: Properties): string | undefined {
  const named = splitList(given.get('log.dirs') ?? given.get('log.dir') ?? '');
  return [...named, ...DATA_FOLDERS].map((folder) => mountAt(service, folder)?.[0]).find(Boolean);
}

/**
 * The configs of a broker's `server.properties` and of its start command. Throws UnusableConfigError.
 * @param notes gets the settings whose value only the container would know
 */
export function commandConfigs(
  service: ContainerSpec,
  notes: string[],
): Record<'properties' | 'overrides', Properties> {
  const { server } = mainTrace(service);
  const mounted = PROPERTIES_FOLDERS.map((folder) => pathOnHost(service, `${folder}/server.properties`)).find(
    (path) => path && isAccessible(path),
  );
  const path = server?.properties === undefined ? mounted : fileWith(server.properties);
  const file = path === undefined ? undefined : readConfigFile(path, 'the file');
  const known = (entries: Iterable<readonly [string, string]>): Properties =>
    new Map(
      [...entries].filter(([name, value]) => {
        if (value.includes(UNKNOWN))
          notes.push(`${name} is not set, because only a program in the container knows its value`);
        return !value.includes(UNKNOWN);
      }),
    );
  const overrides = valuesOf(server?.args ?? [], '--override')
    .map((each) => each.split(/=(.*)/s))
    .map(([name = '', value = '']) => [name, value] as const);
  notes.push(...(file?.notes ?? []));
  return { properties: known(file?.properties ?? []), overrides: known(overrides) };
}

/** Those of `kafka-storage format --add-scram` in the start command. */
function formattedUsers(service: ContainerSpec): ScramUser[] {
  const given = mainTrace(service).calls.flatMap(({ args }) => valuesOf(args, '--add-scram', '-S'));
  return given
    .filter((text) => text.startsWith('SCRAM-'))
    .map((text) => {
      const field = (name: string): string =>
        new RegExp(`[[,]\\s*${name}="?([^,\\]"${UNKNOWN}]+)"?[,\\]]`).exec(text)?.[1] ??
        refuse('--add-scram', `needs a ${name} that Ottla can read`);
      return {
        user: field('name'),
        password: field('password'),
        mechanism: text.startsWith('SCRAM-SHA-512') ? 'SCRAM-SHA-512' : 'SCRAM-SHA-256',
      };
    });
}

/** Has only the mounted files, and runs no command. */
function containerOf(service: ContainerSpec, notes: string[]): Container {
  const { hasFile, readText } = thisContainer({});
  return {
    // The scripts in that folder count as init commands.
    hasFile: (path) => path !== INIT_SCRIPTS && hasFile(pathOnHost(service, path) ?? ''),
    readText: (path, variable) =>
      readText(pathOnHost(service, path) ?? refuse(variable, `needs the file ${path}, which is not mounted`), variable),
    list: () => [],
    mounts: () => [...service.mounts.keys()],
    run(variable) {
      if (variable !== 'HOSTNAME_COMMAND')
        refuse(variable, 'is a command, and Ottla runs none from the file: set the value itself');
      notes.push(`${variable} was not run; its result is localhost`);
      return 'localhost';
    },
  };
}

/**
 * Throws UnusableConfigError.
 * @param own the variables of this process that set Ottla's own configs
 */
export function readBroker(
  service: ContainerSpec,
  options: StartOptions,
  own: ContainerSpec['environment'],
  surroundings: Surroundings,
): ServiceBroker {
  const notes: string[] = [];
  const container = containerOf(service, notes);
  const ignored = ignoredVariables(service);
  if (ignored.length > 0)
    notes.push(`these variables have no effect, because only Bitnami's image reads them: ${ignored.join(', ')}`);
  const written = effectiveVariables({ ...service, environment: (mainTrace(service).server ?? service).environment });
  const variables = resolveVariables({ ...written, ...own }, container);
  const described = { ...service, environment: variables, files: container, ...commandConfigs(service, notes) };
  const { given, ...settings } = containerSettings(described, options);
  const hasOwnPort = settings.named.has('advertised.listeners') || variables['KAFKA_ADVERTISED_PORT'] !== undefined;
  const defaultHost =
    settings.advertisesHostName && service.networkMode !== 'host' ? (service.hostname ?? service.name) : 'localhost';
  const inContainer = containerListeners(given, defaultHost, hasOwnPort);
  const listeners = hostListeners(inContainer, service, given, surroundings);
  const configs = withAddresses(given, listeners);
  const fs = {
    info: diskFileSystem.info.bind(diskFileSystem),
    readFile: (path: string) => diskFileSystem.readFile(pathOnHost(service, path) ?? ''),
  };
  const jaas = withJaasFile(configs, { fs, environment: variables });
  const complete = listeners.filter(({ name }) => {
    const lack = unmounted(name, jaas.properties, service, jaas.notes.length > 0);
    if (lack !== undefined) notes.push(`listener ${name} is left out, because ${lack}`);
    return lack === undefined;
  });
  const usable = withOneForHost(complete);
  const onHost = withAddresses(jaas.properties, usable);
  notes.push(...dropTokenChecks(onHost, usable));
  for (const [name, path] of [...onHost].filter(([each]) => STORE.test(each))) {
    const mounted = pathOnHost(service, path);
    // A path of the container names another file on this machine.
    if (mounted === undefined && service.mayRead !== undefined) onHost.delete(name);
    else onHost.set(name, mounted ?? path);
  }
  for (const name of OF_CONTAINER) onHost.delete(name);
  const served = new Set(inContainer.map(({ port }) => port));
  return {
    service: { ...service, ports: service.ports.filter(({ target }) => !served.has(target)) },
    given,
    configs: onHost,
    clusterId: settings.clusterId,
    listeners: usable,
    innerPorts: [...served, ...portsIn(given.get('listeners') ?? '')],
    topics: settings.topics,
    users: [...settings.users, ...formattedUsers(service)],
    notes: [
      ...notes,
      ...variableNotes(variables, container, true, 'need --metrics-port'),
      ...[settings.notes.configs, settings.notes.security, jaas.notes].flat(),
      ...usable.flatMap(({ note }) => note ?? []),
    ],
  };
}

/**
 * The listeners for clients and brokers. Throws UnusableConfigError.
 * @param hasOwnPort false if the image would advertise the port that it learns from Docker
 */
function containerListeners(given: Properties, defaultHost: string, hasOwnPort: boolean): ContainerListener[] {
  const parse = (name: string, text: string): Omit<ContainerListener, 'advertised'>[] =>
    splitList(text).map(
      (each) => parseEndpoint(each) ?? refuse(name, `has '${each}', which is not of the form NAME://host:port`),
    );
  const advertised = given.get('advertised.listeners');
  const opened = given.get('listeners') ?? listenersForAdvertised(advertised ?? '') ?? 'PLAINTEXT://:9092';
  const addresses = parse('advertised.listeners', advertised ?? opened);
  const controllers = splitList((given.get('controller.listener.names') ?? 'CONTROLLER').toUpperCase());
  return parse('listeners', opened)
    .filter(({ name }) => !controllers.includes(name))
    .map((listener) => {
      const address = addresses.find(({ name }) => name === listener.name);
      const host = address?.host.replace(/^0\.0\.0\.0$/, '') || defaultHost;
      return { ...listener, advertised: address && { host, port: hasOwnPort ? address.port : 0 } };
    });
}

function withAddresses(given: Properties, listeners: readonly HostListener[]): Map<string, string> {
  const configs = new Map(given)
    .set('listeners', listeners.map(endpointText).join())
    .set('advertised.listeners', listeners.map(({ name, advertised }) => endpointText({ name, ...advertised })).join());
  const [first] = listeners;
  if (first !== undefined && !listeners.some(({ name }) => name === interBrokerListenerOf(given)))
    configs.set('inter.broker.listener.name', first.name).delete('security.inter.broker.protocol');
  return configs;
}

/** Apache Kafka ignores these for tokens without a signature. Ottla refuses them, unless only this machine can connect. */
function dropTokenChecks(configs: Map<string, string>, listeners: readonly HostListener[]): string[] {
  const names = [...configs.keys()];
  const hasValidator = names.some((name) => name.endsWith('oauthbearer.sasl.server.callback.handler.class'));
  if (hasValidator || !listeners.every(({ host }) => isLoopback(host))) return [];
  const unused = names.filter((name) =>
    /sasl\.oauthbearer\.(expected\.(issuer|audience)|jwks\.endpoint\.url)$/.test(name),
  );
  for (const name of unused) configs.delete(name);
  return unused.map(
    (name) => `${name} has no effect, as in Apache Kafka, because no listener checks the signatures of tokens`,
  );
}

/** What a listener lacks if its files are in the image, or are written by a command. */
function unmounted(
  listener: string,
  configs: Properties,
  service: ContainerSpec,
  lacksJaasFile: boolean,
): string | undefined {
  const protocol = protocolsOf(configs).get(listener) ?? '';
  const prefix = `listener.name.${listener.toLowerCase()}.`;
  const store = configs.get(`${prefix}ssl.keystore.location`) ?? configs.get('ssl.keystore.location');
  if (protocol.endsWith('SSL') && store !== undefined && pathOnHost(service, store) === undefined)
    return `its key store ${store} is not mounted`;
  const hasJaas = [...configs.keys()].some((name) => name.startsWith(prefix) && name.endsWith('.jaas.config'));
  return protocol.startsWith('SASL') && lacksJaasFile && !hasJaas ? 'it has no JAAS file' : undefined;
}
