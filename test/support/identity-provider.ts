import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach } from '@jest/globals';
import { issueCertificate } from '../../src/security/authentication/certificates/index.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';

export const OAUTH = 'org.apache.kafka.common.security.oauthbearer.OAuthBearer';

const opened: (() => void)[] = [];
afterEach(() => opened.splice(0).forEach((close) => close()));

const environment = { clock: systemClock, random: systemRandom };
const authority = issueCertificate({ commonName: 'Provider CA', days: 1 }, undefined, environment);
const own = issueCertificate({ commonName: 'provider', hosts: ['127.0.0.1'], days: 1 }, authority, environment);
const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');

/** An OAuth server with a private authority, for the client `app` with the secret `sesame`. It stops at the end of the test. */
export class IdentityProvider {
  /** Path and body of each request. */
  readonly requests: string[] = [];
  /** JAAS options that trust this server. */
  readonly trust = `ssl.truststore.type="PEM" ssl.truststore.certificates=${JSON.stringify(authority.certificatePem)}`;
  url = '';
  isDown = false;
  /** More members of the published key. */
  keyMembers: object = {};
  #keyId = 1;
  #keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });

  static async start(): Promise<IdentityProvider> {
    const provider = new IdentityProvider();
    const server = createServer({ key: own.keyPem, cert: own.certificatePem }, (request, response) => {
      void text(request).then((body) => {
        provider.requests.push(`${request.url} ${body}`.trim());
        const [status, answer] = provider.#answer(request.url, request.headers.authorization);
        response.writeHead(status, status === 302 ? { location: '/keys' } : {}).end(JSON.stringify(answer));
      });
    }).listen(0, '127.0.0.1');
    opened.push(() => server.close().closeAllConnections());
    await once(server, 'listening');
    provider.url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    return provider;
  }

  replaceKey(): void {
    this.#keyId++;
    this.#keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  }

  /** A token that is valid for 1,000 seconds. */
  token(claims: object = {}): string {
    const iat = Math.floor(Date.now() / 1000);
    const signed = `${part({ alg: 'ES256', kid: String(this.#keyId) })}.${part({ sub: 'app', aud: 'kafka', iss: 'shop', iat, exp: iat + 1000, ...claims })}`;
    const signature = sign('sha256', Buffer.from(signed), { key: this.#keys.privateKey, dsaEncoding: 'ieee-p1363' });
    return `${signed}.${signature.toString('base64url')}`;
  }

  /** Configs with which a listener accepts the tokens of this server, and a node gets one. */
  configs(listener: string): Record<string, string> {
    const prefix = `listener.name.${listener}.oauthbearer.sasl`;
    return {
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'sasl.oauthbearer.jwks.endpoint.url': `${this.url}/keys`,
      'sasl.oauthbearer.expected.audience': 'kafka',
      'sasl.oauthbearer.expected.issuer': 'shop',
      'sasl.oauthbearer.token.endpoint.url': `${this.url}/token`,
      [`${prefix}.jaas.config`]: `${OAUTH}LoginModule required clientId="app" clientSecret="sesame" ${this.trust};`,
      [`${prefix}.server.callback.handler.class`]: `${OAUTH}ValidatorCallbackHandler`,
      [`${prefix}.login.callback.handler.class`]: `${OAUTH}LoginCallbackHandler`,
    };
  }

  #answer(path: string | undefined, authorization: string | undefined): [status: number, body: object] {
    if (this.isDown) return [503, {}];
    if (path === '/moved') return [302, {}];
    if (path === '/large') return [200, { keys: 'x'.repeat(5_000_000) }];
    if (path === '/keys')
      return [
        200,
        { keys: [{ ...this.#keys.publicKey.export({ format: 'jwk' }), kid: String(this.#keyId), ...this.keyMembers }] },
      ];
    if (authorization !== `Basic ${btoa('app:sesame')}`) return [401, { error: 'invalid_client' }];
    return [200, { access_token: this.token() }];
  }
}
