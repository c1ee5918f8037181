/** Reads a schema registry over HTTP, for a source that has no `_schemas` topic in Confluent's format. */
import * as v from 'valibot';
import { Slots } from '../../../base/index.ts';
import {
  GLOBAL_CONTEXT,
  parseSubject,
  recordsOfRegistry,
  type RegistryContents,
  type SchemasRecord,
} from '../../../schemas/registry/index.ts';
import { RegistryRequestError, subjectPath, type RegistryClient } from '../../../schemas/serde/index.ts';
import { CloneError } from '../clone-error.ts';

export interface RegistrySchemas {
  readonly versions: number;
  /** Those of `_schemas`. */
  readonly records: readonly SchemasRecord[];
}

const CONCURRENT_REQUESTS = 8;
const NOT_FOUND = 404;

const VERSION = v.looseObject({
  subject: v.string(),
  version: v.number(),
  id: v.number(),
  ts: v.optional(v.number()),
  schema: v.string(),
});
const MAX_ID = v.object({ maxId: v.nullish(v.number()) });
const CONFIG = v.looseObject({});
const MODE = v.object({ mode: v.string() });

function requestsTo(registry: RegistryClient) {
  const slots = new Slots(CONCURRENT_REQUESTS);
  const get = async <T>(path: string, schema: v.GenericSchema<unknown, T>): Promise<T> => {
    const parsed = v.safeParse(schema, await slots.run(() => registry.request('GET', path)));
    if (parsed.success) return parsed.output;
    throw new CloneError(`the response to ${path} is not that of a schema registry: ${parsed.issues[0].message}`);
  };
  const optional = <T>(path: string, schema: v.GenericSchema<unknown, T>): Promise<T | undefined> =>
    get(path, schema).catch((error: unknown) => {
      if (error instanceof RegistryRequestError && error.status === NOT_FOUND) return undefined;
      throw error;
    });
  return { get, optional };
}

export type SchemaVersion = v.InferOutput<typeof VERSION> & { readonly deleted: boolean };

/** All versions of the subjects of all contexts, also the soft-deleted ones, in the order of the subjects' names. */
export async function readVersions(registry: RegistryClient): Promise<SchemaVersion[]> {
  const { get, optional } = requestsTo(registry);
  /** The versions that the list of all schemas has. Not all registries have it, so it only saves requests. */
  const listedVersions = async (): Promise<Map<string, v.InferOutput<typeof VERSION>>> => {
    const found = new Map<string, v.InferOutput<typeof VERSION>>();
    for (let before = -1; found.size > before;) {
      before = found.size;
      for (const each of await get(`/schemas?offset=${before}`, v.array(VERSION)).catch(() => []))
        found.set(`${each.version} ${each.subject}`, each);
    }
    return found;
  };
  const liveVersions = await listedVersions();
  const versionsOf = async (subject: string) => {
    const path = `${subjectPath(subject)}/versions`;
    // Records can have the id of a version that is soft-deleted.
    const all = await get(`${path}?deleted=true`, v.array(v.number()));
    const listed = (number: number) => liveVersions.get(`${number} ${subject}`);
    const live = new Set(all.every(listed) ? all : await optional(path, v.array(v.number())));
    return Promise.all(
      all.map(async (number) => ({
        ...(listed(number) ?? (await get(`${path}/${number}?deleted=true`, VERSION))),
        subject,
        deleted: !live.has(number),
      })),
    );
  };
  // Only a registry that has contexts understands the prefix.
  const lists = ['', '&subjectPrefix=:*:'].map((prefix) => get(`/subjects?deleted=true${prefix}`, v.array(v.string())));
  const subjects = [...new Set((await Promise.all(lists)).flat())].sort();
  return (await Promise.all(subjects.map(versionsOf))).flat();
}

export async function readSchemas(registry: RegistryClient): Promise<RegistrySchemas> {
  const { optional } = requestsTo(registry);
  const settingsOf = async (subject: string | null) => {
    const path = subject === null ? '' : `/${encodeURIComponent(subject)}`;
    return {
      subject,
      config: await optional(`/config${path}`, CONFIG),
      mode: (await optional(`/mode${path}`, MODE))?.mode,
    };
  };
  const versions = await readVersions(registry);
  const subjects = new Set(versions.map(({ subject }) => subject));
  const listed = await optional('/contexts', v.array(v.string()));
  // The global context has only settings, so no registry lists it.
  const contexts = [...new Set(listed && [...listed, GLOBAL_CONTEXT])].filter((name) => name !== '.');
  // Records can also have the id of a permanently deleted schema, so the clone must not give it out again.
  const byId = versions.toSorted((one, other) => one.id - other.id);
  const newestByContext = new Map(byId.map((each) => [parseSubject(each.subject).context, each]));
  const newest = new Set(newestByContext.values());
  const schemas = await Promise.all(
    versions.map(async (each) => {
      const path = `/schemas/ids/${each.id}?fetchMaxId=true&subject=${encodeURIComponent(each.subject)}`;
      return { ...each, maxId: newest.has(each) ? (await optional(path, MAX_ID))?.maxId : undefined };
    }),
  );
  const settings = await Promise.all([null, ...contexts.map((name) => `:${name}:`), ...subjects].map(settingsOf));
  return { versions: schemas.length, records: [...recordsOfRegistry({ schemas, settings } as RegistryContents)] };
}
