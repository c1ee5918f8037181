import type { Socket } from 'node:net';

/** The sender of a request. */
export interface HttpClient {
  readonly address: string;
  /** Undefined for a client that did not sign in and has no certificate. */
  readonly user: string | undefined;
}

/** TLS and users of an HTTP listener. */
export interface HttpSecurity {
  /** Performs the TLS handshake. Rejects with an error whose message is the reason. Undefined without TLS. */
  readonly secure:
    ((socket: Socket) => Promise<{ readonly socket: Socket; readonly user: string | undefined }>) | undefined;
  /**
   * Resolves to the user of an `Authorization` header, or to the reason for a rejection. Undefined if clients need not sign in.
   */
  readonly signIn:
    | ((
        authorization: string,
        from: { readonly address: string; readonly listener: string },
      ) => Promise<{ readonly user: string } | { readonly reason: string }>)
    | undefined;
}

export const noHttpSecurity: HttpSecurity = { secure: undefined, signIn: undefined };

/** The response to a request without a valid user, as of Confluent's REST interfaces. */
export const UNAUTHORIZED = {
  status: 401,
  headers: { 'content-type': 'application/json', 'www-authenticate': 'Basic realm="Ottla", charset="UTF-8"' },
  body: JSON.stringify({ error_code: 401, message: 'Unauthorized' }),
} as const;
