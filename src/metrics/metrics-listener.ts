import type { Clock, Logger } from '../base/index.ts';
import { HttpListener, type HttpListenerOptions, type HttpSecurity, type RequestHandler } from '../http/index.ts';
import type { Health } from './health.ts';
import type { MetricsPage } from './page.ts';

const MAX_CONNECTIONS = 32;

/** Time that a client has to send its request, and to read the response, ms. */
const DEADLINE_MS = 30_000;

/** Bytes of a page that are sent in one turn of the event loop. */
const BYTES_PER_TURN = 256 * 1024;

/** The page at `/`. */
const CONTENTS = `<!doctype html>
<title>Ottla</title>
<ul>
  <li><a href="/metrics">/metrics</a>: figures in Prometheus's text format</li>
  <li><a href="/health">/health</a>: whether the broker serves, as JSON</li>
  <li><a href="/ready">/ready</a>, <a href="/live">/live</a>: for the probes of Kubernetes</li>
</ul>
`;

export interface MetricsListenerOptions {
  readonly listener: HttpListenerOptions['listener'];
  readonly security?: HttpSecurity | undefined;
  /** Called on the first scrape. */
  readonly page: () => Promise<MetricsPage>;
  readonly health: () => Health;
  /** Empty if the broker is ready. */
  readonly reasonsNotReady: () => readonly string[];
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Serves `/metrics` and the pages about health, with one request per connection. */
export class MetricsListener {
  readonly #options: MetricsListenerOptions;
  readonly #http: HttpListener;
  #page: Promise<MetricsPage> | undefined;

  constructor(options: MetricsListenerOptions) {
    this.#options = options;
    const { listener, security, clock, logger } = options;
    this.#http = new HttpListener({
      name: 'metrics',
      listener,
      security,
      maxConnections: MAX_CONNECTIONS,
      keepsAlive: false,
      timeoutMs: DEADLINE_MS,
      load: () => this.#load(),
      clock,
      logger,
    });
  }

  /**
   * Resolves to the port. If it cannot listen, logs a warning and resolves to undefined, because the broker works without
   * metrics.
   */
  async open(): Promise<number | undefined> {
    const { listener, logger } = this.#options;
    try {
      return await this.#http.open();
    } catch (error) {
      const where = `${listener.host === '' ? '*' : listener.host}:${listener.port}`;
      const { code, message } = error as NodeJS.ErrnoException;
      const why = code === 'EADDRINUSE' ? 'the port is in use' : message;
      logger.warn(
        `metrics are not shown: cannot listen on ${where}, ${why}; choose another port (--metrics-port) or none (--no-metrics)`,
      );
      return undefined;
    }
  }

  /** Stops listening and closes all connections. */
  close(): Promise<void> {
    return this.#http.close();
  }

  async #load(): Promise<RequestHandler> {
    const { Hono } = await import('hono');
    const app = new Hono();
    app.get('/metrics', async (context) => {
      this.#page ??= this.#options.page();
      const page = await this.#page;
      const pieces = await page.render();
      const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
      const headers = { 'content-type': page.contentType, 'content-length': String(length) };
      return context.body(inTurns(pieces, this.#options.clock), 200, headers);
    });
    app.get('/health', (context) => {
      const health = this.#options.health();
      return context.json(health, health.status === 'serving' ? 200 : 503);
    });
    app.get('/ready', (context) => {
      const reasons = this.#options.reasonsNotReady();
      return context.json({ ready: reasons.length === 0, reasons }, reasons.length === 0 ? 200 : 503);
    });
    app.get('/live', (context) => context.json({ live: true }));
    for (const path of ['/metrics', '/health', '/ready', '/live'])
      app.all(path, (context) => context.text('only GET and HEAD are allowed\n', 405, { allow: 'GET, HEAD' }));
    app.get('/', (context) => context.html(CONTENTS));
    app.notFound((context) => context.text('not found; use /metrics or /health\n', 404));
    app.onError((error, context) => {
      this.#options.logger.error('metrics cannot be shown', { error });
      return context.text('the metrics could not be rendered; see the log\n', 500);
    });
    return app.fetch;
  }
}

function inTurns(pieces: readonly Buffer[], clock: Clock): ReadableStream<Uint8Array> {
  let next = 0;
  return new ReadableStream({
    pull: async (stream) => {
      if (next > 0) await new Promise<void>((goOn) => clock.endOfTurn(goOn));
      for (let bytes = 0; next < pieces.length && bytes < BYTES_PER_TURN; next++) {
        const piece = pieces[next] as Buffer;
        stream.enqueue(piece);
        bytes += piece.length;
      }
      if (next === pieces.length) stream.close();
    },
  });
}
