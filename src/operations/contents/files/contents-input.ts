/** Reads contents files, and checks the form of contents. */
import { dirname, resolve } from 'node:path';
import { decodeTextFile, Repository, shortened } from '../../../base/index.ts';
import { checkedTime, isPlainObject, parseExactJson, parseJsonWith } from '../../../schemas/serde/index.ts';
import {
  anyObject,
  check,
  mistakesIn,
  readFile,
  readJson,
  repeatedProperty,
  type Mistake,
  type Path,
} from '../../../input/index.ts';
import type { SchemaFile } from '../../../schemas/registry/index.ts';
import { checkedCluster, matrixMistakes } from './cluster-schema.ts';
import { contentsFile } from './contents-schema.ts';
import { withPasswords, type Variables } from './passwords.ts';
import type { Contents, RecordFile } from '../../../contents-format/index.ts';
import { keepSource, placeInList } from './record-places.ts';
import { withImports } from './schema-imports.ts';
import { wantedBy } from './wanted.ts';
import { insideOf, repositoryOf } from './repository-files.ts';
import type { Origin } from '../../../settings/index.ts';

/** The parser of YAML needs about a second for each MiB. */
export const MAX_YAML_BYTES = 8 * 1024 * 1024;
/** Repeated properties and the lines of mistakes need further, slower parsers. A larger JSON file consists of records. */
const MAX_EXAMINED_JSON_BYTES = 1024 * 1024;
const MAX_MISTAKES = 20;

interface ContentsDocument {
  readonly value: unknown;
  readonly withNumbersAsText: () => unknown;
  readonly lineOf?: (path: Path) => number;
}

export const isRecordFile = (records: readonly unknown[] | RecordFile): records is RecordFile =>
  !Array.isArray(records);

/** The contents for a broker cannot be read or created. */
export class ContentsError extends Error {
  override name = 'ContentsError';
}

/** Numbers mean what they mean in JSON, so a long id keeps its digits. */
async function yamlOf(path: string, bytes: Buffer): Promise<ContentsDocument[]> {
  const { parseYaml } = await import('../../../adapters/yaml/index.ts');
  return parseYaml(path, decodeTextFile(bytes, path)).map((document) => {
    const valueWith = (numberOf: (text: string) => unknown): unknown =>
      document.value((text, type) => (type === 'number' ? numberOf(text) : text.toLowerCase() === 'true'));
    return { value: valueWith(parseExactJson), withNumbersAsText: () => valueWith(String), lineOf: document.lineOf };
  });
}

export async function documentsOf(path: string, bytes: Buffer): Promise<ContentsDocument[]> {
  if (!/\.ya?ml$/i.test(path))
    try {
      return [
        {
          value: readJson(path, bytes),
          withNumbersAsText: () => parseJsonWith(decodeTextFile(bytes, path), String),
        },
      ];
    } catch (cause) {
      if (/\.(json|jsonl|ndjson)$/i.test(path)) throw cause;
      throw new Error(`${(cause as Error).message}; a YAML file needs the ending .yaml or .yml`, { cause });
    }
  if (bytes.length > MAX_YAML_BYTES)
    throw new Error(`${path} has more than ${MAX_YAML_BYTES} bytes; move its records into a file of records`);
  return yamlOf(path, bytes);
}

/**
 * Reads and checks JSON or YAML files, with one result for each document. Rejects with ContentsError, which has the path and the reason.
 * @param sources paths, or contents that need no reading
 * @param projectFile the source that the user has not named. It may lead only to files of its repository
 */
export async function readAllContents(
  sources: readonly (string | Contents)[],
  variables: Variables = process.env,
  projectFile?: string,
): Promise<Contents[]> {
  const all: Contents[] = [];
  const imported = new Map<string, SchemaFile>();
  try {
    for (const source of sources)
      if (typeof source !== 'string') {
        const found = mistakesOf(source);
        const cluster = clusterIn(source, '.', found);
        const contents = checked(
          source,
          found.map(({ text }) => text),
        );
        all.push(await withImports({ ...contents, ...(cluster && { cluster }) }, undefined, imported));
      } else {
        const limit = source === projectFile ? repositoryOf(source) : undefined;
        const bytes = readFile(insideOf(limit, source));
        const documents = await documentsOf(source, bytes);
        if (documents.length === 0) throw new Error(`${source} is empty`);
        for (const each of documents)
          all.push(await withImports(await contentsOf(source, bytes, each, variables, limit), source, imported, limit));
      }
    // Finds contradictions, so that a start is refused before it changes a folder.
    wantedBy(all);
  } catch (cause) {
    throw new ContentsError((cause as Error).message, { cause });
  }
  return all;
}

/** Without a space after the colon, YAML takes a password for a part of the name. */
function mistakesOf(contents: Contents): Mistake[] {
  const found = mistakesIn(contentsFile, contents, 'the contents').map(({ path, text }) => ({
    path,
    text: text.replace(/^(users\.[^:]*:).*(?= must be )/s, '$1…'),
  }));
  return found.length === 0 ? matrixMistakes(contents) : found;
}

/** @param found gets further mistakes */
const clusterIn = (
  { cluster }: Contents,
  folder: string,
  found: Mistake[],
  originOf?: (path: Path) => Origin,
): Contents['cluster'] =>
  cluster && found.every(({ path }) => path[0] !== 'cluster')
    ? checkedCluster(cluster, folder, (each) => found.push(each), originOf)
    : undefined;

/** Throws the mistakes. Replaces the parts that are null by empty ones. */
function checked(contents: Contents, mistakes: readonly string[]): Contents {
  if (mistakes.length > 0) throw new Error(shortened(mistakes, MAX_MISTAKES).join('\n'));
  const empty = (name: string): object => (['topics', 'acls', 'quotas'].includes(name) ? [] : {});
  return Object.fromEntries(Object.entries(contents).map(([name, part]) => [name, part === null ? empty(name) : part]));
}

async function contentsOf(
  path: string,
  bytes: Buffer,
  document: ContentsDocument,
  variables: Variables,
  limit: Repository | undefined,
): Promise<Contents> {
  keepLongConfigs(document.value);
  check(anyObject, document.value, path);
  const given = document.value as Contents;
  const found = mistakesOf(given);
  const users = withPasswords(given.users, variables, (mistake) => found.push(mistake));
  const repository = limit ?? repositoryOf(path);
  const cluster = clusterIn(given, dirname(path), found, (place) => ({ repository, place: () => sourceOf(place) }));
  const isSmallJson = document.lineOf === undefined && bytes.length <= MAX_EXAMINED_JSON_BYTES;
  const needsLines = found.length > 0 && isSmallJson;
  const { lineOf } = (needsLines ? (await yamlOf(path, bytes).catch(() => []))[0] : undefined) ?? document;
  const sourceOf = (place: Path): string => `${path}${lineOf ? `, line ${lineOf(place)}` : ''}`;
  const textOf = ({ path: place, text }: Mistake): string => `${sourceOf(place)}: ${text}`;
  const repeated = isSmallJson ? repeatedProperty(path, decodeTextFile(bytes, path)) : [];
  const contents = checked(given, [...found.map(textOf), ...repeated]);
  const { records = {}, schemas = {} } = contents;
  for (const [topic, list] of Object.entries(records)) {
    if (isRecordFile(list)) continue;
    keepSource(list, (index) => sourceOf(['records', topic, index]));
    checkTimes(topic, list);
  }
  try {
    keepWrittenNumbers(records, document);
    for (const part of [...Object.values<unknown>(schemas).flat(), ...Object.values(records)])
      if (isPlainObject(part) && typeof part['file'] === 'string')
        Object.assign(part, { file: insideOf(limit, resolve(dirname(path), part['file'])) });
  } catch (cause) {
    throw new Error(`${path}: ${(cause as Error).message}`, { cause });
  }
  return { ...contents, ...(users && { users }), ...(cluster && { cluster }) };
}

/** An integer above 2^53, such as Java's largest `long` for "no limit", is read as a bigint. A config takes it as text. */
function keepLongConfigs(file: unknown): void {
  const { cluster, topics, matrix } = isPlainObject(file) ? file : {};
  const configs = [cluster, topics].flat().map((each: unknown) => (isPlainObject(each) ? each['config'] : undefined));
  for (const values of [...configs, ...Object.values(isPlainObject(matrix) ? matrix : {})])
    for (const [name, value] of Object.entries(values ?? {}))
      if (typeof value === 'bigint') Reflect.set(values as object, name, String(value));
}

/** A key, value or header without a schema is stored as text, and `1.10` is another text than `1.1`. */
function keepWrittenNumbers(records: NonNullable<Contents['records']>, document: ContentsDocument): void {
  let written: unknown;
  const keep = (parent: object, path: readonly string[], name: string, levels: number): void => {
    const value: unknown = Reflect.get(parent, name);
    if (typeof value === 'number') {
      written ??= document.withNumbersAsText();
      Reflect.set(
        parent,
        name,
        [...path, name].reduce((part, step): unknown => Reflect.get(part as object, step), written),
      );
    } else if (levels > 0 && typeof value === 'object' && value !== null)
      for (const inner of Object.keys(value)) keep(value, [...path, name], inner, levels - 1);
  };
  for (const [topic, given] of Object.entries(records))
    for (const [at, record] of isRecordFile(given) ? [] : given.entries()) {
      if (!isPlainObject(record)) continue;
      const path = ['records', topic, String(at)];
      if (record.keySchema === undefined) keep(record, path, 'key', 0);
      if (record.schema === undefined) keep(record, path, 'value', 0);
      keep(record, path, 'headers', Array.isArray(record.headers) ? 2 : 1);
    }
}

/** A file must mean the same on every machine, so its times need a zone. */
function checkTimes(topic: string, records: readonly unknown[]): void {
  for (const [i, record] of records.entries()) {
    try {
      if (isPlainObject(record) && typeof record['timestamp'] === 'string') checkedTime(record['timestamp']);
    } catch (cause) {
      throw new Error(`${placeInList(topic, records, i + 1)}: ${(cause as Error).message}`, { cause });
    }
  }
}
