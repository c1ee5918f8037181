/** `--from`: nodes in memory that begin with a copy of a data folder. */
import { join } from 'node:path';
import { counted, type FileSystem } from '../../base/index.ts';
import { LogDirectoryError, refuseUnfinished } from '../../storage/index.ts';
import { brokersIn, dataFoldersIn, isSingleNode, refuseFile, refuseParentOfVoters } from '../../settings/index.ts';

/** A test cluster keeps a second copy for `reset`. */
const MAX_BYTES = 1024 ** 3;

/**
 * Throws LogDirectoryError unless nodes can start from a copy of the folder in memory.
 * @param brokers undefined for a single node
 */
export function checkPreloadedFolder(fs: FileSystem, folder: string, brokers: number | undefined): void {
  const refuse = (problem: string): never => {
    throw new LogDirectoryError(folder, `${folder} ${problem}`);
  };
  refuseFile(fs, folder);
  for (const each of new Set([folder, ...dataFoldersIn(fs, folder)])) refuseUnfinished(fs, each);
  refuseParentOfVoters(fs, folder);
  const found = isSingleNode(fs, folder) ? undefined : brokersIn(fs, folder);
  const kindOf = (count: number | undefined): string =>
    count === undefined ? 'a single node' : `a cluster of ${counted(count, 'broker')}`;
  if (found === 0) refuse('has no data to start from: make it with `ottla clone --execute`');
  if (found !== brokers) refuse(`has the data of ${kindOf(found)}, and cannot start ${kindOf(brokers)}`);
  if (bytesIn(fs, folder) > MAX_BYTES)
    refuse('has more than 1 GiB, which is too much for the memory: clone less, or start a copy as the data folder');
}

function bytesIn(fs: FileSystem, path: string): number {
  const info = fs.info(path);
  if (info?.isDirectory !== true) return info?.size ?? 0;
  return fs.list(path).reduce((bytes, name) => bytes + bytesIn(fs, join(path, name)), 0);
}
