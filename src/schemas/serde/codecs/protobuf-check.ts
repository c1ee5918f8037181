/** Finds the field of a Protobuf message that does not fit. A decoder takes a field with another wire type for an unknown one. */
import { isUtf8 } from 'node:buffer';
import protobuf, { type Field, type Reader, type Type } from 'protobufjs';
import { cached, withField } from './objects.ts';
import { WIRE_TYPE } from './protobuf-groups.ts';

/** Up to this length, a loop finds ASCII faster than a native call. */
const SHORT_TEXT_BYTES = 128;
const MAX_VARINT_BYTES = 10;
const SCALARS: Readonly<Record<string, number | undefined>> = protobuf.types.basic;

/** proto2 allows any bytes in a string. */
const needsUtf8 = (field: Field): boolean =>
  (field as { readonly _features?: { readonly utf8_validation?: string } })._features?.utf8_validation !== 'NONE';

const hasRequired = cached((type: Type) => type.fieldsArray.some(({ required }) => required));

function isUtf8At(bytes: Uint8Array, start: number, end: number): boolean {
  let at = start;
  if (end - start <= SHORT_TEXT_BYTES) while (at < end && (bytes[at] as number) < 0x80) at++;
  return at === end || isUtf8(bytes.subarray(at, end));
}

function checkField(field: Field, wireType: number, reader: Reader, depth: number): boolean {
  const { map, repeated, resolvedType: type } = field;
  const isMessage = type instanceof protobuf.Type;
  const ofMessage = field.delimited ? WIRE_TYPE.group : WIRE_TYPE.length;
  const expected = map ? WIRE_TYPE.length : isMessage ? ofMessage : (SCALARS[field.type] ?? WIRE_TYPE.varint);
  const isPacked = repeated && expected !== WIRE_TYPE.length && !isMessage && wireType === WIRE_TYPE.length;
  if (wireType !== expected && !isPacked) throw new Error(`the wire type ${wireType} is not that of ${field.type}`);
  if (map || isPacked || wireType !== WIRE_TYPE.length) {
    const start = reader.pos;
    reader.skipType(wireType);
    return !map && !isPacked && !isMessage && reader.pos - start <= MAX_VARINT_BYTES;
  }
  if (isMessage) return checkFields(type, reader.bytes(), depth + 1);
  const bytes = reader.size();
  reader.skip(bytes);
  if (field.type === 'string' && !isUtf8At(reader.buf, reader.pos - bytes, reader.pos) && needsUtf8(field))
    throw new Error('the text is not UTF-8');
  return true;
}

/** Returns whether the check is complete. It leaves maps, groups, packed numbers, unknown fields and required ones to a decoder. */
export function checkFields(type: Type, bytes: Uint8Array, depth = 0): boolean {
  if (depth > protobuf.util.recursionLimit) throw new Error('the messages are nested too deeply');
  const { fieldsById } = type;
  let isComplete = !hasRequired(type);
  for (const reader = protobuf.Reader.create(bytes); reader.pos < reader.len;) {
    const tag = reader.tag();
    const field = fieldsById[tag >>> 3];
    try {
      if (field === undefined) reader.skipType(tag & 7);
      if (field === undefined || !checkField(field, tag & 7, reader, depth)) isComplete = false;
    } catch (error) {
      throw withField(field?.name ?? `field ${tag >>> 3}`, error);
    }
  }
  return isComplete;
}
