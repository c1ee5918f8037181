/**
 * Builds the types of avsc, which read and write the binary encoding. avsc refuses names that older registries hold, such as
 * `my-db.orders`, so it gets numbers for types, fields and symbols. Their names are in the definitions.
 */
import avsc, { type ForSchemaOptions, type Schema, type Type } from 'avsc';
import { counted } from '../../../base/index.ts';
import type { SchemaSource } from '../codec.ts';
import { parseExactJson } from '../exact-json.ts';
import { markedText } from '../scalars.ts';
import { inField, setField } from './objects.ts';

/** The JSON of a type that is not a union. */
export interface Definition {
  readonly type: unknown;
  /** Of a record, enum or fixed; with its namespace. */
  readonly name?: string | undefined;
  readonly logicalType?: string;
  readonly precision?: number;
  readonly scale?: number;
  readonly size?: number;
  readonly symbols?: readonly string[];
  readonly items?: unknown;
  readonly values?: unknown;
  readonly fields?: readonly { readonly name: string; readonly type: unknown; readonly default?: unknown }[];
}

/** The name of a field or a symbol in the values of avsc. */
export const nameAt = (index: number): string => `_${index}`;

const definitions = new WeakMap<Type, Definition>();

const UNION: Definition = { type: 'union' };

export const definitionOf = (type: Type): Definition => definitions.get(type) ?? UNION;

/** Elements such as null take no bytes, so a record may have this many more elements than bytes. */
const MAX_EMPTY_ELEMENTS = 10_000;
export const maxElementsIn = (bytes: number): number => bytes + MAX_EMPTY_ELEMENTS;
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

/** Decoding text takes most of the time of a record, and a check accepts any bytes as text. */
let skipsText = false;

export function readBinary(type: Type, payload: Buffer, isCheck = false): unknown {
  skipsText = isCheck;
  elementsLeft = maxElementsIn(payload.length);
  return type.fromBuffer(payload);
}

const scratch = Buffer.allocUnsafeSlow(64 * 1024);

/** The result is valid until the next call. `toBuffer` takes memory from the system for each value. */
export function writeBinary(type: Type, value: unknown): Uint8Array {
  const end = type.encode(value, scratch, 0);
  return end < 0 ? type.toBuffer(value) : scratch.subarray(0, end);
}

/** Like `readBinary`, but the error names the field. */
export function checkBinary(type: Type, payload: Buffer): void {
  try {
    readBinary(type, payload, true);
  } catch (error) {
    elementsLeft = maxElementsIn(payload.length);
    const left = payload.length - skip(type, payload, 0);
    throw left > 0 ? new Error(`${counted(left, 'byte')} after the last field`) : error;
  }
}

/** Returns the position after a value. */
function skip(type: Type, payload: Buffer, start: number): number {
  const { fields = [] } = definitionOf(type);
  if (type instanceof avsc.types.RecordType)
    return type.fields.reduce(
      (at, field, i) => inField(fields[i]?.name ?? i, () => skip(field.type, payload, at)),
      start,
    );
  const { offset } = type.decode(payload, start);
  if (offset < 0) throw new Error('the bytes end too early');
  return offset;
}

const BIGINT = avsc.types.LongType.__with({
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

/** The cursor of avsc. */
interface Tap {
  pos: number;
  readBytes(): Buffer;
  /** Undefined after the end of the bytes. */
  readString(): string | undefined;
  skipString(): void;
  readLong(): number;
  writeLong(long: number): void;
}

/** A varint of up to 7 bytes has 49 bits, which a number holds. */
const MAX_SHORT_BYTES = 7;
export const isShortLong = (value: unknown): value is number =>
  Number.isInteger(value) && Math.abs(value as number) < 2 ** 48;

/** A number where that is exact, because the conversion of bigints is slow; otherwise a bigint. */
class Long extends avsc.types.LongType {
  _read(tap: Tap): unknown {
    const start = tap.pos;
    const long = tap.readLong();
    if (tap.pos - start <= MAX_SHORT_BYTES) return long;
    tap.pos = start;
    return (BIGINT as Long)._read(tap);
  }

  _write(tap: Tap, long: unknown): void {
    if (typeof long === 'number') tap.writeLong(long);
    else (BIGINT as Long)._write(tap, long);
  }
}

function readText(tap: Tap): string {
  if (skipsText) {
    tap.skipString();
    return '';
  }
  const start = tap.pos;
  const text = tap.readString() ?? '';
  if (!text.includes('\ufffd')) return text;
  tap.pos = start;
  return markedText(text, tap.readBytes());
}

class Text extends avsc.types.StringType {
  _read(tap: Tap): string {
    return readText(tap);
  }
}

/** The map of avsc loses the key `__proto__`. */
class WholeMap extends avsc.types.MapType {
  _read(tap: Tap): object {
    const map = {};
    for (let count; (count = tap.readLong());) {
      // A negative count is followed by the size of its block.
      if (count < 0) tap.readLong();
      for (let left = Math.abs(count); left > 0; left--)
        setField(map, readText(tap), (this.valuesType as Long)._read(tap));
    }
    return map;
  }
}

const PRIMITIVE = /^(null|boolean|int|long|float|double|bytes|string)$/;
const NAMED = /^(record|error|enum|fixed)$/;

const qualified = (name: string, namespace: string): string =>
  name.includes('.') || namespace === '' ? name.replace(/^\./, '') : `${namespace}.${name}`;

export function avroTypeOf({ text, references }: SchemaSource): Type {
  const registry: Record<string, Type> = {};
  /** The key in `registry` for each full name. */
  const keys = new Map<string, string>();
  const primitives = new Map<string, Type>();
  // The type of a field is a function, because a record that contains itself must be registered first.
  const typeHook = (schema: unknown): Type | undefined =>
    typeof schema === 'function' ? (schema as () => Type)() : undefined;
  const options: Partial<ForSchemaOptions> = { wrapUnions: true, omitRecordMethods: true, registry, typeHook };
  const create = (schema: unknown): Type => avsc.Type.forSchema(schema as Schema, options);
  const known = (name: string): Type | undefined => registry[keys.get(name) ?? ''];

  const build = (definition: Definition, namespace: string): Type => {
    const { type, name, size, symbols, items, values, fields = [] } = definition;
    if (type === 'long') return new Long();
    if (type === 'string') return new Text();
    if (type === 'array') return create({ type, items: new Element(typeOf(items, namespace)) });
    if (type === 'map') return new WholeMap({ type, values: new Element(typeOf(values, namespace)) }, options);
    if (name === undefined) return create({ type });
    const key = `${name.replace(/\W|^\d/g, '_')}_${keys.size}`;
    keys.set(name, key);
    const inner = name.slice(0, Math.max(0, name.lastIndexOf('.')));
    return create({
      type,
      name: key,
      size,
      // avsc needs at least one symbol. It gets no defaults, because it refuses some that registries accept.
      symbols: Array.from({ length: symbols?.length || 1 }, (_, at) => nameAt(at)),
      fields: fields.map((field, at) => ({ name: nameAt(at), type: () => typeOf(field.type, inner) })),
    });
  };

  const named = (name: string, namespace: string): Type => {
    if (PRIMITIVE.test(name) && !primitives.has(name)) primitives.set(name, typeOf({ type: name }, namespace));
    const type = primitives.get(name) ?? known(qualified(name, namespace)) ?? known(name);
    if (type === undefined) throw new Error(`undefined type name: ${name}`);
    return type;
  };

  function typeOf(schema: unknown, outer: string): Type {
    if (typeof schema === 'string') return named(schema, outer);
    if (Array.isArray(schema) && schema.length === 0) return typeOf({ type: 'enum', name: '[]', symbols: [] }, outer);
    if (Array.isArray(schema)) return create(schema.map((branch) => typeOf(branch, outer)));
    const given = schema as Definition & { readonly namespace?: string | null };
    const { type: kind, namespace } = given;
    if (typeof kind !== 'string' || !(PRIMITIVE.test(kind) || NAMED.test(kind) || kind === 'array' || kind === 'map'))
      return typeOf(kind, outer);
    const name = NAMED.test(kind) ? qualified(given.name ?? '', namespace ?? outer) : undefined;
    // Two references can contain the same type.
    const repeated = name === undefined ? undefined : known(name);
    if (repeated !== undefined) return repeated;
    const definition = { ...given, type: kind === 'error' ? 'record' : kind, name };
    const type = build(definition, outer);
    definitions.set(type, definition);
    return type;
  }

  for (const referenced of references.values()) typeOf(parseExactJson(referenced), '');
  return typeOf(parseExactJson(text), '');
}
