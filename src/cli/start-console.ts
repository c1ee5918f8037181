/** The console of `ottla start`: its flags, and its lines of the ready message. */
import { InvalidArgumentError, Option } from 'commander';
import type { Logger } from '../base/index.ts';
import type { NodeSettings } from '../broker/index.ts';
import { needsTls, openConsole, type ConsoleTarget } from '../console/index.ts';
import { isLoopback, parseOrigin, type HttpEndpoint, type HttpSecurity } from '../http/index.ts';
import { ListenError } from '../server/index.ts';
import { hasSecurity, httpRequiresSignIn } from './open-access.ts';

/** The port of Confluent's Control Center. With 8080, the broker would take the port of many applications. */
export const DEFAULT_CONSOLE_PORT = 9021;

export interface ConsoleFlags {
  /** False with `--no-console`. */
  readonly console?: boolean;
  readonly consolePort?: number | undefined;
  readonly consoleHost?: string | undefined;
  readonly consoleOrigin?: readonly string[] | undefined;
}

export function parsePort(text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value > 65_535) throw new InvalidArgumentError('a port is a number from 0 to 65535.');
  return value;
}

function parseOrigins(text: string, before: readonly string[] = []): string[] {
  const origins = text.split(',').map((each) => parseOrigin(each.trim()));
  if (origins.every((origin) => origin !== undefined) && !origins.includes('*')) return [...before, ...origins];
  throw new InvalidArgumentError('write an origin such as https://kafka.example.com.');
}

/** @param prefix `console-` for `ottla start` */
export const consoleOptions = (prefix: string): [port: Option, host: Option, origin: Option] => [
  new Option(
    `--${prefix}port <port>`,
    `port for the web console (default ${DEFAULT_CONSOLE_PORT}, or a free one if that is busy)`,
  )
    .env('OTTLA_CONSOLE_PORT')
    .argParser(parsePort),
  new Option(`--${prefix}host <address>`, 'address for the web console; 0.0.0.0 for all (default localhost)').env(
    'OTTLA_CONSOLE_HOST',
  ),
  new Option(`--${prefix}origin <url>`, 'a URL under which browsers reach the web console, such as that of a proxy')
    .env('OTTLA_CONSOLE_ORIGIN')
    .argParser(parseOrigins),
];

interface Served {
  readonly target: () => ConsoleTarget;
  readonly logger: Logger;
  readonly secure?: HttpSecurity['secure'];
}

/** Resolves to the URL. Rejects with ListenError. The console stays open until the process ends. */
export async function listenForBrowsers(flags: ConsoleFlags, served: Served, defaultPort: number): Promise<string> {
  const { consoleHost, consolePort, consoleOrigin: allowedOrigins = [] } = flags;
  const address = { host: consoleHost || 'localhost', port: consolePort ?? defaultPort };
  try {
    const { url } = await openConsole({ ...served, ...address, allowedOrigins, mayMove: consolePort === undefined });
    return url.replace(/\/\/(0\.0\.0\.0|\[::\]):/, '//localhost:');
  } catch (cause) {
    throw new ListenError({ name: 'console', ...address }, cause as NodeJS.ErrnoException);
  }
}

export interface OwnConsole extends Omit<Served, 'secure'> {
  readonly settings: NodeSettings;
  readonly security: (endpoint: HttpEndpoint) => HttpSecurity | undefined | Promise<HttpSecurity | undefined>;
  /** Stops the brokers if the console cannot be opened. */
  readonly close: () => Promise<void>;
}

/** Resolves to the lines of the ready message. Rejects with ListenError only for an address that the user chose. */
export async function startConsole(
  flags: ConsoleFlags,
  { settings, security, close, ...served }: OwnConsole,
): Promise<string> {
  if (flags.console === false) return '';
  const isLocal = isLoopback(flags.consoleHost || 'localhost');
  const endpoint = { host: '', port: 0, hasTls: needsTls(settings, isLocal), hasUsers: false };
  try {
    const secure = endpoint.hasTls ? (await security(endpoint))?.secure : undefined;
    // Brokers on free ports run side by side, so none takes the usual port.
    const defaultPort = settings.listeners[0]?.port === 0 ? 0 : DEFAULT_CONSOLE_PORT;
    const url = await listenForBrowsers(flags, { ...served, secure }, defaultPort);
    const isOpen =
      (!isLocal || hasSecurity(settings)) &&
      !httpRequiresSignIn(settings.config, { ...endpoint, hasUsers: served.target().mechanisms !== undefined });
    const who = isLocal ? 'Programs on this machine' : 'Other machines';
    return `${isOpen ? `${who} can use the console without signing in\n` : ''}The console is on ${url}\n`;
  } catch (error) {
    if (error instanceof ListenError && (flags.consolePort ?? flags.consoleHost) === undefined) {
      served.logger.warn(`the broker runs without the console: ${error.message}`);
      return '';
    }
    await close();
    throw error;
  }
}
