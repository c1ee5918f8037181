/** The parts of a .proto file that matter for its printed text and its compatibility, in the order of the file. */

export interface ProtoFile {
  /** `proto2`, `proto3` or an edition such as `2023`. */
  readonly syntax?: string;
  readonly package?: string;
  readonly imports: readonly string[];
  readonly publicImports: readonly string[];
  readonly weakImports: readonly string[];
  /** Files that only define options (edition 2024). */
  readonly optionImports: readonly string[];
  readonly options: readonly Option[];
  readonly types: readonly TypeDefinition[];
  readonly extends: readonly Extend[];
  readonly services: readonly Service[];
}

export type TypeDefinition = Message | Enum;

/** Whether other files can use a type (edition 2024). */
export type Visibility = 'export' | 'local';

export interface Message {
  readonly kind: 'message';
  readonly visibility?: Visibility;
  readonly name: string;
  readonly reserved: readonly (readonly Reserved[])[];
  readonly options: readonly Option[];
  readonly fields: readonly Field[];
  readonly oneofs: readonly Oneof[];
  readonly groups: readonly Group[];
  readonly extensions: readonly Extensions[];
  readonly extends: readonly Extend[];
  readonly types: readonly TypeDefinition[];
}

export interface Enum {
  readonly kind: 'enum';
  readonly visibility?: Visibility;
  readonly name: string;
  readonly reserved: readonly (readonly Reserved[])[];
  readonly options: readonly Option[];
  readonly values: readonly EnumValue[];
}

export interface EnumValue {
  readonly name: string;
  readonly number: number;
  readonly options: readonly Option[];
}

export type Label = 'optional' | 'required' | 'repeated';

export interface Field {
  readonly label?: Label;
  /** A scalar type, the name of a type as written, or `map<string, int32>`. */
  readonly type: string;
  readonly name: string;
  readonly number: number;
  readonly options: readonly Option[];
}

export interface Oneof {
  readonly name: string;
  readonly options: readonly Option[];
  readonly fields: readonly Field[];
  readonly groups: readonly Group[];
}

export interface Group {
  readonly label?: Label;
  readonly name: string;
  readonly number: number;
  readonly fields: readonly Field[];
}

/** An inclusive range of numbers. `isSingle` distinguishes `1` from `1 to 1`. */
export interface Range {
  readonly from: number;
  readonly to: number;
  readonly isSingle: boolean;
}

export type Reserved = string | Range;

export interface Extensions {
  readonly ranges: readonly Range[];
  readonly options: readonly Option[];
}

export interface Extend {
  readonly type: string;
  readonly fields: readonly Field[];
}

export interface Service {
  readonly name: string;
  readonly options: readonly Option[];
  readonly methods: readonly Method[];
}

export interface Method {
  readonly name: string;
  readonly request: MethodType;
  readonly response: MethodType;
  readonly options: readonly Option[];
}

export interface MethodType {
  readonly type: string;
  readonly isStream: boolean;
}

export interface Option {
  readonly name: string;
  /** Whether the option is an extension with its name in parentheses: `(confluent.field_meta)`. */
  readonly isCustom: boolean;
  /** `["doc"]` in `(confluent.field_meta).doc`. An extension keeps its parentheses. */
  readonly path: readonly string[];
  readonly value: OptionValue;
}

export type OptionValue =
  | { readonly kind: 'string' | 'number' | 'word'; readonly text: string }
  | { readonly kind: 'map'; readonly entries: ReadonlyMap<string, OptionValue> }
  | { readonly kind: 'list'; readonly items: readonly OptionValue[] };

export const MAX_FIELD_NUMBER = 536_870_911;
export const MAX_ENUM_NUMBER = 2 ** 31 - 1;

export const isEdition = (syntax: string | undefined): boolean => /^\d/.test(syntax ?? '');

export const SCALAR_TYPES: ReadonlySet<string> = new Set([
  ...['double', 'float', 'int32', 'int64', 'uint32', 'uint64', 'sint32', 'sint64'],
  ...['fixed32', 'fixed64', 'sfixed32', 'sfixed64', 'bool', 'string', 'bytes'],
]);

/** The types of key and value of `map<string, int32>`; undefined for another type. */
export function mapTypes(type: string): readonly [key: string, value: string] | undefined {
  const [, key, value] = /^map<(.+?), (.+)>$/.exec(type) ?? [];
  return key === undefined || value === undefined ? undefined : [key, value];
}
