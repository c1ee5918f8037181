import { exactJson } from '../../services/serde/index.ts';
import type { TestTarget } from '../access/target.ts';
import type { Contents, SchemaToRegister } from '../api/index.ts';
import { checkProperties } from '../input/checks.ts';
import { readText } from '../input/saved-json.ts';
import { registryOf } from '../records/registry-access.ts';
import { readFile } from './contents-input.ts';

/** Steps that take back the changes so far, in the order of the changes. */
export type Undo = (() => Promise<unknown>)[];

interface Registration {
  readonly schema: string;
  readonly schemaType: string;
  readonly references: NonNullable<SchemaToRegister['references']>;
}

const LATEST = -1;

function registrationOf(subject: string, given: SchemaToRegister): Registration {
  const what = `the schema of ${subject}`;
  checkProperties(what, given, {
    schema: ['string', 'object', 'array'],
    file: ['string'],
    schemaType: ['string'],
    references: ['array'],
  });
  const { file, schema } = given as { readonly file?: string; readonly schema?: unknown };
  if ((file === undefined) === (schema === undefined)) throw new Error(`${what} needs either schema or file`);
  const { schemaType = /\.proto$/i.test(file ?? '') ? 'PROTOBUF' : 'AVRO', references = [] } = given;
  for (const each of references)
    checkProperties(`a reference of ${subject}`, each, { name: ['string'], subject: ['string'], version: ['number'] });
  const content = file === undefined ? schema : readText(file, readFile(file));
  return {
    schema: typeof content === 'string' ? content : exactJson(content),
    schemaType: schemaType.toUpperCase(),
    references: references.map((each) => ({ ...each, version: each.version ?? LATEST })),
  };
}

/** Registers the subjects that do not exist, each after those that it refers to. */
export async function addSchemas(target: TestTarget, all: readonly Contents[], undo: Undo): Promise<void> {
  const open = new Map<string, readonly Registration[]>();
  for (const [subject, versions] of all.flatMap(({ schemas = {} }) => Object.entries(schemas)))
    open.set(subject, [
      ...(open.get(subject) ?? []),
      ...[versions].flat().map((each) => registrationOf(subject, each)),
    ]);
  if (open.size === 0) return;
  const registry = registryOf(target);
  for (const existing of await registry.request<string[]>('GET', '/subjects?subjectPrefix=:*:&deleted=true'))
    open.delete(existing);
  const register = async (subject: string): Promise<void> => {
    const versions = open.get(subject) ?? [];
    open.delete(subject);
    for (const reference of versions.flatMap(({ references }) => references)) await register(reference.subject);
    const path = `/subjects/${encodeURIComponent(subject)}`;
    for (const version of versions) {
      await registry.request('POST', `${path}/versions`, version).catch((cause: unknown) => {
        throw new Error(`the ${version.schemaType} schema of ${subject}: ${(cause as Error).message}`, { cause });
      });
      if (version === versions[0])
        undo.push(() =>
          registry.request('DELETE', path).then(() => registry.request('DELETE', `${path}?permanent=true`)),
        );
    }
  };
  for (const subject of open.keys()) await register(subject);
}
