import { InvalidArgumentError, Option } from 'commander';
import { isServiceVariable } from '../../config/index.ts';
import { parseOrigin } from '../../adapters/http/index.ts';
import { parsePort } from './console-options.ts';

export function parseOrigins(text: string, before: readonly string[] = []): string[] {
  const origins = text.split(',').map((each) => parseOrigin(each.trim()));
  if (origins.every((origin) => origin !== undefined)) return [...before, ...origins];
  throw new InvalidArgumentError('write an origin such as http://localhost:3000, or * for all.');
}

export function parseAdvertisedUrl(text: string): string {
  if (/^https?:\/\/[^\s?#@,]+$/.test(text) && URL.canParse(text)) return text.replace(/\/+$/, '');
  throw new InvalidArgumentError('write one URL such as http://proxy-1:8082.');
}

/** @param prefix `proxy-` for `ottla start` */
export function proxyOptions(
  prefix: string,
  ofPort: string,
): [port: Option, host: Option, origin: Option, url: Option] {
  const port = new Option(`--${prefix}port <port>`, ofPort).argParser(parsePort);
  const variable = 'OTTLA_PROXY_PORT';
  return [
    isServiceVariable(variable, process.env[variable]) ? port : port.env(variable),
    new Option(`--${prefix}host <address>`, 'address for the HTTP proxy; 0.0.0.0 for all (default localhost)').env(
      'OTTLA_PROXY_HOST',
    ),
    new Option(`--${prefix}origin <url>`, 'an origin whose web pages may use the HTTP proxy, or * for all')
      .env('OTTLA_PROXY_ORIGIN')
      .argParser(parseOrigins),
    new Option(
      `--${prefix}advertised-url <url>`,
      "the URL of this HTTP proxy in a consumer's base_uri (default the URL of the request)",
    )
      .env('OTTLA_PROXY_ADVERTISED_URL')
      .argParser(parseAdvertisedUrl),
  ];
}
