/** Encodes and decodes whole messages. */
import { codec, codecIfFrequent } from './codec.ts';
import { interpret } from './interpret.ts';
import { checkVersion } from './plan.ts';
import { Reader } from './reader.ts';
import type { Infer, Input, Message } from './schema.ts';
import { Writer } from './writer.ts';
import { WireError } from './wire-error.ts';

const scratch = new Writer();

/**
 * Calls `write` with the shared writer. Encoding is synchronous, so two messages never use it at once. The writer is
 * reset if `write` throws.
 */
export function withWriter<T>(write: (writer: Writer) => T): T {
  try {
    return write(scratch);
  } finally {
    scratch.reset();
  }
}

/** Throws WireError if the message has no such version or the version cannot carry the value. */
export function encodeMessage<M extends Message>(message: M, version: number, value: Input<M>): Buffer {
  return withWriter((writer) => {
    codec(message, version).encode(writer, value);
    return writer.finishWhole();
  });
}

/** Like `encodeMessage`, for a small value of a message that may be rare, such as the control records of a start. */
export function encodeRareMessage<M extends Message>(message: M, version: number, value: Input<M>): Buffer {
  return withWriter((writer) => {
    codecIfFrequent(message, version).encode(writer, value);
    return writer.finishWhole();
  });
}

/**
 * Decodes the message that starts at `at`; bytes after it are ignored, as in Kafka. Byte fields are views of `buffer`.
 * Throws WireError if the message has no such version or the bytes are malformed.
 */
export function decodeMessage<M extends Message>(message: M, version: number, buffer: Buffer, at = 0): Infer<M> {
  return codec(message, version).decode(new Reader(buffer, at));
}

/**
 * Describes the error in bytes that could not be decoded, with the field's path:
 * `ProduceRequest.topicData[0].partitionData[0].records: 9 bytes wanted at 16, 0 left`.
 */
export function explain(message: Message, version: number, buffer: Buffer, at = 0): string {
  const reader = new Reader(buffer, at);
  try {
    checkVersion(message, version);
    interpret(message, version).decode(reader);
  } catch (error) {
    if (error instanceof WireError) return error.message;
    throw error;
  }
  return reader.remaining === 0 ? 'nothing is wrong' : `${message.name}: ${reader.remaining} bytes left over`;
}
