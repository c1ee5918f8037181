/** The schema with `normalize=true`: attributes sorted, names absolute (Confluent's AvroSchemaUtils.toNormalizedString). */
import { canonicalDouble } from '../../../../config/index.ts';
import { isJsonArray, isJsonObject, JsonNumber, sortedJson, type Json } from '../../../schema-json/index.ts';
import {
  isNamed,
  resolve,
  type Attributes,
  type AvroType,
  type Field,
  type Name,
  type NamedType,
  type Resolved,
} from './avro-type.ts';

/** Normalized types by original type. A type that contains itself is normalized once. */
type Done = Map<NamedType, AvroType>;

export function normalizeAvro(type: AvroType, done: Done = new Map()): AvroType {
  const resolved = resolve(type);
  if (isNamed(resolved)) return normalizeNamed(resolved, done);
  if (resolved.kind === 'union')
    return { kind: 'union', branches: resolved.branches.map((branch) => normalizeAvro(branch, done)) };
  const attributes = sorted(resolved);
  if (resolved.kind === 'array') return { kind: 'array', items: normalizeAvro(resolved.items, done), attributes };
  if (resolved.kind === 'map') return { kind: 'map', values: normalizeAvro(resolved.values, done), attributes };
  return { kind: resolved.kind, attributes };
}

function normalizeNamed(type: NamedType, done: Done): AvroType {
  const known = done.get(type);
  if (known !== undefined) return known;
  const reference = { kind: 'reference' as const, full: type.name.full, target: undefined as NamedType | undefined };
  done.set(type, reference);
  const common = {
    doc: type.doc === '' ? undefined : type.doc,
    aliases: [...type.aliases].sort(byFullName),
    attributes: sorted(type),
  };
  reference.target =
    type.kind === 'record'
      ? { ...type, ...common, isError: false, fields: type.fields.map((field) => normalizeField(field, done)) }
      : { ...type, ...common };
  return reference.target;
}

const byFullName = (a: Name, b: Name): number => (a.full < b.full ? -1 : a.full > b.full ? 1 : 0);

function normalizeField(field: Field, done: Done): Field {
  return {
    ...field,
    type: normalizeAvro(field.type, done),
    default: field.default === undefined ? undefined : defaultOf(field.default, field.type),
    aliases: [...field.aliases].sort(),
    attributes: new Map([...field.attributes].sort(byKey).map(([key, value]) => [key, sortedJson(value)])),
  };
}

const byKey = ([a]: readonly [string, Json], [b]: readonly [string, Json]): number => (a < b ? -1 : 1);

/** Required sizes of fixed types with a logical type. */
const SIZES: Readonly<Record<string, number>> = { uuid: 16, duration: 12 };
/** The types that each logical type of Avro 1.12 can have. With any other type, `logicalType` is an ordinary attribute. */
const LOGICAL_TYPES: Readonly<Record<string, readonly string[]>> = {
  decimal: ['bytes', 'fixed'],
  'big-decimal': ['bytes'],
  uuid: ['string', 'fixed'],
  duration: ['fixed'],
  date: ['int'],
  'time-millis': ['int'],
  'time-micros': ['long'],
  ...Object.fromEntries(
    ['timestamp', 'local-timestamp'].flatMap((name) =>
      ['millis', 'micros', 'nanos'].map((unit) => [`${name}-${unit}`, ['long']]),
    ),
  ),
};

/** Attributes by name. A valid logical type and its parameters come first. */
function sorted(type: Exclude<Resolved, { kind: 'union' }>): Attributes {
  const { attributes } = type;
  const logicalType = attributes.get('logicalType');
  const first: string[] = [];
  if (
    typeof logicalType === 'string' &&
    LOGICAL_TYPES[logicalType]?.includes(type.kind) === true &&
    (logicalType !== 'decimal' || attributes.get('precision') instanceof JsonNumber) &&
    (type.kind !== 'fixed' || (SIZES[logicalType] ?? type.size) === type.size)
  )
    first.push('logicalType');
  if (first.length > 0 && logicalType === 'decimal') {
    first.push('precision');
    if (attributes.has('scale') && (attributes.get('scale') as JsonNumber).text !== '0') first.push('scale');
  }
  const rest = [...attributes].filter(([key]) => !first.includes(key)).sort(byKey);
  return new Map([
    ...first.map((key) => [key, attributes.get(key) ?? null] as const),
    ...rest.map(([key, value]) => [key, sortedJson(value)] as const),
  ]);
}

/** Apache Avro reads a default as a value of a union's first type, and drops a string or number of another type. */
function defaultOf(value: Json, type: AvroType): Json | undefined {
  const resolved = resolve(type);
  const first = resolved.kind === 'union' ? resolved.branches[0] : resolved;
  const kind = first === undefined ? 'null' : resolve(first).kind;
  if (typeof value === 'string' && !['string', 'bytes', 'enum', 'fixed'].includes(kind)) return undefined;
  if (value instanceof JsonNumber && !['int', 'long', 'float', 'double'].includes(kind)) return undefined;
  return sortedJson(typed(value, type));
}

/** The shortest decimal with the same value in 32 bits. */
function shortestFloat(value: number): number {
  for (let digits = 1; digits < 9; digits++) {
    const short = Number(value.toPrecision(digits));
    if (Math.fround(short) === Math.fround(value)) return short;
  }
  return Number(value.toPrecision(9));
}

const isFinite = (value: Json): value is JsonNumber => value instanceof JsonNumber && Number.isFinite(value.value);

/** Converts a default to a value of its type: 1 as the default of a double becomes 1.0. */
function typed(value: Json, type: AvroType): Json {
  const resolved = resolve(type);
  switch (resolved.kind) {
    case 'union':
      return resolved.branches[0] === undefined ? value : typed(value, resolved.branches[0]);
    case 'float':
      return isFinite(value) ? new JsonNumber(canonicalDouble(shortestFloat(value.value))) : value;
    case 'double':
      return isFinite(value) ? new JsonNumber(canonicalDouble(value.value)) : value;
    case 'array':
      return isJsonArray(value) ? value.map((element) => typed(element, resolved.items)) : value;
    case 'map':
      return isJsonObject(value)
        ? new Map([...value].map(([key, each]) => [key, typed(each, resolved.values)]))
        : value;
    case 'record': {
      if (!isJsonObject(value)) return value;
      const types = new Map(resolved.fields.map((field) => [field.name, field.type]));
      return new Map(
        [...value].map(([key, each]) => [key, types.has(key) ? typed(each, types.get(key) as AvroType) : each]),
      );
    }
    default:
      return value;
  }
}
