import { misuse } from './failures.ts';
import { Options } from './options/options.ts';
import { completed, parseAsArgparse, parseAsJopt } from './options/parsing.ts';
import { helpText, type Syntax } from './options/syntax.ts';
import type { Session } from './session.ts';

/** The release of Apache Kafka whose scripts these are. */
export const RELEASE = '4.4.0';

/** Without a number, the exit code is 0. */
type Exit = number | void;

export type Script = (name: string, args: readonly string[], session: Session) => Promise<Exit>;

export interface Command extends Syntax {
  readonly run: (options: Options, session: Session) => Promise<Exit> | Exit;
}

/** A script that has only flags. Like the original, it prints its help on stderr and then exits with 1. */
export const scriptWithFlags =
  (command: Command): Script =>
  async (name, args, session) => {
    const syntax = { ...command, flags: { ...command.flags, version: 'prints the matching release of Apache Kafka' } };
    const options = new Options(parseAsJopt(args, syntax), 'refused');
    if (args.length === 0 || options.has('help')) {
      session.warn(helpText(name, syntax));
      return 1;
    }
    return options.has('version') ? session.print(RELEASE) : command.run(options, session);
  };

/** A script with commands, such as `kafka-storage format`. A command also gets the flags before its name. */
export const scriptWithCommands =
  (syntax: Syntax, commands: Readonly<Record<string, Command>>): Script =>
  async (name, args, session) => {
    const before = parseAsArgparse(args, syntax);
    if (before.given.some((flag) => flag.name === 'help')) return session.print(helpText(name, syntax, commands));
    if (before.given.some((flag) => flag.name === 'version')) return session.print(RELEASE);
    const names = Object.keys(commands);
    const [word = misuse(`A command is required: ${names.join(', ')}`), ...words] = before.rest;
    const chosen = completed(word, names) ?? misuse(`${word} is not one of the commands ${names.join(', ')}`);
    const command = commands[chosen] as Command;
    const { given, rest } = parseAsArgparse(words, command);
    const options = new Options([...before.given, ...given], 'last counts');
    if (options.has('help')) return session.print(helpText(`${name} ${chosen}`, command));
    if (rest.length > 0) misuse(`${chosen} takes only flags, not ${rest[0]}`);
    return command.run(options, session);
  };
