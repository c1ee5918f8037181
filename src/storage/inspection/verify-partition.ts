import { join } from 'node:path';
import type { FileSystem } from '../../base/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import { CheckpointError, readEpochCheckpoint } from '../recovery/checkpoint-file.ts';
import { fileName, offsetOfFileName, offsetsAmong, SUFFIX } from '../segments/file-names.ts';
import { LeaderEpochs } from '../leader-epochs.ts';
import { decodeProducerSnapshot } from '../producers/producer-snapshot.ts';
import type { ProducerEntry } from '../producers/producer-entry.ts';
import { ProducerStates, type CompletedTransaction } from '../producers/producer-state.ts';
import { EPOCH_CHECKPOINT } from '../recovery/epoch-checkpoint.ts';
import { TransactionIndex, type AbortedEntry } from '../segments/transaction-index.ts';
import type { Gap, Report } from './finding.ts';
import { verifySegment } from './verify-segment.ts';

/** The offsets of a partition's log according to its files. */
export interface PartitionExtent {
  readonly startOffset: number;
  readonly endOffset: number;
  readonly gaps: readonly Gap[];
}

/**
 * Verifies a whole partition: segments with their indexes, then leader epochs, producer snapshots and indexes of aborted
 * transactions against the batches. Epochs and aborted transactions from `recoveryPoint` on are not checked, because recovery
 * rebuilds them. Yields the number of log bytes processed since the last yield; returns the log's extent.
 * @throws FileError
 */
export function* verifyPartition(
  fs: FileSystem,
  directory: string,
  recoveryPoint: number,
  report: Report,
  logStartOffset = 0,
): Generator<number, PartitionExtent, undefined> {
  const names = fs.list(directory);
  const bases = offsetsAmong(names, SUFFIX.log);
  const startOffset = bases[0] ?? 0;
  const epochs = new EpochCheck(fs, join(directory, EPOCH_CHECKPOINT), recoveryPoint, report);
  // A crash between the creation of a snapshot and its write leaves it empty, and recovery removes it.
  const isUnwritten = (name: string): boolean =>
    (offsetOfFileName(name, SUFFIX.snapshot) ?? -1) >= recoveryPoint && fs.info(join(directory, name))?.size === 0;
  const written = names.filter((name) => !isUnwritten(name));
  const producers = new ProducerCheck(fs, directory, written, startOffset, report);
  let endOffset = startOffset;
  const gaps: Gap[] = [];
  for (const [index, baseOffset] of bases.entries()) {
    const path = join(directory, fileName(baseOffset, SUFFIX.log));
    if (baseOffset < endOffset)
      report({ path, problem: `starts before offset ${endOffset}, where the previous segment ends`, remedy: 'none' });
    if (baseOffset <= logStartOffset) endOffset = Math.max(endOffset, baseOffset);
    producers.reach(baseOffset);
    const nextOffset = bases[index + 1] ?? Infinity;
    const segment = { fs, directory, baseOffset, endOffset: nextOffset, awaitsRecovery: nextOffset > recoveryPoint };
    // An interrupted deletion may leave a segment without its indexes, which nothing needs.
    const reportNeeded: Report = (finding) => {
      if (nextOffset > logStartOffset || finding.remedy !== 'rebuild') report(finding);
    };
    const from = yield* verifySegment(segment, reportNeeded, (batch) => {
      producers.pass(batch);
      if (batch.nextOffset > logStartOffset) epochs.pass(batch);
      endOffset = Math.max(endOffset, batch.nextOffset);
    });
    if (from !== undefined) gaps.push({ path, baseOffset, from, to: segment.endOffset });
    if (!segment.awaitsRecovery) producers.finishSegment(baseOffset);
    // An interrupted deletion leaves gaps, which may have had markers.
    if (endOffset < nextOffset && nextOffset <= logStartOffset) producers.restartAt(nextOffset);
  }
  producers.reach(Infinity);
  // An empty last segment can follow a gap.
  return { startOffset, endOffset: Math.max(endOffset, bases.at(-1) ?? 0), gaps };
}

/** Compares `leader-epoch-checkpoint` with the epochs in the batches. */
class EpochCheck {
  readonly #path: string;
  readonly #report: Report;
  readonly #recoveryPoint: number;
  #epochs: LeaderEpochs | undefined;

  constructor(fs: FileSystem, path: string, recoveryPoint: number, report: Report) {
    this.#path = path;
    this.#recoveryPoint = recoveryPoint;
    this.#report = report;
    try {
      this.#epochs = new LeaderEpochs(readEpochCheckpoint(fs, path));
    } catch (error) {
      if (!(error instanceof CheckpointError)) throw error;
      report({ path, problem: error.problem, remedy: 'rebuild' });
    }
  }

  pass({ baseOffset, partitionLeaderEpoch }: RecordBatch): void {
    // The epochs begin at the log start offset, which DeleteRecords may have moved into a segment.
    if (baseOffset < (this.#epochs?.entries[0]?.startOffset ?? 0)) return;
    const known = partitionLeaderEpoch === -1 ? undefined : this.#epochs?.epochOf(baseOffset);
    if (known === undefined || known === partitionLeaderEpoch || baseOffset >= this.#recoveryPoint) return;
    const problem = `has epoch ${known} for offset ${baseOffset}, which was written in epoch ${partitionLeaderEpoch}`;
    this.#report({ path: this.#path, problem, remedy: 'rebuild' });
    this.#epochs = undefined;
  }
}

/** Compares producer snapshots and indexes of aborted transactions with the batches. */
class ProducerCheck {
  readonly #fs: FileSystem;
  readonly #directory: string;
  readonly #report: Report;
  #states: ProducerStates;
  readonly #snapshots: number[];
  /** No offset is missing from here up to the last batch that has passed. */
  #gaplessOffset: number;
  #nextOffset: number;
  #aborted: CompletedTransaction[] = [];
  /** The offset of each producer's last marker. */
  readonly #lastMarkers = new Map<number, number>();
  /** For the offset of each marker in the current segment, that of its producer's previous one. */
  readonly #previousMarkers = new Map<number, number>();

  constructor(fs: FileSystem, directory: string, names: readonly string[], startOffset: number, report: Report) {
    this.#fs = fs;
    this.#directory = directory;
    this.#report = report;
    this.#gaplessOffset = this.#nextOffset = startOffset;
    this.#states = new ProducerStates(startOffset);
    this.#snapshots = offsetsAmong(names, SUFFIX.snapshot);
  }

  pass(batch: RecordBatch): void {
    this.reach(batch.baseOffset);
    if (batch.baseOffset > this.#nextOffset) this.#gaplessOffset = batch.baseOffset;
    this.#nextOffset = batch.nextOffset;
    const completed = this.#states.update(batch);
    this.#states.forgetCompletedBefore(batch.nextOffset);
    if (completed?.isAborted === true) this.#aborted.push(completed);
    if (!batch.isControl) return;
    this.#previousMarkers.set(batch.baseOffset, this.#lastMarkers.get(batch.producerId) ?? -1);
    this.#lastMarkers.set(batch.producerId, batch.baseOffset);
  }

  restartAt(offset: number): void {
    this.#states = new ProducerStates(offset);
  }

  /** Called when all batches below `offset` are processed: compares the snapshots up to this offset. */
  reach(offset: number): void {
    while (this.#snapshots.length > 0 && (this.#snapshots[0] as number) <= offset) {
      this.#compare(join(this.#directory, fileName(this.#snapshots.shift() as number, SUFFIX.snapshot)));
    }
  }

  #compare(path: string): void {
    const entries = decodeProducerSnapshot(this.#fs.readFile(path));
    const problem =
      typeof entries === 'string'
        ? entries
        : entries.map((each) => this.#problemOf(each)).find((each) => each !== undefined);
    if (problem !== undefined) this.#report({ path, problem, remedy: 'rebuild' });
  }

  /** Producers whose last batch was compacted, deleted or truncated exist in the snapshot only and cannot be checked. */
  #problemOf({ producerId, producerEpoch, batches }: ProducerEntry): string | undefined {
    const last = batches.at(-1);
    const seen = this.#states.entry(producerId);
    const lastSeen = seen?.batches.at(-1);
    if (last === undefined || seen === undefined || lastSeen === undefined) return undefined;
    if (lastSeen.lastOffset < last.lastOffset || seen.producerEpoch > producerEpoch) return undefined;
    if (lastSeen.lastOffset === last.lastOffset && lastSeen.lastSequence === last.lastSequence) return undefined;
    return `has sequence ${last.lastSequence} at offset ${last.lastOffset} for producer ${producerId}, but the log has sequence ${lastSeen.lastSequence} at offset ${lastSeen.lastOffset}`;
  }

  /** Compares the segment's index with the transactions that were aborted in the segment. */
  finishSegment(baseOffset: number): void {
    const expected = this.#aborted;
    this.#aborted = [];
    const path = join(this.#directory, fileName(baseOffset, SUFFIX.transactionIndex));
    const isThere = this.#fs.info(path) !== undefined;
    const index = isThere ? TransactionIndex.from(this.#fs.readFile(path), baseOffset) : new TransactionIndex();
    const problem = index === undefined ? 'the index entries are invalid' : this.#difference(index, expected);
    this.#previousMarkers.clear();
    if (problem !== undefined) this.#report({ path, problem, remedy: 'rebuild' });
  }

  #difference(index: TransactionIndex, expected: readonly CompletedTransaction[]): string | undefined {
    const entries = Array.from({ length: index.count }, (_, entry) => index.at(entry));
    const listed = firstOffsetsOf(entries);
    const missing = expected.find((each) => (listed.get(keyOf(each)) ?? Infinity) > each.firstOffset);
    if (missing !== undefined) return `does not list the transaction that was aborted at offset ${missing.lastOffset}`;
    const known = firstOffsetsOf(expected);
    // Retention or compaction may have removed the first batches of a transaction that starts before a gap.
    const wrong = entries.find((each) =>
      each.firstOffset >= this.#gaplessOffset
        ? known.get(keyOf(each)) !== each.firstOffset
        : each.firstOffset <= (this.#previousMarkers.get(each.lastOffset) ?? -1),
    );
    return wrong && `lists a transaction that was not aborted at offset ${wrong.lastOffset}`;
  }
}

const keyOf = ({ producerId, lastOffset }: AbortedEntry): string => `${producerId} ${lastOffset}`;

const firstOffsetsOf = (transactions: readonly AbortedEntry[]): Map<string, number> =>
  new Map(transactions.map((each) => [keyOf(each), each.firstOffset]));
