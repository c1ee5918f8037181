/** Reads contents files, and checks the form of contents. */
import { dirname, resolve } from 'node:path';
import { diskFileSystem, type FileError } from '../../base/index.ts';
import { checkedTime, isPlainObject } from '../../services/serde/index.ts';
import type { Contents } from '../api/index.ts';
import { checkProperties, checkValues, type PropertyTypes } from '../input/checks.ts';
import { MAX_JSON_BYTES, readJson } from '../input/saved-json.ts';

export const contentsProperties: PropertyTypes<keyof Contents> = {
  topics: ['array'],
  records: ['object'],
  users: ['object'],
  groups: ['object'],
  schemas: ['object'],
  acls: ['array'],
};

/** The contents for a broker cannot be read or created. */
export class ContentsError extends Error {
  override name = 'ContentsError';
}

export function checkContents({ topics = [], records = {}, users = {}, groups = {}, schemas = {} }: Contents): void {
  checkValues('topics', topics, ['string', 'object']);
  checkValues('records', records, ['array']);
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

/** Reads a JSON file. Throws ContentsError with the path and the reason. */
export function readContents(path: string): Contents {
  let place = '';
  try {
    const contents = readJson(path, readFile(path)) as Contents;
    checkProperties(path, contents, contentsProperties);
    place = `${path}: `;
    checkContents(contents);
    for (const [topic, records] of Object.entries(contents.records ?? {})) checkTimes(topic, records);
    for (const schema of Object.values<unknown>(contents.schemas ?? {}).flat())
      if (isPlainObject(schema) && typeof schema['file'] === 'string')
        Object.assign(schema, { file: resolve(dirname(path), schema['file']) });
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
