import { assert, within, type Clock } from '../../base/index.ts';
import { buildBatch, type RecordInput } from '../../wire/records/index.ts';
import { MAX_BATCH_BYTES } from '../metadata-batch.ts';
import { MetadataLogError } from '../metadata-log-error.ts';
import type { Change, HeadWriter } from './head-writer.ts';
import {
  appendPrefix,
  appendsBetween,
  NO_LEADER_ID,
  otherSnapshots,
  piecesOf,
  snapshotPrefix,
  type Head,
  type Piece,
} from './head.ts';
import type { LogCopy } from './log-copy.ts';

/** An idle leader appends a NoOpRecord at most this often, because each write takes space in etcd until its next compaction. */
export const MIN_IDLE_MS = 2_000;
/** Without those records, it writes the head this often, so that the standbys see that it works. */
const HEARTBEAT_MS = 2_500;
/** After this time without a write, the store counts as stalled. */
export const STALLED_MS = 2 * HEARTBEAT_MS;
/** Waiting batches are written together up to this size. */
const MAX_APPEND_BYTES = 512 * 1024;

interface SnapshotUpload {
  readonly snapshot: Head['snapshot'];
  readonly pieces: Piece[];
}

/** Writes the batches and snapshots of the leader to the store, and appends each batch to the copy when it is committed. */
export class LogWriter {
  readonly #writer: HeadWriter;
  readonly #copy: LogCopy;
  readonly #clock: Clock;
  readonly #waiting: { readonly bytes: Buffer; readonly endOffset: number }[] = [];
  /** The time of the last successful write, on the monotonic clock. */
  wroteAtMs: number;
  #head: Head;
  #endOffset: number;
  #upload: SnapshotUpload | undefined;
  #isResigning = false;
  #isClosed = false;
  #wake = (): void => {};

  /** @param head as `writer` has written it. The copy must be at its end. */
  constructor(writer: HeadWriter, head: Head, copy: LogCopy, clock: Clock) {
    assert(copy.endOffset === head.endOffset, 'a leader has the whole log');
    this.#writer = writer;
    this.#head = head;
    this.#endOffset = head.endOffset;
    this.#copy = copy;
    this.#clock = clock;
    this.wroteAtMs = clock.elapsed();
  }

  /** Including the batches that are not committed. */
  get endOffset(): number {
    return this.#endOffset;
  }

  /** Queues one batch. Throws MetadataLogError if it is too large. */
  append(records: readonly RecordInput[], { isControl = false } = {}): void {
    const bytes = buildBatch({
      baseOffset: this.#endOffset,
      partitionLeaderEpoch: this.#head.epoch,
      isControl,
      records,
    });
    if (bytes.length > MAX_BATCH_BYTES)
      throw new MetadataLogError(`a batch of ${bytes.length} bytes is too large to be read again`);
    this.#endOffset += records.length;
    this.#waiting.push({ bytes, endOffset: this.#endOffset });
    this.#wake();
  }

  /** Resolves to the reason why this node no longer leads. Rejects with FileError. */
  async run(): Promise<string> {
    for (;;) {
      this.#upload ??= await this.#newerSnapshot();
      if (this.#isResigning) return (await this.#write({ leaderId: NO_LEADER_ID })) ?? 'this node stops';
      const problem = this.#waiting.length > 0 ? await this.#writeBatches() : await this.#writeWithoutBatches();
      // One piece after each append, so that neither starves the other.
      const failure = problem ?? (this.#upload && (await this.#writeSnapshotPiece(this.#upload)));
      if (failure !== undefined) return failure;
    }
  }

  /** Ends `run` after the write in progress, and lets another candidate take over at once. */
  resign(): void {
    this.#isResigning = true;
    this.#wake();
  }

  /** Ends `run` without a further write. */
  close(): void {
    this.#isClosed = true;
    this.#wake();
  }

  async #writeWithoutBatches(): Promise<string | undefined> {
    if (this.#upload !== undefined) return undefined;
    const woken = new Promise<boolean>((done) => (this.#wake = () => done(true)));
    return !this.#isClosed && (await within(this.#clock, HEARTBEAT_MS, woken, false)) ? undefined : this.#write({});
  }

  async #writeBatches(): Promise<string | undefined> {
    let bytes = 0;
    const excess = this.#waiting.findIndex((batch) => (bytes += batch.bytes.length) > MAX_APPEND_BYTES);
    const batches = this.#waiting.splice(0, excess === -1 ? this.#waiting.length : Math.max(1, excess));
    const endOffset = batches.at(-1)?.endOffset ?? this.#head.endOffset;
    const content = Buffer.concat(batches.map((batch) => batch.bytes));
    const pieces = piecesOf(appendPrefix(endOffset), content);
    for (const piece of pieces) {
      const problem = await this.#write(piece === pieces.at(-1) ? { endOffset } : {}, { puts: [piece] });
      if (problem !== undefined) return problem;
    }
    this.#copy.append(content);
    return undefined;
  }

  /** The copy writes snapshots as the configs of the node say. */
  async #newerSnapshot(): Promise<SnapshotUpload | undefined> {
    const { metadata } = this.#copy;
    const id = metadata.latestSnapshot;
    if (id === undefined || id.endOffset <= this.#head.snapshot.endOffset) return undefined;
    const content = (await metadata.readSnapshot(id, 0, Infinity))?.bytes;
    assert(content !== undefined, 'the latest snapshot can be read');
    const name = `${id.endOffset}-${this.#head.epoch}`;
    return { snapshot: { ...id, name, bytes: content.length }, pieces: piecesOf(snapshotPrefix(name), content) };
  }

  #writeSnapshotPiece({ snapshot, pieces }: SnapshotUpload): Promise<string | undefined> {
    const puts = pieces.splice(0, 1);
    if (pieces.length > 0) return this.#write({}, { puts });
    this.#upload = undefined;
    // The log since the snapshot before stays, so that a standby that lags a little needs no snapshot.
    const startOffset = this.#head.snapshot.endOffset;
    const deletions = [appendsBetween(0, startOffset), ...otherSnapshots(snapshot.name)];
    return this.#write({ snapshot, startOffset }, { puts, deletions });
  }

  async #write(changes: Partial<Head>, keys: Omit<Change, 'head'> = {}): Promise<string | undefined> {
    const head = { ...this.#head, ...changes, writes: this.#head.writes + 1 };
    const problem = await this.#writer.write({ ...keys, head }, () => this.#isClosed);
    this.#head = head;
    if (problem === undefined) this.wroteAtMs = this.#clock.elapsed();
    return this.#isClosed ? 'another controller has taken over' : problem;
  }
}
