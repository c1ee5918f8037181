import { join } from 'node:path';
import { isFileError, type FileSystem } from '../base/index.ts';
import type { LogDirectories, LogDirectory, PartitionLog } from '../storage/index.ts';

const FILE = 'ottla-last-start';

/** The first line of the file is the place, and each further one a replica. */
interface Note {
  /** The boot of the machine, and the identity of the files. */
  readonly place: string;
  /** The replicas that were withheld without a known loss. Their leader epochs limit each entry to one wait. */
  readonly waiting: Set<string>;
}

const keyOf = ({ topicId, partition }: PartitionLog, leaderEpoch: number): string =>
  `${topicId} ${partition} ${leaderEpoch}`;

const textOf = ({ place, waiting }: Note): string => `${[place, ...waiting].join('\n')}\n`;

/**
 * Tells a killed process, whose writes the operating system has kept, from a power loss or a restored copy. Each start leaves a note in
 * its log directories. A missing or damaged note only makes the next start more careful.
 */
export class UnsyncedWrites {
  readonly #fs: FileSystem;
  readonly #directories: LogDirectories;
  readonly #notes = new Map<LogDirectory, { readonly last: Note; readonly next: Note }>();

  constructor(fs: FileSystem, directories: LogDirectories, bootId: string) {
    this.#fs = fs;
    this.#directories = directories;
    for (const directory of directories.online) {
      const { identity, device } = unlessFailing(() => fs.info(join(directory.path, 'meta.properties'))) ?? {};
      const text = unlessFailing(() => fs.readFile(join(directory.path, FILE)).toString()) ?? '';
      const [place = '', ...waiting] = text.split('\n').slice(0, -1);
      this.#notes.set(directory, {
        last: { place, waiting: new Set(waiting) },
        next: { place: [bootId, device, identity].join(' '), waiting: new Set() },
      });
    }
  }

  /** Whether the last run may have written more than the log has now. */
  mayBeLostIn(log: PartitionLog): boolean {
    const notes = this.#notesOf(log);
    const hasCrashed = this.#directories.directoryOf(log)?.previousBrokerEpoch === undefined;
    return hasCrashed && notes?.last.place !== notes?.next.place;
  }

  wasWaiting(log: PartitionLog, leaderEpoch: number): boolean {
    return this.#notesOf(log)?.last.waiting.has(keyOf(log, leaderEpoch)) === true;
  }

  addWaiting(log: PartitionLog, leaderEpoch: number): void {
    this.#notesOf(log)?.next.waiting.add(keyOf(log, leaderEpoch));
  }

  /** Call this when all replicas are checked, and before the controller learns of the withheld ones. */
  noteStart(): void {
    for (const [{ path }, { last, next }] of this.#notes)
      if (textOf(next) !== textOf(last)) unlessFailing(() => this.#fs.replaceFile(join(path, FILE), textOf(next)));
  }

  #notesOf(log: PartitionLog): { readonly last: Note; readonly next: Note } | undefined {
    const directory = this.#directories.directoryOf(log);
    return directory && this.#notes.get(directory);
  }
}

/** The log directory reports a failing disk. */
function unlessFailing<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    if (isFileError(error)) return undefined;
    throw error;
  }
}
