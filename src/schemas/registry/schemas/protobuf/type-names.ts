/** Finds types and extensions by the names that a schema uses for them. */
import { KNOWN_FILES } from './known-types.ts';
import type { Extend, Field, ProtoFile, TypeDefinition } from './model.ts';
import { parseProto } from './parser.ts';

export interface NamedType {
  readonly definition: TypeDefinition;
  /** `com.example.Order.Item` */
  readonly fullName: string;
  readonly package: string;
  /** Whether the schema defines the type itself; false for types of references. */
  readonly isLocal: boolean;
}

export interface Extension {
  readonly field: Field;
  readonly fullName: string;
}

/** The full name of a name inside a package or message; the outermost scope is empty. */
export const within = (scope: string, name: string): string => (scope === '' ? name : `${scope}.${name}`);

export class TypeNames {
  readonly #types = new Map<string, NamedType>();
  readonly #extensions = new Map<string, Extension>();

  constructor(file: ProtoFile, references: readonly ProtoFile[]) {
    for (const reference of references) this.#addFile(reference, false);
    this.#addFile(file, true);
  }

  /** @param scope full name of the package or message where the name is used */
  type(name: string, scope: string): NamedType | undefined {
    return find(name, scope, (fullName) => this.#types.get(fullName) ?? known().#types.get(fullName));
  }

  extension(name: string, scope: string): Extension | undefined {
    return find(name, scope, (fullName) => this.#extensions.get(fullName) ?? known().#extensions.get(fullName));
  }

  #addFile(file: ProtoFile, isLocal: boolean): void {
    const scope = file.package ?? '';
    this.#addExtensions(file.extends, scope);
    for (const type of file.types) this.#addType(type, scope, scope, isLocal);
  }

  #addType(definition: TypeDefinition, scope: string, packageName: string, isLocal: boolean): void {
    const fullName = within(scope, definition.name);
    this.#types.set(fullName, { definition, fullName, package: packageName, isLocal });
    if (definition.kind === 'enum') return;
    this.#addExtensions(definition.extends, fullName);
    for (const type of definition.types) this.#addType(type, fullName, packageName, isLocal);
  }

  #addExtensions(declarations: readonly Extend[], scope: string): void {
    for (const field of declarations.flatMap(({ fields }) => fields)) {
      const fullName = within(scope, field.name);
      this.#extensions.set(fullName, { field, fullName });
    }
  }
}

let knownNames: TypeNames | undefined;
const known = (): TypeNames => (knownNames ??= new TypeNames(parseProto(''), KNOWN_FILES.map(parseProto)));

/** Searches the scope first, then the enclosing ones. */
function find<T>(name: string, scope: string, get: (fullName: string) => T | undefined): T | undefined {
  if (name.startsWith('.')) return get(name.slice(1));
  for (let outer = scope; outer !== ''; outer = outer.slice(0, Math.max(outer.lastIndexOf('.'), 0))) {
    const found = get(`${outer}.${name}`);
    if (found !== undefined) return found;
  }
  return get(name);
}

/** The type of a map field, such as `map<string, int32>`, if a descriptor represents it by this synthetic message. */
export function mapOf(definition: TypeDefinition): string | undefined {
  if (definition.kind === 'enum') return undefined;
  const isMap = definition.options.some(
    ({ name, value }) => name === 'map_entry' && value.kind === 'word' && value.text === 'true',
  );
  const [key, value] = ['key', 'value'].map((name) => definition.fields.find((field) => field.name === name));
  return isMap && key !== undefined && value !== undefined ? `map<${key.type}, ${value.type}>` : undefined;
}
