import { decodeTextFile } from '../../../base/index.ts';
import { exactJson, subjectPath } from '../../../services/serde/index.ts';
import { registryOf, type Target } from '../../target/index.ts';
import type { Contents, SchemaToRegister } from '../api/index.ts';
import { checkProperties, readFile, type PropertyTypes } from '../../../services/input/index.ts';

/** Steps that take back the changes so far, in the order of the changes. */
export type Undo = (() => Promise<unknown>)[];

export interface Registration {
  readonly schema: string;
  readonly schemaType: string;
  readonly references: NonNullable<SchemaToRegister['references']>;
}

export const LATEST = -1;

export const SCHEMA_PROPERTIES: PropertyTypes = {
  schema: ['string', 'object', 'array'],
  file: ['string'],
  schemaType: ['string'],
  references: ['array'],
};
export const REFERENCE_PROPERTIES: PropertyTypes = { name: ['string'], subject: ['string'], version: ['number'] };

function registrationOf(subject: string, given: SchemaToRegister): Registration {
  const what = `the schema of ${subject}`;
  checkProperties(what, given, SCHEMA_PROPERTIES);
  const { file, schema } = given as { readonly file?: string; readonly schema?: unknown };
  if ((file === undefined) === (schema === undefined)) throw new Error(`${what} needs either schema or file`);
  const { schemaType = /\.proto$/i.test(file ?? '') ? 'PROTOBUF' : 'AVRO', references = [] } = given;
  for (const each of references) checkProperties(`a reference of ${subject}`, each, REFERENCE_PROPERTIES);
  const content = file === undefined ? schema : decodeTextFile(readFile(file), file);
  return {
    schema: typeof content === 'string' ? content : exactJson(content),
    schemaType: schemaType.toUpperCase(),
    references: references.map((each) => ({ ...each, version: each.version ?? LATEST })),
  };
}

/** The versions of each subject. A subject comes after those that it refers to. */
export function subjectsOf(all: readonly Contents[]): Map<string, readonly Registration[]> {
  const open = new Map<string, readonly Registration[]>();
  for (const [subject, versions] of all.flatMap(({ schemas = {} }) => Object.entries(schemas))) {
    const stated = [...(open.get(subject) ?? []), ...[versions].flat().map((each) => registrationOf(subject, each))];
    open.set(subject, [...new Map(stated.map((each) => [JSON.stringify(each), each])).values()]);
  }
  const ordered = new Map<string, readonly Registration[]>();
  const add = (subject: string): void => {
    const versions = open.get(subject);
    if (versions === undefined) return;
    open.delete(subject);
    for (const reference of versions.flatMap(({ references }) => references)) add(reference.subject);
    ordered.set(subject, versions);
  };
  for (const subject of open.keys()) add(subject);
  return ordered;
}

/** Registers the subjects that do not exist. */
export async function addSchemas(
  target: Target,
  wanted: ReadonlyMap<string, readonly Registration[]>,
  undo: Undo,
): Promise<void> {
  const subjects = new Map(wanted);
  if (subjects.size === 0) return;
  const registry = registryOf(target);
  for (const existing of await registry.request<string[]>('GET', '/subjects?subjectPrefix=:*:&deleted=true'))
    subjects.delete(existing);
  for (const [subject, versions] of subjects) {
    const path = subjectPath(subject);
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
}
