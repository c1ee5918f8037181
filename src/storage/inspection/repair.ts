import { basename, dirname, join } from 'node:path';
import {
  makeDurableDirectory,
  runSteps,
  silentLogger,
  type Clock,
  type FileSystem,
  type Logger,
  type Random,
} from '../../base/index.ts';
import { offsetsIn, partitionOffsets, writingOffsetCheckpoint } from '../recovery/checkpoint-file.ts';
import { CHECKPOINT } from '../directories/directory-checkpoints.ts';
import { IncompleteLogs } from '../directories/incomplete-logs.ts';
import { LogDirectoryError } from '../directories/log-directory-error.ts';
import { partitionsOf } from '../directories/segment-inventory.ts';
import { METADATA_PARTITION } from '../directories/unopened-partitions.ts';
import { finishInterruptedSwap } from '../recovery/interrupted-swap.ts';
import { offsetOfFileName, offsetsAmong, SUFFIX } from '../segments/file-names.ts';
import { defaultLogConfig, defaultTiering } from '../segments/log-config.ts';
import { PartitionLog } from '../partition-log.ts';
import { cutOut, trySaving } from './cut-out.ts';
import { lossOf, type Finding } from './finding.ts';
import { logsToRepair, type LogToRepair } from './logs-to-repair.ts';
import { removeFindings, storeFindings } from './unfinished-repair.ts';
import { emptyBatches } from './unreadable-batches.ts';

export interface RepairOptions {
  readonly fs: FileSystem;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The log directory that was verified. */
  readonly directory: string;
  /** Damaged bytes are saved here. Must be outside of the log directory, which may contain partition folders only. */
  readonly damagedDirectory: string;
}

/** One action of a repair, as shown to the user. */
export interface Repair {
  readonly path: string;
  readonly done: string;
}

/** Ends interrupted compactions. Must precede the verification whose findings `repair` gets, which would take them for a loss. @throws FileError */
export const prepareRepair = (fs: FileSystem, directory: string): Repair[] =>
  partitionsOf(fs, directory)
    .map((name) => join(directory, name))
    .filter((path) => finishInterruptedSwap(fs, path, fs.list(path), silentLogger))
    .map((path) => ({ path, done: 'ended an interrupted compaction' }));

/**
 * Repairs the problems according to their remedies. Damaged bytes are saved before they are removed from a segment.
 * Indexes, producer snapshots and leader epochs are rebuilt from the remaining batches. The directory must not be in use.
 * @param all includes the findings of an unfinished repair. Each step must therefore be repeatable, and skip missing files.
 * @throws FileError, LogDirectoryError
 */
export function repair(all: readonly Finding[], options: RepairOptions): Repair[] {
  const { fs, directory, damagedDirectory } = options;
  const findings = all.filter(
    ({ remedy, path }) => remedy !== 'none' && basename(dirname(path)) !== METADATA_PARTITION,
  );
  if (findings.length === 0) return [];
  const pathsFor = (wanted: Finding['remedy']): Set<string> =>
    new Set(findings.filter(({ remedy }) => remedy === wanted).map(({ path }) => path));
  const damaged = pathsFor('cut out');
  const unreadable = [...pathsFor('empty')].filter((path) => fs.info(path) !== undefined);
  const losses = withLosses(findings, options);
  const logs = logsToRepair(fs, directory, findings, losses);
  refuseUnverified(all, logs);
  for (const path of damaged) if (fs.info(path) !== undefined) trySaving(path, options);
  if (unreadable.length > 0) makeDurableDirectory(fs, damagedDirectory);
  // After a failure up to here, the directory is unchanged, and a broker can use it.
  storeFindings(fs, directory, findings.concat(logs.flatMap(plannedMarkers)));
  // Tells the broker which logs it must copy from other replicas, because a repaired log looks complete.
  runSteps(losses.writing());
  const recoveryPath = join(directory, CHECKPOINT.recoveryPoint);
  const checkpoints = correctedCheckpoints(findings, options);
  const recoveryPoints = checkpoints.get(recoveryPath) ?? offsetsIn(fs, recoveryPath);
  // Precedes the removal of indexes and snapshots, from which a repeated repair would find the remaining markers.
  const repairs = [...rewriteSegments(damaged, logs, options)];
  for (const path of unreadable) repairs.push({ path, done: emptyBatches(fs, path, damagedDirectory) });
  for (const path of pathsFor('rebuild')) {
    const offsets = checkpoints.get(path);
    if (offsets === undefined) fs.remove(path);
    else runSteps(writingOffsetCheckpoint(fs, path, partitionOffsets(offsets)));
    repairs.push({ path, done: 'rebuilt' });
  }
  for (const log of logs) recoveryPoints.set(basename(log.path), recoverPartition(log, damaged, options));
  // A recovery from an earlier point would take a gap that a repair has left for the end of the log.
  runSteps(writingOffsetCheckpoint(fs, recoveryPath, partitionOffsets(recoveryPoints)));
  removeFindings(fs, directory);
  return repairs;
}

/** Lets a repeated repair report the markers that an interrupted one has already written. */
const plannedMarkers = ({ markers }: LogToRepair): Finding[] =>
  markers.map(({ path, done }) => ({ path, problem: `a repair may have ${done}`, remedy: 'none' }));

/** The recovery of a log would truncate it at any damage that the verification has not reached. */
function refuseUnverified(findings: readonly Finding[], logs: readonly LogToRepair[]): void {
  const repaired = new Set(logs.map(({ path }) => path));
  for (const { unverifiedLog, problem } of findings)
    if (unverifiedLog !== undefined && repaired.has(unverifiedLog))
      throw new LogDirectoryError(
        unverifiedLog,
        `${unverifiedLog} cannot be repaired until this file is readable or removed: ${problem}`,
      );
}

/** The new content of the checkpoints whose offsets do not fit the end of a log, by path. The offsets of other logs still hold. */
function correctedCheckpoints(
  findings: readonly Finding[],
  { fs, directory }: RepairOptions,
): Map<string, Map<string, number>> {
  const paths = Object.values(CHECKPOINT).map((name) => join(directory, name));
  const checkpoints = new Map<string, Map<string, number>>();
  for (const { path, lost, grown } of findings) {
    const end = lost ?? grown;
    if (end !== undefined && paths.includes(path))
      checkpoints.set(path, (checkpoints.get(path) ?? offsetsIn(fs, path)).set(end.partition, end.offset));
  }
  return checkpoints;
}

/** The known losses of the directory, and those of the findings, which are not stored yet. */
function withLosses(findings: readonly Finding[], { fs, directory }: RepairOptions): IncompleteLogs {
  const incomplete = new IncompleteLogs({ fs, logger: silentLogger }, directory);
  for (const finding of findings) {
    const lost = lossOf(finding);
    if (lost === undefined) continue;
    incomplete.add(lost.partition, lost.offset, finding.problem);
    incomplete.accept(lost.partition);
  }
  return incomplete;
}

function* rewriteSegments(
  damaged: ReadonlySet<string>,
  logs: readonly LogToRepair[],
  options: RepairOptions,
): Generator<Repair, void, undefined> {
  const markers = Map.groupBy(
    logs.flatMap((each) => each.markers),
    ({ path }) => path,
  );
  for (const path of [...new Set([...damaged, ...markers.keys()])].sort()) {
    const own = markers.get(path) ?? [];
    const cuts = options.fs.info(path) === undefined ? [] : cutOut(path, own, options);
    for (const done of cuts) yield { path, done };
    if (cuts.length === 0 && damaged.has(path)) yield { path, done: 'the missing records are recorded as lost' };
    yield* own;
  }
  for (const { path, uncertain } of logs)
    for (const producerId of uncertain)
      yield {
        path,
        done: `warning: producer ${producerId} may have lost a marker. Its transaction then stays open, or gets the result of the next one`,
      };
}

/** Runs a full recovery of the log, after removing files that were derived from the removed batches. Returns its recovery point. */
function recoverPartition(
  { topic, partition, path: directory }: LogToRepair,
  damaged: ReadonlySet<string>,
  options: RepairOptions,
): number {
  const { fs, clock, random, logger } = options;
  if ([...damaged].some((path) => dirname(path) === directory)) {
    const files = fs.list(directory);
    // The first snapshot and the earlier leader epochs describe records that may be in remote storage. Recovery renews later epochs.
    const [localStart = 0] = offsetsAmong(files, SUFFIX.log);
    for (const file of files) {
      const isIndex = /\.(?:index|timeindex|txnindex|txnindex\.crc)$/.test(file);
      if (isIndex || (offsetOfFileName(file, SUFFIX.snapshot) ?? -1) > localStart) fs.remove(join(directory, file));
    }
  }
  const log = PartitionLog.open({
    topic,
    partition,
    fs,
    clock,
    random,
    logger,
    directory,
    // As in a compacted log, a gap between two segments is no reason to delete the later ones. As in a tiered log, the
    // leader epochs before the first segment are kept.
    config: {
      ...defaultLogConfig,
      cleanupPolicy: { ...defaultLogConfig.cleanupPolicy, compact: true },
      tiering: defaultTiering,
    },
    producerIdExpirationMs: () => Number.MAX_SAFE_INTEGER,
    cleanShutdown: false,
    recoveryPoint: 0,
  });
  log.close();
  // A removed index must not return after the repair has finished.
  fs.syncDirectory(directory);
  return log.recoveryPoint;
}
