import { resolve } from 'node:path';
import { addAbortSignal } from 'node:stream';
import { isText, streamOfFile } from '../../base/index.ts';
import {
  cleanText,
  isBlank,
  JsonSplitter,
  LineCursor,
  Parts,
  readBlocks,
  type Encoding,
  type Item,
} from '../../schemas/readable-records/index.ts';
import type { Session } from '../session/session.ts';

/** How the input is divided into records. */
export type Framing = 'lines' | 'json' | 'whole';

/** With Node's 64 KiB, plain lines take an eighth more time. */
const FILE_READ_BYTES = 256 * 1024;

/** A file, or stdin for `-`. */
export class Input {
  /** The line at which reading continues. */
  line = 1;
  /** The number of lines that were skipped. */
  blankLines = 0;
  /** The lines after the current item, if they are text. A line that is taken from it does not become an item. */
  further: LineCursor | undefined;
  readonly #stream: AsyncIterable<Buffer>;

  /** @param stop makes `items` throw an AbortError */
  constructor({ terminal }: Session, path: string, stop: AbortSignal) {
    const stream = path === '-' ? terminal.stdin : streamOfFile(resolve(terminal.cwd(), path));
    this.#stream = addAbortSignal(stop, stream);
    // A file has nothing in its buffer yet, so this only raises the size of its reads.
    if ('autoClose' in stream) stream.read(FILE_READ_BYTES);
  }

  items(framing: Framing, encoding: Encoding | undefined): AsyncIterable<Iterable<Item>> {
    if (framing === 'whole') return this.#whole();
    return framing === 'json' ? this.#values(encoding) : this.#lines(encoding);
  }

  async *#lines(encoding: Encoding | undefined): AsyncGenerator<Iterable<Item>> {
    for await (const block of readBlocks(this.#stream, encoding)) yield this.#linesOf(block, encoding);
  }

  *#linesOf(block: Buffer, encoding: Encoding | undefined): Generator<Item> {
    const [cursor, isChecked] = [new LineCursor(block, encoding, this.line), isText(block)];
    this.further = isChecked ? cursor : undefined;
    for (let bytes; (bytes = cursor.next()) !== undefined;)
      if (encoding !== 'binary' && isBlank(bytes)) this.blankLines++;
      else yield { bytes, line: cursor.tag - 1, isText: isChecked };
    this.line = cursor.tag;
  }

  async *#values(encoding: Encoding | undefined): AsyncGenerator<Item[]> {
    const splitter = new JsonSplitter();
    for await (const chunk of cleanText(this.#stream, encoding)) {
      yield splitter.add(chunk);
      this.line = splitter.line;
    }
    yield splitter.end();
  }

  async *#whole(): AsyncGenerator<Item[]> {
    const parts = new Parts();
    for await (const chunk of this.#stream) parts.add(chunk);
    yield [{ bytes: parts.take(), line: 1 }];
  }
}
