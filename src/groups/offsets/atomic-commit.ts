import { batchBytes } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { groupRecordSerializer } from '../group-record-serializer.ts';
import type { GroupRecord } from '../group-records.ts';
import type { Step } from '../step.ts';

/** Upper bound for the batch header and the fixed-size fields of an offset's record. */
const OVERHEAD_BYTES = 192;
/** UTF-8 needs at most three bytes for a UTF-16 code unit. */
const MAX_CHARACTER_BYTES = 3;

/**
 * Stores all offsets of a request in one batch, or none of them, as CoordinatorRuntime does.
 * @param commit adds the records to the step unless it gets an error code, and returns the results
 */
export function commitAtomically<Results>(step: Step, refusal: number, commit: (refusal: number) => Results): Results {
  const before = step.records.length;
  const results = commit(refusal);
  if (fitIntoBatch(step, step.records.slice(before))) return results;
  step.records.length = before;
  return commit(ErrorCode.UNKNOWN_SERVER_ERROR);
}

function fitIntoBatch({ config }: Step, records: readonly GroupRecord[]): boolean {
  let atMost = 0;
  for (const record of records) {
    if (record.type !== 'offsetCommit' && record.type !== 'pendingOffset') continue;
    const characters = record.groupId.length + record.topic.length + (record.value?.metadata.length ?? 0);
    atMost += OVERHEAD_BYTES + MAX_CHARACTER_BYTES * characters;
  }
  if (atMost <= config.maxRecordBytes) return true;
  const written = records.map((record) => groupRecordSerializer.toRecord(record));
  return batchBytes(written, config.compressionType) <= config.maxRecordBytes;
}
