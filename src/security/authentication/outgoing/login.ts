import type { Clock, FileSystem, Random } from '../../../base/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import type { JaasModule } from '../sasl/jaas.ts';

/** The client's side of one authentication. */
export interface LoginExchange {
  readonly first: Buffer;
  /** Returns the token for an answer of the server; undefined at the end. */
  readonly next: (answer: Buffer) => Promise<Buffer | undefined>;
}

/** The credentials of a client for a SASL mechanism. */
export interface Login {
  readonly mechanism: string;
  /** Called for each connection, with the host of the broker. */
  begin(host: string): LoginExchange | Promise<LoginExchange>;
}

/** The SASL configs of a client, or of a broker as the client of other nodes. */
export interface LoginConfig {
  readonly jaas: JaasModule;
  /** The full name of `sasl.jaas.config`, for messages. */
  readonly jaasName: string;
  /** Undefined if the config is not set or empty. */
  readonly get: (name: string) => string | undefined;
}

export interface LoginEnvironment {
  readonly fs: FileSystem;
  readonly clock: Clock;
  readonly random: Random;
  /** process.env */
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** The credentials or the mechanism were refused, so another attempt would fail too. The message contains no secret. */
export class SignInError extends Error {
  override name = 'SignInError';
  readonly errorCode: number;

  constructor(message: string, errorCode: number = ErrorCode.SASL_AUTHENTICATION_FAILED) {
    super(message);
    this.errorCode = errorCode;
  }
}
