import type { IncomingHttpHeaders, ServerResponse } from 'node:http';

/** A response without the classes of `fetch`, whose first use blocks the event loop for about 30 ms. */
export interface PlainResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** Pieces are requested as fast as the client reads them. */
  readonly body: string | AsyncIterable<string>;
}

/** A request without the classes of `fetch`, which allow no body with GET. */
export interface PlainRequest {
  readonly method: string;
  readonly path: string;
  /** Without the question mark. */
  readonly query: string;
  readonly headers: IncomingHttpHeaders;
  /** Rejects if the body is incomplete. */
  readonly body: AsyncIterable<Buffer>;
  /** Whether the client has closed the connection. */
  isAbandoned(): boolean;
}

/**
 * Rejects if the body does. The connection is then closed, so that the client cannot take a part for the whole.
 * @param onPiece called for each piece of a streamed body
 */
export async function sendPlain(
  { status, headers, body }: PlainResponse,
  response: ServerResponse,
  onPiece?: () => void,
): Promise<void> {
  if (typeof body === 'string') {
    response.writeHead(status, { ...headers, 'content-length': Buffer.byteLength(body) }).end(body);
    return;
  }
  response.writeHead(status, headers);
  let goOn = (): void => {};
  response.on('drain', () => goOn()).on('close', () => goOn());
  try {
    for await (const piece of response.req.method === 'HEAD' ? [] : body) {
      if (response.destroyed) return;
      onPiece?.();
      if (!response.write(piece)) await new Promise<void>((done) => (goOn = done));
    }
    response.end();
  } catch (error) {
    response.destroy();
    throw error;
  }
}
