/** Stands for a secret value, as in the logs of Apache Kafka (Password.HIDDEN). */
export const HIDDEN = '[hidden]';

/** A password, key or token. It prints as `HIDDEN` in a text, in JSON and in a log, so no report has it by mistake. */
export class Secret {
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  reveal(): string {
    return this.#text;
  }

  toString(): string {
    return HIDDEN;
  }

  toJSON(): string {
    return HIDDEN;
  }
}
