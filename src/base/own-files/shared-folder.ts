import { rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { diskFileSystem as fs } from '../disk-file-system.ts';
import { readFileIfThere } from '../file-system.ts';
import { appendTo, keepBounded, olderPartOf } from '../log-file.ts';
import { isLink } from '../repository.ts';
import { ForeignFileError, makeFolderOf, replace, type WriteOptions } from './replacing.ts';

const LIST = '.ottla-files';
const LIST_HEAD = '# Ottla replaces and deletes only these files, and only while they have one of these checksums.\n';
/** Replaces the checksum for a log, because a log keeps growing. */
const LOG_MARK = 'log';
const LOG_NAME = /\.log(\.1)?$/;

type Files = Readonly<Record<string, string>>;

interface Options extends WriteOptions {
  /** The flag that names the folder, for a refusal. */
  readonly flag?: string;
}

const checksumOf = (content: string | Buffer): string =>
  process.getBuiltinModule('node:crypto').hash('sha256', content);

/**
 * A folder in which Ottla chooses the names, and the user may have files too, such as that of `--evidence`. A list in the folder
 * says which files are Ottla's. The methods throw FileError and ForeignFileError.
 */
export class SharedFolder {
  /** The name of the list. */
  static readonly LIST: string = LIST;
  readonly path: string;
  readonly #options: Options;

  constructor(path: string, options: Options = {}) {
    this.path = path;
    this.#options = options;
  }

  folder(name: string): SharedFolder {
    const path = join(this.path, name);
    if (isLink(path) || fs.info(path)?.isDirectory === false) this.#refuse(path);
    return new SharedFolder(path, this.#options);
  }

  /** The subfolders into which Ottla has written. */
  ownFolders(): SharedFolder[] {
    const names = fs.info(this.path)?.isDirectory === true ? fs.list(this.path) : [];
    return names
      .map((name) => new SharedFolder(join(this.path, name), this.#options))
      .filter(({ path }) => !isLink(path) && fs.info(path)?.isDirectory === true)
      .filter((folder) => folder.hasList);
  }

  get hasList(): boolean {
    return fs.info(join(this.path, LIST)) !== undefined;
  }

  /** Throws if one of these names has a file that is not Ottla's. */
  check(names: readonly string[]): void {
    const lines = this.#readList();
    for (const name of names) this.#currentLine(name, lines);
  }

  /** Writes all files, or none if one of them would replace a file that is not Ottla's. */
  write(files: Files): void {
    const lines = this.#readList();
    const changed = Object.entries(files)
      .map(([name, text]) => ({
        name,
        text,
        before: this.#currentLine(name, lines),
        after: `${checksumOf(text)} ${name}`,
      }))
      .filter(({ before, after }) => before !== after);
    if (changed.length === 0) return;
    // With both checksums, each file stays Ottla's if the process is killed between the writes.
    const others = lines.filter((line) => !changed.some(({ name }) => nameIn(line) === name));
    this.#writeList([...others, ...changed.flatMap(({ before, after }) => [before ?? [], after].flat())]);
    for (const { name, text } of changed) replace(join(this.path, name), text, this.#options);
    if (this.#options.syncs === true) fs.syncDirectory(this.path);
  }

  /** Declares existing files as Ottla's, for a folder of a release that wrote no list. */
  adopt(names: readonly string[]): void {
    const lineOf = (name: string): string[] => {
      const content = readFileIfThere(fs, join(this.path, name));
      return content === undefined ? [] : [`${checksumOf(content)} ${name}`];
    };
    this.#writeList(names.flatMap(lineOf));
  }

  /** Begins a log of bounded size. Returns the function that appends to it. */
  openLog(name: string): (text: string) => void {
    const names = [name, olderPartOf(name)];
    this.check(names);
    this.remove((each) => names.includes(each));
    this.#writeList([...this.#readList(), ...names.map((each) => `${LOG_MARK} ${each}`)]);
    const path = join(this.path, name);
    replace(path, '', this.#options);
    keepBounded(path);
    return appendTo(path);
  }

  /** Deletes Ottla's files with such names. The list alone is no reason to delete a file, because it can come from a repository. */
  remove(isWanted: (name: string) => boolean): void {
    const lines = this.#readList();
    const names = new Set(lines.map(nameIn).filter(isWanted));
    if (names.size === 0) return;
    for (const name of fs.list(this.path))
      if (names.has(name) && this.#listedLine(name, lines) !== undefined) fs.remove(join(this.path, name));
    const kept = lines.filter((line) => !names.has(nameIn(line)));
    if (kept.length > 0) this.#writeList(kept);
    else fs.remove(join(this.path, LIST));
  }

  removeIfEmpty(): void {
    try {
      rmdirSync(this.path);
    } catch {
      // It is missing, or has files of the user.
    }
  }

  /** Undefined if there is no such file. */
  #currentLine(name: string, lines: readonly string[]): string | undefined {
    const path = join(this.path, name);
    return isLink(path) || fs.info(path) !== undefined
      ? (this.#listedLine(name, lines) ?? this.#refuse(path))
      : undefined;
  }

  #listedLine(name: string, lines: readonly string[]): string | undefined {
    const path = join(this.path, name);
    const own = lines.filter((line) => nameIn(line) === name);
    if (own.length === 0 || isLink(path) || fs.info(path)?.isDirectory !== false) return undefined;
    if (LOG_NAME.test(name) && own.includes(`${LOG_MARK} ${name}`)) return `${LOG_MARK} ${name}`;
    const line = `${checksumOf(fs.readFile(path))} ${name}`;
    return own.includes(line) ? line : undefined;
  }

  #readList(): string[] {
    const path = join(this.path, LIST);
    const text = isLink(path) ? '' : (readFileIfThere(fs, path)?.toString() ?? LIST_HEAD);
    return text.startsWith(LIST_HEAD) ? text.slice(LIST_HEAD.length).split('\n').filter(Boolean) : this.#refuse(path);
  }

  #refuse(path: string): never {
    const { flag } = this.#options;
    throw new ForeignFileError(
      `Ottla needs the name ${path}, but has not written that file, or it was changed since: move it away, or choose another folder${flag === undefined ? '' : ` with ${flag}`}`,
    );
  }

  #writeList(lines: readonly string[]): void {
    const path = join(this.path, LIST);
    makeFolderOf(path, this.#options);
    replace(path, LIST_HEAD + lines.map((line) => `${line}\n`).join(''), this.#options);
  }
}

const nameIn = (line: string): string => line.slice(line.indexOf(' ') + 1);
