import { appendFileSync, mkdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assert } from '../assert.ts';
import { DIRECTORY_MODE, FILE_MODE } from '../disk-directories.ts';
import { attempt, diskFileSystem } from '../disk-file-system.ts';
import { isInside } from '../is-inside.ts';
import { appendTo, keepBounded, olderPartOf } from '../log-file.ts';
import { systemRandom } from '../random.ts';
import { replace } from './replacing.ts';

/**
 * A folder that only Ottla uses and only this user can enter: a temporary one, or Ottla's folder for state or profiles. All its files
 * are Ottla's. The methods throw FileError.
 */
export class PrivateFolder {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  /** Has a random name, and is removed at the exit. `create` creates it. */
  static temporary(): PrivateFolder {
    const folder = new PrivateFolder(join(tmpdir(), `ottla-run-${systemRandom.bytes(12).toString('hex')}`));
    process.once('exit', () => folder.removeAll());
    return folder;
  }

  pathOf(name: string): string {
    const path = join(this.path, name);
    assert(isInside(path, this.path), 'a file of a private folder is inside of it');
    return path;
  }

  create(): this {
    diskFileSystem.makeDirectory(this.path);
    return this;
  }

  /** Replaces the folder by an empty one. Throws if another user has taken its name meanwhile. */
  renew(): void {
    this.removeAll();
    attempt('make directory', this.path, () => mkdirSync(this.path, { mode: DIRECTORY_MODE }));
  }

  /** Returns the path of the file. @param syncs whether the file must outlast a power loss */
  write(name: string, content: string | Buffer, syncs = false): string {
    replace(this.pathOf(name), content, { isPrivate: true, syncs });
    if (syncs) diskFileSystem.syncDirectory(this.path);
    return this.pathOf(name);
  }

  /** Creates an empty file if it is missing, which often works on a full disk too. */
  touch(name: string): void {
    diskFileSystem.open(this.pathOf(name), { create: true }).close();
  }

  appendTo(name: string): (text: string) => void {
    return appendTo(this.pathOf(name));
  }

  /** For rare lines, because it opens the file each time. Drops the line if the folder is gone or the disk is full. */
  appendLine(name: string, line: string): void {
    try {
      appendFileSync(this.pathOf(name), `${line}\n`, { mode: FILE_MODE });
    } catch {
      // A broker can outlive the process that would read it.
    }
  }

  /** Makes a file the log of this name, which stays bounded. The former log becomes its older part. */
  continueLog(from: string, name: string): void {
    if (diskFileSystem.info(this.pathOf(name)) !== undefined) this.rename(name, olderPartOf(name));
    this.rename(from, name);
    keepBounded(this.pathOf(name));
  }

  rename(from: string, to: string): void {
    diskFileSystem.rename(this.pathOf(from), this.pathOf(to));
  }

  remove(name: string): void {
    diskFileSystem.remove(this.pathOf(name));
  }

  removeAll(): void {
    if (diskFileSystem.info(this.path) !== undefined) diskFileSystem.removeTree(this.path);
  }
}
