/** Prints the stored text of an Avro schema, with attributes in the order of org.apache.avro.Schema.toString. */
import { canonicalDouble } from '../../../../config/index.ts';
import { JsonNumber, printJson, type Json } from '../../../schema-json/index.ts';
import { isNamed, PRIMITIVES, resolve, type AvroType, type Field, type Name, type NamedType } from './avro-type.ts';

const TYPE_NAMES: readonly string[] = [...PRIMITIVES, 'record', 'enum', 'array', 'map', 'union', 'fixed'];

/**
 * Prints the definition of a named type where it occurs first, and its name after that.
 * @param known full names of types that references define
 */
export function printAvro(type: AvroType, known: Iterable<string> = []): string {
  return printJson(new Printer(known).type(type, undefined), printNumber);
}

/** Whether Avro treats two definitions of a name as equal: documentation and aliases do not count. */
export function isSameDefinition(a: NamedType, b: NamedType): boolean {
  const print = (type: NamedType): string => printJson(new Printer([], false).type(type, undefined), printNumber);
  return print(a) === print(b);
}

/** As Jackson prints numbers: floating-point numbers have the format of Java's Double.toString. */
const printNumber = (number: JsonNumber): string =>
  number.isInteger || !Number.isFinite(number.value) ? number.text : canonicalDouble(number.value);

class Printer {
  readonly #known: Set<string>;
  readonly #isDocumented: boolean;

  constructor(known: Iterable<string>, isDocumented = true) {
    this.#known = new Set(known);
    this.#isDocumented = isDocumented;
  }

  type(type: AvroType, namespace: string | undefined): Json {
    if (type.kind === 'reference' && type.target === undefined) return type.full;
    const resolved = resolve(type);
    if (isNamed(resolved)) return this.#named(resolved, namespace);
    if (resolved.kind === 'union') return resolved.branches.map((branch) => this.type(branch, namespace));
    const { kind, attributes } = resolved;
    if (kind === 'array')
      return new Map([['type', kind], ['items', this.type(resolved.items, namespace)], ...attributes]);
    if (kind === 'map')
      return new Map([['type', kind], ['values', this.type(resolved.values, namespace)], ...attributes]);
    return attributes.size === 0 ? kind : new Map<string, Json>([['type', kind], ...attributes]);
  }

  #named(type: NamedType, outer: string | undefined): Json {
    const { name, doc, aliases } = type;
    if (this.#known.has(name.full)) return shortened(name, outer);
    this.#known.add(name.full);
    const json = new Map<string, Json>([
      ['type', type.kind === 'record' && type.isError ? 'error' : type.kind],
      ['name', name.simple],
    ]);
    if (name.namespace !== outer) json.set('namespace', name.namespace ?? '');
    if (doc !== undefined && this.#isDocumented) json.set('doc', doc);
    if (type.kind === 'record')
      json.set(
        'fields',
        type.fields.map((field) => this.#field(field, name.namespace)),
      );
    if (type.kind === 'fixed') json.set('size', new JsonNumber(String(type.size)));
    if (type.kind === 'enum') {
      json.set('symbols', type.symbols);
      if (type.default !== undefined) json.set('default', type.default);
    }
    for (const [key, value] of type.attributes) json.set(key, value);
    if (aliases.length > 0 && this.#isDocumented)
      json.set(
        'aliases',
        aliases.map((alias) => shortened(alias, name.namespace)),
      );
    return json;
  }

  #field(field: Field, namespace: string | undefined): Json {
    const json = new Map<string, Json>([
      ['name', field.name],
      ['type', this.type(field.type, namespace)],
    ]);
    if (field.doc !== undefined && this.#isDocumented) json.set('doc', field.doc);
    if (field.default !== undefined) json.set('default', field.default);
    if (field.order !== 'ascending') json.set('order', field.order);
    if (field.aliases.length > 0 && this.#isDocumented) json.set('aliases', field.aliases);
    for (const [key, value] of field.attributes) json.set(key, value);
    return json;
  }
}

/** Omits the namespace if the enclosing type has the same one, unless the short name is that of a built-in type. */
function shortened({ simple, namespace, full }: Name, outer: string | undefined): string {
  return namespace !== undefined && namespace === outer && !TYPE_NAMES.includes(simple) ? simple : full;
}
