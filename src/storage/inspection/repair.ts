import { basename, dirname, join } from 'node:path';
import {
  isFileError,
  makeDurableDirectory,
  runSteps,
  silentLogger,
  type Clock,
  type FileSystem,
  type Logger,
  type Random,
} from '../../base/index.ts';
import { offsetsIn, partitionOffsets, writingOffsetCheckpoint } from '../checkpoint-file.ts';
import { readCleanShutdown } from '../directories/clean-shutdown.ts';
import { CHECKPOINT } from '../directories/directory-checkpoints.ts';
import { INCOMPLETE_CHECKPOINT, IncompleteLogs } from '../directories/incomplete-logs.ts';
import { partitionsOf } from '../directories/segment-inventory.ts';
import { METADATA_PARTITION } from '../directories/unopened-partitions.ts';
import { finishInterruptedSwap } from '../interrupted-swap.ts';
import { findMisnumberedBatch, restoreOffset, type MisnumberedBatch } from '../misnumbered-batch.ts';
import { listedIn } from '../segment-list.ts';
import {
  fileName,
  offsetOfFileName,
  offsetsAmong,
  parsePartitionDirectoryName,
  SUFFIX,
} from '../segments/file-names.ts';
import { defaultLogConfig, defaultTiering } from '../segments/log-config.ts';
import { PartitionLog } from '../partition-log.ts';
import { lossOf, type Finding } from './finding.ts';
import { missingMarkers, type MissingMarker } from './missing-markers.ts';
import { emptyBatches } from './unreadable-batches.ts';
import { survivingBatches } from '../segments/surviving-batches.ts';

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

/**
 * Ends interrupted compactions and restores wrong last offsets. Must precede the verification whose findings `repair` gets,
 * which would take both for a loss.
 * @throws FileError
 */
export function prepareRepair(fs: FileSystem, directory: string): Repair[] {
  const recoveryPoints = offsetsIn(fs, join(directory, CHECKPOINT.recoveryPoint));
  const repairs: Repair[] = [];
  for (const name of partitionsOf(fs, directory)) {
    const path = join(directory, name);
    if (finishInterruptedSwap(fs, path, fs.list(path), silentLogger))
      repairs.push({ path, done: 'ended an interrupted compaction' });
    let batch: MisnumberedBatch | undefined;
    try {
      batch = findMisnumberedBatch(fs, path, recoveryPoints.get(name));
    } catch (error) {
      // The verification reports an unreadable segment, and the other logs can still be repaired.
      if (!isFileError(error)) throw error;
    }
    if (batch === undefined) continue;
    restoreOffset(fs, batch);
    repairs.push({ path: batch.path, done: `restored offset ${batch.correctOffset} at position ${batch.position}` });
  }
  return repairs;
}

/**
 * Repairs the problems in `findings` according to their remedies. Damaged bytes are saved before they are removed from a segment.
 * Indexes, producer snapshots and leader epochs are rebuilt from the remaining batches. The directory must not be in use.
 * @throws FileError
 */
export function repair(findings: readonly Finding[], options: RepairOptions): Repair[] {
  const { fs } = options;
  const repairable = findings.filter(
    ({ remedy, path }) => remedy !== 'none' && basename(dirname(path)) !== METADATA_PARTITION,
  );
  const damaged = new Set(repairable.filter(({ remedy }) => remedy === 'cut out').map(({ path }) => path));
  recordLosses(repairable, options);
  const recoveryPath = join(options.directory, CHECKPOINT.recoveryPoint);
  const checkpoints = correctedCheckpoints(repairable, options);
  const recoveryPoints = checkpoints.get(recoveryPath) ?? offsetsIn(fs, recoveryPath);
  const repairs: Repair[] = [];
  acceptGaps(damaged, options);
  for (const path of damaged) {
    const cuts = fs.info(path) === undefined ? [] : cutOut(path, options);
    repairs.push(...(cuts.length > 0 ? cuts : [{ path, done: 'the missing records are recorded as lost' }]));
  }
  const partitions = new Set(repairable.map(({ path }) => dirname(path)).filter((path) => path !== options.directory));
  for (const { lost } of repairable)
    if (lost !== undefined && lost.partition !== METADATA_PARTITION)
      partitions.add(join(options.directory, lost.partition));
  repairs.push(...replaceMarkers(partitions, repairable, options));
  for (const path of new Set(repairable.filter(({ remedy }) => remedy === 'empty').map((each) => each.path)))
    repairs.push({ path, done: emptyBatches(fs, path, options.damagedDirectory) });
  for (const path of new Set(repairable.filter(({ remedy }) => remedy === 'rebuild').map((each) => each.path))) {
    const offsets = checkpoints.get(path);
    if (offsets === undefined) fs.remove(path);
    else runSteps(writingOffsetCheckpoint(fs, path, partitionOffsets(offsets)));
    repairs.push({ path, done: 'rebuilt' });
  }
  for (const partition of partitions) {
    const point = recoverPartition(partition, damaged, options);
    if (point !== undefined) recoveryPoints.set(basename(partition), point);
  }
  // A recovery from an earlier point would take a gap that a repair has left for the end of the log.
  if (repairable.length > 0) runSteps(writingOffsetCheckpoint(fs, recoveryPath, partitionOffsets(recoveryPoints)));
  return repairs;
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

/** Tells the broker which logs it must copy from other replicas, because a repaired log looks complete. */
function recordLosses(findings: readonly Finding[], options: RepairOptions): void {
  const incomplete = new IncompleteLogs({ fs: options.fs, logger: silentLogger }, options.directory);
  for (const finding of findings) {
    const lost = lossOf(finding);
    if (lost === undefined) continue;
    incomplete.add(lost.partition, lost.offset, finding.problem);
    incomplete.accept(lost.partition);
  }
  runSteps(incomplete.writing());
}

/** Lets reads skip the gaps in the logs of these segments. */
function acceptGaps(damaged: ReadonlySet<string>, { fs, directory }: RepairOptions): void {
  const path = join(directory, CHECKPOINT.gapless);
  const offsets = offsetsIn(fs, path);
  const { size } = offsets;
  for (const segment of damaged) offsets.delete(basename(dirname(segment)));
  if (offsets.size < size) runSteps(writingOffsetCheckpoint(fs, path, partitionOffsets(offsets)));
}

function* replaceMarkers(
  partitions: Iterable<string>,
  findings: readonly Finding[],
  options: RepairOptions,
): Generator<Repair, void, undefined> {
  const { fs, directory } = options;
  // Includes the losses of a repair that was interrupted.
  const losses = offsetsIn(fs, join(directory, INCOMPLETE_CHECKPOINT));
  const compacted = offsetsIn(fs, join(directory, CHECKPOINT.cleaner));
  const shutdown = readCleanShutdown(fs, directory, silentLogger);
  const shortened = new Set(findings.filter(({ isAtEnd }) => isAtEnd).map(({ path }) => path));
  const endingEarly = new Set(findings.map(({ lost }) => lost?.partition));
  for (const folder of partitions) {
    const name = basename(folder);
    const offset = losses.get(name);
    if (offset === undefined || fs.info(folder) === undefined) continue;
    const listed = shutdown?.segments?.[name]?.map(([baseOffset]) => baseOffset) ?? [
      ...listedIn(fs, folder).segments.keys(),
    ];
    const lastAtShutdown = shutdown?.segments?.[name]?.at(-1)?.[0];
    if (endingEarly.has(name) && lastAtShutdown !== undefined)
      shortened.add(join(folder, fileName(lastAtShutdown, SUFFIX.log)));
    const { markers, uncertain } = missingMarkers(fs, folder, {
      offset,
      shortened,
      endsEarly: endingEarly.has(name),
      listed,
      compactedOffset: compacted.get(name) ?? 0,
    });
    for (const path of new Set(markers.map((each) => each.path))) {
      const own = markers.filter((each) => each.path === path);
      cutOut(path, options, own);
    }
    yield* markers;
    for (const producerId of uncertain)
      yield {
        path: folder,
        done: `warning: producer ${producerId} may have lost a marker. Its transaction then stays open, or gets the result of the next one`,
      };
  }
}

/** Rewrites the segment with its valid batches only, and with `markers`, which are in offset order. */
function cutOut(path: string, { fs, damagedDirectory }: RepairOptions, markers: MissingMarker[] = []): Repair[] {
  const repairs: Repair[] = [];
  const repaired = `${path}.repaired`;
  const source = fs.open(path);
  const target = fs.open(repaired, { create: true });
  try {
    target.truncate(0);
    let size = 0;
    const write = (bytes: Buffer): void => {
      target.write([bytes], size);
      size += bytes.length;
    };
    const baseOffset = offsetOfFileName(basename(path), SUFFIX.log) ?? 0;
    const endOffset = offsetsAmong(fs.list(dirname(path)), SUFFIX.log).find((each) => each > baseOffset);
    for (const stretch of survivingBatches(source, baseOffset, endOffset)) {
      if (stretch.kind === 'batch') {
        while ((markers[0]?.offset ?? Infinity) < stretch.batch.baseOffset)
          write((markers.shift() as MissingMarker).bytes);
        write(stretch.batch.bytes);
        continue;
      }
      if (stretch.kind === 'zeros') continue;
      const kept = join(damagedDirectory, basename(dirname(path)), `${basename(path)}.${stretch.position}`);
      keep(fs, kept, source, stretch);
      repairs.push({ path, done: `cut ${stretch.bytes} bytes out at position ${stretch.position}, kept in ${kept}` });
    }
    for (const { bytes } of markers) write(bytes);
    target.sync();
  } finally {
    source.close();
    target.close();
  }
  fs.rename(repaired, path);
  fs.syncDirectory(dirname(path));
  return repairs;
}

function keep(
  fs: FileSystem,
  path: string,
  source: { read(target: Uint8Array, position: number): number },
  { position, bytes }: { readonly position: number; readonly bytes: number },
): void {
  makeDurableDirectory(fs, dirname(path));
  const content = Buffer.alloc(bytes);
  source.read(content, position);
  fs.replaceFile(path, content);
}

/** Runs a full recovery of the log, after removing files that were derived from the removed batches. Returns its recovery point. */
function recoverPartition(directory: string, damaged: ReadonlySet<string>, options: RepairOptions): number | undefined {
  const { fs, clock, random, logger } = options;
  const name = parsePartitionDirectoryName(basename(directory));
  if (name === undefined || fs.info(directory) === undefined) return undefined;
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
    ...name,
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
  return log.recoveryPoint;
}
