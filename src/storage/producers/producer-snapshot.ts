import { crc32c } from '../../wire/records/index.ts';
import { readInt64, setInt64 } from '../../wire/index.ts';
import type { ProducerEntry } from './producer-entry.ts';

const VERSION = 1;
const CRC_AT = 2;
/** Start of the part covered by the CRC: the number of entries and the entries. */
const BODY_AT = 6;
const HEADER_BYTES = 10;
const ENTRY_BYTES = 46;

/** Encodes the producer state of a log at one offset in the format of `.snapshot` files (Kafka's ProducerSnapshot, version 1). */
export function encodeProducerSnapshot(entries: Iterable<ProducerEntry>): Buffer {
  const all = [...entries];
  const out = Buffer.alloc(HEADER_BYTES + all.length * ENTRY_BYTES);
  out.writeInt16BE(VERSION, 0);
  out.writeInt32BE(all.length, BODY_AT);
  // A roll encodes all producers in one turn, and the methods of Buffer are slower.
  const view = new DataView(out.buffer, out.byteOffset, out.length);
  let at = HEADER_BYTES;
  for (const entry of all) {
    const last = entry.batches.at(-1);
    setInt64(view, at, entry.producerId);
    view.setInt16(at + 8, entry.producerEpoch);
    view.setInt32(at + 10, last?.lastSequence ?? -1);
    setInt64(view, at + 14, last?.lastOffset ?? -1);
    view.setInt32(at + 22, last?.offsetDelta ?? 0);
    setInt64(view, at + 26, entry.lastTimestampMs);
    view.setInt32(at + 34, entry.coordinatorEpoch);
    setInt64(view, at + 38, entry.currentTransactionFirstOffset);
    at += ENTRY_BYTES;
  }
  out.writeUInt32BE(crc32c(out, BODY_AT), CRC_AT);
  return out;
}

/** Decodes a `.snapshot` file; returns the reason if it is invalid. */
export function decodeProducerSnapshot(bytes: Buffer): ProducerEntry[] | string {
  if (bytes.length < HEADER_BYTES) return `a producer snapshot cannot have only ${bytes.length} bytes`;
  const version = bytes.readInt16BE(0);
  if (version !== VERSION) return `producer snapshot version ${version} is not supported`;
  if (bytes.readUInt32BE(CRC_AT) !== crc32c(bytes, BODY_AT)) return 'the crc does not match';
  const count = bytes.readInt32BE(BODY_AT);
  if (bytes.length !== HEADER_BYTES + count * ENTRY_BYTES)
    return `${bytes.length} bytes do not hold ${count} producers`;
  const entries: ProducerEntry[] = [];
  for (let at = HEADER_BYTES; at < bytes.length; at += ENTRY_BYTES) {
    const lastOffset = readInt64(bytes, at + 14);
    const lastTimestampMs = readInt64(bytes, at + 26);
    const last = {
      lastSequence: bytes.readInt32BE(at + 10),
      lastOffset,
      offsetDelta: bytes.readInt32BE(at + 22),
      timestampMs: lastTimestampMs,
    };
    entries.push({
      producerId: readInt64(bytes, at),
      producerEpoch: bytes.readInt16BE(at + 8),
      coordinatorEpoch: bytes.readInt32BE(at + 34),
      committedEpoch: undefined,
      lastTimestampMs,
      currentTransactionFirstOffset: readInt64(bytes, at + 38),
      batches: lastOffset >= 0 ? [last] : [],
      epochStartOffset: 0,
      consecutiveSequences: lastOffset >= 0 ? last.offsetDelta + 1 : 0,
    });
  }
  return entries;
}

export const isProducerSnapshot = (bytes: Buffer): boolean => typeof decodeProducerSnapshot(bytes) !== 'string';
