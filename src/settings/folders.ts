import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { diskFileSystem, isFileError, makeDataFolder, type FileSystem } from '../base/index.ts';
import { storeFormerGuards } from '../broker/index.ts';
import { oneFolder, splitList, type BrokerConfig } from '../config/index.ts';
import { agreedVoters, METADATA_FOLDER } from '../metadata/index.ts';
import { identityOf, LogDirectoryError, ownNamesIn } from '../storage/index.ts';

/** The data folders of a cluster on this machine, all inside one folder. */
export interface ClusterFolders {
  /** Undefined for a new cluster. */
  readonly clusterId: string | undefined;
  readonly controller: string;
  /** In the order of the brokers' numbers. */
  readonly brokers: readonly { readonly nodeId: number; readonly folder: string }[];
}

/** Far above the node ids of brokers, as in Apache Kafka's examples of separate controllers. */
export const CONTROLLER_ID = 3000;

/** The data folder of a node in memory, where each node has a file system of its own. */
export const MEMORY_FOLDER = '/memory';

const CONTROLLER = 'controller';
/** Without a dash, because `broker-1` would be the folder of partition 1 of a topic `broker`. */
const brokerFolder = (number: number): string => `broker${number}`;
const BROKER_FOLDER = /^broker\d+$/;
/** The name that `ottla clone --voters` gives to the folder of a node. */
export const voterFolder = (nodeId: number): string => `node${nodeId}`;
const VOTER_FOLDER = /^node\d+$/;
/** The folder of a node of a compose file. */
export const serviceFolder = (service: string): string => `${service}.data`;
const SERVICE_FOLDER = /\.data$/;
const META_PROPERTIES = 'meta.properties';

/**
 * Finds the folders of a cluster in `folder`, and changes nothing. The data of a single node count as those of the first broker.
 * @throws FileError or LogDirectoryError
 */
export function findClusterFolders(fs: FileSystem, folder: string, count: number): ClusterFolders {
  refuseParentOfVoters(fs, folder);
  for (const path of pathsOf(newClusterFolders(folder, count))) refuseFile(fs, path);
  const adopts = isSingleNode(fs, folder);
  if (adopts && agreedVoters(fs, folder).length > 0)
    throw new LogDirectoryError(folder, `${folder} belongs to one of several voters: start it without --brokers`);
  // Any broker shows the ids, also if the folder of the first one was lost.
  const [known = join(folder, brokerFolder(1))] = adopts ? [] : nodeFoldersIn(fs, folder).brokers;
  const identity = identityOf(fs, adopts ? folder : known);
  const firstId = identity === undefined ? 1 : identity.nodeId - Number(/\d+$/.exec(known)?.[0]) + 1;
  const clusterId = identity?.clusterId ?? identityOf(fs, join(folder, CONTROLLER))?.clusterId;
  return { ...newClusterFolders(folder, count, firstId), clusterId };
}

/**
 * Finds or creates the folders of a cluster in `folder`. If it contains the data of a single node, they become those of the first
 * broker, and the metadata log becomes that of the controller.
 * @throws FileError, or LogDirectoryError if a broker uses the folder
 */
export function clusterFolders(fs: FileSystem, folder: string, count: number): ClusterFolders {
  const folders = findClusterFolders(fs, folder, count);
  makeDataFolder(fs, folder);
  if (isSingleNode(fs, folder)) adoptSingleNode(fs, folder);
  return folders;
}

/** Only names the folders. @param folder undefined for data in memory */
export function newClusterFolders(folder: string | undefined, count: number, firstId = 1): ClusterFolders {
  const path = (name: string): string => (folder === undefined ? MEMORY_FOLDER : join(folder, name));
  const brokers = Array.from({ length: count }, (_, index) => ({
    nodeId: firstId + index,
    folder: path(brokerFolder(index + 1)),
  }));
  return { clusterId: undefined, controller: path(CONTROLLER), brokers };
}

const pathsOf = ({ controller, brokers }: ClusterFolders): string[] => [
  controller,
  ...brokers.map(({ folder }) => folder),
];

/** Whether a folder contains the data of a single node, not those of a cluster. */
export const isSingleNode = (fs: FileSystem, folder: string): boolean =>
  fs.info(join(folder, META_PROPERTIES)) !== undefined;

/** Throws LogDirectoryError if the path of a data folder, or a part of it, is a file. */
export function refuseFile(fs: FileSystem, folder: string): void {
  const refuse = (what: string): never => {
    throw new LogDirectoryError(folder, `${what} is a file, not a folder: choose another path with --data-dir`);
  };
  try {
    // Below a file, newer versions of Node find nothing, and older ones fail with ENOTDIR.
    let nearest = folder;
    while (fs.info(nearest) === undefined && dirname(nearest) !== nearest) nearest = dirname(nearest);
    if (fs.info(nearest)?.isDirectory === false) refuse(nearest === folder ? folder : `a part of ${folder}`);
  } catch (error) {
    if (!isFileError(error)) throw error;
    // Other problems are reported when the broker opens the folder.
    if (error.code === 'ENOTDIR') refuse(`a part of ${folder}`);
  }
}

/** Whether this path exists on the disk. The reason for an inaccessible one is reported when it is used. */
export function isAccessible(path: string): boolean {
  try {
    return diskFileSystem.info(path) !== undefined;
  } catch (error) {
    if (!isFileError(error)) throw error;
    return false;
  }
}

/**
 * The value of `log.dirs` for `--data-dir`. That is one folder, also with a comma in its path. It is a list only if its parts are
 * absolute paths, or are data folders already.
 */
export function logDirsOf(dataDir: string): string {
  const parts = splitList(dataDir);
  const isFormatted = (path: string): boolean => isAccessible(join(path, META_PROPERTIES));
  if (parts.length < 2 || isFormatted(dataDir)) return oneFolder(dataDir);
  // A list may have lost a disk, so one data folder is enough, unless the comma is in the name of an existing folder.
  const isInName = isAccessible(dataDir.replace(/(,[^/\\]*).*/, '$1'));
  const isList = parts.every(isFormatted) || (!isInName && (parts.some(isFormatted) || parts.every(isAbsolute)));
  return isList ? dataDir : oneFolder(dataDir);
}

/** The number of brokers whose folders are in this folder; 0 if it cannot be read. */
export function brokersIn(fs: FileSystem, folder: string): number {
  let count = 0;
  try {
    while (fs.info(join(folder, brokerFolder(count + 1), META_PROPERTIES)) !== undefined) count++;
  } catch (error) {
    if (!isFileError(error)) throw error;
  }
  return count;
}

/** The folder of the controller, which may be missing, and those of all brokers that have started before. */
export function nodeFoldersIn(fs: FileSystem, folder: string): { controller: string; brokers: string[] } {
  const names = fs.info(folder)?.isDirectory === true ? fs.list(folder).filter((name) => BROKER_FOLDER.test(name)) : [];
  const brokers = names.map((name) => join(folder, name)).filter((path) => identityOf(fs, path) !== undefined);
  return { controller: join(folder, CONTROLLER), brokers };
}

/** The data folders of all nodes if `folder` belongs to a cluster, otherwise `folder` itself. */
export function dataFoldersIn(fs: FileSystem, folder: string): readonly string[] {
  const count = brokersIn(fs, folder);
  return count === 0 || isSingleNode(fs, folder) ? [folder] : pathsOf(newClusterFolders(folder, count));
}

/** Throws LogDirectoryError if a log directory of a node is a file, or belongs to a local cluster or to one of its brokers. */
export function refuseUnusableFolders(fs: FileSystem, config: BrokerConfig): void {
  const folders = config.get('log.dirs');
  for (const folder of folders) {
    // A broker with several log directories can start without one of them.
    if (folders.length === 1) refuseFile(fs, folder);
    refuseClusterFolder(fs, folder);
    refuseParentOfVoters(fs, folder);
    if (config.get('process.roles').includes('controller')) refuseBrokerFolder(fs, folder);
  }
}

/** Throws LogDirectoryError for the folder of one broker of a cluster: a single node would continue from copied metadata. */
export function refuseBrokerFolder(fs: FileSystem, folder: string): void {
  const path = resolve(folder);
  const cluster = dirname(path);
  if (!BROKER_FOLDER.test(basename(path)) || identityOf(fs, join(cluster, CONTROLLER)) === undefined) return;
  throw new LogDirectoryError(
    folder,
    `${folder} holds the data of one broker of a cluster: start all with --brokers ${brokersIn(fs, cluster)} --data-dir ${dirname(folder)}`,
  );
}

/** Throws LogDirectoryError for the folder of a cluster: a single node would find no topics there. */
export function refuseClusterFolder(fs: FileSystem, folder: string): void {
  const count = brokersIn(fs, folder);
  if (count === 0 || isSingleNode(fs, folder)) return;
  throw new LogDirectoryError(
    folder,
    `${folder} holds the data of a cluster: start it with --brokers ${count} or \`brokers: ${count}\` in the project's file, or choose another folder with --data-dir`,
  );
}

/** The subfolders with the data of a node; none if the folder has data of its own. */
function nodesBelow(fs: FileSystem, folder: string, pattern: RegExp): string[] {
  try {
    if (isSingleNode(fs, folder) || brokersIn(fs, folder) > 0) return [];
    return fs.list(folder).filter((name) => pattern.test(name) && isSingleNode(fs, join(folder, name)));
  } catch (error) {
    // Opening the folder creates it, or reports why it cannot be read.
    if (!isFileError(error)) throw error;
    return [];
  }
}

export const serviceFoldersIn = (fs: FileSystem, folder: string): string[] => nodesBelow(fs, folder, SERVICE_FOLDER);

/** Throws LogDirectoryError if the data are one level deeper: an empty cluster would start beside them. */
export function refuseParentOfVoters(fs: FileSystem, folder: string): void {
  if (serviceFoldersIn(fs, folder).length > 0)
    throw new LogDirectoryError(
      folder,
      `${folder} holds the data of a compose file: start it with --compose, or choose another folder with --data-dir`,
    );
  const names = nodesBelow(fs, folder, VOTER_FOLDER);
  if (names.length === 0) return;
  throw new LogDirectoryError(
    folder,
    `${folder} has its data in ${names.sort().join(', ')}: give each node the content of its subfolder as log.dirs (docs/operating/moving.md)`,
  );
}

/**
 * Throws LogDirectoryError if the metadata log of a single node is outside of its data folder: a cluster that starts without it
 * has no topics.
 * @param metadataFolder `metadata.log.dir`
 */
export function refuseSeparateMetadata(fs: FileSystem, folder: string, metadataFolder = folder): void {
  if (resolve(metadataFolder) === resolve(folder)) return;
  const metadata = join(metadataFolder, METADATA_FOLDER);
  if (fs.info(metadata) === undefined) return;
  throw new LogDirectoryError(
    folder,
    `${folder} holds the data of a single node, but not its metadata: move ${metadata} there before you start it with --brokers`,
  );
}

/** Uses only renames, and moves `meta.properties` last. After a crash in between, the next start completes the move. */
function adoptSingleNode(fs: FileSystem, folder: string): void {
  const lock = lockFolder(fs, folder);
  try {
    const controller = join(folder, CONTROLLER);
    const first = join(folder, brokerFolder(1));
    const metadata = join(folder, METADATA_FOLDER);
    // The broker will find no metadata in its folder.
    storeFormerGuards(fs, folder);
    makeDataFolder(fs, first);
    if (fs.info(metadata) !== undefined) {
      makeDataFolder(fs, controller);
      fs.rename(metadata, join(controller, METADATA_FOLDER));
      fs.syncDirectory(controller);
    }
    for (const name of ownNamesIn(fs, folder))
      if (name !== META_PROPERTIES) fs.rename(join(folder, name), join(first, name));
    fs.syncDirectory(first);
    fs.rename(join(folder, META_PROPERTIES), join(first, META_PROPERTIES));
    fs.syncDirectory(first);
    fs.syncDirectory(folder);
  } finally {
    lock.release();
  }
}

function lockFolder(fs: FileSystem, folder: string): ReturnType<FileSystem['lock']> {
  try {
    return fs.lock(folder);
  } catch (error) {
    throw new LogDirectoryError(
      folder,
      `${folder} is in use by another broker: stop it before you start a cluster with this folder`,
      error,
    );
  }
}
