/** What the page learns about its server and its session. */

export interface Failure {
  readonly kind: 'signIn' | 'token' | 'denied' | 'gone' | 'missing' | 'off' | 'invalid' | 'failed';
  readonly message: string;
}

export interface Status {
  readonly needsSignIn: boolean;
  readonly user: string | null;
  readonly bootstrapServers: string;
  readonly isSecured: boolean;
  readonly hasControl: boolean;
  /** Without control, on the page of clients. */
  readonly hasFindings: boolean;
  readonly hasConnect: boolean;
  readonly isReadOnly: boolean;
}
