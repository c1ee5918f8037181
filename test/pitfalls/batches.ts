import { buildBatch, crc32c, type BatchInput } from '../../src/wire/records/index.ts';

/** Offsets of the batch header fields that the tests change. */
export const AT = { crc: 17, attributes: 21, lastOffsetDelta: 23, recordCount: 57 } as const;

type Value = string | readonly [key: string, value: string];

/** A batch of values, or of keys and values. Default timestamps: 1000, 1001, … */
export function batch(
  values: readonly Value[],
  options: Partial<BatchInput> & { readonly timestamps?: readonly number[] } = {},
): Buffer {
  const { timestamps, ...rest } = options;
  return buildBatch({
    baseOffset: 0,
    records: values.map((value, i) => ({
      timestampMs: timestamps?.[i] ?? 1000 + i,
      key: typeof value === 'string' ? null : Buffer.from(value[0]),
      value: Buffer.from(typeof value === 'string' ? value : value[1]),
      headers: [],
    })),
    ...rest,
  });
}

/** A copy with changed bytes and a correct CRC. */
export function changed(original: Buffer, change: (bytes: Buffer) => void): Buffer {
  const bytes = Buffer.from(original);
  change(bytes);
  bytes.writeUInt32BE(crc32c(bytes, AT.attributes, bytes.length), AT.crc);
  return bytes;
}

/** One record of an idempotent producer. */
export const idempotent = (producerId: number, baseSequence: number, producerEpoch = 0, timestampMs = 1000): Buffer =>
  batch(['x'], { producerId, producerEpoch, baseSequence, timestamps: [timestampMs] });
