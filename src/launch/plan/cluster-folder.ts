import { resolve } from 'node:path';
import type { FileSystem, Logger } from '../../base/index.ts';
import { checkGuards, type NodeSettings } from '../../broker/index.ts';
import { metadataEndOffset, MetadataLogError, refuseMissingLog } from '../../metadata/index.ts';
import { refuseUnfinished } from '../../storage/index.ts';
import {
  brokersIn,
  clusterFolders,
  findClusterFolders,
  isSingleNode,
  nodeFoldersIn,
  refuseFile,
  refuseSeparateMetadata,
  type ClusterFolders,
} from '../../settings/index.ts';

interface ClusterStart {
  readonly count: number;
  readonly logger: Logger;
  /** The words for `--brokers`. */
  readonly flag: string;
}

/**
 * Checks the data folder for a start, and changes nothing. Throws UnusableConfigError, LogDirectoryError, MetadataLogError or FileError.
 * @param settings those of the first broker
 * @param metadataFolder `metadata.log.dir`
 */
export function readClusterFolder(
  fs: FileSystem,
  path: string,
  { count, logger, flag }: ClusterStart,
  settings: NodeSettings,
  metadataFolder: string | undefined,
): ClusterFolders {
  refuseFile(fs, path);
  refuseUnfinished(fs, path);
  const folder = resolve(path);
  const adopts = isSingleNode(fs, folder);
  if (adopts) refuseSeparateMetadata(fs, folder, metadataFolder);
  // Before a single node becomes a cluster, and before a new broker, whose folder has no guards, accepts clients.
  for (const each of adopts ? [folder] : nodeFoldersIn(fs, folder).brokers) checkGuards(fs, each, settings);
  const folders = findClusterFolders(fs, folder, count);
  if (!adopts) refuseLostMetadata(fs, folder);
  const existing = brokersIn(fs, folder);
  if (existing > count)
    logger.warn(
      `${folder} has the data of ${existing} brokers, but only ${count} will start: use ${flag} ${existing} to start all`,
    );
  return folders;
}

/** Creates a checked folder, or gives the data of a single node to the first broker. Throws as `readClusterFolder` does. */
export function prepareClusterFolder(fs: FileSystem, folder: string, { count, logger, flag }: ClusterStart): void {
  const adopts = isSingleNode(fs, folder);
  clusterFolders(fs, folder, count);
  if (!adopts) return;
  logger.warn(
    `${folder} held the data of a single node; they now belong to the first broker of the cluster, so later starts need ${flag}`,
  );
  refuseLostMetadata(fs, folder);
}

/**
 * Throws MetadataLogError if a broker in the folder of a cluster has metadata that its controller lacks. The controller
 * would refuse that broker too, but only after it has written to its folder.
 */
function refuseLostMetadata(fs: FileSystem, folder: string): void {
  const { controller, brokers } = nodeFoldersIn(fs, folder);
  // The controller's log is read last, because it grows if this cluster is running already.
  const copies = brokers.map((path) => ({ path, endOffset: metadataEndOffset(fs, path) }));
  const endOffset = metadataEndOffset(fs, controller);
  const newer = copies.find((copy) => copy.endOffset > endOffset);
  if (newer === undefined) return refuseMissingLog(fs, controller, brokers);
  const problem = endOffset === 0 ? 'is missing or empty' : `is outdated or damaged: it ends at offset ${endOffset}`;
  throw new MetadataLogError(
    `the metadata in ${controller} ${problem}, but ${newer.path} has a copy up to offset ${newer.endOffset}. ` +
      `Nothing was changed. Put the controller's folder back, or run: ottla controller rebuild ${folder}`,
  );
}
