/** The client is authenticated. */
export interface SignedIn {
  readonly kind: 'signed in';
  /** Sent to the client; may be empty. */
  readonly answer: Buffer;
  readonly user: string;
  /** When the credential expires, ms since the epoch. */
  readonly expiresAtMs?: number | undefined;
  /** Whether the credential is a delegation token. */
  readonly isByToken?: boolean | undefined;
}

/** The exchange failed. */
export interface SignInRefused {
  readonly kind: 'refused';
  /** Sent to the client. By default, it gets a general message, which does not reveal whether the user exists. */
  readonly message?: string | undefined;
  /** For the log; contains no secret. */
  readonly reason: string;
  /** The user name that the client sent, if any. */
  readonly user?: string | undefined;
}

/** The client must send another token. */
interface Challenge {
  readonly kind: 'continue';
  readonly answer: Buffer;
  /** For the log, if the answer is an error: some clients end the exchange without acknowledging it. */
  readonly problem?: string;
}

export type SaslStep = SignedIn | SignInRefused | Challenge;

/** The server's side of one authentication. Call `next` with the client's tokens in order. */
export interface SaslExchange {
  next(token: Buffer): SaslStep | Promise<SaslStep>;
}

/** Starts an exchange for each client. */
export type SaslMechanism = () => SaslExchange;

export const refused = (reason: string, rest: Omit<SignInRefused, 'kind' | 'reason'> = {}): SignInRefused => ({
  kind: 'refused',
  reason,
  ...rest,
});

export interface SaslMechanisms {
  readonly mechanisms: readonly string[];
  /** Starts an exchange with one of `mechanisms`. */
  begin(mechanism: string): SaslExchange;
}

/** The SASL configuration of a listener with its `sasl.enabled.mechanisms`. */
export interface SaslSettings extends SaslMechanisms {
  /** `connections.max.reauth.ms`; 0 for no limit. */
  maxSessionMs(mechanism: string): number;
  /** `sasl.server.max.receive.size`: limit of a request before the client has authenticated. */
  readonly maxRequestBytes: number;
  /** `connection.failed.authentication.delay.ms` */
  readonly failureDelayMs: number;
}
