import { InvalidArgumentError, Option } from 'commander';
import { CLUSTER_FLAGS } from '../../settings/index.ts';
import { MAX_PORT } from '../../base/index.ts';
import { isServiceVariable } from '../../config/index.ts';
import { parseOrigin } from '../../adapters/http/index.ts';

export function parsePort(text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value > MAX_PORT) throw new InvalidArgumentError('a port is a number from 0 to 65535.');
  return value;
}

function parseOrigins(text: string, before: readonly string[] = []): string[] {
  const origins = text.split(',').map((each) => parseOrigin(each.trim()));
  if (origins.every((origin) => origin !== undefined) && !origins.includes('*')) return [...before, ...origins];
  throw new InvalidArgumentError('write an origin such as https://kafka.example.com.');
}

function parseWorkerUrl(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isPlain =
    url !== undefined && /^https?:$/.test(url.protocol) && url.search + url.hash === '' && !url.pathname.includes(',');
  if (isPlain && !/%(?![\da-f]{2})/i.test(url.username + url.password)) return url.href;
  throw new InvalidArgumentError('write one URL such as http://connect:8083.');
}

function portOption(flags: string): Option {
  const option = new Option(flags, CLUSTER_FLAGS.consolePort.description);
  const variable = 'OTTLA_CONSOLE_PORT';
  return (isServiceVariable(variable, process.env[variable]) ? option : option.env(variable)).argParser(parsePort);
}

/** @param prefix `console-` for `ottla start` */
export const consoleOptions = (
  prefix: string,
): [port: Option, host: Option, origin: Option, readOnly: Option, connect: Option] => [
  portOption(`--${prefix}port <port>`),
  new Option(`--${prefix}host <address>`, 'address for the web console; 0.0.0.0 for all (default localhost)').env(
    'OTTLA_CONSOLE_HOST',
  ),
  new Option(`--${prefix}origin <url>`, 'a URL under which browsers reach the web console, such as that of a proxy')
    .env('OTTLA_CONSOLE_ORIGIN')
    .argParser(parseOrigins),
  new Option(`--${prefix}read-only`, 'let the web console change nothing').env('OTTLA_CONSOLE_READ_ONLY'),
  new Option(`--${prefix}connect <url>`, 'the URL of a Kafka Connect worker for the web console')
    .env('OTTLA_CONSOLE_CONNECT_URL')
    .argParser(parseWorkerUrl),
];
