/** What a service is, by its image and its variables. */
import { splitList, type Properties } from '../../config/index.ts';
import { LATEST_RELEASE, RELEASES } from '../../server/index.ts';
import { COMPATIBILITY_LEVELS, registryConfigs } from '../../schemas/registry/index.ts';
import { refuse } from '../image/index.ts';
import { ZOOKEEPER } from '../settings/index.ts';
import { isRedpandaImage, mainTrace } from './programs.ts';
import { portsIn, type Redpanda } from './redpanda.ts';
import type { Service } from './file/service.ts';

export type Role = 'kafka' | 'redpanda' | 'registry' | 'proxy' | 'zookeeper' | 'other';

const KAFKA_IMAGE =
  /(^|\/)(apache\/kafka(-native)?|confluentinc\/(cp-(enterprise-)?kafka|cp-server|confluent-local)|bitnami\w*\/kafka|wurstmeister\/kafka|ottla)$/;
/** A mirror can keep an image under its own path. Only Confluent uses these names. */
const OF_CONFLUENT = /(^|\/)(cp-(enterprise-)?kafka|cp-server|confluent-local|cp-schema-registry)$/;
/** Applications have variables that begin with KAFKA_ too, but not these. */
const OF_BROKERS = /^KAFKA_(CFG_)?((ADVERTISED_)?LISTENERS|ADVERTISED_HOST_NAME|PROCESS_ROLES)$/;

/** The first id that brokers get from ZooKeeper. */
export const FIRST_GENERATED_ID = 1001;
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

function partsOf(image: string): { readonly repository: string; readonly tag: string } {
  const [, repository = '', tag = ''] = /^(.*?)(?::([^:/@]*))?(?:@.*)?$/.exec(image) ?? [];
  const ofConfluent = OF_CONFLUENT.test(repository) ? `confluentinc/${repository.split('/').at(-1)}` : undefined;
  return { repository: ofConfluent ?? repository, tag };
}

export const isKnownImage = ({ image }: Service): boolean => KAFKA_IMAGE.test(partsOf(image).repository);

/** The variables of Bitnami's image that a service with another known image has. That image ignores them. */
export const ignoredVariables = (service: Service): string[] =>
  isKnownImage(service) && !/bitnami|ottla/.test(partsOf(service.image).repository)
    ? Object.keys(service.environment).filter((name) => name.startsWith('KAFKA_CFG_'))
    : [];

/** The configs for the tag and the variables of a schema registry. */
export function registryConfigsOf({ image, environment }: Service): Map<string, string> {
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
export const isConfluentLocal = ({ image }: Service): boolean => image.includes('confluent-local');

export function roleOf(service: Service): Role {
  const { repository } = partsOf(service.image);
  const { environment, program, ports } = service;
  const isProgram = program.length > 0;
  const has = (pattern: RegExp): boolean => Object.keys(environment).some((name) => pattern.test(name));
  const trace = mainTrace(service);
  if (isRedpandaImage(service))
    return !isProgram || trace.server !== undefined || /\bredpanda\s+start\b/.test(program.join(' '))
      ? 'redpanda'
      : 'other';
  if (/schema-registry$/.test(repository) && (!isProgram || ports.length > 0)) return 'registry';
  if (/kafka-rest$/.test(repository)) return 'proxy';
  if (/zookeeper$/.test(repository) || trace.server?.name === 'zookeeper-server-start') return 'zookeeper';
  if (trace.server?.name === 'kafka-server-start') return 'kafka';
  // An init container may share the variables of its broker.
  if (trace.server === undefined && ports.length === 0 && trace.hasAdminProgram) return 'other';
  if (has(OF_BROKERS)) return 'kafka';
  // Init containers run the scripts of a broker's image.
  return isKnownImage(service) && (!isProgram || ports.length > 0) ? 'kafka' : 'other';
}

export const isBroker = (service: Service): boolean => ['kafka', 'redpanda'].includes(roleOf(service));

export interface Member {
  readonly service: Service;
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
export function httpPortsOf({ environment }: Service, role: keyof typeof HTTP_SERVICES): number[] {
  const { prefix, port } = HTTP_SERVICES[role];
  return portsIn(environment[`${prefix}LISTENERS`] || `:${environment[`${prefix}PORT`] || port}`);
}

/** Throws UnusableConfigError. */
export function compatibilityOf({ name, environment }: Service): string | undefined {
  const variable = COMPATIBILITY_VARIABLES.find((each) => environment[each]);
  if (variable === undefined) return undefined;
  const level = environment[variable]?.trim().toUpperCase() ?? '';
  return COMPATIBILITY_LEVELS.some((each) => each === level)
    ? level
    : refuse(`${name}:`, `${variable} is ${level}, which is no compatibility level such as NONE, BACKWARD or FULL`);
}

/** The release of Apache Kafka in the image, as major and minor number. Undefined if the tag does not tell. */
function releaseOfTag(service: Service): readonly [number, number] | undefined {
  const { repository, tag } = partsOf(service.image);
  const [, ofStrimzi, minorOfStrimzi] = /strimzi\/kafka:.*kafka-(\d+)\.(\d+)/.exec(service.image) ?? [];
  if (ofStrimzi !== undefined) return [Number(ofStrimzi), Number(minorOfStrimzi)];
  if (!isKnownImage(service) || repository.endsWith('ottla')) return undefined;
  // wurstmeister's tags begin with the version of Scala. Its last image has Kafka 2.8.
  const isOfWurstmeister = repository.includes('wurstmeister');
  const [, major, minor] =
    /^(\d+)(?:\.(\d+))?/.exec(isOfWurstmeister ? tag.replace(/^2\.1\d-/, '') : tag)?.map(Number) ?? [];
  if (major === undefined || minor === undefined) return isOfWurstmeister ? [2, 8] : undefined;
  if (Number.isNaN(minor)) return major === 2 ? [2, 8] : major === 3 ? [3, 9] : undefined;
  if (!repository.includes('confluentinc')) return [major, minor];
  // Confluent Platform 7.0 has Kafka 3.0, 6.0 has 2.6, 5.0 has 2.0, 4.0 has 1.0, and 3.3 has 0.11.
  if (major === 3) return [0, minor < 3 ? 10 : 11];
  if (major === 6) return [2, minor + 6];
  return major > 6 ? [major - 4, minor] : [major - 3, minor];
}

/**
 * The value for `--as`, and a sentence if Ottla cannot imitate the release of the image.
 * @param hasZooKeeper whether the broker uses ZooKeeper, which ended with Kafka 3.9
 */
export function releaseOf(
  service: Service,
  hasZooKeeper: boolean,
): { readonly release: string; readonly note?: string } {
  const ofTag = releaseOfTag(service);
  if (ofTag === undefined) {
    const [release, { tag }] = [hasZooKeeper ? '3.9' : LATEST_RELEASE, partsOf(service.image)];
    const isUnread = roleOf(service) === 'kafka' && !isKnownImage(service) && /^v?\d+\.\d/.test(tag);
    const note = `Ottla does not know which Apache Kafka the tag ${tag} of this image has, and imitates ${release}; --as chooses another`;
    return { release, ...(isUnread && { note }) };
  }
  const wanted = ofTag.join('.');
  if (RELEASES.includes(wanted)) return { release: wanted };
  const release = ofTag[0] < 3 ? '2.8' : LATEST_RELEASE;
  return {
    release,
    note: `the image has Apache Kafka ${wanted}; the nearest release that Ottla imitates is ${release}`,
  };
}
