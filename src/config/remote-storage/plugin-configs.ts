import type { ConfigProblem, Properties } from '../definitions/definition.ts';

/** Reads the configs for Kafka's RemoteStorageManager by their names without the prefix, and collects their problems. */
export class PluginConfigs {
  readonly problems: ConfigProblem[] = [];
  readonly #prefix: string;
  readonly #unread: Map<string, string>;

  constructor(given: Properties, prefix: string) {
    this.#prefix = prefix;
    const own = [...given].filter(([name, text]) => name.startsWith(prefix) && text.trim() !== '');
    this.#unread = new Map(own.map(([name, text]) => [name.slice(prefix.length), text.trim()]));
  }

  fullName(name: string): string {
    return this.#prefix + name;
  }

  /** Undefined if it is not set, or was read before. */
  text(name: string): string | undefined {
    const text = this.#unread.get(name);
    this.#unread.delete(name);
    return text;
  }

  required(name: string): string {
    return this.text(name) ?? this.refuse(name, 'must be set') ?? '';
  }

  integer(name: string, min: number, max = Infinity): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    if (/^[-+]?\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    return this.refuse(
      name,
      `is ${text}: it must be a whole number from ${min}${max === Infinity ? '' : ` to ${max}`}`,
    );
  }

  boolean(name: string): boolean | undefined {
    const text = this.oneOf(name, ['true', 'false']);
    return text === undefined ? undefined : text === 'true';
  }

  oneOf(name: string, supported: readonly string[]): string | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    return (
      supported.find((each) => each.toLowerCase() === text.toLowerCase()) ??
      this.refuse(name, `is ${text}: Ottla supports only ${supported.join(' or ')}`)
    );
  }

  /** A config with another value stays unread. */
  isUnsetOr(name: string, value: string): boolean {
    return !this.#unread.has(name) || (this.#unread.get(name) === value && this.#unread.delete(name));
  }

  refuse(name: string, problem: string): undefined {
    this.problems.push({ name: this.fullName(name), message: `${this.fullName(name)} ${problem}` });
  }

  /** Takes the unread configs whose names match, and returns their full names. */
  ignore(names: RegExp): string[] {
    const ignored = [...this.#unread.keys()].filter((name) => names.test(name));
    for (const name of ignored) this.#unread.delete(name);
    return ignored.map((name) => this.fullName(name));
  }

  /** Refuses all configs that were not read. Their values may be secret. */
  refuseUnread(problem: string): void {
    for (const name of this.#unread.keys()) this.refuse(name, problem);
  }
}
