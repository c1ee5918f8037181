/** Merges metadata and rules of different scopes. The newer value wins. */
import type { Metadata, Rule, RuleSet } from './records.ts';

type Maybe<T> = T | null | undefined;

/** The metadata property with the version number of a schema, if its registration named a version. */
export const VERSION_PROPERTY = 'confluent:version';

export function mergeMetadata(older: Maybe<Metadata>, newer: Maybe<Metadata>): Maybe<Metadata> {
  if (!older || !newer) return newer ?? older;
  return metadataOf({
    tags: { ...older.tags, ...newer.tags },
    properties: { ...older.properties, ...newer.properties },
    sensitive: [...(older.sensitive ?? []), ...(newer.sensitive ?? [])],
  });
}

/** Metadata as Confluent's registry stores it: with sorted keys and sets, and without empty fields. */
export function metadataOf({ tags, properties, sensitive }: Metadata): Metadata {
  const sets = Object.entries(tags ?? {}).map(([key, values]) => [key, sortedSet(values)] as const);
  return {
    ...(sets.length > 0 && { tags: sortedMap(Object.fromEntries(sets)) }),
    ...(Object.keys(properties ?? {}).length > 0 && { properties: sortedMap(properties ?? {}) }),
    ...(sensitive && sensitive.length > 0 && { sensitive: sortedSet(sensitive) }),
  };
}

export const sortedSet = (values: readonly string[]): readonly string[] => [...new Set(values)].sort();

export const sortedMap = <T>(map: Readonly<Record<string, T>>): Readonly<Record<string, T>> =>
  Object.fromEntries(Object.entries(map).sort(([a], [b]) => (a < b ? -1 : 1)));

export function mergeRuleSets(older: Maybe<RuleSet>, newer: Maybe<RuleSet>): Maybe<RuleSet> {
  if (!older || !newer) return newer ?? older;
  return ruleSetOf({
    migrationRules: mergeRules(older.migrationRules, newer.migrationRules),
    domainRules: mergeRules(older.domainRules, newer.domainRules),
    encodingRules: mergeRules(older.encodingRules, newer.encodingRules),
    enableAt: newer.enableAt ?? older.enableAt ?? null,
  });
}

/** A rule set without its empty lists. */
export const ruleSetOf = ({ migrationRules, domainRules, encodingRules, enableAt }: RuleSet): RuleSet => ({
  ...(migrationRules?.length && { migrationRules }),
  ...(domainRules?.length && { domainRules }),
  ...(encodingRules?.length && { encodingRules }),
  ...(enableAt && { enableAt }),
});

/** A newer rule replaces an older one of the same name. */
function mergeRules(older: Maybe<readonly Rule[]>, newer: Maybe<readonly Rule[]>): readonly Rule[] {
  const names = new Set(newer?.map(({ name }) => name));
  return [...(older ?? []).filter(({ name }) => !names.has(name)), ...(newer ?? [])];
}

export const withVersion = (metadata: Maybe<Metadata>, version: number): Metadata =>
  metadataOf({ ...metadata, properties: { ...metadata?.properties, [VERSION_PROPERTY]: String(version) } });

export function withoutVersion(metadata: Maybe<Metadata>): Metadata {
  const { [VERSION_PROPERTY]: _version, ...properties } = metadata?.properties ?? {};
  return metadataOf({ ...metadata, properties });
}
