/** What a service is, by its image and its variables. */
import { LATEST_RELEASE, RELEASES } from '../../server/index.ts';
import type { Service } from './compose-file.ts';

export type Role = 'kafka' | 'redpanda' | 'registry' | 'proxy' | 'zookeeper' | 'other';

const KAFKA_IMAGE =
  /(^|\/)(apache\/kafka(-native)?|confluentinc\/(cp-(enterprise-)?kafka|cp-server|confluent-local)|bitnami\w*\/kafka|wurstmeister\/kafka|ottla)$/;
/** Applications have variables that begin with KAFKA_ too, but not these. */
const OF_BROKERS = /^KAFKA_(CFG_)?((ADVERTISED_)?LISTENERS|ADVERTISED_HOST_NAME|PROCESS_ROLES)$/;

function partsOf(image: string): { readonly repository: string; readonly tag: string } {
  const [, repository = '', tag = ''] = /^(.*?)(?::([^:/@]*))?(?:@.*)?$/.exec(image) ?? [];
  return { repository, tag };
}

export const isKnownImage = ({ image }: Service): boolean => KAFKA_IMAGE.test(partsOf(image).repository);

/** The image has the HTTP proxy beside the broker. */
export const isConfluentLocal = ({ image }: Service): boolean => image.includes('confluent-local');

export function roleOf(service: Service): Role {
  const { repository } = partsOf(service.image);
  const { environment, entrypoint, command, ports } = service;
  const isProgram = (entrypoint ?? command) !== undefined;
  const has = (pattern: RegExp): boolean => Object.keys(environment).some((name) => pattern.test(name));
  if (/(^|\/)(redpandadata|vectorized)\/redpanda$/.test(repository))
    return !isProgram || /\b(redpanda|^)\s*start\b/.test(`${entrypoint ?? ''} ${command ?? ''}`) ? 'redpanda' : 'other';
  if (/schema-registry$/.test(repository) && (!isProgram || ports.length > 0)) return 'registry';
  if (/kafka-rest$/.test(repository)) return 'proxy';
  if (/zookeeper$/.test(repository)) return 'zookeeper';
  if (has(OF_BROKERS)) return 'kafka';
  // Init containers run the scripts of a broker's image.
  return isKnownImage(service) && (!isProgram || ports.length > 0) ? 'kafka' : 'other';
}

/** The release of Apache Kafka in the image, as major and minor number. Undefined if the tag does not tell. */
function releaseOfTag(service: Service): readonly [number, number] | undefined {
  const { repository, tag } = partsOf(service.image);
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
  if (ofTag === undefined) return { release: hasZooKeeper ? '3.9' : LATEST_RELEASE };
  const wanted = ofTag.join('.');
  if (RELEASES.includes(wanted)) return { release: wanted };
  const release = ofTag[0] < 3 ? '2.8' : LATEST_RELEASE;
  return {
    release,
    note: `the image has Apache Kafka ${wanted}; the nearest release that Ottla imitates is ${release}`,
  };
}
