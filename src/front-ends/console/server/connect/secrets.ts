/** A worker returns configs with their passwords. The console sends none of them to a browser. */
import { Refusal } from '../refusal.ts';

export type Config = Readonly<Record<string, string | null>>;

const MASK = '••••••';
const SECRET_NAME =
  /passw|passphrase|pwd|secret|token|credential|jaas|user\.info|authorization|keyfile|connection\.?string|(api|access|private|account|license|shared|sas|ssl|keystore)[._-]?key|[._]pass$/i;
/** In a URL, a connection string, JSON or a list of HTTP headers. */
const EMBEDDED = [
  /:\/\/[^/:\s]*:([^\s]+)@/g,
  /^jdbc:oracle:\w+:[^/@]+\/([^@]+)@/g,
  /(?:passw(?:or)?d|pwd|secret|token|sig|(?:api|access|account|private)[_-]?key|authorization)"?\s*[=:]\s*"?((?:(?:Basic|Bearer) )?[^\s;&,"]+)/gi,
];
/** The reference to a config provider, such as `${file:/secrets:password}`, is no secret. */
const REFERENCE = /^\$\{[^}]*\}$/;

const embeddedIn = (value: string): string[] =>
  EMBEDDED.flatMap((pattern) => [...value.matchAll(pattern)].map(([, secret = '']) => secret));

export class Secrets {
  readonly #config: Config;
  readonly #names: ReadonlySet<string>;

  /** @param passwords the configs that the connector's class declares as passwords */
  constructor(config: Config, passwords: readonly string[]) {
    this.#config = config;
    const isSecret = ([name, value]: readonly [string, string | null]): boolean =>
      value !== null &&
      value !== '' &&
      !REFERENCE.test(value) &&
      (passwords.includes(name) || SECRET_NAME.test(name) || embeddedIn(value).length > 0);
    this.#names = new Set(
      Object.entries(config)
        .filter(isSecret)
        .map(([name]) => name),
    );
  }

  get masked(): Config {
    return Object.fromEntries(
      Object.entries(this.#config).map(([name, value]) => [name, this.#names.has(name) ? MASK : value]),
    );
  }

  /** The names whose values differ from an earlier `masked`. Secrets are not compared, or the result would confirm a guess. */
  changedSince(shown: Config): string[] {
    const now = this.masked;
    return Object.keys({ ...shown, ...now }).filter((name) => {
      const values = [shown[name], now[name]];
      return values.includes(undefined) || (!values.includes(MASK) && shown[name] !== now[name]);
    });
  }

  /** Errors and offsets can quote a config. */
  readonly scrubbed = (text: string): string =>
    [...this.#names]
      .map((name) => this.#config[name] ?? '')
      .flatMap((value) => [value, JSON.stringify(value).slice(1, -1), ...embeddedIn(value)])
      // Such as `token.refresh=true`, whose value would vanish from every text.
      .filter((secret) => !/^(true|false|\d{1,3})$/.test(secret))
      .sort((one, other) => other.length - one.length)
      .reduce((rest, secret) => rest.replaceAll(secret, MASK), text);

  /** Replaces each mask by the secret under the same name. Throws a Refusal for a mask that stands for nothing. */
  restoredIn(edited: Config): Config {
    // Another class could treat the same name as no secret.
    const isSameClass = edited['connector.class'] === this.#config['connector.class'];
    const entries = Object.entries(edited).map(([name, value]) => {
      if (value?.includes(MASK) !== true) return [name, value] as const;
      if (value === MASK && isSameClass && this.#names.has(name)) return [name, this.#config[name] ?? null] as const;
      throw new Refusal('invalid', `enter the whole value of ${name}: the mask only keeps an unchanged secret`);
    });
    return Object.fromEntries(entries);
  }
}
