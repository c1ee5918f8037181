import { resolve } from 'node:path';
import { addAbortSignal } from 'node:stream';
import { streamOfFile } from '../../../base/index.ts';
import {
  cleanText,
  isBlank,
  isText,
  JsonSplitter,
  Parts,
  readLines,
  type Encoding,
  type Item,
} from '../../readable-records/index.ts';
import type { Session } from '../session/session.ts';

/** How the input is divided into records. */
export type Framing = 'lines' | 'json' | 'whole';

/** Checks the lines after the first at once, if they lie in one chunk. The first can have begun in an earlier chunk. */
function areText(lines: readonly Buffer[]): boolean {
  const [second, last] = [lines[1], lines.at(-1)];
  if (second === undefined || second.buffer !== last?.buffer) return false;
  return isText(Buffer.from(second.buffer, second.byteOffset, last.byteOffset + last.length - second.byteOffset));
}

/** A file, or stdin for `-`. */
export class Input {
  /** The line at which reading continues. */
  line = 1;
  /** The number of lines that were skipped. */
  blankLines = 0;
  readonly #stream: AsyncIterable<Buffer>;

  /** @param stop makes `items` throw an AbortError */
  constructor({ terminal }: Session, path: string, stop: AbortSignal) {
    this.#stream = addAbortSignal(stop, path === '-' ? terminal.stdin : streamOfFile(resolve(terminal.cwd(), path)));
  }

  items(framing: Framing, encoding: Encoding | undefined): AsyncIterable<readonly Item[]> {
    if (framing === 'whole') return this.#whole();
    return framing === 'json' ? this.#values(encoding) : this.#lines(encoding);
  }

  async *#lines(encoding: Encoding | undefined): AsyncGenerator<Item[]> {
    for await (const lines of readLines(this.#stream, encoding)) {
      const items: Item[] = [];
      const areChecked = areText(lines);
      for (const bytes of lines) {
        if (encoding === 'binary' || !isBlank(bytes)) items.push({ bytes, line: this.line, isText: areChecked && bytes !== lines[0] });
        this.line++;
      }
      this.blankLines += lines.length - items.length;
      yield items;
    }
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
