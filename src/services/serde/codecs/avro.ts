/**
 * Converts between users' values and those of avsc. A union is its plain value. Avro's JSON form, `{ "branch": value }`, is accepted
 * too, and returned if the plain value would select another record of the union.
 */
import type { Type, types } from 'avsc';
import type { Codec, SchemaSource } from '../codec.ts';
import { misfit } from '../scalars.ts';
import { scalarFromAvro, scalarToAvro } from './avro-scalars.ts';
import { avroTypeOf, checkBinary, definitionOf, elementTypeOf, nameAt, readBinary } from './avro-types.ts';
import { attempt, hasFields, inField, mapValues, type Fields } from './objects.ts';

export function avroCodec(source: SchemaSource): Codec {
  const type = avroTypeOf(source);
  const normalize = (part: unknown): unknown => normalized(type, part);
  // Confluent's serializers write a value of the schema "bytes" without its length.
  const isRaw = kindOf(type) === 'bytes';
  return {
    decode: (payload, isStandardJson) => ({
      value: fromAvro(type, isRaw ? payload : readBinary(type, payload), isStandardJson),
      normalize,
    }),
    encoder: (_, isStandardJson) => (value) => {
      const converted = toAvro(type, value, isStandardJson);
      return isRaw ? (converted as Buffer) : type.toBuffer(converted);
    },
    checker: () => ({
      check: (payload) => (isRaw ? undefined : checkBinary(type, payload)),
      recordName: () => definitionOf(type).name,
    }),
  };
}

const kindOf = (type: Type): unknown => definitionOf(type).type;
const isObjectType = (type: Type): boolean => kindOf(type) === 'record' || kindOf(type) === 'map';

const fieldTypes = new WeakMap<Type, ReadonlyMap<string, Type>>();

function fieldTypeOf(record: Type, name: string): Type | undefined {
  let byName = fieldTypes.get(record);
  if (byName === undefined) {
    const { fields = [] } = definitionOf(record);
    byName = new Map((record as types.RecordType).fields.map(({ type }, at) => [fields[at]?.name ?? '', type]));
    fieldTypes.set(record, byName);
  }
  return byName.get(name);
}

/** The name of a branch in users' values, and in those of avsc. */
const branchNameOf = (branch: Type): string => definitionOf(branch).name ?? avscNameOf(branch);
const avscNameOf = ({ branchName = '' }: Type): string => branchName;

/** @param isDefault whether the value is in Avro's JSON encoding, as a default is, where bytes are characters up to U+00FF */
function toAvro(type: Type, value: unknown, isDefault = false): unknown {
  const kind = kindOf(type);
  const element = (each: unknown, at: string | number): unknown =>
    inField(at, () => toAvro(elementTypeOf(type), each, isDefault));
  if (kind === 'union') return unionToAvro(type, value, isDefault);
  if (kind === 'array') {
    if (!Array.isArray(value)) throw misfit(value, 'an array');
    return Array.from(value, element);
  }
  if (isObjectType(type)) {
    if (!hasFields(value)) throw misfit(value, 'an object');
    return kind === 'map' ? mapValues(value, element) : recordToAvro(type, value, isDefault);
  }
  const isLatin1 = isDefault && typeof value === 'string' && (kind === 'bytes' || kind === 'fixed');
  return scalarToAvro(definitionOf(type), isLatin1 ? Buffer.from(value, 'latin1') : value);
}

const unknownField = (record: Type, value: Fields): string | undefined =>
  Object.keys(value).find((name) => value[name] !== undefined && fieldTypeOf(record, name) === undefined);

function recordToAvro(record: Type, value: Fields, isDefault: boolean): Fields {
  const { name: recordName = '', fields = [] } = definitionOf(record);
  const unknown = unknownField(record, value);
  if (unknown !== undefined)
    throw new Error(`${recordName} has no field ${unknown}, only ${fields.map(({ name }) => name).join(', ')}`);
  return Object.fromEntries(
    fields.map(({ name, default: fallback }, at) => {
      const isGiven = Object.hasOwn(value, name) && value[name] !== undefined;
      const given = isGiven ? value[name] : fallback;
      if (given === undefined) throw new Error(`the field ${name} is missing`);
      return [nameAt(at), inField(name, () => toAvro(fieldTypeOf(record, name) as Type, given, isDefault || !isGiven))];
    }),
  );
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

const candidatesFor = (union: Type, value: unknown): readonly Type[] =>
  branchesOf(union)
    .filter((branch) => (kindOf(branch) === 'null') === (value === null))
    .sort((one, other) => PREFERRED.indexOf(kindOf(one)) - PREFERRED.indexOf(kindOf(other)));

/** Reads `{ "branch": value }`. */
function namedBranch(union: Type, value: unknown, nameOf = branchNameOf): { branch: Type; inner: unknown } | undefined {
  const [entry, second] = hasFields(value) ? Object.entries(value) : [];
  if (entry === undefined || second !== undefined) return undefined;
  const branch = branchesOf(union).find((each) => nameOf(each) === entry[0]);
  return branch && { branch, inner: entry[1] };
}

function unionToAvro(union: Type, value: unknown, isDefault: boolean): unknown {
  const named = namedBranch(union, value);
  const plain = candidatesFor(union, value).map((branch) => ({ branch, inner: value }));
  const reasons: string[] = [];
  for (const { branch, inner } of named === undefined ? plain : [named, ...plain]) {
    try {
      const converted = toAvro(branch, inner, isDefault);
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

/** @param isStandard for Avro's JSON encoding: every union names its branch, and bytes are characters up to U+00FF */
function fromAvro(type: Type, value: unknown, isStandard = false): unknown {
  switch (kindOf(type)) {
    case 'union': {
      const named = namedBranch(type, value, avscNameOf);
      if (named === undefined) return null;
      const inner = fromAvro(named.branch, named.inner, isStandard);
      return isStandard ? { [branchNameOf(named.branch)]: inner } : unambiguous(type, named.branch, inner);
    }
    case 'array':
      return (value as readonly unknown[]).map((each) => fromAvro(elementTypeOf(type), each, isStandard));
    case 'map':
      return mapValues(value as Fields, (each) => fromAvro(elementTypeOf(type), each, isStandard));
    case 'record':
      return Object.fromEntries(
        (type as types.RecordType).fields.map((field, at) => [
          definitionOf(type).fields?.[at]?.name,
          fromAvro(field.type, (value as Fields)[field.name], isStandard),
        ]),
      );
    default:
      return isStandard && Buffer.isBuffer(value)
        ? value.toString('latin1')
        : scalarFromAvro(definitionOf(type), value);
  }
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
