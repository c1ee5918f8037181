/**
 * Keeps web pages out of the HTTP interfaces. A page can make a browser send requests to any address, and can read the responses
 * if its own host name resolves to that address (DNS rebinding). Requests of other programs pass, whatever host they name.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';

export interface BrowserRules {
  /** Origins whose pages may use the interface, as `parseOrigin` returns them. */
  readonly allowedOrigins: readonly string[];
  /** Names of this machine besides `localhost`, in lower case. */
  readonly hostNames: readonly string[];
  /** With TLS, the browser checks the host name against the certificate. */
  readonly hasTls: boolean;
  /** Whether the interface has pages of its own, which may use it. */
  readonly hasPages?: boolean | undefined;
}

interface RequestHead {
  readonly method?: string | undefined;
  readonly headers: IncomingHttpHeaders;
}

const ANY_ORIGIN = '*';
/** Time for which a browser may reuse the response to a preflight request, s. */
const PREFLIGHT_SECONDS = 1800;

/** Returns `*`, or `scheme://host[:port]` as browsers send it; undefined for other text. */
export function parseOrigin(text: string): string | undefined {
  if (text === ANY_ORIGIN) return text;
  if (!/^[a-z][a-z\d+.-]*:\/\/[^/?#@*\s]+\/?$/i.test(text) || !URL.canParse(text)) return undefined;
  const { protocol, host } = new URL(text);
  return `${protocol}//${host}`;
}

/** The reason to refuse a request; undefined if it may pass. */
export function browserRefusal({ method, headers }: RequestHead, rules: BrowserRules): string | undefined {
  const { origin, host = '', 'sec-fetch-site': site = 'none' } = headers;
  if (rules.allowedOrigins.includes(ANY_ORIGIN) || !isFromBrowser(headers)) return undefined;
  if (origin !== undefined && !isOwnPage(headers, rules))
    return rules.allowedOrigins.includes(origin) ? undefined : `the origin ${origin} is not allowed`;
  if (!isOwnHost(host, rules)) return `a browser may not use the host name ${host}; use localhost or an IP address`;
  // A page cannot read the document that one of its links opens.
  const followsLink = method === 'GET' && headers['sec-fetch-dest'] === 'document';
  return site === 'none' || site === 'same-origin' || followsLink
    ? undefined
    : 'requests from web pages are not allowed';
}

/** Whether a browser asks for permission to send a request (CORS). It sends no credentials with this question. */
export const isPreflight = ({ method, headers }: RequestHead): boolean =>
  method === 'OPTIONS' && headers.origin !== undefined && headers['access-control-request-method'] !== undefined;

/** The CORS headers of the response to a request that may pass. */
export function corsHeaders(request: RequestHead, rules: BrowserRules): Record<string, string> {
  const { allowedOrigins } = rules;
  const { origin, 'access-control-request-headers': requested = '' } = request.headers;
  if (origin === undefined || isOwnPage(request.headers, rules)) return {};
  return {
    vary: 'Origin',
    // Only a named origin may use the password that the browser has stored.
    ...(allowedOrigins.includes(origin)
      ? { 'access-control-allow-origin': origin, 'access-control-allow-credentials': 'true' }
      : { 'access-control-allow-origin': ANY_ORIGIN }),
    ...(isPreflight(request) && {
      'access-control-allow-methods': 'GET, HEAD, POST, PUT, DELETE',
      'access-control-allow-headers': requested,
      'access-control-max-age': String(PREFLIGHT_SECONDS),
    }),
  };
}

/**
 * Browsers send `Origin` with every method but GET and HEAD, and `Sec-Fetch-Site` only to localhost and over TLS. Other requests
 * are recognized by the user agent, which PowerShell imitates, or by `Priority` (RFC 9218).
 */
function isFromBrowser(headers: IncomingHttpHeaders): boolean {
  if (['origin', 'sec-fetch-site', 'priority'].some((name) => headers[name] !== undefined)) return true;
  const agent = headers['user-agent'] ?? '';
  return agent.startsWith('Mozilla/') && !agent.includes('PowerShell/');
}

const isOwnPage = ({ origin, host }: IncomingHttpHeaders, { hasPages, hasTls }: BrowserRules): boolean =>
  hasPages === true && origin === `${hasTls ? 'https' : 'http'}://${host}`;

function isOwnHost(host: string, { allowedOrigins, hostNames, hasTls }: BrowserRules): boolean {
  const name = host.toLowerCase().replace(/\.?(:\d*)?$/, '');
  return (
    hasTls ||
    isIP(name.replace(/^\[(.*)\]$/, '$1')) !== 0 ||
    /(^|\.)localhost$/.test(name) ||
    hostNames.includes(name) ||
    allowedOrigins.some((origin) => new URL(origin).hostname === name)
  );
}
