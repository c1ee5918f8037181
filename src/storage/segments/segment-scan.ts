import type { File } from '../../base/index.ts';
import { batchAt, FIELD, RecordBatch } from '../../wire/records/index.ts';

export type FileReader = Pick<File, 'read'>;

const CHUNK_BYTES = 256 * 1024;

/** The reason why the bytes at a position of a segment file cannot be a batch. */
export interface ScanProblem {
  readonly position: number;
  readonly message: string;
}

/**
 * Reads the batches of a segment file from a position on, in large chunks: for recovery, loading of coordinators and rebuilding
 * of indexes. Checks that each batch fits into the file; the caller checks the CRC.
 */
export class SegmentScan {
  readonly #file: () => FileReader;
  readonly #to: number;
  #chunk: Buffer = Buffer.alloc(0);
  /** Position of the chunk in the file. */
  #chunkAt: number;
  #next: number;
  /** Position of the last returned batch. */
  position: number;
  problem: ScanProblem | undefined;

  /**
   * @param file a function if the scan continues over several event loop turns, because the file may be closed and reopened in
   * between
   * @param to exclusive end; a batch that extends beyond it is reported as a problem
   */
  constructor(file: FileReader | (() => FileReader), from: number, to: number) {
    this.#file = typeof file === 'function' ? file : () => file;
    this.#to = to;
    this.#chunkAt = from;
    this.#next = from;
    this.position = from;
  }

  /** The next complete batch, in a buffer that is never reused. Undefined at the end or at a problem. */
  next(): RecordBatch | undefined {
    const at = this.#next;
    const left = this.#to - at;
    if (left === 0 || this.problem !== undefined) return undefined;
    const headerBytes = Math.min(RecordBatch.HEADER_BYTES, left);
    this.#fill(at, headerBytes);
    if (!this.#has(at, headerBytes)) return this.#stop('the file was truncated during the scan');
    const header = batchAt(this.#chunk, at - this.#chunkAt);
    if (header === undefined) return this.#stop(`${left} bytes are too few for a batch`);
    const problem = frameProblem(header, left);
    if (problem !== undefined) return this.#stop(problem);
    const size = header.sizeInBytes;
    this.#fill(at, size);
    if (!this.#has(at, size)) return this.#stop('the file was truncated during the scan');
    this.position = at;
    this.#next += size;
    return batchAt(this.#chunk, at - this.#chunkAt);
  }

  /** Position after the last returned batch. */
  get end(): number {
    return this.#next;
  }

  /** The number of bytes from `end` on that `next` reads from the file; 0 if the next batch is in memory. */
  get bytesToRead(): number {
    const at = this.#next;
    const hasHeader = this.#has(at, RecordBatch.HEADER_BYTES);
    const size = hasHeader
      ? RecordBatch.LOG_OVERHEAD + this.#chunk.readInt32BE(at - this.#chunkAt + FIELD.batchLength)
      : 0;
    return hasHeader && this.#has(at, size) ? 0 : Math.min(Math.max(CHUNK_BYTES, size), this.#to - at);
  }

  #has(at: number, bytes: number): boolean {
    return at + bytes <= this.#chunkAt + this.#chunk.length;
  }

  #fill(at: number, bytes: number): void {
    if (this.#has(at, bytes)) return;
    const chunk = Buffer.allocUnsafeSlow(Math.min(Math.max(CHUNK_BYTES, bytes), this.#to - at));
    this.#chunk = chunk.subarray(0, this.#file().read(chunk, at));
    this.#chunkAt = at;
  }

  #stop(message: string): undefined {
    this.problem = { position: this.#next, message };
    return undefined;
  }
}

/** Returns the reason why the header is not valid for a batch with at most `left` bytes; undefined if it is valid. */
export function frameProblem(header: RecordBatch, left: number): string | undefined {
  const { magic, sizeInBytes: size } = header;
  if (magic < 0 || magic > 2) return `magic ${magic} does not exist`;
  if (size < header.headerBytes) return `a batch of ${size} bytes is smaller than its header`;
  if (size > left) return `a batch of ${size} bytes, but only ${left} are left`;
  if (header.lastOffsetDelta < 0) return `last offset delta ${header.lastOffsetDelta}`;
  return undefined;
}

const HEADER_CHUNK_BYTES = 4096;
/** Shared by all scans, because a header scan starts and ends within one turn. */
const headerChunk = Buffer.allocUnsafeSlow(HEADER_CHUNK_BYTES);
let scans = 0;
let headerChunkOwner = 0;

/** Reads batch headers without records, in small chunks, for example from an index entry to the wanted batch. */
export class HeaderScan {
  readonly #id = ++scans;
  readonly #file: FileReader;
  readonly #to: number;
  #chunkAt = -1;
  #chunkEnd = -1;
  readonly #from: number;
  #next: number;
  position: number;
  problem: ScanProblem | undefined;

  constructor(file: FileReader, from: number, to: number) {
    this.#file = file;
    this.#to = to;
    this.#from = from;
    this.#next = from;
    this.position = from;
  }

  /** Returns to the start position. */
  restart(): void {
    this.#next = this.#from;
    this.problem = undefined;
    if (this.#chunkAt !== this.#from && headerChunkOwner === this.#id) headerChunkOwner = 0;
  }

  /** The header of the next batch, valid until the next call; undefined at the end or at a problem. */
  next(): RecordBatch | undefined {
    const at = this.#next;
    const left = this.#to - at;
    if (left === 0 || this.problem !== undefined) return undefined;
    const headerEnd = at + Math.min(RecordBatch.HEADER_BYTES, left);
    if (headerChunkOwner !== this.#id || headerEnd > this.#chunkEnd) {
      headerChunkOwner = this.#id;
      this.#chunkAt = at;
      this.#chunkEnd = at + this.#file.read(headerChunk.subarray(0, Math.min(HEADER_CHUNK_BYTES, left)), at);
    }
    let message: string | undefined = 'too few bytes for a batch';
    const header = headerEnd <= this.#chunkEnd ? batchAt(headerChunk, at - this.#chunkAt) : undefined;
    if (header !== undefined) {
      message = frameProblem(header, left);
      if (message === undefined) {
        this.position = at;
        this.#next = at + header.sizeInBytes;
        return header;
      }
    }
    this.problem = { position: at, message };
    return undefined;
  }

  /** Position after the last returned batch. */
  get end(): number {
    return this.#next;
  }
}
