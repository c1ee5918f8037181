/**
 * The functions that the registry needs for a schema language. Each language is loaded on first use, so that a broker without
 * schemas needs no memory for it.
 */
export interface SchemaType {
  readonly name: SchemaTypeName;
  /**
   * Parses a schema.
   * @param references the texts of all directly and indirectly referenced schemas by reference name. Each one follows those that
   *   it refers to itself.
   * @param isNew whether the schema is validated strictly. A stored schema must parse even if less strict rules applied when it
   *   was registered.
   */
  parse(text: string, references: ReadonlyMap<string, string>, isNew: boolean): ParsedSchema | SchemaProblem;
  /** Throws the error of the parser. */
  outline(text: string): Outline;
}

/** What connects a file with others. */
export interface Outline {
  /** Imported files, or Avro's types that the text does not define. */
  readonly needed: readonly string[];
  /** Imports that can be missing, because the registry may know their content. */
  readonly optional?: readonly string[];
  /** Avro's named types, the outermost first; or the `$id` of a JSON Schema. */
  readonly defined?: readonly string[];
}

/** In the order of GET /schemas/types. */
export const SCHEMA_TYPE_NAMES = ['JSON', 'PROTOBUF', 'AVRO'] as const;
export type SchemaTypeName = (typeof SCHEMA_TYPE_NAMES)[number];

/** The reason why a text is not a valid schema, as in Confluent's message of error 42201. */
export interface SchemaProblem {
  readonly problem: string;
}

export interface ParsedSchema {
  /** The stored text. Schemas with equal text, type and references are the same schema and share an id. */
  readonly text: string;
  /** The schema with `normalize=true`. Schemas that differ only in order or in the spelling of names are then equal. */
  normalized(): ParsedSchema;
  /** The text in the format of the query parameter `format`; the stored text if the schema type does not have the format. */
  formatted(format: string): string;
  /**
   * The reasons why a reader with this schema cannot read data of `writer`, a schema of the same type; empty if it can. The
   * messages and their order are Confluent's, with %s in place of "new" or "old".
   */
  incompatibilities(writer: ParsedSchema, policy: CompatibilityPolicy): readonly string[];
  /** The tags that the text has for its records and fields. */
  tags(): readonly SchemaTag[];
  /** The text with changed tags, or a problem if the schema does not have the record or field of a tag. */
  withTags(changes: TagChanges): string | SchemaProblem;
  /** Whether the outermost record, object or message has a field. */
  hasField(name: string): boolean;
  /** The first violation of the additional rules that the config `validateFields` enables. */
  fieldProblem(): string | undefined;
}

/** The record or field that has a tag. */
export interface SchemaEntity {
  /** Names, separated by dots. */
  readonly path: string;
  readonly type: 'sr_record' | 'sr_field';
}

export interface SchemaTag extends SchemaEntity {
  readonly tags: readonly string[];
}

/** Tags are added before others are removed. */
export interface TagChanges {
  readonly added: readonly SchemaTag[];
  readonly removed: readonly SchemaTag[];
}

/** LENIENT allows differences between open and closed content models of JSON Schema. */
export type CompatibilityPolicy = 'STRICT' | 'LENIENT';

export const isProblem = <T extends object>(result: T | SchemaProblem): result is SchemaProblem => 'problem' in result;

/** Limit of the differences that a comparison reports, because their number can grow exponentially with nested references. */
export const MAX_DIFFERENCES = 1000;
