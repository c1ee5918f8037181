/** Works on valid JSON without parsing its values, so that `10.0` stays `10.0` and fields keep their order. */
const [QUOTE, BACKSLASH, COMMA, COLON, OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT, SPACE] =
  Buffer.from('"\\,:[]{} ');

/** Removes the spaces between the tokens, and keeps every token as it is written. */
export function compactJson(json: Buffer): Buffer {
  const compact = Buffer.allocUnsafe(json.length);
  let length = 0;
  let isInString = false;
  for (let at = 0; at < json.length; at++) {
    const byte = json[at] as number;
    if (isInString || byte > (SPACE as number)) compact[length++] = byte;
    if (byte === BACKSLASH) compact[length++] = json[++at] as number;
    else if (byte === QUOTE) isInString = !isInString;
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
  let depth = 0;
  let isInString = false;
  for (let at = 0; at < json.length; at++) {
    const byte = json[at];
    if (byte === BACKSLASH) at++;
    else if (byte === QUOTE) isInString = !isInString;
    if (isInString) continue;
    if (byte === OPEN_LIST || byte === OPEN_OBJECT) depth++;
    else if (byte === CLOSE_LIST || byte === CLOSE_OBJECT) depth--;
    if (depth === 1 && byte === COLON) name = JSON.parse(json.toString('utf8', start, at)) as string;
    else if (depth > 1 || (depth === 1 && byte !== COMMA)) continue;
    else if (at > start) members.push({ name, json: json.subarray(start, at) });
    start = at + 1;
  }
  return members;
}
