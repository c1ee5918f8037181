/** JSON Schemas with their TypeScript types. The same schemas validate requests and make up the OpenAPI description. */

declare const described: unique symbol;

export interface Schema<T = unknown> {
  readonly [described]?: T;
  /** The name among the components of the OpenAPI description. */
  readonly title?: string;
  readonly description?: string;
  readonly type?: 'string' | 'integer' | 'number' | 'boolean' | 'null' | 'array' | 'object';
  readonly format?: string;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly items?: Schema;
  readonly properties?: Properties;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | false;
  readonly anyOf?: readonly Schema[];
}

export type Properties = Readonly<Record<string, Schema>>;
export type TypeOf<S> = S extends Schema<infer T> ? T : never;
export type ObjectOf<Needed, Optional = unknown> = { readonly [K in keyof Needed]: TypeOf<Needed[K]> } & {
  readonly [K in keyof Optional]?: TypeOf<Optional[K]>;
};

export const text: Schema<string> = { type: 'string' };
export const base64: Schema<string> = { type: 'string', format: 'byte' };
export const integer: Schema<number> = { type: 'integer', format: 'int64' };
export const whole: Schema<number> = { ...integer, minimum: 0 };
export const number: Schema<number> = { type: 'number' };
export const boolean: Schema<boolean> = { type: 'boolean' };

export const about = <T>(description: string, schema: Schema<T>): Schema<T> => ({ ...schema, description });
export const named = <T>(title: string, schema: Schema<T>): Schema<T> => ({ ...schema, title });
export const anyJson = <T = unknown>(description: string): Schema<T> => ({ description });
export const oneOf = <const T extends string>(...values: T[]): Schema<T> => ({ type: 'string', enum: values });
export const only = <const T extends boolean>(value: T): Schema<T> => ({ type: 'boolean', enum: [value] });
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
export const closed = <T>(schema: Schema<T>): Schema<T> => ({ ...schema, additionalProperties: false });

/** The alternatives of a schema, or the schema itself. */
export const formsOf = (schema: Schema): readonly Schema[] => schema.anyOf?.flatMap(formsOf) ?? [schema];

export const duration = named(
  'Duration',
  about('Milliseconds, or text such as `10 s` or `7 days`', either(text, number)),
);
