import { join } from 'node:path';
import { isFileError, silentLogger, type FileSystem } from '../../base/index.ts';
import { scanBatches } from '../../wire/records/index.ts';
import { CheckpointError, offsetsIn, readOffsetCheckpoint } from '../recovery/checkpoint-file.ts';
import { readCleanShutdown, wasStoppedCleanly, type CleanShutdown } from '../directories/clean-shutdown.ts';
import { CHECKPOINT } from '../directories/directory-checkpoints.ts';
import { INCOMPLETE_CHECKPOINT } from '../directories/incomplete-logs.ts';
import { containsMetadataLog, lostSegments, partitionsOf, type LostSegment } from '../directories/segment-inventory.ts';
import { METADATA_PARTITION } from '../directories/unopened-partitions.ts';
import { hasInterruptedSwap } from '../recovery/interrupted-swap.ts';
import { CLUSTER_METADATA_TOPIC, SUFFIX } from '../segments/file-names.ts';
import { isGapExpected, missingOffsets } from '../segments/lost-end.ts';
import { lossOf, type Gap, type Loss, type Report } from './finding.ts';
import { storedFindings } from './unfinished-repair.ts';
import { verifyPartition, type PartitionExtent } from './verify-partition.ts';

/** Number of log bytes that `verifyDirectory` will read. */
export function bytesToVerify(fs: FileSystem, directory: string): number {
  let bytes = 0;
  for (const partition of partitionsOf(fs, directory)) {
    for (const name of fs.list(join(directory, partition))) {
      if (name.endsWith(SUFFIX.log)) bytes += fs.info(join(directory, partition, name))?.size ?? 0;
    }
  }
  return bytes;
}

/**
 * Verifies all files of a log directory and reports problems. Yields the number of log bytes processed since the last yield.
 * Returns the gaps below the recovery point that neither compaction nor deletion is known to explain.
 * @throws FileError if the directory itself cannot be read, LogDirectoryError if the file of an unfinished repair is damaged
 */
export function* verifyDirectory(
  fs: FileSystem,
  directory: string,
  onFinding: Report,
): Generator<number, Gap[], undefined> {
  for (const finding of storedFindings(fs, directory)) onFinding(finding);
  // The first known loss of each log. A repair lists its losses, and leaves the clean shutdown marker as it is.
  const losses = offsetsIn(fs, join(directory, INCOMPLETE_CHECKPOINT));
  const isNew = ({ partition, offset }: Loss): boolean => offset < (losses.get(partition) ?? Infinity);
  const report: Report = (finding) => {
    const lost = lossOf(finding);
    if (lost !== undefined && isNew(lost)) losses.set(lost.partition, lost.offset);
    onFinding(finding);
  };
  const extents = new Map<string, PartitionExtent>();
  const logStarts = offsetsIn(fs, join(directory, CHECKPOINT.logStart));
  const recoveryPoints = recoveryPointsOf(fs, directory);
  for (const partition of partitionsOf(fs, directory)) {
    const path = join(directory, partition);
    try {
      if (hasInterruptedSwap(fs.list(path))) {
        const problem = 'cannot be verified before a start or a repair has completed its compaction';
        report({ path, problem, remedy: 'rebuild' });
        continue;
      }
      const extent = yield* verifyPartition(fs, path, recoveryPoints(partition), report, logStarts.get(partition));
      extents.set(partition, extent);
      verifySnapshots(fs, path, report);
    } catch (error) {
      if (!isFileError(error)) throw error;
      report({ path: error.path, problem: error.message, remedy: 'none', unverifiedLog: path });
    }
  }
  for (const name of Object.values(CHECKPOINT)) verifyOffsets(fs, join(directory, name), extents, report);
  if (wasStoppedCleanly(fs, directory)) verifyEnds(fs, join(directory, CHECKPOINT.recoveryPoint), extents, report);
  const unexplained = verifyGaps(fs, directory, extents, recoveryPoints, report);
  const shutdown = readCleanShutdown(fs, directory, silentLogger);
  for (const { path, ...lost } of lostSinceShutdown(fs, directory, shutdown))
    if (isNew(lost)) report({ path, problem: 'is missing, or shorter than before', remedy: 'cut out', isAtEnd: true });
  if (shutdown?.hasMetadataLog === true && !containsMetadataLog(fs, directory))
    report({ path: join(directory, METADATA_PARTITION), problem: 'the metadata log is missing', remedy: 'none' });
  return unexplained;
}

/** Whether a broker's log directory has no clean shutdown marker. A folder with only metadata never has one. */
export const lacksInventory = (fs: FileSystem, directory: string): boolean =>
  readCleanShutdown(fs, directory, silentLogger) === undefined &&
  (fs.info(join(directory, CHECKPOINT.recoveryPoint)) !== undefined ||
    partitionsOf(fs, directory).some((name) => !name.startsWith(`${CLUSTER_METADATA_TOPIC}-`)));

/** After a crash, a missing folder may have been deleted on purpose. */
function lostSinceShutdown(fs: FileSystem, directory: string, shutdown: CleanShutdown | undefined): LostSegment[] {
  if (shutdown === undefined) return [];
  const folders = new Set(fs.list(directory).map((name) => name.replace(/\.\w+-future$/, '')));
  const withoutFolder = [...offsetsIn(fs, join(directory, CHECKPOINT.recoveryPoint))]
    .filter(([partition, endOffset]) => endOffset > 0 && !folders.has(partition))
    .map(([partition]) => ({ partition, offset: 0, path: join(directory, partition, `*${SUFFIX.log}`) }));
  return [...withoutFolder, ...lostSegments(fs, directory, shutdown)];
}

/** Reports the gaps that are losses, and returns the unexplained ones. */
function verifyGaps(
  fs: FileSystem,
  directory: string,
  extents: ReadonlyMap<string, PartitionExtent>,
  recoveryPoints: (partition: string) => number,
  report: Report,
): Gap[] {
  const explained = [CHECKPOINT.cleaner, CHECKPOINT.logStart].map((name) => offsetsIn(fs, join(directory, name)));
  const unexplained: Gap[] = [];
  for (const [partition, { gaps }] of extents) {
    const gapsEndOffset = Math.max(...explained.map((offsets) => offsets.get(partition) ?? 0));
    for (const gap of gaps) {
      if (isGapExpected(gap.baseOffset, gap.to, gapsEndOffset)) continue;
      const problem = `${missingOffsets(gap.from, gap.to)} after it, so recovery may delete the later segments`;
      if (gap.to <= recoveryPoints(partition)) unexplained.push(gap);
      else report({ path: gap.path, problem, remedy: 'cut out' });
    }
  }
  return unexplained;
}

/**
 * After a clean shutdown all files must be complete; otherwise recovery at the next start handles everything beyond the recovery
 * point.
 */
function recoveryPointsOf(fs: FileSystem, directory: string): (partition: string) => number {
  if (wasStoppedCleanly(fs, directory)) return () => Infinity;
  const offsets = offsetsIn(fs, join(directory, CHECKPOINT.recoveryPoint));
  return (partition) => offsets.get(partition) ?? 0;
}

/** Checks the CRCs of all batches in the snapshots of the metadata log. */
function verifySnapshots(fs: FileSystem, directory: string, report: Report): void {
  for (const name of fs.list(directory).filter((each) => each.endsWith('.checkpoint'))) {
    const path = join(directory, name);
    const { batches, problem } = scanBatches(fs.readFile(path));
    if (problem !== null) report({ path, position: problem.at, problem: problem.message, remedy: 'none' });
    let position = 0;
    for (const batch of batches) {
      if (!batch.isValid()) report({ path, position, problem: 'the crc of a batch does not match', remedy: 'none' });
      position += batch.sizeInBytes;
    }
  }
}

/** A broker does not open a log that ends later than at its clean shutdown, as a copy from another replica can. */
function verifyEnds(fs: FileSystem, path: string, extents: ReadonlyMap<string, PartitionExtent>, report: Report): void {
  for (const [partition, closedAt] of offsetsIn(fs, path)) {
    const offset = extents.get(partition)?.endOffset ?? closedAt;
    const problem = `${partition} ended at offset ${closedAt} when it was closed, and now ends at ${offset}`;
    if (offset > closedAt) report({ path, problem, remedy: 'rebuild', grown: { partition, offset } });
  }
}

function verifyOffsets(
  fs: FileSystem,
  path: string,
  extents: ReadonlyMap<string, PartitionExtent>,
  report: Report,
): void {
  try {
    for (const [partition, offset] of readOffsetCheckpoint(fs, path)) {
      const extent = extents.get(partition);
      if (extent === undefined || offset <= extent.endOffset) continue;
      const problem = `has offset ${offset} for ${partition}, which ends at ${extent.endOffset}`;
      report({ path, problem, remedy: 'rebuild', lost: { partition, offset: extent.endOffset } });
    }
  } catch (error) {
    if (!(error instanceof CheckpointError)) throw error;
    report({ path, problem: error.problem, remedy: 'rebuild' });
  }
}
