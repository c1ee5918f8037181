/**
 * A hash of the subscribed topics' metadata, which detects changes (Kafka's Utils.computeTopicHash, computeGroupHash).
 */
import type { Broker, MetadataImage, Topic } from '../../metadata/index.ts';
import { xxh3 } from './xxh3.ts';

/** Format version, the first byte of every topic's hash input. */
const MAGIC = 0;

/** Topic objects are immutable, so their hashes can be cached. */
const hashes = new WeakMap<Topic, bigint>();

/** Ignores topics that do not exist. The hash is 0 if none exists. */
export function metadataHash(
  topicNames: Iterable<string>,
  { topics, brokers }: Pick<MetadataImage, 'topics' | 'brokers'>,
): bigint {
  const found = [...new Set(topicNames)].sort().flatMap((name) => topics.byName(name) ?? []);
  if (found.length === 0) return 0n;
  const bytes = Buffer.alloc(8 * found.length);
  found.forEach((topic, i) => bytes.writeBigInt64LE(topicHash(topic, brokers), 8 * i));
  return xxh3(bytes);
}

function topicHash(topic: Topic, brokers: ReadonlyMap<number, Broker>): bigint {
  let hash = hashes.get(topic);
  if (hash === undefined) {
    hash = xxh3(described(topic, brokers));
    hashes.set(topic, hash);
  }
  return hash;
}

/** Numbers are little-endian. A string is in UTF-16, followed by its length. */
function described(topic: Topic, brokers: ReadonlyMap<number, Broker>): Buffer {
  const id = Buffer.from(topic.id, 'base64url').swap64();
  // A string of 16-bit units is faster to build than a buffer for each field.
  let units = topic.name + int32(topic.name.length) + int32(topic.partitions.length);
  for (const { index, replicas } of topic.partitions) {
    units += int32(index);
    const racks = replicas.map((replica) => brokers.get(replica)?.rack).filter((rack) => typeof rack === 'string');
    for (const rack of racks.sort()) units += int32(rack.length) + rack + int32(rack.length);
  }
  return Buffer.concat([Buffer.from([MAGIC]), id, Buffer.from(units, 'utf16le')]);
}

const int32 = (value: number): string => String.fromCharCode(value & 0xffff, value >>> 16);
