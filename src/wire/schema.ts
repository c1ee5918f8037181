/**
 * The schema language: every Kafka message is one value built from these functions.
 *
 * A field has a kind (its form on the wire), the versions that carry it, and a default for the others. The TypeScript
 * types follow from the same value: `Infer` is what a decoder returns (every field present), `Input` is what an encoder
 * takes (fields that some version lacks, or that have a default, are optional).
 */
import { ZERO_UUID } from '../base/index.ts';
import type { Chunk } from './later-bytes.ts';

export type ScalarKind =
  | 'bool'
  | 'int8'
  | 'int16'
  | 'uint16'
  | 'int32'
  | 'uint32'
  | 'int64'
  | 'bigint64'
  | 'float64'
  | 'string'
  | 'uuid'
  | 'bytes'
  | 'records';

export interface FieldSpec {
  readonly kind: ScalarKind | 'array' | 'struct';
  readonly since: number;
  readonly until: number;
  readonly nullableSince: number;
  readonly tag: number | undefined;
  readonly ignorable: boolean;
  /** False for the one field that keeps its old length prefix in flexible versions. */
  readonly compactable: boolean;
  /** The field's default; `undefined` means empty for an array and all defaults for a struct. */
  readonly default: unknown;
  readonly element: Field | undefined;
  readonly shape: Shape | undefined;
}

/** Whether the input of an encoder must have the field. */
type Need = 'required' | 'optional';

/** `Out` is the decoded type, `In` the type to encode. Fields are immutable: each method returns a new one. */
export class Field<Out = unknown, In = unknown, N extends Need = Need> {
  declare readonly out: Out;
  declare readonly in: In;
  declare readonly need: N;
  readonly spec: FieldSpec;

  constructor(spec: FieldSpec) {
    this.spec = spec;
  }

  /** First version that carries the field. */
  since(version: number): Field<Out, In, 'optional'> {
    return new Field({ ...this.spec, since: version });
  }

  /** Last version that carries the field. */
  until(version: number): Field<Out, In, 'optional'> {
    return new Field({ ...this.spec, until: version });
  }

  /** May be null in versions from `since` on. Does not change the default. */
  nullable(since = 0): Field<Out | null, In | null, N> {
    return new Field({ ...this.spec, nullableSince: since });
  }

  /** The value of the field if a version lacks it or the input omits it. */
  default(value: Out & (string | number | bigint | boolean | null)): Field<Out, In, 'optional'> {
    return new Field({ ...this.spec, default: value });
  }

  /** A tagged field: written in flexible versions only, and only if it differs from its default. */
  tagged(tag: number): Field<Out, In, 'optional'> {
    return new Field({ ...this.spec, tag });
  }

  /** Dropped without an error in versions that cannot carry it. */
  ignorable(): Field<Out, In, N> {
    return new Field({ ...this.spec, ignorable: true });
  }

  /**
   * Keeps the two-byte length in flexible versions. Only the client id in the request header does, so that every broker
   * can read it.
   */
  neverCompact(): Field<Out, In, N> {
    return new Field({ ...this.spec, compactable: false });
  }
}

export type Shape = { readonly [name: string]: Field };

type Simplify<T> = { [K in keyof T]: T[K] } & {};
type OptionalKeys<S extends Shape> = { [K in keyof S]: 'optional' extends S[K]['need'] ? K : never }[keyof S];

/** The decoded type of a struct with this shape. */
type Decoded<S extends Shape> = Simplify<{ -readonly [K in keyof S]: S[K]['out'] }>;

/** The type of the input from which a struct with this shape is encoded. */
type Encodable<S extends Shape> = Simplify<
  { readonly [K in Exclude<keyof S, OptionalKeys<S>>]: S[K]['in'] } & {
    readonly [K in OptionalKeys<S>]?: S[K]['in'] | undefined;
  }
>;

const everyVersion = {
  since: 0,
  until: Infinity,
  nullableSince: Infinity,
  tag: undefined,
  ignorable: false,
  compactable: true,
  element: undefined,
  shape: undefined,
} as const;

const scalar = <T>(kind: ScalarKind, fallback: T | null): (() => Field<T, T, 'required'>) => {
  const field = new Field<T, T, 'required'>({ ...everyVersion, kind, default: fallback });
  return () => field;
};

export const bool = scalar<boolean>('bool', false);
export const int8 = scalar<number>('int8', 0);
export const int16 = scalar<number>('int16', 0);
export const uint16 = scalar<number>('uint16', 0);
export const int32 = scalar<number>('int32', 0);
export const uint32 = scalar<number>('uint32', 0);
/** Offsets, timestamps, ids. Exact up to 2^53, and for Long.MAX_VALUE. */
export const int64 = scalar<number>('int64', 0);
/** All 64 bits, for the rare field that needs them. */
export const bigint64 = scalar<bigint>('bigint64', 0n);
export const float64 = scalar<number>('float64', 0);
/** At most 32,767 bytes of UTF-8. Malformed UTF-8 decodes to replacement characters, as in Kafka. */
export const string = scalar<string>('string', '');
/** Sixteen bytes, as 22 characters of base64url, Kafka's text form. */
export const uuid = scalar<string>('uuid', ZERO_UUID);
/** Decodes to a view of the frame: copy it to keep it after the request. */
export const bytes = scalar<Buffer>('bytes', Buffer.alloc(0));
/**
 * Record batches, which are not decoded. Reading returns a view of the frame; writing passes them by reference, or
 * streams them. Has no default.
 */
export const records = (): Field<Buffer, Chunk, 'required'> => recordsField;
const recordsField = new Field<Buffer, Chunk, 'required'>({ ...everyVersion, kind: 'records', default: null });

export function struct<S extends Shape>(shape: S): Field<Decoded<S>, Encodable<S>, 'required'> {
  return new Field({ ...everyVersion, kind: 'struct', shape, default: undefined });
}

export function array<Out, In>(element: Field<Out, In>): Field<Out[], readonly In[], 'required'>;
export function array<S extends Shape>(element: S): Field<Decoded<S>[], readonly Encodable<S>[], 'required'>;
export function array(element: Shape | Field): Field<unknown[], readonly unknown[], 'required'> {
  const item = element instanceof Field ? element : struct(element);
  return new Field({ ...everyVersion, kind: 'array', element: item, default: undefined });
}

export interface Message<S extends Shape = Shape, N extends string = string> {
  readonly name: N;
  /** The API or record type; -1 for messages that have none, such as headers. */
  readonly apiKey: number;
  readonly versions: readonly [lowest: number, highest: number];
  /** First version with compact lengths and tagged fields; Infinity if there is none. */
  readonly flexibleSince: number;
  readonly shape: S;
}

/** The request and the response of an API. Both have the same api key and versions. */
export interface MessagePair<Q extends Message = Message, P extends Message = Message> {
  readonly request: Q;
  readonly response: P;
}

type MessageFacts = Pick<Message, 'versions'> & Partial<Pick<Message, 'apiKey' | 'flexibleSince'>>;

/** A class, because a start creates hundreds of messages, and V8 is slow to create object literals with getters. */
class LazyMessage<S extends Shape, N extends string> implements Message<S, N> {
  readonly name: N;
  readonly apiKey: number;
  readonly versions: Message['versions'];
  readonly flexibleSince: number;
  readonly #build: () => S;
  #shape: S | undefined;

  constructor(name: N, { apiKey = -1, versions, flexibleSince = Infinity }: MessageFacts, build: () => S) {
    this.name = name;
    this.apiKey = apiKey;
    this.versions = versions;
    this.flexibleSince = flexibleSince;
    this.#build = build;
  }

  get shape(): S {
    return (this.#shape ??= this.#build());
  }
}

/** Calls `shape` on first use, so that a start builds only the messages that it needs. */
export function message<S extends Shape, const N extends string>(
  name: N,
  facts: MessageFacts,
  shape: () => S,
): Message<S, N> {
  return new LazyMessage(name, facts, shape);
}

/** The decoded form of a message in any version: every field present, absent ones at their defaults. */
export type Infer<M extends Message> = Decoded<M['shape']>;
/** The input to encode a message from. */
export type Input<M extends Message> = Encodable<M['shape']>;
