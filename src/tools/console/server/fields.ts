import * as v from 'valibot';
import { isPlainObject } from '../../../services/serde/index.ts';
import { Refusal } from './refusal.ts';

/** Strings of the protocol have a length of 16 bits. */
const MAX_NAME_BYTES = 32_767;
export const INT32_MAX = 2 ** 31 - 1;

// The message of each schema completes the sentence "NAME must be".
const CONTENT = v.string('text');
const TEXT = v.pipe(CONTENT, v.maxBytes(MAX_NAME_BYTES, `at most ${MAX_NAME_BYTES} bytes long`));
const TOPIC_ID = v.message(v.pipe(v.string(), v.regex(/^[\w-]{22}$/)), 'the id of a topic');
const NUMBER = v.pipe(v.number('a number'), v.finite('a number'));
const OBJECT = v.custom<Readonly<Record<string, unknown>>>(isPlainObject, 'an object');
const LIST = v.array(v.unknown(), 'a list');

/** The input of a call. Each method throws a Refusal that names the field. */
export class Fields {
  readonly all: Readonly<Record<string, unknown>>;

  constructor(json: unknown, what = 'the body') {
    this.all = read(what, OBJECT, json);
  }

  has(name: string): boolean {
    return (this.all[name] ?? null) !== null;
  }

  isSet(name: string): boolean {
    return this.has(name) && read(name, v.boolean('true or false'), this.all[name]);
  }

  /** Text of any length. */
  content(name: string): string {
    return read(name, CONTENT, this.all[name]);
  }

  text(name: string): string {
    return read(name, TEXT, this.all[name]);
  }

  /** The id of the topic that the page has shown. */
  topicId(): string | undefined {
    return this.has('topicId') ? read('topicId', TOPIC_ID, this.all['topicId']) : undefined;
  }

  number(name: string): number {
    return read(name, NUMBER, this.all[name]);
  }

  whole(name: string, lowest = 0, highest = Number.MAX_SAFE_INTEGER): number {
    const whole = v.pipe(v.number(), v.integer(), v.minValue(lowest), v.maxValue(highest));
    return read(name, v.message(whole, `a whole number from ${lowest} to ${highest}`), this.all[name]);
  }

  optionalWhole(name: string, lowest?: number, highest?: number): number | undefined {
    return this.has(name) ? this.whole(name, lowest, highest) : undefined;
  }

  /** Ids of brokers or partitions: at least one, and each once. */
  ids(name: string): number[] {
    const id = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(INT32_MAX));
    const ids = v.pipe(
      v.array(id),
      v.nonEmpty(),
      v.check((all) => new Set(all).size === all.length),
    );
    return read(name, v.message(ids, 'a list of different whole numbers'), this.all[name]);
  }

  oneOf<const C extends string>(name: string, choices: readonly C[]): C {
    return read(name, v.picklist(choices, `one of ${choices.join(', ')}`), this.all[name]);
  }

  object(name: string): Fields {
    return new Fields(this.all[name], name);
  }

  /** An object whose properties `take` reads one by one. */
  map<T>(name: string, take: (fields: Fields, key: string) => T): Record<string, T> {
    const fields = this.object(name);
    return Object.fromEntries(Object.keys(fields.all).map((key) => [key, take(fields, key)]));
  }

  list(name: string): Fields[] {
    return read(name, LIST, this.all[name]).map((each) => new Fields(each, `each of ${name}`));
  }
}

function read<T>(name: string, schema: v.GenericSchema<unknown, T>, value: unknown): T {
  const result = v.safeParse(schema, value, { abortEarly: true });
  if (!result.success) throw new Refusal('invalid', `${name} must be ${result.issues[0].message}`);
  return result.output;
}
