import { join } from 'node:path';
import { isError, isFileError, type DiskSteps, type FileSystem, type Logger } from '../../base/index.ts';
import { partitionOffsets, readOffsetCheckpoint, writingOffsetCheckpoint } from '../recovery/checkpoint-file.ts';
import type { PartitionLog } from '../partition-log.ts';
import { parsePartitionDirectoryName, partitionDirectoryName } from '../segments/file-names.ts';

const FILE = 'compared-epoch-checkpoint';
/** Follows the topic id in the key of an end offset. No topic id contains a dot. */
const END = '.end';

/**
 * The logs that took part in a comparison for an election, each with the leader epoch at that time. They may have records that the
 * elected log has lost. A log for which that leader may not have waited has a second entry, with the end offset of those records.
 * Topics are named by their ids, because a topic can be recreated. An entry stays when its log moves to another directory.
 */
export class ComparedLogs {
  readonly #fs: FileSystem;
  readonly #logger: Logger;
  readonly #path: string;
  #cached: Map<string, number> | undefined;
  #isUnknown = false;
  #changes = 0;
  #storedChanges = 0;

  constructor({ fs, logger }: { readonly fs: FileSystem; readonly logger: Logger }, directory: string) {
    this.#fs = fs;
    this.#logger = logger;
    this.#path = join(directory, FILE);
  }

  get #entries(): Map<string, number> {
    try {
      return (this.#cached ??= readOffsetCheckpoint(this.#fs, this.#path));
    } catch (error) {
      if (!isFileError(error) && !isError(error, 'CheckpointError')) throw error;
      this.#logger.warn(
        'the list of compared logs cannot be read: reassigned replicas keep their folders until a start without that file',
        { path: this.#path, error },
      );
      this.#isUnknown = true;
      return (this.#cached = new Map());
    }
  }

  add(log: PartitionLog, leaderEpoch: number): void {
    this.#set(keyOf(log), leaderEpoch);
  }

  /** The log counts as needed until its records before this offset have left the disk. */
  keepBefore(log: PartitionLog, endOffset: number): void {
    this.#set(endKeyOf(log), Math.max(endOffset, this.#entries.get(endKeyOf(log)) ?? 0));
  }

  /** Removes the entries of replicas that this broker no longer has, so that they do not apply to a new copy. */
  keepOnly(isAssigned: (topicId: string, partition: number) => boolean): void {
    for (const key of this.#entries.keys()) {
      const name = parsePartitionDirectoryName(key);
      if (name === undefined || isAssigned(name.topic.replace(END, ''), name.partition)) continue;
      this.#entries.delete(key);
      this.#changes++;
    }
  }

  #set(key: string, value: number): void {
    if (this.#entries.get(key) === value) return;
    // A new file would lack the earlier entries, and all folders are kept anyway.
    if (this.#isUnknown) return;
    this.#entries.set(key, value);
    this.#changes++;
  }

  /** A committed record from after the last comparison shows that the leader no longer waits for lost ones. */
  mayBeNeeded(log: PartitionLog): boolean {
    if (log.localStartOffset < (this.#entries.get(endKeyOf(log)) ?? 0)) return true;
    const epoch = this.#entries.get(keyOf(log));
    return this.#isUnknown || (epoch !== undefined && log.epochOf(log.highWatermark - 1) <= epoch);
  }

  get hasChanged(): boolean {
    return this.#changes !== this.#storedChanges;
  }

  /** Makes the changes durable. */
  *writing(): DiskSteps {
    if (!this.hasChanged) return;
    const changes = this.#changes;
    yield* writingOffsetCheckpoint(this.#fs, this.#path, partitionOffsets(this.#entries));
    this.#storedChanges = changes;
  }
}

const keyOf = ({ topicId, partition }: PartitionLog): string => partitionDirectoryName(topicId, partition);

const endKeyOf = ({ topicId, partition }: PartitionLog): string => partitionDirectoryName(topicId + END, partition);
