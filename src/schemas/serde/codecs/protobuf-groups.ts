/** The groups of proto2, whose fields stand between a start tag and an end tag instead of after a length. */
import protobuf, { type Field, type Type } from 'protobufjs';

export const WIRE_TYPE = { varint: 0, length: 2, group: 3 } as const;

/** protobufjs cannot parse a group in a oneof, so it becomes an optional one. The registry prints such groups last in their oneof. */
export const withoutGroupsInOneofs = (text: string): string =>
  text.replace(/^( +)oneof \w+ \{\n[^]*?\n\1\}$/gm, (oneof, indent: string) => {
    const start = new RegExp(`^${indent}  (?=group \\w+ = \\d+ \\{)`, 'gm');
    const at = oneof.search(start);
    return at < 0 ? oneof : `${oneof.slice(0, at)}}\n${oneof.slice(at, -1).replace(start, 'optional ')}`;
  });

/** A registry prints the group of a descriptor as a nested message, and a field with that name in lower case. */
export const mayBeGroup = ({ resolvedType: type, parent, name, delimited }: Field): boolean =>
  type instanceof protobuf.Type && !delimited && type.parent === parent && type.name.toLowerCase() === name;

/** Rewrites the groups that the schema declares as messages, which a decoder would take for unknown fields. */
export function withGroupsAsMessages(type: Type, bytes: Uint8Array, depth = 0): Uint8Array {
  if (depth > protobuf.util.recursionLimit) throw new Error('the messages are nested too deeply');
  const parts: Uint8Array[] = [];
  for (const reader = protobuf.Reader.create(bytes); reader.pos < reader.len;) {
    const start = reader.pos;
    const tag = reader.uint32();
    const [field, wireType, content] = [type.fieldsById[tag >>> 3], tag & 7, reader.pos];
    const inner = field?.map === false && field.resolvedType instanceof protobuf.Type ? field.resolvedType : undefined;
    let nested: Uint8Array | undefined;
    if (inner !== undefined && wireType === WIRE_TYPE.length) nested = reader.bytes();
    else reader.skipType(wireType);
    // The end tag has the length of the start tag.
    if (field !== undefined && wireType === WIRE_TYPE.group && mayBeGroup(field))
      nested = bytes.subarray(content, reader.pos - (content - start));
    if (inner === undefined || nested === undefined) parts.push(bytes.subarray(start, reader.pos));
    else {
      const writer = protobuf.Writer.create().uint32(tag - wireType + WIRE_TYPE.length);
      parts.push(writer.bytes(withGroupsAsMessages(inner, nested, depth + 1)).finish());
    }
  }
  return Buffer.concat(parts);
}
