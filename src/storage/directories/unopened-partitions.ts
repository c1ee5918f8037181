import { join } from 'node:path';
import type { FileSystem } from '../../base/index.ts';
import {
  CLUSTER_METADATA_TOPIC,
  fileIn,
  parseFutureDirectoryName,
  parsePartitionDirectoryName,
  partitionDirectoryName,
} from '../segments/file-names.ts';
import { readTopicId, topicIdPath, topicIdText } from '../segments/partition-metadata.ts';
import type { DeletedFolders } from './deleted-folders.ts';
import { OpeningProgress, type OpeningProgressOptions } from './opening-progress.ts';
import { hasLogFiles } from './own-files.ts';

export const METADATA_PARTITION = `${CLUSTER_METADATA_TOPIC}-0`;

/** A partition folder found at startup. */
export interface FoundPartition {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: string | undefined;
}

/** The folder of a future replica (one being moved here from another log directory), found at startup. */
interface FoundFuture extends FoundPartition {
  readonly folder: string;
}

export interface UnopenedPartitionsOptions extends Omit<OpeningProgressOptions, 'total'> {
  readonly fs: FileSystem;
  readonly deleted: DeletedFolders;
  /** Called after each deletion with the partitions, as `<topic>-<partition>`, whose folders were renamed. */
  readonly onDeleted: (partitions: readonly string[]) => void;
}

/** The partition folders of a log directory that were found at startup and whose logs are not open yet. */
export class UnopenedPartitions {
  readonly #options: UnopenedPartitionsOptions;
  /** By `<topic>-<partition>`. */
  readonly #partitions = new Map<string, FoundPartition>();
  /** Future replicas, by `<topic>-<partition>`. */
  readonly #futures = new Map<string, FoundFuture>();
  readonly #progress: OpeningProgress;

  /** Finds the partitions among `folders`, which are names in the log directory. */
  constructor(options: UnopenedPartitionsOptions, folders: readonly string[]) {
    this.#options = options;
    for (const folder of folders) this.#find(folder);
    this.#progress = new OpeningProgress({ ...options, total: this.size });
  }

  #find(folder: string): void {
    const { fs, path } = this.#options;
    const future = parseFutureDirectoryName(folder);
    const partition = future ?? parsePartitionDirectoryName(folder);
    if (partition === undefined || partition.topic === CLUSTER_METADATA_TOPIC) return;
    const directory = fileIn(path, folder);
    if (fs.info(directory)?.isDirectory !== true) return;
    const found = { ...partition, topicId: readTopicId(fs, directory) };
    if (future === undefined && found.topicId === undefined && !hasLogFiles(fs, directory)) return;
    const name = partitionDirectoryName(found.topic, found.partition);
    if (future === undefined) this.#partitions.set(name, found);
    else this.#futures.set(name, { ...found, folder });
  }

  /** Number of folders, including those of future replicas. */
  get size(): number {
    return this.#partitions.size + this.#futures.size;
  }

  all(): readonly FoundPartition[] {
    return [...this.#partitions.values(), ...this.#futures.values()];
  }

  /** Whether there is a folder of the partition, given as `<topic>-<partition>`, or of its future replica. */
  has(name: string): boolean {
    return this.#partitions.has(name) || this.#futures.has(name);
  }

  get(topic: string, partition: number): FoundPartition | undefined {
    return this.#partitions.get(partitionDirectoryName(topic, partition));
  }

  getFuture(topic: string, partition: number): FoundFuture | undefined {
    return this.#futures.get(partitionDirectoryName(topic, partition));
  }

  /** Must be called when the log of a partition, given as `<topic>-<partition>`, was opened. */
  opened(name: string): void {
    if (this.#partitions.delete(name)) this.#progress.advance();
  }

  /** Like `opened`, for the log of a future replica. */
  openedFuture(name: string): void {
    if (this.#futures.delete(name)) this.#progress.advance();
  }

  /** Writes the topic id into each folder that has lost it, if `idOf` knows the topic. @throws FileError */
  restoreTopicIds(idOf: (topic: string) => string | undefined): void {
    const { fs, path, logger } = this.#options;
    for (const [name, found] of this.#partitions) {
      const topicId = found.topicId === undefined ? idOf(found.topic) : undefined;
      if (topicId === undefined) continue;
      const folder = fileIn(path, name);
      logger.warn('restoring the topic id in partition.metadata', { path: topicIdPath(folder), position: 0, topicId });
      fs.replaceFile(topicIdPath(folder), topicIdText(topicId));
      this.#partitions.set(name, { ...found, topicId });
    }
  }

  /** Deletes the folder of a future replica. */
  deleteFuture(topic: string, partition: number, delayMs: number): void {
    const { path, deleted, onDeleted } = this.#options;
    const name = partitionDirectoryName(topic, partition);
    const future = this.#futures.get(name);
    this.#futures.delete(name);
    if (future !== undefined) deleted.add(join(path, future.folder), future, delayMs);
    onDeleted(future === undefined ? [] : [name]);
  }

  /** Deletes the folders of topics, and returns their partitions. The caller makes that durable. */
  deleteTopics(topicIds: ReadonlySet<string>): string[] {
    const { path, deleted } = this.#options;
    const ofTopics = [...this.#partitions].filter(([, { topicId }]) => topicId !== undefined && topicIds.has(topicId));
    for (const [name, found] of ofTopics) {
      this.#partitions.delete(name);
      deleted.add(join(path, name), found, 0);
    }
    return ofTopics.map(([name]) => name);
  }

  /** Renames the folder of a partition, given as `<topic>-<partition>`, to a stray one. The caller makes that durable. */
  setAside(name: string): void {
    const found = this.#partitions.get(name);
    this.#partitions.delete(name);
    if (found !== undefined) this.#options.deleted.setAside(join(this.#options.path, name), found);
  }

  /** Renames the folders for which `isStray` returns true, so that they no longer belong to the partition. */
  setStraysAside(isStray: (found: FoundPartition) => boolean): void {
    const { path, deleted, onDeleted } = this.#options;
    const strays: string[] = [];
    for (const [name, found] of this.#partitions)
      if (isStray(found)) {
        this.setAside(name);
        strays.push(name);
      }
    for (const [name, found] of this.#futures)
      if (isStray(found)) {
        this.#futures.delete(name);
        deleted.setAside(join(path, found.folder), found);
        strays.push(name);
      }
    onDeleted(strays);
  }
}
