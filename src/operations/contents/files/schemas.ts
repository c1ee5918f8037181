import { decodeTextFile } from '../../../base/index.ts';
import {
  exactJson,
  RegistryRequestError,
  subjectPath,
  type RegistryClient,
  type SchemaType,
} from '../../../schemas/serde/index.ts';
import type { CompatibilityLevel, Contents, SchemaToRegister } from '../../../contents-format/index.ts';
import { registryOf, type ClusterAccess } from '../../target/index.ts';
import { readFile } from '../../../input/index.ts';

/** Steps that take back the changes so far, in the order of the changes. */
export type Undo = (() => Promise<unknown>)[];

export interface Registration {
  readonly schema: string;
  readonly schemaType: string;
  readonly references: NonNullable<SchemaToRegister['references']>;
}

export const LATEST = -1;

export interface Subject {
  readonly versions: readonly Registration[];
  readonly compatibility: CompatibilityLevel | undefined;
}

export function schemaTypeIn(given: SchemaToRegister): SchemaType {
  const { schemaType = 'file' in given && /\.proto$/i.test(given.file) ? 'PROTOBUF' : 'AVRO' } = given;
  return schemaType.toUpperCase() as SchemaType;
}

/** Empty for an entry that has only a level. */
function registrationsOf(subject: string, given: SchemaToRegister): Registration[] {
  const { file, schema } = given as { readonly file?: string; readonly schema?: unknown };
  if (Object.keys(given).join() === 'compatibility') return [];
  if ((file === undefined) === (schema === undefined))
    throw new Error(`the schema of ${subject} needs either schema or file`);
  const content = file === undefined ? schema : decodeTextFile(readFile(file), file);
  const references = (given.references ?? []).map(({ name, subject, version = LATEST }) => ({
    name,
    subject,
    version,
  }));
  return [
    {
      schema: typeof content === 'string' ? content : exactJson(content),
      schemaType: schemaTypeIn(given),
      references,
    },
  ];
}

/** A subject comes after those that it refers to. */
export function subjectsOf(all: readonly Contents[]): Map<string, Subject> {
  const open = new Map<string, readonly SchemaToRegister[]>();
  for (const [subject, given] of all.flatMap(({ schemas = {} }) => Object.entries(schemas)))
    open.set(subject, [open.get(subject) ?? [], given].flat());
  const ordered = new Map<string, Subject>();
  const add = (subject: string): void => {
    const entries = open.get(subject);
    if (entries === undefined) return;
    open.delete(subject);
    const stated = entries.flatMap((each) => registrationsOf(subject, each));
    const versions = [...new Map(stated.map((each) => [JSON.stringify(each), each])).values()];
    const [compatibility, other] = new Set(entries.flatMap((each) => each.compatibility ?? []));
    if (other !== undefined)
      throw new Error(`the contents have two different values for compatibility of the subject ${subject}: remove one`);
    for (const reference of versions.flatMap(({ references }) => references)) add(reference.subject);
    ordered.set(subject, { versions, compatibility });
  };
  for (const subject of open.keys()) add(subject);
  return ordered;
}

export const configPath = (subject: string): string => `/config/${encodeURIComponent(subject)}`;

/** The registry's codes for a missing subject, version, schema or level. Any other 404 is from a wrong address. */
const NOT_FOUND = [40401, 40402, 40403, 40408];

export function unlessMissing(error: unknown): undefined {
  if (error instanceof RegistryRequestError && NOT_FOUND.includes(error.code)) return undefined;
  throw error;
}

/** Undefined if the subject has no level of its own. */
export const levelAt = async (registry: RegistryClient, path: string): Promise<string | undefined> =>
  (await registry.request<{ compatibilityLevel?: string }>('GET', path).catch(unlessMissing))?.compatibilityLevel;

/** Also the deleted ones. */
export const existingSubjects = async (target: ClusterAccess): Promise<Set<string>> =>
  new Set(await registryOf(target).request<string[]>('GET', '/subjects?subjectPrefix=:*:&deleted=true'));

/** Registers the versions that the subject lacks. */
export async function addSubject(
  target: ClusterAccess,
  subject: string,
  { versions, compatibility }: Subject,
  undo: Undo,
): Promise<void> {
  const registry = registryOf(target);
  const path = subjectPath(subject);
  if (compatibility !== undefined && (await levelAt(registry, configPath(subject))) === undefined) {
    await registry.request('PUT', configPath(subject), { compatibility });
    // The deletion of a subject has removed its level too.
    undo.push(() => registry.request('DELETE', configPath(subject)).catch(unlessMissing));
  }
  for (const version of versions) {
    await registry.request('POST', `${path}/versions`, version).catch((cause: unknown) => {
      throw new Error(`the ${version.schemaType} schema of ${subject}: ${(cause as Error).message}`, { cause });
    });
    if (version === versions[0])
      undo.push(() =>
        registry.request('DELETE', path).then(() => registry.request('DELETE', `${path}?permanent=true`)),
      );
  }
}
