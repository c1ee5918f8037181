/** Reads and prints the words of a command. */
import { splitList } from '../../../config/index.ts';
import { UNKNOWN, type Outcome } from './calls.ts';

const MAX_COMMAND_CHARACTERS = 100;

/** The values of a flag that is written as `--name value` or `--name=value`. */
export const valuesOf = (args: readonly string[], ...flags: string[]): string[] =>
  args.flatMap((word, at) => {
    const [flag = '', value = args[at + 1]] = word.split(/=(.*)/s);
    return flags.includes(flag) && value !== undefined ? [value] : [];
  });

/** The hosts of a list of addresses, in lower case. */
export const hostsIn = (addresses: string): string[] =>
  splitList(addresses.toLowerCase()).map((each) => each.replace(/^.*(:\/\/|@)/, '').replace(/(:\d+)?(\/.*)?$/, ''));

/** Hides passwords, because the output may be the log of a CI job. */
export function shortened(command: string): string {
  const text = command
    .replace(/(\\\n|\s)+/g, ' ')
    .trim()
    .replaceAll(UNKNOWN, '…')
    .replace(/((?:pass|secret|token)\w*\W{0,2}[=: ] ?| -[pu] |Authorization: \w+ |:\/\/[^\s:/]+:(?=\S+@))\S+/gi, '$1…');
  return text.length > MAX_COMMAND_CHARACTERS ? `${text.slice(0, MAX_COMMAND_CHARACTERS)}…` : text;
}

export const refusedLine = ({ line, reason }: NonNullable<Outcome['refusal']>): string =>
  `the line \`${shortened(line)}\` ${reason}`;
