/** A request as the routes see it, and their answers. */
import { isUtf8 } from 'node:buffer';
import * as v from 'valibot';
import {
  decodeTextFile,
  NOT_TEXT,
  parseTime,
  pauseIfDue,
  systemClock,
  withoutByteOrderMark,
} from '../../../base/index.ts';
import type { PlainRequest, PlainResponse } from '../../../adapters/http/index.ts';
import { check, type Schema } from '../../../input/index.ts';
import type { Caller } from './caller.ts';
import { checking, CODE, ProxyError } from './errors.ts';
import { BODY_COPIES, busy, MAX_BODY_BYTES, tooLarge, type HeldBytes } from './limits.ts';

export const V2 = 'application/vnd.kafka.v2+json';
export const JSON_TYPE = 'application/json';
/** A message can quote the name of a field, which has no limit. */
const MAX_MESSAGE_CHARACTERS = 300;

export interface Call {
  readonly request: PlainRequest;
  readonly caller: Caller;
  readonly held: HeldBytes;
  /** The URL of this process, without a final slash. */
  readonly baseUrl: string;
}

/** Gets the decoded parts of the path that stand for the `*` of its pattern. */
type Handler = (call: Call, ...parts: string[]) => PlainResponse | Promise<PlainResponse>;

/** By the pattern of the path, and by method. */
export type Routes = Readonly<Record<string, Readonly<Partial<Record<string, Handler>>>>>;

export const NO_CONTENT: PlainResponse = { status: 204, headers: {}, body: '' };

export const answerText = (body: PlainResponse['body'], type: string, status = 200): PlainResponse => ({
  status,
  headers: { 'content-type': type },
  body,
});

export const answer = (value: unknown, type = V2, status = 200): PlainResponse =>
  answerText(JSON.stringify(value), type, status);

/** The elements of a long list in one piece of an answer. */
const PIECE = 1_000;

/** The JSON of a list, in pieces. The results of a large request take less memory than their text. */
export async function* listText<T>(
  items: readonly T[],
  jsonOf: (item: T, at: number) => unknown,
): AsyncGenerator<string> {
  for (let start = 0; start < items.length; start += PIECE) {
    const piece = items.slice(start, start + PIECE).map((item, at) => jsonOf(item, start + at));
    yield (start === 0 ? '' : ',') + JSON.stringify(piece).slice(1, -1);
    if (items.length > PIECE) await pauseIfDue(systemClock);
  }
}

/** @param count the number of elements in the lists of `pieces`. A short answer is sent as a whole, with its length. */
export async function answerPieces(
  pieces: AsyncIterable<string>,
  count: number,
  type: string,
  status: number,
): Promise<PlainResponse> {
  if (count > PIECE) return answerText(pieces, type, status);
  let text = '';
  for await (const piece of pieces) text += piece;
  return answerText(text, type, status);
}

/** Jackson, which Confluent's proxy uses, also takes a number or a boolean in quotes. @param read gets any other text */
const wholeNumber = (min: number, max: number, what: string, read?: (text: string) => unknown): Schema<number> =>
  v.pipe(
    v.unknown(),
    v.transform((given) => {
      if (typeof given !== 'string') return given;
      return /^-?\d+$/.test(given) ? Number(given) : (read?.(given) ?? given);
    }),
    v.number(what),
    v.integer(),
    v.minValue(min),
    v.maxValue(max),
  );
export const integer = (min = 0, max = Number.MAX_SAFE_INTEGER): Schema<number> =>
  wholeNumber(min, max, 'a whole number');
export const int32 = (min = 0): Schema<number> => integer(min, 2 ** 31 - 1);
export const time = (maxMs = Number.MAX_SAFE_INTEGER): Schema<number> =>
  wholeNumber(0, maxMs, 'milliseconds since 1970, or an ISO time', parseTime);
/** A name in Kafka's protocol has a length of 16 bits. */
export const name = v.pipe(v.string(), v.nonEmpty(), v.maxBytes(32_767));

/** Throws ProxyError with the path of the first wrong field. @param path that of the value in the request */
export const shaped = <T>(schema: Schema<T>, value: unknown, code: number = CODE.badField, path?: string): T =>
  check(schema, value, 'the request', {
    at: path?.split('.') ?? [],
    abortEarly: true,
    fail: (text) => {
      throw new ProxyError(code, text.slice(0, MAX_MESSAGE_CHARACTERS));
    },
  });

export const queryOf = ({ request }: Call): unknown => Object.fromEntries(new URLSearchParams(request.query));

/** A parsed object or list takes this many bytes, however short its text is. */
const PARSED_BYTES = 64;
/** Parsing a shorter text takes little memory. */
const SHORT_BYTES = 64 * 1024;

/** Converts text with a byte-order mark. Throws for other text that is not UTF-8. */
export function inUtf8(bytes: Buffer): Buffer {
  if (isUtf8(bytes)) return withoutByteOrderMark(bytes);
  try {
    return Buffer.from(decodeTextFile(bytes, 'the body'));
  } catch {
    throw new ProxyError(CODE.badData, `the body cannot be read: ${NOT_TEXT}`);
  }
}

/** Parses UTF-8. Undefined for a text of only white space. */
export function parsed(json: Buffer, held: HeldBytes, what = 'the body'): unknown {
  if (json.length > SHORT_BYTES) {
    let count = 0;
    for (const opening of '{[')
      for (let at = json.indexOf(opening); at >= 0; at = json.indexOf(opening, at + 1)) count++;
    held.add(count * PARSED_BYTES);
  }
  const text = json.toString().trim();
  return text === '' ? undefined : checking(`${what} is not JSON`, (): unknown => JSON.parse(text));
}

/** Reads a body that it refuses to the end too, because many clients read the answer only then. */
export async function readBody({ request, held }: Call): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  let refusal: ProxyError | undefined;
  for await (const chunk of request.body) {
    length += chunk.length;
    refusal ??= length > MAX_BODY_BYTES ? tooLarge('the body') : held.set(BODY_COPIES * length) ? undefined : busy();
    if (refusal === undefined) chunks.push(chunk);
    else held.set((chunks.length = 0));
  }
  if (refusal !== undefined) throw refusal;
  return inUtf8(Buffer.concat(chunks));
}

/** An empty body counts as `{}`. */
export const bodyOf = async <S extends v.GenericSchema>(call: Call, schema: S): Promise<v.InferOutput<S>> =>
  shaped(schema, parsed(await readBody(call), call.held) ?? {});
