/**
 * Converts between users' values and the messages of protobufjs. The input is ProtoJSON, or has dates, bytes and bigints. The output
 * has the field names of the schema, integers as numbers, and the defaults of fields without presence.
 */
import { types } from 'node:util';
import protobuf, { type Field, type MapField, type Type } from 'protobufjs';
import protojson from 'protobufjs/ext/protojson.js';
import { exactJson, numberText } from '../exact-json.ts';
import { bytesOfBase64, decimalBytes, decimalOf, decimalText, floatValue, misfit, narrowed } from '../scalars.ts';
import { attempt, cached, fieldConverter, hasFields, inField, mapValues, type Fields } from './objects.ts';
import { FROM_ENTRIES } from './protobuf-maps.ts';
import { plainMessage } from './protobuf-plain.ts';

const DECIMAL = '.confluent.type.Decimal';
const WRAPPER = /^\.google\.protobuf\.(Double|Float|U?Int(32|64)|Bool|String|Bytes)Value$/;
/** The other types that have a form of their own in ProtoJSON. */
const SPECIAL = /^\.google\.protobuf\.(Any|Timestamp|Duration|FieldMask|Struct|Value|ListValue)$/;

const isLong = (type: string): boolean => Object.hasOwn(protobuf.types.long, type);
const messageTypeOf = ({ resolvedType }: Field): Type | undefined =>
  resolvedType instanceof protobuf.Type ? resolvedType : undefined;
const wrappedFieldOf = (type: Type): Field | undefined =>
  WRAPPER.test(type.fullName) ? type.fields['value'] : undefined;

/** A map that the schema declares as repeated entries can also be given in that form. */
const mapOf = (entries: readonly unknown[]): unknown =>
  entries.every(hasFields)
    ? Object.fromEntries(entries.map(({ key, value }) => [numberText(key) ?? key, value]))
    : entries;

/** Converts each single value in the fields of a message, and gives the fields the names that they have in the schema. */
function mapFields(type: Type, value: Fields, convert: (field: Field, single: unknown) => unknown): Fields {
  const entries = Object.entries(value).flatMap(([name, given]): [string, unknown][] => {
    const field = Object.hasOwn(type.fields, name)
      ? type.fields[name]
      : type.fieldsArray.find(({ jsonName }) => jsonName === name);
    if (field === undefined || (name !== field.name && Object.hasOwn(value, field.name)))
      return given === undefined ? [] : [[name, given]];
    const single = (each: unknown): unknown => inField(name, () => convert(field, each));
    if (field.map) {
      const map = Array.isArray(given) && field.getOption(FROM_ENTRIES) === true ? mapOf(given) : given;
      return [[field.name, hasFields(map) ? mapValues(map, single) : (map ?? {})]];
    }
    if (field.repeated) return [[field.name, Array.isArray(given) ? given.map(single) : (given ?? [])]];
    return [[field.name, single(given ?? null)]];
  });
  return Object.fromEntries(entries);
}

function messageJson(type: Type, value: unknown): unknown {
  const wrapped = wrappedFieldOf(type);
  if (wrapped !== undefined) return singleJson(wrapped, value);
  if (SPECIAL.test(type.fullName)) return JSON.parse(exactJson(value));
  if (hasFields(value)) {
    const fields = mapFields(type, value, singleJson);
    const missing = type.fieldsArray.find(({ required, name }) => required && (fields[name] ?? null) === null);
    if (missing !== undefined) throw new Error(`the field ${missing.name} is missing`);
    // protobufjs would read a Map or a date as an empty map.
    const wrong = type.fieldsArray.find(({ map, name }) => map && !hasFields(fields[name] ?? {}));
    if (wrong !== undefined) throw misfit(fields[wrong.name], `an object for ${wrong.name}`);
    return fields;
  }
  if (type.fullName !== DECIMAL) throw misfit(value, 'an object');
  const written = typeof value === 'string' ? /\.(\d+)$/.exec(value)?.[1]?.length : undefined;
  const scale = written ?? decimalOf(value).scale;
  const bytes = decimalBytes(value, { scale });
  return { value: bytes.toString('base64'), precision: decimalText(bytes, 0).replace('-', '').length, scale };
}

function singleJson(field: Field, value: unknown): unknown {
  if (value === null) return null;
  const type = messageTypeOf(field);
  if (type !== undefined) return messageJson(type, value);
  if (field.type === 'bytes') return bytesOfBase64(value).toString('base64');
  if (isLong(field.type)) {
    const { unscaled, scale } = decimalOf(value);
    if (scale > 0) throw misfit(value, 'an integer');
    return String(unscaled);
  }
  if (typeof value === 'number') return floatValue(value, 'double');
  if (types.isDate(value)) return value.toISOString();
  return numberText(value) === undefined ? value : Number(numberText(value));
}

export const toMessage = (type: Type, value: unknown): object => plainMessage(type, value) ?? viaProtoJson(type, value);

export const viaProtoJson = (type: Type, value: unknown): object => protojson.fromJson(type, messageJson(type, value));

export const fromMessage = (type: Type, message: object): unknown => readerOf(type)(message as Fields);

/** A function for each type, so that no value waits for a look at the schema. */
const readerOf = cached((type: Type): ((message: Fields) => unknown) => {
  const wrapped = wrappedFieldOf(type);
  if (wrapped !== undefined) return (message) => singleValue(wrapped, message['value']);
  if (type.fullName === DECIMAL)
    return (message) => decimalText(message['value'] as Uint8Array, message['scale'] as number);
  if (SPECIAL.test(type.fullName)) return (message): unknown => protojson.toJson(type, message);
  const convert = fieldConverter(
    type.fieldsArray.map((field) => ({ from: field.name, to: field.name, convert: fieldReader(field) })),
  );
  return (message) => convert(message, message);
});

/** The function returns null for a field with presence that is not set. */
function fieldReader(field: Field): (value: unknown, message: Fields) => unknown {
  const single = singleReaderOf(field);
  if (field.repeated) return (value) => (value as readonly unknown[]).map(single);
  if (!field.map)
    return field.hasPresence ? (value, message) => (Object.hasOwn(message, field.name) ? single(value) : null) : single;
  const { keyType } = field as unknown as MapField;
  if (!isLong(keyType)) return (value) => mapValues(value as Fields, single);
  const keyOf = (key: string): string => longText(protobuf.util.longFromKey(key, /^(uint|fixed)/.test(keyType)));
  return (value) =>
    Object.fromEntries(Object.entries(value as Fields).map(([key, each]) => [keyOf(key), single(each)]));
}

const longText = (long: unknown): string => (long as { toString(): string }).toString();

const singleValue = (field: Field, value: unknown): unknown => singleReaderOf(field)(value);

const singleReaderOf = cached((field: Field): ((value: unknown) => unknown) => {
  const convert = presentReaderOf(field);
  return (value) => (value === null || value === undefined ? null : convert(value));
});

function presentReaderOf({ resolvedType, type }: Field): (value: unknown) => unknown {
  if (resolvedType instanceof protobuf.Type) return (value) => fromMessage(resolvedType, value as object);
  if (resolvedType instanceof protobuf.Enum) return (value) => resolvedType.valuesById[value as number] ?? value;
  if (isLong(type))
    return (value) => {
      const number = (value as { toNumber?: () => number }).toNumber?.();
      return Number.isSafeInteger(number) ? number : narrowed(BigInt(longText(value)));
    };
  if (type === 'float' || type === 'double') return (value) => floatValue(value as number, type);
  return type === 'bytes' ? (value) => Buffer.from(value as Uint8Array).toString('base64') : (value) => value;
}

export function normalizedMessage(type: Type, part: unknown): unknown {
  if (hasFields(part) && type.fullName !== DECIMAL)
    return SPECIAL.test(type.fullName) ? part : mapFields(type, part, normalizedSingle);
  // Lists and patterns in a google.protobuf.Value would become JSON.
  if (/\.(Struct|Value|ListValue)$/.test(type.fullName)) return part;
  const value = attempt(() => fromMessage(type, type.decode(type.encode(toMessage(type, part)).finish())), part);
  if (type.fullName !== DECIMAL || typeof value !== 'string' || !/^-?\d+(\.\d+)?$/.test(value)) return value;
  // Each record has its own scale, so the result is a pattern for any number of final zeros.
  const [whole = '', fraction = ''] = value.split('.');
  const digits = fraction.slice(0, decimalOf(value).scale);
  return new RegExp(digits === '' ? `^${whole}(\\.0+)?$` : `^${whole}\\.${digits}0*$`);
}

function normalizedSingle(field: Field, part: unknown): unknown {
  const type = messageTypeOf(field);
  if (type !== undefined) return normalizedMessage(type, part);
  if (part === null) return field.hasPresence ? null : singleValue(field, field.typeDefault);
  if (field.type === 'bytes' || isLong(field.type) || field.resolvedType !== null)
    return attempt(
      () => (field.type === 'bytes' ? singleJson(field, part) : singleValue(field, singleJson(field, part))),
      part,
    );
  const number = Number(
    typeof part === 'string' && part !== '' ? part : typeof part === 'number' ? part : numberText(part),
  );
  const isNumber =
    field.type !== 'string' && field.type !== 'bool' && (!Number.isNaN(number) || typeof part === 'number');
  return isNumber ? singleValue(field, number) : part;
}
