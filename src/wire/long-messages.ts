/** Encodes and decodes the entries of a long message in steps. Generated codecs handle the entries, and the interpretive one the rest. */
import type { Work } from '../base/index.ts';
import { codec, type Codec } from './codec.ts';
import { EncodedArray, interpret, readingMessage } from './interpret.ts';
import { Reader } from './reader.ts';
import { message as define, type Infer, type Input, type Message, type Shape } from './schema.ts';
import { withWriter } from './whole-message.ts';

const BYTES_PER_STEP = 32 * 1024;

const entryMessages = new WeakMap<Message, Map<Shape, Message>>();

function entryCodec(message: Message, version: number, shape: Shape): Codec {
  let entries = entryMessages.get(message);
  if (entries === undefined) entryMessages.set(message, (entries = new Map<Shape, Message>()));
  let entry = entries.get(shape);
  if (entry === undefined) entries.set(shape, (entry = define(`${message.name}.entry`, message, () => shape)));
  return codec(entry, version);
}

/**
 * Encodes the array of structs `field`. Returns an encoder that takes only the other fields from its value. Throws WireError if the
 * version cannot carry an entry.
 */
export function* encodingEntries(
  message: Message,
  version: number,
  field: string,
  entries: readonly Input<Message>[],
): Work<Pick<Codec, 'encode'>> {
  const ofEntry = entryCodec(message, version, message.shape[field]?.spec.element?.spec.shape as Shape);
  const chunks: Buffer[] = [];
  for (let next = 0; next < entries.length;) {
    withWriter((writer) => {
      while (next < entries.length && writer.length < BYTES_PER_STEP)
        ofEntry.encode(writer, entries[next++] as Input<Message>);
      chunks.push(writer.finishWhole());
    });
    yield;
  }
  const encoded = new EncodedArray(entries.length, chunks);
  return { encode: (writer, value) => interpret(message, version).encode(writer, { ...value, [field]: encoded }) };
}

/** Like `decodeMessage`, with a step for each entry. */
export function* decodingMessage<M extends Message>(
  message: M,
  version: number,
  buffer: Buffer,
  at: number,
): Work<Infer<M>> {
  const codecOf = (shape: Shape): Codec => entryCodec(message, version, shape);
  return (yield* readingMessage(new Reader(buffer, at), message, version, codecOf)) as Infer<M>;
}
