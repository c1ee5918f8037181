/** The APIs, versions and features of a release of Apache Kafka. */
import { apis } from '../../wire/messages/index.ts';
import { LATEST_RELEASE, RELEASES } from './settings.ts';

export type Range = readonly [lowest: number, highest: number];

export interface Release {
  readonly name: string;
  /** Versions by API key. */
  readonly versions: ReadonlyMap<number, Range>;
  /** Highest levels by feature. */
  readonly features: ReadonlyMap<string, number>;
  /** Features that the release supports, but does not enable in a new cluster. */
  readonly unused: readonly string[];
}

/** The latest metadata.version of each release that has features (Kafka's MetadataVersion). */
const METADATA_VERSIONS: Readonly<Record<string, number>> = {
  '3.3': 7,
  '3.4': 8,
  '3.5': 11,
  '3.6': 14,
  '3.7': 19,
  '3.8': 20,
  '3.9': 21,
  '4.0': 25,
  '4.1': 27,
  '4.2': 29,
  '4.3': 30,
};

const ELIGIBLE_REPLICAS = 'eligible.leader.replicas.version';

const UNUSED: Readonly<Record<string, readonly string[]>> = {
  '4.0': [ELIGIBLE_REPLICAS],
  '4.1': ['streams.version'],
};

/** Loads the table of releases only when it is needed, because most brokers do not imitate a release. */
export async function loadRelease(name: string): Promise<Release> {
  const { table } = await import('./releases.ts');
  const [head = '', ...rows] = table.trim().split('\n');
  const column = head.split(/\s+/).indexOf(name);
  if (column < 1) throw new Error(`the table of releases has no ${name}`);
  const versions = rows.flatMap((row) => {
    const cells = row.trim().split(/\s+/);
    const [lowest, highest] = (cells[column] ?? '').split('-').map(Number);
    return lowest === undefined || highest === undefined ? [] : [[Number(cells[0]), [lowest, highest]] as const];
  });
  return {
    name,
    versions: new Map(versions),
    features: featuresOf(name),
    unused: UNUSED[name] ?? [],
  };
}

/** The release whose message definitions Ottla has, without unstable versions. */
export function latestRelease(name: string): Release {
  const versions = [...apis.values()].flatMap(({ apiKey, request, listeners, latestVersionUnstable }) => {
    const [lowest, highest] = request.versions;
    return listeners.includes('broker') ? [[apiKey, [lowest, highest - Number(latestVersionUnstable)]] as const] : [];
  });
  return { name, versions: new Map(versions), features: new Map(), unused: [] };
}

/**
 * The release whose highest versions differ least from those that a broker advertises; of equal ones the oldest.
 * @param metadataVersion the highest level that the broker supports; undefined with ZooKeeper
 */
export async function closestRelease(
  advertised: readonly { readonly apiKey: number; readonly maxVersion: number }[],
  metadataVersion: number | undefined,
): Promise<{ readonly name: string; readonly isExact: boolean }> {
  let closest = { name: LATEST_RELEASE, distance: Infinity, isExact: false };
  for (const name of RELEASES) {
    const { versions } = name === LATEST_RELEASE ? latestRelease(name) : await loadRelease(name);
    // The APIs between brokers and those of plug-ins are in no table.
    const differing = advertised.filter(
      ({ apiKey, maxVersion }) => (versions.get(apiKey)?.[1] ?? maxVersion) !== maxVersion,
    );
    const unknown = advertised.filter(({ apiKey }) => !versions.has(apiKey));
    const hasOtherLevel =
      metadataVersion !== undefined && metadataVersion !== (METADATA_VERSIONS[name] ?? metadataVersion);
    const distance = differing.length + unknown.length + Number(hasOtherLevel);
    if (distance < closest.distance) closest = { name, distance, isExact: differing.length === 0 };
  }
  return closest;
}

function featuresOf(name: string): ReadonlyMap<string, number> {
  const level = METADATA_VERSIONS[name];
  if (level === undefined) return new Map();
  const features = new Map([['metadata.version', level]]);
  if (!name.startsWith('4.')) return features;
  if (name !== '4.0') features.set('share.version', 1).set('streams.version', 1);
  return features.set('transaction.version', 2).set('group.version', 1).set(ELIGIBLE_REPLICAS, 1);
}
