/** Finds the Kafka of a compose file. The command loads this file as a bundle of its own. */
import { resolve } from 'node:path';
import { groupBy, isError } from '../../base/index.ts';
import { IMITATED_RELEASE, protocolsOf, splitList, type Properties } from '../../config/index.ts';
import { refuse, type Variables } from '../container/variables.ts';
import { isAccessible } from '../plan/folders.ts';
import type { StartOptions } from '../plan/start-options.ts';
import { ZOOKEEPER } from '../plan/start-settings.ts';
import type { InitialContents } from '../running.ts';
import { readServices, type Service } from './compose-file.ts';
import { publishedAs } from './host-listeners.ts';
import { isConfluentLocal, releaseOf, roleOf } from './images.ts';
import { portsIn, readRedpanda, type Redpanda } from './redpanda.ts';
import { readBroker, type ServiceBroker } from './service-broker.ts';

export interface ComposeCluster extends Pick<InitialContents, 'topics' | 'users' | 'compatibility'> {
  readonly brokers: readonly { readonly service: string; readonly nodeId: number; readonly configs: Properties }[];
  readonly clusterId: string | undefined;
  readonly release: string;
  /** The published ports. */
  readonly registryPort: number | undefined;
  readonly proxyPort: number | undefined;
  /** What was taken, for the user. */
  readonly line: string;
}

export interface Composition {
  readonly clusters: readonly [ComposeCluster, ...ComposeCluster[]];
  /** What was left out, for the user. */
  readonly lines: readonly string[];
  readonly warnings: readonly string[];
}

interface Node extends ServiceBroker {
  readonly redpanda: Redpanda | undefined;
}

/** The warnings by their text, with the services that have each. */
type Notes = Map<string, Set<string>>;

const note = (notes: Notes, { name }: Service, text: string): void =>
  void notes.set(text, (notes.get(text) ?? new Set<string>()).add(name));
const namesOf = (services: readonly Service[]): string => services.map(({ name }) => name).join(', ');

/** The first id that brokers get from ZooKeeper. */
const FIRST_GENERATED_ID = 1001;
const PREPARING = /kafka-(configs|acls|console)|\b(rpk|kcat|kafkacat)\b|topic|^\S*(init|setup|create)/i;
const MAX_COMMAND_CHARACTERS = 100;
const HTTP_SERVICES = {
  registry: { prefix: 'SCHEMA_REGISTRY_', port: 8081 },
  proxy: { prefix: 'KAFKA_REST_', port: 8082 },
} as const;
/** Variables of the registry and the proxy that only connect them, or are for Java. */
const OF_PLUMBING =
  /_(HOST_NAME|LISTENERS|PORT|DEBUG|BOOTSTRAP_SERVERS|KAFKA_BROKERS|ZOOKEEPER_CONNECT|SCHEMA_REGISTRY_URL|OPTS)$|_(KAFKASTORE|LOG4J|JMX)_/;

/** Confluent's name, its older name, and Bitnami's, which has that spelling. */
const COMPATIBILITY_VARIABLES = [
  'SCHEMA_COMPATIBILITY_LEVEL',
  'AVRO_COMPATIBILITY_LEVEL',
  'AVRO_COMPATIBILY_LEVEL',
].map((name) => HTTP_SERVICES.registry.prefix + name);
const COMPATIBILITY_LEVEL = /^(NONE|(BACKWARD|FORWARD|FULL)(_TRANSITIVE)?)$/;

/** Throws UnusableConfigError. */
export function readCompose(files: readonly string[], options: StartOptions, environment: Variables): Composition {
  const file = files.join(', ');
  const { services, variables } = readServices(files, environment);
  const profiles = splitList(variables['COMPOSE_PROFILES'] ?? '');
  const isActive = (service: Service): boolean =>
    service.profiles.length === 0 || service.profiles.some((each) => profiles.includes(each) || profiles.includes('*'));
  const active = services.filter(isActive);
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
  if (brokers.length === 0)
    refuse(
      file,
      [
        'has no Kafka broker: no service has an image that Ottla replaces, or variables such as KAFKA_LISTENERS',
        ...ofProfiles,
        ...new Set(active.flatMap(({ problems }) => problems)),
      ].join('\n'),
    );
  const groups = [...groupBy(brokers, (each) => clusterKey(each, brokers)).values()];
  const reachable = groups.filter((group) =>
    group.some(({ listeners }) => listeners.some(({ obstacle }) => obstacle === undefined)),
  );
  const taken = new Set<string>();
  const [first, ...others] = reachable.map((group, at) => {
    const isOwn = (service: Service): boolean =>
      isClientOf(service, group) || (at === 0 && !groups.some((other) => isClientOf(service, other)));
    return readCluster(
      group,
      active.filter(isOwn),
      taken,
      notes,
      at === 0 ? options : { schemaRegistry: options.schemaRegistry },
    );
  });
  if (first === undefined)
    refuse(
      file,
      [
        'offers no address to clients on the host',
        ...brokers.flatMap(whyUnreachable),
        'publish the port of a listener, and advertise it as localhost',
      ].join('\n'),
    );
  const replaced = active.filter(
    (each) =>
      roleOf(each) === 'zookeeper' || nodes.some((node) => node.service.name === each.name && !brokers.includes(node)),
  );
  const unused = active.filter((each) => !taken.has(each.name) && !replaced.includes(each));
  const commands = active.filter((each) => (unused.includes(each) || roleOf(each) === 'kafka') && isAboutKafka(each));
  return {
    clusters: [first, ...others],
    lines: [
      ...(replaced.length === 0 ? [] : [`Not needed: ${namesOf(replaced)}`]),
      ...(unused.length === 0 ? [] : [`Left out: ${namesOf(unused)}`]),
      ...ofProfiles,
      ...commands.map((each) => `Not run: the command of ${each.name}: ${shortened(commandOf(each))}`),
      ...nodes.flatMap(({ service }) =>
        service.hooks.map((hook) => `Not run: a hook of ${service.name}: ${shortened(hook)}`),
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
  const names = services.flatMap(({ aliases, hostname }) => [...aliases, hostname ?? '']);
  const surroundings = { host: options.host, containerNames: new Set(names.map((name) => name.toLowerCase())) };
  return services
    .filter((service) => ['kafka', 'redpanda'].includes(roleOf(service)))
    .map((service) => {
      const redpanda = roleOf(service) === 'redpanda' ? readRedpanda(service) : undefined;
      if ((service.replicas ?? '1') !== '1')
        refuse(
          service.name,
          `has ${service.replicas} replicas, which Ottla does not read: write one service for each broker`,
        );
      try {
        return { ...readBroker(redpanda?.service ?? service, options, own, surroundings), redpanda };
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

/** Equal for the brokers of one cluster. */
function clusterKey({ service, given, redpanda }: Node, all: readonly Node[]): string {
  if (redpanda !== undefined) return all.some((each) => each.redpanda?.hasSeeds) ? '' : service.name;
  const quorum =
    given.get('controller.quorum.voters') ?? given.get('controller.quorum.bootstrap.servers') ?? given.get(ZOOKEEPER);
  const isAlone =
    quorum === undefined || (/(^|@)(localhost|127\.0\.0\.1):\d+\s*$/.test(quorum) && service.networkMode !== 'host');
  return isAlone ? service.name : splitList(quorum.toLowerCase()).sort().join();
}

/** Whether the variables of a service have the address of one of these brokers. */
function isClientOf({ environment }: Service, brokers: readonly Node[]): boolean {
  const hosts = new Set(Object.values(environment).flatMap((value = '') => value.match(/[\w.-]+(?=:\d)/g) ?? []));
  return brokers.some(({ service }) => [...service.aliases, service.hostname ?? ''].some((name) => hosts.has(name)));
}

/** @param taken gets the names of the services that the cluster replaces */
function readCluster(
  nodes: readonly Node[],
  clients: readonly Service[],
  taken: Set<string>,
  notes: Notes,
  { schemaRegistry, schemaRegistryPort }: Pick<StartOptions, 'schemaRegistry' | 'schemaRegistryPort'>,
): ComposeCluster {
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
    const ofPorts = closed.length === 0 ? [] : [`nothing listens on these published ports: ${closed.join(', ')}`];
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
    ...(topics.length === 0 ? [] : [`the topics ${[...new Set(topics.map(({ name }) => name))].join(', ')}`]),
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

/** Throws UnusableConfigError. */
function compatibilityOf({ name, environment }: Service): string | undefined {
  const variable = COMPATIBILITY_VARIABLES.find((each) => environment[each]);
  if (variable === undefined) return undefined;
  const level = environment[variable]?.trim().toUpperCase() ?? '';
  return COMPATIBILITY_LEVEL.test(level)
    ? level
    : refuse(`${name}:`, `${variable} is ${level}, which is no compatibility level such as NONE, BACKWARD or FULL`);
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
    const addresses = environment[`${prefix}LISTENERS`] || `:${environment[`${prefix}PORT`] || usual}`;
    const port = published(service, portsIn(addresses));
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

const commandOf = ({ entrypoint = '', command = '' }: Service): string =>
  `${entrypoint} ${command}`.replace(/\s+/g, ' ').trim();

/** Whether the service has a command that probably prepares Kafka. */
const isAboutKafka = (service: Service): boolean =>
  commandOf(service) !== '' && (roleOf(service) === 'kafka' || PREPARING.test(`${service.name} ${commandOf(service)}`));

/** Begins at the first script of Kafka. Hides passwords, because the output may be the log of a CI job. */
function shortened(command: string): string {
  const text = command
    .slice(Math.max(command.search(/kafka-(topics|configs|acls)|rpk /), 0))
    .replace(/(pass\w*[= ])\S+/gi, '$1…');
  return text.length > MAX_COMMAND_CHARACTERS ? `${text.slice(0, MAX_COMMAND_CHARACTERS)}…` : text;
}
