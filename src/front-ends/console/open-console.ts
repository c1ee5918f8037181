import { systemClock, type Logger } from '../../base/index.ts';
import { formatUrl, HttpListener, type HttpAddress, type HttpSecurity } from '../../adapters/http/index.ts';
import { takesSecrets } from '../caller/index.ts';
import type { ConsoleApp } from './server/console-app.ts';
import type { ConsoleTarget } from './target.ts';

const MAX_CONNECTIONS = 200;
const TIMEOUT_MS = 120_000;

export interface ConsoleOptions extends HttpAddress {
  /** Origins besides its own under which browsers reach the console, such as that of a proxy. */
  readonly allowedOrigins?: readonly string[];
  /** Whether the console takes any free port if `port` is not available. */
  readonly mayMove?: boolean;
  /** The TLS handshake; undefined for plain HTTP. */
  readonly secure?: HttpSecurity['secure'];
  /** Called for the first connection. */
  readonly target: () => ConsoleTarget;
  readonly logger: Logger;
}

export interface OpenConsole {
  readonly url: string;
  close(): Promise<void>;
}

/** Until a browser connects, the console is only a listening socket. Rejects with the system's error, such as EADDRINUSE. */
export async function openConsole(options: ConsoleOptions): Promise<OpenConsole> {
  const { host, port, allowedOrigins = [], mayMove, secure, target, logger } = options;
  let app: ConsoleApp | undefined;
  const listener = new HttpListener({
    name: 'the console',
    listener: { host, port, allowedOrigins },
    security: { secure, signIn: undefined },
    takesSecrets: () => takesSecrets(target()),
    maxConnections: MAX_CONNECTIONS,
    keepsAlive: true,
    timeoutMs: TIMEOUT_MS,
    hasPages: true,
    load: async () => {
      const { ConsoleApp } = await import('./server/console-app.ts');
      return (app = new ConsoleApp(target(), logger, allowedOrigins.length > 0)).answer;
    },
    clock: systemClock,
    logger,
  });
  try {
    return {
      url: formatUrl({ host, port: await listener.open(), hasTls: secure !== undefined }),
      async close() {
        await listener.close();
        app?.close();
      },
    };
  } catch (error) {
    if (mayMove !== true || port === 0) throw error;
    return openConsole({ ...options, port: 0 });
  }
}
