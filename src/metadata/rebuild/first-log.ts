import { join } from 'node:path';
import { makeDurableDirectory, runSteps, type FileSystem } from '../../base/index.ts';
import { featuresIn, METADATA_VERSION } from '../features.ts';
import { METADATA_FOLDER } from '../log-files.ts';
import { writingQuorumState } from '../quorum-state.ts';
import type { MetadataRecord } from '../record.ts';
import { encodeSnapshot, snapshotFileName } from '../snapshot.ts';

const EPOCH = 1;

/** Gives a controller's folder that has no metadata log one that begins with these records. Throws FileError. */
export function writeFirstLog(fs: FileSystem, folder: string, records: readonly MetadataRecord[], now: number): void {
  const id = { endOffset: records.length, epoch: EPOCH };
  const metadataVersion = featuresIn(records).get(METADATA_VERSION);
  const directory = join(folder, METADATA_FOLDER);
  makeDurableDirectory(fs, directory);
  fs.replaceFile(
    join(directory, snapshotFileName(id)),
    encodeSnapshot(records, { epoch: id.epoch, lastTimestampMs: now, now, metadataVersion }),
  );
}

/** Lets one of several voters start from a first log, which it would otherwise take for a broker's copy. Throws FileError. */
export function markAsController(fs: FileSystem, folder: string, leaderId: number): void {
  runSteps(writingQuorumState(fs, join(folder, METADATA_FOLDER), { leaderId, leaderEpoch: EPOCH, kraftVersion: 0 }));
}
