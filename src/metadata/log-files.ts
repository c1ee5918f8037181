/** Reads the files of a metadata log without opening the log, which would recover and so change them. */
import { join } from 'node:path';
import { isFileError, type FileSystem } from '../base/index.ts';
import { parsePartitionDirectoryName } from '../storage/index.ts';
import { scanBatches } from '../wire/records/index.ts';
import { MetadataLogError } from './metadata-log-error.ts';
import { listSnapshots } from './snapshot.ts';
import { METADATA_TOPIC } from './topic-name.ts';

/** The folder of the metadata log in a data folder. */
export const METADATA_FOLDER = `${METADATA_TOPIC}-0`;

const SEGMENT = /^\d{20}\.log$/;

/** The segments that may contain offsets from `from` on, oldest first. */
export function segmentsFrom(fs: FileSystem, directory: string, from: number): { path: string; baseOffset: number }[] {
  const segments = fs
    .list(directory)
    .filter((name) => SEGMENT.test(name))
    .map((name) => ({ path: `${directory}/${name}`, baseOffset: Number(name.slice(0, 20)) }));
  const first = segments.findLastIndex(({ baseOffset }) => baseOffset <= from);
  return segments.slice(Math.max(0, first));
}

/** The end offset of the metadata in a data folder; 0 if it has none. Throws FileError. */
export function metadataEndOffset(fs: FileSystem, folder: string): number {
  const directory = join(folder, METADATA_FOLDER);
  if (fs.info(directory) === undefined) return 0;
  const [segment] = segmentsFrom(fs, directory, Infinity);
  let end = segment?.baseOffset ?? 0;
  // The crc does not cover the base offset, so only consecutive offsets count.
  for (const batch of segment === undefined ? [] : scanBatches(fs.readFile(segment.path)).batches) {
    if (batch.baseOffset !== end || !batch.isValid()) break;
    end = batch.nextOffset;
  }
  return Math.max(end, listSnapshots(fs, directory).at(-1)?.endOffset ?? 0);
}

/**
 * Throws MetadataLogError if a controller would start a new metadata log although its brokers have partitions, which
 * they would then set aside as strays. Throws FileError.
 */
export function refuseMissingLog(fs: FileSystem, metadataFolder: string, dataFolders: readonly string[]): void {
  const directory = join(metadataFolder, METADATA_FOLDER);
  if (hasRecords(fs, directory)) return;
  const folder = dataFolders.find((each) => hasPartitions(fs, each));
  if (folder === undefined) return;
  throw new MetadataLogError(
    `${folder} has partitions, but their metadata log ${directory} is missing or empty: put it back, or correct ` +
      'metadata.log.dir. If other brokers have copies of it, run `ottla controller rebuild`. To start without these ' +
      'partitions, use an empty folder (--data-dir)',
  );
}

function hasRecords(fs: FileSystem, directory: string): boolean {
  if (fs.info(directory) === undefined) return false;
  if (segmentsFrom(fs, directory, 0).some(({ path }) => fs.info(path)?.size !== 0)) return true;
  return listSnapshots(fs, directory).some(({ endOffset }) => endOffset > 0);
}

function hasPartitions(fs: FileSystem, folder: string): boolean {
  const isPartition = (name: string): boolean =>
    name !== METADATA_FOLDER &&
    parsePartitionDirectoryName(name) !== undefined &&
    fs.info(join(folder, name))?.isDirectory === true &&
    segmentsFrom(fs, join(folder, name), 0).length > 0;
  try {
    return fs.list(folder).some(isPartition);
  } catch (error) {
    // A broker starts without a log directory that it cannot read.
    if (!isFileError(error)) throw error;
    return false;
  }
}
