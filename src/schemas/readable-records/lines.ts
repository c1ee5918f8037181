/** Splits a stream into lines, in the encodings and with the line ends that editors and shells write. */
import { encodingOf, NOT_TEXT, withoutByteOrderMark } from '../../base/index.ts';

export const LF = 0x0a;
const CR = 0x0d;
const SPACE = 0x20;
const MARK_START = 0xef;

/** Limit of one line, JSON value or whole file. */
const MAX_ITEM_MIB = 32;

/** The input cannot be read from the current line on. */
export class InputError extends Error {
  override readonly name = 'InputError';
}

export const ENCODINGS = ['utf-8', 'utf-16le', 'utf-16be', 'windows-1252', 'latin1', 'binary'] as const;
export type Encoding = (typeof ENCODINGS)[number];

/** The parts of an item that spans several chunks. */
export class Parts {
  readonly #maxMib: number;
  #parts: Buffer[] = [];
  #bytes = 0;

  constructor(maxMib = MAX_ITEM_MIB) {
    this.#maxMib = maxMib;
  }

  get isEmpty(): boolean {
    return this.#bytes === 0;
  }

  /** Throws InputError above the limit. */
  add(part: Buffer): void {
    if (part.length > 0) this.#parts.push(part);
    this.#bytes += part.length;
    if (this.#bytes > this.#maxMib * 1024 * 1024) throw new InputError(`the record is larger than ${this.#maxMib} MiB`);
  }

  take(last: Buffer = Buffer.alloc(0)): Buffer {
    if (this.isEmpty) return last;
    const whole = Buffer.concat([...this.#parts, last]);
    this.#parts = [];
    this.#bytes = 0;
    return whole;
  }
}

const CHUNK_BYTES = 64 * 1024;

/** A file in memory as a stream. */
export async function* chunksOf(file: Buffer): AsyncGenerator<Buffer> {
  for (let at = 0; at < file.length; at += CHUNK_BYTES) yield file.subarray(at, at + CHUNK_BYTES);
}

/** Limit of the lines in one result, so that their objects are short-lived. */
const MAX_LINES = 1_000;

/**
 * Yields lines in UTF-8 as soon as they end, without line ends and byte-order marks. Invalid UTF-8 stays as it is. With `binary`,
 * only LF ends a line and no byte changes. Throws InputError.
 */
export async function* readLines(
  input: AsyncIterable<Buffer>,
  encoding?: Encoding,
  maxMib?: number,
): AsyncGenerator<Buffer[], void> {
  for await (const block of readBlocks(input, encoding, maxMib)) {
    const [cursor, lines] = [new LineCursor(block, encoding), [] as Buffer[]];
    for (let line; (line = cursor.next()) !== undefined;) if (lines.push(line) === MAX_LINES) yield lines.splice(0);
    if (lines.length > 0) yield lines;
  }
}

/** Like `readLines`, but yields several whole lines in one buffer, for a LineCursor. */
export async function* readBlocks(
  input: AsyncIterable<Buffer>,
  encoding?: Encoding,
  maxMib?: number,
): AsyncGenerator<Buffer, void> {
  const open = new Parts(maxMib);
  for await (const chunk of encoding === 'binary' ? input : cleanText(input, encoding)) {
    const start = open.isEmpty ? 0 : chunk.indexOf(LF) + 1;
    const end = chunk.lastIndexOf(LF) + 1;
    if (start > 0) yield open.take(chunk.subarray(0, start));
    if (end > start) yield chunk.subarray(start, end);
    open.add(chunk.subarray(end));
  }
  const last = open.take();
  if ((encoding === 'binary' ? last : withoutByteOrderMark(last)).length > 0) yield last;
}

export class LineCursor {
  readonly bytes: Buffer;
  start = 0;
  /** The number of the next line. */
  tag: number;
  readonly #isBinary: boolean;

  constructor(block: Buffer, encoding: Encoding | undefined, line = 1) {
    this.bytes = block;
    this.tag = line;
    this.#isBinary = encoding === 'binary';
  }

  next(): Buffer | undefined {
    if (this.start >= this.bytes.length) return undefined;
    const end = this.bytes.indexOf(LF, this.start);
    const line = this.bytes.subarray(this.start, end === -1 ? undefined : end);
    this.skip(this.start + line.length);
    // Concatenated files have a mark at the start of each.
    return this.#isBinary ? line : withoutByteOrderMark(line);
  }

  /** -1 also before a line that may be blank, or begin with a byte-order mark. */
  endOfNext(): number {
    const first = this.start < this.bytes.length ? (this.bytes[this.start] as number) : LF;
    return first <= SPACE || first === MARK_START ? -1 : this.bytes.indexOf(LF, this.start);
  }

  skip(end: number): void {
    this.start = end + 1;
    this.tag++;
  }
}

/** Yields the text in UTF-8 with LF as its only line end. Without an encoding, a byte-order mark decides between UTF-8 and UTF-16. */
export async function* cleanText(
  input: AsyncIterable<Buffer>,
  encoding: Encoding | undefined,
): AsyncGenerator<Buffer, void> {
  let isAfterCr = false;
  for await (const whole of inUtf8(input, encoding)) {
    if (whole.length === 0) continue;
    const chunk = isAfterCr && whole[0] === LF ? whole.subarray(1) : whole;
    isAfterCr = whole.at(-1) === CR;
    yield chunk.includes(CR) ? Buffer.from(chunk.toString('latin1').replace(/\r\n?/g, '\n'), 'latin1') : chunk;
  }
}

async function* inUtf8(input: AsyncIterable<Buffer>, encoding: Encoding | undefined): AsyncGenerator<Buffer, void> {
  let head: Buffer = Buffer.alloc(0);
  let convert: Convert | undefined;
  for await (const chunk of input) {
    if (convert !== undefined) yield convert(chunk, false);
    else head = Buffer.concat([head, chunk]);
    // A short line that a user has typed must not wait for more input.
    if (convert !== undefined || (head.length < 4 && !/^[^\0\xfe\xff]+\n/.test(head.toString('latin1')))) continue;
    convert = converterOf(encoding ?? encodingOfStream(head));
    yield convert(head, false);
  }
  yield convert === undefined
    ? converterOf(encoding ?? encodingOfStream(head))(head, true)
    : convert(Buffer.alloc(0), true);
}

function encodingOfStream(head: Buffer): Encoding {
  // UTF-32, and UTF-16 without a mark, would pass as text with zero bytes.
  if (/^(fffe0000|0000feff|((?!00)..00){2}|(00(?!00)..){2})/.test(head.toString('hex', 0, 4)))
    throw new InputError(`${NOT_TEXT}, or name the encoding with --encoding`);
  return encodingOf(head);
}

type Convert = (chunk: Buffer, isLast: boolean) => Buffer;

function converterOf(encoding: Encoding): Convert {
  if (encoding === 'utf-8' || encoding === 'binary') return (chunk) => chunk;
  const decoder = new TextDecoder(encoding, { fatal: true });
  return (chunk, isLast) => {
    try {
      // Without `stream`, several releases of Node decode Windows-1252 as Latin-1.
      return Buffer.from(decoder.decode(chunk, { stream: true }) + (isLast ? decoder.decode() : ''));
    } catch {
      throw new InputError('the text begins as UTF-16, but is damaged or has another encoding in this or a later line');
    }
  };
}
