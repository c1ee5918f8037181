import type { FileSystem } from '../base/index.ts';
import { decodeMessage, encodeRareMessage } from '../wire/index.ts';
import { decodeMetadataRecord, SnapshotFooterRecord, SnapshotHeaderRecord } from '../wire/messages/index.ts';
import {
  buildBatch,
  controlRecordKey,
  controlRecordTypeOf,
  recordsOf,
  scanBatches,
  type ControlRecordType,
} from '../wire/records/index.ts';
import { MetadataLogError } from './metadata-log-error.ts';
import {
  isVotersControl,
  STATIC_VOTERS,
  votersControlRecords,
  withControlRecord,
  type QuorumVoters,
} from './quorum-voters.ts';
import { encodeRecord, type MetadataRecord } from './record.ts';

/** Identifies a snapshot: it replaces the log before `endOffset`, whose last batch has the leader epoch `epoch`. */
export interface SnapshotId {
  readonly endOffset: number;
  readonly epoch: number;
}

export interface Snapshot {
  /** Timestamp of the last batch before `endOffset`, ms. */
  readonly lastTimestampMs: number;
  readonly records: readonly MetadataRecord[];
  readonly voters: QuorumVoters;
}

const RECORDS_PER_BATCH = 1_000;
const MAX_BATCH_BYTES = 256 * 1024 * 1024;
const NAME = /^(\d{20})-(\d{10})\.checkpoint$/;

/** `00000000000000000663-0000000002.checkpoint` */
export function snapshotFileName({ endOffset, epoch }: SnapshotId): string {
  return `${String(endOffset).padStart(20, '0')}-${String(epoch).padStart(10, '0')}.checkpoint`;
}

/** The snapshots in a directory, oldest first. */
export function listSnapshots(fs: FileSystem, directory: string): SnapshotId[] {
  const found: SnapshotId[] = [];
  for (const name of fs.list(directory)) {
    const match = NAME.exec(name);
    if (match !== null) found.push({ endOffset: Number(match[1]), epoch: Number(match[2]) });
  }
  return found.sort((a, b) => a.endOffset - b.endOffset || a.epoch - b.epoch);
}

export interface SnapshotOptions {
  readonly epoch: number;
  readonly lastTimestampMs: number;
  readonly now: number;
  /** The level of the feature metadata.version: see encodeRecord. */
  readonly metadataVersion?: number | undefined;
  /** Omitted if the configs list the voters (kraft.version 0). */
  readonly voters?: QuorumVoters;
}

/**
 * Encodes a snapshot in the format of Kafka's RecordsSnapshotWriter: a control batch with the header and the voters,
 * batches of records, and a control batch with the footer. Offsets start at 0.
 */
export const encodeSnapshot = (records: Iterable<MetadataRecord>, options: SnapshotOptions): Buffer =>
  Buffer.concat([...snapshotBatches(records, options)]);

/** The batches of `encodeSnapshot`, each encoded when it is needed. */
export function* snapshotBatches(
  records: Iterable<MetadataRecord>,
  { epoch, lastTimestampMs, now, metadataVersion, voters = STATIC_VOTERS }: SnapshotOptions,
): Generator<Buffer, void, undefined> {
  let offset = 0;
  const batchOf = (entries: readonly { key: Buffer | null; value: Buffer }[], isControl: boolean): Buffer => {
    const records = entries.map(({ key, value }) => ({ timestampMs: now, key, value }));
    offset += entries.length;
    return buildBatch({ baseOffset: offset - entries.length, partitionLeaderEpoch: epoch, isControl, records });
  };
  const control = (type: ControlRecordType, value: Buffer) => ({ key: controlRecordKey(type), value });
  const header = encodeRareMessage(SnapshotHeaderRecord, 0, { version: 0, lastContainedLogTimestamp: lastTimestampMs });
  const ofVoters = votersControlRecords(voters).map(([type, value]) => control(type, value));
  yield batchOf([control('SNAPSHOT_HEADER', header), ...ofVoters], true);
  let entries: { key: null; value: Buffer }[] = [];
  for (const record of records) {
    if (entries.push({ key: null, value: encodeRecord(record, metadataVersion) }) < RECORDS_PER_BATCH) continue;
    yield batchOf(entries, false);
    entries = [];
  }
  if (entries.length > 0) yield batchOf(entries, false);
  yield batchOf([control('SNAPSHOT_FOOTER', encodeRareMessage(SnapshotFooterRecord, 0, { version: 0 }))], true);
}

/**
 * Throws MetadataLogError, CorruptRecordError or WireError if the file is damaged, incomplete, or from a later release.
 */
export function decodeSnapshot(path: string, content: Buffer): Snapshot {
  const { batches, problem } = scanBatches(content);
  if (problem !== null) throw new MetadataLogError(`${path}: ${problem.message}`);
  let lastTimestampMs = -1;
  let isWhole = false;
  let voters = STATIC_VOTERS;
  const records: MetadataRecord[] = [];
  for (const batch of batches) {
    if (!batch.isValid()) throw new MetadataLogError(`${path}: the batch at ${batch.at} is damaged`);
    for (const { key, value } of recordsOf(batch, { maxBytes: MAX_BATCH_BYTES })) {
      if (value === null) throw new MetadataLogError(`${path}: a record has no value`);
      if (!batch.isControl) {
        records.push(decodeMetadataRecord(value));
        continue;
      }
      const type = controlRecordTypeOf(key);
      if (type === 'SNAPSHOT_FOOTER') isWhole = true;
      else if (type === 'SNAPSHOT_HEADER')
        lastTimestampMs = decodeMessage(SnapshotHeaderRecord, 0, value).lastContainedLogTimestamp;
      else if (isVotersControl(type)) voters = withControlRecord(voters, type, value);
    }
  }
  if (!isWhole) throw new MetadataLogError(`${path}: the snapshot has no footer`);
  return { lastTimestampMs, records, voters };
}
