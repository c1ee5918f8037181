/** Reads requests and writes responses of the REST API. */
import type { Context } from 'hono';
import { RegistryError } from '../registry-error.ts';
import { parseBody, type Body } from './fields.ts';

/** Content types of a response, in order of preference. */
const JSON_TYPES = [
  'application/vnd.schemaregistry.v1+json',
  'application/vnd.schemaregistry+json',
  'application/json',
] as const;
const BODY_TYPES: readonly string[] = [...JSON_TYPES, 'application/octet-stream'];

/** Limit of a request body. A record of `_schemas` has 1 MiB at most. */
const MAX_BODY_BYTES = 10 * 1024 * 1024;

export const bodyOf = async (context: Context): Promise<Body> =>
  parseBody(new TextDecoder().decode(await bytesOf(context)));

const tooLarge = (): RegistryError => new RegistryError(413, `a request has at most ${MAX_BODY_BYTES} bytes`);

const received = new WeakMap<Context, Promise<Uint8Array>>();

/** The body of the request, which is read once. Rejects with RegistryError 413 above the limit. */
export function bytesOf(context: Context): Promise<Uint8Array> {
  const bytes = received.get(context) ?? receive(context);
  received.set(context, bytes);
  return bytes;
}

async function receive({ req }: Context): Promise<Uint8Array> {
  try {
    // `checkHeaders` has checked an announced length.
    if (req.header('content-length') !== undefined) return new Uint8Array(await req.arrayBuffer());
    const chunks: Uint8Array[] = [];
    let length = 0;
    for await (const chunk of (req.raw.body?.values({ preventCancel: true }) ?? []) as AsyncIterable<Uint8Array>) {
      length += chunk.length;
      if (length > MAX_BODY_BYTES) throw tooLarge();
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  } catch (error) {
    throw error instanceof RegistryError ? error : new RegistryError(400, 'The body of the request is incomplete');
  }
}

export function checkHeaders(context: Context): void {
  if (Number(context.req.header('content-length') ?? 0) > MAX_BODY_BYTES) throw tooLarge();
  const type = context.req.header('content-type')?.split(';')[0]?.trim().toLowerCase();
  const hasBody = context.req.method === 'POST' || context.req.method === 'PUT';
  if (hasBody && type !== undefined && type !== '' && !BODY_TYPES.includes(type))
    throw new RegistryError(415, 'HTTP 415 Unsupported Media Type');
  if (responseType(context) === undefined) throw new RegistryError(406, 'HTTP 406 Not Acceptable');
}

/** The accepted content type with the highest quality; undefined if the client accepts none of them. */
function responseType(context: Context): string | undefined {
  const accepted = (context.req.header('accept') || '*/*').split(',').map((each) => {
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

export const text = (context: Context, body: string): Response =>
  context.body(body, 200, { 'content-type': responseType(context) ?? JSON_TYPES[0] });

/** The HTTP status is the first three digits of the code. */
export function failure(context: Context, code: number, message: string): Response {
  const status = Number(String(code).slice(0, 3));
  const type = responseType(context) ?? JSON_TYPES[0];
  return new Response(JSON.stringify({ error_code: code, message }), { status, headers: { 'content-type': type } });
}
