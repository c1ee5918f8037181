/** Converts a .proto file to its descriptor, with absolute type names. Groups are left out, as by Confluent's registry. */
import { optionValues, textOf } from './descriptor-options.ts';
import type {
  DescriptorRange,
  EnumDescriptor,
  FieldDescriptor,
  FileDescriptor,
  MessageDescriptor,
  OptionValues,
} from './descriptor.ts';
import { isKnownFile } from './known-types.ts';
import {
  isEdition,
  mapTypes,
  SCALAR_TYPES,
  type Enum,
  type Extend,
  type Field,
  type Message,
  type Option,
  type ProtoFile,
  type Range,
  type Reserved,
} from './model.ts';
import { escapedBytes } from './strings.ts';
import { within, type TypeNames } from './type-names.ts';

/** @param references names of the referenced files; imports of other unknown files are left out */
export function toDescriptor(file: ProtoFile, types: TypeNames, references: ReadonlySet<string>): FileDescriptor {
  const isFound = (name: string): boolean => references.has(name) || isKnownFile(name);
  const [imports, publicImports] = [file.imports.filter(isFound), file.publicImports.filter(isFound)];
  const scope = file.package ?? '';
  const converter = new Converter(types, file.syntax === 'proto3');
  const weakImports = file.weakImports.filter(isFound);
  return {
    name: 'default',
    ...(file.package !== undefined && { package: file.package }),
    ...(file.syntax !== undefined && { syntax: isEdition(file.syntax) ? 'editions' : file.syntax }),
    ...(isEdition(file.syntax) && { edition: `EDITION_${file.syntax}` }),
    dependency: [...imports, ...publicImports, ...weakImports],
    publicDependency: publicImports.map((_name, index) => imports.length + index),
    weakDependency: weakImports.map((_name, index) => imports.length + publicImports.length + index),
    optionDependency: file.optionImports,
    messageType: messagesOf(file.types).map((message) => converter.message(message, within(scope, message.name))),
    enumType: enumsOf(file.types).map(toEnum),
    extension: converter.extensions(file.extends, scope),
    service: file.services.map((service) => ({
      name: service.name,
      ...withOptions(service.options, 'ServiceOptions'),
      method: service.methods.map(({ name, request, response, options }) => ({
        name,
        inputType: converter.typeName(request.type, scope),
        outputType: converter.typeName(response.type, scope),
        ...(request.isStream && { clientStreaming: true }),
        ...(response.isStream && { serverStreaming: true }),
        ...withOptions(options, 'MethodOptions'),
      })),
    })),
    ...withOptions(file.options, 'FileOptions'),
  };
}

const messagesOf = (types: ProtoFile['types']): Message[] => types.filter((type) => type.kind === 'message');
const enumsOf = (types: ProtoFile['types']): Enum[] => types.filter((type) => type.kind === 'enum');

function withOptions(options: readonly Option[], kind: string): { readonly options?: OptionValues } {
  const values = optionValues(options, kind);
  return values === undefined ? {} : { options: values };
}

const withVisibility = (visibility: string | undefined): { readonly visibility?: string } =>
  visibility === undefined ? {} : { visibility: `VISIBILITY_${visibility.toUpperCase()}` };

class Converter {
  readonly #types: TypeNames;
  readonly #isProto3: boolean;

  constructor(types: TypeNames, isProto3: boolean) {
    this.#types = types;
    this.#isProto3 = isProto3;
  }

  /** @param scope full name of the message */
  message(message: Message, scope: string): MessageDescriptor {
    const { oneofs, fields } = message;
    const optional = fields.filter(({ label }) => this.#isProto3 && label === 'optional');
    const indexes = new Map(optional.map((field, index) => [field, index]));
    const maps = fields.flatMap((field) => {
      const types = mapTypes(field.type);
      return types === undefined ? [] : [this.#mapEntry(field.name, types, scope)];
    });
    return {
      name: message.name,
      ...withVisibility(message.visibility),
      field: [
        ...oneofs.flatMap((oneof, oneofIndex) =>
          oneof.fields.map((field) => ({ ...this.#field(field, scope), oneofIndex })),
        ),
        ...fields.map((field) => {
          const index = indexes.get(field);
          const synthetic = index === undefined ? {} : { oneofIndex: oneofs.length + index, proto3Optional: true };
          return { ...this.#field(field, scope), ...synthetic };
        }),
      ],
      oneofDecl: [
        ...oneofs.map(({ name, options }) => ({ name, ...withOptions(options, 'OneofOptions') })),
        ...optional.map(({ name }) => ({ name: `_${name}` })),
      ],
      // Map entries come last, because records refer to messages by index.
      nestedType: [...messagesOf(message.types).map((type) => this.message(type, within(scope, type.name))), ...maps],
      enumType: enumsOf(message.types).map(toEnum),
      extension: this.extensions(message.extends, scope),
      extensionRange: message.extensions.flatMap(({ ranges, options }) =>
        ranges.map((range) => ({ ...toRange(range, 1), ...withOptions(options, 'ExtensionRangeOptions') })),
      ),
      ...reserved(message.reserved, 1),
      ...withOptions(message.options, 'MessageOptions'),
    };
  }

  extensions(declarations: readonly Extend[], scope: string): FieldDescriptor[] {
    return declarations.flatMap(({ type, fields }) =>
      fields.map((field) => ({ ...this.#field(field, scope), extendee: this.typeName(type, scope) })),
    );
  }

  typeName(name: string, scope: string): string {
    const found = this.#types.type(name, scope);
    return found === undefined ? name : `.${found.fullName}`;
  }

  #mapEntry(field: string, [key, value]: readonly [string, string], scope: string): MessageDescriptor {
    const fields = [key, value].map((type, index) => ({
      type,
      name: index === 0 ? 'key' : 'value',
      number: index + 1,
    }));
    return {
      name: entryName(field),
      field: fields.map((each) => this.#field({ ...each, options: [] }, scope)),
      ...{
        extension: [],
        nestedType: [],
        enumType: [],
        oneofDecl: [],
        extensionRange: [],
        reservedRange: [],
        reservedName: [],
      },
      options: { mapEntry: true },
    };
  }

  #field({ label, type, name, number, options }: Field, scope: string): FieldDescriptor {
    const isMap = mapTypes(type) !== undefined;
    const isEnum = !isMap && this.#types.type(type, scope)?.definition.kind === 'enum';
    const typed = SCALAR_TYPES.has(type)
      ? { type: `TYPE_${type.toUpperCase()}` }
      : {
          type: isEnum ? 'TYPE_ENUM' : 'TYPE_MESSAGE',
          typeName: isMap ? `.${within(scope, entryName(name))}` : this.typeName(type, scope),
        };
    const [defaultValue, jsonName] = [textOf(options, 'default'), textOf(options, 'json_name')];
    return {
      ...{ name, number, ...typed },
      label: `LABEL_${(isMap ? 'repeated' : (label ?? 'optional')).toUpperCase()}`,
      ...(defaultValue !== undefined && { defaultValue: type === 'bytes' ? escapedBytes(defaultValue) : defaultValue }),
      ...(jsonName !== undefined && { jsonName }),
      ...withOptions(options, 'FieldOptions'),
    };
  }
}

/** The name of a map field's entry type: `ItemCountsEntry` for `item_counts`. */
const entryName = (field: string): string =>
  `${field.replace(/(?:^|_)([a-z0-9]?)/g, (_all, first: string) => first.toUpperCase())}Entry`;

const toEnum = ({ name, values, reserved: numbers, options, visibility }: Enum): EnumDescriptor => ({
  name,
  ...withVisibility(visibility),
  value: values.map((value) => ({
    name: value.name,
    number: value.number,
    ...withOptions(value.options, 'EnumValueOptions'),
  })),
  ...reserved(numbers, 0),
  ...withOptions(options, 'EnumOptions'),
});

/** @param excluded 1 if the end of the range is exclusive */
function reserved(
  declarations: readonly (readonly Reserved[])[],
  excluded: 0 | 1,
): { readonly reservedRange: DescriptorRange[]; readonly reservedName: string[] } {
  const all = declarations.flat();
  return {
    reservedRange: all.filter((value) => typeof value !== 'string').map((range) => toRange(range, excluded)),
    reservedName: all.filter((value) => typeof value === 'string'),
  };
}

const toRange = ({ from, to }: Range, excluded: 0 | 1): DescriptorRange => ({ start: from, end: to + excluded });
