/**
 * Converts the usual values to a message of protobufjs in one pass, which is three times as fast as the way through ProtoJSON.
 * Each function returns undefined for any other value, valid or not, and that way then decides.
 */
import protobuf, { type Field, type MapField, type Type } from 'protobufjs';
import { cached, hasFields, mapValues } from './objects.ts';

const MAX_DEPTH = 32;
const SURROGATE = /[\ud800-\udfff]/;

type Convert = (value: unknown, depth: number) => unknown;

const isText = (value: unknown): value is string => typeof value === 'string' && !SURROGATE.test(value);
const within =
  (lowest: number, highest: number): Convert =>
  (value) =>
    Number.isInteger(value) && (value as number) >= lowest && (value as number) <= highest
      ? (value as number) + 0
      : undefined;

function singleOf({ type, resolvedType }: Field): Convert | undefined {
  if (resolvedType?.fullName.match(/^\.(google\.protobuf|confluent\.type)\./)) return undefined;
  if (resolvedType instanceof protobuf.Type) return (value, depth) => plainMessage(resolvedType, value, depth + 1);
  if (resolvedType !== null) {
    const numbers = new Map<unknown, number>(Object.entries(resolvedType.values));
    return (value) => numbers.get(value);
  }
  if (type === 'string') return (value) => (isText(value) ? value : undefined);
  if (type === 'bool') return (value) => (typeof value === 'boolean' ? value : undefined);
  if (type === 'bytes') return undefined;
  if (type === 'double' || type === 'float')
    return (value) =>
      typeof value === 'number' && Math.abs(value) < 1e38 && !Object.is(value, -0) ? value : undefined;
  const isUnsigned = /^(uint|fixed)/.test(type);
  const highest = type.endsWith('64') ? Number.MAX_SAFE_INTEGER : 2 ** 31 - 1;
  return within(isUnsigned ? 0 : -highest, highest);
}

function converterOf(field: Field): Convert | undefined {
  const single = singleOf(field);
  if (single === undefined || !(field.map || field.repeated)) return single;
  if (field.map && (field as unknown as MapField).keyType !== 'string') return undefined;
  if (field.repeated)
    return (value, depth) => {
      const all = Array.isArray(value) ? value.map((each) => single(each, depth)) : undefined;
      return all?.includes(undefined) === false ? all : undefined;
    };
  return (value, depth) => {
    if (!hasFields(value)) return undefined;
    const all = mapValues(value, (each, key) => (isText(key) ? single(each, depth) : undefined));
    return Object.values(all).includes(undefined) ? undefined : all;
  };
}

/** The fields that need no check against other fields, by name; none if the message has a required one. */
const fieldsOf = cached((type: Type) => {
  const isAlone = ({ partOf, name }: Field): boolean => (partOf?.fieldsArray.length ?? 1) === 1 && !(name in {});
  const fields = type.fieldsArray.some(({ required }) => required) ? undefined : type.fieldsArray.filter(isAlone);
  return (
    fields &&
    new Map(fields.map((field) => [field.name, { hasPresence: field.hasPresence, convert: converterOf(field) }]))
  );
});

const isOfLibrary = cached((type: Type) => /^\.(google|confluent)\./.test(type.fullName));

export function plainMessage(type: Type, value: unknown, depth = 0): object | undefined {
  const fields = fieldsOf(type);
  if (fields === undefined || !hasFields(value) || depth > MAX_DEPTH || (depth === 0 && isOfLibrary(type)))
    return undefined;
  const message: Record<string, unknown> = {};
  for (const name of Object.keys(value)) {
    const field = fields.get(name);
    if (field?.convert === undefined) return undefined;
    const given = value[name];
    if (given === null) continue;
    const converted = field.convert(given, depth);
    if (converted === undefined) return undefined;
    // A field without presence is not written if it has its default.
    if (field.hasPresence || (converted !== 0 && converted !== '' && converted !== false)) message[name] = converted;
  }
  return message;
}
