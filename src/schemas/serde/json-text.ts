/** Works on valid JSON without parsing its values, so that `10.0` stays `10.0` and fields keep their order. */
// Literals, which the bundler puts into the loops.
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const COLON = 0x3a;
const OPEN_LIST = 0x5b;
const CLOSE_LIST = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;
const SPACE = 0x20;
const LF = 0x0a;

/** Follows the strings and brackets of JSON, byte by byte. It validates nothing. */
export class JsonScanner {
  /** The number of open lists and objects. */
  depth = 0;
  isInString = false;
  #isEscaped = false;
  /** The last byte that is no space and no part of a string, or the quote of the last string. Only `skip` keeps it. */
  #previous = OPEN_LIST;

  /**
   * Follows a string, list or object from `start`, and returns the position after it; -1 if it goes on in the next bytes. A malformed one
   * ends early: before a line end in a string, or before a bracket at which no value can start.
   */
  skip(bytes: Buffer, start: number): number {
    for (let at = start; at < bytes.length; at++) {
      let byte = bytes[at] as number;
      if (this.isInString) {
        if (!this.#isEscaped)
          while (byte !== QUOTE && byte !== BACKSLASH && byte !== LF && at < bytes.length - 1)
            byte = bytes[++at] as number;
        if (byte === LF) return at;
      } else if (byte === OPEN_LIST || byte === OPEN_OBJECT) {
        if (this.#previous !== COLON && this.#previous !== COMMA && this.#previous !== OPEN_LIST) return at;
      } else if (byte <= SPACE) continue;
      this.step(byte);
      this.#previous = byte;
      if (this.depth === 0 && !this.isInString) return at + 1;
    }
    return -1;
  }

  /** Returns whether the byte is outside of strings. The quotes belong to their string. */
  step(byte: number): boolean {
    if (this.isInString) {
      this.isInString = this.#isEscaped || byte !== QUOTE;
      this.#isEscaped = !this.#isEscaped && byte === BACKSLASH;
      return false;
    }
    if (byte === QUOTE) this.isInString = true;
    else if (byte === OPEN_LIST || byte === OPEN_OBJECT) this.depth++;
    else if (byte === CLOSE_LIST || byte === CLOSE_OBJECT) this.depth--;
    return !this.isInString;
  }
}

/** The position of the quote that ends the string at `start`. */
function endOfString(json: Buffer, start: number): number {
  let at = start + 1;
  while (at < json.length && json[at] !== QUOTE) at += json[at] === BACKSLASH ? 2 : 1;
  return at;
}

/** Removes the spaces between the tokens, and keeps every token as it is written. */
export function compactJson(json: Buffer): Buffer {
  const compact = Buffer.allocUnsafe(json.length);
  const scanner = new JsonScanner();
  let length = 0;
  for (let at = 0; at < json.length; at++) {
    const byte = json[at] as number;
    if (!scanner.step(byte) || byte > SPACE) compact[length++] = byte;
  }
  return compact.subarray(0, length);
}

export interface JsonMember {
  /** Empty for the element of a list. */
  readonly name: string;
  /** Compact. */
  readonly json: Buffer;
}

/** The fields of an object or the elements of a list, in their order and with repeated names. */
export function membersOf(json: Buffer): JsonMember[] {
  const members: JsonMember[] = [];
  let name = '';
  let start = 0;
  let depth = 0;
  let hasSpace = false;
  for (let at = 0; at < json.length; at++) {
    const byte = json[at] as number;
    if (byte === QUOTE) at = endOfString(json, at);
    else if (byte <= SPACE) hasSpace = true;
    else if (byte === OPEN_LIST || byte === OPEN_OBJECT) {
      if (++depth === 1) start = at + 1;
    } else if (byte === COLON && depth === 1) {
      const quoted = json.toString('utf8', start, at);
      name = hasSpace || quoted.includes('\\') ? (JSON.parse(quoted) as string) : quoted.slice(1, -1);
      start = at + 1;
    } else if (byte === COMMA ? depth === 1 : (byte === CLOSE_LIST || byte === CLOSE_OBJECT) && --depth === 0) {
      const member = hasSpace ? compactJson(json.subarray(start, at)) : json.subarray(start, at);
      if (member.length > 0) members.push({ name, json: member });
      start = at + 1;
      hasSpace = false;
    }
  }
  return members;
}
