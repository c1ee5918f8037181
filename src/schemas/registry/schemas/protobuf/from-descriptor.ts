/** Converts a descriptor to the same .proto file as Confluent's registry. */
import { optionsOf } from './descriptor-options.ts';
import type {
  DescriptorRange,
  EnumDescriptor,
  FieldDescriptor,
  FileDescriptor,
  MessageDescriptor,
  ServiceDescriptor,
} from './descriptor.ts';
import {
  isEdition,
  type Enum,
  type Extend,
  type Field,
  type Label,
  type Message,
  type Option,
  type ProtoFile,
  type Range,
  type Service,
} from './model.ts';
import { unescaped } from './strings.ts';

/** The syntax of a file: `proto3` and editions have no label for singular fields. */
type Syntax = string | undefined;

export function fromDescriptor(file: FileDescriptor): ProtoFile {
  const isPublic = (_name: string, index: number): boolean => file.publicDependency.includes(index);
  const isWeak = (_name: string, index: number): boolean => file.weakDependency.includes(index);
  const syntax = file.edition?.replace('EDITION_', '') ?? file.syntax;
  return {
    ...(syntax !== undefined && syntax !== '' && { syntax }),
    ...(file.package !== undefined && file.package !== '' && { package: file.package }),
    imports: file.dependency.filter((name, index) => !isPublic(name, index) && !isWeak(name, index)),
    publicImports: file.dependency.filter(isPublic),
    weakImports: file.dependency.filter(isWeak),
    optionImports: file.optionDependency,
    options: optionsOf(file.options, 'FileOptions'),
    types: [...file.messageType.map((message) => toMessage(message, syntax)), ...file.enumType.map(toEnum)],
    extends: toExtends(file.extension, syntax),
    services: file.service.map(toService),
  };
}

function visibilityOf({ visibility }: MessageDescriptor | EnumDescriptor): Pick<Message, 'visibility'> {
  if (visibility === 'VISIBILITY_EXPORT') return { visibility: 'export' };
  return visibility === 'VISIBILITY_LOCAL' ? { visibility: 'local' } : {};
}

function toMessage(message: MessageDescriptor, syntax: Syntax): Message {
  const isInOneof = (field: FieldDescriptor): boolean =>
    field.oneofIndex !== undefined && field.proto3Optional !== true;
  return {
    kind: 'message',
    ...visibilityOf(message),
    name: message.name,
    reserved: [
      ...message.reservedRange.map((range) => [toRange(range, 1)]),
      ...message.reservedName.map((name) => [name]),
    ],
    options: optionsOf(message.options, 'MessageOptions'),
    fields: message.field.filter((field) => !isInOneof(field)).map((field) => toField(field, syntax)),
    oneofs: message.oneofDecl
      .map(({ name, options }, index) => ({
        name,
        options: optionsOf(options, 'OneofOptions'),
        fields: message.field
          .filter((field) => isInOneof(field) && field.oneofIndex === index)
          .map((field) => withoutLabel(toField(field, syntax))),
        groups: [],
      }))
      .filter(({ fields }) => fields.length > 0),
    groups: [],
    extensions: message.extensionRange.map((range) => ({
      ranges: [toRange(range, 1)],
      options: optionsOf(range.options, 'ExtensionRangeOptions'),
    })),
    extends: toExtends(message.extension, syntax),
    types: [...message.nestedType.map((type) => toMessage(type, syntax)), ...message.enumType.map(toEnum)],
  };
}

/** @param excluded 1 if the end of the range is exclusive */
const toRange = ({ start, end }: DescriptorRange, excluded: 0 | 1): Range => ({
  from: start,
  to: end - excluded,
  isSingle: start === end - excluded,
});

function toField(field: FieldDescriptor, syntax: Syntax): Field {
  const label = labelOf(field, syntax);
  const option = (name: string, text: string, type?: string): Option => ({
    ...{ name, isCustom: false, path: [] },
    value: {
      kind: type === 'TYPE_STRING' || type === 'TYPE_BYTES' ? 'string' : /^[\d-]/.test(text) ? 'number' : 'word',
      text: type === 'TYPE_BYTES' ? unescaped(text) : text,
    },
  });
  return {
    ...(label !== undefined && { label }),
    type: field.typeName ?? (field.type ?? '').replace('TYPE_', '').toLowerCase(),
    name: field.name,
    number: field.number,
    options: [
      ...optionsOf(field.options, 'FieldOptions'),
      ...(field.defaultValue === undefined ? [] : [option('default', field.defaultValue, field.type)]),
      ...(field.jsonName === undefined ? [] : [option('json_name', field.jsonName, 'TYPE_STRING')]),
    ],
  };
}

const withoutLabel = ({ label: _label, ...field }: Field): Field => field;

function labelOf({ label, proto3Optional }: FieldDescriptor, syntax: Syntax): Label | undefined {
  if (proto3Optional === true) return 'optional';
  if (label === 'LABEL_REPEATED') return 'repeated';
  if (syntax === 'proto3' || isEdition(syntax)) return undefined;
  return label === 'LABEL_REQUIRED' ? 'required' : 'optional';
}

const toEnum = (type: EnumDescriptor): Enum => ({
  kind: 'enum',
  ...visibilityOf(type),
  name: type.name,
  reserved: [...type.reservedRange.map((range) => [toRange(range, 0)]), ...type.reservedName.map((name) => [name])],
  options: optionsOf(type.options, 'EnumOptions'),
  values: type.value.map(({ name, number, options }) => ({
    name,
    number,
    options: optionsOf(options, 'EnumValueOptions'),
  })),
});

/** Groups the extensions by the extended type. */
function toExtends(extensions: readonly FieldDescriptor[], syntax: Syntax): Extend[] {
  const types = [...new Set(extensions.map(({ extendee }) => extendee ?? ''))];
  return types.map((type) => ({
    type,
    fields: extensions.filter(({ extendee }) => extendee === type).map((field) => toField(field, syntax)),
  }));
}

const toService = (service: ServiceDescriptor): Service => ({
  name: service.name,
  options: optionsOf(service.options, 'ServiceOptions'),
  methods: service.method.map((method) => ({
    name: method.name,
    request: { type: method.inputType, isStream: method.clientStreaming === true },
    response: { type: method.outputType, isStream: method.serverStreaming === true },
    options: optionsOf(method.options, 'MethodOptions'),
  })),
});
