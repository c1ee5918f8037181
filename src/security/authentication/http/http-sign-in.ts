import { Sequence, type Random } from '../../../base/index.ts';
import { bearerLogin } from '../outgoing/bearer-login.ts';
import type { Login } from '../outgoing/login.ts';
import { passwordLogin, type Account } from '../outgoing/password-login.ts';
import { refused, type SaslMechanisms, type SignedIn, type SignInRefused } from '../sasl/exchange.ts';

const WITH_PASSWORD = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
const BEARER = 'OAUTHBEARER';

const CREDENTIALS = /^(basic|bearer) +([-\w.~+/]+=*) *$/i;

/**
 * Authenticates HTTP clients by their `Authorization` header against SASL mechanisms: `Basic` (RFC 7617) has a user and a
 * password, `Bearer` (RFC 6750) has a token.
 */
export class HttpSignIn {
  readonly #mechanisms: SaslMechanisms;
  readonly #random: Random;
  /**
   * Password checks run one after the other, because each SCRAM check occupies a thread of Node's pool for
   * milliseconds, and file operations need these threads too.
   */
  readonly #checks = new Sequence();

  constructor(mechanisms: SaslMechanisms, random: Random) {
    this.#mechanisms = mechanisms;
    this.#random = random;
  }

  async signIn(authorization: string): Promise<SignedIn | SignInRefused> {
    const [, scheme, credentials = ''] = CREDENTIALS.exec(authorization) ?? [];
    if (scheme?.toLowerCase() === 'bearer')
      return this.#has(BEARER)
        ? converse(bearerLogin({ get: () => credentials }), this.#mechanisms)
        : refused(`tokens need the mechanism ${BEARER}`);
    const text = Buffer.from(credentials, 'base64').toString('utf8');
    const [, username = '', password = ''] = /^([^:]*):(.*)$/s.exec(text) ?? [];
    if (username === '') return refused('the Authorization header has neither a password nor a token');
    return this.#checks.run(() => this.#check({ username, password }));
  }

  async #check(account: Account): Promise<SignedIn | SignInRefused> {
    const { username: user } = account;
    const names = WITH_PASSWORD.filter((name) => this.#has(name));
    if (names.length === 0)
      return refused(`passwords need one of the mechanisms ${WITH_PASSWORD.join(', ')}`, { user });
    for (const name of names) {
      const result = await converse(passwordLogin(name, account, this.#random), this.#mechanisms);
      if (result.kind === 'signed in') return result;
    }
    return refused('the user is unknown or the password is wrong', { user });
  }

  #has(mechanism: string): boolean {
    return this.#mechanisms.mechanisms.includes(mechanism);
  }
}

/** Performs both sides of the SASL exchange. */
async function converse(login: Login, mechanisms: SaslMechanisms): Promise<SignedIn | SignInRefused> {
  const client = await login.begin('localhost');
  const server = mechanisms.begin(login.mechanism);
  let step = await server.next(client.first);
  while (step.kind === 'continue') {
    const token = await client.next(step.answer);
    if (token === undefined) return refused('the SASL exchange ended without a result');
    step = await server.next(token);
  }
  return step;
}
