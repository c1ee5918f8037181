import { dirname, join } from 'node:path';
import { isFileError, makeDataFolder, type DirectoryLock, type FileSystem } from '../../../base/index.ts';
import { hasCandidateFolder, metadataEndOffset } from '../../../metadata/index.ts';
import type { FolderServices, NewFolders, NodeFolder } from '../../../remote/new-cluster/index.ts';
import { EMPTY_FOLDER_NAMES, parsePartitionDirectoryName, UNFINISHED_CLONE } from '../../../storage/index.ts';
import { storedBatches } from '../../../storage/inspection/index.ts';
import type { RecordBatch } from '../../../wire/records/index.ts';
import { CloneError } from '../clone-error.ts';
import { PROGRESS_FILE, readProgress, writeProgress, type CloneProgress } from './progress-file.ts';
import { servedWrite } from './served-writes.ts';
import { storedLogs, type PlacedPartition, type StoredLogs } from './stored-logs.ts';

/** The nodes of the new cluster. */
export type Layout = Pick<CloneProgress, 'brokers' | 'voters'>;

/** Empty for a single node. */
export const layoutFlag = ({ brokers, voters }: Layout): string =>
  voters === undefined ? (brokers === undefined ? '' : `--brokers ${brokers}`) : `--voters ${voters.join()}`;

/** The data folder of a clone. No broker and no other run can use it while it is open. */
export class CloneFolder {
  readonly fs: FileSystem;
  readonly path: string;
  readonly layout: Layout;
  readonly nodes: NewFolders;
  /** That of the last run. */
  readonly earlier: CloneProgress | undefined;
  #logsOf: StoredLogs | undefined;
  readonly #locks = new Map<string, DirectoryLock>();

  /**
   * Changes nothing but lock files. Throws CloneError if the folder has other content or has served writes, and FileError.
   * @param layout if it is empty, that of the last run
   * @param nodesOf names the folders of the nodes inside the data folder
   */
  constructor({ fs, clock }: FolderServices, path: string, layout: Layout, nodesOf: (layout: Layout) => NewFolders) {
    this.fs = fs;
    this.path = path;
    if (fs.info(join(path, PROGRESS_FILE)) === undefined) this.#refuseContent();
    else this.#lock(path);
    try {
      this.earlier = readProgress(fs, path);
      const { brokers, voters } = layoutFlag(layout) === '' ? (this.earlier ?? layout) : layout;
      this.layout = { brokers, voters };
      this.nodes = nodesOf(this.layout);
      if (this.earlier !== undefined) this.#check(this.earlier, clock.now());
    } catch (error) {
      this.close();
      throw error;
    }
  }

  get isFinished(): boolean {
    return this.earlier?.finished !== undefined && !this.isMarkedUnfinished;
  }

  get isMarkedUnfinished(): boolean {
    return this.fs.info(join(this.path, UNFINISHED_CLONE)) !== undefined;
  }

  /** Whether the files are as a complete run has left them, because no broker has started from the folder. */
  get isUntouched(): boolean {
    const endOffset = metadataEndOffset(this.fs, this.nodes.controller.folder);
    return this.isFinished && endOffset === this.earlier?.finished?.metadataEndOffset;
  }

  /** Of the disk on which the folder is, or will be. */
  get freeBytes(): number {
    let path = this.path;
    while (this.fs.info(path) === undefined && dirname(path) !== path) path = dirname(path);
    return this.fs.space(path).freeBytes;
  }

  /** The replicas of a partition, as they were before this run. */
  logsOf(partition: PlacedPartition): ReturnType<StoredLogs> {
    return (this.#logsOf ??= storedLogs(this.fs, this.nodes.brokers))(partition);
  }

  /** The valid batches that a broker has of an internal topic. */
  *batchesOf({ folder }: NodeFolder, topic: string): Generator<RecordBatch> {
    for (const name of this.fs.list(folder))
      if (parsePartitionDirectoryName(name)?.topic === topic)
        for (const batch of storedBatches(this.fs, join(folder, name), 0)) if (batch.isValid()) yield batch;
  }

  /** From now on, no broker starts from the folder. */
  markUnfinished(progress: CloneProgress): void {
    const { fs } = this;
    for (const folder of this.#folders) {
      makeDataFolder(fs, folder);
      this.#lock(folder);
      if (folder === this.path && this.earlier === undefined) this.#refuseContent();
      fs.replaceFile(join(folder, UNFINISHED_CLONE), 'Run the same `ottla clone --execute` again.\n');
      // Before the folders of the nodes exist, so that the next run recognizes them.
      if (folder === this.path && this.earlier === undefined) this.save(progress);
    }
    this.save({ ...progress, finished: undefined });
  }

  markFinished(progress: CloneProgress): void {
    this.save(progress);
    for (const folder of this.#folders.reverse()) {
      this.fs.remove(join(folder, UNFINISHED_CLONE));
      this.fs.syncDirectory(folder);
    }
  }

  save(progress: CloneProgress): void {
    writeProgress(this.fs, this.path, progress);
  }

  /** Runs `open`, which locks a folder itself. */
  handOver<T>(folder: string, open: () => T): T {
    this.#locks.get(folder)?.release();
    this.#locks.delete(folder);
    return open();
  }

  /** Locks the folders again after `handOver`. */
  takeBack(): void {
    for (const folder of this.#folders) this.#lock(folder);
  }

  close(): void {
    for (const lock of this.#locks.values()) lock.release();
    this.#locks.clear();
  }

  /** The data folder comes first. */
  get #folders(): string[] {
    return [...new Set([this.path, ...[this.nodes.controller, ...this.nodes.brokers].map(({ folder }) => folder)])];
  }

  #check(earlier: CloneProgress, now: number): void {
    const { fs, path } = this;
    if (layoutFlag(this.layout) !== layoutFlag(earlier)) {
      const flag = layoutFlag(earlier) === '' ? 'without --brokers or --voters' : `with ${layoutFlag(earlier)}`;
      throw new CloneError(`${path} was cloned ${flag}: do the same again, or choose another --data-dir`);
    }
    for (const folder of this.#folders) if (fs.info(folder) !== undefined) this.#lock(folder);
    if (this.#folders.some((folder) => hasCandidateFolder(fs, folder)))
      throw new CloneError(`voters have run on ${path}, and etcd has its metadata now: choose another --data-dir`);
    const wasStartable = !this.isMarkedUnfinished && metadataEndOffset(fs, this.nodes.controller.folder) > 0;
    if (earlier.finished === undefined && wasStartable)
      throw new CloneError(
        `${join(path, UNFINISHED_CLONE)} was removed, so Ottla may have served writes from ${path}: choose another --data-dir`,
      );
    const write = servedWrite(fs, this.nodes, earlier, now);
    if (write !== undefined)
      throw new CloneError(
        `Ottla has served writes from ${path}, so it is no longer a clone: ${write}. Choose another --data-dir`,
      );
  }

  /** A run that was killed at once leaves only files of its own. */
  #refuseContent(): void {
    const { fs, path } = this;
    const isForeign = (name: string): boolean =>
      name === PROGRESS_FILE ||
      !(EMPTY_FOLDER_NAMES.has(name) || name.startsWith('.lock') || name.includes('ottla-clone.'));
    if (fs.info(path) !== undefined && fs.list(path).some(isForeign))
      throw new CloneError(`${path} is not empty, and is not a clone: choose another --data-dir`);
  }

  #lock(folder: string): void {
    try {
      if (!this.#locks.has(folder)) this.#locks.set(folder, this.fs.lock(folder));
    } catch (error) {
      if (!isFileError(error) || error.code !== 'ELOCKED') throw error;
      throw new CloneError(`${folder} is in use by a broker or by another clone: stop that one first`);
    }
  }
}
