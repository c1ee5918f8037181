/** A topic gives its name to folders, and the usual disks of macOS and Windows accept fewer names than Kafka does. */
import { dirname, join, resolve } from 'node:path';
import { FileError, isFileError, type FileSystem } from '../../base/index.ts';
import { fileIn, partitionDirectoryName, type PartitionName } from '../segments/file-names.ts';
import { hasLogFiles } from './own-files.ts';

/** Windows takes `aux.events-0` for a device, so most programs can neither copy nor delete it. `aux-0` is an ordinary name. */
const DEVICE = /^(con|prn|aux|nul|com[1-9]|lpt[1-9])(?=\.)/i;

/** Looks up an entry of the folder in upper case. A folder without a suitable entry is taken to be like its parent. */
function ignoresCase(fs: FileSystem, folder: string): boolean {
  try {
    const names = fs.info(folder) === undefined ? [] : fs.list(folder);
    const name = names.find((each) => /^[ -~]+$/.test(each) && !names.includes(each.toUpperCase()));
    if (name !== undefined) return fs.info(join(folder, name.toUpperCase())) !== undefined;
  } catch (error) {
    if (!isFileError(error)) throw error;
  }
  const parent = dirname(resolve(folder));
  return parent !== resolve(folder) && ignoresCase(fs, parent);
}

/** Returns why a disk cannot have this topic. @param twin another topic whose name differs only in case */
export type DiskNameRule = (topic: string, twin: string | undefined) => string | undefined;

/** The rule for the disk of `folder`. It reads the disk only once, and only for a name in doubt. */
export function diskNameRule(fs: FileSystem, folder: string): DiskNameRule {
  let isLimited: boolean | undefined;
  return (topic, twin) => {
    const device = process.platform === 'win32' ? DEVICE.exec(topic)?.[0] : undefined;
    if ((twin ?? device) === undefined || !(isLimited ??= ignoresCase(fs, folder))) return undefined;
    return device === undefined
      ? `Topic '${topic}' would share its folders with topic '${twin}', because the disk ignores case`
      : `Topic '${topic}' cannot have a folder, because Windows reserves names that begin with '${device}.'`;
  };
}

/** Why a new data folder cannot have all of these topics. */
export function diskNameProblem(
  fs: FileSystem,
  folder: string,
  topics: readonly { readonly name: string }[],
): string | undefined {
  const rule = diskNameRule(fs, folder);
  const earlier = new Map<string, string>();
  for (const { name } of topics) {
    const problem = rule(name, earlier.get(name.toLowerCase()));
    if (problem !== undefined) return problem;
    earlier.set(name.toLowerCase(), name);
  }
  return undefined;
}

/** Keeps a new log out of the folder of another log, or of the user. The controller knows only its own disk. */
export class FolderNames {
  readonly #fs: FileSystem;
  readonly #directory: string;
  /** The last folder with each name in lower case. Undefined if the disk respects case. */
  readonly #spellings: Map<string, string> | undefined;

  /** @throws FileError */
  constructor(fs: FileSystem, directory: string, found: readonly PartitionName[]) {
    this.#fs = fs;
    this.#directory = directory;
    if (fs.info(join(directory, 'META.PROPERTIES')) === undefined) return;
    const names = found.map(({ topic, partition }) => partitionDirectoryName(topic, partition));
    this.#spellings = new Map(names.map((name) => [name.toLowerCase(), name]));
  }

  /** Reserves the name for a new log, or returns why it is taken. That is no failure of the disk. @throws FileError */
  reserve(name: string, hasLog: (name: string) => boolean): FileError | undefined {
    const path = fileIn(this.#directory, name);
    const taken = (why: string): FileError =>
      Object.assign(new FileError('ENOTEMPTY', 'create', path), { message: `${path} ${why}, and restart the broker` });
    const twin = this.#spellings?.get(name.toLowerCase());
    if (twin !== undefined && twin !== name && hasLog(twin))
      return taken(
        `is also the folder of ${twin}, because the disk ignores case. It may have records of both topics: delete one topic`,
      );
    const info = this.#fs.info(path);
    const isFree = info === undefined || (info.isDirectory && this.#fs.list(path).length === 0);
    if (!isFree && !hasLogFiles(this.#fs, path)) return taken('was not written by a broker: move it away');
    this.#spellings?.set(name.toLowerCase(), name);
    return undefined;
  }
}
