/** Builds the types of avsc, which read and write the binary encoding. */
import avsc, { type ForSchemaOptions, type Schema, type Type } from 'avsc';
import { counted } from '../../../base/index.ts';
import type { SchemaSource } from '../codec.ts';
import { isPlainObject, parseExactJson } from '../exact-json.ts';
import { inField } from './objects.ts';

/** The JSON of a type that is not a union. */
export interface Definition {
  readonly type: unknown;
  readonly logicalType?: string;
  readonly precision?: number;
  readonly scale?: number;
  readonly size?: number;
  readonly symbols?: readonly string[];
  readonly items?: unknown;
  readonly values?: unknown;
  readonly fields?: readonly { readonly name: string; readonly type: unknown; readonly default?: unknown }[];
}

const definitions = new WeakMap<Type, Definition>();

export const definitionOf = (type: Type): Definition => definitions.get(type) ?? { type: 'union' };

/** Elements such as null take no bytes, so a record may have this many more elements than bytes. */
const MAX_EMPTY_ELEMENTS = 10_000;
let elementsLeft = 0;

/** An element of an array or map. avsc trusts their count, so a few damaged bytes would make it read billions. */
class Element extends avsc.types.LogicalType {
  protected override _fromValue(value: unknown): unknown {
    if (--elementsLeft < 0) throw new Error('an array or map has more elements than the record has bytes');
    return value;
  }

  protected override _toValue(value: unknown): unknown {
    return value;
  }
}

export function elementTypeOf(collection: Type): Type {
  const { itemsType, valuesType } = collection as { readonly itemsType?: Element; readonly valuesType?: Element };
  return ((itemsType ?? valuesType) as Element).underlyingType;
}

export function readBinary(type: Type, payload: Buffer): unknown {
  elementsLeft = payload.length + MAX_EMPTY_ELEMENTS;
  return type.fromBuffer(payload);
}

/** Like `readBinary`, but the error names the field. */
export function checkBinary(type: Type, payload: Buffer): void {
  try {
    readBinary(type, payload);
  } catch (error) {
    elementsLeft = payload.length + MAX_EMPTY_ELEMENTS;
    const left = payload.length - skip(type, payload, 0);
    throw left > 0 ? new Error(`${counted(left, 'byte')} after the last field`) : error;
  }
}

/** Returns the position after a value. */
function skip(type: Type, payload: Buffer, start: number): number {
  if (type instanceof avsc.types.RecordType)
    return type.fields.reduce((at, field) => inField(field.name, () => skip(field.type, payload, at)), start);
  const { offset } = type.decode(payload, start);
  if (offset < 0) throw new Error('the bytes end too early');
  return offset;
}

const bigintType = (): Type =>
  avsc.types.LongType.__with({
    fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
    toBuffer: (long: bigint) => {
      const bytes = Buffer.allocUnsafe(8);
      bytes.writeBigInt64LE(long);
      return bytes;
    },
    fromJSON: BigInt,
    toJSON: Number,
    isValid: (long: unknown) => typeof long === 'bigint',
    compare: (one: bigint, other: bigint) => Math.sign(Number(one - other)),
  });

const KINDS = /^(null|boolean|int|float|double|bytes|string|record|error|enum|array|map|fixed)$/;

export function avroTypeOf({ text, references }: SchemaSource): Type {
  const adapted = new WeakSet();
  const typeOf = (schema: unknown): Type => avsc.Type.forSchema(schema as Schema, options);
  const build = (definition: Definition): Type => {
    const { type, items, values, fields } = definition;
    if (type === 'long') return bigintType();
    // avsc gets no defaults, because it refuses some that registries accept.
    const schema = {
      ...definition,
      fields: fields?.map((field) => ({ name: field.name, type: field.type })),
      ...(type === 'array' && { items: new Element(typeOf(items)) }),
      ...(type === 'map' && { values: new Element(typeOf(values)) }),
    };
    adapted.add(schema);
    return typeOf(schema);
  };
  const typeHook = (schema: unknown): Type | undefined => {
    if (!isPlainObject(schema) || adapted.has(schema)) return undefined;
    const { type: kind } = schema;
    if (typeof kind !== 'string' || (kind !== 'long' && !KINDS.test(kind))) return typeOf(kind);
    const definition = { ...schema, type: kind === 'error' ? 'record' : kind };
    const type = build(definition);
    definitions.set(type, definition);
    return type;
  };
  const options: Partial<ForSchemaOptions> = { wrapUnions: true, omitRecordMethods: true, typeHook };
  for (const referenced of new Set(references.values())) typeOf(parseExactJson(referenced));
  return typeOf(parseExactJson(text));
}
