/** Converts the part of a message that a test expects to the form that decoding returns. */
import protobuf, { type Field, type Type } from 'protobufjs';
import { plainOf } from '../annotated.ts';
import { decimalOf } from '../scalars.ts';
import { attempt, hasFields, mapValues, type Fields } from './objects.ts';
import { fromBytes, singleReaderOf } from './protobuf-reading.ts';
import { DECIMAL, hasNull, hasOwnForm } from './protobuf-types.ts';
import { fieldsOf, mapOf, singleWriterOf, toMessage } from './protobuf-writing.ts';

export function normalizedMessage(type: Type, part: unknown): unknown {
  if (hasFields(part) && type.fullName !== DECIMAL) return hasOwnForm(type) ? part : normalizedFields(type, part);
  // Lists and patterns in a google.protobuf.Value would become JSON.
  if (/\.(Struct|Value|ListValue)$/.test(type.fullName)) return part;
  const value = attempt(() => plainOf(fromBytes(type, type.encode(toMessage(type, part)).finish()))) ?? part;
  if (type.fullName !== DECIMAL || typeof value !== 'string' || !/^-?\d+(\.\d+)?$/.test(value)) return value;
  // Each record has its own scale, so the result is a pattern for any number of final zeros.
  const [whole = '', fraction = ''] = value.split('.');
  const digits = fraction.slice(0, decimalOf(value).scale);
  return new RegExp(digits === '' ? `^${whole}(\\.0+)?$` : `^${whole}\\.${digits}0*$`);
}

/** Gives the fields the names that they have in the schema. */
function normalizedFields(type: Type, part: Fields): Fields {
  const entries = Object.entries(part).flatMap(([name, given]): [string, unknown][] => {
    const field = fieldsOf(type).get(name)?.field;
    if (field === undefined || (name !== field.name && Object.hasOwn(part, field.name)))
      return given === undefined ? [] : [[name, given]];
    const single = (each: unknown): unknown => normalizedSingle(field, each);
    const map = mapOf(field, given);
    if (field.map) return [[field.name, hasFields(map) ? mapValues(map, single) : (map ?? {})]];
    if (field.repeated) return [[field.name, Array.isArray(given) ? given.map(single) : (given ?? [])]];
    return [[field.name, given === undefined && hasNull(field) ? given : single(given ?? null)]];
  });
  return Object.fromEntries(entries);
}

function normalizedSingle(field: Field, part: unknown): unknown {
  const { resolvedType, hasPresence } = field;
  if (resolvedType instanceof protobuf.Type) return normalizedMessage(resolvedType, part);
  const read = singleReaderOf(field);
  if (part === null) return hasPresence ? null : read(field.typeDefault, 'plain');
  // A date matches any ISO text for its instant.
  return field.type === 'string' ? part : (attempt(() => read(singleWriterOf(field)(part), 'plain')) ?? part);
}
