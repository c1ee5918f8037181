/** Works on valid JSON without parsing its values, so that `10.0` stays `10.0` and fields keep their order. */
const [QUOTE, BACKSLASH, COMMA, COLON, OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT, SPACE] =
  Buffer.from('"\\,:[]{} ');

/** Follows the strings and brackets of JSON, byte by byte. It validates nothing. */
export class JsonScanner {
  /** The number of open lists and objects. */
  depth = 0;
  isInString = false;
  #isEscaped = false;

  /** Inside a string, the position of the next quote, backslash or control character, or of the last byte; otherwise `start`. */
  skipText(bytes: Buffer, start: number): number {
    let at = start;
    if (this.isInString && !this.#isEscaped)
      for (
        let byte = bytes[at] as number;
        at < bytes.length - 1 && byte !== QUOTE && byte !== BACKSLASH && byte >= (SPACE as number);
      )
        byte = bytes[++at] as number;
    return at;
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
    if (!scanner.step(byte) || byte > (SPACE as number)) compact[length++] = byte;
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
  let [name, start, depth, hasSpace] = ['', 0, 0, false];
  for (let at = 0; at < json.length; at++) {
    const byte = json[at] as number;
    if (byte === QUOTE) at = endOfString(json, at);
    else if (byte <= (SPACE as number)) hasSpace = true;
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
