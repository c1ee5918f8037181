/** Finds the Kafka of a compose file. The command loads this file as a bundle of its own. */
import { basename, join, resolve } from 'node:path';
import { groupBy, isError } from '../../base/index.ts';
import { IMITATED_RELEASE, protocolsOf, splitList, type Properties } from '../../config/index.ts';
import { STANDARD_AUTHORIZER } from '../../security/authorization/index.ts';
import { thisContainer } from '../container/container.ts';
import { refuse, type Variables } from '../container/variables.ts';
import { isAccessible } from '../plan/folders.ts';
import type { StartOptions } from '../plan/start-options.ts';
import { ZOOKEEPER } from '../plan/start-settings.ts';
import type { InitialContents } from '../running.ts';
import { readProject, type Project } from './compose-file.ts';
import { independentOf, inStartOrder, namedHosts, namesOfHost } from './dependencies.ts';
import { publishedAs } from './host-listeners.ts';
import {
  clusterKey,
  compatibilityOf,
  COMPATIBILITY_VARIABLES,
  FIRST_GENERATED_ID,
  HTTP_SERVICES,
  httpPortsOf,
  isBroker,
  isConfluentLocal,
  releaseOf,
  roleOf,
} from './images.ts';
import { CHANGES, reaches, runInitCommand, shortened, type InitCommand, type InitTarget } from './init-containers.ts';
import type { OtherServices } from './other-services.ts';
import { mainCommand, mainTrace, traceOf } from './programs.ts';
import { readRedpanda, type Redpanda } from './redpanda.ts';
import { dataMount, INIT_SCRIPTS, readBroker, type ServiceBroker } from './service-broker.ts';
import { pathOnHost, type Service } from './service.ts';

export { startServices } from './other-services.ts';
export { overrideFile } from './override-file.ts';

export interface ComposeCluster extends Pick<InitialContents, 'topics' | 'users' | 'compatibility'> {
  readonly brokers: readonly { readonly service: string; readonly nodeId: number; readonly configs: Properties }[];
  readonly clusterId: string | undefined;
  readonly release: string;
  /** The published ports. */
  readonly registryPort: number | undefined;
  readonly proxyPort: number | undefined;
  /** The folder that stands for the volumes of its data; undefined if the file has none. */
  readonly volumeFolder: string | undefined;
  /** What was taken, for the user. */
  readonly line: string;
  /** Applies the init commands of the file. Resolves to `line` with the topics that exist, and to what had no effect. */
  readonly initialize: (runScript: InitTarget['runScript'], hasTopic: (name: string) => boolean) => Promise<string[]>;
}

export interface Composition {
  readonly clusters: readonly [ComposeCluster, ...ComposeCluster[]];
  /** Those that do not need Kafka. */
  readonly others: OtherServices;
  /** What was left out, for the user. */
  readonly lines: readonly string[];
  readonly warnings: readonly string[];
}

/** For `port_for` of pytest-docker: the ports on the host, by service and by the port of its container. */
function publishedLine(services: readonly Service[]): string {
  const portsOf = ({ ports }: Service): object => Object.fromEntries(ports.map(({ target, port }) => [target, port]));
  return `Published: ${JSON.stringify(Object.fromEntries(services.map((each) => [each.name, portsOf(each)])))}`;
}

interface Node extends ServiceBroker {
  readonly redpanda: Redpanda | undefined;
}

/** The warnings by their text, with the services that have each. */
type Notes = Map<string, Set<string>>;

const note = (notes: Notes, { name }: Service, text: string): void =>
  void notes.set(text, (notes.get(text) ?? new Set<string>()).add(name));
const listed = (all: readonly (string | number)[]): string =>
  all.slice(0, MAX_LISTED).join(', ') + (all.length > MAX_LISTED ? ` and ${all.length - MAX_LISTED} more` : '');
const namesOf = (services: readonly Service[]): string => services.map(({ name }) => name).join(', ');

/** In the folder of the compose file. */
const VOLUMES_FOLDER = 'ottla-volumes';
const MAX_LISTED = 20;
/** Redpanda without SASL stores ACLs, and allows everything. */
const UNENFORCED_ACLS = {
  KAFKA_AUTHORIZER_CLASS_NAME: STANDARD_AUTHORIZER,
  KAFKA_SUPER_USERS: 'User:ANONYMOUS',
};
const PREPARING = /kafka-(configs|acls|console)|\b(rpk|kcat|kafkacat)\b|topic|^\S*(init|setup|create)/i;
/** Variables of the registry and the proxy that only connect them, or are for Java. */
const OF_PLUMBING =
  /_(HOST_NAME|LISTENERS|PORT|DEBUG|BOOTSTRAP_SERVERS|KAFKA_BROKERS|ZOOKEEPER_CONNECT|SCHEMA_REGISTRY_URL|OPTS)$|_(KAFKASTORE|LOG4J|JMX)_/;

/** Throws UnusableConfigError. */
export function readCompose(files: readonly string[], options: StartOptions, environment: Variables): Composition {
  const file = files.join(', ');
  const project = readProject(files, environment);
  const { services, variables } = project;
  const profiles = splitList(variables['COMPOSE_PROFILES'] ?? '');
  const isActive = (service: Service): boolean =>
    service.profiles.length === 0 || service.profiles.some((each) => profiles.includes(each) || profiles.includes('*'));
  const active = services.filter((each) => isActive(each) && each.replicas !== '0');
  // A service that is left out need not be complete.
  for (const each of active)
    if (each.problems.length > 0 && !['other', 'zookeeper'].includes(roleOf(each)))
      refuse(`${each.name}:`, each.problems.join('; '));
  const notes: Notes = new Map();
  const nodes = readNodes(active, options, environment);
  const brokers = nodes.filter(({ given }) => given.get('process.roles')?.trim() !== 'controller');
  const inactive = services.filter((each) => !isActive(each));
  const ofProfiles =
    inactive.length === 0
      ? []
      : [`Left out, because COMPOSE_PROFILES names none of their profiles: ${namesOf(inactive)}`];
  const hidden = brokers.length === 0 ? inactive.find(isBroker) : undefined;
  if (hidden !== undefined)
    refuse(
      file,
      `has its broker ${hidden.name} in a profile that is not active: set COMPOSE_PROFILES=${hidden.profiles[0]}`,
    );
  if (brokers.length === 0)
    refuse(
      file,
      [
        'has no Kafka broker: no service has an image that Ottla replaces, or variables such as KAFKA_LISTENERS',
        ...new Set(active.flatMap(({ problems }) => problems)),
      ].join('\n'),
    );
  const groups = [...groupBy(brokers, (each) => clusterKey(each, brokers)).values()];
  const reachable = groups.filter((group) =>
    group.some(({ listeners }) => listeners.some(({ obstacle }) => obstacle === undefined)),
  );
  const taken = new Set<string>();
  const commands = inStartOrder(active).flatMap(initCommandsOf);
  const members = (group: readonly Node[]): Service[] => {
    const zooKeeper = group[0]?.given.get(ZOOKEEPER) ?? '';
    const isMember = (each: Service): boolean =>
      group.some(({ service }) => service.name === each.name) ||
      (roleOf(each) === 'zookeeper' && reaches(each, zooKeeper, [each]));
    return active.filter(isMember);
  };
  const [first, ...others] = reachable.map((group, at) => {
    const isOwn = (service: Service): boolean =>
      isClientOf(service, group) || (at === 0 && !groups.some((other) => isClientOf(service, other)));
    const ownerOf: InitTarget['ownerOf'] = (addresses, client) => {
      const owner = reachable.find((each) => reaches(client, addresses ?? 'localhost', members(each)));
      const found = owner ?? (addresses === undefined ? reachable[0] : undefined);
      return found && (found === group ? 'this' : 'other');
    };
    const flags = at === 0 ? options : { schemaRegistry: options.schemaRegistry };
    const cluster = readCluster(group, active.filter(isOwn), taken, notes, flags);
    const initialize: ComposeCluster['initialize'] = async (runScript, hasTopic) => {
      const topics = new Set(cluster.topics.map(({ name }) => name));
      const lines: string[] = [];
      for (const each of commands) lines.push(...(await runInitCommand(each, { runScript, ownerOf, topics })));
      const existing = [...topics].filter(hasTopic);
      return [cluster.line + (existing.length === 0 ? '' : `; the topics ${listed(existing)}`), ...lines];
    };
    return { ...cluster, volumeFolder: group.map((each) => volumeFolderOf(each, project)).find(Boolean), initialize };
  });
  if (first === undefined)
    refuse(
      file,
      [
        'offers no address to clients on the host',
        ...brokers.flatMap(whyUnreachable),
        'publish the port of a listener, and advertise it as localhost; for clients in containers, see ottla compose-override',
      ].join('\n'),
    );
  const replaced = active.filter(
    (each) =>
      roleOf(each) === 'zookeeper' || nodes.some((node) => node.service.name === each.name && !brokers.includes(node)),
  );
  const rest = active.filter((each) => !taken.has(each.name) && !replaced.includes(each));
  const isInit = (service: Service): boolean => !isBroker(service) && commands.some((each) => each.service === service);
  const unused = rest.filter((each) => !isInit(each) || each.ports.length > 0);
  const unread = unused.filter((each) => !isInit(each) && roleOf(each) === 'other' && isAboutKafka(each));
  const ofKafka = active.filter((each) => roleOf(each) !== 'other' || isInit(each));
  const independent = independentOf(
    ofKafka,
    active.filter((each) => !ofKafka.includes(each)),
  );
  const dependent = unused.filter((each) => !independent.includes(each));
  for (const each of rest.filter(isInit)) for (const text of unsetNotes(each)) note(notes, each, text);
  const isCompleting = ({ name }: Service): boolean =>
    active.some(({ dependencies }) => dependencies.get(name) === 'service_completed_successfully');
  const line = (some: readonly Service[], text: (names: string) => string): string[] =>
    some.length === 0 ? [] : [text(namesOf(some))];
  return {
    clusters: [first, ...others],
    others: {
      project: project.name,
      files,
      names: independent.map(({ name }) => name),
      completing: independent.filter(isCompleting).map(({ name }) => name),
    },
    lines: [
      ...line(rest.filter(isInit), (names) => `Read: the commands of ${names}`),
      ...line(replaced, (names) => `Not needed: ${names}`),
      ...line(independent, (names) =>
        options.withServices
          ? `Started with Compose: ${names}`
          : `Left out: ${names}; to start them with Docker, add --with-services`,
      ),
      ...line(
        dependent,
        (names) => `Left out, because they need Kafka in a container: ${names}; see ottla compose-override`,
      ),
      ...ofProfiles,
      ...(options.startedBy === 'python' ? [publishedLine(active.filter((each) => taken.has(each.name)))] : []),
      ...unread
        .filter((each) => !independent.includes(each))
        .map(
          ({ name, program, problems }) =>
            `Not run: the command of ${name}: ${problems[0] ?? shortened(program.join(' '))}`,
        ),
      ...unreadOverrides(files).map((each) => `Not read: ${each}; to apply it, add --compose ${each}`),
    ],
    warnings: [
      ...groups
        .filter((group) => !reachable.includes(group))
        .flat()
        .flatMap(whyUnreachable),
      ...[...notes].map(([text, names]) => `${[...names].join(', ')}: ${text}`),
    ],
  };
}

/** `docker compose` reads such a file by itself, unless `-f` names the files. */
const unreadOverrides = (files: readonly string[]): string[] =>
  files
    .filter((file) => /(^|[/\\])(docker-)?compose\.ya?ml$/.test(file))
    .flatMap((file) => ['yml', 'yaml'].map((ending) => file.replace(/ya?ml$/, `override.${ending}`)))
    .filter((each) => isAccessible(each) && !files.some((file) => resolve(file) === resolve(each)));

function readNodes(services: readonly Service[], options: StartOptions, environment: Variables): Node[] {
  const own = Object.fromEntries(Object.entries(environment).filter(([name]) => name.startsWith('OTTLA_')));
  const names = services.flatMap(namesOfHost);
  const hasAcls = services.some((each) => mainTrace(each).calls.some(({ args }) => args.includes('acl')));
  const surroundings = { host: options.host, containerNames: new Set(names.map((name) => name.toLowerCase())) };
  return services.filter(isBroker).map((service) => {
    const redpanda = roleOf(service) === 'redpanda' ? readRedpanda(service) : undefined;
    const ofAcls = redpanda !== undefined && hasAcls ? UNENFORCED_ACLS : {};
    if ((service.replicas ?? '1') !== '1')
      refuse(
        service.name,
        `has ${service.replicas} replicas, which Ottla does not read: write one service for each broker`,
      );
    try {
      return { ...readBroker(redpanda?.service ?? service, options, { ...ofAcls, ...own }, surroundings), redpanda };
    } catch (error) {
      if (!isError(error, 'UnusableConfigError')) throw error;
      return refuse(`${service.name}:`, [error.message, ...unsetNotes(service)].join('; '));
    }
  });
}

const unsetNotes = ({ unset }: Service): string[] =>
  unset.length === 0 ? [] : [`these variables are not set, and count as empty: ${[...new Set(unset)].join(', ')}`];

function whyUnreachable({ service, listeners, notes }: Node): string[] {
  const leftOut = notes.filter((text) => text.includes(' is left out, '));
  const causes = [
    ...listeners.flatMap(({ obstacle }) => (obstacle === undefined ? [] : `listener ${obstacle}`)),
    ...leftOut,
  ];
  return [`${service.name} has no address for the host: ${[...causes, ...unsetNotes(service)].join('; ')}`];
}

/** Whether the variables of a service have the address of one of these brokers. */
function isClientOf(client: Service, brokers: readonly Node[]): boolean {
  const hosts = namedHosts(client);
  return brokers.some(({ service }) => namesOfHost(service).some((name) => hosts.has(name)));
}

/** A broker's own command always counts, so that its lines without effect are named. */
function initCommandsOf(service: Service): InitCommand[] {
  if (service.problems.length > 0) return [];
  const { healthCheck = [], hooks, mounts } = service;
  const folder = pathOnHost(service, INIT_SCRIPTS);
  const inFolder =
    folder === undefined
      ? []
      : thisContainer({})
          .list(folder)
          .map((name) => `${INIT_SCRIPTS}/${name}`);
  const scripts = [...inFolder, ...mounts.keys()].filter(
    (path) => path.startsWith(INIT_SCRIPTS) && path.endsWith('.sh'),
  );
  // Most health checks only read, but some files create their topics there.
  const hasChanges = traceOf(service, healthCheck).calls.some(({ args }) => args.some((word) => CHANGES.test(word)));
  const all = isBroker(service)
    ? [mainCommand(service), ...scripts.sort().map((path) => ['bash', path]), ...hooks, hasChanges ? healthCheck : []]
    : [mainCommand(service), ...hooks].filter((words) => traceOf(service, words).hasAdminProgram);
  return all.filter((words) => words.length > 0).map((words) => ({ service, words }));
}

/** Has the name that Compose gives to the volume. Ottla leaves a folder of the host alone, which may have Apache Kafka's data. */
function volumeFolderOf({ service, given }: Node, { name, folder }: Project): string | undefined {
  const mount = service.mounts.get(dataMount(service, given) ?? '');
  if (mount === undefined || 'content' in mount) return undefined;
  return join(folder, VOLUMES_FOLDER, `${name}_${basename(('volume' in mount && mount.volume) || service.name)}`);
}

/** @param taken gets the names of the services that the cluster replaces */
function readCluster(
  nodes: readonly Node[],
  clients: readonly Service[],
  taken: Set<string>,
  notes: Notes,
  { schemaRegistry, schemaRegistryPort }: Pick<StartOptions, 'schemaRegistry' | 'schemaRegistryPort'>,
): Omit<ComposeCluster, 'volumeFolder' | 'initialize'> {
  const [first] = nodes as readonly [Node];
  const hasZooKeeper = first.given.has(ZOOKEEPER);
  const chosen = first.given.get(IMITATED_RELEASE)?.trim();
  const { release, note: ofRelease } = chosen
    ? { release: chosen, note: undefined }
    : releaseOf(first.service, hasZooKeeper);
  if (ofRelease !== undefined) note(notes, first.service, ofRelease);
  const ofFile = schemaRegistry ? httpPort('registry', first, clients, taken, notes) : undefined;
  const registryPort = ofFile === undefined ? undefined : (schemaRegistryPort ?? ofFile);
  const registry = clients.find((each) => roleOf(each) === 'registry' && taken.has(each.name));
  const proxyPort = httpPort('proxy', first, clients, taken, notes);
  const brokers = nodes.map((node, at) => {
    const { service, given, configs, redpanda } = node;
    taken.add(service.name);
    const closed = service.ports.map(({ port }) => port).filter((port) => ![0, registryPort, proxyPort].includes(port));
    const ofPorts = closed.length === 0 ? [] : [`nothing listens on these published ports: ${listed(closed)}`];
    for (const text of [...unsetNotes(service), ...node.notes, ...(redpanda?.notes ?? []), ...ofPorts])
      note(notes, service, text);
    const id =
      given.get('node.id')?.trim() ?? `${at + (hasZooKeeper ? FIRST_GENERATED_ID : Number(redpanda === undefined))}`;
    if (!/^\d{1,9}$/.test(id)) refuse(service.name, `has the id '${id}', which is not a number`);
    return { service: service.name, nodeId: Number(id), configs: new Map(configs).set(IMITATED_RELEASE, release) };
  });
  for (const [id, same] of groupBy(brokers, ({ nodeId }) => nodeId))
    if (same.length > 1) refuse(same.map(({ service }) => service).join(' and '), `have the same id, ${id}`);
  const topics = nodes.flatMap((each) => each.topics);
  const ports = ({ listeners, given }: Node): string[] =>
    listeners
      .filter(({ obstacle }) => obstacle === undefined)
      .map(({ name, port }) => {
        const protocol = protocolsOf(given).get(name) ?? 'PLAINTEXT';
        return `${port || 'any free one'}${protocol === 'PLAINTEXT' ? '' : ` with ${protocol}`}`;
      });
  const parts = [
    `${nodes.map((each) => `${each.service.name} (port ${ports(each).join(', ') || 'none'})`).join(', ')} as Apache Kafka ${release}`,
    ...(registryPort === undefined ? [] : [`the schema registry (port ${registryPort})`]),
    ...(proxyPort === undefined ? [] : [`the HTTP proxy (port ${proxyPort})`]),
  ];
  const users = nodes.flatMap((each) => each.users);
  return {
    brokers,
    clusterId: first.clusterId,
    release,
    registryPort,
    proxyPort,
    topics,
    users,
    compatibility: registry && compatibilityOf(registry),
    line: `Taken: ${parts.join('; ')}`,
  };
}

/** The published port of the schema registry or the HTTP proxy, in a service of its own or in that of the broker. */
function httpPort(
  role: 'registry' | 'proxy',
  broker: Node,
  clients: readonly Service[],
  taken: Set<string>,
  notes: Notes,
): number | undefined {
  const { prefix, port: usual } = HTTP_SERVICES[role];
  const published = (service: Service, targets: readonly number[]): number | undefined =>
    targets.map((target) => publishedAs(service, target)).findLast((each) => each !== undefined)?.port;
  for (const service of clients.filter((each) => roleOf(each) === role && !taken.has(each.name))) {
    const { environment } = service;
    const owner = clients.concat(broker.service).find(({ name }) => service.networkMode === `service:${name}`);
    const port = published(owner ?? service, httpPortsOf(service, role));
    if (port === undefined) continue;
    taken.add(service.name);
    const unread = Object.keys(environment).filter(
      (name) => name.startsWith(prefix) && !OF_PLUMBING.test(name) && !COMPATIBILITY_VARIABLES.includes(name),
    );
    if (unread.length > 0) note(notes, service, `these variables have no effect: ${unread.join(', ')}`);
    return port;
  }
  const { service, redpanda } = broker;
  const builtIn = redpanda?.[`${role}Ports`] ?? (role === 'proxy' && isConfluentLocal(service) ? [usual] : []);
  return published(service, builtIn);
}

/** Whether the service has a command that probably prepares Kafka. */
const isAboutKafka = ({ name, program }: Service): boolean =>
  program.length > 0 && PREPARING.test(`${name} ${program.join(' ')}`);
