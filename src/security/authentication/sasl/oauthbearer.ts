import { refused, type SaslExchange, type SaslMechanism, type SaslStep } from './exchange.ts';

/** A valid token. */
export interface BearerToken {
  readonly user: string;
  readonly expiresAtMs: number | undefined;
}

/** The result for an invalid token. */
export interface InvalidToken {
  /** For the log; does not contain the token. */
  readonly reason: string;
  /** The required scopes, if the token lacks one. */
  readonly missingScope?: string;
}

export type TokenValidator = (token: string) => Promise<BearerToken | InvalidToken> | BearerToken | InvalidToken;

const FIRST = /^n,(?:a=((?:[\x01-\x2b\x2d-\x3c\x3e-\x7f]|=2C|=3D)+))?,\x01((?:[A-Za-z]+=[\x20-\x7e\t\r\n]+\x01)*)\x01$/;
const AUTHORIZATION = /^bearer +([-_~+/.a-zA-Z0-9]+=*)$/i;
/** The client sends this after an error (RFC 7628). */
const ACKNOWLEDGEMENT = '\x01';

/** OAUTHBEARER (RFC 7628). Extensions are accepted and ignored. */
export const oauthBearer =
  (validate: TokenValidator): SaslMechanism =>
  () =>
    new BearerExchange(validate);

class BearerExchange implements SaslExchange {
  readonly #validate: TokenValidator;
  /** The error of an invalid token. The client receives it and must acknowledge it before the authentication fails. */
  #failure: { readonly message: string; readonly reason: string } | undefined;

  constructor(validate: TokenValidator) {
    this.#validate = validate;
  }

  async next(bytes: Buffer): Promise<SaslStep> {
    const text = bytes.toString('utf8');
    const failure = this.#failure;
    if (failure !== undefined && text === ACKNOWLEDGEMENT) return refused(failure.reason, { message: failure.message });
    this.#failure = undefined;
    const [, authorizationId, pairs = ''] = FIRST.exec(text) ?? [];
    const authorization = pairs.split('\x01').find((pair) => pair.startsWith('auth='));
    const token = AUTHORIZATION.exec(authorization?.slice('auth='.length) ?? '')?.[1];
    if (token === undefined) return refused('the first OAUTHBEARER message is malformed');
    const result = await this.#validate(token);
    if ('reason' in result) {
      const { reason, missingScope } = result;
      const message =
        missingScope === undefined
          ? '{"status":"invalid_token"}'
          : `{"status":"insufficient_scope", "scope":"${missingScope}"}`;
      this.#failure = { message, reason };
      return { kind: 'continue', answer: Buffer.from(message), problem: reason };
    }
    const { user, expiresAtMs } = result;
    if (authorizationId !== undefined && authorizationId !== user) {
      const message = `Authentication failed: Client requested an authorization id (${authorizationId}) that is different from the token's principal name (${user})`;
      return refused('the authorization id is not the user of the token', { message, user });
    }
    return { kind: 'signed in', answer: Buffer.alloc(0), user, expiresAtMs };
  }
}
