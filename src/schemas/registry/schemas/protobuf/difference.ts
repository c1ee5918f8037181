/** Kinds of differences between two versions of a Protobuf schema, with the names and messages of Confluent's registry. */

export interface Difference {
  readonly type: DifferenceType;
  /** `#/Order/2`: the names of messages and oneofs, followed by the number of a field. */
  readonly path: string;
}

export type DifferenceType = keyof typeof MESSAGES;

/** Messages by type of difference, with PATH in place of the path. Differences without a message are compatible. */
const MESSAGES = {
  PACKAGE_CHANGED: "The package at 'PATH' in the %s schema does not match the package in the %s schema",
  MESSAGE_ADDED: undefined,
  MESSAGE_REMOVED: "The %s schema is missing a MESSAGE type at path 'PATH' in the %s schema",
  MESSAGE_MOVED: undefined,
  ENUM_ADDED: undefined,
  ENUM_REMOVED: undefined,
  ENUM_CONST_ADDED: undefined,
  ENUM_CONST_CHANGED: undefined,
  ENUM_CONST_REMOVED: undefined,
  FIELD_ADDED: undefined,
  FIELD_REMOVED: undefined,
  FIELD_NAME_CHANGED: undefined,
  FIELD_KIND_CHANGED: "The type of a field at path 'PATH' in the %s schema does not match the %s schema",
  FIELD_SCALAR_KIND_CHANGED:
    "The kind of a SCALAR field at path 'PATH' in the %s schema does not match its kind in the %s schema",
  FIELD_NAMED_TYPE_CHANGED:
    "The type of a MESSAGE field at path 'PATH' in the %s schema does not match its type in the %s schema",
  FIELD_NUMERIC_LABEL_CHANGED:
    "The label for a NUMERIC field at path 'PATH' in the %s schema does not match its label in the %s schema",
  FIELD_STRING_OR_BYTES_LABEL_CHANGED: undefined,
  REQUIRED_FIELD_ADDED: "A required field  at path 'PATH' in the %s schema is missing in the %s schema",
  REQUIRED_FIELD_REMOVED: "The %s schema is missing a required field at path: 'PATH' in the %s schema",
  ONEOF_ADDED: undefined,
  ONEOF_REMOVED: undefined,
  ONEOF_FIELD_ADDED: undefined,
  ONEOF_FIELD_REMOVED: "The %s schema is missing a oneof field at path 'PATH' in the %s schema",
  ONEOF_FIELD_MOVED_TO_TOP_LEVEL: undefined,
  MULTIPLE_FIELDS_MOVED_TO_ONEOF:
    "Multiple fields in the oneof at path 'PATH' in the %s schema are outside a oneof in the %s schema",
  FIELD_MOVED_TO_EXISTING_ONEOF:
    "A field in the oneof at path 'PATH' in the %s schema is outside an existing oneof in the %s schema",
} satisfies Record<string, string | undefined>;

export const isCompatible = ({ type }: Difference): boolean => MESSAGES[type] === undefined;

export const describe = ({ type, path }: Difference): string =>
  `{errorType:"${type}", description:"${(MESSAGES[type] ?? '').replace('PATH', () => path)}"}`;
