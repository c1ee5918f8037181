/** The files of one project in the state folder. Its broker runs as long as it holds the lock, so a kill or a reboot leaves nothing to clean up. */
import { basename, join } from 'node:path';
import {
  diskFileSystem,
  holdProcess,
  isFileError,
  PrivateFolder,
  sleep,
  systemClock,
  type DirectoryLock,
} from '../base/index.ts';
import { recordAt, withRelativePaths, type ProjectRecord } from './record.ts';

/** A broker looks for a request to stop, and at its record, at this interval, ms. */
export const WATCH_MS = 200;

/** Set for the processes of a detached start, to the file in the project's state folder that gets their stderr. */
export const DETACHED_VARIABLE = 'OTTLA_DETACHED';

const LOG = 'log';
const RECORD = 'record.json';
/** Renamed to request a stop, because a full disk may have no room for a new file. */
const SPARE = 'spare';
const RETRY_MS = 5;
/** The gate is held for less than a millisecond, unless its process is suspended. */
const GATE_MS = 10_000;
const LOCK_OF_BROKER = /^broker\d+$/;

/** False also for a path that this user may not reach. */
export function exists(path: string): boolean {
  try {
    return diskFileSystem.info(path) !== undefined;
  } catch {
    return false;
  }
}

export function namesIn(folder: string): string[] {
  try {
    return diskFileSystem.list(folder);
  } catch {
    return [];
  }
}

/** Undefined if another process holds the lock. */
function tryLock(folder: string): DirectoryLock | undefined {
  new PrivateFolder(folder).create();
  try {
    return diskFileSystem.lock(folder);
  } catch (error) {
    if (isFileError(error) && error.code === 'ELOCKED') return undefined;
    throw error;
  }
}

/** The methods throw or reject with FileError. */
export class Project {
  /** The private folder with the record, the locks and the log. */
  readonly state: string;
  readonly #files: PrivateFolder;
  readonly #folder: string | undefined;
  #lock: DirectoryLock | undefined;

  /** @param folder where the project is now, if that is known */
  constructor(state: string, folder?: string) {
    this.state = state;
    this.#files = new PrivateFolder(state);
    this.#folder = folder;
  }

  /** For the Docker API. The path of a socket has a limit, so it has only the hash at the end of the project's name. */
  get socketPath(): string {
    return join(this.state, '../../sockets', basename(this.state).replace(/.*-/, ''));
  }

  get logPath(): string {
    return this.#files.pathOf(LOG);
  }

  /** Makes the output of a detached start the log of the project. */
  continueLog(path: string): void {
    this.#files.continueLog(basename(path), LOG);
  }

  /** Undefined also after a power loss has cut the file, and if HOME names the folder of another user. */
  read(): ProjectRecord | undefined {
    try {
      const record = JSON.parse(diskFileSystem.readFile(join(this.state, RECORD)).toString()) as ProjectRecord;
      return recordAt(record, this.#folder ?? record.folder);
    } catch {
      return undefined;
    }
  }

  /** Needs the lock. No sync, because that would slow the start. */
  write(record: ProjectRecord): void {
    this.#files.write(RECORD, JSON.stringify(withRelativePaths(record)));
    this.#files.touch(SPARE);
  }

  /** The record of the broker that is starting or running. */
  async running(): Promise<ProjectRecord | undefined> {
    const record = this.read();
    if (record === undefined || record.exitCode !== undefined) return undefined;
    return this.#inGate(() => (isHeld(this.state) ? this.read() : undefined));
  }

  /** Whether a process of the project is left. The brokers of a cluster outlive a controller that was killed by some seconds. */
  hasProcesses(): Promise<boolean> {
    return this.#inGate(() => isHeld(this.state) || this.#hasBrokers());
  }

  /** Takes the lock until this process ends, and runs `step` before another process can see that. Undefined if a process of the project is left. */
  claim<T>(step: (before: ProjectRecord | undefined) => T): Promise<T | undefined> {
    return this.#inGate(() => {
      if (this.#hasBrokers() || (this.#lock = keptLock(this.state)) === undefined) return undefined;
      return step(this.read());
    });
  }

  release(): void {
    this.#lock?.release();
  }

  /** For the process of a broker in a cluster, which holds this lock until it ends. */
  async join(nodeId: number): Promise<void> {
    await this.#inGate(() => keptLock(join(this.state, `broker${nodeId}`)));
  }

  /** Unlike a signal, a file cannot reach another process, and stops cleanly on Windows too. */
  requestStop(record: ProjectRecord): void {
    try {
      this.#files.rename(SPARE, stopFile(record));
    } catch {
      // Another request was faster.
      this.#files.touch(stopFile(record));
    }
  }

  isStopRequested(record: ProjectRecord): boolean {
    return exists(this.#files.pathOf(stopFile(record)));
  }

  /** A broker does this at a clean end, which it can report in no other way on a full disk. */
  removeStopRequest(record: ProjectRecord): void {
    this.#files.remove(stopFile(record));
  }

  #hasBrokers(): boolean {
    return namesIn(this.state).some((name) => LOCK_OF_BROKER.test(name) && isHeld(join(this.state, name)));
  }

  /** Testing a lock takes it for a moment, and another process must not mistake that for a running broker. */
  async #inGate<T>(step: () => T): Promise<T> {
    const folder = join(this.state, 'gate');
    const untilMs = systemClock.elapsed() + GATE_MS;
    let gate: DirectoryLock | undefined;
    while ((gate = tryLock(folder)) === undefined && systemClock.elapsed() < untilMs)
      await holdProcess(sleep(systemClock, RETRY_MS));
    gate ??= diskFileSystem.lock(folder);
    try {
      return step();
    } finally {
      gate.release();
    }
  }
}

const stopFile = ({ pid, startedMs }: ProjectRecord): string => `stop-${pid}-${startedMs}`;

/** The garbage collector would release a lock of SQLite. */
const kept: DirectoryLock[] = [];

function keptLock(folder: string): DirectoryLock | undefined {
  const lock = tryLock(folder);
  if (lock !== undefined) kept.push(lock);
  return lock;
}

function isHeld(folder: string): boolean {
  const lock = tryLock(folder);
  lock?.release();
  return lock === undefined;
}
