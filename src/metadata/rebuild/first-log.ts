import { join } from 'node:path';
import { makeDurableDirectory, type FileSystem } from '../../base/index.ts';
import { featuresIn, METADATA_VERSION } from '../features.ts';
import { METADATA_FOLDER } from '../log-files.ts';
import type { MetadataRecord } from '../record.ts';
import { encodeSnapshot, snapshotFileName } from '../snapshot.ts';

/** Gives a controller's folder that has no metadata log one that begins with these records. Throws FileError. */
export function writeFirstLog(fs: FileSystem, folder: string, records: readonly MetadataRecord[], now: number): void {
  const id = { endOffset: records.length, epoch: 1 };
  const metadataVersion = featuresIn(records).get(METADATA_VERSION);
  const directory = join(folder, METADATA_FOLDER);
  makeDurableDirectory(fs, directory);
  fs.replaceFile(
    join(directory, snapshotFileName(id)),
    encodeSnapshot(records, { epoch: id.epoch, lastTimestampMs: now, now, metadataVersion }),
  );
}
