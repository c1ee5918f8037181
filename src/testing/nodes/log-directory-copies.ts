import type { FileSystem } from '../../base/index.ts';

/** Names of partition folders (`orders-0`, also while they are moved or deleted), checkpoints and markers. Excludes the lock. */
const BELONGS_TO_BROKER =
  /-\d+(\.[\w-]+)?$|\.[\da-f]{32}-\w+$|^[a-z-]+-checkpoint$|^bootstrap\.checkpoint$|^meta\.properties$|^\.kafka_/;

/** Copies the broker's files in a log directory. Other files are not copied. */
export function copyLogDirectory(from: FileSystem, to: FileSystem, folder: string): void {
  to.makeDirectory(folder);
  for (const name of contentOf(from, folder)) copy(from, to, `${folder}/${name}`);
}

/** Removes the broker's files from a log directory. */
export function emptyLogDirectory(files: FileSystem, folder: string): void {
  for (const name of contentOf(files, folder)) files.removeTree(`${folder}/${name}`);
}

function contentOf(files: FileSystem, folder: string): readonly string[] {
  if (files.info(folder) === undefined) return [];
  return files.list(folder).filter((name) => BELONGS_TO_BROKER.test(name));
}

function copy(from: FileSystem, to: FileSystem, path: string): void {
  const info = from.info(path);
  // The broker can delete a segment at any time.
  if (info === undefined) return;
  if (info.isDirectory) {
    to.makeDirectory(path);
    for (const name of from.list(path)) copy(from, to, `${path}/${name}`);
    return;
  }
  const file = to.open(path, { create: true });
  file.truncate(0);
  file.write([from.readFile(path)], 0);
  file.close();
  to.setModified(path, info.modifiedMs);
}
