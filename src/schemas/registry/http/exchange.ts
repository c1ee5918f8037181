/** Reads requests and writes responses of the REST API. */
import type { Context } from 'hono';
import { nextTurn, type Clock } from '../../../base/index.ts';
import { MAX_BODY_BYTES } from '../limits.ts';
import { readBody } from '../../../adapters/http/index.ts';
import { RegistryError } from '../registry-error.ts';
import type { RunTask } from '../schema-process/index.ts';
import { parseBody, type Body } from './fields.ts';

/** Content types of a response, in order of preference. */
const JSON_TYPES = [
  'application/vnd.schemaregistry.v1+json',
  'application/vnd.schemaregistry+json',
  'application/json',
] as const;
const BODY_TYPES: readonly string[] = [...JSON_TYPES, 'application/octet-stream'];

/** A larger body is parsed in the schema process. */
const SMALL_BODY_BYTES = 128 * 1024;
/** Characters of a long list that are written in one turn of the event loop. */
const PIECE_LENGTH = 256 * 1024;
/** Variable of Hono's context that contains the `RequestBody`. */
const BODY = 'body';

/** Reads and parses the body on first use. */
interface RequestBody {
  bytes(): Promise<Uint8Array>;
  parsed(): Promise<Body>;
}

/** Must be called for a request before `bytesOf` and `bodyOf`. */
export function prepareBody(context: Context, runTask: RunTask): void {
  let bytes: Promise<Uint8Array> | undefined;
  let parsed: Promise<Body> | undefined;
  const parse = (all: Uint8Array): Body | Promise<Body> =>
    all.length > SMALL_BODY_BYTES ? runTask('body', all) : parseBody(all);
  const body: RequestBody = {
    bytes: () => (bytes ??= receive(context)),
    parsed: () => (parsed ??= body.bytes().then(parse)),
  };
  context.set(BODY, body);
}

/** Rejects with RegistryError 413 above the limit. */
export const bytesOf = (context: Context): Promise<Uint8Array> => (context.get(BODY) as RequestBody).bytes();

export const bodyOf = (context: Context): Promise<Body> => (context.get(BODY) as RequestBody).parsed();

const tooLarge = (): RegistryError => new RegistryError(413, `a request has at most ${MAX_BODY_BYTES} bytes`);

async function receive({ req }: Context): Promise<Uint8Array> {
  const body = await readBody(req.raw, MAX_BODY_BYTES).catch(() => {
    throw new RegistryError(400, 'The body of the request is incomplete');
  });
  if (body === undefined) throw tooLarge();
  return body;
}

export function checkHeaders(context: Context): void {
  if (Number(context.req.header('content-length') ?? 0) > MAX_BODY_BYTES) throw tooLarge();
  const type = context.req.header('content-type')?.split(';')[0]?.trim().toLowerCase();
  const hasBody = context.req.method === 'POST' || context.req.method === 'PUT';
  if (hasBody && type !== undefined && type !== '' && !BODY_TYPES.includes(type))
    throw new RegistryError(415, 'HTTP 415 Unsupported Media Type');
  if (responseType(context) === undefined) throw new RegistryError(406, 'HTTP 406 Not Acceptable');
}

/** Clients send the same `Accept` header with each request. */
let lastChoice: { readonly accept: string; readonly type: string | undefined } | undefined;

function responseType(context: Context): string | undefined {
  const accept = context.req.header('accept') || '*/*';
  if (lastChoice?.accept !== accept) lastChoice = { accept, type: bestType(accept) };
  return lastChoice.type;
}

/** The accepted content type with the highest quality; undefined if the client accepts none of them. */
function bestType(accept: string): string | undefined {
  const accepted = accept.split(',').map((each) => {
    const [type = '', ...parameters] = each.split(';').map((part) => part.trim().toLowerCase());
    const quality = parameters.find((parameter) => parameter.startsWith('q='));
    return { type, quality: quality === undefined ? 1 : Number(quality.slice(2)) || 0 };
  });
  const qualities = JSON_TYPES.map(
    (type) =>
      [type, 'application/*', '*/*']
        .map((pattern) => accepted.find((each) => each.type === pattern))
        .find((each) => each !== undefined)?.quality ?? 0,
  );
  const best = Math.max(...qualities);
  return best > 0 ? JSON_TYPES[qualities.indexOf(best)] : undefined;
}

export function reply(context: Context, body: unknown, status: 200 | 207 = 200): Response {
  return context.body(JSON.stringify(body), status, { 'content-type': responseType(context) ?? JSON_TYPES[0] });
}

/** Responds with a list that can have hundreds of megabytes, in pieces with other work of the event loop in between. */
export function replyList<T>(
  context: Context,
  items: readonly T[],
  bodyOfItem: (item: T) => object,
  clock: Clock,
): Response {
  let next = 0;
  const pieces = new ReadableStream<Uint8Array>({
    pull: async (stream) => {
      await nextTurn(clock);
      let piece = next === 0 ? '[' : '';
      for (; next < items.length && piece.length < PIECE_LENGTH; next++)
        piece += (next === 0 ? '' : ',') + JSON.stringify(bodyOfItem(items[next] as T));
      stream.enqueue(Buffer.from(next < items.length ? piece : `${piece}]`));
      if (next === items.length) stream.close();
    },
  });
  return context.body(pieces, 200, { 'content-type': responseType(context) ?? JSON_TYPES[0] });
}

export const text = (context: Context, body: string): Response =>
  context.body(body, 200, { 'content-type': responseType(context) ?? JSON_TYPES[0] });

/** The HTTP status is the first three digits of the code. */
export function failure(context: Context, code: number, message: string): Response {
  const status = Number(String(code).slice(0, 3));
  const type = responseType(context) ?? JSON_TYPES[0];
  return new Response(JSON.stringify({ error_code: code, message }), { status, headers: { 'content-type': type } });
}
