/** Cuts the records out of a body without parsing it, so that each can be parsed in a step of its own. */
import { resultInSlices, systemClock, type Work } from '../../../base/index.ts';
import { parsed, readBody, type Call } from './call.ts';
import { CODE, ProxyError } from './errors.ts';
import { BODY_COPIES, busy, MAX_BODY_BYTES, RECORD_BYTES, tooLarge, type HeldBytes } from './limits.ts';
import { JsonScanner } from '../../../schemas/serde/index.ts';

const [OPEN_LIST, CLOSE_LIST, CLOSE_OBJECT, COMMA] = Buffer.from('[]},');
const STEP_BYTES = 64 * 1024;

/** The positions of the brackets and commas of the last list that is a field of a JSON object. */
function* separatorsIn(json: Buffer, onElement: () => void): Work<number[]> {
  let separators: number[] = [];
  let isInList = false;
  const scanner = new JsonScanner();
  const scan = (start: number, end: number): void => {
    for (let at = start; at < end; at++) {
      const byte = json[at] as number;
      if (!scanner.step(byte)) continue;
      if (byte === OPEN_LIST && scanner.depth === 2) [separators, isInList] = [[at], true];
      else if (isInList && (scanner.depth === 1 || (scanner.depth === 2 && byte === COMMA))) {
        separators.push(at);
        onElement();
        isInList = byte === COMMA;
      }
    }
  };
  for (let start = 0; start < json.length; start += STEP_BYTES) {
    if (start > 0) yield;
    scan(start, Math.min(json.length, start + STEP_BYTES));
  }
  return separators;
}

interface BodyWithList {
  /** The parsed body, in which the list is empty. */
  readonly envelope: unknown;
  readonly elements: readonly Buffer[];
}

/** Reads a body with one list of records, and holds memory for each. The caller must parse them with `parsedElement`. */
export async function readList(call: Call): Promise<BodyWithList> {
  const { held } = call;
  const json = await readBody(call);
  let count = 0;
  // Before the memory for the positions is used. A request that can never fit must not be told to try again.
  const separators = await resultInSlices(
    systemClock,
    separatorsIn(json, () => held.check(++count * RECORD_BYTES)),
  );
  held.add(count * RECORD_BYTES);
  const [first = 0, last = first] = [separators[0], separators.at(-1)];
  if (first === last) return { envelope: parsed(json, held), elements: [] };
  const envelope = parsed(Buffer.concat([json.subarray(0, first + 1), json.subarray(last)]), held);
  const elements = separators.slice(1).map((end, at) => json.subarray((separators[at] as number) + 1, end));
  return { envelope, elements: elements.length === 1 && elements[0]?.every((byte) => byte <= 0x20) ? [] : elements };
}

export function parsedElement(json: Buffer, held: HeldBytes, path: string): unknown {
  const value = parsed(json, held, path);
  if (value === undefined) throw new ProxyError(CODE.badData, `${path} is not JSON: it is empty`);
  return value;
}

/** Cuts a stream of JSON objects without parsing them. Yields those that each chunk completes, and at the end the rest. */
export async function* jsonObjects(body: AsyncIterable<Buffer>, held: HeldBytes): AsyncGenerator<Buffer[], void> {
  let begun: Buffer[] = [];
  let begunBytes = 0;
  const scanner = new JsonScanner();
  for await (const chunk of body) {
    if (!held.set(BODY_COPIES * (begunBytes + chunk.length))) throw busy();
    const objects: Buffer[] = [];
    let start = 0;
    for (let at = 0; at < chunk.length; at++) {
      const byte = chunk[at] as number;
      if (scanner.step(byte) && scanner.depth <= 0 && (byte === CLOSE_OBJECT || byte === CLOSE_LIST)) {
        objects.push(Buffer.concat([...begun, chunk.subarray(start, at + 1)]));
        [begun, begunBytes, scanner.depth, start] = [[], 0, 0, at + 1];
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
