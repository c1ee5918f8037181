import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import type { Random } from '../../../base/index.ts';
import { refused, type SaslExchange, type SaslMechanism, type SaslStep } from './exchange.ts';

/** The values that a server stores instead of a password (RFC 5802). */
export interface ScramSecret {
  readonly salt: Buffer;
  readonly storedKey: Buffer;
  readonly serverKey: Buffer;
  readonly iterations: number;
}

/** The credential of a delegation token, which authenticates the token's owner. */
export interface TokenSecret extends ScramSecret {
  readonly owner: string;
  readonly expiresAtMs: number;
}

export interface ScramCredentialSource {
  ofUser(user: string): ScramSecret | undefined;
  ofToken(tokenId: string): TokenSecret | undefined;
}

export const SCRAM_HASHES = { 'SCRAM-SHA-256': 'sha256', 'SCRAM-SHA-512': 'sha512' } as const;
export type ScramName = keyof typeof SCRAM_HASHES;

const WRONG_NONCE = 'the last SCRAM message has the wrong nonce, as from librdkafka before 2.6.1: update the client';

const NAME = String.raw`(?:[\x01-\x2b\x2d-\x3c\x3e-\x7f]|=2C|=3D)+`;
const VALUE = String.raw`[\x01-\x2b\x2d-\x7f]+`;
const PRINTABLE = String.raw`[\x21-\x2b\x2d-\x7e]+`;
const BASE64 = '[A-Za-z0-9+/]*={0,2}';
const EXTENSIONS = `(?:,[A-Za-z]+=${VALUE})*`;
const FIRST = new RegExp(`^(n,(?:a=(${NAME}))?,)((?:m=${VALUE},)?n=(${NAME}),r=(${PRINTABLE})(${EXTENSIONS}))$`);
const FINAL = new RegExp(`^(c=${BASE64},r=(${PRINTABLE})${EXTENSIONS}),p=(${BASE64})$`);

const nameOf = (saslName: string): string => saslName.replaceAll('=2C', ',').replaceAll('=3D', '=');

/** SCRAM (RFC 5802): the client proves that it knows the password without sending it. */
export function scram(mechanism: ScramName, options: ScramOptions): SaslMechanism {
  return () => new ScramExchange(SCRAM_HASHES[mechanism], options);
}

interface ScramOptions {
  readonly credentials: ScramCredentialSource;
  readonly random: Random;
  /** Whether the client may send text before the server's nonce, as Apache Kafka 3.9.1 allows for old versions of librdkafka. */
  readonly takesLongerNonce?: boolean;
}

interface Challenge {
  readonly secret: ScramSecret;
  readonly nonce: string;
  /** The messages that both sides sign. */
  readonly signed: string;
  readonly user: string;
  readonly token: TokenSecret | undefined;
}

class ScramExchange implements SaslExchange {
  readonly #hash: string;
  readonly #credentials: ScramCredentialSource;
  readonly #random: Random;
  readonly #takesLongerNonce: boolean;
  #challenge: Challenge | undefined;

  constructor(hash: string, { credentials, random, takesLongerNonce = false }: ScramOptions) {
    this.#takesLongerNonce = takesLongerNonce;
    this.#hash = hash;
    this.#credentials = credentials;
    this.#random = random;
  }

  next(token: Buffer): SaslStep {
    const text = token.toString('utf8');
    const challenge = this.#challenge;
    this.#challenge = undefined;
    return challenge === undefined ? this.#begin(text) : this.#finish(text, challenge);
  }

  #begin(text: string): SaslStep {
    const match = FIRST.exec(text);
    if (match === null) return refused('the first SCRAM message is malformed');
    const [, , authorizationId, bare = '', saslName = '', clientNonce = '', extensions = ''] = match;
    const name = nameOf(saslName);
    const isByToken = extensions.split(',').some((extension) => /^tokenauth=true$/i.test(extension));
    const token = isByToken ? this.#credentials.ofToken(name) : undefined;
    const secret = isByToken ? token : this.#credentials.ofUser(name);
    if (secret === undefined)
      return refused(isByToken ? 'the delegation token is unknown' : 'the user has no credential', { user: name });
    if (authorizationId !== undefined && nameOf(authorizationId) !== name) {
      const message = 'Authentication failed: Client requested an authorization id that is different from username';
      return refused(message, { message, user: name });
    }
    const nonce = clientNonce + this.#random.bytes(24).toString('base64url');
    const answer = `r=${nonce},s=${secret.salt.toString('base64')},i=${secret.iterations}`;
    this.#challenge = { secret, nonce, signed: `${bare},${answer}`, user: token?.owner ?? name, token };
    return { kind: 'continue', answer: Buffer.from(answer) };
  }

  #finish(text: string, { secret, nonce, signed, user, token }: Challenge): SaslStep {
    const [, withoutProof = '', repeatedNonce, proof = ''] = FINAL.exec(text) ?? [];
    if (repeatedNonce === undefined) return refused('the last SCRAM message is malformed', { user });
    // As in Apache Kafka 4 (RFC 5802, CVE-2024-56128).
    if (this.#takesLongerNonce ? !repeatedNonce.endsWith(nonce) : repeatedNonce !== nonce)
      return refused(WRONG_NONCE, { user });
    const message = `${signed},${withoutProof}`;
    const sign = (key: Buffer): Buffer => createHmac(this.#hash, key).update(message).digest();
    const clientSignature = sign(secret.storedKey);
    const given = Buffer.from(proof, 'base64');
    const clientKey = clientSignature.map((byte, i) => byte ^ (given[i] ?? 0));
    const storedKey = createHash(this.#hash).update(clientKey).digest();
    if (given.length !== clientSignature.length || !timingSafeEqual(storedKey, secret.storedKey))
      return refused('the password is wrong', { user });
    const answer = Buffer.from(`v=${sign(secret.serverKey).toString('base64')}`);
    return { kind: 'signed in', answer, user, expiresAtMs: token?.expiresAtMs, isByToken: token !== undefined };
  }
}
