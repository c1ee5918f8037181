import type { RequestOptions } from 'node:https';
import { nodeHttp, nodeHttps } from '../../base/index.ts';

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

/** @param tls returns the options for a request to an `https:` URL */
export const httpSender =
  (tls: () => RequestOptions): SendHttpRequest =>
  async (url, request) => {
    const { status, headers, body } = await plainHttpSender(tls)(url, request);
    // Responses with these status codes must not have a body.
    return new Response([204, 205, 304].includes(status) ? null : body, { status, headers });
  };

/** Like `httpSender`, for callers that need no `Response`. */
export const plainHttpSender =
  (tls: () => RequestOptions): ((url: string, request: HttpRequest) => Promise<ReceivedResponse>) =>
  async (url, { method, headers, body, timeoutMs, maxResponseBytes = Infinity }) => {
    const isSecure = url.startsWith('https:');
    const { request } = isSecure ? nodeHttps() : nodeHttp();
    const secure = isSecure ? tls() : {};
    const options: RequestOptions = {
      ...secure,
      method,
      headers: { ...headers, 'content-length': String(body.byteLength) },
      // An agent would open the connection itself.
      ...(secure.createConnection === undefined && { agent: false }),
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
      sent.on('error', failed);
      sent.end(body);
    });
  };
