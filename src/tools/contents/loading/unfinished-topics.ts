import { join } from 'node:path';
import { readFileIfThere, type FileSystem } from '../../../base/index.ts';

/** A file in the data folder names the topics whose records are being loaded. After a kill, a start would take them for complete. */
export class UnfinishedTopics {
  readonly #fs: FileSystem;
  readonly #path: string;

  constructor(fs: FileSystem, folder: string) {
    this.#fs = fs;
    this.#path = join(folder, 'ottla-contents.unfinished');
  }

  /** Throws if a topic of an earlier start still exists. */
  check(exists: (topic: string) => boolean): void {
    const text = readFileIfThere(this.#fs, this.#path)?.toString();
    if (text === undefined) return;
    const topics = text.split('\n').filter(exists);
    if (topics.length > 0)
      throw new Error(
        `records may be missing in ${topics.join(', ')}, because an earlier start ended while it loaded them. To load them again, ` +
          `start without the contents and delete those topics, or delete the data folder. To keep them as they are, delete ${this.#path}`,
      );
    this.end();
  }

  begin(topics: readonly string[]): void {
    this.#fs.replaceFile(this.#path, topics.join('\n'));
  }

  end(): void {
    if (this.#fs.info(this.#path) !== undefined) this.#fs.remove(this.#path);
  }
}
