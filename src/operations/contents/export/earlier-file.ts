/** Reads the file into which an export goes, and prints it with the changes. */
import { isDeepStrictEqual } from 'node:util';
import { parseTree } from 'jsonc-parser';
import type { Contents, SchemaToRegister, AclToCreate } from '../../../contents-format/index.ts';
import { decodeTextFile, diskFileSystem, isLink, printable } from '../../../base/index.ts';
import { insideOf, repositoryOf } from '../files/repository-files.ts';
import { readFile } from '../../../input/index.ts';
import { documentsOf } from '../files/contents-input.ts';
import { exactJson, isPlainObject } from '../../../schemas/serde/index.ts';
import { contentsProperties } from '../files/contents-schema.ts';
import { dirname, resolve } from 'node:path';
import { aclKey, type Acl } from '../../../metadata/index.ts';
import { aclsOf } from '../files/acls.ts';
import { successorOf } from './merging.ts';
import { compareNames } from '../../../client/index.ts';

export interface EarlierFile {
  readonly path: string;
  readonly text: string;
  /** Their values are not checked, because an export can mend them. */
  readonly documents: readonly Contents[];
}

/** Undefined if there is none. Rejects for a file that is no contents file. */
export async function readEarlierFile(path: string): Promise<EarlierFile | undefined> {
  if (isLink(path) && !repositoryOf(path).contains(path))
    throw new Error(`a symbolic link leads from ${path} out of the repository: name the real path instead`);
  if (diskFileSystem.info(path) === undefined) return undefined;
  const bytes = readFile(path);
  const text = decodeTextFile(bytes, path);
  const documents = text.trim() === '' ? [] : (await documentsOf(path, bytes)).map(({ value }) => value);
  const names = documents.flatMap((each) => (isPlainObject(each) ? Object.keys(each) : 'a list or a text'));
  const other = names.find((name) => !Object.hasOwn(contentsProperties, name) && !/^(\$schema$|x-)/.test(name));
  if (other !== undefined)
    throw new Error(`${path} is no contents file, because it has ${printable(other)}: name another file`);
  return { path, text, documents: documents as Contents[] };
}

/** A registry prints a schema with other spaces, and with another order of JSON properties. */
function canonicalText(schema: string): string {
  const sorted = (_: string, value: unknown): unknown =>
    isPlainObject(value)
      ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => compareNames(one, other)))
      : value;
  return /^\s*[[{]/.test(schema)
    ? JSON.stringify(JSON.parse(schema), sorted)
    : schema.replace(/("(?:\\.|[^"\\])*")|\s+/g, '$1');
}

/** The earlier entry of a version with the same schema stays, so that it still names its file. */
export function withEarlierSchemas(
  { path, documents }: EarlierFile,
  schemas: Record<string, SchemaToRegister[]>,
): object {
  const repository = repositoryOf(path);
  const comparable = (entry: unknown): string | undefined => {
    const { file, schema } = isPlainObject(entry) ? entry : {};
    try {
      const whole = typeof file === 'string' ? insideOf(repository, resolve(dirname(path), file)) : undefined;
      const content = whole === undefined ? schema : decodeTextFile(readFile(whole), whole);
      return canonicalText(typeof content === 'string' ? content : exactJson(content));
    } catch {
      // The entry is then named as removed.
      return undefined;
    }
  };
  const entries = Object.entries(schemas).map(([subject, versions]) => {
    const written = documents.flatMap((each) => each.schemas?.[subject] ?? []);
    const byText = new Map(written.map((entry) => [comparable(entry), entry]));
    const kept = versions.map((version) => {
      const { file, schema } = (byText.get(comparable(version)) ?? version) as { file?: string; schema?: unknown };
      const { schema: _, ...others } = version as { schema?: unknown };
      return file === undefined ? { ...others, schema } : { ...others, file };
    });
    const wasSingle = documents.some((each) => isPlainObject(each.schemas?.[subject]));
    return [subject, wasSingle && kept.length === 1 ? kept[0] : kept];
  });
  return Object.fromEntries(entries) as object;
}

/** An earlier rule stays in its spelling if the cluster has all its ACLs. */
export function splitAcls({ documents }: EarlierFile, acls: readonly Acl[]): { kept: AclToCreate[]; others: Acl[] } {
  const existing = new Set(acls.map(aclKey));
  const keysOf = (rule: AclToCreate): string[] => {
    try {
      return aclsOf(rule).map(aclKey);
    } catch {
      return [''];
    }
  };
  const kept = documents
    .flatMap((each) => each.acls ?? [])
    .filter((rule) => keysOf(rule).every((key) => existing.has(key)));
  const covered = new Set(kept.flatMap(keysOf));
  return { kept, others: acls.filter((acl) => !covered.has(aclKey(acl))) };
}

/** The parts that have not changed keep their text. */
function editedJson({ text, documents: [before = {}] }: EarlierFile, after: object): string {
  const properties = parseTree(text)?.children ?? [];
  const lines = Object.entries(after).map(([name, value]) => {
    const node = properties.find(({ children }) => children?.[0]?.value === name);
    const isKept = node !== undefined && isDeepStrictEqual(Reflect.get(before, name), value);
    return isKept
      ? `  ${text.slice(node.offset, node.offset + node.length)}`
      : exactJson({ [name]: value as unknown }, 2).slice(2, -2);
  });
  return `{\n${lines.join(',\n')}\n}\n`;
}

/** Rejects if the new text would not have these values. */
export async function editedText(earlier: EarlierFile, after: readonly object[], isJson: boolean): Promise<string> {
  const { path, text, documents } = earlier;
  if (isDeepStrictEqual(documents, after)) return text;
  if (isJson) return editedJson(earlier, after[0] ?? {});
  const { editYaml, yamlText } = await import('../../../adapters/yaml/index.ts');
  if (documents.length === 0) return `${text.trimEnd()}\n${yamlText(after[0] ?? {})}`.trimStart();
  const changes = documents.map((before, at) => ({ before, after: after[at] }));
  const edited = await editYaml(text, changes, { textOf: yamlText, successorOf }).catch(() => '');
  const read = await documentsOf(path, Buffer.from(edited)).catch(() => []);
  const wanted = await documentsOf(path, Buffer.from(after.map((each) => yamlText(each)).join('---\n')));
  if (
    !isDeepStrictEqual(
      read.map(({ value }) => value),
      wanted.map(({ value }) => value),
    )
  )
    throw new Error(
      `nothing was written, because the changes do not fit into ${path} as it is written: export to another file`,
    );
  return edited;
}
