/** Reads contents files, and checks the form of contents. */
import { dirname, resolve } from 'node:path';
import { diskFileSystem, type FileError } from '../../../base/index.ts';
import { checkedTime, isPlainObject } from '../../../services/serde/index.ts';
import type { Contents, RecordFile } from '../api/index.ts';
import { checkProperties, checkType, checkValues, type PropertyTypes } from '../input/checks.ts';
import { MAX_JSON_BYTES, readJson, readText } from '../input/saved-json.ts';

export const contentsProperties: PropertyTypes<keyof Contents> = {
  topics: ['array'],
  records: ['object'],
  users: ['object'],
  groups: ['object'],
  schemas: ['object'],
  acls: ['array'],
};

/** Editors find the JSON Schema of a file by `$schema`. */
export const FILE_PROPERTIES: PropertyTypes = { ...contentsProperties, $schema: ['string'] };

export const RECORD_FILE_PROPERTIES: PropertyTypes<keyof RecordFile> = {
  file: ['string'],
  schema: ['boolean', 'string', 'number', 'object'],
  keySchema: ['boolean', 'string', 'number', 'object'],
};

/** The parser of YAML needs about a second for each MiB. */
const MAX_YAML_BYTES = 8 * 1024 * 1024;

export const isRecordFile = (records: readonly unknown[] | RecordFile): records is RecordFile =>
  !Array.isArray(records);

/** The contents for a broker cannot be read or created. */
export class ContentsError extends Error {
  override name = 'ContentsError';
}

export function checkContents({ topics = [], records = {}, users = {}, groups = {}, schemas = {} }: Contents): void {
  checkValues('topics', topics, ['string', 'object']);
  checkValues('records', records, ['array', 'object']);
  for (const [topic, each] of Object.entries(records).filter(([, given]) => isRecordFile(given))) {
    checkProperties(`records.${topic}`, each, RECORD_FILE_PROPERTIES);
    checkType(`records.${topic}.file`, (each as RecordFile).file, ['string']);
  }
  checkValues('users', users, ['string']);
  checkValues('groups', groups, ['object']);
  checkValues('schemas', schemas, ['object', 'array']);
  if (Object.hasOwn(users, '')) throw new Error('a user has an empty name');
}

export function readFile(path: string): Buffer {
  try {
    if ((diskFileSystem.info(path)?.size ?? 0) <= MAX_JSON_BYTES) return diskFileSystem.readFile(path);
  } catch (cause) {
    throw new Error(`${path} cannot be read: ${(cause as FileError).code}`, { cause });
  }
  throw new Error(`${path} has more than ${MAX_JSON_BYTES} bytes; divide it into several files`);
}

async function readJsonOrYaml(path: string): Promise<unknown> {
  const bytes = readFile(path);
  if (!/\.ya?ml$/i.test(path)) return readJson(path, bytes);
  if (bytes.length > MAX_YAML_BYTES)
    throw new Error(`${path} has more than ${MAX_YAML_BYTES} bytes; move its records into a file of records`);
  return (await import('./yaml-text.ts')).parseYaml(path, readText(path, bytes));
}

export const readAllContents = (sources: readonly (string | Contents)[]): Promise<Contents[]> =>
  Promise.all(sources.map(async (source) => (typeof source === 'string' ? readContents(source) : source)));

/** Reads a JSON or YAML file. Rejects with ContentsError, which has the path and the reason. */
export async function readContents(path: string): Promise<Contents> {
  let place = '';
  try {
    const contents = (await readJsonOrYaml(path)) as Contents;
    checkProperties(path, contents, FILE_PROPERTIES);
    place = `${path}: `;
    checkContents(contents);
    const { records = {}, schemas = {} } = contents;
    for (const [topic, given] of Object.entries(records)) if (!isRecordFile(given)) checkTimes(topic, given);
    for (const part of [...Object.values<unknown>(schemas).flat(), ...Object.values(records)])
      if (isPlainObject(part) && typeof part['file'] === 'string')
        Object.assign(part, { file: resolve(dirname(path), part['file']) });
    return contents;
  } catch (cause) {
    throw new ContentsError(place + (cause as Error).message, { cause });
  }
}

/** A file must mean the same on every machine, so its times need a zone. */
function checkTimes(topic: string, records: readonly unknown[]): void {
  for (const [i, record] of records.entries()) {
    try {
      if (isPlainObject(record) && typeof record['timestamp'] === 'string') checkedTime(record['timestamp']);
    } catch (cause) {
      throw new Error(`${(cause as Error).message} (record ${i + 1} for ${topic})`, { cause });
    }
  }
}
