import type { FileSystem } from '../../base/index.ts';
import { metadataEndOffset, MetadataLogError, refuseMissingLog } from '../../metadata/index.ts';
import { nodeFoldersIn } from './folders.ts';

/**
 * Throws MetadataLogError if a broker in the folder of a cluster has metadata that its controller lacks. The controller
 * would refuse that broker too, but only after it has written to its folder.
 */
export function refuseLostMetadata(fs: FileSystem, folder: string): void {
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
