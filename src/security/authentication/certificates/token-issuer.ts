/** An identity provider for tests: signed tokens, and an endpoint for the client credentials grant (RFC 6749, section 4.4). */
import { createPublicKey, type KeyObject } from 'node:crypto';
import { SignJWT } from 'jose';
import { probePort, silentLogger, systemClock } from '../../../base/index.ts';
import { HttpListener } from '../../../adapters/http/index.ts';
import { generatedPassword } from '../../../config/index.ts';
import { signingKey } from './issuer.ts';

const ISSUER = 'ottla';
const AUDIENCE = 'kafka';
const HOST = '127.0.0.1';
const HOUR_S = 3600;
/** Within the 24 days of a timer in JavaScript. */
const LIFETIME_S = 20 * 24 * HOUR_S;
/** A client that asks for this scope gets a token that has expired. */
export const EXPIRED_SCOPE = 'expired';

export class TokenIssuer {
  readonly #key: KeyObject;
  readonly #secret: string;
  readonly #secrets: ReadonlyMap<string, string>;
  #listener: HttpListener | undefined;
  #port: number;
  /** A broker and its forks share the endpoint. */
  readonly #users = new Set<object>();

  /**
   * @param secret the signing key and the generated passwords follow from it
   * @param secrets by client id, which becomes the user
   * @param port is used if it is free
   */
  constructor(secret: string, secrets: ReadonlyMap<string, string> = new Map(), port = 0) {
    this.#key = signingKey(secret, 'tokens');
    this.#secret = secret;
    this.#port = port;
    this.#secrets = secrets;
  }

  /** With these, a listener takes the tokens. */
  configsOf(listener: string): [string, string][] {
    const keys = [{ ...createPublicKey(this.#key).export({ format: 'jwk' }), kid: ISSUER, use: 'sig', alg: 'ES256' }];
    return [
      [
        `listener.name.${listener}.oauthbearer.sasl.server.callback.handler.class`,
        'org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler',
      ],
      ['sasl.oauthbearer.jwks.endpoint.url', `data:application/json,${encodeURIComponent(JSON.stringify({ keys }))}`],
      ['sasl.oauthbearer.expected.issuer', ISSUER],
      ['sasl.oauthbearer.expected.audience', AUDIENCE],
    ];
  }

  token(user: string, isExpired: boolean): Promise<string> {
    const iat = Math.floor(systemClock.now() / 1000) - (isExpired ? LIFETIME_S + HOUR_S : 0);
    return new SignJWT({ iss: ISSUER, aud: AUDIENCE, sub: user, iat, exp: iat + LIFETIME_S })
      .setProtectedHeader({ alg: 'ES256', kid: ISSUER, typ: 'JWT' })
      .sign(this.#key);
  }

  /** Valid after `open`. */
  get url(): string {
    return `http://${HOST}:${this.#port}/token`;
  }

  async open(user: object): Promise<void> {
    this.#users.add(user);
    if (this.#users.size > 1 || this.#listener !== undefined) return;
    const port = await probePort({ host: HOST, port: this.#port }).then(
      () => this.#port,
      () => 0,
    );
    this.#listener = new HttpListener({
      name: 'the token endpoint',
      listener: { host: HOST, port },
      maxConnections: 100,
      keepsAlive: false,
      timeoutMs: 10_000,
      load: async () => (request: Request) => this.#answer(request),
      clock: systemClock,
      logger: silentLogger,
    });
    this.#port = await this.#listener.open();
  }

  async close(user: object): Promise<void> {
    const listener = this.#listener;
    if (!this.#users.delete(user) || this.#users.size > 0) return;
    this.#listener = undefined;
    await listener?.close();
  }

  async #answer(request: Request): Promise<Response> {
    const form = new URLSearchParams(await request.text());
    if (request.method !== 'POST' || form.get('grant_type') !== 'client_credentials')
      return Response.json({ error: 'unsupported_grant_type' }, { status: 400 });
    const basic = Buffer.from(/^basic (.*)/i.exec(request.headers.get('authorization') ?? '')?.[1] ?? '', 'base64');
    const [, id = form.get('client_id') ?? '', secret = form.get('client_secret')] =
      /^(.*?):(.*)$/s.exec(basic.toString()) ?? [];
    if ((this.#secrets.get(id) ?? generatedPassword(this.#secret, id)) !== secret)
      return Response.json({ error: 'invalid_client' }, { status: 401 });
    const token = await this.token(id, form.get('scope') === EXPIRED_SCOPE);
    return Response.json({ access_token: token, token_type: 'Bearer', expires_in: LIFETIME_S });
  }
}
