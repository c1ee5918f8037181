import { join } from 'node:path';
import { syncableDirectory, type DiskSteps, type FileSystem, type Logger } from '../../base/index.ts';
import {
  CheckpointError,
  offsetsIn,
  partitionOffsets,
  readOffsetCheckpoint,
  writingOffsetCheckpoint,
} from '../recovery/checkpoint-file.ts';
import type { PartitionLog } from '../partition-log.ts';
import { parsePartitionDirectoryName, partitionDirectoryName } from '../segments/file-names.ts';

export const INCOMPLETE_CHECKPOINT = 'incomplete-offset-checkpoint';
const DESTROYED_CHECKPOINT = 'destroyed-offset-checkpoint';

/**
 * The logs of a directory that have lost records, each with the offset from which it must be copied again. They are stored in a file,
 * because the signs of a loss do not outlast the next checkpoint or shutdown. Partitions are named `<topic>-<partition>`.
 */
export class IncompleteLogs {
  readonly #fs: FileSystem;
  readonly #logger: Logger;
  readonly #directory: string;
  readonly #offsets: Map<string, number>;
  /** The partitions that an earlier start or a repair has listed. */
  readonly #knownBefore: ReadonlySet<string>;
  readonly #withoutFolder = new Set<string>();
  /** See `wasDestroyed`. */
  readonly #destroyed = new Set<string>();
  /** See `takeCommittedEnd`. */
  readonly #committedEnds = new Map<string, number>();
  #changes = 0;
  #storedChanges = 0;

  /** @throws FileError */
  constructor({ fs, logger }: { readonly fs: FileSystem; readonly logger: Logger }, directory: string) {
    this.#fs = fs;
    this.#logger = logger;
    this.#directory = directory;
    this.#offsets = this.#read();
    this.#knownBefore = new Set(this.#offsets.keys());
    if (this.#offsets.size === 0) return;
    for (const name of offsetsIn(fs, join(directory, DESTROYED_CHECKPOINT)).keys())
      if (this.#offsets.has(name)) this.#destroyed.add(name);
  }

  #read(): Map<string, number> {
    try {
      return readOffsetCheckpoint(this.#fs, join(this.#directory, INCOMPLETE_CHECKPOINT));
    } catch (error) {
      if (!(error instanceof CheckpointError)) throw error;
      this.#logger.warn('the list of incomplete logs is damaged: all logs of its directory count as incomplete', {
        path: error.path,
        error,
      });
      const names = this.#fs.list(this.#directory).filter((name) => parsePartitionDirectoryName(name) !== undefined);
      return new Map(names.map((name) => [name, 0]));
    }
  }

  get size(): number {
    return this.#offsets.size;
  }

  /** The offset from which records may be missing; undefined if no loss is known. */
  offsetOf(topic: string, partition: number): number | undefined {
    return this.#offsets.get(partitionDirectoryName(topic, partition));
  }

  /** Returns whether the loss was unknown. */
  add(partition: string, offset: number, reason: string): boolean {
    if (offset >= (this.#offsets.get(partition) ?? Infinity)) return false;
    this.#warn(partition, offset, reason);
    this.#set(partition, offset);
    return true;
  }

  /** Like `add`, for records that were synced or committed. */
  addDestroyed(partition: string, offset: number, reason: string): void {
    if (this.add(partition, offset, reason)) this.markDestroyed(partition);
  }

  noteCommittedEnd(partition: string, highWatermark: number): void {
    this.#committedEnds.set(partition, highWatermark);
  }

  /** The stored high watermark of a log that ended before it at this start. Only the first call returns it. */
  takeCommittedEnd(topic: string, partition: number): number | undefined {
    const name = partitionDirectoryName(topic, partition);
    const end = this.#committedEnds.get(name);
    this.#committedEnds.delete(name);
    return end;
  }

  /** Whether the log has lost synced or committed records, and no repair has accepted that. */
  wasDestroyed(topic: string, partition: number): boolean {
    return this.#destroyed.has(partitionDirectoryName(topic, partition));
  }

  markDestroyed(partition: string): void {
    this.#destroyed.add(partition);
    this.#changes++;
  }

  /** Called when a repair or a `-stray` folder has reported the loss to the operator. */
  accept(partition: string): void {
    if (this.#destroyed.delete(partition)) this.#changes++;
  }

  /** Leaves the warning to `reportMissingFolders`, because only the metadata show whether a crash has interrupted a deletion. */
  addMissingFolder(partition: string, wasDestroyed: boolean): void {
    if (wasDestroyed && !this.#knownBefore.has(partition)) this.markDestroyed(partition);
    this.#withoutFolder.add(partition);
    this.#set(partition, 0);
  }

  reportMissingFolders(isLoss: (topic: string, partition: number) => boolean): void {
    for (const name of this.#withoutFolder) {
      const parsed = parsePartitionDirectoryName(name);
      if (parsed !== undefined && isLoss(parsed.topic, parsed.partition)) this.#warn(name, 0, 'its folder is missing');
    }
    this.#withoutFolder.clear();
  }

  #warn(partition: string, offset: number, reason: string): void {
    this.#logger.warn(`a log has lost records: ${reason}`, { path: join(this.#directory, partition), offset });
  }

  #set(partition: string, offset: number): void {
    this.#offsets.set(partition, offset);
    this.#changes++;
  }

  /**
   * Moves a loss among deleted records to the segment with the log start offset. After retention has removed the earlier segments, it
   * would look like a lost start.
   */
  skipDeleted(partition: string, { segmentSizes, logStartOffset }: PartitionLog): void {
    const offset = this.#offsets.get(partition) ?? Infinity;
    const [firstBase = 0] = segmentSizes[0] ?? [];
    const [startBase = 0] = segmentSizes.findLast(([baseOffset]) => baseOffset <= logStartOffset) ?? [];
    if (offset >= firstBase && offset < startBase) this.#set(partition, startBase);
  }

  /** Removes the partitions for which `isResolved` returns true. */
  remove(isResolved: (topic: string, partition: number) => boolean): void {
    for (const name of this.#offsets.keys()) {
      const parsed = parsePartitionDirectoryName(name);
      if (parsed !== undefined && !isResolved(parsed.topic, parsed.partition)) continue;
      this.#offsets.delete(name);
      this.#destroyed.delete(name);
      this.#changes++;
    }
  }

  get hasChanged(): boolean {
    return this.#changes !== this.#storedChanges;
  }

  /** Makes the changes durable. */
  *writing(): DiskSteps {
    if (!this.hasChanged) return;
    const changes = this.#changes;
    const path = join(this.#directory, INCOMPLETE_CHECKPOINT);
    const offsets = partitionOffsets(this.#offsets);
    const destroyedPath = join(this.#directory, DESTROYED_CHECKPOINT);
    const destroyed = partitionOffsets(new Map([...this.#offsets].filter(([name]) => this.#destroyed.has(name))));
    // First, because a loss that only the other file lists counts as accepted.
    if (destroyed.length > 0) yield* writingOffsetCheckpoint(this.#fs, destroyedPath, destroyed);
    else this.#fs.remove(destroyedPath);
    if (offsets.length > 0) yield* writingOffsetCheckpoint(this.#fs, path, offsets);
    else {
      this.#fs.remove(path);
      yield syncableDirectory(this.#fs, this.#directory);
    }
    this.#storedChanges = changes;
  }
}
