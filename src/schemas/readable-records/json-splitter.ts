import { withoutByteOrderMark } from '../../base/index.ts';
import { jsonIn } from './json-record.ts';
import { InputError, LF, Parts } from './lines.ts';
import { JsonScanner } from '../serde/index.ts';

/** The text of one record in the input. */
export interface Item {
  readonly bytes: Buffer;
  /** The line in which it starts, from 1. */
  readonly line: number;
  /** The result of `jsonIn`, if it is known already. */
  readonly json?: unknown;
  /** Whether `checkText` is known to pass. */
  readonly isText?: boolean;
}

const [QUOTE, COMMA, OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT, SPACE, TAB] = Buffer.from('",[]{} \t');

const isSpace = (byte: number): boolean => byte === SPACE || byte === LF || byte === TAB;
export const isBlank = (bytes: Buffer): boolean => isSpace(bytes[0] ?? LF) && bytes.every(isSpace);
const opens = (byte: number): boolean => byte === OPEN_OBJECT || byte === OPEN_LIST;

/**
 * Finds the JSON values in a stream: one in each line, indented over several lines, or as the elements of top-level lists. It
 * does not validate them: a malformed value ends early, so that its parser reports it.
 */
export class JsonSplitter {
  /** The line in which the current value starts. */
  line = 1;
  #currentLine = 1;
  readonly #open = new Parts();
  #state: 'between' | 'word' | 'delimited' = 'between';
  #scanner = new JsonScanner();
  #isInList = false;
  /** Until a line is not one object, the parser finds the values, which saves a pass over their bytes. */
  #hasLines = true;

  /** @param chunk from `cleanText` */
  add(chunk: Buffer): Item[] {
    const items: Item[] = [];
    let nextLf = chunk.indexOf(LF);
    const countLinesBefore = (end: number): void => {
      for (; nextLf !== -1 && nextLf < end; nextLf = chunk.indexOf(LF, nextLf + 1)) this.#currentLine++;
    };
    for (let at = 0; at < chunk.length;) {
      if (this.#state === 'between') {
        countLinesBefore(at);
        const isLine = this.#hasLines && chunk[at] === OPEN_OBJECT && chunk[nextLf - 1] === CLOSE_OBJECT;
        const item = isLine ? this.#parsed(chunk.subarray(at, nextLf)) : undefined;
        if (item !== undefined) {
          items.push(item);
          at = nextLf + 1;
          continue;
        }
        this.#begin(chunk[at] as number);
      }
      if (this.#state === 'between') {
        at++;
        continue;
      }
      const end = this.#state === 'word' ? this.#endOfWord(chunk, at) : this.#scanner.skip(chunk, at);
      if (end === -1) {
        this.#open.add(chunk.subarray(at));
        break;
      }
      const bytes = withoutByteOrderMark(this.#open.take(chunk.subarray(at, end)));
      if (!isBlank(bytes)) items.push({ bytes, line: this.line });
      this.#state = 'between';
      at = end;
    }
    countLinesBefore(chunk.length);
    return items;
  }

  /** Returns the last value. Throws InputError if a list is not closed. */
  end(): Item[] {
    if (this.#isInList) throw new InputError('the input ends before the ] of its list');
    const bytes = withoutByteOrderMark(this.#open.take());
    return isBlank(bytes) ? [] : [{ bytes, line: this.line }];
  }

  #parsed(bytes: Buffer): Item | undefined {
    try {
      return { bytes, line: this.#currentLine, json: jsonIn(bytes) };
    } catch {
      this.#hasLines = false;
      return undefined;
    }
  }

  #begin(byte: number): void {
    this.line = this.#currentLine;
    if (isSpace(byte) || byte === COMMA) return;
    if (byte === (this.#isInList ? CLOSE_LIST : OPEN_LIST)) this.#isInList = !this.#isInList;
    else if (byte === QUOTE || opens(byte)) {
      this.#state = 'delimited';
      this.#scanner = new JsonScanner();
    } else this.#state = 'word';
  }

  /** -1 if it goes on in the next chunk. */
  #endOfWord(chunk: Buffer, start: number): number {
    for (let at = start; at < chunk.length; at++) {
      const byte = chunk[at] as number;
      if (byte === LF || byte === QUOTE || opens(byte) || (this.#isInList && (byte === COMMA || byte === CLOSE_LIST)))
        return at;
    }
    return -1;
  }
}
