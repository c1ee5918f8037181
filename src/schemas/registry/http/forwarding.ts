import type { Context, MiddlewareHandler } from 'hono';
import { messageOf } from '../../../base/index.ts';
import type { HttpClient, SendHttpRequest } from '../../../adapters/http/index.ts';
import type { Elections } from '../election/index.ts';
import { RegistryError } from '../registry-error.ts';
import { bytesOf } from './exchange.ts';

/** Header of forwarded requests, as in Confluent's registry. */
export const FORWARDED = 'x-forward';
/** Names the client of a forwarded request, whose certificate and address the elected registry cannot see. */
const ORIGINAL_CLIENT = 'x-ottla-client';
const PASSED_ON = ['content-type', 'accept', 'authorization', 'x-request-id'] as const;
const TIMEOUT_MS = 60_000;

const WRITING_POST =
  /^(\/contexts\/[^/]+)?\/(subjects\/[^/]+\/versions(\/[^/]+\/tags)?|associations(:batchMutate)?)\/?$/;

/** Whether a request writes. Other POST requests are look-ups and compatibility checks. */
export const isWrite = ({ method, path }: { readonly method: string; readonly path: string }): boolean =>
  method === 'PUT' || method === 'DELETE' || (method === 'POST' && WRITING_POST.test(path));

/** Any client can send this header, so the result may only restrict the rights of a request. */
export function originalClientOf(context: Context): HttpClient | undefined {
  const header = context.req.header(ORIGINAL_CLIENT);
  if (header === undefined) return undefined;
  const fields = new URLSearchParams(header);
  return { address: fields.get('address') ?? '', user: fields.get('user') ?? undefined };
}

/** Forwards writing requests to the elected registry, with the credentials of the client. */
export function forwardWrites(elections: Pick<Elections, 'leader'>, httpRequest: SendHttpRequest): MiddlewareHandler {
  return async (context, next) => {
    if (!isWrite(context.req)) return next();
    const leader = await elections.leader();
    if (leader === 'this registry') return next();
    if (leader === undefined || context.req.header(FORWARDED) !== undefined)
      throw new RegistryError(50004, 'Request failed since leader is unknown');
    const { pathname, search } = new URL(context.req.url);
    const { address, user } = context.env as HttpClient;
    const headers: Record<string, string> = { [FORWARDED]: 'true' };
    // The broker's own requests have no address.
    if (address !== '')
      headers[ORIGINAL_CLIENT] = String(new URLSearchParams({ address, ...(user !== undefined && { user }) }));
    for (const name of PASSED_ON) {
      const value = context.req.header(name);
      if (value !== undefined) headers[name] = value;
    }
    const body = await bytesOf(context);
    try {
      return await httpRequest(`${leader.url}${pathname}${search}`, {
        method: context.req.method,
        headers,
        body,
        timeoutMs: TIMEOUT_MS,
      });
    } catch (error) {
      const why = messageOf(error);
      throw new RegistryError(50003, `Error while forwarding the request to the leader ${leader.url}: ${why}`);
    }
  };
}
