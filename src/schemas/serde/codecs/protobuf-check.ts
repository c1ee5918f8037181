/** Finds the field of a Protobuf message that does not fit. A decoder takes a field with another wire type for an unknown one. */
import { isUtf8 } from 'node:buffer';
import protobuf, { type Field, type Reader, type Type } from 'protobufjs';
import { inField } from './objects.ts';
import { WIRE_TYPE } from './protobuf-groups.ts';

const SCALARS: Readonly<Record<string, number | undefined>> = protobuf.types.basic;

/** proto2 allows any bytes in a string. */
const needsUtf8 = (field: Field): boolean =>
  (field as { readonly _features?: { readonly utf8_validation?: string } })._features?.utf8_validation !== 'NONE';

function checkField(field: Field, wireType: number, reader: Reader, depth: number): void {
  const { map, repeated, resolvedType: type } = field;
  const isMessage = type instanceof protobuf.Type;
  const ofMessage = field.delimited ? WIRE_TYPE.group : WIRE_TYPE.length;
  const expected = map ? WIRE_TYPE.length : isMessage ? ofMessage : (SCALARS[field.type] ?? WIRE_TYPE.varint);
  const isPacked = repeated && !isMessage && wireType === WIRE_TYPE.length;
  if (wireType !== expected && !isPacked) throw new Error(`the wire type ${wireType} is not that of ${field.type}`);
  if (map || wireType !== WIRE_TYPE.length) return void reader.skipType(wireType);
  const bytes = reader.bytes();
  if (isMessage) checkFields(type, bytes, depth + 1);
  else if (field.type === 'string' && !isUtf8(bytes) && needsUtf8(field)) throw new Error('the text is not UTF-8');
}

export function checkFields(type: Type, bytes: Uint8Array, depth = 0): void {
  if (depth > protobuf.util.recursionLimit) throw new Error('the messages are nested too deeply');
  for (const reader = protobuf.Reader.create(bytes); reader.pos < reader.len;) {
    const tag = reader.uint32();
    const [field, wireType] = [type.fieldsById[tag >>> 3], tag & 7];
    if (field === undefined) inField(`field ${tag >>> 3}`, () => reader.skipType(wireType));
    else inField(field.name, () => checkField(field, wireType, reader, depth));
  }
}
