import { fail, misuse } from '../failures.ts';
import { nameAndValue, parseInteger } from '../java/text.ts';
import type { FlagName, Flags } from './syntax.ts';

export interface Given {
  readonly name: string;
  readonly value: string | undefined;
}

export type OptionsOf<F extends Flags> = Options<FlagName<F>>;

const listed = (names: readonly string[]): string => names.map((name) => `--${name}`).join(', ');

/** The flags of a command line. Methods throw UsageError or ScriptError (Kafka's CommandLineUtils). */
export class Options<in Name extends string = string> {
  /** In the order of the command line. */
  readonly given: readonly Given[];
  readonly #repeated: 'refused' | 'last counts';

  /** @param repeated the rule for a repeated flag that takes one value */
  constructor(given: readonly Given[], repeated: 'refused' | 'last counts') {
    this.given = given;
    this.#repeated = repeated;
  }

  /** Whether any of these flags is given. */
  has(...names: readonly Name[]): boolean {
    return this.given.some(({ name }) => names.includes(name as Name));
  }

  values(name: Name): string[] {
    return this.given.flatMap((each) => (each.name === name ? (each.value ?? []) : []));
  }

  value(name: Name): string | undefined {
    const values = this.values(name);
    if (values.length > 1 && this.#repeated === 'refused')
      fail(`Found multiple arguments for option ${name}, but you asked for only one`);
    return values.at(-1);
  }

  required(name: Name): string {
    return this.value(name) ?? this.missing(name);
  }

  missing(name: Name): never {
    misuse(`Missing required argument "[${name}]"`);
  }

  integer(name: Name, bits: 16 | 32 | 64 = 32): number | undefined {
    const text = this.value(name);
    if (text === undefined) return undefined;
    return parseInteger(text, bits) ?? fail(`Cannot parse argument '${text}' of option ${name}`);
  }

  /** Values of the form `name=value`. A missing value is empty. */
  pairs(name: Name): Map<string, string> {
    return new Map(
      this.values(name)
        .map(nameAndValue)
        .map(([key, value = '']) => [key, value]),
    );
  }

  exactlyOne<One extends Name>(...names: readonly One[]): One {
    return this.atMostOne(...names) ?? misuse(`One of these flags is required: ${listed(names)}`);
  }

  atMostOne<One extends Name>(...names: readonly One[]): One | undefined {
    const given = names.filter((name) => this.has(name));
    if (given.length > 1) misuse(`These flags exclude each other: ${listed(given)}`);
    return given[0];
  }

  excludes(name: Name, ...others: readonly Name[]): void {
    for (const other of others) this.atMostOne(name, other);
  }

  /** Refuses the first flag unless one of the others is given too. */
  needs(name: Name, ...others: readonly Name[]): void {
    if (this.has(name) && !this.has(...others))
      misuse(`--${name} needs ${others.length > 1 ? 'one of ' : ''}${listed(others)}`);
  }
}
