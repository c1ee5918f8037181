import { assert } from '../../base/index.ts';
import { canonicalDouble, splitList, wholeNumber } from './text.ts';

export type ConfigType = 'boolean' | 'string' | 'int' | 'short' | 'long' | 'double' | 'list' | 'class' | 'password';

/** How a broker config can change: not at runtime, per broker, or per broker and as a cluster-wide default. */
export type ConfigScope = 'read-only' | 'per-broker' | 'cluster-wide';

/**
 * What the value of a broker config can affect:
 * - `clients`: what a client gets, or when. An export copies such a config.
 * - `broker`: only how the broker works inside.
 * - `file`: it names a file or a URL that the broker reads.
 * - `machine`: the broker's ports, folders, peers or programs.
 */
export type ConfigEffect = 'clients' | 'broker' | 'file' | 'machine';

/** Longs are numbers, so values above 2^53 are rounded. `ParsedConfig.text` keeps all digits. */
export type ConfigValue = boolean | number | string | readonly string[] | null;

/** Configs by name, with their unparsed values. */
export type Properties = ReadonlyMap<string, string>;

/** An error in one config, with a message for the user. Messages never contain the values of sensitive configs. */
export interface ConfigProblem {
  readonly name: string;
  readonly message: string;
}

/** A parsed value with its canonical text, as DescribeConfigs shows it (`compact,delete` for ` compact , delete `). */
export interface ParsedConfig<T> {
  readonly value: T;
  readonly text: string;
}

/** The definition of one config (Kafka's ConfigDef.ConfigKey). */
export interface ConfigDefinition<T extends ConfigValue = ConfigValue> {
  readonly name: string;
  readonly type: ConfigType;
  /** The canonical text of the default, as DescribeConfigs shows it; null if there is none. */
  readonly defaultValue: string | null;
  /** The parsed default; its value is null if there is none. */
  readonly initial: ParsedConfig<T | null>;
  /** Whether the config must be set because it has no default. */
  readonly required: boolean;
  readonly scope: ConfigScope;
  readonly sensitive: boolean;
  /** Accepted, but not listed by DescribeConfigs. */
  readonly internal: boolean;
  /** Whether Ottla implements the config. */
  readonly supported: boolean;
  /** A file of a repository cannot set a broker config without this attribute. */
  readonly affects: ConfigEffect | undefined;
  /** The first release after 2.8 that has it. Only for topic configs, and for broker configs that affect clients. */
  readonly since: string | undefined;
  /** The first release that no longer has it. */
  readonly removedIn: string | undefined;
  readonly doc: string;
  parse(text: string): ParsedConfig<NonNullable<T>> | ConfigProblem;
  /** The problem of `parse` in the words of Kafka's ConfigDef, for clients; undefined for a valid value. */
  refusal(text: string): string | undefined;
}

interface Options {
  /** Defaults to `read-only`. */
  readonly scope?: ConfigScope;
  readonly internal?: true;
  readonly supported?: true;
  readonly affects?: ConfigEffect;
  readonly since?: string;
  readonly removedIn?: string;
  readonly doc: string;
}
interface WithDefault<D> {
  readonly default: D;
}
interface Required {
  readonly required: true;
}
interface NumberOptions extends Options {
  readonly min?: number;
  readonly max?: number;
  /** One value allowed outside the range of min and max. */
  readonly or?: number;
}
interface StringOptions<V extends string> extends Options {
  readonly values?: readonly V[];
  readonly anyCase?: true;
  readonly nonEmpty?: true;
  readonly check?: (value: string) => string | undefined;
}
interface ListOptions<V extends string> extends Options {
  readonly values?: readonly V[];
  readonly nonEmpty?: true;
  /** Keeps empty and duplicate items, for lists that Kafka does not validate. */
  readonly verbatim?: true;
  readonly split?: (text: string) => string[];
  readonly check?: (items: readonly string[]) => string | undefined;
}
type Default = boolean | number | bigint | string | readonly string[] | null;
type Loose<O> = O & Partial<WithDefault<Default> & Required>;

/** A definition without its name, which is the key in the table. */
export interface ConfigSpec<T extends ConfigValue> {
  readonly define: (name: string) => ConfigDefinition<T>;
}

/** Why a value is invalid. */
interface Invalid {
  /** The end of "x cannot be y: …". */
  readonly reason: string;
  /** The same in Kafka's words, if it has this rule: the end of "Invalid value y for configuration x: …". */
  readonly forClients?: string;
  /** The part of the value that Kafka quotes, as it prints it. */
  readonly quoted?: string;
  /** Instead of `forClients`, the end of "Configuration 'x' …". */
  readonly ofList?: string;
}

/** Returns the value and its canonical text, or why it is invalid. */
type Reader<T> = (text: string) => ParsedConfig<T> | Invalid;

const shortened = (text: string): string => (text.length > 200 ? `${text.slice(0, 200)}…` : text);

const invalidIf = (reason: string | undefined): Invalid | undefined => (reason === undefined ? undefined : { reason });

/** A class, because a start creates hundreds of definitions, and V8 is slow to create object literals with getters. */
class Definition<T extends ConfigValue> implements ConfigDefinition<T> {
  readonly name: string;
  readonly type: ConfigType;
  readonly required: boolean;
  readonly scope: ConfigScope;
  readonly sensitive: boolean;
  readonly internal: boolean;
  readonly supported: boolean;
  readonly affects: ConfigEffect | undefined;
  readonly since: string | undefined;
  readonly removedIn: string | undefined;
  readonly doc: string;
  readonly #default: Default | undefined;
  readonly #read: Reader<NonNullable<T>>;
  #initial: ParsedConfig<T | null> | undefined;

  constructor(name: string, type: ConfigType, options: Loose<Options>, read: Reader<NonNullable<T>>) {
    this.name = name;
    this.type = type;
    this.required = options.required ?? false;
    this.scope = options.scope ?? 'read-only';
    this.sensitive = type === 'password';
    this.internal = options.internal ?? false;
    this.supported = options.supported ?? false;
    this.affects = options.affects;
    this.since = options.since;
    this.removedIn = options.removedIn;
    this.doc = options.doc;
    this.#default = options.default;
    this.#read = read;
  }

  get defaultValue(): string | null {
    return this.initial.value === null ? null : this.initial.text;
  }

  /** Parsed on first use, because a starting broker needs only few of its configs. */
  get initial(): ParsedConfig<T | null> {
    return (this.#initial ??= readDefault(this.name, this.#default, (text) => this.parse(text)));
  }

  parse(text: string): ParsedConfig<NonNullable<T>> | ConfigProblem {
    const parsed = this.#read(text);
    if (!('reason' in parsed)) return parsed;
    const shown = this.sensitive ? 'the given value' : `'${shortened(text)}'`;
    return { name: this.name, message: `${this.name} cannot be ${shown}: ${parsed.reason}` };
  }

  refusal(text: string): string | undefined {
    const { name, sensitive } = this;
    const parsed = this.#read(text);
    if (!('reason' in parsed)) return undefined;
    const { reason, forClients = reason, quoted = text, ofList } = parsed;
    if (ofList !== undefined) return `Configuration '${name}' ${ofList}`;
    return `Invalid value ${sensitive ? '[hidden]' : shortened(quoted)} for configuration ${name}: ${forClients}`;
  }
}

function spec<T extends ConfigValue>(
  type: ConfigType,
  options: Loose<Options>,
  read: Reader<NonNullable<T>>,
): ConfigSpec<T> {
  return { define: (name) => new Definition<T>(name, type, options, read) };
}

function readDefault<T>(
  name: string,
  value: Default | undefined,
  parse: (text: string) => ParsedConfig<T> | ConfigProblem,
): ParsedConfig<T | null> {
  if (value === undefined || value === null) return { value: null, text: '' };
  const parsed = parse(String(value));
  assert(!('message' in parsed), `the default of ${name} is valid`);
  return parsed;
}

export function boolean(options: Options & WithDefault<boolean>): ConfigSpec<boolean>;
export function boolean(options: Options & WithDefault<null>): ConfigSpec<boolean | null>;
export function boolean(options: Loose<Options>): ConfigSpec<boolean | null> {
  return spec('boolean', options, (text) => {
    const lower = text.trim().toLowerCase();
    if (lower !== 'true' && lower !== 'false')
      return { reason: 'it is either true or false', forClients: 'Expected value to be either true or false' };
    return { value: lower === 'true', text: lower };
  });
}

function outside({ value, text: quoted }: ParsedConfig<number>, { min, max, or }: NumberOptions): Invalid | undefined {
  const also = or === undefined ? '' : ` (or ${or})`;
  if (value === or) return undefined;
  if (min !== undefined && !(value >= min))
    return { reason: `it must be at least ${min}${also}`, forClients: `Value must be at least ${min}${also}`, quoted };
  if (max !== undefined && !(value <= max))
    return {
      reason: `it must be at most ${max}${also}`,
      forClients: `Value must be no more than ${max}${also}`,
      quoted,
    };
  return undefined;
}

function wholeSpec(type: 'short' | 'int' | 'long', bits: number, options: Loose<NumberOptions>): ConfigSpec<number> {
  return spec(type, options, (text) => {
    const exact = wholeNumber(text.trim(), bits);
    if (exact === undefined)
      return {
        reason: `it must be a whole number of ${bits} bits`,
        forClients: `Not a number of type ${type.toUpperCase()}`,
      };
    const parsed = { value: Number(exact), text: String(exact) };
    return outside(parsed, options) ?? parsed;
  });
}

export function short(options: NumberOptions & WithDefault<number>): ConfigSpec<number> {
  return wholeSpec('short', 16, options);
}

export function int(options: NumberOptions & (WithDefault<number> | Required)): ConfigSpec<number>;
export function int(options: NumberOptions & WithDefault<null>): ConfigSpec<number | null>;
export function int(options: Loose<NumberOptions>): ConfigSpec<number | null> {
  return wholeSpec('int', 32, options);
}

export function long(options: NumberOptions & WithDefault<number | bigint>): ConfigSpec<number>;
export function long(options: NumberOptions & WithDefault<null>): ConfigSpec<number | null>;
export function long(options: Loose<NumberOptions>): ConfigSpec<number | null> {
  return wholeSpec('long', 64, options);
}

export function double(options: NumberOptions & WithDefault<number>): ConfigSpec<number> {
  return spec('double', options, (text) => {
    const trimmed = text.trim();
    if (!/^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?[fd]?$/i.test(trimmed))
      return { reason: 'it must be a number', forClients: 'Not a number of type DOUBLE' };
    const value = Number(trimmed.replace(/[fd]$/i, ''));
    if (!Number.isFinite(value)) return { reason: 'it must be a finite number' };
    const parsed = { value, text: canonicalDouble(value) };
    return outside(parsed, options) ?? parsed;
  });
}

function stringSpec<V extends string>(type: 'string' | 'class', options: Loose<StringOptions<V>>): ConfigSpec<V> {
  return spec(type, options, (text) => {
    const value = text.trim();
    if (options.nonEmpty === true && value === '')
      return { reason: 'it must not be empty', forClients: 'String must be non-empty' };
    if (options.values !== undefined && !includes(options.values, value, options.anyCase ?? false)) {
      const values = options.values.join(', ');
      const forClients = `String must be one of${options.anyCase ? ' (case insensitive)' : ''}: ${values}`;
      return { reason: `it must be one of ${values}`, forClients, quoted: value };
    }
    // `V` is `string` unless `values` is given, and then the value was checked above.
    return invalidIf(options.check?.(value)) ?? { value: value as V, text: value };
  });
}

function includes(values: readonly string[], value: string, anyCase: boolean): boolean {
  if (!anyCase) return values.includes(value);
  return values.some((each) => each.toLowerCase() === value.toLowerCase());
}

export function string<const V extends string = string>(
  options: StringOptions<V> & WithDefault<NoInfer<V>>,
): ConfigSpec<V>;
export function string(options: StringOptions<string> & WithDefault<null>): ConfigSpec<string | null>;
export function string(options: Loose<StringOptions<string>>): ConfigSpec<string | null> {
  return stringSpec('string', options);
}

/** The name of a Java class. Kafka loads the class; Ottla only stores the name. */
export function className(options: Options & WithDefault<string>): ConfigSpec<string>;
export function className(options: Options & WithDefault<null>): ConfigSpec<string | null>;
export function className(options: Loose<Options>): ConfigSpec<string | null> {
  return stringSpec('class', { ...options, nonEmpty: true });
}

export function password(options: Options & WithDefault<null>): ConfigSpec<string | null> {
  return spec<string | null>('password', options, (text) => ({ value: text, text }));
}

export function list<const V extends string = string>(
  options: ListOptions<V> & (WithDefault<readonly NoInfer<V>[]> | Required),
): ConfigSpec<readonly V[]>;
export function list(options: ListOptions<string> & WithDefault<null>): ConfigSpec<readonly string[] | null>;
export function list(options: Loose<ListOptions<string>>): ConfigSpec<readonly string[] | null> {
  return spec<readonly string[]>('list', options, (text) => {
    const items = (options.split ?? splitList)(text);
    const value = options.verbatim === true ? items : [...new Set(items)];
    const invalid = options.values && value.find((item) => !options.values?.includes(item));
    const values = options.values?.join(', ');
    if (options.nonEmpty === true && value.length === 0) {
      const valid = values === undefined ? 'any non-empty value' : `[${values}]`;
      return { reason: 'it must not be empty', ofList: `must not be empty. Valid values include: ${valid}` };
    }
    if (options.verbatim !== true && value.includes(''))
      return { reason: 'an item of the list is empty', ofList: 'values must not be empty.' };
    if (invalid !== undefined)
      return {
        reason: `'${invalid}' is not one of ${values}`,
        forClients: `String must be one of: ${values}`,
        quoted: invalid,
      };
    return invalidIf(options.check?.(value)) ?? { value, text: value.join(',') };
  });
}

/** The value type of a definition or spec. */
export type ValueOf<D> = D extends ConfigSpec<infer T> ? T : D extends ConfigDefinition<infer T> ? T : never;

type Table = Readonly<Record<string, ConfigSpec<ConfigValue>>>;

/** The value types of a table by config name. */
export type ValuesOf<T extends Table> = { readonly [N in keyof T]: ValueOf<T[N]> };

/** Adds the names to the definitions of a table and sorts them by name. */
export function define(table: Table): ReadonlyMap<string, ConfigDefinition> {
  const names = Object.keys(table).sort();
  return new Map(names.map((name) => [name, (table[name] as ConfigSpec<ConfigValue>).define(name)]));
}

/** @param release undefined for the latest one */
export const isInRelease = ({ since = '0', removedIn }: ConfigDefinition, release: string | undefined): boolean =>
  Number(since) <= Number(release || Infinity) &&
  (removedIn === undefined || Number(release || Infinity) < Number(removedIn));
