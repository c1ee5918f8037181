/** Plans one cluster of containers: its brokers, its schema registry and its HTTP proxy. */
import { listed } from '../../../base/index.ts';
import { parseOrigin } from '../../../adapters/http/index.ts';
import { UnusableConfigError, type Broker } from '../../../broker/index.ts';
import { IMITATED_RELEASE, protocolsOf, type Properties } from '../../../config/index.ts';
import { STANDARD_AUTHORIZER } from '../../../security/authorization/index.ts';
import { refuse, releaseOf, releaseText, type Variables } from '../../image/index.ts';
import { ZOOKEEPER, type InitialContents, type StartOptions } from '../../../settings/index.ts';
import { namesOfHost, type ContainerSpec, type Mount } from '../model/spec.ts';
import { mainTrace } from '../programs/commands.ts';
import { dataMount, readBroker, type ServiceBroker } from './broker.ts';
import { publishedAs } from './host-listeners.ts';
import { readRedpanda, type Redpanda } from './redpanda.ts';
import {
  COMPATIBILITY_VARIABLES,
  compatibilityOf,
  FIRST_GENERATED_ID,
  HTTP_SERVICES,
  httpPortsOf,
  isBroker,
  builtInPortsOf,
  ORIGINS,
  registryConfigsOf,
  roleOf,
} from './roles.ts';

interface OpenPorts {
  readonly brokers: readonly Pick<Broker, 'addresses'>[];
  readonly registryPort: number | undefined;
}

export interface PlannedCluster extends Pick<InitialContents, 'topics' | 'users' | 'compatibility'> {
  readonly brokers: readonly {
    readonly service: string;
    readonly nodeId: number;
    /** That of its data. */
    readonly mount: Mount | undefined;
    readonly configs: Properties;
  }[];
  readonly clusterId: string | undefined;
  readonly release: string;
  /** The published ports; 0 for a free one. */
  readonly registryPort: number | undefined;
  readonly proxyPort: number | undefined;
  readonly proxyOrigins: readonly string[] | undefined;
  /** The container that has its registry, and the ports of that. */
  readonly registry: { readonly service: ContainerSpec; readonly ports: readonly number[] } | undefined;
  /** What was taken, for the user. */
  readonly describe: (running: OpenPorts, topics: readonly string[]) => string;
}

export interface BrokerNode extends ServiceBroker {
  readonly redpanda: Redpanda | undefined;
}

interface ClusterWishes {
  readonly schemaRegistry: boolean;
  readonly needsRegistry: boolean;
  /** Whether the caller opens further ports of the containers. */
  readonly hasOtherPorts?: boolean;
}

/** The warnings by their text, with the services that have each. */
export type Notes = Map<string, Set<string>>;

export const note = (notes: Notes, { name }: ContainerSpec, text: string): void =>
  void notes.set(text, (notes.get(text) ?? new Set<string>()).add(name));

const MAX_LISTED = 20;
/** Redpanda without SASL stores ACLs, and allows everything. */
const UNENFORCED_ACLS = {
  KAFKA_AUTHORIZER_CLASS_NAME: STANDARD_AUTHORIZER,
  KAFKA_SUPER_USERS: 'User:ANONYMOUS',
};
/** Variables of the registry and the proxy that only connect them, are for Java, or are for CORS. */
const OF_PLUMBING =
  /_(ACCESS_CONTROL_ALLOW_(ORIGIN|METHODS|HEADERS)|HOST_NAME|LISTENERS|PORT|DEBUG|BOOTSTRAP_SERVERS|KAFKA_BROKERS|ZOOKEEPER_CONNECT|SCHEMA_REGISTRY_URL|OPTS)$|_(KAFKASTORE|LOG4J|JMX)_/;

/** @param hasAcls whether ACLs may be created */
export function readNodes(
  services: readonly ContainerSpec[],
  options: StartOptions,
  environment: Variables,
  hasAcls = services.some((each) => mainTrace(each).calls.some(({ args }) => args.includes('acl'))),
): BrokerNode[] {
  const own = Object.fromEntries(Object.entries(environment).filter(([name]) => name.startsWith('OTTLA_')));
  const names = services.flatMap(namesOfHost);
  const surroundings = { host: options.host, containerNames: new Set(names.map((name) => name.toLowerCase())) };
  return services.filter(isBroker).map((service) => {
    const redpanda = roleOf(service) === 'redpanda' ? readRedpanda(service) : undefined;
    const ofAcls = redpanda?.hasSecurity === false && hasAcls ? UNENFORCED_ACLS : {};
    try {
      return { ...readBroker(redpanda?.service ?? service, options, { ...ofAcls, ...own }, surroundings), redpanda };
    } catch (error) {
      if (!(error instanceof UnusableConfigError)) throw error;
      return refuse(`${service.name}:`, [error.message, ...unsetNotes(service)].join('; '));
    }
  });
}

export const unsetNotes = ({ unset = [] }: ContainerSpec): string[] =>
  unset.length === 0 ? [] : [`these variables are not set, and count as empty: ${[...new Set(unset)].join(', ')}`];

/** @param taken gets the names of the services that the cluster replaces */
export function readCluster(
  nodes: readonly BrokerNode[],
  clients: readonly ContainerSpec[],
  taken: Set<string>,
  notes: Notes,
  { schemaRegistry, needsRegistry, hasOtherPorts }: ClusterWishes,
): PlannedCluster {
  const [first] = nodes as readonly [BrokerNode];
  const hasZooKeeper = first.given.has(ZOOKEEPER);
  const chosen = first.given.get(IMITATED_RELEASE)?.trim();
  const { release, note: ofRelease } = chosen
    ? { release: chosen, note: undefined }
    : releaseOf(first.service, hasZooKeeper);
  if (ofRelease !== undefined) note(notes, first.service, ofRelease);
  const registry = schemaRegistry ? httpService('registry', first, clients, taken, notes, needsRegistry) : undefined;
  const proxy = httpService('proxy', first, clients, taken, notes, false);
  const registryPort = registry?.port;
  const proxyPort = proxy?.port;
  const ofRegistry =
    registry === undefined || registry.service === first.service ? [] : registryConfigsOf(registry.service);
  const brokers = nodes.map((node, at) => {
    const { service, given, configs, redpanda } = node;
    taken.add(service.name);
    const closed = service.ports.map(({ port }) => port).filter((port) => ![0, registryPort, proxyPort].includes(port));
    const ofPorts =
      closed.length === 0 || hasOtherPorts === true
        ? []
        : [`nothing listens on these published ports: ${listed(closed, MAX_LISTED)}`];
    for (const text of [...unsetNotes(service), ...node.notes, ...(redpanda?.notes ?? []), ...ofPorts])
      note(notes, service, text);
    const id =
      given.get('node.id')?.trim() ?? `${at + (hasZooKeeper ? FIRST_GENERATED_ID : Number(redpanda === undefined))}`;
    if (!/^\d{1,9}$/.test(id)) refuse(service.name, `has the id '${id}', which is not a number`);
    const mount = service.mounts.get(dataMount(service, given) ?? '');
    return {
      service: service.name,
      nodeId: Number(id),
      mount,
      configs: new Map([...ofRegistry, ...configs, [IMITATED_RELEASE, release]]),
    };
  });
  for (const [id, same] of Map.groupBy(brokers, ({ nodeId }) => nodeId))
    if (same.length > 1) refuse(same.map(({ service }) => service).join(' and '), `have the same id, ${id}`);
  const describe: PlannedCluster['describe'] = (running, topics) => {
    const ports = ({ listeners, given }: BrokerNode, at: number): string[] =>
      listeners
        .filter(({ obstacle }) => obstacle === undefined)
        .map(({ name, port }) => {
          const protocol = protocolsOf(given).get(name) ?? 'PLAINTEXT';
          const free = running.brokers[at]?.addresses.find(({ listener }) => listener === name)?.port;
          return `${port || free}${protocol === 'PLAINTEXT' ? '' : ` with ${protocol}`}`;
        });
    return [
      `Running without Docker: ${nodes.map((each, at) => `${each.service.name} (port ${ports(each, at).join(', ')})`).join(', ')} as ${releaseText(first.service, release)}`,
      ...(registryPort === undefined ? [] : [`the schema registry (port ${running.registryPort})`]),
      ...(proxyPort === undefined ? [] : [`the HTTP proxy (port ${proxyPort})`]),
      ...(topics.length === 0 ? [] : [`the topics ${listed(topics, MAX_LISTED)}`]),
    ].join('; ');
  };
  return {
    brokers,
    clusterId: first.clusterId,
    release,
    registry,
    registryPort,
    proxyPort,
    describe,
    proxyOrigins: proxy?.service.environment[HTTP_SERVICES.proxy.prefix + ORIGINS]?.match(/[^\s,]+/g)?.map(originOf),
    topics: nodes.flatMap((each) => each.topics),
    users: nodes.flatMap((each) => [...each.users, ...(each.redpanda?.users ?? [])]),
    compatibility: registry && compatibilityOf(registry.service),
  };
}

/** The note about the variables of a schema registry or an HTTP proxy, if it needs one. */
export function unreadVariables({ environment }: ContainerSpec, role: 'registry' | 'proxy'): string[] {
  const unread = Object.keys(environment).filter(
    (name) =>
      name.startsWith(HTTP_SERVICES[role].prefix) && !OF_PLUMBING.test(name) && !COMPATIBILITY_VARIABLES.includes(name),
  );
  return unread.length === 0 ? [] : [`these variables have no effect: ${unread.join(', ')}`];
}

const originOf = (text: string): string =>
  parseOrigin(text) ??
  refuse(HTTP_SERVICES.proxy.prefix + ORIGINS, `has ${text}, which is no origin such as http://localhost:3000`);

/**
 * The schema registry or the HTTP proxy, in a service of its own or in that of the broker: its port on the host, and all its ports.
 * @param isNeeded whether it gets a free port if it publishes none
 */
function httpService(
  role: 'registry' | 'proxy',
  broker: BrokerNode,
  clients: readonly ContainerSpec[],
  taken: Set<string>,
  notes: Notes,
  isNeeded: boolean,
): { readonly service: ContainerSpec; readonly port: number; readonly ports: readonly number[] } | undefined {
  const published = (service: ContainerSpec, targets: readonly number[]): number | undefined =>
    targets.map((target) => publishedAs(service, target)).findLast((each) => each !== undefined)?.port ??
    (isNeeded && targets.length > 0 ? 0 : undefined);
  for (const service of clients.filter((each) => roleOf(each) === role && !taken.has(each.name))) {
    const owner = clients.concat(broker.service).find(({ name }) => service.networkMode === `service:${name}`);
    const targets = httpPortsOf(service, role);
    const port = published(owner ?? service, targets);
    if (port === undefined) continue;
    taken.add(service.name);
    for (const text of unreadVariables(service, role)) note(notes, service, text);
    return {
      service: { ...service, aliases: [...service.aliases, ...(owner?.aliases ?? [])] },
      port,
      ports: [...targets, port],
    };
  }
  const { service, redpanda } = broker;
  const builtIn = redpanda?.[`${role}Ports`] ?? builtInPortsOf(service, role);
  const port = published(service, builtIn);
  return port === undefined ? undefined : { service, port, ports: [...builtIn, port] };
}
