/** `ottla compose-override`: a file for Compose that puts Ottla's image in the place of the Kafka of another. */
import { isLoopback } from '../../base/index.ts';
import { yamlText } from '../../adapters/yaml/index.ts';
import { IMITATED_RELEASE, parseEndpoint, splitList, type Properties } from '../../config/index.ts';
import {
  clusterKey,
  commandConfigs,
  compatibilityOf,
  dataMount,
  FIRST_GENERATED_ID,
  httpPortsOf,
  initScriptsOf,
  isBroker,
  mainCommand,
  mainTrace,
  readRedpanda,
  registryConfigsOf,
  roleOf,
  shortened,
  traceOf,
  zooKeeperPortOf,
  type Member,
} from '../container/index.ts';
import {
  effectiveVariables,
  ignoredVariables,
  isKnownImage,
  namedConfigs,
  refuse,
  releaseOf,
  type Variables,
} from '../image/index.ts';
import { ZOOKEEPER } from '../../settings/index.ts';
import { readProject } from './file/compose-file.ts';
import { inStartOrder } from './file/dependencies.ts';
import type { Service } from './file/service.ts';
import { withTraces } from './init-commands.ts';
import { reaches } from './network.ts';

type ServiceMember = Member & { readonly service: Service };

const SCRIPTS = '/app/docker/bin';
const CONTROLLER_PORT = 9190;
const REGISTRY_PORT = 8081;
const ADMIN_PORT = 9644;
const OF_ADMIN_PORT = /\b(cluster (health|config)|redpanda admin|user create)\b/;
/** The Kafka images have these programs, but Ottla's does not. */
const MISSING_PROGRAM = /\b(curl|rpk|pg_isready|dub)\b/;

/** Compose would read a dollar sign as the start of a variable. */
const literal = (text: string): string => text.split('$').join('$$');

const healthCheck = (...test: string[]): object => ({
  healthcheck: { test: ['CMD', ...test], interval: '2s', timeout: '10s', retries: 150, disable: false },
});

async function runsInImage(service: Service, words: readonly string[]): Promise<boolean> {
  const { skipped, calls } = await traceOf(service, words);
  return skipped.length === 0 && !MISSING_PROGRAM.test([...words, ...calls.map(({ name }) => name)].join(' '));
}

/** Throws UnusableConfigError for a service that would wait for ever, or whose scripts would not run. */
function refuseUnrunnable(service: Service, hasRedpanda: boolean): void {
  const [script] = isBroker(service) ? initScriptsOf(service) : [];
  if (script !== undefined)
    refuse(`${service.name}:`, `Ottla's image would not run ${script}; run it in an init container of its own`);
  const { calls, hasAdminProgram } = mainTrace(service);
  const awaitsAdminPort = calls.some(
    ({ name, args }) =>
      args.some((word) => word.includes(`:${ADMIN_PORT}`) || word === `${ADMIN_PORT}`) ||
      (name === 'rpk' && OF_ADMIN_PORT.test(args.join(' '))),
  );
  if (hasRedpanda && !isBroker(service) && (hasAdminProgram || service.ports.length === 0) && awaitsAdminPort)
    refuse(
      `${service.name}:`,
      `its command needs Redpanda's admin port, which Ottla's image lacks; wait with \`rpk cluster info\``,
    );
}

/** Rejects with UnusableConfigError. */
export async function overrideFile(
  files: readonly string[],
  image: string,
  environment: Variables,
): Promise<{ text: string; warnings: string[] }> {
  const services = inStartOrder(await withTraces(readProject(files, environment).services));
  const hasRedpanda = services.some((each) => roleOf(each) === 'redpanda');
  for (const service of services) refuseUnrunnable(service, hasRedpanda);
  const warnings: string[] = [];
  const members = services.filter(isBroker).map((service): ServiceMember => {
    const redpanda = roleOf(service) === 'redpanda' ? readRedpanda(service) : undefined;
    const own = redpanda?.service ?? service;
    warnings.push(...[...service.problems, ...(redpanda?.notes ?? [])].map((text) => `${service.name}: ${text}`));
    return {
      service,
      redpanda,
      given: namedConfigs({ environment: effectiveVariables(own), ...commandConfigs(own, []) }).given,
    };
  });
  const clusters = [...Map.groupBy(members, (each) => clusterKey(each, members)).values()];
  const [firstCluster = refuse(files.join(', '), 'has no Kafka broker')] = clusters;
  const volumes: Record<string, object> = {};

  async function changesOf(service: Service): Promise<object | undefined> {
    const role = roleOf(service);
    const cluster = clusters.find((each) => each.some((member) => member.service === service));
    const member = cluster?.find((each) => each.service === service);
    if (cluster !== undefined && member !== undefined) {
      // The team's volume may have Apache Kafka's data, and stays as it is.
      const volume = dataMount(service, member.given) === undefined ? undefined : `${service.name}-ottla`;
      if (volume !== undefined) volumes[volume] = {};
      for (const words of [member.redpanda ? [] : mainCommand(service), ...service.hooks])
        if (!(await runsInImage(service, words)))
          warnings.push(
            `${service.name}: Ottla's image may lack a program of this command: ${shortened(words.join(' '))}`,
          );
      const registry = services.find((each) => roleOf(each) === 'registry');
      return { ...(await brokerChanges(member, cluster, registry)), ...(volume && { volumes: [`${volume}:/data`] }) };
    }
    if (role === 'zookeeper') {
      const own = zooKeeperPortOf(service);
      const command = `echo clientPort=${own} >/tmp/zookeeper.properties && exec zookeeper-server-start /tmp/zookeeper.properties`;
      return {
        entrypoint: ['bash', '-c', command],
        command: [],
        ...healthCheck('cub', 'zk-ready', `localhost:${own}`, '1'),
      };
    }
    if (role === 'registry') {
      const addresses = Object.values(service.environment).join();
      const own =
        clusters.find((each) =>
          reaches(
            service,
            addresses,
            each.map((one) => one.service),
          ),
        ) ?? firstCluster;
      const brokers = own
        .filter(({ given }) => given.get('process.roles')?.trim() !== 'controller')
        .map((each) => each.service);
      const targets = brokers.map(
        ({ name, networkMode }) => `${networkMode === 'host' ? 'localhost' : name}:${REGISTRY_PORT}`,
      );
      const ports = httpPortsOf(service, 'registry');
      // In the network of a broker, that broker has the port already.
      const isBeside = reaches(
        service,
        `localhost:${REGISTRY_PORT}`,
        brokers.map((each) => ({ ...each, ports: [] })),
      );
      const forwarded = ports.filter((port) => !isBeside || port !== REGISTRY_PORT);
      return {
        entrypoint: [`${SCRIPTS}/forward-registry`, forwarded.join(), targets.join(), compatibilityOf(service) ?? ''],
        command: [],
        ...healthCheck('wget', '-qO/dev/null', `http://127.0.0.1:${ports[0]}/subjects`),
      };
    }
    if (role === 'proxy')
      return { entrypoint: ['ottla', 'proxy'], command: [], ...healthCheck(`${SCRIPTS}/health-check`) };
    const isInit = isKnownImage(service) && mainTrace(service).hasAdminProgram;
    return isInit && (await runsInImage(service, mainCommand(service))) ? {} : undefined;
  }

  const changed: [string, object][] = [];
  for (const service of services) {
    const changes = await changesOf(service);
    const built = service.isBuilt && { build: { '!reset': null } };
    if (changes !== undefined) changed.push([service.name, { image: literal(image), ...built, ...changes }]);
  }
  const content = { services: Object.fromEntries(changed), ...(Object.keys(volumes).length > 0 && { volumes }) };
  return {
    text: `# Written by \`ottla compose-override\`. Give it to Compose after the other files.\n${withResetTags(yamlText(content))}`,
    warnings,
  };
}

/** The first listener that other containers can reach, or else the first. */
function innerListener(given: Properties): string | undefined {
  const all = splitList(given.get('advertised.listeners') ?? '').map((each) => parseEndpoint(each));
  return (all.find((each) => each !== undefined && !isLoopback(each.host)) ?? all[0])?.name;
}

async function brokerChanges(
  member: ServiceMember,
  cluster: readonly ServiceMember[],
  registry: Service | undefined,
): Promise<object> {
  const { service, given, redpanda } = member;
  const hasZooKeeper = given.has(ZOOKEEPER);
  const idOf = (each: ServiceMember): string =>
    each.given.get('node.id')?.trim() ?? `${cluster.indexOf(each) + (hasZooKeeper ? FIRST_GENERATED_ID : 0)}`;
  // No voter is ready before the others have started, so brokers that wait for each other have only one.
  const areOrdered = cluster.some((each) =>
    cluster.some((other) => each.service.dependencies.get(other.service.name) === 'service_healthy'),
  );
  const voters = cluster
    .slice(0, areOrdered ? 1 : undefined)
    .map((each) => `${idOf(each)}@${each.service.name}:${CONTROLLER_PORT}`);
  const needsVoters = cluster.length > 1 && (hasZooKeeper || redpanda !== undefined);
  const folderVariables = [
    'KAFKA_LOG_DIRS',
    ...Object.keys(service.environment).filter((name) => /^KAFKA_(CFG_)?LOG_DIRS?$/.test(name)),
  ];
  const variables: Variables = {
    ...(redpanda && { ...redpanda.service.environment, KAFKA_INTER_BROKER_LISTENER_NAME: innerListener(given) }),
    ...(!given.has(IMITATED_RELEASE) && { OTTLA_AS: releaseOf(service, hasZooKeeper).release }),
    ...(needsVoters && { KAFKA_NODE_ID: idOf(member), KAFKA_CONTROLLER_QUORUM_VOTERS: voters.join() }),
    ...(dataMount(service, given) && Object.fromEntries(folderVariables.map((name) => [name, '/data']))),
    ...Object.fromEntries(
      [...(registry ? registryConfigsOf(registry) : [])].map(([name, value]) => [
        name.replaceAll('.', '_').toUpperCase(),
        value,
      ]),
    ),
    // The registry of the file needs no password of a broker.
    ...((registry ?? redpanda) && { OTTLA_SCHEMA_REGISTRY_AUTHENTICATION: 'none' }),
    ...(redpanda?.proxyPorts.some((port) => service.ports.some(({ target }) => target === port)) && {
      OTTLA_PROXY_PORT: `${redpanda.proxyPorts.at(-1)}`,
      OTTLA_PROXY_HOST: '0.0.0.0',
    }),
  };
  // Redpanda's registry can have several ports.
  const ports = redpanda?.registryPorts.filter((port) => port !== REGISTRY_PORT) ?? [];
  const forward = ports.length === 0 ? '' : `${SCRIPTS}/forward-registry ${ports.join()} localhost:${REGISTRY_PORT} & `;
  const { healthCheck: check = [] } = service;
  // The files that it would look for in the data folder are elsewhere now.
  const readsData = check.some((word) => word.includes(dataMount(service, given) ?? 'meta.properties'));
  const keepsCheck = !readsData && (await runsInImage(service, check));
  return {
    ...(redpanda && { entrypoint: ['bash', '-c', `${forward}exec ottla start`], command: [] }),
    ...(service.image.includes('strimzi') && service.workingFolder === undefined && { working_dir: '/opt/kafka' }),
    environment: Object.fromEntries<string | null>([
      ...Object.entries(variables).map(([name, value = '']) => [name, literal(value)] as const),
      // Ottla's image would read them.
      ...ignoredVariables(service).map((name) => [name, null] as const),
    ]),
    ...(!keepsCheck && healthCheck(`${SCRIPTS}/health-check`)),
  };
}

/** Writes `{ '!reset': null }` as that tag. */
const withResetTags = (yaml: string): string => yaml.replace(/\n +"!reset": null$/gm, ' !reset null');
