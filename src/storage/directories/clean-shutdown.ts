import { basename, dirname, join } from 'node:path';
import { silentLogger, type FileSystem, type Logger } from '../../base/index.ts';
import { withChecksum, withoutChecksum } from '../segments/blank-checksum.ts';

const FILE = '.kafka_cleanshutdown';

export type SegmentSizes = readonly (readonly [baseOffset: number, bytes: number])[];

/** The files that a broker had at its shutdown. Apache Kafka ignores these fields of the marker, and does not write them. */
export interface Inventory {
  /** The ids of all its log directories. */
  readonly directoryIds?: readonly string[] | undefined;
  /** The segments in this directory, by `<topic>-<partition>`. */
  readonly segments?: Readonly<Record<string, SegmentSizes>> | undefined;
  /** Set if the metadata log is in this directory. */
  readonly hasMetadataLog?: true | undefined;
}

export interface CleanShutdown extends Inventory {
  /** Undefined if an earlier version of the broker wrote an empty file. */
  readonly brokerEpoch: number | undefined;
}

/** Whether the last shutdown was clean. Does not change the marker. */
export function wasStoppedCleanly(fs: FileSystem, directory: string): boolean {
  return fs.info(join(directory, FILE)) !== undefined;
}

/** Reads the clean shutdown marker. Returns undefined after an unclean shutdown. */
export function readCleanShutdown(fs: FileSystem, directory: string, logger: Logger): CleanShutdown | undefined {
  const path = join(directory, FILE);
  if (fs.info(path) === undefined) return undefined;
  const content = fs.readFile(path).toString('utf8');
  const text = withoutChecksum(content);
  if (text === undefined) {
    logger.warn('the clean shutdown marker is damaged: recovering as after a crash', { path, position: 0 });
    return undefined;
  }
  const epoch = /"brokerEpoch"\s*:\s*"?(-?\d{1,16})"?/.exec(text)?.[1];
  // A valid checksum shows that `writeCleanShutdown` wrote the text.
  const inventory = text === content ? {} : (JSON.parse(text) as Inventory);
  return { ...inventory, brokerEpoch: epoch === undefined ? undefined : Number(epoch) };
}

/** Removes the marker, which is valid for one start only. */
export function removeCleanShutdown(fs: FileSystem, directory: string): void {
  if (!wasStoppedCleanly(fs, directory)) return;
  fs.remove(join(directory, FILE));
  fs.syncDirectory(directory);
}

/** Writes the clean shutdown marker. Must be the broker's last write to the directory. */
export function writeCleanShutdown(
  fs: FileSystem,
  directory: string,
  brokerEpoch: number,
  inventory: Inventory = {},
): void {
  fs.replaceFile(join(directory, FILE), withChecksum(JSON.stringify({ version: 0, brokerEpoch, ...inventory })));
}

/** Changes the size that the marker lists for a segment of the partition in `folder`. */
export function setListedSize(fs: FileSystem, folder: string, baseOffset: number, size: number): void {
  const shutdown = readCleanShutdown(fs, dirname(folder), silentLogger);
  const listed = shutdown?.segments?.[basename(folder)];
  if (shutdown?.brokerEpoch === undefined || listed === undefined) return;
  const sizes: SegmentSizes = listed.map(([base, bytes]) => [base, base === baseOffset ? size : bytes]);
  const segments = { ...shutdown.segments, [basename(folder)]: sizes };
  writeCleanShutdown(fs, dirname(folder), shutdown.brokerEpoch, { ...shutdown, segments });
}
