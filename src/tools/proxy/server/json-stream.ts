import { busy, MAX_BODY_BYTES, tooLarge, type HeldBytes } from './limits.ts';

const [QUOTE, BACKSLASH, OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = Buffer.from('"\\[]{}');

/** Cuts a stream of JSON objects without parsing them. Yields those that each chunk completes, and at the end the rest. */
export async function* jsonObjects(body: AsyncIterable<Buffer>, held: HeldBytes): AsyncGenerator<Buffer[], void> {
  let begun: Buffer[] = [];
  let [begunBytes, depth, isInString, isEscaped] = [0, 0, false, false];
  for await (const chunk of body) {
    if (!held.set(begunBytes + chunk.length)) throw busy();
    const objects: Buffer[] = [];
    let start = 0;
    for (let at = 0; at < chunk.length; at++) {
      const byte = chunk[at];
      if (isEscaped) isEscaped = false;
      else if (byte === QUOTE) isInString = !isInString;
      else if (isInString) isEscaped = byte === BACKSLASH;
      else if (byte === OPEN_OBJECT || byte === OPEN_LIST) depth++;
      else if ((byte === CLOSE_OBJECT || byte === CLOSE_LIST) && --depth <= 0) {
        objects.push(Buffer.concat([...begun, chunk.subarray(start, at + 1)]));
        [begun, begunBytes, depth, start] = [[], 0, 0, at + 1];
      }
    }
    begun.push(chunk.subarray(start));
    begunBytes += chunk.length - start;
    if (objects.length > 0) yield objects;
    if (begunBytes > MAX_BODY_BYTES) throw tooLarge('a record');
  }
  const rest = Buffer.concat(begun);
  if (rest.toString().trim() !== '') yield [rest];
}
