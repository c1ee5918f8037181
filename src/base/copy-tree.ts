import type { FileSystem } from './file-system.ts';

export interface Place {
  readonly files: FileSystem;
  readonly path: string;
}

export const inside = ({ files, path }: Place, name: string): Place => ({ files, path: `${path}/${name}` });

/** Copies a file, or a folder with its content, with the modification times of the files. Throws FileError. */
export function copyTree(from: Place, to: Place): void {
  const info = from.files.info(from.path);
  // A broker can delete a segment at any time.
  if (info === undefined) return;
  if (info.isDirectory) {
    to.files.makeDirectory(to.path);
    for (const name of from.files.list(from.path)) copyTree(inside(from, name), inside(to, name));
    return;
  }
  const file = to.files.open(to.path, { create: true });
  file.truncate(0);
  file.write([from.files.readFile(from.path)], 0);
  file.close();
  to.files.setModified(to.path, info.modifiedMs);
}
