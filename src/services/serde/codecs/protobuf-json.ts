import protobuf, { type Field, type Type } from 'protobufjs';
import protojson from 'protobufjs/ext/protojson.js';
import { mapValues, type Fields } from './objects.ts';

/** ProtoJSON, with the defaults of the fields without presence. */
export const protoJson = (type: Type, message: object): unknown => withDefaults(type, protojson.toJson(type, message));

function withDefaults(type: Type, json: unknown): unknown {
  if (type.fullName.startsWith('.google.protobuf.')) return json;
  const fields = json as Fields;
  return Object.fromEntries(
    type.fieldsArray.flatMap((field) => {
      const { jsonName, resolvedType } = field;
      if (!Object.hasOwn(fields, jsonName)) return field.hasPresence ? [] : [[jsonName, defaultOf(field)]];
      const value = fields[jsonName];
      if (!(resolvedType instanceof protobuf.Type)) return [[jsonName, value]];
      const nested = (each: unknown): unknown => withDefaults(resolvedType, each);
      if (field.map) return [[jsonName, mapValues(value as Fields, nested)]];
      return [[jsonName, field.repeated ? (value as unknown[]).map(nested) : nested(value)]];
    }),
  );
}

function defaultOf({ map, repeated, type, resolvedType }: Field): unknown {
  if (map || repeated) return map ? {} : [];
  if (resolvedType !== null) return resolvedType instanceof protobuf.Enum ? resolvedType.valuesById[0] : null;
  if (type === 'string' || type === 'bytes') return '';
  return type === 'bool' ? false : Object.hasOwn(protobuf.types.long, type) ? '0' : 0;
}
