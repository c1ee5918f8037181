/** A .proto file without extensions and custom options, except those of Confluent's registry. */
import type { Enum, Field, Message, Oneof, Option, ProtoFile, TypeDefinition } from './model.ts';

export const withoutExtensions = (file: ProtoFile): ProtoFile => ({
  ...withKnownOptions(file),
  types: file.types.map(typeWithout),
  extends: [],
  services: file.services.map((service) => ({
    ...withKnownOptions(service),
    methods: service.methods.map(withKnownOptions),
  })),
});

const withKnownOptions = <T extends { readonly options: readonly Option[] }>(element: T): T => ({
  ...element,
  options: element.options.filter(({ isCustom, name }) => !isCustom || name.startsWith('confluent.')),
});

const typeWithout = (type: TypeDefinition): TypeDefinition =>
  type.kind === 'enum' ? enumWithout(type) : messageWithout(type);

const enumWithout = (type: Enum): Enum => ({ ...withKnownOptions(type), values: type.values.map(withKnownOptions) });

const messageWithout = (message: Message): Message => ({
  ...withFields(message),
  oneofs: message.oneofs.map(withFields),
  extensions: [],
  extends: [],
  types: message.types.map(typeWithout),
});

const withFields = <T extends Message | Oneof>(element: T): T => ({
  ...withKnownOptions(element),
  fields: element.fields.map((field): Field => withKnownOptions(field)),
});
