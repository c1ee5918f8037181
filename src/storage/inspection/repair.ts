import { basename, dirname, join } from 'node:path';
import {
  assert,
  groupBy,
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
import { CHECKPOINT } from '../directories/directory-checkpoints.ts';
import { partitionsOf } from '../directories/segment-inventory.ts';
import { finishInterruptedSwap } from '../interrupted-swap.ts';
import { findMisnumberedBatch, restoreOffset, type MisnumberedBatch } from '../misnumbered-batch.ts';
import { offsetOfFileName, offsetsAmong, parsePartitionDirectoryName, SUFFIX } from '../segments/file-names.ts';
import { defaultLogConfig, defaultTiering } from '../segments/log-config.ts';
import { PartitionLog } from '../partition-log.ts';
import type { Finding } from './finding.ts';
import type { MissingMarker } from './missing-markers.ts';
import { planRepair, removePlan, storedPlan, storePlan, withLosses, type RepairPlan } from './repair-plan.ts';
import { rewriteSegment } from './rewrite-segment.ts';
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
  const { fs, directory } = options;
  assert(storedPlan(fs, directory) === undefined, 'an unfinished repair is completed first');
  const plan = planRepair(fs, directory, findings);
  if (plan.findings.length === 0) return [];
  storePlan(fs, directory, plan);
  return executePlan(plan, options);
}

/**
 * Executes a stored plan, and removes it. Each step can be repeated, and skips files that the operator has removed meanwhile.
 * @throws FileError
 */
export function executePlan({ findings, partitions }: RepairPlan, options: RepairOptions): Repair[] {
  const { fs, directory } = options;
  const pathsFor = (wanted: Finding['remedy']): Set<string> =>
    new Set(findings.filter(({ remedy }) => remedy === wanted).map(({ path }) => path));
  const damaged = pathsFor('cut out');
  // Tells the broker which logs it must copy from other replicas, because a repaired log looks complete.
  runSteps(withLosses(fs, directory, findings).writing());
  const recoveryPath = join(directory, CHECKPOINT.recoveryPoint);
  const checkpoints = correctedCheckpoints(findings, options);
  const recoveryPoints = checkpoints.get(recoveryPath) ?? offsetsIn(fs, recoveryPath);
  acceptGaps(damaged, options);
  const repairs = [...rewriteSegments(damaged, partitions, options)];
  for (const path of pathsFor('empty'))
    if (fs.info(path) !== undefined) repairs.push({ path, done: emptyBatches(fs, path, options.damagedDirectory) });
  for (const path of pathsFor('rebuild')) {
    const offsets = checkpoints.get(path);
    if (offsets === undefined) fs.remove(path);
    else runSteps(writingOffsetCheckpoint(fs, path, partitionOffsets(offsets)));
    repairs.push({ path, done: 'rebuilt' });
  }
  for (const { path } of partitions) {
    const point = recoverPartition(path, damaged, options);
    if (point !== undefined) recoveryPoints.set(basename(path), point);
  }
  // A recovery from an earlier point would take a gap that a repair has left for the end of the log.
  runSteps(writingOffsetCheckpoint(fs, recoveryPath, partitionOffsets(recoveryPoints)));
  removePlan(fs, directory);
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

/** Lets reads skip the gaps in the logs of these segments. */
function acceptGaps(damaged: ReadonlySet<string>, { fs, directory }: RepairOptions): void {
  const path = join(directory, CHECKPOINT.gapless);
  const offsets = offsetsIn(fs, path);
  const { size } = offsets;
  for (const segment of damaged) offsets.delete(basename(dirname(segment)));
  if (offsets.size < size) runSteps(writingOffsetCheckpoint(fs, path, partitionOffsets(offsets)));
}

function* rewriteSegments(
  damaged: ReadonlySet<string>,
  partitions: RepairPlan['partitions'],
  options: RepairOptions,
): Generator<Repair, void, undefined> {
  const markers = groupBy(
    partitions.flatMap((each) => each.markers),
    ({ path }) => path,
  );
  for (const path of new Set([...damaged, ...markers.keys()])) {
    const own = markers.get(path) ?? [];
    const exists = options.fs.info(path) !== undefined;
    const cuts = exists ? cutOut(path, own, options) : [];
    yield* cuts;
    if (cuts.length === 0 && damaged.has(path)) yield { path, done: 'the missing records are recorded as lost' };
    if (exists) yield* own;
  }
  for (const { path, uncertain } of partitions)
    for (const producerId of uncertain)
      yield {
        path,
        done: `warning: producer ${producerId} may have lost a marker. Its transaction then stays open, or gets the result of the next one`,
      };
}

/** Rewrites the segment with its valid batches only, and with those `markers` whose offsets are still free. */
function cutOut(path: string, markers: readonly MissingMarker[], { fs, damagedDirectory }: RepairOptions): Repair[] {
  const repairs: Repair[] = [];
  const baseOffset = offsetOfFileName(basename(path), SUFFIX.log) ?? 0;
  const endOffset = offsetsAmong(fs.list(dirname(path)), SUFFIX.log).find((each) => each > baseOffset) ?? Infinity;
  rewriteSegment(fs, path, function* (source) {
    let next = 0;
    for (const stretch of survivingBatches(source, baseOffset, endOffset)) {
      if (stretch.kind === 'batch') {
        const { batch } = stretch;
        for (let marker = markers[next]; marker && marker.offset < batch.nextOffset; marker = markers[++next])
          if (marker.offset < batch.baseOffset) yield marker.bytes;
        yield batch.bytes;
      } else if (stretch.kind === 'damage') {
        const kept = join(damagedDirectory, basename(dirname(path)), `${basename(path)}.${stretch.position}`);
        keep(fs, kept, source, stretch);
        repairs.push({ path, done: `cut ${stretch.bytes} bytes out at position ${stretch.position}, kept in ${kept}` });
      }
    }
    for (const { offset, bytes } of markers.slice(next)) if (offset < endOffset) yield bytes;
  });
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
  // A removed index must not return after the plan is gone.
  fs.syncDirectory(directory);
  return log.recoveryPoint;
}
