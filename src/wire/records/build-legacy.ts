import { writeInt64 } from '../int64.ts';
import { compress } from './compression/index.ts';
import { xxh32 } from './compression/xxh32.ts';
import { compressionIdOf, type CompressionType } from './compression-type.ts';

export interface LegacyMessage {
  readonly offset: number;
  readonly timestampMs: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
}

const LOG_APPEND_TIME = 0x08;

/** Encodes messages as brokers before 0.11 stored them: one after another, or compressed inside an outer message. */
export function legacyBytes(
  magic: 0 | 1,
  messages: readonly LegacyMessage[],
  compressionType: CompressionType = 'none',
  logAppendTimeMs?: number,
): Buffer {
  const ofTime = logAppendTimeMs === undefined || magic === 0 ? 0 : LOG_APPEND_TIME;
  const stamped = messages.map((each) => ({ ...each, timestampMs: logAppendTimeMs ?? each.timestampMs }));
  if (compressionType === 'none') return Buffer.concat(stamped.map((each) => message(magic, each, ofTime)));
  const first = messages[0]?.offset ?? 0;
  const inner = messages.map((each) =>
    message(magic, { ...each, offset: magic === 1 ? each.offset - first : each.offset }),
  );
  const value = compress(compressionType, Buffer.concat(inner));
  // Clients of magic 0 calculated the header checksum over the frame's magic number too (KAFKA-3160).
  if (compressionType === 'lz4' && magic === 0) value[6] = xxh32(value, 0, 6) >>> 8;
  const offset = messages.at(-1)?.offset ?? 0;
  const timestampMs = stamped.reduce((latest, each) => Math.max(latest, each.timestampMs), -1);
  return message(magic, { offset, timestampMs, key: null, value }, compressionIdOf(compressionType) | ofTime);
}

function message(magic: 0 | 1, { offset, timestampMs, key, value }: LegacyMessage, attributes = 0): Buffer {
  const head = Buffer.alloc(magic === 0 ? 18 : 26);
  writeInt64(head, offset, 0);
  head.writeInt8(magic, 16);
  head.writeInt8(attributes, 17);
  if (magic === 1) writeInt64(head, timestampMs, 18);
  const bytes = Buffer.concat([head, sizeDelimited(key), sizeDelimited(value)]);
  bytes.writeInt32BE(bytes.length - 12, 8);
  bytes.writeUInt32BE(process.getBuiltinModule('node:zlib').crc32(bytes.subarray(16)), 12);
  return bytes;
}

function sizeDelimited(bytes: Buffer | null): Buffer {
  const size = Buffer.alloc(4);
  size.writeInt32BE(bytes?.length ?? -1);
  return Buffer.concat([size, bytes ?? Buffer.alloc(0)]);
}
