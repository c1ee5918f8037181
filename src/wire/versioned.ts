/**
 * Messages after an int16 with their version: values in the coordinators' logs, subscriptions and assignments of
 * classic groups, principals.
 */
import { codec } from './codec.ts';
import { Reader } from './reader.ts';
import type { Infer, Input, Message } from './schema.ts';
import { decodeMessage, withWriter } from './whole-message.ts';
import { WireError } from './wire-error.ts';

/** Throws WireError if the message has no such version or the version cannot carry the value. */
export function encodeVersioned<M extends Message>(message: M, version: number, value: Input<M>): Buffer {
  return encodeWithPrefix(version, message, version, value);
}

/** Like `encodeVersioned`, with any int16 in front, such as the record type of a coordinator's key. */
export function encodeWithPrefix<M extends Message>(
  prefix: number,
  message: M,
  version: number,
  value: Input<M>,
): Buffer {
  return withWriter((writer) => {
    writer.int16(prefix);
    codec(message, version).encode(writer, value);
    return writer.finishWhole();
  });
}

/** Throws WireError if the message has no such version or the bytes are malformed. */
export function decodeVersioned<M extends Message>(message: M, buffer: Buffer): { version: number; value: Infer<M> } {
  const reader = new Reader(buffer);
  const version = reader.int16();
  return { version, value: codec(message, version).decode(reader) };
}

/** The version at the start of the bytes, or the latest known one if it is later. Undefined if the bytes are malformed. */
export function compatibleVersion(message: Message, bytes: Buffer): number | undefined {
  const version = bytes.length < 2 ? -1 : bytes.readInt16BE(0);
  return version < 0 ? undefined : Math.min(version, message.versions[1]);
}

/** Decodes a message whose later versions only append fields. Undefined if the bytes are malformed. */
export function decodeCompatible<M extends Message>(message: M, bytes: Buffer): Infer<M> | undefined {
  const version = compatibleVersion(message, bytes);
  if (version === undefined) return undefined;
  try {
    return decodeMessage(message, version, bytes, 2);
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}
