/** FileDescriptorProto, the binary form of a .proto file, as an object with the names of enum values. */
import type { AnyNestedObject, Message, Type } from 'protobufjs';
import protobufDescriptor from 'protobufjs/ext/descriptor.js';

export interface FileDescriptor {
  readonly name?: string;
  readonly package?: string;
  readonly syntax?: string;
  /** `EDITION_2023` */
  readonly edition?: string;
  readonly dependency: readonly string[];
  /** Indexes in `dependency`. */
  readonly publicDependency: readonly number[];
  readonly weakDependency: readonly number[];
  readonly optionDependency: readonly string[];
  readonly messageType: readonly MessageDescriptor[];
  readonly enumType: readonly EnumDescriptor[];
  readonly service: readonly ServiceDescriptor[];
  readonly extension: readonly FieldDescriptor[];
  readonly options?: OptionValues;
}

/** Values by the names that protobufjs uses: `mapEntry`, `.confluent.field_meta`. */
export type OptionValues = Readonly<Record<string, unknown>>;

export interface MessageDescriptor {
  /** `VISIBILITY_LOCAL` */
  readonly visibility?: string;
  readonly name: string;
  readonly field: readonly FieldDescriptor[];
  readonly extension: readonly FieldDescriptor[];
  readonly nestedType: readonly MessageDescriptor[];
  readonly enumType: readonly EnumDescriptor[];
  readonly oneofDecl: readonly { readonly name: string; readonly options?: OptionValues }[];
  /** The end of each range is exclusive. */
  readonly extensionRange: readonly (DescriptorRange & { readonly options?: OptionValues })[];
  /** The end of each range is exclusive. */
  readonly reservedRange: readonly DescriptorRange[];
  readonly reservedName: readonly string[];
  readonly options?: OptionValues;
}

export interface DescriptorRange {
  readonly start: number;
  readonly end: number;
}

export interface FieldDescriptor {
  readonly name: string;
  readonly number: number;
  /** `LABEL_OPTIONAL` */
  readonly label?: string;
  /** `TYPE_INT32` */
  readonly type?: string;
  readonly typeName?: string;
  readonly extendee?: string;
  readonly defaultValue?: string;
  readonly jsonName?: string;
  readonly oneofIndex?: number;
  /** Whether the field is alone in a synthetic oneof, which represents the label `optional` in proto3. */
  readonly proto3Optional?: boolean;
  readonly options?: OptionValues;
}

export interface EnumDescriptor {
  readonly visibility?: string;
  readonly name: string;
  readonly value: readonly { readonly name: string; readonly number: number; readonly options?: OptionValues }[];
  /** The end of each range is inclusive. */
  readonly reservedRange: readonly DescriptorRange[];
  readonly reservedName: readonly string[];
  readonly options?: OptionValues;
}

export interface ServiceDescriptor {
  readonly name: string;
  readonly method: readonly {
    readonly name: string;
    readonly inputType: string;
    readonly outputType: string;
    readonly clientStreaming?: boolean;
    readonly serverStreaming?: boolean;
    readonly options?: OptionValues;
  }[];
  readonly options?: OptionValues;
}

const metaOption = (options: string): AnyNestedObject => ({
  extend: `google.protobuf.${options}`,
  type: 'Meta',
  id: 1088,
});

const root = protobufDescriptor.FileDescriptorProto.root;
// The options of Confluent's registry, as in confluent/meta.proto.
root.define('confluent').addJSON({
  Meta: {
    fields: {
      doc: { type: 'string', id: 1 },
      params: { rule: 'repeated', type: 'Parameter', id: 2 },
      tags: { rule: 'repeated', type: 'string', id: 3 },
      rules: { rule: 'repeated', type: 'Rule', id: 4 },
    },
    nested: { Parameter: { fields: { key: { type: 'string', id: 1 }, value: { type: 'string', id: 2 } } } },
  },
  Rule: {
    fields: Object.fromEntries(
      ['name', 'doc', 'expr', 'sql'].map((name, index) => [name, { type: 'string', id: index + 1 }]),
    ),
  },
  file_meta: metaOption('FileOptions'),
  message_meta: metaOption('MessageOptions'),
  field_meta: metaOption('FieldOptions'),
  enum_meta: metaOption('EnumOptions'),
  enum_value_meta: metaOption('EnumValueOptions'),
});
root.resolveAll();

/** A message type of descriptor.proto. */
export const descriptorType = (name: string): Type => root.lookupType(`google.protobuf.${name}`);

/** Undefined if the text is not the base64 of a FileDescriptorProto. */
export function decodeDescriptor(base64: string): FileDescriptor | undefined {
  if (!/^[A-Za-z0-9+/\s]+=*\s*$/.test(base64)) return undefined;
  const type = descriptorType('FileDescriptorProto');
  let message: Message;
  try {
    message = type.decode(Buffer.from(base64, 'base64'));
  } catch {
    return undefined;
  }
  const file = type.toObject(message, { enums: String, longs: String, arrays: true }) as FileDescriptor;
  return file.name === undefined || file.name === '' ? undefined : file;
}

export function encodeDescriptor(file: FileDescriptor): string {
  const type = descriptorType('FileDescriptorProto');
  return Buffer.from(type.encode(type.fromObject(file)).finish()).toString('base64');
}
