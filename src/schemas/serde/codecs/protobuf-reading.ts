/** Converts Protobuf's bytes to users' values, from which `toMessage` restores every field. */
import protobuf, { type Field, type MapField, type Type } from 'protobufjs';
import protojson from 'protobufjs/ext/protojson.js';
import { annotated, UNDECODED_BYTES, UNKNOWN_FIELDS } from '../annotated.ts';
import { decimalBytes, decimalText, floatValue, markedText, narrowed } from '../scalars.ts';
import { attempt, cached, hasFields, mapValues, setField, type Fields } from './objects.ts';
import {
  DECIMAL,
  hasNull,
  hasOwnForm,
  hasPresence,
  isLong,
  isUnsigned,
  jsonNameOf,
  payloadTypeOf,
  SPECIAL,
  wrappedFieldOf,
} from './protobuf-types.ts';

/**
 * `plain` has the field names of the schema, integers as numbers, and all fields. `standard` is ProtoJSON with the defaults of the fields
 * without presence, and `payload` is the ProtoJSON inside an Any, without them.
 */
type Form = 'plain' | 'standard' | 'payload';
type Read = (value: unknown, form: Form) => unknown;

/** proto2 allows any bytes in a string. */
class TextReader extends protobuf.BufferReader {
  override discardUnknown = false;

  override string(): string {
    const start = this.pos;
    const text = super.string();
    if (!text.includes('\ufffd')) return text;
    this.pos = start;
    return markedText(text, this.bytes());
  }
}

const bufferOf = (bytes: Uint8Array): Buffer => (Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes));
const base64Of = (bytes: unknown): string => bufferOf(bytes as Uint8Array).toString('base64');
const unknownOf = (message: Fields): Uint8Array[] | undefined => message['$unknowns'] as Uint8Array[] | undefined;
const bytesOf = (type: Type, message: object): Buffer => bufferOf(type.encode(message).finish());

export const fromBytes = (type: Type, bytes: Uint8Array, form: Form = 'plain'): unknown =>
  readerOf(type)(type.decode(new TextReader(bufferOf(bytes))), form);

/** A function for each type, so that no value waits for a look at the schema. */
const readerOf = cached((type: Type): Read => {
  if (type.fullName === DECIMAL) return decimalReader(fieldsReader(type));
  if (!hasOwnForm(type)) return fieldsReader(type);
  const wrapped = wrappedFieldOf(type);
  const read = wrapped ? singleReaderOf(wrapped) : SPECIAL.test(type.fullName) ? specialReader(type) : anyReader(type);
  return (value, form) => {
    const message = value as Fields;
    const json = unknownOf(message) === undefined ? read(wrapped ? message['value'] : message, form) : undefined;
    return json === undefined ? { [UNDECODED_BYTES]: base64Of(bytesOf(type, message)) } : json;
  };
});

/** The function returns undefined if ProtoJSON has no exact form, as for NaN in a Struct or a time after the year 9999. */
function specialReader(type: Type): Read {
  const isFlat = /\.(Timestamp|Duration)$/.test(type.fullName);
  return (message) =>
    attempt(() => {
      const json: unknown = protojson.toJson(type, message as object);
      if (isFlat) return json;
      const isExact = bytesOf(type, protojson.fromJson(type, json)).equals(bytesOf(type, message as object));
      return isExact && !(hasFields(json) && Object.hasOwn(json, UNDECODED_BYTES)) ? json : undefined;
    });
}

/** The payloads that are being read. */
let depth = 0;

function anyReader(any: Type): Read {
  return (message) => {
    const { type_url: url, value: bytes } = message as { type_url: string; value: Uint8Array };
    if (url === '' && bytes.length === 0) return {};
    const type = depth < protobuf.util.recursionLimit ? payloadTypeOf(any, url) : undefined;
    depth++;
    const json = type && attempt(() => fromBytes(type, bytes, 'payload'));
    depth--;
    if (type === undefined || json === undefined) return { '@type': url, [UNDECODED_BYTES]: base64Of(bytes) };
    return hasOwnForm(type) ? { '@type': url, value: json } : { '@type': url, ...(json as Fields) };
  };
}

/** A decimal is text if that determines its fields. */
function decimalReader(readFields: Read): Read {
  return (message, form) => {
    if (form !== 'plain') return readFields(message, form);
    const { value, precision, scale } = message as { value: Uint8Array; precision: number; scale: number };
    const text = decimalText(value, scale);
    if (
      scale < 0 ||
      unknownOf(message as Fields) !== undefined ||
      !decimalBytes(text, { scale }).equals(bufferOf(value))
    )
      return annotated(readFields(message, form) as Fields, text);
    const digits = decimalText(value, 0).replace('-', '').length;
    return precision === digits ? text : annotated({ decimal: text, precision }, text);
  };
}

function fieldsReader(type: Type): Read {
  // A message can contain itself, so it finds its fields later.
  let fields: readonly (readonly [Field, jsonName: string, Read, hasPresence: boolean, hasNull: boolean])[] | undefined;
  return (value, form) => {
    fields ??= type.fieldsArray.map((each) => [
      each,
      jsonNameOf(each),
      fieldReader(each),
      hasPresence(each),
      hasNull(each),
    ]);
    const [message, result] = [value as Fields, {}];
    for (const [field, jsonName, read, isTracked, isNullable] of fields) {
      const { name } = field;
      const isShown = isTracked || form === 'payload' ? Object.hasOwn(message, name) : true;
      const json = isShown ? read(message[name], form) : isNullable ? undefined : unsetOf(field, form);
      if (json !== undefined) setField(result, form === 'plain' ? name : jsonName, json);
    }
    const unknown = unknownOf(message);
    if (unknown !== undefined) setField(result, UNKNOWN_FIELDS, base64Of(Buffer.concat(unknown)));
    return result;
  };
}

const unsetOf = (field: Field, form: Form): null | undefined =>
  form === 'plain' || (form === 'standard' && !field.hasPresence) ? null : undefined;

/** The function returns undefined for an empty list or map in a payload. */
function fieldReader(field: Field): Read {
  const single = singleReaderOf(field);
  const isOmitted = (value: unknown, form: Form): boolean =>
    form === 'payload' && Object.keys(value as object).length === 0;
  if (field.repeated)
    return (value, form) =>
      isOmitted(value, form) ? undefined : (value as unknown[]).map((each) => single(each, form));
  if (!field.map) return single;
  const { keyType } = field as unknown as MapField;
  // protobufjs keeps a key of 64 bits as eight characters.
  const keyOf = (key: string): string =>
    key.length === 8 ? longText(protobuf.util.longFromHash(key, isUnsigned(keyType))) : key;
  return (value, form) => {
    if (isOmitted(value, form)) return undefined;
    const map = mapValues(value as Fields, (each) => single(each, form));
    return isLong(keyType) ? Object.fromEntries(Object.entries(map).map(([key, each]) => [keyOf(key), each])) : map;
  };
}

const longText = (long: unknown): string => (long as { toString(): string }).toString();

export const singleReaderOf = cached((field: Field): Read => {
  const { resolvedType, type } = field;
  if (resolvedType instanceof protobuf.Type) return (value, form) => readerOf(resolvedType)(value, form);
  if (resolvedType instanceof protobuf.Enum) {
    const isNull = hasNull(field);
    return (value, form) =>
      isNull && value === 0 && form !== 'plain' ? null : (resolvedType.valuesById[value as number] ?? value);
  }
  if (isLong(type))
    return (value, form) => {
      if (form !== 'plain') return longText(value);
      const number = (value as { toNumber?: () => number }).toNumber?.();
      return Number.isSafeInteger(number) ? number : narrowed(BigInt(longText(value)));
    };
  if (type === 'float' || type === 'double') return (value) => floatValue(value as number, type);
  return type === 'bytes' ? base64Of : (value) => value;
});
