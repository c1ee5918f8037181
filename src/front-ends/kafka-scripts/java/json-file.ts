/** Reads the JSON files of the scripts. Like the originals, it converts no types and ignores unknown fields. */
import { decodeTextFile, messageOf } from '../../../base/index.ts';
import { partitionName, type TopicPartition } from '../../../client/index.ts';
import { between, check, object, text, type Schema } from '../../../input/index.ts';
import { fail } from '../failures.ts';
import type { Session } from '../session.ts';

export const int32 = between(-(2 ** 31), 2 ** 31 - 1);
export const int64 = between(-Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER - 1);
/** The fields that name a partition. */
export const PARTITION = { topic: text, partition: int32 };

/** Throws ScriptError, which names the place of a mistake. */
export const readJson = <T>(session: Session, path: string, schema: Schema<T>): T =>
  checked(schema, parse(session, path), path);

/** For a file with the optional field `version`. */
export function readVersionedJson<T>(session: Session, path: string, schema: Schema<T>): T {
  const json = parse(session, path);
  const { version = 1 } = checked(object({}, { version: int32 }), json, path);
  return version === 1 ? checked(schema, json, path) : fail(`Not supported version field value ${version}`);
}

const checked = <T>(schema: Schema<T>, json: unknown, path: string): T =>
  check(schema, json, 'the content', { fail: (mistake) => fail(`${path}: ${mistake}`) });

function parse({ fs }: Session, path: string): unknown {
  const content = decodeTextFile(fs.readFile(path), path);
  try {
    return JSON.parse(content);
  } catch (error) {
    fail(`${path} is not valid JSON: ${messageOf(error)}`);
  }
}

/** Returns the items. Throws ScriptError if two have the same name. */
export function distinct<T>(items: readonly T[], nameOf: (item: T) => string | number, where: string): readonly T[] {
  const seen = new Set<string | number>();
  for (const name of items.map(nameOf)) {
    if (seen.has(name)) fail(`${where} contains ${name} more than once`);
    seen.add(name);
  }
  return items;
}

export const distinctPartitions = <T extends TopicPartition>(items: readonly T[], where: string): readonly T[] =>
  distinct(items, partitionName, where);
