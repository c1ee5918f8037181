/** Works on valid JSON without parsing its values, so that `10.0` stays `10.0` and fields keep their order. */
const [QUOTE, BACKSLASH, COMMA, COLON, OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT, SPACE] =
  Buffer.from('"\\,:[]{} ');

/** Follows the strings and brackets of JSON, byte by byte. It validates nothing. */
export class JsonScanner {
  /** The number of open lists and objects. */
  depth = 0;
  isInString = false;
  #isEscaped = false;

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
export function membersOf(container: Buffer): JsonMember[] {
  const json = compactJson(container);
  const members: JsonMember[] = [];
  let name = '';
  let start = 1;
  const scanner = new JsonScanner();
  for (let at = 0; at < json.length; at++) {
    const byte = json[at] as number;
    if (!scanner.step(byte)) continue;
    const { depth } = scanner;
    if (depth === 1 && byte === COLON) name = JSON.parse(json.toString('utf8', start, at)) as string;
    else if (depth > 1 || (depth === 1 && byte !== COMMA)) continue;
    else if (at > start) members.push({ name, json: json.subarray(start, at) });
    start = at + 1;
  }
  return members;
}
