/** The levels of metadata.version, and the features that each enables in a new cluster (Kafka's MetadataVersion and Feature). */
import { METADATA_VERSION, SERVED_FEATURES } from '../../../metadata/index.ts';
import { fail } from '../failures.ts';
import { nameAndValue, parseInteger } from '../java/text.ts';

const FIRST_LEVEL = 7;
export const LATEST_STABLE_LEVEL = 33;

/** Each release with its first and last internal version. Every internal version is one level. */
const RELEASES = [
  ['3.3', 3, 3],
  ['3.4', 0, 0],
  ['3.5', 0, 2],
  ['3.6', 0, 2],
  ['3.7', 0, 4],
  ['3.8', 0, 0],
  ['3.9', 0, 0],
  ['4.0', 0, 3],
  ['4.1', 0, 1],
  ['4.2', 0, 1],
  ['4.3', 0, 0],
  ['4.4', 0, 2],
  ['4.5', 0, 0],
] as const;

const NAMES = RELEASES.flatMap(([release, first, last]) =>
  Array.from({ length: last - first + 1 }, (_, at) => `${release}-IV${first + at}`),
);

/** For each level of a feature from 1, the level of metadata.version from which new clusters have it. In the order of Kafka's output. */
const ENABLED_FROM: ReadonlyMap<string, readonly number[]> = new Map([
  ['kraft.version', [21]],
  ['transaction.version', [24, 24]],
  ['group.version', [22]],
  ['eligible.leader.replicas.version', [26]],
  ['share.version', [28, 31]],
  ['streams.version', [29]],
]);

/** Such as `4.3-IV0`. */
export const knownReleaseName = (level: number): string | undefined => NAMES[level - FIRST_LEVEL];

export const releaseName = (level: number): string =>
  knownReleaseName(level) ?? fail(`Unknown metadata.version ${level}`);

/** The level of `4.1-IV0`, or the last stable level of `4.1` and `4.1.2`. */
export function releaseLevel(text: string): number {
  const wanted = text.split('.', 2).join('.');
  const at = NAMES.findLastIndex(
    (name, index) => name === wanted || (name.startsWith(`${wanted}-`) && FIRST_LEVEL + index <= LATEST_STABLE_LEVEL),
  );
  return at === -1 ? fail(`Unknown metadata.version '${text}'. Use one of ${NAMES.join(', ')}`) : FIRST_LEVEL + at;
}

const highestLevel = (feature: string): number =>
  ENABLED_FROM.get(feature)?.length ??
  fail(`Unknown feature: ${feature}. Use one of ${[...ENABLED_FROM.keys()].join(', ')}`);

/** The levels of the other features at a level of metadata.version. */
export const defaultLevels = (release: number): Map<string, number> =>
  new Map([...ENABLED_FROM].map(([name, from]) => [name, from.filter((first) => first <= release).length]));

/** The lowest level of metadata.version that a level of a feature needs, if any. */
export const neededRelease = (feature: string, level: number): number | undefined =>
  level === 0 ? undefined : SERVED_FEATURES.find(({ name }) => name === feature)?.needs?.[METADATA_VERSION];

/** Reads the value of `--feature`. */
export function nameAndLevel(text: string): [name: string, level: number] {
  const [name = '', value = ''] = nameAndValue(text).map((part) => part?.trim());
  const level =
    parseInteger(value, 16) ?? fail(`--feature ${text}: expected a name and a level, such as group.version=1`);
  return [name, level];
}

/** Like `nameAndLevel`, and checks that the level exists. */
export function parseFeature(text: string): [name: string, level: number] {
  const [name, level] = nameAndLevel(text);
  if (name === METADATA_VERSION) releaseName(level);
  else if (level > highestLevel(name) || level < 0) fail(`The feature ${name} has no level ${level}`);
  return [name, level];
}
