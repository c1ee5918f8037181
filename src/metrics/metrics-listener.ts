import type { Clock, Logger } from '../base/index.ts';
import { HttpListener, type HttpListenerOptions, type PlainResponse } from '../adapters/http/index.ts';
import type { Health } from './health.ts';
import type { MetricsPage } from './page.ts';

const MAX_CONNECTIONS = 32;

/** Time that a client has to send its request, and to read the response, ms. */
const DEADLINE_MS = 30_000;

const TEXT = { 'content-type': 'text/plain; charset=UTF-8' };

/** The page at `/`. */
const CONTENTS = `<!doctype html>
<title>Ottla</title>
<ul>
  <li><a href="/metrics">/metrics</a>: figures in Prometheus's text format</li>
  <li><a href="/health">/health</a>: whether the broker serves, as JSON</li>
  <li><a href="/ready">/ready</a>, <a href="/live">/live</a>: for the probes of Kubernetes</li>
</ul>
`;

export interface MetricsListenerOptions extends Pick<HttpListenerOptions, 'listener' | 'security' | 'keptPorts'> {
  /** Called on the first scrape. */
  readonly page: () => Promise<MetricsPage>;
  readonly health: () => Health | Promise<Health>;
  /** Empty if the broker is ready. */
  readonly reasonsNotReady: () => readonly string[] | Promise<readonly string[]>;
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
    const { listener, security, keptPorts, clock, logger } = options;
    this.#http = new HttpListener({
      name: 'metrics',
      listener,
      security,
      keptPorts,
      maxConnections: MAX_CONNECTIONS,
      keepsAlive: false,
      // Probes cannot sign in, and these pages name no topic or group.
      openPaths: ['/', '/health', '/ready', '/live'],
      timeoutMs: DEADLINE_MS,
      load: () => Promise.resolve({ plain: ({ method, path }) => this.#answer(method, path) }),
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

  async #answer(method: string, path: string): Promise<PlainResponse> {
    const page = this.#pageAt(path);
    if (page === undefined) return { status: 404, headers: TEXT, body: 'not found; use /metrics or /health\n' };
    if (method === 'GET' || method === 'HEAD') return page();
    return { status: 405, headers: { ...TEXT, allow: 'GET, HEAD' }, body: 'only GET and HEAD are allowed\n' };
  }

  #pageAt(path: string): (() => PlainResponse | Promise<PlainResponse>) | undefined {
    switch (path) {
      case '/metrics':
        return async () => {
          const page = await (this.#page ??= this.#options.page());
          return { status: 200, headers: { 'content-type': page.contentType }, body: await page.render() };
        };
      case '/health':
        return async () => {
          const health = await this.#options.health();
          return verdict(health.status === 'serving', health);
        };
      case '/ready':
        return async () => {
          const reasons = await this.#options.reasonsNotReady();
          return verdict(reasons.length === 0, { ready: reasons.length === 0, reasons });
        };
      case '/live':
        return () => verdict(true, { live: true });
      case '/':
        return () => ({ status: 200, headers: { 'content-type': 'text/html; charset=UTF-8' }, body: CONTENTS });
      default:
        return undefined;
    }
  }
}

const verdict = (isGood: boolean, body: object): PlainResponse => ({
  status: isGood ? 200 : 503,
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify(body),
});
