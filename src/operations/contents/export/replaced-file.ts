/** What an export keeps of the file that it replaces: all that no cluster can tell. */
import { listed } from '../../../base/index.ts';
import { CLUSTER_FLAGS, type ClusterFlagName } from '../../../start/settings/index.ts';
import type { ClusterSettings, Contents } from '../../target/index.ts';

/** No broker shows their values. */
const HIDDEN_CONFIGS = ['super.users', 'allow.everyone.if.no.acl.found'];
const MAX_NAMED = 10;

const only = <T extends object>(all: T | null | undefined, isKept: (name: string) => boolean): Partial<T> =>
  Object.fromEntries(Object.entries(all ?? {}).filter(([name]) => isKept(name))) as Partial<T>;

/** @param exported undefined with `--no-cluster` */
export function withKeptSettings(earlier: ClusterSettings, exported: ClusterSettings | undefined): ClusterSettings {
  const isKept = (name: string): boolean =>
    name === 'user'
      ? exported?.secure === true
      : name === 'schemaRegistry' ||
        (Object.hasOwn(CLUSTER_FLAGS, name) && CLUSTER_FLAGS[name as ClusterFlagName].isPlace === true);
  if (exported === undefined) return only(earlier, (name) => name === 'compose' || isKept(name));
  const config = { ...only(earlier.config, (name) => HIDDEN_CONFIGS.includes(name)), ...exported.config };
  return {
    ...only(earlier, isKept),
    ...exported,
    ...(Object.keys(config).length > 0 && { config: config as NonNullable<ClusterSettings['config']> }),
  };
}

/** Of a file, not of a cluster. @param hasNewRecords then the offsets of groups mean nothing either */
export const keptParts = (earlier: Contents, hasNewRecords: boolean): Contents =>
  only(
    earlier,
    (name) => /^(users$|matrix$|\$schema$|x-)/.test(name) || (!hasNewRecords && /^(records|groups)$/.test(name)),
  );

const namesIn = ({
  cluster,
  topics,
  schemas,
}: {
  cluster?: ClusterSettings;
  topics?: unknown;
  schemas?: object;
}): string[] => [
  ...Object.keys(cluster ?? {}).flatMap((name) =>
    name === 'config' ? Object.keys(cluster?.config ?? {}) : `cluster.${name}`,
  ),
  ...(Array.isArray(topics) ? topics : []).map(
    (each: string | { name?: string } | null) => `topic ${typeof each === 'string' ? each : each?.name}`,
  ),
  ...Object.keys(schemas ?? {}).map((name) => `subject ${name}`),
];

export function noteRemoved(earlier: Contents, now: Parameters<typeof namesIn>[0], note: (text: string) => void): void {
  const kept = new Set(namesIn(now));
  const removed = namesIn(earlier).filter((name) => !kept.has(name));
  if (removed.length > 0) note(`Removed from the file: ${listed(removed, MAX_NAMED)}.`);
  if (removed.includes('cluster.compose'))
    note(
      'The records of that compose file stay in ottla-volumes, and `ottla start --compose FILE --no-project-file` serves them.',
    );
}
