import { join } from 'node:path';
import { readFileIfThere, type FileSystem } from '../../../base/index.ts';
import { UNFINISHED_CONTENTS } from '../../../storage/index.ts';

/**
 * A file in the data folder for the time of a load. It names what a later start would otherwise take for complete: topics with records,
 * and in quotes subjects. All other steps can be repeated.
 */
export class LoadMark {
  /** What a killed start had begun. */
  readonly topics: ReadonlySet<string>;
  readonly subjects: ReadonlySet<string>;
  readonly isLeftOver: boolean;
  readonly path: string;
  readonly #fs: FileSystem;
  readonly #lines: Set<string>;
  #exists: boolean;

  constructor(fs: FileSystem, folder: string) {
    this.#fs = fs;
    this.path = join(folder, UNFINISHED_CONTENTS);
    const text = readFileIfThere(fs, this.path)?.toString();
    const lines = text?.split('\n').filter((line) => line !== '') ?? [];
    this.#lines = new Set(lines);
    this.#exists = this.isLeftOver = text !== undefined;
    this.topics = new Set(lines.filter((line) => !line.startsWith('"')));
    this.subjects = new Set(lines.filter((line) => line.startsWith('"')).map((line) => JSON.parse(line) as string));
  }

  /** Call it before the first change to these. */
  begin({ topics = [], subjects = [] }: { readonly topics?: string[]; readonly subjects?: string[] }): void {
    for (const line of [...topics, ...subjects.map((name) => JSON.stringify(name))]) this.#lines.add(line);
    this.#fs.replaceFile(this.path, [...this.#lines].join('\n'));
    this.#exists = true;
  }

  end(): void {
    if (this.#exists) this.#fs.remove(this.path);
  }
}
