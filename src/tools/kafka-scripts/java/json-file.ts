/** Reads the JSON files of the scripts. Like the originals, it converts no types and ignores unknown fields. */
import { decodeTextFile, messageOf } from '../../../base/index.ts';
import { partitionName, type TopicPartition } from '../../../client/index.ts';
import { fail } from '../failures.ts';
import type { Session } from '../session.ts';

/** A value in a file. Methods throw ScriptError, which names its place. */
export class JsonValue {
  readonly #value: unknown;
  readonly #place: string;

  constructor(value: unknown, place: string) {
    this.#value = value;
    this.#place = place;
  }

  optional(name: string): JsonValue | undefined {
    const value = this.#value;
    if (typeof value !== 'object' || value === null || Array.isArray(value)) this.#expected('an object');
    if (!Object.hasOwn(value, name)) return undefined;
    return new JsonValue((value as Record<string, unknown>)[name], `${this.#place}, ${name}`);
  }

  field(name: string): JsonValue {
    return this.optional(name) ?? this.#expected(`the field ${name}`);
  }

  items(): JsonValue[] {
    if (!Array.isArray(this.#value)) this.#expected('a list');
    return this.#value.map((item, index) => new JsonValue(item, `${this.#place}[${index}]`));
  }

  text(): string {
    return typeof this.#value === 'string' ? this.#value : this.#expected('a string');
  }

  integer(bits: 32 | 64 = 32): number {
    const value = this.#value;
    const limit = bits === 32 ? 2 ** 31 : Number.MAX_SAFE_INTEGER;
    if (typeof value === 'number' && Number.isInteger(value) && value >= -limit && value < limit) return value;
    this.#expected(`a whole number below ${limit}`);
  }

  partition(): TopicPartition {
    return { topic: this.field('topic').text(), partition: this.field('partition').integer() };
  }

  #expected(what: string): never {
    fail(`${this.#place}: expected ${what}`);
  }
}

export function readJson({ fs }: Session, path: string): JsonValue {
  const text = decodeTextFile(fs.readFile(path), path);
  try {
    return new JsonValue(JSON.parse(text), path);
  } catch (error) {
    fail(`${path} is not valid JSON: ${messageOf(error)}`);
  }
}

/** For a file with the optional field `version`. */
export function readVersionedJson(session: Session, path: string): JsonValue {
  const json = readJson(session, path);
  const version = json.optional('version')?.integer() ?? 1;
  return version === 1 ? json : fail(`Not supported version field value ${version}`);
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
