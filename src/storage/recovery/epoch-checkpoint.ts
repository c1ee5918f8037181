import { join } from 'node:path';
import type { DiskSteps } from '../../base/index.ts';
import { createEpochCheckpoint, writingEpochCheckpoint } from './checkpoint-file.ts';
import type { EpochStart, LeaderEpochs } from '../leader-epochs.ts';
import type { SegmentContext } from '../segments/segment-context.ts';

/** The file with the leader epochs of a log, relative to its folder. */
export const EPOCH_CHECKPOINT = 'leader-epoch-checkpoint';

export interface EpochCheckpointOptions {
  readonly context: Pick<SegmentContext, 'fs' | 'directory' | 'entries' | 'steps'>;
  readonly epochs: LeaderEpochs;
  readonly logEndOffset: () => number;
}

/**
 * Writes the leader epochs of a log to their checkpoint file if they have changed. The first version of the file is not synced:
 * if a power failure destroys it, recovery reads the epochs from the batches. Later versions are synced, because an outdated file
 * would look valid. The writes are steps of the log, so that the file does not show a truncation before the segments do.
 */
export class EpochCheckpoint {
  readonly #options: EpochCheckpointOptions;
  #wasSynced = false;
  #last: Promise<void> | undefined;

  constructor(options: EpochCheckpointOptions) {
    this.#options = options;
  }

  /** Resolves when the file has the current epochs, or the log has failed. */
  write(): Promise<void> | undefined {
    const { context, epochs, logEndOffset } = this.#options;
    if (context.entries.folderExists && epochs.isDirtyBelow(logEndOffset())) this.#write(false);
    return this.#last;
  }

  /** Like `write`, but also syncs the first version. For a log that gives up the batches from which it could be rebuilt. */
  sync(): Promise<void> | undefined {
    if (!this.#wasSynced || this.#options.epochs.isDirtyBelow(Infinity)) this.#write(true);
    this.#wasSynced = true;
    return this.#last;
  }

  #write(mustSync: boolean): void {
    const { context, epochs } = this.#options;
    this.#last = context.steps.add(this.#writing([...epochs.entries], mustSync));
    epochs.written();
  }

  *#writing(epochs: readonly EpochStart[], mustSync: boolean): DiskSteps {
    const { fs, directory, entries } = this.#options.context;
    const path = join(directory, EPOCH_CHECKPOINT);
    if (!entries.folderExists) entries.make();
    if (mustSync || fs.info(path) !== undefined) yield* writingEpochCheckpoint(fs, path, epochs);
    else createEpochCheckpoint(fs, path, epochs);
  }
}
