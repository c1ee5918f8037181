import type { FileSystem } from '../../base/index.ts';
import {
  MAX_DECOMPRESSED_BYTES,
  prepareCompression,
  recordsOf,
  type Record,
  type RecordBatch,
} from '../../wire/records/index.ts';
import { markerOf } from '../producers/transaction-marker.ts';
import { fileIn, offsetOfFileName, offsetOfFormerName, SUFFIX } from '../segments/file-names.ts';
import type { SegmentPath } from '../segments/log-types.ts';
import { survivingBatches } from '../segments/surviving-batches.ts';

export interface SavedRecord extends Record {
  /** Whether it belongs to a transaction whose marker the folder lacks. */
  readonly isUndecided: boolean;
}

/** Equal for a transaction marker and its repetition by the coordinator. */
export const markerIdOf = (batch: RecordBatch): string =>
  `${batch.producerId} ${batch.producerEpoch} ${markerOf(batch)?.isAbort}`;

/** The records in a stray folder or in the folder of a partition. Its methods throw FileError, and the errors of `recordsOf`. */
export class SavedRecords {
  /** In offset order. */
  readonly files: readonly SegmentPath[];
  /** The files in which a read has skipped damaged bytes. */
  readonly damaged = new Set<string>();
  /** The transaction markers, after a read. See `markerIdOf`. */
  readonly markerIds = new Set<string>();
  /** The place of the first batch, after a read. Equal records before it are other ones. */
  start = { offset: Infinity, leaderEpoch: -1 };
  readonly #fs: FileSystem;

  constructor(fs: FileSystem, folder: string) {
    this.#fs = fs;
    const files = fs.list(folder).flatMap((name) => {
      const baseOffset = offsetOfFormerName(name) ?? offsetOfFileName(name, SUFFIX.log);
      return baseOffset === undefined ? [] : { baseOffset, path: fileIn(folder, name) };
    });
    this.files = files.sort((one, other) => one.baseOffset - other.baseOffset);
  }

  /** Yields the records of each batch, except those of aborted transactions. */
  async *read(): AsyncGenerator<SavedRecord[], void> {
    const markers = new Map<number, { readonly offset: number; readonly isAbort: boolean }[]>();
    for (const batch of this.#batches()) {
      if (batch.baseOffset < this.start.offset)
        this.start = { offset: batch.baseOffset, leaderEpoch: batch.partitionLeaderEpoch };
      const marker = batch.isControl ? markerOf(batch) : undefined;
      if (marker === undefined) continue;
      this.markerIds.add(markerIdOf(batch));
      const ofProducer = markers.get(batch.producerId) ?? [];
      ofProducer.push({ offset: batch.baseOffset, isAbort: marker.isAbort });
      markers.set(batch.producerId, ofProducer);
    }
    for (const batch of this.#batches()) {
      if (batch.isControl) continue;
      const ofProducer = batch.isTransactional ? markers.get(batch.producerId) : undefined;
      const marker = ofProducer?.find(({ offset }) => offset > batch.baseOffset);
      if (marker?.isAbort === true) continue;
      const isUndecided = batch.isTransactional && marker === undefined;
      await prepareCompression(batch.compressionType);
      yield recordsOf(batch, { maxBytes: MAX_DECOMPRESSED_BYTES }).map((record) => ({ ...record, isUndecided }));
    }
  }

  *#batches(): Generator<RecordBatch, void, undefined> {
    // A truncation that a crash has interrupted saves its batches twice.
    const seen = new Set<string>();
    for (const { path, baseOffset } of this.files) {
      const file = this.#fs.open(path);
      try {
        for (const section of survivingBatches(file, baseOffset)) {
          if (section.kind === 'damage') this.damaged.add(path);
          if (section.kind !== 'batch') continue;
          const id = `${section.batch.partitionLeaderEpoch} ${section.batch.lastOffset}`;
          if (!seen.has(id)) yield section.batch;
          seen.add(id);
        }
      } finally {
        file.close();
      }
    }
  }
}
