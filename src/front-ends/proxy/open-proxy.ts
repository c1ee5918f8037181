import { systemClock, type Clock, type Logger } from '../../base/index.ts';
import { formatUrl, HttpListener, type HttpAddress, type HttpSecurity } from '../../adapters/http/index.ts';
import { takesSecrets, type ServedCluster } from '../caller/index.ts';
import type { ProxyApp } from './server/proxy-app.ts';

/** Each consumer instance can have one, and producers need some more. */
const MAX_CONNECTIONS = 2_500;
const TIMEOUT_MS = 120_000;

export interface ProxyOptions extends HttpAddress {
  readonly allowedOrigins?: readonly string[] | undefined;
  /** The URL under which clients reach this process, for `base_uri`. By default that of each request. */
  readonly advertisedUrl?: string | undefined;
  /** The TLS handshake; undefined for plain HTTP. */
  readonly secure?: HttpSecurity['secure'];
  /** Called for the first connection. Its properties must have no credentials. */
  readonly target: () => ServedCluster;
  readonly logger: Logger;
  /** For the lifetimes of sign-ins and consumer instances. */
  readonly clock: Clock;
}

export interface OpenProxy {
  readonly url: string;
  /** For a test broker whose state is replaced: forgets consumer instances, users and schemas. */
  reset(): Promise<void>;
  /** Its consumer instances commit and leave their groups. */
  close(): Promise<void>;
}

/** Rejects with the system's error, such as EADDRINUSE. */
export async function openProxy(options: ProxyOptions): Promise<OpenProxy> {
  const { host, port, allowedOrigins = [], advertisedUrl, secure, target, logger, clock } = options;
  const hasTls = secure !== undefined;
  let app: ProxyApp | undefined;
  const listener = new HttpListener({
    name: 'the HTTP proxy',
    listener: { host, port, allowedOrigins },
    security: { secure, signIn: undefined },
    takesSecrets: () => takesSecrets(target()),
    maxConnections: MAX_CONNECTIONS,
    keepsAlive: true,
    timeoutMs: TIMEOUT_MS,
    load: async () => {
      const { ProxyApp } = await import('./server/proxy-app.ts');
      app = new ProxyApp({ target: target(), logger, clock, hasTls, advertisedUrl });
      return { plain: app.answer };
    },
    clock: systemClock,
    logger,
  });
  return {
    url: formatUrl({ host: ['0.0.0.0', '::'].includes(host) ? '' : host, port: await listener.open(), hasTls }),
    reset: async () => app?.reset(),
    async close() {
      await listener.close();
      await app?.close();
    },
  };
}
