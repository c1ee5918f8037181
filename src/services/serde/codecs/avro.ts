/**
 * Converts between users' values and those of avsc. A union is its plain value. Avro's JSON form, `{ "branch": value }`, is accepted
 * too, and returned if the plain value would select another record of the union.
 */
import type { Type, types } from 'avsc';
import type { Codec, SchemaSource } from '../codec.ts';
import { misfit } from '../scalars.ts';
import { scalarFromAvro, scalarToAvro } from './avro-scalars.ts';
import { avroTypeOf, checkBinary, definitionOf, elementTypeOf, readBinary, writeBinary } from './avro-types.ts';
import { attempt, cached, fieldConverter, hasFields, mapValues, withField, type Fields } from './objects.ts';

export function avroCodec(source: SchemaSource): Codec {
  const type = avroTypeOf(source);
  const normalize = (part: unknown): unknown => normalized(type, part);
  // Confluent's serializers write a value of the schema "bytes" without its length.
  const isRaw = kindOf(type) === 'bytes' && source.bare === undefined;
  return {
    decode: (payload, isStandardJson) => ({
      value: fromAvro(type, isRaw ? payload : readBinary(type, payload), isStandardJson),
      normalize,
    }),
    encoder: (_, isStandardJson) => (value) => {
      const converted = toAvro(type, value, isStandardJson);
      return isRaw ? (converted as Buffer) : writeBinary(type, converted);
    },
    checker: () => ({
      check: (payload) => (isRaw ? undefined : checkBinary(type, payload)),
      recordName: () => definitionOf(type).name,
    }),
  };
}

const kindOf = (type: Type): unknown => definitionOf(type).type;
const isObjectType = (type: Type): boolean => kindOf(type) === 'record' || kindOf(type) === 'map';

/** @param isStandard for Avro's JSON encoding, as in a default: every union names its branch, and bytes are characters up to U+00FF */
type Convert = (value: unknown, isStandard: boolean) => unknown;

/** The fields of a record; `key` is the name in the values of avsc. */
const fieldsOf = cached((record: Type) =>
  (record as types.RecordType).fields.map(({ type, name: key }, at) => {
    const { name = '', default: fallback } = definitionOf(record).fields?.[at] ?? {};
    return { name, key, type, fallback };
  }),
);
const fieldTypes = cached((record: Type) => new Map(fieldsOf(record).map(({ name, type }) => [name, type])));
const fieldTypeOf = (record: Type, name: string): Type | undefined => fieldTypes(record).get(name);

/** The name of a branch in users' values, and in those of avsc. */
const branchNameOf = (branch: Type): string => definitionOf(branch).name ?? avscNameOf(branch);
const avscNameOf = cached(({ branchName = '' }: Type): string => branchName);

const toAvro = (type: Type, value: unknown, isStandard = false): unknown => writerOf(type)(value, isStandard);

/** A function for each type, so that no value waits for a look at the schema. A record can contain itself, so it finds its fields later. */
const writerOf = cached((type: Type): Convert => {
  const definition = definitionOf(type);
  const kind = definition.type;
  if (kind === 'union') return (value, isStandard) => unionToAvro(type, value, isStandard);
  if (kind === 'record') return recordWriter(type);
  if (kind === 'array' || kind === 'map') {
    const element = writerOf(elementTypeOf(type));
    if (kind === 'map')
      return (value, isStandard) => {
        if (!hasFields(value)) throw misfit(value, 'an object');
        return mapValues(value, (each, name) => fieldToAvro(name, element, each, isStandard));
      };
    return (value, isStandard) => {
      if (!Array.isArray(value)) throw misfit(value, 'an array');
      const converted: unknown[] = [];
      for (let at = 0; at < value.length; at++) converted.push(fieldToAvro(at, element, value[at], isStandard));
      return converted;
    };
  }
  if (kind === 'bytes' || kind === 'fixed')
    return (value, isStandard) =>
      scalarToAvro(definition, isStandard && typeof value === 'string' ? Buffer.from(value, 'latin1') : value);
  return (value) => scalarToAvro(definition, value);
});

function fieldToAvro(name: string | number, convert: Convert, value: unknown, isStandard: boolean): unknown {
  try {
    return convert(value, isStandard);
  } catch (error) {
    throw withField(name, error);
  }
}

function unknownField(record: Type, value: Fields): string | undefined {
  const known = fieldTypes(record);
  return Object.keys(value).find((name) => !known.has(name) && value[name] !== undefined);
}

function recordWriter(record: Type): Convert {
  const fields = fieldsOf(record);
  // Such as `toString`, which must not stand for a missing field.
  const hasNameOfObject = fields.some(({ name }) => name in {});
  let convert: ReturnType<typeof fieldConverter<boolean>> | undefined;
  return (value, isStandard) => {
    if (!hasFields(value)) throw misfit(value, 'an object');
    convert ??= fieldConverter(
      fields.map((field) => ({ from: field.name, to: field.key, convert: fieldWriter(field) })),
    );
    const unknown = unknownField(record, value);
    if (unknown !== undefined)
      throw new Error(
        `${definitionOf(record).name ?? ''} has no field ${unknown}, only ${fields.map(({ name }) => name).join(', ')}`,
      );
    const mayInherit = hasNameOfObject || value.constructor !== Object;
    return convert(mayInherit ? Object.assign(Object.create(null) as Fields, value) : value, isStandard);
  };
}

function fieldWriter({ name, type, fallback }: ReturnType<typeof fieldsOf>[number]): Convert {
  const convert = writerOf(type);
  return (given, isStandard) => {
    if (given !== undefined) return fieldToAvro(name, convert, given, isStandard);
    if (fallback === undefined) throw new Error(`the field ${name} is missing`);
    return fieldToAvro(name, convert, fallback, true);
  };
}

/** A plain value selects the first of these kinds that accepts it, so that text stays text and numbers stay exact. */
const PREFERRED: readonly unknown[] = [
  'enum',
  'string',
  'int',
  'long',
  'fixed',
  'bytes',
  'double',
  'float',
  'record',
  'map',
];

const branchesOf = (union: Type): readonly Type[] => (union as types.WrappedUnionType).types;

const preferredBranches = cached((union: Type) => {
  const ordered = branchesOf(union).toSorted(
    (one, other) => PREFERRED.indexOf(kindOf(one)) - PREFERRED.indexOf(kindOf(other)),
  );
  return {
    nulls: ordered.filter((each) => kindOf(each) === 'null'),
    others: ordered.filter((each) => kindOf(each) !== 'null'),
  };
});

const candidatesFor = (union: Type, value: unknown): readonly Type[] =>
  preferredBranches(union)[value === null ? 'nulls' : 'others'];

/** Reads `{ "branch": value }`. */
function namedBranch(union: Type, value: unknown, nameOf = branchNameOf): { branch: Type; inner: unknown } | undefined {
  if (!hasFields(value)) return undefined;
  const names = Object.keys(value);
  const branch = names.length === 1 ? branchesOf(union).find((each) => nameOf(each) === names[0]) : undefined;
  return branch && { branch, inner: value[names[0] as string] };
}

function unionToAvro(union: Type, value: unknown, isStandard: boolean): unknown {
  const named = namedBranch(union, value);
  const plain = candidatesFor(union, value).map((branch) => ({ branch, inner: value }));
  const reasons: string[] = [];
  for (const { branch, inner } of named === undefined ? plain : [named, ...plain]) {
    try {
      const converted = toAvro(branch, inner, isStandard);
      return converted === null ? null : { [avscNameOf(branch)]: converted };
    } catch (error) {
      reasons.push((error as Error).message);
    }
  }
  throw reasons.length === 0 ? misfit(value, 'in the union') : new Error(reasons.join('; '));
}

/** Adds the name of the branch to a value that would select another branch without it. */
function unambiguous(union: Type, branch: Type, value: unknown): unknown {
  if (!isObjectType(branch)) return value;
  const candidates = candidatesFor(union, value).filter(isObjectType);
  const earlier = candidates.slice(0, candidates.indexOf(branch));
  const isAmbiguous = earlier.some((other) => attempt(() => toAvro(other, value)) !== undefined);
  return isAmbiguous ? { [branchNameOf(branch)]: value } : value;
}

const fromAvro = (type: Type, value: unknown, isStandard = false): unknown => readerOf(type)(value, isStandard);

/** The reverse of `writerOf`. */
const readerOf = cached((type: Type): Convert => {
  const definition = definitionOf(type);
  const kind = definition.type;
  if (kind === 'union') return (value, isStandard) => unionFromAvro(type, value, isStandard);
  if (kind === 'array' || kind === 'map') {
    const element = readerOf(elementTypeOf(type));
    if (kind === 'map') return (value, isStandard) => mapValues(value as Fields, (each) => element(each, isStandard));
    return (value, isStandard) => (value as readonly unknown[]).map((each) => element(each, isStandard));
  }
  if (kind === 'record') return recordReader(type);
  if (kind === 'string' || kind === 'int' || kind === 'boolean') return (value) => value;
  return (value, isStandard) =>
    isStandard && Buffer.isBuffer(value) ? value.toString('latin1') : scalarFromAvro(definition, value);
});

function recordReader(record: Type): Convert {
  let convert: ReturnType<typeof fieldConverter<boolean>> | undefined;
  return (value, isStandard) => {
    convert ??= fieldConverter(
      fieldsOf(record).map(({ name, key, type }) => ({ from: key, to: name, convert: readerOf(type) })),
    );
    return convert(value as Fields, isStandard);
  };
}

function unionFromAvro(union: Type, value: unknown, isStandard: boolean): unknown {
  const named = namedBranch(union, value, avscNameOf);
  if (named === undefined) return null;
  const inner = fromAvro(named.branch, named.inner, isStandard);
  return isStandard ? { [branchNameOf(named.branch)]: inner } : unambiguous(union, named.branch, inner);
}

function normalized(type: Type, part: unknown): unknown {
  const kind = kindOf(type);
  if (kind === 'union' && (hasFields(part) || Array.isArray(part))) return normalizedUnion(type, part);
  if (kind === 'array' && Array.isArray(part)) return part.map((each) => normalized(elementTypeOf(type), each));
  if (kind === 'map' && hasFields(part)) return mapValues(part, (each) => normalized(elementTypeOf(type), each));
  if (kind === 'record' && hasFields(part)) return mapValues(part, (each, name) => normalizedField(type, name, each));
  return attempt(() => fromAvro(type, toAvro(type, part)), part);
}

/** Undefined stands for the default of the field. */
function normalizedField(record: Type, name: string, part: unknown): unknown {
  const type = fieldTypeOf(record, name);
  if (type === undefined) return part;
  if (part !== undefined) return normalized(type, part);
  const field = definitionOf(record).fields?.find((each) => each.name === name);
  return attempt(() => fromAvro(type, toAvro(type, field?.default, true)));
}

function normalizedUnion(union: Type, part: Fields | readonly unknown[]): unknown {
  const named = namedBranch(union, part);
  if (named !== undefined) return unambiguous(union, named.branch, normalized(named.branch, named.inner));
  const selected = namedBranch(
    union,
    attempt(() => toAvro(union, part)),
    avscNameOf,
  )?.branch;
  const fits = (branch: Type): boolean => {
    if (!hasFields(part)) return kindOf(branch) === 'array';
    return kindOf(branch) === 'map' || (kindOf(branch) === 'record' && unknownField(branch, part) === undefined);
  };
  const branch = selected ?? candidatesFor(union, part).find(fits);
  return branch === undefined ? part : normalized(branch, part);
}
