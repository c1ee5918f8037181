import type { Agent } from 'node:http';
import type { RequestOptions } from 'node:https';

export interface HttpRequest {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
  readonly timeoutMs: number;
  /** By default, there is no limit. */
  readonly maxResponseBytes?: number;
}

/** Sends a request to another node. Redirects are not followed. */
export type SendHttpRequest = (url: string, request: HttpRequest) => Promise<Response>;

/** A response without the classes of `fetch`, whose first use blocks the event loop. */
interface ReceivedResponse {
  readonly status: number;
  readonly headers: { readonly 'content-type'?: string; readonly location?: string };
  readonly body: Buffer<ArrayBuffer>;
}

type SendPlainRequest = (url: string, request: HttpRequest) => Promise<ReceivedResponse>;

/** A firewall can drop an idle connection without a reset. */
const IDLE_MS = 2_000;

/** @param tls returns the options for a request to an `https:` URL */
export const httpSender =
  (tls: () => RequestOptions): SendHttpRequest =>
  async (url, request) => {
    const { status, headers, body } = await plainHttpSender(tls)(url, request);
    // Responses with these status codes must not have a body.
    return new Response([204, 205, 304].includes(status) ? null : body, { status, headers });
  };

/**
 * Like `httpSender`, for callers that need no `Response`.
 * @param keepsConnections whether GET requests reuse their connections. Others do not, because they could not be sent again
 */
export function plainHttpSender(tls: () => RequestOptions, { keepsConnections = false } = {}): SendPlainRequest {
  const agents = new Map<boolean, Agent>();
  const send: SendPlainRequest = async (url, given) => {
    const { method, headers, body, timeoutMs, maxResponseBytes = Infinity } = given;
    const isSecure = url.startsWith('https:');
    const { request, Agent } = isSecure
      ? process.getBuiltinModule('node:https')
      : process.getBuiltinModule('node:http');
    const isKept = keepsConnections && method === 'GET';
    if (isKept && !agents.has(isSecure)) agents.set(isSecure, new Agent({ keepAlive: true, timeout: IDLE_MS }));
    const secure = isSecure ? tls() : {};
    const options: RequestOptions = {
      ...secure,
      method,
      headers: { ...headers, 'content-length': String(body.byteLength) },
      // An agent would open the connection itself.
      ...(secure.createConnection === undefined && { agent: isKept && agents.get(isSecure) }),
      signal: AbortSignal.timeout(timeoutMs),
    };
    return new Promise((done, failed) => {
      const sent = request(url, options, (response) => {
        const chunks: Buffer[] = [];
        let bytes = 0;
        response.on('data', (chunk: Buffer) => {
          bytes += chunk.length;
          if (bytes <= maxResponseBytes) chunks.push(chunk);
          else response.destroy(new Error(`the response has more than ${maxResponseBytes} bytes`));
        });
        response.on('error', failed);
        response.on('end', () => {
          const { statusCode: status = 502, headers: received } = response;
          if (status < 200 || status > 599) return failed(new Error(`the response has the invalid status ${status}`));
          const { 'content-type': type, location } = received;
          done({
            status,
            headers: { ...(type && { 'content-type': type }), ...(location && { location }) },
            body: Buffer.concat(chunks),
          });
        });
      });
      // The server can close an idle connection at any time.
      sent.on('error', (error: NodeJS.ErrnoException) =>
        sent.reusedSocket && (error.code === 'ECONNRESET' || error.code === 'EPIPE')
          ? done(send(url, given))
          : failed(error),
      );
      sent.end(body);
    });
  };
  return send;
}
