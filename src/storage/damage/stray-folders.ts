import { dirname, join } from 'node:path';
import { isFileError, syncableDirectory, type DiskSteps, type FileSystem } from '../../base/index.ts';
import { fileIn, formerName, strayDirectoryName, type PartitionName } from '../segments/file-names.ts';

/** A file in a stray folder, with a line of text about the lost offsets if they are known. Its partition counts as damaged until the operator removes it. */
const LOSS_MARKER = 'loss';
/** Each further loss adds a line to the file, and a string of the protocol has a limit. */
const MAX_NOTE_LENGTH = 4096;
const COPY_BYTES = 4 * 1024 * 1024;

interface Replica extends PartitionName {
  readonly topicId: string;
}

export interface StrayFolder {
  readonly name: string;
  readonly sizeBytes: number;
  readonly marksLoss: boolean;
  /** What the mark tells of the lost offsets; empty if they are unknown. */
  readonly lost: string;
}

/**
 * The folders of a log directory whose names end in `-stray`. Nothing deletes them. One kind is the folder of a partition that this
 * broker no longer has. The other has the topic id in its name, and keeps records that a replica has removed from its log.
 */
export class StrayFolders {
  /** Includes the folders that the operator has removed since the start. */
  readonly names = new Set<string>();
  /** The folders that this process has marked only for their saved records, by path. Each saving replaces the value. */
  readonly savedLosses = new Map<string, Replica>();
  readonly #fs: FileSystem;
  readonly #path: string;

  /** @param path the log directory */
  constructor(fs: FileSystem, path: string) {
    this.#fs = fs;
    this.#path = path;
  }

  folderOf(replica: Replica): string {
    return fileIn(this.#path, folderName(replica));
  }

  /**
   * Creates the replica's folder unless it exists.
   * @param mark the reason for the mark of a loss: records that are `saved` here, or that are `lost` altogether
   * @param note what is known of the lost offsets
   */
  *making(replica: Replica, mark: 'saved' | 'lost' | undefined, note = ''): DiskSteps {
    const folder = this.folderOf(replica);
    const { topic, partition, topicId } = replica;
    const hasOtherReason = mark === 'lost' || (this.hasLoss(replica) && !this.savedLosses.has(folder));
    if (hasOtherReason) this.savedLosses.delete(folder);
    else if (mark === 'saved') this.savedLosses.set(folder, { topic, partition, topicId });
    this.#fs.makeDirectory(folder);
    this.names.add(folderName(replica));
    if (mark !== undefined) this.#mark(folder, note);
    yield* [folder, this.#path].map((path) => syncableDirectory(this.#fs, path));
  }

  #mark(folder: string, note: string): void {
    const file = this.#fs.open(fileIn(folder, LOSS_MARKER), { create: true });
    try {
      if (note !== '') file.write([Buffer.from(`${note}\n`)], file.size());
    } finally {
      file.close();
    }
  }

  /** Saves a file of batches from `position` on in the folder of `making`. A whole file is moved, so it needs no space. */
  *saving(replica: Replica, path: string, baseOffset: number, position = 0): DiskSteps {
    const fs = this.#fs;
    const folder = this.folderOf(replica);
    let number = 1;
    while (fs.info(fileIn(folder, formerName(baseOffset, number))) !== undefined) number++;
    const saved = fileIn(folder, formerName(baseOffset, number));
    if (position === 0) fs.rename(path, saved);
    else yield* copying(fs, path, position, saved);
    yield* [folder, dirname(path)].map((each) => syncableDirectory(fs, each));
  }

  /** Asks the disk only for a known folder, which the operator may have removed. */
  hasLoss(replica: Replica): boolean {
    return (
      this.names.size > 0 && this.names.has(folderName(replica)) && hasLossMarker(this.#fs, this.folderOf(replica))
    );
  }

  /** @throws FileError */
  removeMark(folder: string): void {
    this.#fs.remove(fileIn(folder, LOSS_MARKER));
  }

  /** Undefined if the folder was removed. */
  describe(name: string): StrayFolder | undefined {
    const [fs, folder] = [this.#fs, fileIn(this.#path, name)];
    return unlessUnreadable(() => ({
      name,
      sizeBytes: fs
        .list(folder)
        .filter((file) => file !== LOSS_MARKER)
        .reduce((bytes, file) => bytes + (fs.info(fileIn(folder, file))?.size ?? 0), 0),
      marksLoss: hasLossMarker(fs, folder),
      lost: unlessUnreadable(() => lossMarkIn(fs, folder))?.note.slice(0, MAX_NOTE_LENGTH) ?? '',
    }));
  }
}

function* copying(fs: FileSystem, path: string, position: number, copyPath: string): DiskSteps {
  const chunk = Buffer.allocUnsafeSlow(COPY_BYTES);
  const [source, copy] = [fs.open(path), fs.open(copyPath, { create: true })];
  try {
    for (let at = position; at < source.size(); at += COPY_BYTES) {
      copy.write([chunk.subarray(0, source.read(chunk, at))], at - position);
      yield copy;
    }
  } catch (error) {
    // The copy may have filled the disk. The log still has its records.
    fs.remove(copyPath);
    throw error;
  } finally {
    source.close();
    copy.close();
  }
}

/** The paths of the files in a log directory that mark a loss. @throws FileError */
export const lossMarksIn = (fs: FileSystem, directory: string): string[] =>
  fs
    .list(directory)
    .filter((name) => name.endsWith('-stray') && hasLossMarker(fs, join(directory, name)))
    .map((name) => join(directory, name, LOSS_MARKER));

/** The mark in a stray folder; undefined if this machine has none there. @throws FileError */
export function lossMarkIn(
  fs: FileSystem,
  folder: string,
): { readonly path: string; readonly note: string } | undefined {
  const path = fileIn(folder, LOSS_MARKER);
  if (!folder.endsWith('-stray') || !hasLossMarker(fs, folder)) return undefined;
  return { path, note: fs.readFile(path).toString().trim().replaceAll('\n', '; ') };
}

const hasLossMarker = (fs: FileSystem, folder: string): boolean =>
  unlessUnreadable(() => fs.info(fileIn(folder, LOSS_MARKER))) !== undefined;

const folderName = (replica: Replica): string =>
  strayDirectoryName(replica, Buffer.from(replica.topicId, 'base64url').toString('hex'));

/** Operators change stray folders while the broker runs, which must not take the directory offline. */
function unlessUnreadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (!isFileError(error)) throw error;
    return undefined;
  }
}
