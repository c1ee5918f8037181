type Kind = 'invalid' | 'signIn' | 'token' | 'denied' | 'missing' | 'off' | 'failed' | 'gone';

/** A call fails for a reason that its sender is told. */
export class Refusal extends Error {
  override readonly name = 'Refusal';
  readonly kind: Kind;

  constructor(kind: Kind, message: string) {
    super(message);
    this.kind = kind;
  }
}
