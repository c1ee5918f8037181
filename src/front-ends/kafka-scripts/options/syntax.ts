/** Help texts by flag. A key is `name`, `name <value>`, or `name [value]` if the value is optional. */
export type Flags = Readonly<Record<string, string>>;

type NameIn<Key> = Key extends `${infer Name} ${string}` ? Name : Key & string;
export type FlagName<F extends Flags> = NameIn<keyof F>;

/** The command line of a script, or of one of its commands. */
export interface Syntax {
  readonly purpose: string;
  readonly flags: Flags;
  /** Names of flags by their short forms and older spellings. */
  readonly aliases?: Readonly<Record<string, string>>;
  /** Flags of the original or of its older releases that do not work here, each with advice. */
  readonly refused?: Readonly<Record<string, string>>;
}

export interface Flag {
  readonly name: string;
  readonly value: 'none' | 'required' | 'optional';
}

/** The flags by each of their spellings. */
export function flagsOf({ flags, aliases = {} }: Syntax): Map<string, Flag> {
  const all = new Map<string, Flag>();
  for (const key of [...Object.keys(flags), 'help']) {
    const [name = '', value] = key.split(' ');
    all.set(name, { name, value: value === undefined ? 'none' : value.startsWith('<') ? 'required' : 'optional' });
  }
  for (const [alias, name] of Object.entries(aliases)) all.set(alias, all.get(name) as Flag);
  return all;
}

const dashed = (name: string): string => (name.length === 1 ? `-${name}` : `--${name}`);

function section(title: string, rows: readonly (readonly [string, string])[]): string[] {
  const width = Math.max(...rows.map(([term]) => term.length));
  return rows.length === 0 ? [] : ['', title, ...rows.map(([term, text]) => `  ${term.padEnd(width)}  ${text}`)];
}

export function helpText(name: string, syntax: Syntax, commands: Readonly<Record<string, Syntax>> = {}): string {
  const aliases = Object.entries(syntax.aliases ?? {});
  const flags = Object.entries({ ...syntax.flags, help: 'prints this text' }).map(([key, text]) => {
    const others = aliases.filter(([, flag]) => flag === key.split(' ')[0]).map(([alias]) => dashed(alias));
    return [`--${key}`, others.length === 0 ? text : `${text} (also ${others.join(', ')})`] as const;
  });
  const purposes = Object.entries(commands).map(([command, { purpose }]) => [command, purpose] as const);
  return [
    `usage: ${name} [flags]${purposes.length === 0 ? '' : ' COMMAND [flags]'}`,
    '',
    syntax.purpose,
    ...section('Commands:', purposes),
    ...section('Flags:', flags),
  ].join('\n');
}
