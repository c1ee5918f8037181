import {
  isFileError,
  readFileIfThere,
  runSteps,
  runStepsLater,
  syncingFile,
  type DiskSteps,
  type File,
} from '../../base/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import { CorruptSegmentError } from './corrupt-segment-error.ts';
import { SUFFIX } from './file-names.ts';
import { OffsetIndex } from './offset-index.ts';
import type { SegmentContext } from './segment-context.ts';
import { TimeIndex } from './time-index.ts';
import { matchesLog } from './transaction-check.ts';
import { TransactionIndex } from './transaction-index.ts';

const INDEX_SUFFIXES = [
  SUFFIX.offsetIndex,
  SUFFIX.timeIndex,
  SUFFIX.transactionIndex,
  SUFFIX.transactionChecksum,
] as const;

const NO_BYTES = Buffer.alloc(0);

/** The segment that the indexes belong to. */
interface IndexedSegment {
  readonly baseOffset: number;
  /** Size of all batches in bytes. */
  readonly size: number;
  hasTransactionFile: boolean;
  readonly wasFoundWithoutTransactions: boolean;
  /** The current path of the file with this suffix. */
  path(suffix: string): string;
  /** The header of the first written batch whose last offset is at least `offset`. */
  headerAt(offset: number): RecordBatch | undefined;
  /** Whether a closed segment has a later timestamp from its last indexed batch on. */
  endsAfter(timestampMs: number): boolean;
  /** Calls `reset` with indexes that are made from the log. */
  rebuildIndexes(path: string, reason: string): void;
  /** Called after an index was loaded. */
  touch(): void;
}

interface IndexSizes {
  readonly offsetIndexBytes: number;
  readonly timeIndexBytes: number;
}

type FilesContext = Pick<SegmentContext, 'fs' | 'logger' | 'entries'>;

/** The index files of a segment. Each is loaded on first use and can be released. */
export class SegmentIndexes {
  readonly #segment: IndexedSegment;
  readonly #context: FilesContext;
  #offsets: OffsetIndex | undefined;
  #times: TimeIndex | undefined;
  #transactions: TransactionIndex | undefined;
  #hasTransactionFile: boolean | undefined;
  /** Whether everything that this process wrote to the files is synced. */
  #isSynced = true;
  /** Whether the files may contain entries of batches that were truncated since the last sync. */
  #wasTruncated = false;
  #isChecksumDue = false;
  /** Compaction needs the sizes for all segments at once, which may be more than stay loaded. */
  #releasedSizes: IndexSizes | undefined;

  constructor(segment: IndexedSegment, context: FilesContext) {
    this.#segment = segment;
    this.#context = context;
  }

  /** Memory used by the loaded indexes. */
  get sizeInBytes(): number {
    return (this.#offsets?.sizeInBytes ?? 0) + (this.#times?.sizeInBytes ?? 0) + (this.#transactions?.sizeInBytes ?? 0);
  }

  /** Whether the next entry could exceed `segment.index.bytes` in one of the indexes. */
  isFull(segmentIndexBytes: number): boolean {
    return (
      this.offsets().count >= Math.floor(segmentIndexBytes / 8) ||
      this.times().count >= Math.floor(segmentIndexBytes / 12) - 1
    );
  }

  fileSizes(): IndexSizes {
    if (this.#releasedSizes !== undefined && (this.#offsets && this.#times) === undefined) return this.#releasedSizes;
    return { offsetIndexBytes: this.offsets().count * 8, timeIndexBytes: this.times().count * 12 };
  }

  offsets(): OffsetIndex {
    if (this.#offsets === undefined) {
      const segment = this.#segment;
      const bytes = this.#read(SUFFIX.offsetIndex);
      this.#offsets = bytes && OffsetIndex.from(segment.baseOffset, bytes, segment.size);
      if (this.#offsets === undefined) segment.rebuildIndexes(segment.path(SUFFIX.offsetIndex), problemOf(bytes));
      segment.touch();
    }
    return this.#offsets as OffsetIndex;
  }

  /** The offset index if it is loaded. */
  get loadedOffsets(): OffsetIndex | undefined {
    return this.#offsets;
  }

  times(): TimeIndex {
    if (this.#times === undefined) {
      const segment = this.#segment;
      const bytes = this.#read(SUFFIX.timeIndex);
      const times = (this.#times = bytes && TimeIndex.from(segment.baseOffset, bytes));
      if (times === undefined) segment.rebuildIndexes(segment.path(SUFFIX.timeIndex), problemOf(bytes));
      else this.#checkLastEntry(times);
      segment.touch();
    }
    return this.#times as TimeIndex;
  }

  /** The last entry has the maximum timestamp of the whole segment. */
  #checkLastEntry(times: TimeIndex): void {
    const segment = this.#segment;
    try {
      if (times.count > 0 && !times.matchesLog(times.count - 1, segment))
        segment.rebuildIndexes(segment.path(SUFFIX.timeIndex), `entry ${times.count - 1} does not match the log`);
      else if (segment.endsAfter(times.largest().timestampMs))
        segment.rebuildIndexes(segment.path(SUFFIX.timeIndex), 'its last entries are missing');
    } catch (error) {
      if (isFileError(error)) this.#times = undefined;
      throw error;
    }
  }

  /** The aborted transactions whose markers are in this segment. @throws CorruptSegmentError if the index file is invalid */
  transactions(): TransactionIndex {
    if (this.#transactions === undefined) {
      const segment = this.#segment;
      const bytes = this.#read(SUFFIX.transactionIndex) ?? NO_BYTES;
      const index = TransactionIndex.from(bytes, segment.baseOffset);
      const checksum = this.#read(SUFFIX.transactionChecksum);
      if (index === undefined || !this.#isAsWritten(index, checksum)) {
        this.#context.logger.warn('an index of aborted transactions is damaged, or its checksum is outdated', {
          path: segment.path(SUFFIX.transactionIndex),
          position: 0,
          checksum: checksum === undefined ? 'none' : segment.path(SUFFIX.transactionChecksum),
        });
        throw new CorruptSegmentError(
          segment.path(SUFFIX.transactionIndex),
          0,
          'invalid index of aborted transactions',
        );
      }
      this.#transactions = index;
      segment.touch();
    }
    return this.#transactions;
  }

  #isAsWritten(index: TransactionIndex, checksum: Buffer | undefined): boolean {
    if (checksum?.equals(index.checksum()) === true) return true;
    const isOfKafka = checksum === undefined || (this.#isChecksumOutdated() && index.startsWithChecksum(checksum));
    return isOfKafka && matchesLog(index, (offset) => this.#segment.headerAt(offset));
  }

  /** Whether Apache Kafka may have written the index of aborted transactions after the checksum, which it does not update. */
  #isChecksumOutdated(): boolean {
    const modifiedMs = (suffix: string): number =>
      this.#context.fs.info(this.#segment.path(suffix))?.modifiedMs ?? -Infinity;
    return modifiedMs(SUFFIX.transactionIndex) > modifiedMs(SUFFIX.transactionChecksum);
  }

  /** Whether the segment may contain markers of aborted transactions. The existence of the index file is checked only once. */
  get mayHaveTransactions(): boolean {
    if (this.#transactions !== undefined) return this.#transactions.count > 0;
    return (this.#hasTransactionFile ??= this.#hasTransactionFiles());
  }

  /** A checksum alone shows that the index is lost. */
  #hasTransactionFiles(): boolean {
    if (this.#segment.wasFoundWithoutTransactions) return false;
    return this.#exists(SUFFIX.transactionIndex) || this.#exists(SUFFIX.transactionChecksum);
  }

  /** Replaces the offset and time index with empty ones. */
  reset(): void {
    this.#offsets = new OffsetIndex(this.#segment.baseOffset);
    this.#times = new TimeIndex(this.#segment.baseOffset);
  }

  /** For a segment that is known to have no index of aborted transactions. */
  startWithoutTransactions(): void {
    this.#hasTransactionFile = false;
    this.#transactions = TransactionIndex.from(NO_BYTES, this.#segment.baseOffset);
  }

  startIfNotLoaded(): void {
    this.#offsets ??= new OffsetIndex(this.#segment.baseOffset);
    this.#times ??= new TimeIndex(this.#segment.baseOffset);
  }

  /** Replaces an unreadable index of aborted transactions by an empty one, for the caller to rebuild. */
  restartTransactions(): TransactionIndex {
    this.#transactions = new TransactionIndex();
    return this.#transactions;
  }

  truncateTo(offset: number): void {
    this.#wasTruncated = true;
    this.offsets().truncateTo(offset);
    this.times().truncateTo(offset);
    this.transactions().truncateTo(offset);
  }

  /**
   * Whether the indexes of the active segment are reliable after a power failure: the files are synced, or the offset index has
   * no entries, so that the whole segment is scanned.
   */
  get isDurable(): boolean {
    const isWritten = [this.#offsets, this.#times, this.#transactions].every((index) => index?.isWritten !== false);
    if (this.#isSynced && isWritten && !this.#isChecksumDue) return true;
    return this.#offsets?.count === 0 && !this.#wasTruncated && !this.usesTransactionFile;
  }

  /** Whether the segment has or needs a `.txnindex`. An emptied one counts: a power failure could restore its entries. */
  get usesTransactionFile(): boolean {
    return this.mayHaveTransactions || (this.#hasTransactionFile ??= this.#hasTransactionFiles());
  }

  /** Writes new entries to the index files. */
  write(): void {
    if (this.#offsets?.isWritten === false) this.#write(SUFFIX.offsetIndex, this.#offsets);
    if (this.#times?.isWritten === false) this.#write(SUFFIX.timeIndex, this.#times);
    this.writeTransactions();
    const transactions = this.#transactions;
    if (!this.#isChecksumDue || transactions === undefined) return;
    if (!this.#exists(SUFFIX.transactionChecksum)) this.#context.entries.changed();
    this.#write(SUFFIX.transactionChecksum, { writeTo: (file) => file.write([transactions.checksum()], 0) });
    this.#isChecksumDue = false;
  }

  /** Writes new aborted transactions. Leaves their checksum to `write`, because it covers all entries. */
  writeTransactions(): void {
    const transactions = this.#transactions;
    if (transactions?.isWritten !== false || !this.usesTransactionFile) return;
    // The directory entry must be synced, because a missing index of aborted transactions may not be detected. The other
    // indexes are rebuilt.
    if (!this.#exists(SUFFIX.transactionIndex)) this.#context.entries.changed();
    this.#write(SUFFIX.transactionIndex, transactions);
    this.#segment.hasTransactionFile = this.#hasTransactionFile = this.#isChecksumDue = true;
  }

  sync(): void {
    runSteps(this.#syncing());
  }

  syncLater(): Promise<void> {
    return runStepsLater(this.#syncing());
  }

  *#syncing(): DiskSteps {
    this.#isSynced = true;
    this.#wasTruncated = false;
    // The look-up of a missing file can wait for the disk.
    for (const suffix of this.#hasTransactionFile === false ? [SUFFIX.offsetIndex, SUFFIX.timeIndex] : INDEX_SUFFIXES)
      if (this.#exists(suffix)) yield* syncingFile(this.#context.fs, this.#segment.path(suffix));
  }

  release(): void {
    if (this.#offsets !== undefined && this.#times !== undefined) this.#releasedSizes = this.fileSizes();
    this.#offsets = this.#times = this.#transactions = undefined;
  }

  #exists(suffix: string): boolean {
    return this.#context.fs.info(this.#segment.path(suffix)) !== undefined;
  }

  #read(suffix: string): Buffer | undefined {
    return readFileIfThere(this.#context.fs, this.#segment.path(suffix));
  }

  #write(suffix: string, index: { writeTo(file: File): void }): void {
    this.#isSynced = false;
    const file = this.#context.fs.open(this.#segment.path(suffix), { create: true });
    try {
      index.writeTo(file);
    } finally {
      file.close();
    }
  }
}

/** The reason why the content of an index file cannot be used. */
function problemOf(bytes: Buffer | undefined): string {
  return bytes === undefined ? 'missing' : 'entries are not in ascending order';
}
