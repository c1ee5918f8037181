import { nextTurn, resultInSlices, type Clock, type Work } from '../../base/index.ts';
import { signedJson } from '../../schemas/serde/index.ts';

/** Characters in one buffer. V8 keeps the parts of concatenated text, and millions of them slow down garbage collections. */
const PIECE_LENGTH = 16 * 1024;

/** Writes the lists of the body in slices, because they can have all records of a topic. */
export async function jsonResponse(body: object, clock: Clock): Promise<Response> {
  const pieces = await resultInSlices(clock, encoding(body));
  const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
  const headers = { 'content-type': 'application/json', 'content-length': String(length) };
  return new Response(pieces.length === 1 ? pieces[0] : streamOf(pieces.values(), clock), { headers });
}

const streamOf = (pieces: Iterator<Buffer>, clock: Clock): ReadableStream<Buffer> =>
  new ReadableStream({
    pull: async (stream) => {
      await nextTurn(clock);
      const next = pieces.next();
      if (next.done === true) stream.close();
      else stream.enqueue(next.value);
    },
  });

function* encoding(body: object): Work<Buffer[]> {
  const pieces: Buffer[] = [];
  const properties = Object.entries(body).filter(([, value]) => value !== undefined);
  let text = '{';
  for (const [at, [name, value]] of properties.entries()) {
    text += `${at === 0 ? '' : ','}${JSON.stringify(name)}:`;
    if (!Array.isArray(value)) {
      text += signedJson(value);
      continue;
    }
    text += '[';
    for (const [i, item] of value.entries()) {
      text += `${i === 0 ? '' : ','}${signedJson(item ?? null)}`;
      if (text.length < PIECE_LENGTH) continue;
      pieces.push(Buffer.from(text));
      text = '';
      yield;
    }
    text += ']';
  }
  return [...pieces, Buffer.from(`${text}}`)];
}
