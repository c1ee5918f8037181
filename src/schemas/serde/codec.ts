export type SchemaType = 'AVRO' | 'PROTOBUF' | 'JSON';

/** Judges by the name and the text of a file. */
export function schemaTypeOf(file: string, schema: string): SchemaType | undefined {
  if (/\.(avsc|avro)$/i.test(file)) return 'AVRO';
  if (/\.proto$/i.test(file) || /^[ \t]*(syntax|edition)\s*=/m.test(schema)) return 'PROTOBUF';
  if (/"\$schema"|"type"\s*:\s*"object"/.test(schema)) return 'JSON';
  return /"type"\s*:\s*"(record|enum|fixed)"/.test(schema) ? 'AVRO' : undefined;
}

/** A schema with the schemas that it refers to. */
export interface SchemaSource {
  readonly type: SchemaType;
  readonly text: string;
  /** Texts by the name of the reference. Each comes after the schemas that it refers to. */
  readonly references: ReadonlyMap<string, string>;
  /** Set for records in the plain binary encoding, without Confluent's additions. `message` is as for `encoder`. */
  readonly bare?: { readonly message: string | undefined };
}

/**
 * Converts a part of a value to the form that decoding returns, such as the decimal `1.5` to `'1.50'`. Fields can be missing, and
 * whatever does not fit the schema stays as it is.
 */
export type Normalize = (part: unknown) => unknown;

/** Runs work, or throws if that takes too long. */
export type Limit = <T>(work: () => T) => T;

/** A value has reached a part of its schema that cannot be applied, such as a reference without a target. */
export class UnusableSchemaError extends Error {
  override name = 'UnusableSchemaError';
}

/** Whether an error of a check leaves open if the value fits. The room on the stack depends on the caller and on the compiler. */
export const isUndecided = (error: unknown): boolean =>
  error instanceof UnusableSchemaError ||
  (Error.isError(error) && error.name === 'RangeError' && error.message.endsWith('Maximum call stack size exceeded'));

/** Looks at the bytes after the schema id. */
export interface Checker {
  /** Throws an error that names the field if the bytes do not fit. */
  check(payload: Buffer): void;
  /** The name by which Confluent's RecordNameStrategy calls the subject, if the schema has one. */
  recordName(payload: Buffer): string | undefined;
  /** An upper bound for the work of `check` on any payload of this size, in steps of about 20 ns; Infinity if none is known. */
  maxSteps(bytes: number): number;
}

/** Converts between values and the bytes after the schema id. Throws an error with the reason for input that does not fit. */
export interface Codec {
  /** @param isStandardJson whether the value has Avro's JSON encoding or ProtoJSON, instead of the plain form */
  decode(
    payload: Buffer,
    isStandardJson?: boolean,
  ): {
    readonly value: unknown;
    readonly json?: Buffer;
    readonly normalize: Normalize;
    readonly message?: string;
    readonly isLaterMessage?: boolean;
  };
  /**
   * The bytes of the function are valid until the next call of any encoder.
   * @param message the name of a Protobuf message; by default, the first of the schema
   */
  encoder(message: string | undefined, isStandardJson?: boolean): (value: unknown, json?: Buffer) => Uint8Array;
  checker(): Checker;
}
