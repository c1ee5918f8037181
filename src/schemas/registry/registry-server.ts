import {
  HttpListener,
  type HttpClient,
  type HttpEndpoint,
  type HttpListenerOptions,
  type HttpSecurity,
  type RequestHandler,
} from '../../adapters/http/index.ts';
import type { Registry, RequestHandlerOptions } from './request-handler.ts';
import type { RegistrySettings } from './settings.ts';

export interface RegistryServerOptions extends RequestHandlerOptions, Pick<HttpListenerOptions, 'keptPorts'> {
  readonly listener: HttpEndpoint & Pick<RegistrySettings, 'release'>;
  readonly security: HttpSecurity | undefined;
  /** The name of this machine for other registries, if the listener is on all interfaces. */
  readonly advertisedHost: string;
}

const MAX_CONNECTIONS = 1_000;
const TIMEOUT_MS = 60_000;

/** Recognised by its identity, which no request from the network can have. */
const THIS_PROCESS: HttpClient = { address: '', user: undefined };

/** Serves the schema registry. Its code is loaded for the first connection, and the state of `_schemas` for the first request. */
export class RegistryServer {
  readonly #options: RegistryServerOptions;
  readonly #http: HttpListener;
  #port = 0;
  #registry: Registry | undefined;

  constructor(options: RegistryServerOptions) {
    this.#options = options;
    this.#http = new HttpListener({
      name: 'the schema registry',
      listener: options.listener,
      security: options.security,
      keptPorts: options.keptPorts,
      maxConnections: MAX_CONNECTIONS,
      timeoutMs: TIMEOUT_MS,
      keepsAlive: true,
      load: () => this.#load(),
      clock: options.networkClock,
      logger: options.logger,
    });
  }

  /** Resolves to the port. Rejects with the system's error, such as EADDRINUSE. */
  async open(): Promise<number> {
    return (this.#port = await this.#http.open());
  }

  /** Answers a request of this process, which has all rights. */
  readonly answer = async (request: Request): Promise<Response> => (await this.#load())(request, THIS_PROCESS);

  async close(): Promise<void> {
    await this.#http.close();
    await this.#registry?.close();
  }

  async #load(): Promise<RequestHandler> {
    const { openRegistry } = await import('./request-handler.ts');
    const { listener, advertisedHost, isAuthorized } = this.#options;
    const options: RequestHandlerOptions = {
      ...this.#options,
      release: listener.release,
      isAuthorized: isAuthorized && ((client, ...asked) => client === THIS_PROCESS || isAuthorized(client, ...asked)),
    };
    this.#registry ??= openRegistry(options, {
      scheme: listener.hasTls ? 'https' : 'http',
      host: listener.host || advertisedHost,
      port: this.#port,
    });
    return this.#registry.fetch;
  }
}
