/** The valibot schemas that several inputs share. Their metadata is for the JSON Schemas that are published. */
import * as v from 'valibot';
import { similarNames } from '../base/index.ts';
import { typeOf } from './mistakes.ts';

export type Schema<T = unknown> = v.GenericSchema<unknown, T>;
export type Properties = Readonly<Record<string, Schema>>;
export type ObjectOf<Needed, Optional = unknown> = { readonly [K in keyof Needed]: TypeOf<Needed[K]> } & {
  readonly [K in keyof Optional]?: TypeOf<Optional[K]>;
};
export type TypeOf<S> = S extends Schema<infer T> ? T : never;

/** Ties a schema to a published type: the compiler refuses a property that only one of them has. */
export type PropertiesOf<T> = Readonly<Record<keyof T, Schema>>;

export const text = v.string();
export const boolean = v.boolean();
export const number = v.pipe(v.number(), v.finite());
export const integer = v.pipe(v.number(), v.integer(), v.metadata({ format: 'int64' }));
/** Larger numbers are rounded. The limit is no `v.maxValue`, to keep it out of each number in OpenAPI. */
export const whole = v.pipe(
  integer,
  v.minValue(0),
  v.check((value) => value <= Number.MAX_SAFE_INTEGER, `at most ${Number.MAX_SAFE_INTEGER}`),
);
export const between = (min: number, max: number): Schema<number> =>
  v.pipe(integer, v.minValue(min, `from ${min} to ${max}`), v.maxValue(max, `from ${min} to ${max}`));

export const about = <T>(description: string, schema: Schema<T>): Schema<T> =>
  v.pipe(schema, v.description(description));
/** @param title the name among the components of the OpenAPI description */
export const named = <T>(title: string, schema: Schema<T>): Schema<T> => v.pipe(schema, v.title(title));
export const anyJson = <T = unknown>(description: string): Schema<T> => about(description, v.any());
export const listOf = <T>(items: Schema<T>): Schema<readonly T[]> => v.array(items);
/** Unlike `v.nullable`, it names null in a message. */
export const orNull = <T>(schema: Schema<T>): Schema<T | null> => v.union([schema, v.null()]);

export const duration = named(
  'Duration',
  about('Milliseconds, or text such as `10 s` or `7 days`', v.union([text, number])),
);

/** The objects of valibot would accept a list. */
export const anyObject = v.pipe(
  v.custom<Record<string, unknown>>((value) => typeOf(value) === 'object', 'of type object'),
  v.metadata({ type: 'object' }),
);

/** `v.record` would skip names such as `constructor`, which a topic can have. An undefined value counts as missing. */
export const mapOf = <T>(values: Schema<T>): Schema<Readonly<Record<string, T>>> =>
  v.pipe(
    anyObject,
    v.transform((input) => new Map(Object.entries(input))),
    v.map(text, v.optional(values)),
    v.transform((map) => Object.fromEntries(map) as Record<string, T>),
  );

export interface ObjectRules {
  /** Names the object in messages, instead of its path. */
  readonly noun?: string | ((value: Readonly<Record<string, unknown>>) => string) | undefined;
  /** What to write instead of an unknown property, if that is more than a similar name. */
  readonly adviceOn?: (name: string) => string | undefined;
  /** The further names that it may have. `unlike` is for objects of other libraries: any name that is not similar to a known one. */
  readonly allows?: RegExp | 'unlike';
}

/** An object that may have further properties. */
export function object<Needed extends Properties, Optional = unknown>(
  needed: Needed,
  optional?: Optional & Properties,
  noun?: ObjectRules['noun'],
): Schema<ObjectOf<Needed, Optional>> {
  const entries = Object.entries<Schema>(optional ?? {}).map(([name, each]) => [name, v.optional(each)] as const);
  const nounFor = ({ path }: v.LooseObjectIssue): string => nounOf(noun, path?.[0].input as Record<string, unknown>);
  const schema: Schema = v.pipe(anyObject, v.looseObject({ ...needed, ...Object.fromEntries(entries) }, nounFor));
  return schema as Schema<ObjectOf<Needed, Optional>>;
}

/** An object without further properties. Unlike `v.strictObject`, it reports all of them with advice, and overlooks undefined ones. */
export function closedObject<Needed extends Properties, Optional = unknown>(
  needed: Needed,
  optional?: Optional & Properties,
  { noun, adviceOn, allows }: ObjectRules = {},
): Schema<ObjectOf<Needed, Optional>> {
  const known = new Set(Object.keys({ ...needed, ...optional }));
  const similarTo = (name: string): string[] => [...known].filter((each) => isSimilar(name, each));
  const isAllowed = (name: string): boolean =>
    known.has(name) ||
    (allows === 'unlike' ? ![...known].some((each) => isClose(name, each)) : allows?.test(name) === true);
  return v.pipe(
    object(needed, optional, noun),
    v.rawCheck(({ dataset, addIssue }) => {
      const input = dataset.value as Record<string, unknown>;
      // It runs also after the check of the type has failed.
      for (const key of typeOf(input) === 'object' ? Object.keys(input) : []) {
        if (input[key] === undefined || isAllowed(key)) continue;
        const advice = adviceOn?.(key) ?? similarNames(key, similarTo(key), () => Infinity)[0];
        addIssue({
          expected: nounOf(noun, input),
          message: advice === undefined ? `, only ${[...known].join(', ')}` : `: write ${advice}`,
          path: [{ type: 'object', origin: 'key', input, key, value: input[key] }],
        });
      }
    }),
    v.metadata({
      additionalProperties: false,
      ...(allows instanceof RegExp && { patternProperties: { [allows.source]: {} } }),
    }),
  );
}

const nounOf = (noun: ObjectRules['noun'], value: Record<string, unknown>): string =>
  typeof noun === 'function' ? noun(value) : (noun ?? '');

/** Other libraries call `partitions` `numPartitions`. */
const isClose = (unknown: string, name: string): boolean =>
  (name.length > 5 && unknown.toLowerCase().endsWith(name.toLowerCase())) || similarNames(unknown, [name]).length > 0;

/** Two exchanged letters are too many edits for a short name, such as `prot` for `port`. */
const isSimilar = (unknown: string, name: string): boolean =>
  isClose(unknown.replace(/[_.-]/g, ''), name) || Array.from(unknown).sort().join() === Array.from(name).sort().join();
