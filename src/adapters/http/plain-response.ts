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
  /** Resolves to true when the system has taken the whole response, and to false if the connection closes before. */
  readonly sent: Promise<boolean>;
}

/** A larger body waits for its client as bytes. As text it would stay on the heap too. */
const MAX_TEXT_LENGTH = 16 * 1024;

/**
 * Rejects if the body does. The connection is then closed, so that the client cannot take a part for the whole.
 * @param sent as in PlainRequest
 * @param onPiece called for each piece of a streamed body
 */
export async function sendPlain(
  { status, headers, body }: PlainResponse,
  response: ServerResponse,
  sent: Promise<boolean>,
  onPiece?: () => void,
): Promise<void> {
  if (typeof body === 'string') {
    const content = body.length > MAX_TEXT_LENGTH ? Buffer.from(body) : body;
    response.writeHead(status, { ...headers, 'content-length': Buffer.byteLength(content) }).end(content);
    return;
  }
  response.writeHead(status, headers);
  let goOn = (): void => {};
  const state = { isClosed: false };
  response.on('drain', () => goOn());
  void sent.then(() => {
    state.isClosed = true;
    goOn();
  });
  try {
    for await (const piece of response.req.method === 'HEAD' ? [] : body) {
      if (state.isClosed) return;
      onPiece?.();
      if (!response.write(piece)) await new Promise<void>((done) => (goOn = done));
    }
    response.end();
  } catch (error) {
    response.destroy();
    throw error;
  }
}
