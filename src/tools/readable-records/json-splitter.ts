import { withoutByteOrderMark } from '../../base/index.ts';
import { InputError, LF, Parts } from './lines.ts';
import { JsonScanner } from '../../services/serde/index.ts';

/** The text of one record in the input. */
export interface Item {
  readonly bytes: Buffer;
  /** The line in which it starts, from 1. */
  readonly line: number;
}

const [QUOTE, COMMA, COLON, OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, SPACE, TAB] = Buffer.from('",:[]{ \t');

const isSpace = (byte: number): boolean => byte === SPACE || byte === LF || byte === TAB;
export const isBlank = (bytes: Buffer): boolean => bytes.every(isSpace);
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
  /** The last byte outside of strings that is no space. */
  #previous = 0;
  #isInList = false;

  /** @param chunk from `cleanText` */
  add(chunk: Buffer): Item[] {
    const items: Item[] = [];
    let start = 0;
    const finish = (end: number): void => {
      const bytes = withoutByteOrderMark(this.#open.take(chunk.subarray(start, end)));
      if (!isBlank(bytes)) items.push({ bytes, line: this.line });
      this.#state = 'between';
      this.#scanner = new JsonScanner();
    };
    for (let at = 0; at < chunk.length; at++) {
      at = this.#scanner.skipText(chunk, at);
      const byte = chunk[at] as number;
      if (this.#endsBefore(byte)) finish(at);
      if (this.#state === 'between') {
        start = at;
        this.#begin(byte);
      } else if (this.#endsWith(byte)) finish(at + 1);
      if (byte === LF) this.#currentLine++;
    }
    if (this.#state !== 'between') this.#open.add(chunk.subarray(start));
    return items;
  }

  /** Returns the last value. Throws InputError if a list is not closed. */
  end(): Item[] {
    if (this.#isInList) throw new InputError('the input ends before the ] of its list');
    const bytes = withoutByteOrderMark(this.#open.take());
    return isBlank(bytes) ? [] : [{ bytes, line: this.line }];
  }

  #begin(byte: number): void {
    this.line = this.#currentLine;
    if (isSpace(byte) || byte === COMMA) return;
    if (byte === (this.#isInList ? CLOSE_LIST : OPEN_LIST)) this.#isInList = !this.#isInList;
    else {
      this.#state = byte === QUOTE || opens(byte) ? 'delimited' : 'word';
      this.#endsWith(byte);
    }
  }

  #endsBefore(byte: number): boolean {
    if (this.#state === 'word')
      return (
        byte === LF || byte === QUOTE || opens(byte) || (this.#isInList && (byte === COMMA || byte === CLOSE_LIST))
      );
    if (this.#state === 'between') return false;
    if (this.#scanner.isInString) return byte === LF;
    // No value can start here, so the one before lacks its end.
    return opens(byte) && this.#previous !== COLON && this.#previous !== COMMA && this.#previous !== OPEN_LIST;
  }

  #endsWith(byte: number): boolean {
    if (this.#state === 'word') return false;
    this.#scanner.step(byte);
    if (this.#scanner.isInString) return false;
    if (!isSpace(byte)) this.#previous = byte;
    return this.#scanner.depth === 0;
  }
}
