import { basename } from 'node:path';
import { InvariantError, pauseIfDue, type Clock, type Logger } from '../base/index.ts';
import {
  markerIdOf,
  MissingRecords,
  type LogDirectories,
  type LogDirectory,
  type PartitionLog,
  type SavedRecords,
} from '../storage/index.ts';
import { MAX_DECOMPRESSED_BYTES, prepareCompression, recordsOf } from '../wire/records/index.ts';

/** Producers retry only their last batches, so a larger folder keeps its mark without a comparison. */
const MAX_SAVED_BYTES = 16 * 1024 * 1024;

interface Options {
  readonly directories: LogDirectories;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Comparison {
  readonly missing: MissingRecords;
  /** Without its marker, a transaction would get the result of the next one. */
  readonly markerIds: Set<string>;
  /** The log is compared up to this offset. */
  offset: number;
}

const isComplete = ({ missing, markerIds }: Comparison): boolean => missing.isEmpty && markerIds.size === 0;

/**
 * Removes the mark of a stray folder when the log has all its saved records. That is common: a failed leader saves batches that it has
 * not acknowledged, and their producers have sent them to the next leader.
 */
export class SavedLosses {
  readonly #options: Options;
  readonly #comparisons = new WeakMap<object, Comparison>();
  #isComparing = false;

  constructor(options: Options) {
    this.#options = options;
  }

  async compare(): Promise<void> {
    if (this.#isComparing) return;
    this.#isComparing = true;
    for (const directory of this.#options.directories.online)
      for (const folder of [...directory.strays.savedLosses.keys()])
        await this.#compare(directory, folder).catch((error: unknown) => {
          if (error instanceof InvariantError || (Error.isError(error) && error.name === 'TypeError')) throw error;
          // The mark stays.
          directory.strays.savedLosses.delete(folder);
          this.#options.logger.warn('cannot compare saved records with the log', { path: folder, error });
        });
    this.#isComparing = false;
  }

  async #compare(directory: LogDirectory, folder: string): Promise<void> {
    const { strays } = directory;
    const { directories, logger } = this.#options;
    const saving = strays.savedLosses.get(folder);
    if (saving === undefined) return;
    const { topic, partition, topicId } = saving;
    const log = directories.log(topic, partition);
    // The truncation is still saving records.
    if (log?.settled !== undefined) return;
    const described = strays.describe(basename(folder));
    if (log?.topicId !== topicId || described?.marksLoss !== true || described.sizeBytes > MAX_SAVED_BYTES)
      return void strays.savedLosses.delete(folder);
    const comparison = this.#comparisons.get(saving) ?? (await this.#begin(directory.savedRecordsIn(folder)));
    this.#comparisons.set(saving, comparison);
    await this.#readLog(log, comparison);
    if (!isComplete(comparison) || strays.savedLosses.get(folder) !== saving) return;
    strays.savedLosses.delete(folder);
    strays.removeMark(folder);
    logger.info('the log has all saved records, so nothing is lost', { topic, partition, path: folder });
  }

  async #begin(saved: SavedRecords): Promise<Comparison> {
    const missing = new MissingRecords();
    for await (const records of saved.read()) {
      for (const record of records) missing.add(record);
      await pauseIfDue(this.#options.clock);
    }
    if (saved.damaged.size > 0) throw new Error('some saved batches are damaged');
    return { missing, markerIds: saved.markerIds, offset: saved.start.offset };
  }

  /** Reads the committed batches that are new since the last call. */
  async #readLog(log: PartitionLog, comparison: Comparison): Promise<void> {
    const { missing, markerIds } = comparison;
    if (comparison.offset >= log.highWatermark) return;
    for (const batch of log.loadingBatches(Math.max(comparison.offset, log.localStartOffset))) {
      if ('then' in batch) {
        await batch;
        continue;
      }
      if (isComplete(comparison) || batch.nextOffset > log.highWatermark) return;
      comparison.offset = batch.nextOffset;
      if (batch.isControl) markerIds.delete(markerIdOf(batch));
      else if (missing.mayHave(batch.baseTimestamp)) {
        await prepareCompression(batch.compressionType);
        for (const record of recordsOf(batch, { maxBytes: MAX_DECOMPRESSED_BYTES })) missing.take(record);
      }
      await pauseIfDue(this.#options.clock);
    }
  }
}
