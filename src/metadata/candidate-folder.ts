/** The folder in which a voter keeps its copy of the metadata of `ottla.controller.store`. */
import { join } from 'node:path';
import type { FileSystem } from '../base/index.ts';
import { MetadataLogError } from './metadata-log-error.ts';
import { METADATA_TOPIC } from './topic-name.ts';

/** Named like a further partition of the metadata topic, because Ottla and Apache Kafka skip those when they load logs. */
export const CANDIDATE_FOLDER = `${METADATA_TOPIC}-1`;

/** The file with the last leader epoch that the node has read from the store. */
export const storeEpochPath = (folder: string): string => join(folder, CANDIDATE_FOLDER, 'store-epoch');

/** Whether the metadata of this data folder is in a store. */
export const hasCandidateFolder = (fs: FileSystem, folder: string): boolean =>
  fs.info(storeEpochPath(folder)) !== undefined;

/** Throws MetadataLogError, because a controller on this folder alone could be a second one, or lack changes. */
export function refuseCandidateFolder(fs: FileSystem, folder: string): void {
  if (!hasCandidateFolder(fs, folder)) return;
  throw new MetadataLogError(
    `${folder} belongs to a cluster whose controllers share a store: set ottla.controller.store and controller.quorum.voters ` +
      'again. To go on without the store, stop all voters and run `ottla controller rebuild` (docs/operating/controllers.md)',
  );
}
