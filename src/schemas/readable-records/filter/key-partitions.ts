import { PARTITIONERS } from '../../../client/index.ts';
import type { ShownRecord } from '../shown-record.ts';
import { FilterError } from './field-path.ts';

/** The default partitioners of Java and kafkajs, of librdkafka, and of Sarama. */
export const KEY_HASHES = ['murmur2', 'crc32', 'fnv1a'] as const;
export type KeyHash = (typeof KEY_HASHES)[number];

/** The partitions to which a producer with this hash sends the keys. Throws FilterError without keys. */
export function partitionsOfKeys(keys: readonly string[] | undefined, hash: KeyHash, count: number): number[] {
  if (keys === undefined) throw new FilterError('the partition of a key needs an exact key, such as key == 42');
  const partitioner = PARTITIONERS[hash === 'crc32' ? 'consistent' : hash];
  return [...new Set(keys.map((key) => partitioner(Buffer.from(key), count)))].sort((one, other) => one - other);
}

export const keyPartitionNote = (hash: KeyHash): string =>
  `Only the partition of the key by ${hash} is read. Records are missing if a producer chooses partitions in another way, or if partitions were added.`;

/** The partition of a key with a schema follows from its bytes, which its text does not determine. Throws FilterError. */
export function checkPlainKey({ decodedKey }: ShownRecord): void {
  if (decodedKey !== undefined)
    throw new FilterError('the keys have a schema, so their partition is unknown: read all partitions');
}
