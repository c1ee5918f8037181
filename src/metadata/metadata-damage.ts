import type { FileSystem } from '../base/index.ts';
import { RecordBatch, scanBatches } from '../wire/records/index.ts';
import { segmentsFrom } from './log-files.ts';
import { MetadataLogError } from './metadata-log-error.ts';

interface Damage {
  readonly position: number;
  readonly reason: string;
  /** Leader epoch of the damaged batch, if it can be read. */
  readonly epoch: number | undefined;
  /** Whether a batch with a valid crc has a wrong offset or epoch, which a crash cannot cause. */
  readonly isCertain: boolean;
}

export interface DamageCheck {
  readonly fs: FileSystem;
  readonly directory: string;
  /** End offset of the latest snapshot. The log before it is not needed. */
  readonly from: number;
  readonly wasStoppedCleanly: boolean;
}

/**
 * Distinguishes a damaged log from one with a torn end after a crash. Recovery truncates at the first invalid batch; in
 * a damaged log, this would delete valid records after it. After a clean stop, the whole log must be valid. After a
 * crash, only the last leader epoch may have invalid batches, because each start begins a new epoch.
 * @throws MetadataLogError for a damaged log
 */
export function refuseDamagedLog({ fs, directory, from, wasStoppedCleanly }: DamageCheck): void {
  const segments = segmentsFrom(fs, directory, from);
  const end = { offset: segments[0]?.baseOffset ?? 0, epoch: -1 };
  for (const [i, { path, baseOffset }] of segments.entries()) {
    const content = fs.readFile(path);
    const damage =
      baseOffset === end.offset
        ? findDamage(content, end)
        : { position: 0, reason: `offset ${end.offset} is missing`, epoch: undefined, isCertain: false };
    if (damage === undefined) continue;
    const { position, reason, epoch } = damage;
    const rest = segments.slice(i + 1).map((later) => fs.readFile(later.path));
    const epochs = new Set([content.subarray(position + 1), ...rest].flatMap(epochsIn));
    const isTorn = epoch === undefined ? epochs.size < 2 : Math.max(...epochs, epoch) === epoch;
    if (!wasStoppedCleanly && isTorn && !damage.isCertain) return;
    throw new MetadataLogError(
      `${path} is damaged at position ${position}: ${reason}. ` +
        'Recovery would also delete all records after it: restore the folder from a copy, or, in a cluster, run `ottla controller rebuild`',
    );
  }
}

/** Returns the first damage in a segment, or undefined. Moves `end` behind the valid batches before it. */
function findDamage(content: Buffer, end: { offset: number; epoch: number }): Damage | undefined {
  const { batches, problem, validBytes } = scanBatches(content);
  for (const batch of batches) {
    const { at: position, baseOffset, partitionLeaderEpoch: epoch } = batch;
    const isWhole = batch.isValid();
    let reason: string | undefined;
    if (!isWhole) reason = `the crc of the batch at offset ${baseOffset} does not match`;
    else if (baseOffset !== end.offset) reason = `offset ${baseOffset} in place of ${end.offset}`;
    else if (epoch < end.epoch) reason = `epoch ${epoch} after ${end.epoch}`;
    if (reason !== undefined) return { position, reason, epoch: epochAt(content, position, end), isCertain: isWhole };
    end.offset = batch.nextOffset;
    end.epoch = epoch;
  }
  if (problem === null) return undefined;
  const epoch = epochAt(content, validBytes, end);
  return { position: validBytes, reason: problem.message, epoch, isCertain: false };
}

/** The epoch in a header that may be damaged. */
function epochAt(content: Buffer, position: number, end: { readonly epoch: number }): number | undefined {
  if (position + RecordBatch.HEADER_BYTES > content.length) return undefined;
  const header = new RecordBatch(content, position);
  // Bytes that were never written are zeros.
  return header.partitionLeaderEpoch > 0 && header.partitionLeaderEpoch >= end.epoch
    ? header.partitionLeaderEpoch
    : undefined;
}

/** The epochs of all valid batches in these bytes, at any position. */
function epochsIn(bytes: Buffer): number[] {
  const epochs: number[] = [];
  for (let at = 0; at + RecordBatch.HEADER_BYTES <= bytes.length; at++) {
    const batch = new RecordBatch(bytes, at);
    if (batch.magic !== 2) continue;
    const { sizeInBytes } = batch;
    if (sizeInBytes < RecordBatch.HEADER_BYTES || at + sizeInBytes > bytes.length || !batch.isValid()) continue;
    epochs.push(batch.partitionLeaderEpoch);
    at += sizeInBytes - 1;
  }
  return epochs;
}
