/** The kinds of Protobuf's types, as reading and writing both need them. */
import protobuf, { type Field, type Type } from 'protobufjs';
import { attempt } from './objects.ts';

export const ANY = '.google.protobuf.Any';
export const DECIMAL = '.confluent.type.Decimal';
const WRAPPER = /^\.google\.protobuf\.(Double|Float|U?Int(32|64)|Bool|String|Bytes)Value$/;
/** The other types that have a form of their own in ProtoJSON. */
export const SPECIAL = /^\.google\.protobuf\.(Timestamp|Duration|FieldMask|Struct|Value|ListValue)$/;

export const isLong = (type: string): boolean => Object.hasOwn(protobuf.types.long, type);
export const isUnsigned = (type: string): boolean => /^(uint|fixed)/.test(type);

export const wrappedFieldOf = (type: Type): Field | undefined =>
  WRAPPER.test(type.fullName) ? type.fields['value'] : undefined;

/** In an Any, such a type is the member `value`. */
export const hasOwnForm = ({ fullName }: Type): boolean =>
  fullName === ANY || SPECIAL.test(fullName) || WRAPPER.test(fullName);

/** protobufjs does not count the fields that hold a message. */
export const hasPresence = ({ hasPresence: isTracked, resolvedType, repeated, map }: Field): boolean =>
  isTracked || (resolvedType instanceof protobuf.Type && !repeated && !map);

/** Whether null is a value of a field, and cannot mean that it is not set. */
export const hasNull = ({ resolvedType }: Field): boolean =>
  /^\.google\.protobuf\.(Null)?Value$/.test(resolvedType?.fullName ?? '');

/** The name of an extension is its full name, with a dot before it. */
export const jsonNameOf = ({ name, jsonName }: Field): string =>
  name.startsWith('.') ? `[${name.slice(1)}]` : jsonName;

/** Undefined if the schema does not have the type of this URL. */
export function payloadTypeOf({ root }: Type, url: string): Type | undefined {
  const name = `.${url.slice(url.lastIndexOf('/') + 1)}`;
  const found = attempt(() => root.lookup(name));
  return found instanceof protobuf.Type && found.fullName === name ? found : undefined;
}
