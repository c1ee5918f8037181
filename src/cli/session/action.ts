import type { Command } from 'commander';
import { holdProcess, type Terminal } from '../../base/index.ts';
import { adviceFor } from '../output/advice.ts';
import { connectionOptions } from './connection.ts';
import { Session, type SessionOptions } from './session.ts';

/** Gives a command the flags that all have, and its action. `run` gets the arguments and then the options, as from commander. */
export type Define = <Arguments extends unknown[]>(
  command: Command,
  run: (session: Session, ...values: Arguments) => Promise<void>,
) => Command;

export const defineOn =
  (terminal: Terminal): Define =>
  (command, run) => {
    if (!command.options.some(({ long }) => long === '--json')) command.option('--json', 'print JSON');
    for (const option of connectionOptions()) command.addOption(option);
    return command.action((...values) =>
      inSession(terminal, { ...command.opts(), onlyReads: onlyReads(command) }, (session) =>
        run(session, ...(values as never)),
      ),
    );
  };

const READS = /^(list|describe|get|versions|check|producers|health|damage|export|clone)$/;

/** A command that is not known to read counts as a change. */
function onlyReads(command: Command): boolean {
  const [name, options] = [command.name(), command.opts()];
  if (name === 'consume') return options['group'] === undefined;
  if (name === 'compatibility') return options['set'] === undefined;
  if (name === 'reassignments') return options['cancel'] !== true;
  return READS.test(name) || options['readOnly'] === true;
}

async function inSession(
  terminal: Terminal,
  options: SessionOptions,
  run: (session: Session) => Promise<void>,
): Promise<void> {
  const session = new Session(terminal, options);
  try {
    await holdProcess(run(session));
  } catch (error) {
    const { name, message } = error as Error;
    const advice = adviceFor(error);
    session.progress.clear();
    session.output.fail(advice === undefined ? message : `${message}\n${advice}`, USAGE_ERRORS.has(name) ? 2 : 1);
  } finally {
    session.close();
  }
}

const USAGE_ERRORS: ReadonlySet<string> = new Set(['UsageError', 'ClientPropertiesError']);

/** Adds the subcommand that also runs without its name. Another word in its place is reported as an unknown command. */
export function defaultCommand(parent: Command, name: string): Command {
  return parent
    .command(name, { isDefault: true })
    .allowExcessArguments()
    .hook('preAction', (command) => {
      const names = parent.commands.map((each) => each.name()).join(', ');
      const [word] = command.args;
      if (word === undefined) return;
      command.error(
        parent.args[0] === name
          ? `error: unexpected argument '${word}'; ${parent.name()} ${name} takes none`
          : `error: unknown command '${word}'; ${parent.name()} has ${names}`,
      );
    });
}

/** Ends the output of a command that changes something only with --execute. */
export const PREVIEW = 'This is a preview. Add --execute to apply it.';

/** The exit code of a command that has only shown its change. It is not 0, because a script would take the change for made. */
export const EXIT_PREVIEWED = 3;
