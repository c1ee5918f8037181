/** JSON Schemas with their TypeScript types. The same schemas check input, and are published for editors and in OpenAPI. */

declare const described: unique symbol;

export interface Schema<T = unknown> {
  readonly [described]?: T;
  /** The name among the components of the OpenAPI description. */
  readonly title?: string;
  readonly description?: string;
  readonly type?: 'string' | 'integer' | 'number' | 'boolean' | 'null' | 'array' | 'object';
  readonly format?: string;
  readonly enum?: readonly unknown[];
  readonly examples?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly items?: Schema;
  readonly properties?: Properties;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | false;
  /** Further names that an object without additional properties may have, with any value. */
  readonly patternProperties?: Properties;
  readonly anyOf?: readonly Schema[];
  /** Names an object in messages, instead of its path. Functions are not published. */
  readonly noun?: (value: Readonly<Record<string, unknown>>) => string;
  /** What to write instead of an unknown property, if that is more than a similar name. */
  readonly adviceOn?: (name: string) => string | undefined;
}

export type Properties = Readonly<Record<string, Schema>>;
export type TypeOf<S> = S extends Schema<infer T> ? T : never;
export type ObjectOf<Needed, Optional = unknown> = { readonly [K in keyof Needed]: TypeOf<Needed[K]> } & {
  readonly [K in keyof Optional]?: TypeOf<Optional[K]>;
};

/** Ties a schema to a published type: the compiler refuses a property that only one of them has. */
export type PropertiesOf<T> = Readonly<Record<keyof T, Schema>>;

export const text: Schema<string> = { type: 'string' };
export const base64: Schema<string> = { type: 'string', format: 'byte' };
export const integer: Schema<number> = { type: 'integer', format: 'int64' };
export const whole: Schema<number> = { ...integer, minimum: 0 };
export const positive: Schema<number> = { ...integer, minimum: 1 };
export const number: Schema<number> = { type: 'number' };
export const boolean: Schema<boolean> = { type: 'boolean' };

export const about = <T>(description: string, schema: Schema<T>): Schema<T> => ({ ...schema, description });
export const named = <T>(title: string, schema: Schema<T>): Schema<T> => ({ ...schema, title });
export const anyJson = <T = unknown>(description: string): Schema<T> => ({ description });
export const oneOf = <const T extends string>(...values: T[]): Schema<T> => ({ type: 'string', enum: values });
export const only = <const T extends boolean>(value: T): Schema<T> => ({ type: 'boolean', enum: [value] });
export const between = (minimum: number, maximum: number): Schema<number> => ({ ...integer, minimum, maximum });
export const listOf = <T>(items: Schema<T>): Schema<readonly T[]> => ({ type: 'array', items });
export const either = <S extends Schema[]>(...anyOf: S): Schema<TypeOf<S[number]>> => ({ anyOf });
export const orNull = <T>(schema: Schema<T>): Schema<T | null> => ({ anyOf: [schema, { type: 'null' }] });
export const mapOf = <T>(values: Schema<T>): Schema<Readonly<Record<string, T>>> => ({
  type: 'object',
  additionalProperties: values,
});

export function object<Needed extends Properties, Optional = unknown>(
  needed: Needed,
  optional?: Optional & Properties,
): Schema<ObjectOf<Needed, Optional>> {
  const required = Object.keys(needed);
  return { type: 'object', properties: { ...needed, ...optional }, ...(required.length > 0 && { required }) };
}

/** An object without other properties. */
export const closed = <T>(schema: Schema<T>, noun?: string): Schema<T> => ({
  ...schema,
  additionalProperties: false,
  ...(noun !== undefined && { noun: () => noun }),
});

/** The alternatives of a schema, or the schema itself. */
export const formsOf = (schema: Schema): readonly Schema[] => schema.anyOf?.flatMap(formsOf) ?? [schema];

export const duration = named(
  'Duration',
  about('Milliseconds, or text such as `10 s` or `7 days`', either(text, number)),
);
