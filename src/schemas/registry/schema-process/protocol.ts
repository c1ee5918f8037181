/** The messages between the registry and the process that works on its schemas. */
import type { Body } from '../http/fields.ts';
import type { CompatibilityPolicy, SchemaTag, SchemaTypeName, TagChanges } from '../schemas/schema-type.ts';

/** Everything that is needed to parse a schema, because the process has no state. See `SchemaType.parse`. */
export interface SchemaSource {
  readonly schemaType: SchemaTypeName;
  readonly text: string;
  readonly references: readonly (readonly [name: string, text: string])[];
  readonly isNew: boolean;
  readonly normalize: boolean;
}

/** The number of characters of a schema with its references. */
export const sizeOf = ({ text, references }: SchemaSource): number =>
  references.reduce((sum, [name, other]) => sum + name.length + other.length, text.length);

/** Functions without side effects; most are those of `ParsedSchema`. They throw RegistryError. */
export interface Tasks {
  /** Parses a large request body. */
  body(bytes: Uint8Array): Body;
  /** The text to store. */
  text(schema: SchemaSource): string;
  /** Applies the rules of the config `validateFields`. */
  checkFields(schema: SchemaSource): void;
  /** Those of the names for which the schema has a field. */
  fieldsAmong(schema: SchemaSource, names: readonly string[]): readonly string[];
  formatted(schema: SchemaSource, format: string): string;
  tags(schema: SchemaSource): readonly SchemaTag[];
  withTags(schema: SchemaSource, changes: TagChanges): string;
  incompatibilities(reader: SchemaSource, writer: SchemaSource, policy: CompatibilityPolicy): readonly string[];
}

/** Runs a task in the process. Rejects with RegistryError. */
export type RunTask = <Name extends keyof Tasks>(
  name: Name,
  ...input: Parameters<Tasks[Name]>
) => Promise<ReturnType<Tasks[Name]>>;

export interface TaskRequest {
  readonly name: keyof Tasks;
  readonly input: Parameters<Tasks[keyof Tasks]>;
  readonly timeLimitMs: number;
}

export type TaskResponse =
  | { readonly kind: 'done'; readonly value: unknown }
  | { readonly kind: 'refused'; readonly code: number; readonly message: string }
  | { readonly kind: 'timed out' }
  | { readonly kind: 'failed'; readonly stack: string };
