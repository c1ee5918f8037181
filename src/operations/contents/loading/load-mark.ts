import { join } from 'node:path';
import { isFileError, readFileIfThere, type FileSystem } from '../../../base/index.ts';
import { DEFAULT_SCHEMAS_TOPIC } from '../../../schemas/serde/index.ts';
import { identityOf, parsePartitionDirectoryName, UNFINISHED_CONTENTS } from '../../../storage/index.ts';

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
  readonly #folders: readonly string[];
  readonly #lines: Set<string>;
  #exists: boolean;

  /** @param folders the log directories of a node, or the folder of a cluster. The first one gets the mark */
  constructor(fs: FileSystem, folders: readonly string[]) {
    this.#fs = fs;
    this.#folders = folders;
    this.path = join(folders[0] ?? '', UNFINISHED_CONTENTS);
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

  /** Syncs the logs first, because a power loss could otherwise keep the removal of the mark and lose the records. */
  end(): void {
    if (!this.#exists) return;
    for (const folder of this.#folders) unlessDeleted(() => this.#syncLogsIn(folder));
    this.#fs.remove(this.path);
  }

  /** Works on the files, because the brokers of a local cluster are other processes. */
  #syncLogsIn(folder: string): void {
    const fs = this.#fs;
    for (const name of fs.list(folder)) {
      const [path, topic] = [join(folder, name), parsePartitionDirectoryName(name)?.topic];
      if (topic !== undefined && (this.#lines.has(topic) || topic === DEFAULT_SCHEMAS_TOPIC))
        unlessDeleted(() => syncLog(fs, path));
      else if (identityOf(fs, path) !== undefined) this.#syncLogsIn(path);
    }
    fs.syncDirectory(folder);
  }
}

function syncLog(fs: FileSystem, path: string): void {
  for (const name of fs.list(path).filter((each) => each.endsWith('.log')))
    unlessDeleted(() => {
      const file = fs.open(join(path, name));
      try {
        file.sync();
      } finally {
        file.close();
      }
    });
  fs.syncDirectory(path);
}

/** The brokers delete segments and topics meanwhile. */
function unlessDeleted(step: () => void): void {
  try {
    step();
  } catch (error) {
    if (!isFileError(error) || error.code !== 'ENOENT') throw error;
  }
}
