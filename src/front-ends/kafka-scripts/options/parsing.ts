/** The originals read their flags with two libraries, whose rules differ. Both functions throw UsageError. */
import { misuse } from '../failures.ts';
import { nameAndValue } from '../java/text.ts';
import type { Given } from './options.ts';
import { flagsOf, type Flag, type Syntax } from './syntax.ts';

const isFlag = (word: string): boolean => word.startsWith('-') && word !== '-';

function unknown(name: string, { refused = {} }: Syntax): never {
  misuse(`${name} is not a recognized option${Object.hasOwn(refused, name) ? `: ${refused[name]}` : ''}`);
}

const withoutValue = (name: string): never => misuse(`Option ${name} requires an argument`);

/**
 * The rules of jopt-simple: one dash is as good as two, a required value may start with a dash, and other words are ignored, like
 * everything after `--`.
 */
export function parseAsJopt(args: readonly string[], syntax: Syntax): Given[] {
  const flags = flagsOf(syntax);
  const given: Given[] = [];
  for (let at = 0; at < args.length && args[at] !== '--'; at++) {
    const word = args[at] as string;
    if (!isFlag(word)) continue;
    const [spelling, attached] = nameAndValue(word.replace(/^--?/, ''));
    const { name, value } = flags.get(spelling) ?? unknown(spelling, syntax);
    if (value === 'none') given.push({ name, value: undefined });
    else if (value === 'required') given.push({ name, value: attached ?? args[++at] ?? withoutValue(spelling) });
    else given.push({ name, value: attached ?? (isFlag(args[at + 1] ?? '') ? undefined : args[++at]) });
  }
  return given;
}

/** The name that equals `start`, or else the only one that begins with it. */
export function completed(start: string, names: readonly string[]): string | undefined {
  if (names.includes(start)) return start;
  const candidates = names.filter((name) => name.startsWith(start));
  if (candidates.length > 1) misuse(`"${start}" is ambiguous: ${candidates.join(', ')}`);
  return candidates[0];
}

/**
 * The rules of argparse4j: long flags may be abbreviated, and short flags may be joined with each other and with a value. Stops at the
 * first other word.
 */
export function parseAsArgparse(args: readonly string[], syntax: Syntax): { given: Given[]; rest: string[] } {
  const flags = flagsOf({ ...syntax, aliases: { ...syntax.aliases, h: 'help' } });
  const longNames = [...flags.keys()].filter(({ length }) => length > 1);
  const given: Given[] = [];
  const rest = [...args];
  const add = ({ name, value }: Flag, attached: string | undefined): void => {
    if (value === 'none' && attached !== undefined) misuse(`Option ${name} takes no argument`);
    if (value === 'none' || attached !== undefined) given.push({ name, value: attached });
    else if (rest[0] === undefined || /^-(?!\d*$)/.test(rest[0])) withoutValue(name);
    else given.push({ name, value: rest.shift() });
  };
  while (isFlag(rest[0] ?? '')) {
    const word = rest.shift() as string;
    if (word === '--') break;
    if (word.startsWith('--')) {
      const [start, attached] = nameAndValue(word.slice(2));
      add(flags.get(completed(start, longNames) ?? '') ?? unknown(start, syntax), attached);
      continue;
    }
    const flag = flags.get(word.charAt(1)) ?? unknown(word.slice(1), syntax);
    const tail = word.slice(2);
    if (flag.value === 'none' && tail !== '') rest.unshift(`-${tail}`);
    add(flag, flag.value === 'none' || tail === '' ? undefined : tail.replace(/^=/, ''));
  }
  return { given, rest };
}
