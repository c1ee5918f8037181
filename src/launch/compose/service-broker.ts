/** The configs with which the broker of a service runs on this machine. */
import { join, posix } from 'node:path';
import { diskFileSystem } from '../../base/index.ts';
import {
  endpointText,
  interBrokerListenerOf,
  listenersForAdvertised,
  mergeProperties,
  parseEndpoint,
  protocolsOf,
  splitList,
  withJaasFile,
  type Properties,
} from '../../config/index.ts';
import { thisContainer } from '../container/container.ts';
import { advertisesHostName, listenerConfigs } from '../container/listener-configs.ts';
import { securityConfigs } from '../container/security-configs.ts';
import { topicsToCreate } from '../container/topics-variable.ts';
import {
  BITNAMI_CONFIG_FOLDERS,
  refuse,
  resolveVariables,
  variableNotes,
  type Container,
} from '../container/variables.ts';
import { CONFIGS_OF_ONE_NODE } from '../plan/plan.ts';
import type { StartOptions } from '../plan/start-options.ts';
import { gatherConfigs, readConfigFile, ZOOKEEPER } from '../plan/start-settings.ts';
import type { InitialContents } from '../running.ts';
import type { Service } from './compose-file.ts';
import { hostListeners, type ContainerListener, type HostListener, type Surroundings } from './host-listeners.ts';

export interface ServiceBroker extends Pick<InitialContents, 'topics' | 'users'> {
  readonly service: Service;
  /** As in the container. */
  readonly given: Properties;
  /** For this machine, without the id, the roles and the folders. */
  readonly configs: Properties;
  readonly clusterId: string | undefined;
  readonly listeners: readonly HostListener[];
  readonly notes: readonly string[];
}

const PROPERTIES_FOLDERS = ['/mnt/shared/config', ...BITNAMI_CONFIG_FOLDERS, '/opt/kafka/config'];
const STORE = /(^|\.)ssl\.(key|trust)store\.location$/;
const OF_CONTAINER = [...Object.values(CONFIGS_OF_ONE_NODE).flat(), ZOOKEEPER, 'controller.listener.names'];

/** Undefined if the path is not mounted. The longest mount applies. */
function pathOnHost({ mounts }: Service, path: string): string | undefined {
  const wanted = posix.resolve('/', path.trim());
  const targets = [...mounts.keys()].filter((each) => `${wanted}/`.startsWith(`${each}/`));
  const [target] = targets.sort((one, other) => other.length - one.length);
  return target && join(mounts.get(target) ?? '', wanted.slice(target.length));
}

/** Has only the mounted files, and runs no command. */
function containerOf(service: Service, notes: string[]): Container {
  const { hasFile, readText } = thisContainer({});
  return {
    hasFile: (path) => hasFile(pathOnHost(service, path) ?? ''),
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
  service: Service,
  options: StartOptions,
  own: Service['environment'],
  surroundings: Surroundings,
): ServiceBroker {
  const notes: string[] = [];
  const container = containerOf(service, notes);
  const variables = resolveVariables({ ...service.environment, ...own }, container);
  const mounted = PROPERTIES_FOLDERS.map((folder) => `${folder}/server.properties`).find(container.hasFile);
  const file = mounted === undefined ? undefined : readConfigFile(pathOnHost(service, mounted) ?? '', 'the file');
  const gathered = gatherConfigs(options, variables, file?.properties);
  const ofListeners = listenerConfigs(variables, gathered.given, container, 'PLAINTEXT');
  const security = securityConfigs(variables, gathered.given, container);
  const given = mergeProperties(ofListeners.configs, security.configs, gathered.given);
  const hasOwnPort = gathered.given.has('advertised.listeners') || variables['KAFKA_ADVERTISED_PORT'] !== undefined;
  const defaultHost =
    advertisesHostName(given) && service.networkMode !== 'host' ? (service.hostname ?? service.name) : 'localhost';
  const inContainer = containerListeners(given, defaultHost, hasOwnPort);
  const listeners = hostListeners(inContainer, service, given, surroundings);
  const configs = withAddresses(given, listeners);
  const fs = {
    info: diskFileSystem.info.bind(diskFileSystem),
    readFile: (path: string) => diskFileSystem.readFile(pathOnHost(service, path) ?? ''),
  };
  const jaas = withJaasFile(configs, { fs, environment: variables });
  const usable = listeners.filter(({ name }) => {
    const lack = unmounted(name, jaas.properties, service, jaas.notes.length > 0);
    if (lack !== undefined) notes.push(`listener ${name} is left out, because ${lack}`);
    return lack === undefined;
  });
  const onHost = withAddresses(jaas.properties, usable);
  for (const [name, path] of onHost) if (STORE.test(name)) onHost.set(name, pathOnHost(service, path) ?? path);
  for (const name of OF_CONTAINER) onHost.delete(name);
  const served = new Set(inContainer.map(({ port }) => port));
  return {
    service: { ...service, ports: service.ports.filter(({ target }) => !served.has(target)) },
    given,
    configs: onHost,
    clusterId: gathered.clusterId,
    listeners: usable,
    topics: topicsToCreate(variables),
    users: security.scramUsers,
    notes: [
      ...notes,
      ...variableNotes(variables, container, true, 'need --metrics-port'),
      ...[file?.notes ?? [], gathered.notes, security.notes, jaas.notes].flat(),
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

/** What a listener lacks if its files are in the image, or are written by a command. */
function unmounted(
  listener: string,
  configs: Properties,
  service: Service,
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
