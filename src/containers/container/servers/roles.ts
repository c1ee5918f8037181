/** What a container is, by its image and its variables. */
import { splitList, type Properties } from '../../../config/index.ts';
import { COMPATIBILITY_LEVELS, registryConfigs } from '../../../schemas/registry/index.ts';
import { FOR_DOCKER, imageOf, partsOf, refuse, type Role } from '../../image/index.ts';
import { ZOOKEEPER } from '../../../settings/index.ts';
import type { ContainerSpec } from '../model/spec.ts';
import { mainTrace } from '../programs/commands.ts';
import { portsIn, type Redpanda } from './redpanda.ts';

/** Applications have variables that begin with KAFKA_ too, but not these. */
const OF_BROKERS = /^KAFKA_(CFG_)?((ADVERTISED_)?LISTENERS|ADVERTISED_HOST_NAME|PROCESS_ROLES)$/;

/** The first id that brokers get from ZooKeeper. */
export const FIRST_GENERATED_ID = 1001;
const ZOOKEEPER_PORT = 2181;
export const HTTP_SERVICES = {
  registry: { prefix: 'SCHEMA_REGISTRY_', port: 8081 },
  proxy: { prefix: 'KAFKA_REST_', port: 8082 },
} as const;
/** The end of the variable for CORS. */
export const ORIGINS = 'ACCESS_CONTROL_ALLOW_ORIGIN';
/** Confluent's name, its older name, and Bitnami's, which has that spelling. */
export const COMPATIBILITY_VARIABLES = [
  'SCHEMA_COMPATIBILITY_LEVEL',
  'AVRO_COMPATIBILITY_LEVEL',
  'AVRO_COMPATIBILY_LEVEL',
].map((name) => HTTP_SERVICES.registry.prefix + name);

/** The configs for the tag and the variables of a schema registry. */
export function registryConfigsOf({ image, environment }: ContainerSpec): Map<string, string> {
  const release = /^\d+(\.\d+)?/.exec(
    /confluentinc|bitnami/.test(partsOf(image).repository) ? partsOf(image).tag : '',
  )?.[0];
  const origins = environment[`${HTTP_SERVICES.registry.prefix}${ORIGINS}`];
  const configs = [
    [registryConfigs.release, release],
    [registryConfigs.allowedOrigins, origins],
  ];
  return new Map(configs.filter((entry): entry is [string, string] => Boolean(entry[1])));
}

/** The image has the HTTP proxy beside the broker. */
export const isConfluentLocal = ({ image }: ContainerSpec): boolean => image.includes('confluent-local');

export function roleOf(service: ContainerSpec): Role {
  if (service.image === FOR_DOCKER) return 'other';
  const ofImage = imageOf(service.image).role;
  const { environment, program, ports } = service;
  const isProgram = program.length > 0;
  const has = (pattern: RegExp): boolean => Object.keys(environment).some((name) => pattern.test(name));
  const trace = mainTrace(service);
  if (ofImage === 'redpanda')
    return !isProgram || trace.server !== undefined || /\bredpanda\s+start\b/.test(program.join(' '))
      ? 'redpanda'
      : 'other';
  if (ofImage === 'registry' && (!isProgram || ports.length > 0)) return 'registry';
  if (ofImage === 'proxy') return 'proxy';
  if (ofImage === 'zookeeper' || trace.server?.name === 'zookeeper-server-start') return 'zookeeper';
  if (trace.server?.name === 'kafka-server-start') return 'kafka';
  // An init container may share the variables of its broker.
  if (trace.server === undefined && ports.length === 0 && trace.hasAdminProgram) return 'other';
  if (has(OF_BROKERS)) return 'kafka';
  // Init containers run the scripts of a broker's image.
  return ofImage === 'kafka' && (!isProgram || ports.length > 0) ? 'kafka' : 'other';
}

export const isBroker = (service: ContainerSpec): boolean => ['kafka', 'redpanda'].includes(roleOf(service));

export interface Member {
  readonly service: ContainerSpec;
  /** The configs as in the container. */
  readonly given: Properties;
  readonly redpanda: Redpanda | undefined;
}

/** Equal for the brokers of one cluster. */
export function clusterKey({ service, given, redpanda }: Member, all: readonly Member[]): string {
  if (redpanda !== undefined) return all.some((each) => each.redpanda?.hasSeeds) ? '' : service.name;
  const quorum =
    given.get('controller.quorum.voters') ?? given.get('controller.quorum.bootstrap.servers') ?? given.get(ZOOKEEPER);
  const isAlone =
    quorum === undefined || (/(^|@)(localhost|127\.0\.0\.1):\d+\s*$/.test(quorum) && service.networkMode !== 'host');
  return isAlone ? service.name : splitList(quorum.toLowerCase()).sort().join();
}

/** The ports in the container of a schema registry or a REST Proxy. */
export function httpPortsOf({ environment }: ContainerSpec, role: keyof typeof HTTP_SERVICES): number[] {
  const { prefix, port } = HTTP_SERVICES[role];
  return portsIn(environment[`${prefix}LISTENERS`] || `:${environment[`${prefix}PORT`] || port}`);
}

/** Throws UnusableConfigError. */
export function compatibilityOf({ name, environment }: ContainerSpec): string | undefined {
  const variable = COMPATIBILITY_VARIABLES.find((each) => environment[each]);
  if (variable === undefined) return undefined;
  const level = environment[variable]?.trim().toUpperCase() ?? '';
  return COMPATIBILITY_LEVELS.some((each) => each === level)
    ? level
    : refuse(`${name}:`, `${variable} is ${level}, which is no compatibility level such as NONE, BACKWARD or FULL`);
}

/** The port for the clients of a ZooKeeper, by the variables of its images. */
export const zooKeeperPortOf = ({ environment }: Pick<ContainerSpec, 'environment'>): number =>
  Number(
    environment['ZOOKEEPER_CLIENT_PORT'] || environment['ZOO_PORT_NUMBER'] || environment['ZOO_PORT'] || ZOOKEEPER_PORT,
  );
