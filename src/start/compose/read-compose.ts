/** Finds the Kafka of a compose file. */
import { resolve } from 'node:path';
import { listed } from '../../base/index.ts';
import { parseOrigin } from '../../adapters/http/index.ts';
import { IMITATED_RELEASE, protocolsOf, splitList, type Properties } from '../../config/index.ts';
import { STANDARD_AUTHORIZER } from '../../security/authorization/index.ts';
import { refuse, releaseOf, type Variables } from '../image/index.ts';
import { ZOOKEEPER, type InitialContents, type StartOptions } from '../settings/index.ts';
import { UnusableConfigError, type Broker } from '../../broker/index.ts';
import { filesWithoutFlag, readProject } from './file/compose-file.ts';
import { volumeFolderOf, type StoredBroker } from './data-folders.ts';
import { completingOf, independentOf, isAwaited, inStartOrder, namedHosts, namesOfHost } from './file/dependencies.ts';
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
  ORIGINS,
  registryConfigsOf,
  roleOf,
} from './images.ts';
import {
  CHANGES,
  reaches,
  runInitCommand,
  shortened,
  skippedLines,
  type InitCluster,
  type InitCommand,
  type InitTarget,
} from './init-containers.ts';
import type { OtherServices } from './other-services.ts';
import { mainCommand, mainTrace, traceOf, withTraces } from './programs.ts';
import { readRedpanda, type Redpanda } from './redpanda.ts';
import { dataMount, initScriptsOf, readBroker, type ServiceBroker } from './service-broker.ts';
import type { Trace } from './file/calls.ts';
import { mountedText, type Service } from './file/service.ts';

interface OpenPorts {
  readonly brokers: readonly Pick<Broker, 'addresses'>[];
  readonly registryPort: number | undefined;
}

export interface ComposeCluster extends Pick<InitialContents, 'topics' | 'users' | 'compatibility'> {
  readonly brokers: readonly (StoredBroker & { readonly configs: Properties })[];
  readonly clusterId: string | undefined;
  readonly release: string;
  /** The published ports; 0 for a free one. */
  readonly registryPort: number | undefined;
  readonly proxyPort: number | undefined;
  readonly proxyOrigins: readonly string[] | undefined;
  /** The folder that stands for its containers and volumes. */
  readonly volumeFolder: string;
  /** What was taken, for the user. */
  readonly describe: (running: OpenPorts, topics: readonly string[]) => string;
}

export interface Composition {
  readonly clusters: readonly [ComposeCluster, ...ComposeCluster[]];
  /**
   * Runs the init commands of the file, with one target for each cluster. Resolves to the topics that each was asked for, and to the
   * lines about what had no effect. Rejects with UnusableConfigError.
   */
  readonly initialize: (targets: readonly InitTarget[]) => Promise<{ topics: ReadonlySet<string>[]; lines: string[] }>;
  /** Those that do not need Kafka. */
  readonly others: OtherServices;
  /** What a restart would take up: the services that the start uses, and the paths on the host that Kafka's services mount. */
  readonly sources: { readonly definitions: readonly Service[]; readonly mounted: readonly string[] };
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
const namesOf = (services: readonly Service[]): string => services.map(({ name }) => name).join(', ');

const MAX_LISTED = 20;
/** Redpanda without SASL stores ACLs, and allows everything. */
const UNENFORCED_ACLS = {
  KAFKA_AUTHORIZER_CLASS_NAME: STANDARD_AUTHORIZER,
  KAFKA_SUPER_USERS: 'User:ANONYMOUS',
};
const CHANGING_PROGRAM = /\b(kafka-(topics|configs|acls|console-producer)|rpk|kcat|kafkacat)\b/;
const PREPARING = /kafka-(configs|acls|console)|\b(rpk|kcat|kafkacat)\b|topic|^\S*(init|setup|create)/i;
/** Variables of the registry and the proxy that only connect them, are for Java, or are for CORS. */
const OF_PLUMBING =
  /_(ACCESS_CONTROL_ALLOW_(ORIGIN|METHODS|HEADERS)|HOST_NAME|LISTENERS|PORT|DEBUG|BOOTSTRAP_SERVERS|KAFKA_BROKERS|ZOOKEEPER_CONNECT|SCHEMA_REGISTRY_URL|OPTS)$|_(KAFKASTORE|LOG4J|JMX)_/;

/** Rejects with UnusableConfigError. */
export async function readCompose(
  named: readonly string[],
  options: StartOptions,
  environment: Variables,
): Promise<Composition> {
  const ofNamed = readProject(named, environment);
  const usual = filesWithoutFlag(named[0] ?? '', ofNamed.variables);
  // With other files than `docker compose up` has, Compose would replace the developer's containers.
  const files = options.withServices === true && named.length === 1 ? usual : named;
  const file = files.join(', ');
  const project = files.length === named.length ? ofNamed : readProject(files, environment);
  const { variables } = project;
  const services = await withTraces(project.services);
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
  const groups = [...Map.groupBy(brokers, (each) => clusterKey(each, brokers)).values()];
  for (const { service, listeners, notes: ofBroker } of brokers)
    if (listeners.length === 0)
      refuse(`${service.name}:`, ['no listener can run', ...ofBroker, ...unsetNotes(service)].join('; '));
  const taken = new Set<string>();
  const hasRegistry = active.some((each) => ['registry', 'redpanda'].includes(roleOf(each)));
  // Compose starts services at the same time, so those with records may wait for the topics of others.
  const ordered = inStartOrder([...active.filter((each) => mainTrace(each).hasAdminProgram), ...active]);
  const commands = (await Promise.all(ordered.map((each) => initCommandsOf(each, active, hasRegistry)))).flat();
  const clusters = groups.map((group, at) => {
    const isOwn = (service: Service): boolean =>
      isClientOf(service, group) || (at === 0 && !groups.some((other) => isClientOf(service, other)));
    const zooKeeper = group[0]?.given.get(ZOOKEEPER) ?? '';
    const isMember = (each: Service): boolean =>
      group.some(({ service }) => service.name === each.name) ||
      (roleOf(each) === 'zookeeper' && reaches(each, zooKeeper, [each]));
    const needsRegistry = commands.some(({ service }) => mainTrace(service).hasSchemas);
    const cluster = readCluster(group, active.filter(isOwn), taken, notes, { ...options, needsRegistry });
    return { ...cluster, members: active.filter(isMember), volumeFolder: volumeFolderOf(cluster.brokers, project) };
  });
  const [first, ...others] = clusters as [(typeof clusters)[number], ...typeof clusters];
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
  for (const each of new Set([...ofKafka, ...dependent])) checkKeys(each, notes);
  const line = (some: readonly Service[], text: (names: string) => string): string[] =>
    some.length === 0 ? [] : [text(namesOf(some))];
  return {
    clusters: [first, ...others],
    async initialize(targets) {
      const running = clusters.map(({ members, registry, topics }, at) => ({
        ...(targets[at] as InitTarget),
        ...{ members, registry, topics: new Set(topics.map(({ name }) => name)) },
      }));
      const lines: string[] = [];
      for (const each of commands) lines.push(...(await runInitCommand(each, running)));
      return { topics: running.map(({ topics }) => topics), lines };
    },
    sources: {
      definitions: project.services.filter(({ name }) =>
        [...ofKafka, ...(options.withServices ? independent : [])].some((each) => each.name === name),
      ),
      mounted: ofKafka.flatMap(({ mounts }) =>
        [...mounts.values()].flatMap((each) => ('path' in each ? each.path : [])),
      ),
    },
    others: {
      project: project.name,
      files,
      names: independent.map(({ name }) => name),
      completing: completingOf(independent, active).map(({ name }) => name),
    },
    lines: [
      ...brokers.flatMap(({ service }) =>
        changesKafka(mainTrace(service)) ? [] : skippedLines(service, mainTrace(service).skipped),
      ),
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
      ...files.slice(named.length).map((each) => `Also read, as by docker compose: ${each}`),
      ...usual
        .filter((each) => !files.some((other) => resolve(other) === resolve(each)))
        .map((each) => `Not read: ${each}; to apply it, add --compose ${each}`),
    ],
    warnings: [...notes].map(([text, names]) => `${[...names].join(', ')}: ${text}`),
  };
}

/** Throws UnusableConfigError for an unknown key with a program that can change Kafka. */
function checkKeys(service: Service, notes: Notes): void {
  for (const [key, value] of Object.entries(service.unknownKeys))
    if (CHANGING_PROGRAM.test(value))
      refuse(
        `${service.name}:`,
        `Ottla does not run the commands of ${key}: move them to a service of their own, or use --contents`,
      );
    else note(notes, service, `Ottla does not know the key ${key}, so it has no effect`);
}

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
      if (!(error instanceof UnusableConfigError)) throw error;
      return refuse(`${service.name}:`, [error.message, ...unsetNotes(service)].join('; '));
    }
  });
}

const unsetNotes = ({ unset }: Service): string[] =>
  unset.length === 0 ? [] : [`these variables are not set, and count as empty: ${[...new Set(unset)].join(', ')}`];

/** Whether the variables of a service have the address of one of these brokers. */
function isClientOf(client: Service, brokers: readonly Node[]): boolean {
  const hosts = namedHosts(client);
  return brokers.some(({ service }) => namesOfHost(service).some((name) => hosts.has(name)));
}

const changesKafka = ({ hasAdminProgram, hasRecords }: Trace): boolean => hasAdminProgram || hasRecords;

async function initCommandsOf(service: Service, all: readonly Service[], hasRegistry: boolean): Promise<InitCommand[]> {
  if (service.problems.length > 0) return [];
  const { healthCheck: check = [], hooks } = service;
  const counts = (trace: Trace): boolean => changesKafka(trace) || (hasRegistry && trace.hasSchemas);
  const others = isBroker(service) ? initScriptsOf(service).map((path) => ['bash', path]) : [];
  for (const words of hooks) if (isBroker(service) || counts(await traceOf(service, words))) others.push([...words]);
  // Most health checks only read, but some files create their topics there.
  const mayChange = check
    .join(' ')
    .split(/\s+/)
    .some((word) => CHANGES.test(word) || mountedText(service, word) !== undefined);
  const { calls } = await traceOf(service, isBroker(service) && mayChange ? check : []);
  if (calls.some(({ args }) => args.some((word) => CHANGES.test(word)))) others.push([...check]);
  const main = counts(mainTrace(service))
    ? [{ service, words: mainCommand(service), isAwaited: isAwaited(service, all) }]
    : [];
  return [...main, ...others.map((words) => ({ service, words, isAwaited: false }))];
}

/** @param taken gets the names of the services that the cluster replaces */
function readCluster(
  nodes: readonly Node[],
  clients: readonly Service[],
  taken: Set<string>,
  notes: Notes,
  { schemaRegistry, needsRegistry }: { readonly schemaRegistry: boolean; readonly needsRegistry: boolean },
): Omit<ComposeCluster, 'volumeFolder'> & Pick<InitCluster, 'registry'> {
  const [first] = nodes as readonly [Node];
  const hasZooKeeper = first.given.has(ZOOKEEPER);
  const chosen = first.given.get(IMITATED_RELEASE)?.trim();
  const { release, note: ofRelease } = chosen
    ? { release: chosen, note: undefined }
    : releaseOf(first.service, hasZooKeeper);
  if (ofRelease !== undefined) note(notes, first.service, ofRelease);
  const registry = schemaRegistry ? httpService('registry', first, clients, taken, notes, needsRegistry) : undefined;
  const proxy = httpService('proxy', first, clients, taken, notes, false);
  const [registryPort, proxyPort] = [registry?.port, proxy?.port];
  const ofRegistry =
    registry === undefined || registry.service === first.service ? [] : registryConfigsOf(registry.service);
  const brokers = nodes.map((node, at) => {
    const { service, given, configs, redpanda } = node;
    taken.add(service.name);
    const closed = service.ports.map(({ port }) => port).filter((port) => ![0, registryPort, proxyPort].includes(port));
    const ofPorts =
      closed.length === 0 ? [] : [`nothing listens on these published ports: ${listed(closed, MAX_LISTED)}`];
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
  const describe: ComposeCluster['describe'] = (running, topics) => {
    const ports = ({ listeners, given }: Node, at: number): string[] =>
      listeners
        .filter(({ obstacle }) => obstacle === undefined)
        .map(({ name, port }) => {
          const protocol = protocolsOf(given).get(name) ?? 'PLAINTEXT';
          const free = running.brokers[at]?.addresses.find(({ listener }) => listener === name)?.port;
          return `${port || free}${protocol === 'PLAINTEXT' ? '' : ` with ${protocol}`}`;
        });
    return [
      `Taken: ${nodes.map((each, at) => `${each.service.name} (port ${ports(each, at).join(', ')})`).join(', ')} as Apache Kafka ${release}`,
      ...(registryPort === undefined ? [] : [`the schema registry (port ${running.registryPort})`]),
      ...(proxyPort === undefined ? [] : [`the HTTP proxy (port ${proxyPort})`]),
      ...(topics.length === 0 ? [] : [`the topics ${listed(topics, MAX_LISTED)}`]),
    ].join('; ');
  };
  return {
    ...{ brokers, clusterId: first.clusterId, release, registry, registryPort, proxyPort, describe },
    proxyOrigins: proxy?.service.environment[HTTP_SERVICES.proxy.prefix + ORIGINS]?.match(/[^\s,]+/g)?.map(originOf),
    topics: nodes.flatMap((each) => each.topics),
    users: nodes.flatMap((each) => each.users),
    compatibility: registry && compatibilityOf(registry.service),
  };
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
  broker: Node,
  clients: readonly Service[],
  taken: Set<string>,
  notes: Notes,
  isNeeded: boolean,
): { readonly service: Service; readonly port: number; readonly ports: readonly number[] } | undefined {
  const { prefix, port: usual } = HTTP_SERVICES[role];
  const published = (service: Service, targets: readonly number[]): number | undefined =>
    targets.map((target) => publishedAs(service, target)).findLast((each) => each !== undefined)?.port ??
    (isNeeded && targets.length > 0 ? 0 : undefined);
  for (const service of clients.filter((each) => roleOf(each) === role && !taken.has(each.name))) {
    const { environment } = service;
    const owner = clients.concat(broker.service).find(({ name }) => service.networkMode === `service:${name}`);
    const targets = httpPortsOf(service, role);
    const port = published(owner ?? service, targets);
    if (port === undefined) continue;
    taken.add(service.name);
    const unread = Object.keys(environment).filter(
      (name) => name.startsWith(prefix) && !OF_PLUMBING.test(name) && !COMPATIBILITY_VARIABLES.includes(name),
    );
    if (unread.length > 0) note(notes, service, `these variables have no effect: ${unread.join(', ')}`);
    return {
      service: { ...service, aliases: [...service.aliases, ...(owner?.aliases ?? [])] },
      port,
      ports: [...targets, port],
    };
  }
  const { service, redpanda } = broker;
  const builtIn = redpanda?.[`${role}Ports`] ?? (role === 'proxy' && isConfluentLocal(service) ? [usual] : []);
  const port = published(service, builtIn);
  return port === undefined ? undefined : { service, port, ports: [...builtIn, port] };
}

/** Whether the service has a command that probably prepares Kafka. */
const isAboutKafka = ({ name, program }: Service): boolean =>
  program.length > 0 && PREPARING.test(`${name} ${program.join(' ')}`);
