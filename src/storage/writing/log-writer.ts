import { isLostWrite, Queue, type DiskSteps, type OrderedSteps } from '../../base/index.ts';
import type { LogConfig } from '../segments/log-config.ts';
import type { Segment } from '../segments/segment.ts';
import type { WriteScheduler } from '../segments/write-scheduler.ts';
import { LARGEST_WRITE_BYTES, type CopyParts } from '../segments/write-slots.ts';

/** If more bytes than this are queued, they are written before the end of the turn. */
const MAX_QUEUED_BYTES = 1024 * 1024;

/** Syncs the earlier segments of the log. */
interface Flusher {
  /** Syncs the rolled segments and the leader epochs: the active segment counts as synced only after them. */
  syncBeforeActive(): Promise<void>;
  /** Called when all records below `endOffset` were synced because of `flush.messages`. */
  synced(endOffset: number): void;
}

export interface LogWriterOptions {
  readonly active: Segment;
  readonly config: () => Pick<LogConfig, 'flushMessages'>;
  readonly logEndOffset: number;
  readonly scheduler: WriteScheduler;
  /** No batch is written while they hold writes. */
  readonly steps: OrderedSteps;
  /** The flusher of the same log. */
  readonly flusher: () => Flusher;
  readonly onWritten: (writtenEndOffset: number) => void;
  readonly onFailed: (error: unknown) => void;
}

/** Batches that are written together. */
interface Portion {
  readonly parts: Buffer[];
  bytes: number;
  records: number;
  endOffset: number;
}

/**
 * Writes appended batches to the file. All batches of one event loop turn are written together; while the disk is slow, the
 * thread pool writes them, and all batches that arrive during a write form the next one. Batches count as written when they are
 * in the file, and synced if `flush.messages` requires it. Listeners are called at the end of a turn, never during an append.
 */
export class LogWriter {
  readonly #options: LogWriterOptions;
  #active: Segment;
  /** The batches that are not written yet. A portion fits into one write of the thread pool, unless it is a single batch. */
  readonly #queue = new Queue<Portion>();
  #queuedBytes = 0;
  /** Whether a write by the thread pool is waiting for a slot. */
  #isWaitingForSlot = false;
  /**
   * Batches that the thread pool is writing. It writes copies, because the memory of batches is reused as soon as they count as
   * written.
   */
  #writing: Portion | undefined;
  /** End offset of the queued batches. */
  #endOffset: number;
  #unsyncedRecords = 0;
  #isScheduled = false;
  #isStopped = false;
  #isSyncing = false;
  /** Number of calls of `moveTo`: results of operations that started before the last call are ignored. */
  #moves = 0;
  /** End of the batches in the active segment's file, as offset and as position. */
  #fileEndOffset: number;
  #fileEnd: number;
  /** End of the batches that count as written, as offset and as position. */
  #writtenEndOffset: number;
  #writtenEnd: number;
  #notifiedEndOffset: number;
  /** The callers of `untilInFile`, in the order of their offsets. */
  #waiting: { readonly endOffset: number; readonly done: () => void }[] | undefined;

  constructor(options: LogWriterOptions) {
    this.#options = options;
    this.#active = options.active;
    this.#endOffset = this.#fileEndOffset = options.logEndOffset;
    this.#writtenEndOffset = this.#notifiedEndOffset = options.logEndOffset;
    this.#fileEnd = this.#writtenEnd = options.active.size;
  }

  get writtenEndOffset(): number {
    return this.#writtenEndOffset;
  }

  /** Position in the active segment up to which batches count as written. */
  get writtenEnd(): number {
    return this.#writtenEnd;
  }

  /** The end of the batches in the file, which may not count as written yet: as offset and as position in the active segment. */
  get fileEnd(): { readonly writtenEndOffset: number; readonly writtenEnd: number } {
    return { writtenEndOffset: this.#fileEndOffset, writtenEnd: this.#fileEnd };
  }

  /** Whether batches wait for the thread pool. */
  get isBehind(): boolean {
    return this.#writing !== undefined || (this.#queue.length > 0 && this.#isLater);
  }

  get #isLater(): boolean {
    return this.#options.scheduler.isLater(this.#queuedBytes);
  }

  /** Whether `writeAll` or a roll may wait for the disk: for earlier writes, or for the syncs that hold them. */
  get wouldBlock(): boolean {
    return this.#options.steps.released !== undefined || this.isBehind;
  }

  /** Resolves when all batches so far are in the file, or the writer has stopped; undefined if they are. */
  untilInFile(): Promise<void> | undefined {
    if (this.#isStopped || this.#fileEndOffset >= this.#endOffset) return this.#options.steps.released;
    return new Promise((done) => (this.#waiting ??= []).push({ endOffset: this.#endOffset, done }));
  }

  #reached(endOffset: number): void {
    while ((this.#waiting?.[0]?.endOffset ?? NaN) <= endOffset) this.#waiting?.shift()?.done();
  }

  add(bytes: Buffer, endOffset: number, records: number): void {
    const { last } = this.#queue;
    if (last === undefined || last.bytes + bytes.length > LARGEST_WRITE_BYTES)
      this.#queue.push({ parts: [bytes], bytes: bytes.length, records, endOffset });
    else {
      last.parts.push(bytes);
      last.bytes += bytes.length;
      last.records += records;
      last.endOffset = endOffset;
    }
    this.#queuedBytes += bytes.length;
    this.#endOffset = endOffset;
    this.#schedule();
    if (this.#queuedBytes > MAX_QUEUED_BYTES) this.write();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#options.scheduler.turns.add(this.#writeInTurn);
  }

  readonly #writeInTurn = (): void => {
    this.#isScheduled = false;
    this.#resume();
  };

  /** Writes queued batches: synchronously, or in the thread pool if the disk is slow. */
  write(): void {
    if (this.#queue.length === 0 || this.#isStopped) return;
    // The end of the steps or of the running write calls this again.
    if (this.#options.steps.released !== undefined || this.#writing !== undefined) return;
    if (!this.#isLater) this.writeNow();
    else if (!this.#isWaitingForSlot) void this.#writeLater();
  }

  #dequeue(): Portion | undefined {
    const portion = this.#queue.shift();
    this.#queuedBytes -= portion?.bytes ?? 0;
    return portion;
  }

  /**
   * Writes all queued batches synchronously, and also those that the thread pool is writing: writing them twice has no effect.
   */
  writeNow(): void {
    if (this.#queue.length > 0) this.#options.steps.release();
    let portion = this.#writing ?? this.#dequeue();
    this.#writing = undefined;
    if (portion === undefined) return;
    for (let next = this.#dequeue(); next !== undefined; next = this.#dequeue()) portion = joined(portion, next);
    try {
      const { parts, bytes } = portion;
      this.#options.scheduler.measure(bytes, () => this.#active.write(parts, bytes));
    } catch (error) {
      this.#fail(error);
      return;
    }
    this.#wrote(portion);
  }

  /** Like `writeNow`, for callers outside of the writer's own turns. Listeners are called at the end of the turn. */
  writeAll(): void {
    this.writeNow();
    if (!this.#isStopped && this.#notifiedEndOffset !== this.#writtenEndOffset) this.#schedule();
  }

  async #writeLater(): Promise<void> {
    this.#isWaitingForSlot = true;
    await this.#options.scheduler.inTurn((copy) => {
      this.#isWaitingForSlot = false;
      return this.#queue.length === 0 || this.#options.steps.released !== undefined ? undefined : this.#send(copy);
    });
    this.#resume();
  }

  #resume(): void {
    if (this.#isStopped) return;
    this.write();
    // Listeners are notified here because `write` is synchronous if the disk is fast again.
    this.#notifyWritten();
  }

  async #send(copy: CopyParts): Promise<void> {
    const portion = (this.#writing = this.#dequeue() as Portion);
    try {
      for (let done = 0; done < portion.bytes; done += LARGEST_WRITE_BYTES) {
        const bytes = Math.min(portion.bytes - done, LARGEST_WRITE_BYTES);
        await this.#active.writeLater(copy(bytesAt(portion, done, bytes), bytes), done);
        // `writeNow` may have written the same batches in the meantime.
        if (this.#writing !== portion) return;
      }
    } catch (error) {
      if (!this.#isStopped) this.#fail(error);
      return;
    }
    this.#writing = undefined;
    this.#active.wrote(portion.bytes);
    this.#wrote(portion);
    this.#notifyWritten();
  }

  #wrote({ bytes, records, endOffset }: Portion): void {
    try {
      // After a crash, only this index tells a repair that a damaged batch was an abort marker.
      this.#active.indexes.writeTransactions();
    } catch (error) {
      return this.#fail(error);
    }
    this.#fileEndOffset = endOffset;
    this.#fileEnd += bytes;
    this.#reached(endOffset);
    this.#unsyncedRecords += records;
    if (this.#isSyncing) return;
    if (this.#unsyncedRecords >= this.#options.config().flushMessages) void this.#syncLater();
    else this.#markAllWritten();
  }

  /** All batches in the file count as written. */
  #markAllWritten(): void {
    this.#writtenEndOffset = this.#fileEndOffset;
    this.#writtenEnd = this.#fileEnd;
  }

  async #syncLater(): Promise<void> {
    this.#isSyncing = true;
    const moves = this.#moves;
    const active = this.#active;
    const endOffset = this.#fileEndOffset;
    const end = this.#fileEnd;
    this.#unsyncedRecords = 0;
    // After a roll or truncation, `moveTo` asks for another sync, and the segment may be deleted.
    const isMoved = (): boolean => this.#isStopped || moves !== this.#moves;
    try {
      await this.#options.flusher().syncBeforeActive();
      if (!isMoved()) await active.syncLogLater();
      if (!isMoved()) {
        this.#options.flusher().synced(endOffset);
        if (endOffset > this.#writtenEndOffset) {
          this.#writtenEndOffset = endOffset;
          this.#writtenEnd = end;
        }
      }
    } catch (error) {
      if (!isMoved() || isLostWrite(error)) this.#fail(error);
    } finally {
      this.#isSyncing = false;
    }
    if (this.#isStopped) return;
    if (this.#writtenEndOffset < this.#fileEndOffset) {
      if (this.#unsyncedRecords >= this.#options.config().flushMessages) void this.#syncLater();
      else this.#markAllWritten();
    }
    this.#notifyWritten();
  }

  /** Must be called after all batches were written and synced by others. */
  synced(): void {
    this.#unsyncedRecords = 0;
    this.#markAllWritten();
    if (this.#notifiedEndOffset !== this.#writtenEndOffset) this.#schedule();
  }

  /** Whether batches in the file wait for the sync of `flush.messages`. */
  get isAwaitingSync(): boolean {
    return this.#writtenEndOffset < this.#fileEndOffset;
  }

  /**
   * Continues at the end of `active` after a roll or a truncation, which must start with `writeAll`.
   * @param startOffset the base offset of the first segment
   */
  moveTo(active: Segment, endOffset: number, startOffset: number): void {
    const written = this.isAwaitingSync
      ? Math.min(Math.max(this.#writtenEndOffset, startOffset), endOffset)
      : endOffset;
    this.#moves++;
    this.#active = active;
    this.#endOffset = this.#fileEndOffset = endOffset;
    this.#fileEnd = active.size;
    this.#writtenEndOffset = written;
    this.#writtenEnd = written === endOffset ? active.size : active.positionOf(written, active.size);
    if (written < endOffset) this.#unsyncedRecords = Infinity;
    if (this.#notifiedEndOffset > written) this.#notifiedEndOffset = written;
    if (this.#notifiedEndOffset < written) this.#schedule();
  }

  /** Keeps new batches in memory until the steps have ended. */
  hold(steps: DiskSteps): void {
    void this.#options.steps.hold(steps).then(() => this.#resume());
  }

  #notifyWritten(): void {
    if (this.#notifiedEndOffset >= this.#writtenEndOffset) return;
    this.#notifiedEndOffset = this.#writtenEndOffset;
    this.#options.onWritten(this.#writtenEndOffset);
  }

  /** Notifies listeners of written batches, and stops. */
  close(): void {
    this.#notifyWritten();
    this.stop();
  }

  /** Discards queued batches. */
  stop(): void {
    this.#isStopped = true;
    this.#writing = undefined;
    this.#queue.clear();
    this.#queuedBytes = 0;
    this.#reached(Infinity);
  }

  #fail(error: unknown): void {
    this.stop();
    this.#options.onFailed(error);
  }
}

function joined(first: Portion, second: Portion): Portion {
  return {
    parts: first.parts.concat(second.parts),
    bytes: first.bytes + second.bytes,
    records: first.records + second.records,
    endOffset: second.endOffset,
  };
}

/** The buffers of one write. A portion that needs several writes consists of a single batch. */
function bytesAt({ parts, bytes }: Portion, from: number, count: number): readonly Buffer[] {
  return bytes === count ? parts : parts.map((part) => part.subarray(from, from + count));
}
