import { decodeMetadataRecord } from '../wire/messages/index.ts';
import { controlRecordTypeOf, recordsOf, type RecordBatch } from '../wire/records/index.ts';
import { MetadataLogError } from './metadata-log-error.ts';
import { isVotersControl, type VotersControl } from './quorum-voters.ts';
import type { MetadataRecord } from './record.ts';
import { WireError } from '../wire/index.ts';

export const MAX_BATCH_BYTES = 256 * 1024 * 1024;

/** A batch of the log. A control batch has offsets but no metadata records. */
export interface MetadataBatch {
  readonly records: readonly MetadataRecord[];
  readonly lastOffset: number;
  readonly epoch: number;
  readonly timestampMs: number;
}

/** Decodes a batch of the log in `directory`. Throws MetadataLogError for damaged or unknown records. */
export function decodeBatch(
  directory: string,
  batch: RecordBatch,
  onVoters: (type: VotersControl, value: Buffer, offset: number) => void,
): MetadataBatch {
  const { lastOffset, partitionLeaderEpoch: epoch, maxTimestamp: timestampMs } = batch;
  const records: MetadataRecord[] = [];
  for (const { key, value, offset } of recordsOf(batch, { maxBytes: MAX_BATCH_BYTES })) {
    if (batch.isControl) {
      const type = controlRecordTypeOf(key);
      if (value !== null && isVotersControl(type)) onVoters(type, value, offset);
      continue;
    }
    if (value === null) throw new MetadataLogError(`${directory}: the record at ${offset} has no value`);
    records.push(decodeRecord(directory, value, offset));
  }
  return { records, lastOffset, epoch, timestampMs };
}

function decodeRecord(directory: string, value: Buffer, offset: number): MetadataRecord {
  try {
    return decodeMetadataRecord(value);
  } catch (cause) {
    if (!(cause instanceof WireError)) throw cause;
    throw new MetadataLogError(
      `${directory}: the record at ${offset} is damaged, or was written by a later release (${cause.message}): ` +
        'use the release that wrote it, or another directory',
      { cause },
    );
  }
}
