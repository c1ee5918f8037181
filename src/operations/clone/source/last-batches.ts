import { partitionName, type Client, type OffsetRange } from '../../../client/index.ts';
import type { RecordBatch } from '../../../wire/records/index.ts';
import { readBatches, RESPONSE_BYTES } from './read-batches.ts';

/** What a later run needs to know of a batch, mainly to recognize it. */
export interface BatchIdentity {
  readonly crc: number;
  readonly leaderEpoch: number;
  readonly producerId: number;
  readonly records: number;
  readonly hasDeleteHorizon: boolean;
  readonly sizeInBytes: number;
  readonly maxTimestamp: number;
}

export const identityOf = (batch: RecordBatch): BatchIdentity => ({
  crc: batch.crc,
  leaderEpoch: batch.partitionLeaderEpoch,
  producerId: batch.producerId,
  records: batch.recordCount,
  hasDeleteHorizon: batch.hasDeleteHorizon,
  sizeInBytes: batch.sizeInBytes,
  maxTimestamp: batch.maxTimestamp,
});

/** What the source has at the last offset that was copied: `elsewhere` if that is inside a batch that ends later. */
export type LastBatch = BatchIdentity | 'absent' | 'elsewhere' | 'truncated';

type End = Omit<OffsetRange, 'offset'>;

/** Asks for the batch before `end` of each partition. Resolves to the results by the name of the partition. */
export async function lastBatches(
  client: Client,
  ends: readonly End[],
  onThrottled: (ms: number) => void,
): Promise<Map<string, LastBatch>> {
  const found = new Map(ends.map((each): [string, LastBatch] => [partitionName(each), 'absent']));
  const open = ({ topic, topicId, partition, end }: End) => {
    const name = partitionName({ topic, partition });
    return {
      range: { topic, topicId, partition, offset: end - 1, end },
      add([batch]: readonly RecordBatch[]) {
        if (batch !== undefined) found.set(name, batch.nextOffset === end ? identityOf(batch) : 'elsewhere');
      },
      deletedBefore() {},
      truncated: () => void found.set(name, 'truncated'),
    };
  };
  const limitsFor = () => ({ maxBytes: RESPONSE_BYTES, partitionMaxBytes: 32 * 1024 });
  await readBatches(client, ends, open, { width: 100, limitsFor, onThrottled });
  return found;
}
