/** Tokens of an identity provider, from a file or by the client credentials grant (KIP-768). */
import { decodeLeniently, type Clock, type FileSystem } from '../../../base/index.ts';
import type { HttpRequest } from '../../../adapters/http/index.ts';
import { jsonOf, PROVIDER_TIMEOUT_MS, readEndpoint, type HttpEndpoint } from '../oauth/identity-provider.ts';
import { SecuritySettingsError } from '../security-settings-error.ts';
import type { TokenSource } from './bearer-login.ts';
import { SignInError, type LoginConfig, type LoginEnvironment } from './login.ts';

export const TOKEN_ENDPOINT = 'sasl.oauthbearer.token.endpoint.url';

/** RFC 6750, section 2.1. */
const TOKEN = /^[\w.~+/-]+=*$/;
/** Kafka's default of `sasl.login.refresh.window.factor`. Connections are replaced later, so they get a new token. */
const USED_LIFETIME = 0.8;
/** Request Timeout and Too Many Requests. */
const TEMPORARY = [408, 429];

interface Token {
  readonly text: string;
  readonly lifetimeMs: number;
}

/** Throws SecuritySettingsError. */
export function providerTokens(config: LoginConfig, { fs, clock }: LoginEnvironment): TokenSource {
  const endpoint = readEndpoint(TOKEN_ENDPOINT, config.get(TOKEN_ENDPOINT) ?? '', config.jaas, fs);
  // Reads the file for each connection, because another program replaces the token before it expires.
  if ('path' in endpoint) return { get: () => tokenInFile(endpoint.path, fs) };
  const request = tokenRequest(config);
  return cached(() => download(endpoint, request, clock), clock);
}

function tokenInFile(path: string, fs: FileSystem): string {
  let text: string;
  try {
    text = decodeLeniently(fs.readFile(path)).trim();
  } catch (error) {
    throw new SignInError(`${TOKEN_ENDPOINT}: ${path} cannot be read: ${(error as NodeJS.ErrnoException).code}`);
  }
  if (!TOKEN.test(text)) throw new SignInError(`${TOKEN_ENDPOINT}: ${path} must contain a token and nothing else`);
  return text;
}

/** ClientSecretRequestFormatter */
function tokenRequest({ get, jaas, jaasName }: LoginConfig): HttpRequest {
  for (const name of ['file', 'private.key.file'].map((each) => `sasl.oauthbearer.assertion.${each}`))
    if (get(name) !== undefined)
      throw new SecuritySettingsError(`${name} is not supported: use a client secret or a token file`);
  const credential = (name: string, option: string): string => {
    const value = get(name) ?? jaas.options.get(option)?.trim();
    if (!value) throw new SecuritySettingsError(`${TOKEN_ENDPOINT} needs ${name}, or ${option} in ${jaasName}`);
    return get('sasl.oauthbearer.header.urlencode')?.toLowerCase() === 'true' ? formEncoded(value) : value;
  };
  const id = credential('sasl.oauthbearer.client.credentials.client.id', 'clientId');
  const secret = credential('sasl.oauthbearer.client.credentials.client.secret', 'clientSecret');
  const scope = get('sasl.oauthbearer.scope') ?? jaas.options.get('scope')?.trim();
  const timeoutMs = get('sasl.login.read.timeout.ms') ?? String(PROVIDER_TIMEOUT_MS);
  if (!/^\d{1,9}$/.test(timeoutMs))
    throw new SecuritySettingsError('sasl.login.read.timeout.ms must be a whole number');
  return {
    method: 'POST',
    headers: {
      accept: 'application/json',
      authorization: `Basic ${Buffer.from(`${id}:${secret}`).toString('base64')}`,
      'cache-control': 'no-cache',
      'content-type': 'application/x-www-form-urlencoded',
      'user-agent': 'ottla',
    },
    body: Buffer.from(`grant_type=client_credentials${scope ? `&scope=${formEncoded(scope)}` : ''}`),
    timeoutMs: Number(timeoutMs) || PROVIDER_TIMEOUT_MS,
  };
}

const formEncoded = (text: string): string => new URLSearchParams({ '': text }).toString().slice(1);

/** Rejects with SignInError if another attempt cannot succeed. */
async function download(endpoint: HttpEndpoint, request: HttpRequest, clock: Clock): Promise<Token> {
  const name = `the token endpoint ${endpoint.name}`;
  const response = await endpoint.send(request).catch((cause: Error) => {
    throw new Error(`${name} did not answer: ${cause.message}`, { cause });
  });
  const body = (jsonOf(response.text) ?? {}) as Readonly<Record<string, unknown>>;
  if (!response.ok) {
    // Only the error code of RFC 6749 is shown, because a description may repeat the credentials.
    const code = typeof body['error'] === 'string' && /^\w{1,64}$/.test(body['error']) ? `: ${body['error']}` : '';
    const message = `${name} answered with status ${response.status}${code}`;
    throw response.status >= 500 || TEMPORARY.includes(response.status) ? new Error(message) : new SignInError(message);
  }
  const found = body['access_token'] || body['id_token'];
  const text = typeof found === 'string' ? found.trim() : '';
  if (!TOKEN.test(text)) throw new SignInError(`${name} answered without an access_token`);
  const expiry = (await import('../oauth/jwt.ts')).readJwt(text)?.claims['exp'];
  return {
    text,
    lifetimeMs: typeof expiry === 'number' ? expiry * 1000 - clock.now() : Number(body['expires_in']) * 1000 || 0,
  };
}

/** All connections share one token. If the provider fails, the old token is used until it expires. */
function cached(fetchToken: () => Promise<Token>, clock: Clock): TokenSource {
  let token: (Token & { readonly atMs: number }) | undefined;
  let fetching: Promise<string> | undefined;
  const within = (fraction: number): string | undefined =>
    token !== undefined && clock.now() - token.atMs < fraction * token.lifetimeMs ? token.text : undefined;
  const refresh = async (): Promise<string> => {
    try {
      token = { ...(await fetchToken()), atMs: clock.now() };
      return token.text;
    } catch (error) {
      const old = within(1);
      if (old === undefined) throw error;
      return old;
    }
  };
  return {
    get: () => within(USED_LIFETIME) ?? (fetching ??= refresh().finally(() => (fetching = undefined))),
    refused: () => (token = undefined),
  };
}
