/** Records and references name a schema by its numbers, so the schemas of an export keep theirs. */
import { messageOf } from '../../../base/index.ts';
import { subjectPath } from '../../../schemas/serde/index.ts';
import { registryOf, type Contents, type ClusterAccess } from '../../target/index.ts';
import { subjectsOf, type Undo } from '../files/schemas.ts';

/** Registers the versions of a subject that have an id and a version. Resolves to whether there were any. */
export async function importVersions(
  target: ClusterAccess,
  subject: string,
  all: readonly Contents[],
  undo: Undo,
): Promise<boolean> {
  const entries = all.flatMap(({ schemas = {} }) => (Object.hasOwn(schemas, subject) ? (schemas[subject] ?? []) : []));
  const numbered = entries.filter(({ id, version }) => (id ?? version) !== undefined);
  if (numbered.length === 0) return false;
  const registry = registryOf(target);
  const [path, mode] = [subjectPath(subject), `/mode/${encodeURIComponent(subject)}`];
  await registry.request('PUT', `${mode}?force=true`, { mode: 'IMPORT' });
  try {
    for (const entry of numbered) {
      const { id, version } = entry;
      if (id === undefined || version === undefined) throw new Error('it needs both id and version, or neither');
      const [registration] = subjectsOf([{ schemas: { [subject]: entry } }]).get(subject)?.versions ?? [];
      await registry.request('POST', `${path}/versions`, { ...registration, id, version });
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
