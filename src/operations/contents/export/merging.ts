/**
 * Merges an export into the documents of an existing file. The documents keep the settings that cannot be read from a cluster, such as ports
 * and users.
 */
import { isDeepStrictEqual } from 'node:util';
import { CLUSTER_FLAGS, type ClusterFlagName } from '../../../settings/index.ts';
import type { ClusterSettings } from '../../../contents-format/index.ts';
import { exactJson, isPlainObject } from '../../../schemas/serde/index.ts';
import { printable } from '../../../base/index.ts';
import { ALLOW_EVERYONE, SUPER_USERS } from './authorizer.ts';

/** No broker shows their values. */
export const HIDDEN_CONFIGS = [SUPER_USERS, ALLOW_EVERYONE];

const only = <T extends object>(all: T | null | undefined, isKept: (name: string) => boolean): Partial<T> =>
  Object.fromEntries(Object.entries(all ?? {}).filter(([name]) => isKept(name))) as Partial<T>;

/**
 * @param exported undefined with `--no-cluster`
 * @param isHidden whether the source hides a config, so that the file's value comes from the team and must stay
 */
export function withKeptSettings(
  earlier: ClusterSettings,
  exported: ClusterSettings | undefined,
  isHidden: (name: string) => boolean,
): ClusterSettings {
  const isKept = (name: string): boolean =>
    name === 'user'
      ? exported?.signIn !== undefined && exported.signIn !== 'tls'
      : name === 'schemaRegistry' ||
        (Object.hasOwn(CLUSTER_FLAGS, name) && CLUSTER_FLAGS[name as ClusterFlagName].isPlace === true);
  if (exported === undefined) return only(earlier, (name) => name === 'compose' || isKept(name));
  const config = {
    ...exported.config,
    ...only(earlier.config, (name) => HIDDEN_CONFIGS.includes(name) || isHidden(name)),
  };
  return {
    ...only(earlier, isKept),
    ...exported,
    ...(Object.keys(config).length > 0 && { config: config as NonNullable<ClusterSettings['config']> }),
  };
}

type Values = Readonly<Record<string, unknown>>;

const valuesOf = (value: unknown): Values => (isPlainObject(value) ? value : {});
const itemsOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

/** The identity of a list item, which stays the same when the item changes: the name of a topic, the entity of a quota, the schema of a version. */
function identityOf(item: unknown): string {
  if (typeof item === 'string') return item;
  const { name, schema, file, limits, user, clientId, ip } = valuesOf(item);
  if (limits !== undefined) return `the quota of ${JSON.stringify({ user, clientId, ip })}`;
  const own = name ?? file ?? schema ?? item;
  return typeof own === 'string' ? own : exactJson(own);
}

export function successorOf(item: unknown, list: readonly unknown[]): number {
  const identity = identityOf(item);
  return list.findIndex((each) => identityOf(each) === identity);
}

const isScalar = (value: unknown): value is string | number | boolean | bigint =>
  typeof value !== 'object' && value !== undefined;

/** The new value in the earlier spelling, such as `1000` for `"1000"`, and with the properties that begin with `x-`. */
function inEarlierSpelling(before: unknown, after: unknown): unknown {
  if (isScalar(before) && isScalar(after)) return String(before) === String(after) ? before : after;
  if (!isPlainObject(before) || !isPlainObject(after)) return after;
  const entries = Object.entries(after).map(([name, value]) => [name, inEarlierSpelling(before[name], value)]);
  return { ...only(before, (name) => name.startsWith('x-')), ...Object.fromEntries(entries) };
}

/** Each item or property stays in the documents that have it. New ones go to the first that has this part. */
function distributed(before: readonly unknown[], after: unknown, name: string): unknown[] {
  const home = Math.max(
    0,
    before.findIndex((each) => each !== undefined),
  );
  if (Array.isArray(after)) {
    const known = new Set(before.flatMap(itemsOf).map(identityOf));
    const byIdentity = new Map(after.map((item) => [identityOf(item), item]));
    return before.map((own, at) => {
      const kept = itemsOf(own).flatMap((item) =>
        byIdentity.has(identityOf(item)) ? [inEarlierSpelling(item, byIdentity.get(identityOf(item)))] : [],
      );
      const items = at === home ? [...kept, ...itemsOf(after).filter((item) => !known.has(identityOf(item)))] : kept;
      // An empty list of ACLs would turn on the authorizer.
      return items.length > 0 ? items : name === 'topics' && at === home ? (own === null ? null : []) : undefined;
    });
  }
  const results = before.map(
    (own) => new Map(Object.entries(only(valuesOf(own), (key) => name === 'cluster' && key.startsWith('x-')))),
  );
  for (const [key, value] of Object.entries(valuesOf(after))) {
    const earlier = before.map((own) => valuesOf(own)[key]);
    const first = earlier.findIndex((each) => each !== undefined);
    const values =
      name === 'cluster' && key === 'config'
        ? distributed(earlier, value, key)
        : earlier.map((own, at) => {
            if (at !== (first < 0 ? home : first)) return undefined;
            return name === 'records' ? value : inEarlierSpelling(own, value);
          });
    for (const [at, each] of values.entries()) if (each !== undefined) results[at]?.set(key, each);
  }
  return results.map((entries, at) =>
    entries.size > 0 ? Object.fromEntries(entries) : before[at] === null ? null : undefined,
  );
}

/** @param parts each replaces the part of that name */
export function mergedDocuments(documents: readonly Values[], parts: Values): Values[] {
  const results = documents.map((each) => new Map(Object.entries(each)));
  for (const [name, part] of Object.entries(parts))
    for (const [at, value] of distributed(
      documents.map((each) => each[name]),
      part,
      name,
    ).entries())
      if (value === undefined) results[at]?.delete(name);
      else results[at]?.set(name, value);
  return results.map((each) => Object.fromEntries(each));
}

const MAX_SHOWN_LENGTH = 120;
const shown = (text: string): string =>
  printable(text.length > MAX_SHOWN_LENGTH ? `${text.slice(0, MAX_SHOWN_LENGTH)}…` : text);

/** The places of all entries that the export has removed from the file. Records are named by their topic. */
export function removalsOf(before: unknown, after: unknown, place = ''): string[] {
  if (before === null || isDeepStrictEqual(before, after)) return [];
  const isSubject = /^schemas\.[^[]*$/.test(place);
  if (!place.startsWith('records.') && (isSubject || Array.isArray(before))) {
    const successors = new Map([after ?? []].flat().map((item: unknown) => [identityOf(item), item]));
    return [before].flat().flatMap((item: unknown) => {
      const own = `${place}[${shown(identityOf(item))}]`;
      const successor = successors.get(identityOf(item));
      return successor === undefined ? own : typeof item === 'string' ? [] : removalsOf(item, successor, own);
    });
  }
  if (!place.startsWith('records.') && isPlainObject(before))
    return Object.entries(before).flatMap(([name, value]) =>
      removalsOf(value, valuesOf(after)[name], `${place}${place && '.'}${shown(name)}`),
    );
  return [after === undefined ? place : `the former value of ${place}`];
}
