import { dirname } from 'node:path';
import { runSteps, runStepsLater, syncingFile, type DiskSteps, type FileSystem } from '../../base/index.ts';
import type { PartitionLogOptions } from './log-types.ts';
import { ParentFolder } from './parent-folder.ts';
import { topicIdPath, writeTopicId } from './partition-metadata.ts';

/** Renaming or removing a file takes up to 0.5 ms, and several logs can do it in one turn. */
const CHANGES_PER_TURN = 8;

/**
 * The folder of a log, which is created with its first file. Tracks whether the folder and the names of its files are durable.
 * They are synced only together with other data, so logs that are never synced have no extra cost.
 */
export class FolderEntries {
  readonly #fs: FileSystem;
  readonly #directory: string;
  readonly #topicId: string | undefined;
  readonly #parent: ParentFolder;
  #folderExists: boolean;
  #isSynced: boolean;
  /** Number of calls of `changed`, to detect changes during a sync. */
  #changes = 0;
  #isFolderSynced: boolean;

  constructor({ fs, directory, topicId, cleanShutdown, makeFolder = false, parent, found }: PartitionLogOptions) {
    this.#fs = fs;
    this.#directory = directory;
    this.#topicId = topicId;
    this.#parent = parent ?? new ParentFolder(fs, dirname(directory));
    this.#folderExists = found !== undefined || fs.info(directory) !== undefined;
    // A clean shutdown has synced everything.
    this.#isSynced = this.#isFolderSynced = cleanShutdown && this.#folderExists;
    if (makeFolder) this.make();
  }

  /** Whether the folder exists; it is created with its first file. */
  get folderExists(): boolean {
    return this.#folderExists;
  }

  /** Whether a sync has made the folder durable, with the files that it had then. */
  get wasSynced(): boolean {
    return this.#isFolderSynced;
  }

  /** Creates the folder if necessary. Must be called before a file is created. @throws FileError */
  make(): void {
    this.changed();
    if (this.#folderExists) return;
    this.#fs.makeDirectory(this.#directory);
    this.#parent.changed();
    this.#folderExists = true;
    if (this.#topicId !== undefined) writeTopicId(this.#fs, this.#directory, this.#topicId);
  }

  /** Must be called after a file was created, renamed or removed. */
  changed(): void {
    this.#isSynced = false;
    this.#changes++;
  }

  /** Without its id, a folder with synced records would count as that of a later topic of the same name. */
  *#syncingTopicId(): DiskSteps {
    if (this.#topicId === undefined) return;
    const path = topicIdPath(this.#directory);
    // The next start writes a deleted file again.
    if (this.#fs.info(path) !== undefined) yield* syncingFile(this.#fs, path);
  }

  /** @throws FileError */
  sync(): void {
    if (!this.#folderExists) return;
    if (!this.#isFolderSynced) runSteps(this.#syncingTopicId());
    if (!this.#isSynced) {
      this.#isSynced = true;
      this.#fs.syncDirectory(this.#directory);
    }
    if (this.#isFolderSynced) return;
    this.#isFolderSynced = true;
    this.#parent.sync();
  }

  /** Like `sync`, without blocking the event loop. @throws FileError */
  async syncLater(): Promise<void> {
    if (!this.#folderExists) return;
    if (!this.#isFolderSynced) await runStepsLater(this.#syncingTopicId());
    if (!this.#isSynced) {
      const changes = this.#changes;
      await this.#fs.syncDirectoryLater(this.#directory);
      if (changes === this.#changes) this.#isSynced = true;
    }
    if (this.#isFolderSynced) return;
    await this.#parent.syncLater();
    this.#isFolderSynced = true;
  }

  /** Calls `change` for each item. Pauses in between, unless the steps must end on the event loop. */
  *changingEach<T>(items: readonly T[], change: (item: T) => void): DiskSteps {
    // Any call of the thread pool ends the turn.
    const pause = { sync: () => undefined, syncLater: async () => void (await this.#fs.infoLater(this.#directory)) };
    for (const [index, item] of items.entries()) {
      if (index > 0 && index % CHANGES_PER_TURN === 0) yield pause;
      change(item);
    }
  }
}
