import { join } from 'node:path';
import type { FileSystem } from '../base/index.ts';
import { createEpochCheckpoint, writeEpochCheckpoint, writeEpochCheckpointLater } from './checkpoint-file.ts';
import type { FolderEntries } from './segments/folder-entries.ts';
import type { LeaderEpochs } from './leader-epochs.ts';

/** The file with the leader epochs of a log, relative to its folder. */
export const EPOCH_CHECKPOINT = 'leader-epoch-checkpoint';

export interface EpochCheckpointOptions {
  readonly fs: FileSystem;
  readonly directory: string;
  readonly entries: FolderEntries;
  readonly epochs: LeaderEpochs;
  readonly logEndOffset: () => number;
  /** Whether the log is closed or its disk has failed. */
  readonly isUnavailable: () => boolean;
}

/**
 * Writes the leader epochs of a log to their checkpoint file if they have changed. The first version of the file is not synced:
 * if a power failure destroys it, recovery reads the epochs from the batches. Later versions are synced, because an outdated file
 * would look valid.
 */
export class EpochCheckpoint {
  readonly #options: EpochCheckpointOptions;
  readonly #path: string;
  /** Number of synchronous writes; an asynchronous write that started before the last of them is outdated. */
  #writes = 0;
  #wasSynced = false;
  /** Asynchronous writes run sequentially. */
  #last: Promise<void> = Promise.resolve();

  constructor(options: EpochCheckpointOptions) {
    this.#options = options;
    this.#path = join(options.directory, EPOCH_CHECKPOINT);
  }

  get #isDue(): boolean {
    const { entries, epochs, logEndOffset } = this.#options;
    return entries.folderExists && epochs.isDirtyBelow(logEndOffset());
  }

  /** @throws FileError */
  write(): void {
    if (!this.#isDue) return;
    const { fs, epochs } = this.#options;
    this.#writes++;
    if (this.#isFirst) createEpochCheckpoint(fs, this.#path, epochs.entries);
    else writeEpochCheckpoint(fs, this.#path, epochs.entries);
    epochs.written();
  }

  /** Writes and syncs the file, unless this process has done so and the epochs have not changed since. @throws FileError */
  sync(): void {
    const { fs, epochs, entries } = this.#options;
    if (this.#wasSynced && !epochs.isDirtyBelow(Infinity)) return entries.sync();
    this.#wasSynced = true;
    this.#writes++;
    writeEpochCheckpoint(fs, this.#path, epochs.entries);
    epochs.written();
  }

  get #isFirst(): boolean {
    return this.#options.fs.info(this.#path) === undefined;
  }

  /**
   * Like `write`, without blocking the event loop. Epochs added in the meantime are not included. The file is durable once the
   * folder is synced.
   * @throws FileError
   */
  writeLater(): Promise<void> {
    const write = this.#last.then(() => this.#writeLater());
    this.#last = write.catch(() => undefined);
    return write;
  }

  async #writeLater(): Promise<void> {
    const { fs, epochs, entries, isUnavailable } = this.#options;
    if (!this.#isDue || isUnavailable()) return;
    if (this.#isFirst) return this.write();
    const [writes, written] = [this.#writes, [...epochs.entries]];
    const isWanted = (): boolean => writes === this.#writes && !isUnavailable();
    await writeEpochCheckpointLater(fs, this.#path, written, isWanted);
    entries.changed();
    const isAll = epochs.entries.length === written.length && written.every((entry, i) => entry === epochs.entries[i]);
    if (isWanted() && isAll) epochs.written();
  }
}
