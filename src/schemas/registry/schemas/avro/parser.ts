/** Parses Avro schemas by the rules and with the messages of org.apache.avro.Schema.Parser 1.12. */
import {
  isJsonArray,
  isJsonObject,
  JsonNumber,
  parseJson,
  printJson,
  type Json,
  type JsonObject,
} from '../../../schema-json/index.ts';
import { canonicalDouble } from '../../../../config/index.ts';
import { isSameDefinition, printAvro } from './printer.ts';
import {
  fullNameOf,
  nameOf,
  PRIMITIVES,
  resolve,
  type AvroType,
  type Enum,
  type Field,
  type Fixed,
  type NamedType,
  type PrimitiveName,
  type RecordType,
  type Reference,
  type Resolved,
} from './avro-type.ts';

export class AvroError extends Error {
  override name = 'AvroError';
}

const NAME = /^[A-Za-z_][A-Za-z0-9_]*$/;
const TYPE_KEYS = ['doc', 'fields', 'items', 'name', 'namespace', 'size', 'symbols', 'values', 'type', 'aliases'];
const ENUM_KEYS = [...TYPE_KEYS, 'default'];
const FIELD_KEYS = ['default', 'doc', 'name', 'order', 'type', 'aliases'];
const MAX_INT = 2 ** 31 - 1;

/** Parses a schema after those that it refers to. Each text can use the named types of the earlier ones. */
export class AvroParser {
  readonly #named = new Map<string, NamedType>();
  readonly #pending: Reference[] = [];
  readonly #isStrict: boolean;

  /** @param isStrict whether names and defaults are validated, as for new schemas */
  constructor(isStrict: boolean) {
    this.#isStrict = isStrict;
  }

  /** Throws AvroError or JsonSyntaxError. */
  parse(text: string): Resolved {
    const type = this.#type(parseJson(text, { comments: true }), undefined);
    for (const reference of this.#pending.splice(0)) {
      reference.target = this.#named.get(reference.full);
      if (reference.target === undefined) throw new AvroError(`Undefined schema: ${reference.full}`);
    }
    return resolve(type);
  }

  /** The full names that a text defines, the outermost first, and those that it only uses. */
  outline(text: string): { defined: string[]; needed: string[] } {
    this.#type(parseJson(text, { comments: true }), undefined);
    const needed = new Set(this.#pending.map(({ full }) => full).filter((name) => !this.#named.has(name)));
    return { defined: [...this.#named.keys()].reverse(), needed: [...needed] };
  }

  #type(json: Json, namespace: string | undefined): AvroType {
    if (typeof json === 'string') return this.#find(json, namespace);
    if (isJsonArray(json)) return this.#union(json, namespace);
    if (!isJsonObject(json)) throw new AvroError(`Schema not yet supported: ${printJson(json)}`);
    const kind = requiredText(json, 'type', 'No type');
    switch (kind) {
      case 'record':
      case 'error':
        return this.#record(json, namespace, kind === 'error');
      case 'enum':
        return this.#enum(json, namespace);
      case 'fixed':
        return this.#fixed(json, namespace);
      case 'array':
        return { kind, items: this.#element(json, 'items', 'Array', namespace), attributes: others(json, TYPE_KEYS) };
      case 'map':
        return { kind, values: this.#element(json, 'values', 'Map', namespace), attributes: others(json, TYPE_KEYS) };
      default:
        return isPrimitive(kind) ? { kind, attributes: others(json, TYPE_KEYS) } : this.#find(kind, namespace);
    }
  }

  #element(json: JsonObject, key: 'items' | 'values', kind: string, namespace: string | undefined): AvroType {
    const element = json.get(key);
    if (element === undefined) throw new AvroError(`${kind} has no ${key} type: ${printJson(json)}`);
    return this.#type(element, namespace);
  }

  /** Looks a name up in the namespace, then without one. A name that is not defined yet is resolved at the end. */
  #find(name: string, namespace: string | undefined): AvroType {
    if (isPrimitive(name)) return { kind: name, attributes: new Map() };
    const full = namespace === undefined || name.includes('.') ? name : `${namespace}.${name}`;
    const known = this.#named.get(full) ?? this.#named.get(name);
    if (known !== undefined) return known;
    const reference: Reference = { kind: 'reference', full, target: undefined };
    this.#pending.push(reference);
    return reference;
  }

  #union(json: readonly Json[], namespace: string | undefined): AvroType {
    const branches = json.map((branch) => this.#type(branch, namespace));
    const names = new Set<string>();
    for (const branch of branches) {
      const name = branch.kind === 'reference' ? branch.full : fullNameOf(branch);
      if (name === 'union') throw new AvroError(`Nested union: ${printJson(json)}`);
      if (names.has(name)) throw new AvroError(`Duplicate in union:${name}`);
      names.add(name);
    }
    return { kind: 'union', branches };
  }

  #record(json: JsonObject, outer: string | undefined, isError: boolean): RecordType {
    const named = this.#header(json, outer);
    const list = json.get('fields');
    if (!isJsonArray(list)) throw new AvroError(`Record has no fields: ${printJson(json)}`);
    const fields = list.map((field) => this.#field(field, named.name.namespace));
    const names = new Set<string>();
    for (const { name } of fields) {
      if (names.has(name)) throw new AvroError(`Duplicate field ${name} in record ${named.name.full}`);
      names.add(name);
    }
    return this.#define({ kind: 'record', isError, ...named, fields, attributes: others(json, TYPE_KEYS) });
  }

  #field(json: Json, namespace: string | undefined): Field {
    if (!isJsonObject(json)) throw new AvroError(`No field name: ${printJson(json)}`);
    const name = requiredText(json, 'name', 'No field name');
    const typeJson = json.get('type');
    if (typeJson === undefined) throw new AvroError(`No field type: ${printJson(json)}`);
    const type = this.#type(typeJson, namespace);
    this.#checkName(name);
    const value = defaultOf(json.get('default'), type);
    if (this.#isStrict && value !== undefined && !isValidDefault(type, value))
      throw new AvroError(`Invalid default for field ${name}: ${printJson(value)} not a ${printAvro(type)}`);
    return {
      name,
      type,
      doc: optionalText(json, 'doc'),
      default: value,
      order: orderOf(json.get('order')),
      aliases: aliasesOf(json),
      attributes: others(json, FIELD_KEYS),
    };
  }

  #enum(json: JsonObject, outer: string | undefined): Enum {
    const named = this.#header(json, outer);
    const list = json.get('symbols');
    if (!isJsonArray(list)) throw new AvroError(`Enum has no symbols: ${printJson(json)}`);
    const symbols = list.map((symbol) => (typeof symbol === 'string' ? symbol : ''));
    const known = new Set<string>();
    for (const symbol of symbols) {
      this.#checkName(symbol);
      if (known.has(symbol)) throw new AvroError(`Duplicate enum symbol: ${symbol}`);
      known.add(symbol);
    }
    const fallback = optionalText(json, 'default');
    if (fallback !== undefined && !known.has(fallback))
      throw new AvroError(`The Enum Default: ${fallback} is not in the enum symbol set: [${symbols.join(', ')}]`);
    return this.#define({ kind: 'enum', ...named, symbols, default: fallback, attributes: others(json, ENUM_KEYS) });
  }

  #fixed(json: JsonObject, outer: string | undefined): Fixed {
    const named = this.#header(json, outer);
    const size = json.get('size');
    if (!(size instanceof JsonNumber) || !size.isInteger || Math.abs(size.value) > MAX_INT)
      throw new AvroError(`Invalid or no size: ${printJson(json)}`);
    if (size.value < 0) throw new AvroError(`Malformed data. Length is negative: ${size.text}`);
    return this.#define({ kind: 'fixed', ...named, size: size.value, attributes: others(json, TYPE_KEYS) });
  }

  #header(json: JsonObject, outer: string | undefined): Pick<NamedType, 'name' | 'doc' | 'aliases'> {
    const name = nameOf(requiredText(json, 'name', 'No name in schema'), optionalText(json, 'namespace') ?? outer);
    this.#checkName(name.simple);
    if (isPrimitive(name.full)) throw new AvroError(`Schemas may not be named after primitives: ${name.full}`);
    const aliases = aliasesOf(json).map((alias) => nameOf(alias, name.namespace));
    for (const { simple } of aliases) this.#checkName(simple);
    return { name, doc: optionalText(json, 'doc'), aliases };
  }

  /** Adds a named type. It can be defined again if the definitions are equal. */
  #define<T extends NamedType>(type: T): T {
    const { full, namespace } = type.name;
    for (const part of namespace?.split('.') ?? []) this.#checkName(part, `Namespace part "${part}" is invalid: `);
    const known = this.#named.get(full);
    if (known !== undefined && !isSameDefinition(known, type)) throw new AvroError(`Can't redefine: ${full}`);
    if (known === undefined) this.#named.set(full, type);
    return type;
  }

  #checkName(name: string, prefix = ''): void {
    if (!this.#isStrict || NAME.test(name)) return;
    const reason =
      name === '' ? 'Empty name' : /^[A-Za-z_]/.test(name) ? 'Illegal character in' : 'Illegal initial character';
    throw new AvroError(`${prefix}${name === '' ? reason : `${reason}: ${name}`}`);
  }
}

const isPrimitive = (name: string): name is PrimitiveName => (PRIMITIVES as readonly string[]).includes(name);

function optionalText(json: JsonObject, key: string): string | undefined {
  const value = json.get(key);
  return typeof value === 'string' ? value : undefined;
}

function requiredText(json: JsonObject, key: string, problem: string): string {
  const text = optionalText(json, key);
  if (text === undefined) throw new AvroError(`${problem}: ${printJson(json)}`);
  return text;
}

function aliasesOf(json: JsonObject): string[] {
  const aliases = json.get('aliases');
  if (aliases === undefined) return [];
  if (!isJsonArray(aliases)) throw new AvroError(`aliases not an array: ${printJson(json)}`);
  const texts = aliases.map((alias) => {
    if (typeof alias !== 'string') throw new AvroError(`alias not a string: ${printJson(alias)}`);
    return alias;
  });
  return [...new Set(texts)];
}

function orderOf(json: Json | undefined): Field['order'] {
  if (json === undefined) return 'ascending';
  const order = typeof json === 'string' ? json.toLowerCase() : '';
  if (order === 'ascending' || order === 'descending' || order === 'ignore') return order;
  throw new AvroError(`No enum constant org.apache.avro.Schema.Field.Order.${order.toUpperCase()}`);
}

const others = (json: JsonObject, keys: readonly string[]): ReadonlyMap<string, Json> =>
  new Map([...json].filter(([key]) => !keys.includes(key)));

/** The strings that Java's Double.parseDouble accepts, except hexadecimal numbers. */
const DOUBLE = /^([+-]?(?:NaN|Infinity|(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?))[fFdD]?$/;

/** The default of a float or double can be a string, since JSON has no NaN and Infinity. */
function defaultOf(value: Json | undefined, type: AvroType): Json | undefined {
  if (typeof value !== 'string' || (type.kind !== 'float' && type.kind !== 'double')) return value;
  const text = DOUBLE.exec(value.trim())?.[1];
  if (text === undefined) throw new AvroError(`For input string: "${value}"`);
  const number = Number(text);
  return new JsonNumber(Number.isFinite(number) ? canonicalDouble(number) : `"${number}"`);
}

/** Whether a value is a valid default. A default of a union can be of any branch. */
function isValidDefault(type: AvroType, value: Json | undefined): boolean {
  if (value === undefined) return false;
  // The type is still being parsed: it contains itself, so its definition cannot be checked yet.
  if (type.kind === 'reference') return true;
  switch (type.kind) {
    case 'string':
    case 'bytes':
    case 'enum':
    case 'fixed':
      return typeof value === 'string';
    case 'int':
    case 'long':
      return isWhole(value, type.kind === 'int' ? 32 : 64);
    case 'float':
    case 'double':
      return value instanceof JsonNumber;
    case 'boolean':
      return typeof value === 'boolean';
    case 'null':
      return value === null;
    case 'array':
      return isJsonArray(value) && value.every((element) => isValidDefault(type.items, element));
    case 'map':
      return isJsonObject(value) && [...value.values()].every((element) => isValidDefault(type.values, element));
    case 'union':
      return type.branches.some((branch) => isValidDefault(branch, value));
    case 'record':
      return (
        isJsonObject(value) &&
        type.fields.every((field) =>
          isValidDefault(field.type, value.has(field.name) ? value.get(field.name) : field.default),
        )
      );
  }
}

function isWhole(value: Json, bits: number): boolean {
  if (!(value instanceof JsonNumber) || !value.isInteger) return false;
  const [number, limit] = [BigInt(value.text), 1n << BigInt(bits - 1)];
  return number >= -limit && number < limit;
}
