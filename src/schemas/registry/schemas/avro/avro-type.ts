/** Avro schemas as a graph. All uses of a named type share one object, and a type can contain itself. */
import type { Json } from '../../../schema-json/index.ts';

export const PRIMITIVES = ['string', 'bytes', 'int', 'long', 'float', 'double', 'boolean', 'null'] as const;
export type PrimitiveName = (typeof PRIMITIVES)[number];

/** Attributes that Avro does not define, and the logical type, in the order of the text. */
export type Attributes = ReadonlyMap<string, Json>;

export interface Name {
  readonly simple: string;
  readonly namespace: string | undefined;
  readonly full: string;
}

export interface Primitive {
  readonly kind: PrimitiveName;
  readonly attributes: Attributes;
}

export interface ArrayType {
  readonly kind: 'array';
  readonly items: AvroType;
  readonly attributes: Attributes;
}

export interface MapType {
  readonly kind: 'map';
  readonly values: AvroType;
  readonly attributes: Attributes;
}

export interface Union {
  readonly kind: 'union';
  readonly branches: readonly AvroType[];
}

interface Named {
  readonly name: Name;
  readonly doc: string | undefined;
  readonly aliases: readonly Name[];
  readonly attributes: Attributes;
}

export interface Enum extends Named {
  readonly kind: 'enum';
  readonly symbols: readonly string[];
  readonly default: string | undefined;
}

export interface Fixed extends Named {
  readonly kind: 'fixed';
  readonly size: number;
}

export interface Field {
  readonly name: string;
  readonly type: AvroType;
  readonly doc: string | undefined;
  readonly default: Json | undefined;
  readonly order: 'ascending' | 'descending' | 'ignore';
  readonly aliases: readonly string[];
  readonly attributes: Attributes;
}

export interface RecordType extends Named {
  readonly kind: 'record';
  readonly isError: boolean;
  readonly fields: readonly Field[];
}

export type NamedType = Enum | Fixed | RecordType;
export type Resolved = Primitive | ArrayType | MapType | Union | NamedType;

/** A type used by name before its definition is complete, as in a record that contains itself. */
export interface Reference {
  readonly kind: 'reference';
  readonly full: string;
  /** Set when the whole schema is parsed. */
  target: NamedType | undefined;
}

export type AvroType = Resolved | Reference;

export const isNamed = (type: Resolved): type is NamedType =>
  type.kind === 'record' || type.kind === 'enum' || type.kind === 'fixed';

export function resolve(type: AvroType): Resolved {
  if (type.kind !== 'reference') return type;
  if (type.target === undefined) throw new Error(`${type.full} is not resolved`);
  return type.target;
}

/** The name by which the branches of a union differ. */
export function fullNameOf(type: Resolved): string {
  return isNamed(type) ? type.name.full : type.kind;
}

export function nameOf(name: string, namespace: string | undefined): Name {
  const dot = name.lastIndexOf('.');
  const simple = name.slice(dot + 1);
  const space = (dot < 0 ? namespace : name.slice(0, dot)) || undefined;
  return { simple, namespace: space, full: space === undefined ? simple : `${space}.${simple}` };
}
