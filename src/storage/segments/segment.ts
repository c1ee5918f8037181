import { FileError, isFileError, runSteps, type DiskSteps, type File } from '../../base/index.ts';
import { RecordBatch } from '../../wire/records/index.ts';
import { BatchPositions } from './batch-positions.ts';
import { CorruptSegmentError } from './corrupt-segment-error.ts';
import { SUFFIX } from './file-names.ts';
import { hasLostEnd } from './lost-end.ts';
import { loadOfPieces } from './page-cache.ts';
import { VerifiedRanges } from './verified-ranges.ts';
import { IndexEntries } from './index-entries.ts';
import type { Releasable } from './open-segments.ts';
import type { SegmentContext } from './segment-context.ts';
import { SegmentFile } from './segment-file.ts';
import { SegmentIndexes } from './segment-indexes.ts';
import { SegmentNames } from './segment-names.ts';
import { HeaderScan, SegmentScan } from './segment-scan.ts';
import type { LargestTimestamp } from './time-index.ts';

/** Limits the check of a time index if `index.interval.bytes` is large. */
const MAX_END_HEADERS = 512;

/**
 * One segment of a log: its log file and indexes. Only the last, active segment grows and keeps its files open. The others open
 * files on demand, and `OpenSegments` closes them again.
 */
export class Segment implements Releasable {
  readonly baseOffset: number;
  readonly #context: SegmentContext;
  #isActive = false;
  /** Whether the log file still has to be created. */
  #mustCreateFile = false;
  /** Whether the segment was created empty, so that there are no index files to load. */
  #wasCreatedEmpty = false;
  /** Until `createFile`, a file of this name may be that of a deleted segment. */
  #isNameTaken = false;
  #isDropped = false;
  #logIfUsed: SegmentFile | undefined;
  #indexesIfUsed: SegmentIndexes | undefined;
  readonly #names: SegmentNames;
  /** Size of all batches in bytes, including those not yet written to the file. */
  #size: number | undefined;
  /** Size of the batches in the file; zeros may follow them in a file that another release or broker wrote. */
  #fileSize = 0;
  readonly #indexEntries: IndexEntries;
  /** Cached for inactive segments only. */
  #largestTimestamp: LargestTimestamp | undefined;
  #firstTimestampMs: number | undefined;
  readonly createdMs: number;
  /** Random time by which this segment is rolled earlier than `segment.ms`, chosen once per segment. */
  readonly rollJitterMs: number;
  /** Finds batches by offset or position. */
  readonly batches: BatchPositions;
  /** Byte ranges whose CRCs were verified, so that they can be served to consumers. */
  readonly verified: VerifiedRanges;
  /** Set when its `.txnindex` is written, or found while the log is opened. */
  hasTransactionFile = false;
  /** Set if the opening of the log shows that neither that file nor its checksum exists, which saves their look-ups. */
  wasFoundWithoutTransactions = false;

  /** @param ending is appended to the names of its files, see `rename` */
  constructor(context: SegmentContext, baseOffset: number, rollJitterMs = 0, ending = '') {
    this.#context = context;
    this.baseOffset = baseOffset;
    this.rollJitterMs = rollJitterMs;
    this.createdMs = context.clock.now();
    this.#names = new SegmentNames(context, baseOffset, ending);
    this.batches = new BatchPositions(this);
    this.#indexEntries = new IndexEntries(this, context.indexIntervalBytes);
    this.verified = new VerifiedRanges(baseOffset, Infinity);
  }

  /**
   * Creates a new active segment and its file.
   * @param ending as in the constructor
   */
  static create(context: SegmentContext, baseOffset: number, rollJitterMs: number, ending = ''): Segment {
    const segment = Segment.withoutFile(context, baseOffset, rollJitterMs, ending);
    segment.createFile();
    return segment;
  }

  /** Like `create`, without any access to the disk before `createFile`. */
  static withoutFile(context: SegmentContext, baseOffset: number, rollJitterMs: number, ending = ''): Segment {
    const segment = new Segment(context, baseOffset, rollJitterMs, ending);
    segment.#mustCreateFile = segment.#isNameTaken = true;
    segment.#size = 0;
    segment.#wasCreatedEmpty = true;
    segment.verified.trustFrom(0);
    segment.#isActive = true;
    return segment;
  }

  /** A new log that starts at offset 0 gets its file with the first record. @throws FileError */
  createFile(): void {
    this.#isNameTaken = false;
    if (this.#context.entries.folderExists || this.baseOffset > 0) this.#log.open().truncate(0);
  }

  /** Created on first use, like the indexes below: most of a broker's thousands of segments are never read. */
  get #log(): SegmentFile {
    return (this.#logIfUsed ??= new SegmentFile(() => this.#openFile(), this.#context.pageCache));
  }

  #openFile(): File {
    const { fs, entries } = this.#context;
    if (this.#isNameTaken) throw new FileError('ENOENT', 'open', this.path(SUFFIX.log));
    const create = this.#mustCreateFile;
    if (create) entries.make();
    this.#mustCreateFile = false;
    try {
      return fs.open(this.path(SUFFIX.log), { create });
    } catch (error) {
      if (isFileError(error) && error.code === 'ENOENT' && !this.#isDropped) this.#context.onMissingFile?.(error);
      throw error;
    }
  }

  get indexes(): SegmentIndexes {
    if (this.#indexesIfUsed === undefined) {
      this.#indexesIfUsed = new SegmentIndexes(this, this.#context);
      if (this.#wasCreatedEmpty) {
        // Files with these names would be those of a deleted segment.
        this.#indexesIfUsed.reset();
        this.#indexesIfUsed.startWithoutTransactions();
      }
    }
    return this.#indexesIfUsed;
  }

  path(suffix: string): string {
    return this.#names.path(suffix);
  }

  get size(): number {
    this.#size ??= this.#fileSize = this.#context.fs.info(this.path(SUFFIX.log))?.size ?? 0;
    return this.#size;
  }

  /** Opens the segment for appending; zeros at its end are overwritten. Returns the offset after its last batch. */
  activate(size = this.#log.open().size()): number {
    this.#isActive = true;
    this.#context.openSegments.forget(this);
    this.#largestTimestamp = undefined;
    this.#size = this.#fileSize = size;
    if (this.#size === 0) {
      this.verified.trustFrom(0);
      this.indexes.startIfNotLoaded();
      return this.baseOffset;
    }
    // Loading one index may rebuild both.
    this.indexes.offsets();
    this.indexes.times();
    const scan = this.batches.scanFrom(this.indexes.offsets().count, this.#size);
    const nextOffset = this.#indexEntries.resume(scan);
    if (scan.problem !== undefined && !this.#log.endsInZeros(scan.end))
      throw this.corrupt(scan.end, scan.problem.message);
    this.#size = this.#fileSize = scan.end;
    this.verified.trustFrom(this.#size);
    this.batches.recent.clear(nextOffset - 1);
    // Caches the timestamp for the roll check of appends, which cannot wait for the disk.
    this.firstTimestampMs();
    return nextOffset;
  }

  /** Ends appending to this segment: completes and writes its indexes. Returns whether they need a sync. */
  deactivate(): boolean {
    this.#logIfUsed?.trim(this.#fileSize);
    this.#indexEntries.complete();
    const { isDurable } = this.indexes;
    this.writeIndexes();
    this.#isActive = false;
    this.#context.openSegments.used(this);
    return !isDurable;
  }

  // Growing

  /** Adds a batch to size and indexes; `write` writes its bytes later. */
  append(lastOffset: number, maxTimestampMs: number, sizeInBytes: number): void {
    const position = this.size;
    this.#firstTimestampMs ??= maxTimestampMs;
    this.#indexEntries.add(lastOffset, maxTimestampMs, position, sizeInBytes);
    this.batches.recent.append(lastOffset, position);
    this.#size = position + sizeInBytes;
  }

  /** Writes the bytes of batches that `append` has added to the end of the file. */
  write(buffers: readonly Buffer[], bytes: number): void {
    this.#log.write(buffers, this.#fileSize, bytes);
    this.wrote(bytes);
  }

  /** Starts to write bytes of added batches, `behind` bytes after the written ones. Call `wrote` when all are complete. */
  writeLater(bytes: Buffer, behind: number): Promise<void> {
    return this.#log.writeLater(bytes, this.#fileSize + behind);
  }

  /** Advances the end of the written batches by `bytes`. */
  wrote(bytes: number): void {
    this.#fileSize += bytes;
  }

  /** Position in the file after the last written batch. */
  get end(): number {
    // Before the size of the file is read, there are no queued batches.
    return this.#size === undefined ? this.size : this.#fileSize;
  }

  // Files

  file(): File {
    if (this.#isNameTaken) this.#context.steps.release();
    this.touch();
    return this.#log.open();
  }

  /** Must be called when a file was opened or an index loaded, so that `OpenSegments` can release them. */
  touch(): void {
    if (!this.#isActive) this.#context.openSegments.used(this);
  }

  get indexBytes(): number {
    return this.#indexesIfUsed?.sizeInBytes ?? 0;
  }

  release(): void {
    if (!this.#isActive) this.#indexesIfUsed?.release();
    this.closeFile();
  }

  closeFile(): void {
    if (this.#isActive) return;
    this.batches.recent.clear(Infinity);
    this.#logIfUsed?.close();
  }

  /** Closes the file; the next use opens it again. */
  close(): void {
    this.#context.openSegments.forget(this);
    this.#isActive = false;
    this.release();
  }

  read(target: Buffer, position: number): number {
    this.touch();
    return this.#log.read(target, position);
  }

  readLater(target: Buffer, position: number): Promise<number> {
    if (this.#isNameTaken) return Promise.resolve(0);
    this.touch();
    return this.#log.readLater(target, position);
  }

  /** Whether these bytes are probably in the page cache, so that a read does not wait for the disk. */
  isWarm(position: number, bytes: number): boolean {
    const inFile = Math.min(bytes, this.end - position);
    return inFile <= 0 || this.#logIfUsed?.isWarm(position, inFile) === true;
  }

  /** Loads bytes into the page cache; undefined if they probably are there. Never rejects, because the read that follows reports a failure. */
  load(position: number, bytes: number): Promise<void> | undefined {
    if (this.isWarm(position, bytes)) return undefined;
    const done = (): void => undefined;
    return this.readLater(...loadOfPieces(position, Math.min(bytes, this.end - position))).then(done, done);
  }

  sync(): void {
    this.syncLog();
    if (!this.#isActive) this.indexes.sync();
  }

  async syncLater(): Promise<void> {
    await this.syncLogLater();
    if (!this.#isActive) await this.indexes.syncLater();
  }

  /** Syncs the log file and its directory entry, but not the indexes, which can be rebuilt. */
  async syncLogLater(): Promise<void> {
    this.touch();
    await this.#log.syncLater();
    await this.#context.entries.syncLater();
  }

  syncLog(): void {
    this.file().sync();
    this.#context.entries.sync();
  }

  /** Writes new index entries to the index files. */
  writeIndexes(): void {
    if (!this.#mustCreateFile) this.indexes.write();
  }

  /** Removes all batches from the one that contains `offset` on. Returns the steps that remove them from the files. */
  truncateTo(offset: number): DiskSteps {
    const position = this.positionOf(offset, this.size);
    // Indexes are checked against the log when they are loaded: after the truncation they would not match.
    this.indexes.offsets();
    this.indexes.times();
    this.indexes.transactions();
    // The offset may be within a batch, and so may an entry of the time index.
    const firstRemoved = new HeaderScan(this.file(), position, this.#fileSize).next()?.baseOffset ?? offset;
    this.#size = this.#fileSize = position;
    this.#indexEntries.truncateTo(Math.min(firstRemoved, offset));
    if (position === 0) this.#firstTimestampMs = undefined;
    this.batches.recent.clear(this.activate(position) - 1);
    return this.#truncatingFiles(position);
  }

  *#truncatingFiles(position: number): DiskSteps {
    yield* this.#log.truncating(position, this.#context.fs, this.path(SUFFIX.log));
    this.writeIndexes();
  }

  #truncateFile(position: number): void {
    runSteps(this.#log.truncating(position, this.#context.fs, this.path(SUFFIX.log)));
    this.#size = this.#fileSize = position;
  }

  /** Renames the files so that their names end in `ending`: `.deleted`, `.swap` or an empty string. @throws FileError */
  rename(ending: string): void {
    this.#names.rename(ending);
  }

  renameLog(ending: string): void {
    this.#names.renameLog(ending);
  }

  /** Must be called when the segment is removed from its log. Its files are renamed later. */
  markDeleted(): void {
    this.#isDropped = true;
    this.#isActive = false;
    this.#context.openSegments.used(this);
  }

  /** Whether the segment was removed from its log. */
  get isMarkedDeleted(): boolean {
    return this.#isDropped;
  }

  /** Whether the segment's files were deleted. */
  get isRemoved(): boolean {
    return this.#names.isRemoved;
  }

  removeFiles(): void {
    this.close();
    for (const path of this.#names.startRemoval()) this.#context.fs.remove(path);
  }

  /** Like `removeFiles`, without blocking the event loop: file systems need time to free a gigabyte. */
  async removeFilesLater(): Promise<void> {
    const closed = this.#logIfUsed?.closeLater();
    this.close();
    await Promise.all([closed, ...this.#names.startRemoval().map((path) => this.#context.fs.removeLater(path))]);
  }

  // Indexes and recovery

  /** Replaces the offset and time index by new ones, made from the log file. @throws CorruptSegmentError */
  rebuildIndexes(path: string, reason: string): void {
    this.#context.logger.warn('rebuilding the indexes of a segment from its log file', { path, reason });
    const nextOffset = this.#indexEntries.rebuild();
    this.#largestTimestamp = undefined;
    if (!this.#isActive) {
      this.#indexEntries.complete();
      const maxTimestampMs = this.#indexEntries.largestTimestamp.timestampMs;
      const content = { baseOffset: this.baseOffset, size: this.size, nextOffset, maxTimestampMs };
      // The former index files stay, because they show `ottla log repair` what is lost.
      if (hasLostEnd(this.#context.fs, (suffix) => this.path(suffix), content)) {
        const error = this.corrupt(this.size, 'the segment is shorter than its indexes');
        return this.#context.logger.error('a segment is damaged', {
          path: error.path,
          position: error.position,
          error,
        });
      }
    }
    this.writeIndexes();
  }

  /**
   * Recovers the segment after an unclean shutdown. `accept` gets every valid batch, and returns a reason if it must be removed.
   * The file is truncated before the first invalid or rejected batch, or before trailing zeros, and the indexes are rebuilt.
   * Returns the position and reason of a truncation that removed batches.
   * @param beforeRemoval called before such a truncation; it can throw to prevent it
   */
  recover(
    accept: (batch: RecordBatch) => string | undefined,
    beforeRemoval: () => void,
  ): { truncatedAt: number | undefined; reason: string } {
    this.#largestTimestamp = undefined;
    this.#indexEntries.restart();
    this.indexes.restartTransactions();
    // Discards writes that may still be in progress from before the log failed: they must not follow the batches read here.
    this.#truncateFile(this.file().size());
    this.verified.trustFrom(0);
    const scan = new SegmentScan(this.file(), 0, this.#fileSize);
    let end = 0;
    let reason: string | undefined;
    for (let batch = scan.next(); batch !== undefined; batch = scan.next()) {
      reason = batch.isValid() ? accept(batch) : `the crc of the batch at offset ${batch.baseOffset} does not match`;
      if (reason !== undefined) break;
      this.#indexEntries.add(batch.lastOffset, batch.maxTimestamp, scan.position, batch.sizeInBytes);
      end = scan.end;
    }
    reason ??= scan.problem?.message;
    // Fewer zero bytes than a batch header may be the start of a batch.
    if (this.#fileSize - end >= RecordBatch.HEADER_BYTES && this.#log.endsInZeros(end)) reason = undefined;
    if (reason !== undefined) beforeRemoval();
    this.#truncateFile(end);
    return { truncatedAt: reason === undefined ? undefined : end, reason: reason ?? '' };
  }

  /** Notes invalid content at a position of the log file, and returns an error for it. */
  corrupt(position: number, message: string): CorruptSegmentError {
    this.verified.noteDamage(position);
    return new CorruptSegmentError(this.path(SUFFIX.log), position, message);
  }

  // Reading

  /** Position of the first batch whose last offset is at least `offset`; `end`, a batch boundary, if there is none. */
  positionOf(offset: number, end: number): number {
    return this.batches.positionOf(offset, end);
  }

  /** The lowest offset possible for a batch at `position`: the one after the previous batch. */
  lowestOffsetAt(position: number): number {
    return this.batches.lowestOffsetAt(position, this.#isActive && position === this.size);
  }

  /** The header of the first written batch whose last offset is at least `offset`. */
  headerAt(offset: number): RecordBatch | undefined {
    return new HeaderScan(this.file(), this.positionOf(offset, this.end), this.end).next();
  }

  scan(from: number, end: number): SegmentScan {
    return new SegmentScan(() => this.file(), from, end);
  }

  // Times

  /** The maximum timestamp of the first batch; undefined if the segment is empty. */
  firstTimestampMs(): number | undefined {
    if (this.#firstTimestampMs === undefined && this.size > 0) {
      this.#firstTimestampMs = new HeaderScan(this.file(), 0, this.#fileSize).next()?.maxTimestamp;
    }
    return this.#firstTimestampMs;
  }

  endsAfter(timestampMs: number): boolean {
    if (this.#isActive || this.size === 0) return false;
    const scan = this.batches.scanFrom(this.indexes.offsets().count, this.size);
    for (let left = MAX_END_HEADERS; left > 0; left--) {
      const header = scan.next();
      if (header === undefined) break;
      // An index entry with the timestamp 0 can look like padding. A damaged timestamp must not enter the index.
      if (header.maxTimestamp > Math.max(timestampMs, 0))
        return this.scan(scan.position, scan.end).next()?.isValid() === true;
    }
    return false;
  }

  /** The maximum timestamp of the segment and its offset. @throws CorruptSegmentError if it is unknown */
  largestTimestamp(): LargestTimestamp {
    if (this.#isActive) return this.#indexEntries.largestTimestamp;
    if (this.#indexEntries.damage !== undefined) throw this.#indexEntries.damage;
    return (this.#largestTimestamp ??= this.indexes.times().largest());
  }

  /** A missing log file looks empty and very old. This reports it, as a read would. @throws FileError */
  requireFile(): void {
    if (this.#isActive || this.#mustCreateFile) return;
    if (this.#context.fs.info(this.path(SUFFIX.log)) === undefined) this.#openFile().close();
  }

  /** Modification time of the log file. The cleaner gives a merged segment the time of the newest original. */
  get modifiedMs(): number {
    return this.#context.fs.info(this.path(SUFFIX.log))?.modifiedMs ?? 0;
  }

  set modifiedMs(modifiedMs: number) {
    this.#context.fs.setModified(this.path(SUFFIX.log), modifiedMs);
  }
}
