/** A request as the routes see it, and their answers. */
import * as v from 'valibot';
import { decodeTextFile } from '../../../base/index.ts';
import type { PlainRequest, PlainResponse } from '../../../adapters/http/index.ts';
import type { Caller } from './caller.ts';
import { checking, CODE, ProxyError } from './errors.ts';
import { busy, MAX_BODY_BYTES, tooLarge, type HeldBytes } from './limits.ts';

export const V2 = 'application/vnd.kafka.v2+json';
export const JSON_TYPE = 'application/json';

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

/** Jackson, which Confluent's proxy uses, also takes a number or a boolean in quotes. */
export const integer = (min = 0, max = Number.MAX_SAFE_INTEGER) =>
  v.pipe(
    v.union([v.number(), v.pipe(v.string(), v.regex(/^-?\d+$/), v.transform(Number))], 'expected an integer'),
    v.integer(),
    v.minValue(min),
    v.maxValue(max),
  );
export const int32 = (min = 0) => integer(min, 2 ** 31 - 1);
/** A name in Kafka's protocol has a length of 16 bits. */
export const name = v.pipe(v.string(), v.nonEmpty(), v.maxBytes(32_767));

/** Throws ProxyError with the path of the first wrong field. */
export function shaped<S extends v.GenericSchema>(
  schema: S,
  value: unknown,
  code: number = CODE.badField,
): v.InferOutput<S> {
  const result = v.safeParse(schema, value, { abortEarly: true });
  if (result.success) return result.output;
  const [issue] = result.issues;
  const isMissing = issue.received === 'undefined';
  const problem = issue.expected === 'never' ? 'there is no such field' : isMissing ? 'it is missing' : issue.message;
  throw new ProxyError(code, `${v.getDotPath(issue) ?? 'the request'}: ${problem.slice(0, 200)}`);
}

export const queryOf = ({ request }: Call): unknown => Object.fromEntries(new URLSearchParams(request.query));

export interface Json {
  /** Undefined for an empty body. */
  readonly value: unknown;
  /** The same in UTF-8, with numbers as they were written. */
  readonly text: Buffer;
}

export function jsonOf(bytes: Buffer): Json {
  const text = decodeTextFile(bytes).trim();
  const value = text === '' ? undefined : checking('the body is not JSON', (): unknown => JSON.parse(text));
  return { value, text: Buffer.from(text) };
}

/** Reads a body that it refuses to the end too, because many clients read the answer only then. */
export async function readJson({ request, held }: Call): Promise<Json> {
  const chunks: Buffer[] = [];
  let length = 0;
  let refusal: ProxyError | undefined;
  for await (const chunk of request.body) {
    length += chunk.length;
    refusal ??= length > MAX_BODY_BYTES ? tooLarge('the body') : held.set(length) ? undefined : busy();
    if (refusal === undefined) chunks.push(chunk);
    else held.set((chunks.length = 0));
  }
  if (refusal !== undefined) throw refusal;
  return jsonOf(Buffer.concat(chunks));
}

/** An empty body counts as `{}`. */
export const bodyOf = async <S extends v.GenericSchema>(call: Call, schema: S): Promise<v.InferOutput<S>> =>
  shaped(schema, (await readJson(call)).value ?? {});
