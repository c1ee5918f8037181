import { join } from 'node:path';
import type { Clock, FileSystem, Random, Timer } from '../../base/index.ts';
import { StrayFolders } from '../damage/stray-folders.ts';
import {
  deletedDirectoryName,
  isDeletedDirectoryName,
  strayDirectoryName,
  type PartitionName,
} from '../segments/file-names.ts';
import type { ParentFolder } from '../segments/parent-folder.ts';

export interface DeletedFoldersOptions {
  readonly fs: FileSystem;
  readonly clock: Clock;
  readonly random: Random;
  /** The log directory. */
  readonly path: string;
  readonly parent: ParentFolder;
  readonly strays: StrayFolders;
  /** Runs `work` unless the directory is offline. A FileError takes the directory offline. */
  readonly attempt: (work: () => void) => void;
  /** Called when a folder cannot be removed in the background. */
  readonly onFailed: (error: Error) => void;
}

/**
 * Folders of deleted partitions (Kafka's LogManager.asyncDelete). Each is renamed to `….<hex>-delete` at once, and removed after
 * `file.delete.delay.ms` or after the next start.
 */
export class DeletedFolders {
  /** The partitions, as `<topic>-<partition>`, whose folders an earlier process has renamed for deletion. */
  readonly leftovers = new Set<string>();
  readonly #options: DeletedFoldersOptions;
  readonly #timers = new Set<Timer>();
  #isClosed = false;

  constructor(options: DeletedFoldersOptions) {
    this.#options = options;
  }

  /** Removes folders of earlier deletions in the background, and notes the stray ones. Returns the remaining names. */
  removeLeftovers(names: readonly string[]): string[] {
    return names.filter((name) => {
      if (name.endsWith('-stray')) this.#options.strays.names.add(name);
      if (!isDeletedDirectoryName(name)) return true;
      this.leftovers.add(name.slice(0, name.lastIndexOf('.')));
      this.#remove(join(this.#options.path, name));
      return false;
    });
  }

  /** Renames the folder of a partition. The rename is durable after `sync`. */
  add(folder: string, partition: PartitionName, delayMs: number): void {
    const { clock, path, attempt } = this.#options;
    attempt(() => {
      const renamed = join(path, deletedDirectoryName(partition, this.#uniqueName()));
      this.#rename(folder, renamed);
      const timer = clock.after(delayMs, () => {
        this.#timers.delete(timer);
        this.#remove(renamed);
      });
      this.#timers.add(timer);
    });
  }

  /**
   * Renames the folder of a partition that is not assigned to this broker to `….<hex>-stray`. It is kept, because the
   * metadata may be wrong. The rename is durable after `sync`.
   */
  setAside(folder: string, partition: PartitionName): void {
    const { path, attempt } = this.#options;
    const name = strayDirectoryName(partition, this.#uniqueName());
    this.#options.strays.names.add(name);
    attempt(() => this.#rename(folder, join(path, name)));
  }

  #uniqueName(): string {
    return this.#options.random.bytes(16).toString('hex');
  }

  #rename(from: string, to: string): void {
    this.#options.fs.rename(from, to);
    this.#options.parent.changed();
  }

  /**
   * Makes the renames durable. Otherwise, the folder of a deleted topic could reappear after a power failure as that of a new
   * topic of the same name.
   */
  sync(): void {
    const { parent, attempt } = this.#options;
    attempt(() => parent.sync());
  }

  /** Like `sync`, without blocking the event loop. */
  syncLater(): Promise<void> {
    return this.#options.parent.syncLater().catch(this.#failed);
  }

  readonly #failed = (error: Error): void => {
    if (!this.#isClosed) this.#options.onFailed(error);
  };

  #remove(folder: string): void {
    this.#options.fs.removeLater(folder).catch(this.#failed);
  }

  /** Stops the removal; the next start continues it. */
  close(): void {
    this.#isClosed = true;
    for (const timer of this.#timers) timer.cancel();
  }
}
