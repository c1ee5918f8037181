/** Distinguishes a broker's files from those of the user, whose project may have a folder `data` too. */
import { join } from 'node:path';
import type { FileSystem } from '../../base/index.ts';
import { CLUSTER_METADATA_TOPIC, parsePartitionDirectoryName } from '../segments/file-names.ts';

/** The topic id, the leader epochs, and the files of segments. */
const OF_PARTITION = /^partition\.metadata$|^leader-epoch-checkpoint$|^(former-)?\d{20}\./;

/** Compaction, the metadata log and a stray folder add these. */
const EXTRA_PARTITION_FILES =
  /^(compaction|partition\.metadata|leader-epoch-checkpoint)\.tmp$|^(quorum-state|store-epoch|loss)(\.tmp)?$/;

const OF_DIRECTORY = [
  /-\d+\.[\da-f]{32}-(delete|stray|future)$/,
  /^([a-z-]+-(offset|epoch)-checkpoint|bootstrap\.checkpoint|meta\.properties|\.kafka_\w+)(\.tmp)?$/,
  /^(ottla-(last-start|guards|retention|voters|etcd|clone\.json|\w+\.unfinished)|remote-storage-origin)(\.tmp)?$/,
];

/** Whether this is a folder with files of a log. The name does not show that: `sales-2025` could be a partition. @throws FileError */
export const hasLogFiles = (fs: FileSystem, path: string): boolean =>
  fs.info(path)?.isDirectory === true && fs.list(path).some((name) => OF_PARTITION.test(name));

/** Whether a node writes a file of this name into the folder of a partition. */
export const isPartitionFile = (name: string): boolean => OF_PARTITION.test(name) || EXTRA_PARTITION_FILES.test(name);

/** The entries of a log directory that a node has written, without its lock. @throws FileError */
export function ownNamesIn(fs: FileSystem, directory: string): string[] {
  const isOwn = (name: string): boolean =>
    name.startsWith(CLUSTER_METADATA_TOPIC) ||
    OF_DIRECTORY.some((pattern) => pattern.test(name)) ||
    (parsePartitionDirectoryName(name) !== undefined && hasLogFiles(fs, join(directory, name)));
  return fs.info(directory) === undefined ? [] : fs.list(directory).filter(isOwn);
}
