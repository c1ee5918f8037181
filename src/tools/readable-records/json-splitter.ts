import { withoutByteOrderMark } from '../../base/index.ts';
import { InputError, LF, Parts } from './lines.ts';

/** The text of one record in the input. */
export interface Item {
  readonly bytes: Buffer;
  /** The line in which it starts, from 1. */
  readonly line: number;
}

const [QUOTE, BACKSLASH, COMMA, COLON, OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT, SPACE, TAB] =
  Buffer.from('"\\,:[]{} \t');

const isSpace = (byte: number): boolean => byte === SPACE || byte === LF || byte === TAB;
export const isBlank = (bytes: Buffer): boolean => bytes.every(isSpace);
const opens = (byte: number): boolean => byte === OPEN_OBJECT || byte === OPEN_LIST;
const closes = (byte: number): boolean => byte === CLOSE_OBJECT || byte === CLOSE_LIST;

/**
 * Finds the JSON values in a stream: one in each line, indented over several lines, or as the elements of top-level lists. It
 * does not validate them: a malformed value ends early, so that its parser reports it.
 */
export class JsonSplitter {
  /** The line in which the current value starts. */
  line = 1;
  #currentLine = 1;
  readonly #open = new Parts();
  #state: 'between' | 'word' | 'string' | 'escape' | 'nested' = 'between';
  #depth = 0;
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
      [this.#state, this.#depth] = ['between', 0];
    };
    for (let at = 0; at < chunk.length; at++) {
      const byte = chunk[at] as number;
      if (this.#state === 'string' && byte !== QUOTE && byte !== BACKSLASH && byte !== LF) continue;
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
    else if (byte === QUOTE || opens(byte)) this.#structure(byte);
    else this.#state = 'word';
  }

  #endsBefore(byte: number): boolean {
    if (this.#state === 'word')
      return (
        byte === LF || byte === QUOTE || opens(byte) || (this.#isInList && (byte === COMMA || byte === CLOSE_LIST))
      );
    if (this.#state !== 'nested') return this.#state !== 'between' && byte === LF;
    // No value can start here, so the one before lacks its end.
    return opens(byte) && this.#previous !== COLON && this.#previous !== COMMA && this.#previous !== OPEN_LIST;
  }

  #endsWith(byte: number): boolean {
    if (this.#state === 'word') return false;
    if (this.#state === 'escape') this.#state = 'string';
    else if (this.#state === 'string') this.#state = byte === BACKSLASH ? 'escape' : 'nested';
    else if (!isSpace(byte)) this.#structure(byte);
    return this.#state === 'nested' && this.#depth === 0;
  }

  #structure(byte: number): void {
    this.#state = byte === QUOTE ? 'string' : 'nested';
    if (opens(byte)) this.#depth++;
    else if (closes(byte)) this.#depth--;
    this.#previous = byte;
  }
}
