/** Records and references name a schema by its numbers, so the schemas of an export keep theirs. */
import { messageOf } from '../../../base/index.ts';
import { idPath, isPlainObject, RegistryRequestError, subjectPath } from '../../../schemas/serde/index.ts';
import type { Contents, RecordToProduce, SchemaToRegister } from '../../../contents-format/index.ts';
import { registryOf, type ClusterAccess } from '../../target/index.ts';
import { subjectsOf, unlessMissing, type Undo } from '../files/schemas.ts';
import { readVersions } from '../../clone/index.ts';

/** The registry's code for an id that another schema has, among others. */
const NOT_PERMITTED = 42205;

const numberedIn = (all: readonly Contents[]): (readonly [string, SchemaToRegister])[] =>
  all
    .flatMap(({ schemas = {} }) => Object.entries(schemas))
    .flatMap(([subject, given]) =>
      [given]
        .flat()
        .filter(({ id }) => id !== undefined)
        .map((entry) => [subject, entry] as const),
    );

/** Above those of the registry, and those that later schemas of the contents need. */
async function freeId(target: ClusterAccess, all: readonly Contents[]): Promise<number> {
  const ids = [...(await readVersions(registryOf(target))), ...numberedIn(all).map(([, entry]) => entry)].map(
    ({ id = 0 }) => id,
  );
  return ids.reduce((highest, id) => Math.max(highest, id), 0) + 1;
}

/** The id in the registry for each id of the contents that differs. */
export async function movedIds(target: ClusterAccess, all: readonly Contents[]): Promise<ReadonlyMap<number, number>> {
  const moved = new Map<number, number>();
  for (const [subject, entry] of numberedIn(all)) {
    const [registration] = subjectsOf([{ schemas: { [subject]: entry } }]).get(subject)?.versions ?? [];
    const found = await registryOf(target)
      .request<{ id: number }>('POST', subjectPath(subject), registration)
      .catch(unlessMissing);
    if (found !== undefined && entry.id !== undefined && found.id !== entry.id) moved.set(entry.id, found.id);
  }
  return moved;
}

/** The records of an export name their schemas by id. Bytes with a moved id are refused by the check of ids. */
export function withMovedIds(record: RecordToProduce, moved: ReadonlyMap<number, number>): RecordToProduce {
  if (!isPlainObject(record)) return record;
  const changed = (name: string, value: unknown): unknown => {
    if (!/^(schema|keySchema|id)$/.test(name)) return value;
    return typeof value === 'number' ? (moved.get(value) ?? value) : isPlainObject(value) ? mapped(value) : value;
  };
  const mapped = (object: object): object =>
    Object.fromEntries(Object.entries(object).map(([name, value]) => [name, changed(name, value)]));
  return mapped(record) as RecordToProduce;
}

/** Registers the versions of a subject that have an id and a version. Resolves to whether there were any. */
export async function importVersions(
  target: ClusterAccess,
  subject: string,
  all: readonly Contents[],
  undo: Undo,
  onWarning: (text: string) => void,
): Promise<boolean> {
  const entries = all.flatMap(({ schemas = {} }) => (Object.hasOwn(schemas, subject) ? (schemas[subject] ?? []) : []));
  const numbered = entries.filter(({ id, version }) => (id ?? version) !== undefined);
  if (numbered.length === 0) return false;
  const registry = registryOf(target);
  const path = subjectPath(subject);
  const mode = `/mode/${encodeURIComponent(subject)}`;
  await registry.request('PUT', `${mode}?force=true`, { mode: 'IMPORT' });
  try {
    for (const entry of numbered) {
      const { id, version } = entry;
      if (id === undefined || version === undefined) throw new Error('it needs both id and version, or neither');
      const [registration] = subjectsOf([{ schemas: { [subject]: entry } }]).get(subject)?.versions ?? [];
      const register = (own: number): Promise<unknown> =>
        registry.request('POST', `${path}/versions`, { ...registration, id: own, version });
      await register(id).catch(async (error: unknown) => {
        const owners = await registry
          .request<{ subject: string }[]>('GET', idPath(id, subject, '/versions') + '&deleted=true')
          .catch(unlessMissing);
        if (!(error instanceof RegistryRequestError) || error.code !== NOT_PERMITTED || !owners?.length) throw error;
        const free = await freeId(target, all);
        await register(free);
        onWarning(
          `version ${version} of ${subject} has the id ${free} instead of ${id}, because a schema of ${owners[0]?.subject} has that id here, and its records need it`,
        );
      });
      if (entry === numbered[0])
        undo.push(() =>
          registry.request('DELETE', path).then(() => registry.request('DELETE', `${path}?permanent=true`)),
        );
    }
  } catch (cause) {
    throw new Error(`the schema of ${subject}: ${messageOf(cause)}`, { cause });
  } finally {
    await registry.request('DELETE', mode);
  }
  return true;
}
