import { encodeMessage, type Input, type Message } from '../wire/index.ts';

/** Encodes a key or value of a coordinator's record: an int16 (record type or value version) and the message. */
export function encodeWithPrefix<M extends Message>(
  prefix: number,
  message: M,
  version: number,
  value: Input<M>,
): Buffer {
  const head = Buffer.allocUnsafe(2);
  head.writeInt16BE(prefix);
  return Buffer.concat([head, encodeMessage(message, version, value)]);
}
