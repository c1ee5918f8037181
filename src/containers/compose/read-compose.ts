/** Finds the Kafka of a compose file. */
import { isInside } from '../../base/index.ts';
import {
  clusterKey,
  mainTrace,
  namesOfHost,
  note,
  readCluster,
  readNodes,
  roleOf,
  unsetNotes,
  type BrokerNode,
  type Notes,
  type PlannedCluster,
} from '../container/index.ts';
import { checkImages, countsAs, type Variables } from '../image/index.ts';
import { ZOOKEEPER, type ComposeOptions } from '../../settings/index.ts';
import { volumeFolderOf } from './data-folders.ts';
import { filesWithoutFlag, readProject } from './file/compose-file.ts';
import { completingOf, namedHosts } from './file/dependencies.ts';
import type { Service } from './file/service.ts';
import { initCommandsIn, withTraces } from './init-commands.ts';
import { runInitCommand, type InitTarget } from './init-containers.ts';
import { networkOf, reaches } from './network.ts';
import type { OtherServices } from './other-services.ts';
import { checkKeys, refuseIncomplete, refuseWithoutBroker } from './refusals.ts';
import { reportOf, type ComposeReport } from './report.ts';
import { groupServices, isActive } from './service-groups.ts';

export interface ComposeCluster extends PlannedCluster {
  /** The folder that stands for its containers and volumes. */
  readonly volumeFolder: string;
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
  /** Without the facts that only the running clusters have. */
  readonly report: ComposeReport;
  readonly warnings: readonly string[];
}

/** Rejects with UnusableConfigError. */
export async function readCompose(options: ComposeOptions, environment: Variables): Promise<Composition> {
  const { compose: named, withServices } = options;
  const limit = options.origins?.get('compose')?.repository;
  const unread = new Set<string>();
  const mayRead = limit && ((path: string): boolean => limit.contains(path) || !unread.add(path));
  const ofNamed = readProject(named, environment, limit);
  const usualFiles = filesWithoutFlag(named[0] ?? '', ofNamed.variables);
  // With other files than `docker compose up` has, Compose would replace the developer's containers.
  const files = withServices === true && named.length === 1 ? usualFiles : named;
  const project = files.length === named.length ? ofNamed : readProject(files, environment, limit);
  checkImages(options.images);
  const services = project.services.map((each) => ({ ...each, mayRead, image: countsAs(each.image, options.images) }));
  const { active = [], inactive = [] } = Object.groupBy(
    await withTraces(options.port === 0 ? services.map(withFreePorts) : services),
    (each) => (isActive(each, project.variables) ? 'active' : 'inactive'),
  );
  refuseIncomplete(active);
  const allNodes = readNodes(active, options, environment);
  const { brokers = [], controllers = [] } = Object.groupBy(allNodes, ({ given }) =>
    given.get('process.roles')?.trim() === 'controller' ? 'controllers' : 'brokers',
  );
  refuseWithoutBroker(files, brokers, active, inactive);
  const commands = await initCommandsIn(active);
  const notes: Notes = new Map();
  const taken = new Set<string>();
  const needsRegistry = commands.some(({ service }) => mainTrace(service).hasSchemas);
  const byCluster = [...Map.groupBy(brokers, (each) => clusterKey(each, brokers)).values()];
  const clusters = byCluster.map((nodes, at) => {
    const isClient = (service: Service): boolean =>
      isClientOf(service, nodes) || (at === 0 && !byCluster.some((other) => isClientOf(service, other)));
    const cluster = readCluster(nodes, active.filter(isClient), taken, notes, { ...options, needsRegistry });
    return {
      ...cluster,
      brokerCount: nodes.length,
      members: membersOf(nodes, active),
      volumeFolder: volumeFolderOf(cluster.brokers, project),
    };
  });
  const groups = groupServices(active, inactive, taken, controllers, commands);
  const { ofKafka, independent } = groups;
  for (const each of groups.init) for (const text of unsetNotes(each)) note(notes, each, text);
  // Official images, such as those of databases, have no slash, and are no clients of Kafka without a command.
  for (const each of withServices === true ? independent : [])
    if (isClientOf(each, brokers) && (each.image.includes('/') || each.program.length > 0))
      note(
        notes,
        each,
        'an env_file of several services names the broker, which a container cannot reach; if this one needs Kafka, give it depends_on',
      );
  for (const each of new Set([...ofKafka, ...groups.dependent])) checkKeys(each, notes);
  for (const each of ofKafka)
    for (const mount of each.mounts.values())
      if ('path' in mount && unread.values().some((path) => isInside(path, mount.path)))
        note(
          notes,
          each,
          `files outside the repository are not read through ${mount.path}. To allow that, use the flag --compose`,
        );
  return {
    clusters: clusters as [(typeof clusters)[number], ...typeof clusters],
    async initialize(targets) {
      const running = clusters.map((cluster, at) => ({
        ...cluster,
        ...(targets[at] as InitTarget),
        topics: new Set(cluster.topics.map(({ name }) => name)),
      }));
      const lines: string[] = [];
      for (const each of commands)
        lines.push(
          ...(await runInitCommand(each, running, networkOf(each.service, [...active, ...inactive], allNodes))),
        );
      return { topics: running.map(({ topics }) => topics), lines };
    },
    sources: {
      definitions: project.services.filter(({ name }) =>
        [...ofKafka, ...(withServices ? independent : [])].some((each) => each.name === name),
      ),
      mounted: ofKafka.flatMap(({ mounts }) =>
        [...mounts.values()].flatMap((each) =>
          'path' in each && limit?.contains(each.path) !== false ? each.path : [],
        ),
      ),
    },
    others: {
      project: project.name,
      files,
      names: independent.map(({ name }) => name),
      completing: completingOf(independent, active).map(({ name }) => name),
    },
    report: reportOf(
      { ...groups, taken: active.filter(({ name }) => taken.has(name)), inactive, files, usualFiles },
      options,
    ),
    warnings: [...notes].map(([text, names]) => `${[...names].join(', ')}: ${text}`),
  };
}

const withFreePorts = (service: Service): Service => ({
  ...service,
  ports: service.ports.map((each) => ({ ...each, port: 0 })),
});

/** The services of the brokers and of their ZooKeeper. */
const membersOf = (nodes: readonly BrokerNode[], services: readonly Service[]): Service[] =>
  services.filter(
    (each) =>
      nodes.some(({ service }) => service.name === each.name) ||
      (roleOf(each) === 'zookeeper' && reaches(each, nodes[0]?.given.get(ZOOKEEPER) ?? '', [each])),
  );

/** Whether the variables of a service have the address of one of these brokers. */
function isClientOf(client: Service, brokers: readonly BrokerNode[]): boolean {
  const hosts = namedHosts(client);
  return brokers.some(({ service }) => namesOfHost(service).some((name) => hosts.has(name)));
}
