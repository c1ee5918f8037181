/** Converts between users' values and those of avsc. */
import { isDate } from 'node:util/types';
import { isInstant } from '../../../base/index.ts';
import type { Type, types } from 'avsc';
import { annotated, plainOf } from '../annotated.ts';
import type { Codec, SchemaSource } from '../codec.ts';
import { parseJsonWithFractions } from '../exact-json.ts';
import { checkedText, choicesFor, misfit } from '../scalars.ts';
import { scalarReader, scalarWriter, type Convert, type Form } from './avro-scalars.ts';
import {
  avroTypeOf,
  checkBinary,
  definitionOf,
  elementTypeOf,
  maxElementsIn,
  readBinary,
  writeBinary,
} from './avro-types.ts';
import { Union, type Branch } from './avro-unions.ts';
import {
  attempt,
  cached,
  expandedSize,
  fieldConverter,
  hasFields,
  mapValues,
  withField,
  type Fields,
} from './objects.ts';

/** Such as `20.0`, which selects the double in a union with a long. */
const WHOLE_FRACTION = /\d(\.0+|(\.\d+)?[eE][+-]?\d+)\s*([,}\]]|$)/;

export function avroCodec(source: SchemaSource): Codec {
  const type = avroTypeOf(source);
  const normalize = (part: unknown): unknown => normalized(type, part);
  // Confluent's serializers write a value of the schema "bytes" without its length.
  const isRaw = kindOf(type) === 'bytes' && source.bare === undefined;
  const needsFractions = typesIn(type).values().some(hasMixedNumbers);
  return {
    decode: (payload, isStandardJson) => ({
      value: fromAvro(type, isRaw ? payload : readBinary(type, payload), isStandardJson ? 'standard' : 'plain'),
      normalize,
    }),
    encoder: (_, isStandardJson) => (value, json) => {
      const text = needsFractions ? (json?.toString() ?? '') : '';
      const given = WHOLE_FRACTION.test(text) ? parseJsonWithFractions(text) : value;
      const converted = toAvro(type, given, isStandardJson ? 'standard' : 'plain');
      return isRaw ? (converted as Buffer) : writeBinary(type, converted);
    },
    checker: () => {
      const size = expandedSize(type, innerTypesOf);
      const hasElements = typesIn(type).values().some(isCollection);
      return {
        check: (payload) => (isRaw ? undefined : checkBinary(type, payload)),
        recordName: () => definitionOf(type).name,
        // A node is read once, or once for each element.
        maxSteps: (bytes) => bytes + size * (hasElements ? maxElementsIn(bytes) : 1),
      };
    },
  };
}

const kindOf = (type: Type): unknown => definitionOf(type).type;

const unionOf = cached((union: Type) => new Union(union, writerOf));

const isCollection = (type: Type): boolean => kindOf(type) === 'array' || kindOf(type) === 'map';

function innerTypesOf(type: Type): Type[] {
  if (isCollection(type)) return [elementTypeOf(type)];
  if (kindOf(type) === 'record') return fieldsOf(type).map((field) => field.type);
  return kindOf(type) === 'union' ? unionOf(type).branches.map((branch) => branch.type) : [];
}

function typesIn(root: Type): ReadonlySet<Type> {
  const all = new Set([root]);
  for (const type of all) for (const inner of innerTypesOf(type)) all.add(inner);
  return all;
}

/** Whether a type is a union of an integer and a floating-point number. */
function hasMixedNumbers(type: Type): boolean {
  const branches = kindOf(type) === 'union' ? unionOf(type).branches : [];
  return [/^(int|long)$/, /^(float|double)$/].every((names) => branches.some(({ key }) => names.test(key)));
}

/** The fields of a record; `key` is the name in the values of avsc. */
const fieldsOf = cached((record: Type) =>
  (record as types.RecordType).fields.map(({ type, name: key }, at) => {
    const { name = '', default: fallback } = definitionOf(record).fields?.[at] ?? {};
    return { name, key, type, fallback };
  }),
);
const fieldTypes = cached((record: Type) => new Map(fieldsOf(record).map(({ name, type }) => [name, type])));
const fieldTypeOf = (record: Type, name: string): Type | undefined => fieldTypes(record).get(name);

const toAvro = (type: Type, value: unknown, form: Form = 'plain'): unknown => writerOf(type)(value, form);

/** A function for each type, so that no value waits for a look at the schema. A record can contain itself, so it finds its fields later. */
const writerOf = cached((type: Type): Convert => {
  const definition = definitionOf(type);
  const kind = definition.type;
  if (kind === 'union') {
    const union = unionOf(type);
    return (value, form) => union.write(value, form);
  }
  if (kind === 'record') return recordWriter(type);
  if (kind === 'array' || kind === 'map') {
    const element = writerOf(elementTypeOf(type));
    if (kind === 'map')
      return (value, form) => {
        if (!hasFields(value)) throw misfit(value, 'an object');
        return mapValues(value, (each, name) => fieldToAvro(checkedText(name), element, each, form));
      };
    return (value, form) => {
      if (!Array.isArray(value)) throw misfit(value, 'an array');
      const converted: unknown[] = [];
      for (let at = 0; at < value.length; at++) converted.push(fieldToAvro(at, element, value[at], form));
      return converted;
    };
  }
  return scalarWriter(definition);
});

function fieldToAvro(name: string | number, convert: Convert, value: unknown, form: Form): unknown {
  try {
    return convert(value, form);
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
  let convert: ReturnType<typeof fieldConverter<Form>> | undefined;
  return (value, form) => {
    if (!hasFields(value)) throw misfit(value, 'an object');
    convert ??= fieldConverter(
      fields.map((field) => ({ from: field.name, to: field.key, convert: fieldWriter(field) })),
    );
    const unknown = unknownField(record, value);
    if (unknown !== undefined)
      throw new Error(
        `${definitionOf(record).name ?? ''} has no field ${unknown}, only ${choicesFor(unknown, [...fieldTypes(record).keys()])}`,
      );
    const mayInherit = hasNameOfObject || value.constructor !== Object;
    return convert(mayInherit ? Object.assign(Object.create(null) as Fields, value) : value, form);
  };
}

function fieldWriter({ name, type, fallback }: ReturnType<typeof fieldsOf>[number]): Convert {
  const convert = writerOf(type);
  return (given, form) => {
    if (given !== undefined) return fieldToAvro(name, convert, given, form);
    if (fallback === undefined) throw new Error(`the field ${name} is missing`);
    return fieldToAvro(name, convert, fallback, 'default');
  };
}

const fromAvro = (type: Type, value: unknown, form: Form = 'plain'): unknown => readerOf(type)(value, form);

/** The reverse of `writerOf`. */
const readerOf = cached((type: Type): Convert => {
  const definition = definitionOf(type);
  const kind = definition.type;
  if (kind === 'union') return unionReader(unionOf(type));
  if (kind === 'array' || kind === 'map') {
    const element = readerOf(elementTypeOf(type));
    if (kind === 'map') return (value, form) => mapValues(value as Fields, (each) => element(each, form));
    return (value, form) => (value as readonly unknown[]).map((each) => element(each, form));
  }
  return kind === 'record' ? recordReader(type) : scalarReader(definition);
});

function recordReader(record: Type): Convert {
  let convert: ReturnType<typeof fieldConverter<Form>> | undefined;
  return (value, form) => {
    convert ??= fieldConverter(
      fieldsOf(record).map(({ name, key, type }) => ({ from: key, to: name, convert: readerOf(type) })),
    );
    return convert(value as Fields, form);
  };
}

function unionReader(union: Union): Convert {
  const readers = new Map(union.branches.map((branch) => [branch.key, { branch, read: readerOf(branch.type) }]));
  return (value, form) => {
    const [key = ''] = value === null ? [] : Object.keys(value as Fields);
    const { branch, read } = readers.get(key) ?? {};
    if (branch === undefined) return null;
    const inner = read?.((value as Fields)[key], form);
    return form === 'plain' ? union.print(branch, inner) : { [branch.name]: inner };
  };
}

const takesText = (type: Type): boolean =>
  kindOf(type) === 'string' ||
  (kindOf(type) === 'union' && unionOf(type).branches.some((each) => takesText(each.type)));

function normalized(type: Type, part: unknown): unknown {
  const kind = kindOf(type);
  if (kind === 'union' && (hasFields(part) || Array.isArray(part))) return normalizedUnion(unionOf(type), part);
  if (kind === 'array' && Array.isArray(part)) return part.map((each) => normalized(elementTypeOf(type), each));
  if (kind === 'map' && hasFields(part)) return mapValues(part, (each) => normalized(elementTypeOf(type), each));
  if (kind === 'record' && hasFields(part)) return mapValues(part, (each, name) => normalizedField(type, name, each));
  const value = attempt(() => fromAvro(type, toAvro(type, part))) ?? part;
  // A date names no branch, and matches any ISO text for its instant.
  return (isDate(part) || isInstant(part)) && takesText(type) && String(plainOf(value)).endsWith('Z') ? part : value;
}

/** Undefined stands for the default of the field. */
function normalizedField(record: Type, name: string, part: unknown): unknown {
  const type = fieldTypeOf(record, name);
  if (type === undefined) return part;
  if (part !== undefined) return normalized(type, part);
  const field = definitionOf(record).fields?.find((each) => each.name === name);
  return attempt(() => fromAvro(type, toAvro(type, field?.default, 'default')));
}

function normalizedUnion(union: Union, part: Fields | readonly unknown[]): unknown {
  const selected = attempt(() => union.select(part, 'plain').branch);
  const named = union.named(part);
  if (named !== undefined && named.branch === (selected ?? named.branch)) {
    const inner = normalized(named.branch.type, named.inner);
    const withName = { [named.branch.name]: inner };
    return union.needsName(named.branch, inner) ? withName : annotated(withName, inner);
  }
  const fits = ({ type, isUsual }: Branch): boolean =>
    isUsual(part) && (kindOf(type) !== 'record' || unknownField(type, part as Fields) === undefined);
  const branch = selected ?? union.branches.find(fits);
  return branch === undefined ? part : normalized(branch.type, part);
}
