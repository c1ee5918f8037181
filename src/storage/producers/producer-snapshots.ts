import { syncingFile, type DiskSteps, type FileSystem, type Logger } from '../../base/index.ts';
import { fileIn, fileName, offsetOfFileName, SUFFIX } from '../segments/file-names.ts';
import type { FolderEntries } from '../segments/folder-entries.ts';
import type { SegmentContext } from '../segments/segment-context.ts';
import { decodeProducerSnapshot, encodeProducerSnapshot } from './producer-snapshot.ts';
import { ProducerStates } from './producer-state.ts';

/** The `.snapshot` files of a log, with the producer state at certain offsets. */
export class ProducerSnapshots {
  readonly #fs: FileSystem;
  readonly #logger: Logger;
  readonly #directory: string;
  /** In ascending order. */
  #offsets: number[];

  /** @param names the file names in the folder */
  constructor({ fs, logger, directory }: SegmentContext, names: readonly string[]) {
    this.#fs = fs;
    this.#logger = logger;
    this.#directory = directory;
    this.#offsets = names
      .map((name) => offsetOfFileName(name, SUFFIX.snapshot))
      .filter((offset) => offset !== undefined)
      .sort((a, b) => a - b);
  }

  get offsets(): readonly number[] {
    return this.#offsets;
  }

  #path(offset: number): string {
    return fileIn(this.#directory, fileName(offset, SUFFIX.snapshot));
  }

  /**
   * Writes the current producer state, unless a snapshot for this offset exists. It is synced with the segment before it; the CRC detects an incomplete file.
   */
  take(producers: ProducerStates): void {
    const offset = producers.endOffset;
    if ((this.#offsets.at(-1) ?? 0) >= offset) return;
    this.#write(offset, encodeProducerSnapshot(producers.entries()));
  }

  /**
   * Syncs the snapshot of a state that cannot be rebuilt, because the batches before it leave the log. Writes it first if there is
   * none. The caller syncs the folder.
   */
  *storing(offset: number, content: Buffer): DiskSteps {
    if (!this.#offsets.includes(offset)) this.#write(offset, content);
    yield* syncingFile(this.#fs, this.#path(offset));
  }

  /** Makes the current state of `producers` durable, unless `isWanted` returns false when the steps start. */
  saving(producers: ProducerStates, entries: FolderEntries, isWanted = (): boolean => true): DiskSteps {
    const storing = this.storing(producers.endOffset, encodeProducerSnapshot(producers.entries()));
    function* steps(): DiskSteps {
      if (!isWanted()) return;
      entries.make();
      yield* storing;
      yield entries;
    }
    return steps();
  }

  /** Syncs the snapshot at this offset if there is one. */
  *syncing(offset: number): DiskSteps {
    if (this.#fs.info(this.#path(offset)) !== undefined) yield* syncingFile(this.#fs, this.#path(offset));
  }

  #write(offset: number, content: Buffer): void {
    const file = this.#fs.open(this.#path(offset), { create: true });
    try {
      file.truncate(0);
      file.write([content], 0);
    } finally {
      file.close();
    }
    this.#offsets = [...this.#offsets, offset].sort((a, b) => a - b);
  }

  /** Undefined if there is no valid snapshot at this offset; an invalid file is removed. */
  at(offset: number): ProducerStates | undefined {
    if (!this.#offsets.includes(offset)) return undefined;
    const path = this.#path(offset);
    const entries = decodeProducerSnapshot(this.#fs.readFile(path));
    if (typeof entries !== 'string') return new ProducerStates(offset, entries);
    this.#logger.warn('removing a damaged producer snapshot', { path, reason: entries });
    this.#remove(offset);
    return undefined;
  }

  /** The latest valid snapshot at or below `offset`. */
  latestAtMost(offset: number): ProducerStates | undefined {
    for (const at of this.#offsets.filter((candidate) => candidate <= offset).reverse()) {
      const producers = this.at(at);
      if (producers !== undefined) return producers;
    }
    return undefined;
  }

  /** Deletes all snapshots except the latest and those for which `isWanted` returns true. */
  keep(isWanted: (offset: number) => boolean): void {
    for (const offset of this.#offsets.slice(0, -1)) if (!isWanted(offset)) this.#remove(offset);
  }

  deleteBefore(offset: number): void {
    for (const at of this.#offsets.filter((candidate) => candidate < offset)) this.#remove(at);
  }

  /** Deletes snapshots after `offset`. Returns whether there were any. */
  deleteAfter(offset: number): boolean {
    const later = this.#offsets.filter((candidate) => candidate > offset);
    for (const at of later) this.#remove(at);
    return later.length > 0;
  }

  /** Like `deleteAfter`. The snapshots are unused at once, and the returned steps remove their files. */
  deletingAfter(offset: number, entries: FolderEntries): DiskSteps {
    return this.#deleting((at) => at > offset, entries);
  }

  /** The same for the snapshots before `offset`. */
  deletingBefore(offset: number, entries: FolderEntries): DiskSteps {
    return this.#deleting((at) => at < offset, entries);
  }

  /** The same for the snapshots at these offsets, except the latest one. */
  deletingAt(offsets: ReadonlySet<number>, entries: FolderEntries): DiskSteps {
    const latest = this.#offsets.at(-1);
    return this.#deleting((at) => at !== latest && offsets.has(at), entries);
  }

  #deleting(isDeleted: (offset: number) => boolean, entries: FolderEntries): DiskSteps {
    const deleted = this.#offsets.filter(isDeleted);
    this.#offsets = this.#offsets.filter((at) => !isDeleted(at));
    return entries.changingEach(deleted.reverse(), (at) => {
      // A new snapshot may have replaced the file.
      if (!this.#offsets.includes(at)) this.#fs.remove(this.#path(at));
      entries.changed();
    });
  }

  #remove(offset: number): void {
    this.#fs.remove(this.#path(offset));
    this.#offsets = this.#offsets.filter((other) => other !== offset);
  }
}
