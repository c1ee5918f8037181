import { isAbsolute, relative, sep } from 'node:path';

/** Whether `path` is the folder or lies below it. Does not follow symbolic links. */
export function isInside(path: string, folder: string): boolean {
  const way = relative(folder, path);
  return !isAbsolute(way) && way.split(sep)[0] !== '..';
}
