import type { FileSystem } from '../../base/index.ts';
import { fileIn, fileName, formerName, SUFFIX } from './file-names.ts';

/** Renames a log file for `FormerSegments`, unless it is missing or empty. Returns its new name. @throws FileError */
export function keepAsFormer(fs: FileSystem, directory: string, baseOffset: number): string | undefined {
  const path = fileIn(directory, fileName(baseOffset, SUFFIX.log));
  if ((fs.info(path)?.size ?? 0) === 0) return undefined;
  // The file of an earlier loss may still exist.
  let number = 1;
  while (fs.info(fileIn(directory, formerName(baseOffset, number))) !== undefined) number++;
  const name = formerName(baseOffset, number);
  fs.rename(path, fileIn(directory, name));
  return name;
}
