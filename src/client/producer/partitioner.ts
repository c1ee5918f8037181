/** Returns the partition of a key. With `sticky` the producer fills one batch after the other; with `in turn` it takes the next partition. */
export type Partitioner = (key: Buffer | null, partitions: number) => number | 'sticky' | 'in turn';

const crc32 = (key: Buffer): number => process.getBuiltinModule('node:zlib').crc32(key);
const EMPTY = Buffer.alloc(0);

/** The partitioners of librdkafka by their names, and Java's RoundRobinPartitioner. `murmur2_random` is Java's default. */
export const PARTITIONERS = {
  murmur2_random: (key, partitions) => (key === null ? 'sticky' : partitionOfKey(key, partitions)),
  murmur2: (key, partitions) => partitionOfKey(key ?? EMPTY, partitions),
  consistent_random: (key, partitions) => (key?.length ? crc32(key) % partitions : 'sticky'),
  consistent: (key, partitions) => crc32(key ?? EMPTY) % partitions,
  fnv1a_random: (key, partitions) => (key === null ? 'sticky' : fnv1a(key) % partitions),
  fnv1a: (key, partitions) => fnv1a(key ?? EMPTY) % partitions,
  random: () => 'sticky',
  round_robin: () => 'in turn',
} as const satisfies Record<string, Partitioner>;

/** Like librdkafka and Sarama, it takes the absolute value of the signed hash. */
function fnv1a(data: Uint8Array): number {
  return Math.abs(data.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193), 0x811c9dc5 | 0));
}

/** The partition that Kafka's clients choose for a key: MurmurHash2 of its bytes (org.apache.kafka.common.utils.Utils). */
export function partitionOfKey(key: Uint8Array, partitions: number): number {
  return (murmur2(key) & 0x7fffffff) % partitions;
}

const SEED = 0x9747b28c;
const MULTIPLIER = 0x5bd1e995;

export function murmur2(data: Uint8Array): number {
  let hash = SEED ^ data.length;
  const whole = data.length & ~3;
  for (let at = 0; at < whole; at += 4) {
    let word = data[at]! | (data[at + 1]! << 8) | (data[at + 2]! << 16) | (data[at + 3]! << 24);
    word = Math.imul(word, MULTIPLIER);
    word ^= word >>> 24;
    hash = Math.imul(hash, MULTIPLIER) ^ Math.imul(word, MULTIPLIER);
  }
  const left = data.length - whole;
  if (left > 2) hash ^= data[whole + 2]! << 16;
  if (left > 1) hash ^= data[whole + 1]! << 8;
  if (left > 0) hash = Math.imul(hash ^ data[whole]!, MULTIPLIER);
  hash ^= hash >>> 13;
  hash = Math.imul(hash, MULTIPLIER);
  return hash ^ (hash >>> 15);
}
