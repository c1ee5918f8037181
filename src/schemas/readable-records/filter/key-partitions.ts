import { isUtf8 } from 'node:buffer';
import { isReadable } from '../../../base/index.ts';
import { PARTITIONERS, readRanges, type Client, type PartitionDescription } from '../../../client/index.ts';
import { logRanges } from '../../../admin/index.ts';
import { schemaHeaderOf } from '../../serde/index.ts';
import { FilterError } from './field-path.ts';

/** The default partitioners of Java and kafkajs, of librdkafka, and of Sarama. */
export const KEY_HASHES = ['murmur2', 'crc32', 'fnv1a'] as const;
export type KeyHash = (typeof KEY_HASHES)[number];

/** The keys of this many partitions, and of their last offsets, are sampled to learn how a topic encodes its keys. */
const SAMPLE = { partitions: 5, offsets: 10 } as const;

/** The partitions to which a producer with this hash sends the keys, and a note for the user. Throws FilterError without keys. */
export async function partitionsOfKeys(
  client: Client,
  all: readonly PartitionDescription[],
  keys: readonly string[] | undefined,
  hash: KeyHash,
): Promise<{ readonly partitions: number[] | undefined; readonly note: string }> {
  if (keys === undefined) throw new FilterError('the partition of a key needs an exact key, such as key == 42');
  if (await hasEncodedKeys(client, all))
    return {
      partitions: undefined,
      note: 'All partitions are read, because the keys are numbers, bytes or have a schema, so their text does not tell their partition.',
    };
  const partitioner = PARTITIONERS[hash === 'crc32' ? 'consistent' : hash];
  return {
    partitions: [...new Set(keys.map((key) => partitioner(Buffer.from(key), all.length)))].sort(
      (one, other) => one - other,
    ),
    note: `Only the partition of the key by ${hash} is read. Records are missing if a producer chooses partitions in another way, or if partitions were added.`,
  };
}

async function hasEncodedKeys(client: Client, all: readonly PartitionDescription[]): Promise<boolean> {
  const ranges = (await logRanges(client, all))
    .filter(({ offset, end }) => offset < end)
    .slice(0, SAMPLE.partitions)
    .map((each) => ({ ...each, offset: Math.max(each.offset, each.end - SAMPLE.offsets) }));
  for await (const records of readRanges(client, ranges, {}))
    for (const { key, headers } of records)
      if (key !== null && (schemaHeaderOf(headers, 'key') !== undefined || !isUtf8(key) || !isReadable(key)))
        return true;
  return false;
}
