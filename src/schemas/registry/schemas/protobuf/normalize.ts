/** Normalizes a .proto file: sorted declarations and absolute type names. */
import {
  mapTypes,
  SCALAR_TYPES,
  type Enum,
  type Extend,
  type Field,
  type Group,
  type Message,
  type Method,
  type Oneof,
  type ProtoFile,
  type Range,
  type Reserved,
  type TypeDefinition,
} from './model.ts';
import { byText, OptionNormalizer } from './normalize-options.ts';
import { mapOf, within, type TypeNames } from './type-names.ts';

const byNumber = (a: { readonly number: number }, b: { readonly number: number }): number => a.number - b.number;

export class Normalizer {
  readonly #types: TypeNames;
  readonly #options: OptionNormalizer;
  /** Names of types that neither the schema nor its references define. */
  readonly unresolved: string[] = [];

  constructor(types: TypeNames) {
    this.#types = types;
    this.#options = new OptionNormalizer(types);
  }

  file(file: ProtoFile): ProtoFile {
    const scope = file.package ?? '';
    const { syntax, ...rest } = file;
    return {
      ...rest,
      ...(syntax !== undefined && syntax !== 'proto2' && { syntax }),
      imports: [...new Set(file.imports)].sort(byText),
      publicImports: [...new Set(file.publicImports)].sort(byText),
      weakImports: [...new Set(file.weakImports)].sort(byText),
      optionImports: [...new Set(file.optionImports)].sort(byText),
      options: this.#options.all(file.options, scope),
      types: this.#typesIn(file.types, scope),
      extends: this.#extends(file.extends, scope),
      services: file.services.map((service) => ({
        ...service,
        options: this.#options.all(service.options, scope),
        methods: service.methods.map((method) => this.#method(method, scope)),
      })),
    };
  }

  #resolve(type: string, scope: string): string {
    const found = this.#types.type(type, scope);
    if (found === undefined) this.unresolved.push(type);
    return found === undefined ? type : `.${found.fullName}`;
  }

  /** Messages keep their order, because records refer to them by index. */
  #typesIn(types: readonly TypeDefinition[], scope: string): TypeDefinition[] {
    return types
      .filter((type) => mapOf(type) === undefined)
      .map((type) =>
        type.kind === 'enum'
          ? this.#enum(type, within(scope, type.name))
          : this.#message(type, within(scope, type.name)),
      );
  }

  #message(message: Message, scope: string): Message {
    return {
      ...message,
      reserved: sortedReserved(message.reserved),
      options: this.#options.all(message.options, scope),
      fields: this.#fields(message.fields, scope),
      oneofs: message.oneofs
        .filter(({ fields }) => fields.length > 0)
        .map((oneof) => this.#oneof(oneof, scope))
        .sort((a, b) => (a.fields[0]?.number ?? 0) - (b.fields[0]?.number ?? 0)),
      groups: this.#groups(message.groups, scope),
      extensions: message.extensions
        .flatMap(({ ranges, options }) =>
          ranges.map((range) => ({ ranges: [shortest(range)], options: this.#options.all(options, scope) })),
        )
        .sort((a, b) => (a.ranges[0]?.from ?? 0) - (b.ranges[0]?.from ?? 0)),
      extends: this.#extends(message.extends, scope),
      types: this.#typesIn(message.types, scope),
    };
  }

  #oneof(oneof: Oneof, scope: string): Oneof {
    return {
      name: oneof.name,
      options: this.#options.all(oneof.options, scope),
      fields: this.#fields(oneof.fields, scope),
      groups: this.#groups(oneof.groups, scope),
    };
  }

  #groups(groups: readonly Group[], scope: string): Group[] {
    return groups.map((group) => ({ ...group, fields: this.#fields(group.fields, scope) })).sort(byNumber);
  }

  #enum(type: Enum, scope: string): Enum {
    return {
      ...type,
      reserved: sortedReserved(type.reserved),
      options: this.#options.all(type.options, scope),
      values: type.values
        .map((value) => ({ ...value, options: this.#options.all(value.options, scope) }))
        .sort((a, b) => byNumber(a, b) || byText(a.name, b.name)),
    };
  }

  #method(method: Method, scope: string): Method {
    return {
      ...method,
      request: { ...method.request, type: this.#resolve(method.request.type, scope) },
      response: { ...method.response, type: this.#resolve(method.response.type, scope) },
      options: this.#options.all(method.options, scope),
    };
  }

  /** One declaration for each extended type. */
  #extends(declarations: readonly Extend[], scope: string): Extend[] {
    const fields = new Map<string, Field[]>();
    for (const declaration of declarations) {
      const type = this.#resolve(declaration.type, scope);
      fields.set(type, [...(fields.get(type) ?? []), ...declaration.fields]);
    }
    return [...fields].map(([type, own]) => ({ type, fields: this.#fields(own, scope) }));
  }

  #fields(fields: readonly Field[], scope: string): Field[] {
    return fields.map((field) => this.#field(field, scope)).sort(byNumber);
  }

  #field({ label, ...field }: Field, scope: string): Field {
    const options = this.#options.all(field.options, scope);
    const found = this.#types.type(field.type, scope);
    const type = (found && mapOf(found.definition)) ?? field.type;
    const map = mapTypes(type);
    if (map !== undefined) return { ...field, options, type: `map<${map[0]}, ${this.#valueType(map[1], scope)}>` };
    return { ...field, options, type: this.#fieldType(type, scope), ...(label !== undefined && { label }) };
  }

  /** Confluent's registry accepts an unknown type of the values in a map. */
  #valueType(type: string, scope: string): string {
    return this.#types.type(type, scope) === undefined ? type : this.#fieldType(type, scope);
  }

  #fieldType(type: string, scope: string): string {
    return SCALAR_TYPES.has(type) ? type : this.#resolve(type, scope);
  }
}

const shortest = (range: Range): Range => ({ ...range, isSingle: range.from === range.to });

/** One declaration for each range and name: first the ranges by number, then the names. */
function sortedReserved(declarations: readonly (readonly Reserved[])[]): Reserved[][] {
  const all = declarations.flat();
  const names = all.filter((value) => typeof value === 'string');
  const ranges = all.filter((value) => typeof value !== 'string');
  return [...ranges.map(shortest).sort((a, b) => a.from - b.from || a.to - b.to), ...names.sort(byText)].map(
    (value) => [value],
  );
}
