import { join } from 'node:path';
import { isFileError, syncableDirectory, type DiskSteps, type FileSystem, type WaitingWork } from '../../base/index.ts';
import {
  fileIn,
  offsetOfFormerName,
  parseStrayDirectoryName,
  strayDirectoryName,
  type PartitionName,
} from '../segments/file-names.ts';
import { readTopicId } from '../segments/partition-metadata.ts';
import type { DeletedFolders } from './deleted-folders.ts';

/** An empty file in a folder with records whose absence neither a failover nor compaction explains. */
const LOSS_MARKER = 'loss';

interface Replica extends PartitionName {
  readonly topicId: string;
}

/**
 * The folders of a log directory with records that a leader lacks. They are stray folders, so that they outlast a move or a
 * reassignment of their replica. Their names contain the topic id.
 */
export class SavedRecords {
  readonly #fs: FileSystem;
  readonly #path: string;
  readonly #deleted: DeletedFolders;

  constructor(fs: FileSystem, path: string, deleted: DeletedFolders) {
    this.#fs = fs;
    this.#path = path;
    this.#deleted = deleted;
  }

  /** Returns the path of the replica's folder, which is not durable yet. @throws FileError */
  makeFolder(replica: Replica, isLoss: boolean): string {
    const name = folderName(replica);
    const folder = fileIn(this.#path, name);
    this.#fs.makeDirectory(folder);
    this.#deleted.strays.add(name);
    if (isLoss) this.#fs.open(fileIn(folder, LOSS_MARKER), { create: true }).close();
    return folder;
  }

  /** Durably marks a loss of which this replica has no records. */
  *markingLoss(replica: Replica): DiskSteps {
    yield syncableDirectory(this.#fs, this.makeFolder(replica, true));
    yield syncableDirectory(this.#fs, this.#path);
  }

  /** Asks the disk only for a known folder, which the operator may have removed. */
  hasLoss(replica: Replica): boolean {
    const { strays } = this.#deleted;
    if (strays.size === 0 || !strays.has(folderName(replica))) return false;
    return unlessUnreadable(() => this.#fs.info(join(this.#path, folderName(replica), LOSS_MARKER)) !== undefined);
  }

  /** Deletes the folders of these topics, with a step for each stray folder. */
  *deleting(topicIds: ReadonlySet<string>, isWanted: () => boolean): WaitingWork {
    let hasDeleted = false;
    for (const name of this.#deleted.strays) {
      yield;
      if (!isWanted()) return;
      const stray = parseStrayDirectoryName(name);
      const folder = fileIn(this.#path, name);
      if (stray === undefined || !unlessUnreadable(() => this.#belongsTo(topicIds, folder, stray.unique))) continue;
      this.#deleted.strays.delete(name);
      this.#deleted.add(folder, stray, 0);
      hasDeleted = true;
    }
    if (hasDeleted) yield this.#deleted.syncLater();
  }

  /** Includes a folder that only marks a loss, and the whole folder of a replica that was reassigned while it had `FormerSegments`. */
  #belongsTo(topicIds: ReadonlySet<string>, folder: string, unique: string): boolean {
    const topicId = readTopicId(this.#fs, folder) ?? Buffer.from(unique, 'hex').toString('base64url');
    const isSaved = (name: string): boolean => name === LOSS_MARKER || offsetOfFormerName(name) !== undefined;
    return topicIds.has(topicId) && this.#fs.list(folder).some(isSaved);
  }
}

/** The paths of the files in a log directory that mark a loss. @throws FileError */
export const lossMarksIn = (fs: FileSystem, directory: string): string[] =>
  fs
    .list(directory)
    .filter((name) => parseStrayDirectoryName(name) !== undefined)
    .map((name) => join(directory, name, LOSS_MARKER))
    .filter((path) => unlessUnreadable(() => fs.info(path) !== undefined));

const folderName = (replica: Replica): string =>
  strayDirectoryName(replica, Buffer.from(replica.topicId, 'base64url').toString('hex'));

/** Operators change stray folders while the broker runs, which must not take the directory offline. */
function unlessUnreadable(check: () => boolean): boolean {
  try {
    return check();
  } catch (error) {
    if (!isFileError(error)) throw error;
    return false;
  }
}
