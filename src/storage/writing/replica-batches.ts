import { ErrorCode } from '../../wire/index.ts';
import { batchesOf, type RecordBatch } from '../../wire/records/index.ts';

export interface ReplicaRules {
  readonly nextOffset: number;
  readonly leaderEpoch: number;
  /** `<topic>-<partition>`, for messages. */
  readonly name: string;
}

export type ReplicaBatches =
  | { readonly kind: 'valid'; readonly batches: readonly RecordBatch[] }
  | { readonly kind: 'invalid'; readonly errorCode: number; readonly message: string };

/**
 * Splits the records that a follower fetched from its leader into batches, and checks CRCs and offsets. Stops before the first
 * batch with a later leader epoch than the follower's. An incomplete last batch is ignored and fetched again.
 */
export function splitForReplica(records: Buffer, { nextOffset, leaderEpoch, name }: ReplicaRules): ReplicaBatches {
  const batches: RecordBatch[] = [];
  let expected = nextOffset;
  for (const batch of batchesOf(records)) {
    const { baseOffset } = batch;
    if (batch.partitionLeaderEpoch > leaderEpoch) break;
    if (!batch.isValid()) {
      const message = `the leader of ${name} sent a batch at offset ${baseOffset} that does not match its crc`;
      return { kind: 'invalid', errorCode: ErrorCode.CORRUPT_MESSAGE, message };
    }
    if (baseOffset < expected || batch.lastOffsetDelta < 0) {
      const message = `the leader of ${name} sent offset ${baseOffset} instead of ${expected}`;
      return { kind: 'invalid', errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, message };
    }
    expected = batch.nextOffset;
    batches.push(batch);
  }
  return { kind: 'valid', batches };
}
