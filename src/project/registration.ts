/** Makes this process the broker of its project. */
import { isAbsolute } from 'node:path';
import { every, folderId, ForeignFileError, isFileError, isInside, realPath, systemClock } from '../base/index.ts';
import { differences, type Inputs } from './differences.ts';
import { exists, WATCH_MS, type Project } from './project.ts';
import { recordAt, type ProjectRecord, type ProjectService, type StartCall } from './record.ts';
import { readStoredClients, writeClients } from '../client-settings/index.ts';

/**
 * Undefined if a process of the project is left. Rejects with FileError.
 * @param start.dataFlags the flags that decide where the data is
 * @param onStop is called after `ottla stop`
 */
export function register(
  project: Project,
  start: { readonly isDetached: boolean; readonly dataFlags: Inputs; readonly call: StartCall },
  onStop: () => void,
): Promise<Registration | undefined> {
  const startedMs = Math.round(systemClock.now() - systemClock.elapsed());
  const own = { ...start, folder: realPath('.'), pid: process.pid, startedMs, isReady: false, exitCode: undefined };
  return project.claim((before) => {
    const earlier = ownFoldersOf(before);
    // Until the plan names the folders.
    const dataFolders = differences(before?.dataFlags ?? {}, start.dataFlags).length === 0 ? earlier : [];
    return new Registration(project, { ...before, ...own, dataFolders }, earlier, onStop);
  });
}

/** Holds the lock of the project until the process ends. */
export class Registration {
  readonly #project: Project;
  /** Those of the start before. */
  readonly #earlierFolders: readonly string[];
  #record: ProjectRecord;
  #isClaiming = false;

  constructor(project: Project, record: ProjectRecord, earlierFolders: readonly string[], onStop: () => void) {
    this.#project = project;
    this.#record = record;
    this.#earlierFolders = earlierFolders;
    this.#change({});
    every(systemClock, WATCH_MS, () => {
      if (project.isStopRequested(record)) onStop();
      else void this.#keepFindable().catch(unlessFileError);
    });
    process.once('exit', (exitCode) => {
      if (exitCode === 0) unlessUnwritable(() => project.removeStopRequest(record));
      if (this.#isRecorded()) unlessUnwritable(() => this.#change({ exitCode }));
    });
  }

  /** If the start fails from now on, `ottla stop --wipe` can delete the folders that it uses, unless they are new to the project and exist. */
  planned(folders: readonly string[]): void {
    const isOwn = (path: string): boolean => !exists(path) || this.#earlierFolders.includes(path);
    this.#change({ dataFolders: folders.filter(isOwn), folderIds: {} });
  }

  /** A start in the foreground goes on without a record. */
  ready(service: ProjectService, dataFolders: readonly string[]): void {
    const write = (): void => this.#change({ isReady: true, service, dataFolders, folderIds: {} });
    if (this.#record.isDetached) write();
    else unlessUnwritable(write);
  }

  get socketPath(): string {
    return this.#project.socketPath;
  }

  get isReady(): boolean {
    return this.#record.isReady;
  }

  /** Follows a rename of the project, and writes the record again if the state folder was deleted. */
  async #keepFindable(): Promise<void> {
    if (this.#isClaiming) return;
    const folder = realPath('.');
    const isMoved = folder !== this.#record.folder && isAbsolute(folder);
    if (isMoved) {
      this.#record = recordAt(this.#record, folder);
      printClientFiles(this.#record.service?.secureFolder);
    }
    if (this.#isRecorded()) return isMoved ? this.#change({}) : undefined;
    this.#isClaiming = true;
    this.#project.release();
    await this.#project.claim(() => this.#change({})).finally(() => (this.#isClaiming = false));
  }

  #isRecorded(): boolean {
    return this.#project.read()?.pid === process.pid;
  }

  #change(changes: Partial<ProjectRecord>): void {
    const record = { ...this.#record, ...changes };
    const ofData = record.dataFolders.map((path) => [path, record.folderIds?.[path] ?? folderId(path)] as const);
    // OverlayFS gives a folder another id at its first change.
    const folderIds = { ...Object.fromEntries(ofData), [record.folder]: folderId('.') };
    this.#project.write((this.#record = { ...record, folderIds }));
  }
}

/** The files of `--secure` name each other by absolute paths. Throws as SharedFolder does. */
function printClientFiles(folder: string | undefined): void {
  const stored = folder === undefined ? undefined : readStoredClients(folder);
  if (folder !== undefined && stored !== undefined) writeClients(folder, stored);
}

export function unlessFileError(error: unknown): undefined {
  if (!isFileError(error) && !(error instanceof ForeignFileError)) throw error;
}

function unlessUnwritable(step: () => void): void {
  try {
    step();
  } catch (error) {
    unlessFileError(error);
  }
}

/** The data folders that `ottla stop --wipe` may delete. A start in the foreground may only have looked at a folder elsewhere. */
export const ownFoldersOf = (record: ProjectRecord | undefined): string[] =>
  record?.dataFolders.filter((path) => record.isDetached || isInside(path, record.folder)) ?? [];
