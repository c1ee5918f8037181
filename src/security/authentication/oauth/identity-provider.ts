/** Access to the endpoints of an identity provider. */
import { resolve } from 'node:path';
import { unescape } from 'node:querystring';
import { fileURLToPath } from 'node:url';
import { withoutByteOrderMark, type FileSystem } from '../../../base/index.ts';
import { plainHttpSender, type HttpRequest } from '../../../adapters/http/index.ts';
import type { JaasModule } from '../sasl/jaas.ts';
import { SecuritySettingsError } from '../security-settings-error.ts';
import { clientOptions } from '../tls/tls-client.ts';
import { readClientTls } from '../tls/tls-settings.ts';

export const PROVIDER_TIMEOUT_MS = 10_000;
const MAX_RESPONSE_BYTES = 4 * 1024 * 1024;
const MAX_REDIRECTS = 5;

interface ProviderResponse {
  readonly status: number;
  readonly ok: boolean;
  readonly text: string;
}

export interface HttpEndpoint {
  /** For messages; without the parts of the URL that can have secrets. */
  readonly name: string;
  /** Rejects if there is no response. */
  send(request: HttpRequest): Promise<ProviderResponse>;
}

export type Endpoint = HttpEndpoint | { readonly name: string; readonly path: string };

/**
 * Reads the URL in a config. The `ssl.*` options of the JAAS config apply to it (JaasOptionsUtils). Throws SecuritySettingsError.
 */
export function readEndpoint(config: string, text: string, { options }: JaasModule, fs: FileSystem): Endpoint {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol === 'file:' && url.host === '') {
    const path = /^file:\//i.test(text) ? fileURLToPath(url) : resolve(text.slice('file:'.length));
    return { name: path, path };
  }
  // The keys of a test broker, which has no files.
  if (url?.protocol === 'data:') {
    const response = { status: 200, ok: true, text: unescape(url.pathname.slice(url.pathname.indexOf(',') + 1)) };
    return { name: 'data:', send: async () => response };
  }
  if (url === undefined || !['http:', 'https:'].includes(url.protocol))
    throw new SecuritySettingsError(`${config} must be an http, https or file URL`);
  const tls = readClientTls(url.protocol === 'https:' ? options : new Map(), fs);
  const sender = plainHttpSender(() => clientOptions(tls));
  const send = async (to: URL, request: HttpRequest, redirects: number): Promise<ProviderResponse> => {
    const {
      status,
      headers: { location },
      body,
    } = await sender(to.href, { ...request, maxResponseBytes: MAX_RESPONSE_BYTES });
    const response = { status, ok: status < 300, text: withoutByteOrderMark(body).toString() };
    // Other requests carry credentials, which are meant for the configured address only.
    if (request.method !== 'GET' || response.ok || location === undefined || redirects === MAX_REDIRECTS)
      return response;
    const next = new URL(location, to);
    return ['https:', to.protocol].includes(next.protocol) ? send(next, request, redirects + 1) : response;
  };
  return { name: url.origin + url.pathname, send: (request) => send(url, request, 0) };
}

/** Undefined for other text. The message of a SyntaxError would quote the text, which can have secrets. */
export function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
