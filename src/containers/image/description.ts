/** A container as Compose, Testcontainers and Ottla's own image describe it, and what the name of its image says. */
import { LATEST_RELEASE, PATCH_RELEASES, RELEASES } from '../../server/index.ts';
import { imageOf, partsOf } from './images.ts';
import type { Variables } from './variables.ts';

export interface ContainerDescription {
  /** With its tag. Empty for one that is only built. */
  readonly image: string;
  readonly environment: Variables;
}

export const isKnownImage = ({ image }: ContainerDescription): boolean => imageOf(image).role === 'kafka';

/** The variables of Bitnami's image that a container with another known image has. That image ignores them. */
export const ignoredVariables = (container: ContainerDescription): string[] =>
  isKnownImage(container) && !/bitnami|ottla/.test(partsOf(container.image).repository)
    ? Object.keys(container.environment).filter((name) => name.startsWith('KAFKA_CFG_'))
    : [];

/** The release of Apache Kafka in the image, as major and minor number. Undefined if the tag does not tell. */
function releaseOfTag(container: ContainerDescription): readonly [number, number] | undefined {
  const { repository, tag } = partsOf(container.image);
  const [, ofStrimzi, minorOfStrimzi] = /strimzi\/kafka:.*kafka-(\d+)\.(\d+)/.exec(container.image) ?? [];
  if (ofStrimzi !== undefined) return [Number(ofStrimzi), Number(minorOfStrimzi)];
  if (!isKnownImage(container) || repository.endsWith('ottla')) return undefined;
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

/** The patch release at the end of the tag. Confluent counts its patches in its own way. */
const patchOfTag = ({ image }: ContainerDescription): string | undefined =>
  /.*(\d+\.\d+\.\d+)/.exec(partsOf(image).tag)?.[1];

/** The release for the user: with its patch number, if the tag of the image names another patch release. */
export function releaseText(container: ContainerDescription, release: string): string {
  const patch = PATCH_RELEASES.get(release);
  const namesAnother = releaseOfTag(container)?.join('.') === release && (patchOfTag(container) ?? patch) !== patch;
  return `Apache Kafka ${namesAnother ? patch : release}`;
}

/**
 * The value for `--as`, and a sentence if Ottla cannot imitate the release of the image.
 * @param hasZooKeeper whether the broker uses ZooKeeper, which ended with Kafka 3.9
 */
export function releaseOf(
  container: ContainerDescription,
  hasZooKeeper: boolean,
): { readonly release: string; readonly note?: string } {
  const ofTag = releaseOfTag(container);
  if (ofTag === undefined) {
    const release = hasZooKeeper ? '3.9' : LATEST_RELEASE;
    const { tag } = partsOf(container.image);
    const isUnread = !['kafka', 'redpanda'].includes(imageOf(container.image).role) && /^v?\d+\.\d/.test(tag);
    const note = `Ottla does not know which Apache Kafka the tag ${tag} of this image has, and imitates ${release}; --as chooses another`;
    return { release, ...(isUnread && { note }) };
  }
  const wanted = ofTag.join('.');
  // KAFKA-19444
  if (wanted === '4.0' && patchOfTag(container) === '4.0.0') {
    const note = `Apache Kafka 4.0.0 refuses JoinGroup 0 and 1, which some clients send; Ottla imitates ${PATCH_RELEASES.get(wanted)}, which accepts them`;
    return { release: wanted, note };
  }
  if (RELEASES.includes(wanted)) return { release: wanted };
  const release = ofTag[0] < 3 ? '2.8' : LATEST_RELEASE;
  return {
    release,
    note: `the image has Apache Kafka ${wanted}; the nearest release that Ottla imitates is ${release}`,
  };
}
