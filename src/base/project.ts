/**
 * What `ottla start` leaves in the user's state folder for the other commands. A project is the folder in which it was called. Its
 * broker runs as long as it holds the lock of the project, so a kill or a reboot leaves nothing to clean up.
 */
import { existsSync, readdirSync, realpathSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { systemClock } from './clock.ts';
import { FILE_MODE } from './disk-directories.ts';
import { attempt, diskFileSystem } from './disk-file-system.ts';
import { isFileError, type DirectoryLock } from './file-system.ts';
import { holdProcess } from './hold-process.ts';
import { sleep } from './sleep.ts';

type Variables = Readonly<Record<string, string | undefined>>;

interface Address {
  readonly host: string;
  readonly port: number;
}

/** What a start has opened. */
export interface ProjectService {
  readonly readyMessage: string;
  /** Empty for a node without a broker. */
  readonly bootstrapServers: string;
  readonly registryUrl?: string | undefined;
  readonly proxyUrl?: string | undefined;
  readonly consoleUrl?: string | undefined;
  readonly controlUrl?: string | undefined;
  readonly controlToken?: string | undefined;
  readonly secureFolder?: string | undefined;
  /** One listener of each broker. */
  readonly brokers: readonly (Address & { readonly hasTls: boolean })[];
  readonly listeners: readonly Address[];
  readonly registries: readonly Address[];
  /** The flags, variables and files of the start by name, with their values or digests. */
  readonly inputs: Readonly<Record<string, string>>;
}

export interface ProjectRecord {
  readonly folder: string;
  /** Only for messages: no command sends a signal. */
  readonly pid: number;
  /** ms since the epoch. It also tells one start from the next. */
  readonly startedMs: number;
  readonly isDetached: boolean;
  /** False during the start, when `service` is still that of the start before. */
  readonly isReady: boolean;
  readonly service?: ProjectService | undefined;
  readonly dataFolders: readonly string[];
  readonly exitCode?: number | undefined;
}

/** Set for the processes of a detached start, to the file in the project's state folder that gets their stderr. */
export const DETACHED_VARIABLE = 'OTTLA_DETACHED';

const RECORD = 'record.json';
const RETRY_MS = 5;
/** The gate is held for less than a millisecond, unless its process is suspended. */
const GATE_MS = 10_000;
const LOCK_OF_BROKER = /^broker\d+$/;

function stateFolder({ XDG_STATE_HOME, LOCALAPPDATA, HOME }: Variables): string | undefined {
  const folder = XDG_STATE_HOME || LOCALAPPDATA || (HOME && join(HOME, '.local', 'state'));
  return folder ? join(folder, 'ottla', 'projects') : undefined;
}

/** FNV-1a, because `node:crypto` would slow each command. */
function hashOf(text: string): string {
  const step = (hash: bigint, byte: number): bigint => BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  return Buffer.from(text).reduce(step, 0xcbf29ce484222325n).toString(16);
}

/** Resolves symbolic links and, on Windows, the letter case. A path that does not exist stays as it is. */
export function realPath(path: string): string {
  try {
    return realpathSync.native(path);
  } catch {
    return path;
  }
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

/** Undefined if another process holds the lock. */
function tryLock(folder: string): DirectoryLock | undefined {
  diskFileSystem.makeDirectory(folder);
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

  constructor(state: string) {
    this.state = state;
  }

  /** Undefined if the user has no home folder. */
  static at(folder: string, variables: Variables): Project | undefined {
    const [root, path] = [stateFolder(variables), realPath(folder)];
    const name = basename(path).replace(/\W+/g, '-').slice(0, 40);
    return root === undefined ? undefined : new Project(join(root, `${name}-${hashOf(path)}`));
  }

  /**
   * That of this folder or the nearest above it. The search does not leave a git repository. A first start that has failed may have been
   * in the wrong folder, so a project above it comes first.
   * @param prefersFailedStart returns the project of such a start instead, so that a wipe deletes the data that it has left
   */
  static async nearest(start: string, variables: Variables, prefersFailedStart = false): Promise<Project | undefined> {
    let failed: Project | undefined;
    for (let folder = realPath(start); ; folder = dirname(folder)) {
      const project = Project.at(folder, variables);
      const record = project?.read();
      if (record && (record.service ?? (await project?.running()))) return project;
      if (record?.dataFolders[0] !== undefined) failed ??= project;
      if (failed !== undefined && prefersFailedStart) return failed;
      if (project === undefined || dirname(folder) === folder || existsSync(join(folder, '.git'))) return failed;
    }
  }

  static all(variables: Variables): Project[] {
    const root = stateFolder(variables);
    return root === undefined ? [] : namesIn(root).map((name) => new Project(join(root, name)));
  }

  get logPath(): string {
    return join(this.state, 'log');
  }

  /** Undefined also after a power loss has cut the file, and if HOME names the folder of another user. */
  read(): ProjectRecord | undefined {
    try {
      return JSON.parse(diskFileSystem.readFile(join(this.state, RECORD)).toString()) as ProjectRecord;
    } catch {
      return undefined;
    }
  }

  /** Needs the lock. No sync, because that would slow the start. */
  write(record: ProjectRecord): void {
    const path = join(this.state, RECORD);
    attempt('write', path, () => writeFileSync(`${path}.tmp`, JSON.stringify(record), { mode: FILE_MODE }));
    diskFileSystem.rename(`${path}.tmp`, path);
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

  /** Takes the lock until this process ends, and writes the record, as one step for all other processes. Undefined if a process of the project is left. */
  claim(recordOf: (before: ProjectRecord | undefined) => ProjectRecord): Promise<ProjectRecord | undefined> {
    return this.#inGate(() => {
      if (this.#hasBrokers() || !keepsLock(this.state)) return undefined;
      const record = recordOf(this.read());
      this.write(record);
      return record;
    });
  }

  /** For the process of a broker in a cluster, which holds this lock until it ends. */
  async join(nodeId: number): Promise<void> {
    await this.#inGate(() => keepsLock(join(this.state, `broker${nodeId}`)));
  }

  /** The broker looks for this file. Unlike a signal, a file cannot reach another process, and stops cleanly on Windows too. */
  stopPath({ pid, startedMs }: ProjectRecord): string {
    return join(this.state, `stop-${pid}-${startedMs}`);
  }

  #hasBrokers(): boolean {
    return namesIn(this.state).some((name) => LOCK_OF_BROKER.test(name) && isHeld(join(this.state, name)));
  }

  /** To test a lock means to take it for a moment, which another process must not mistake for a broker. */
  async #inGate<T>(step: () => T): Promise<T> {
    const [folder, untilMs] = [join(this.state, 'gate'), systemClock.elapsed() + GATE_MS];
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

/** The garbage collector would release a lock of SQLite. */
const kept: DirectoryLock[] = [];

function keepsLock(folder: string): boolean {
  const lock = tryLock(folder);
  if (lock !== undefined) kept.push(lock);
  return lock !== undefined;
}

function isHeld(folder: string): boolean {
  const lock = tryLock(folder);
  lock?.release();
  return lock === undefined;
}
