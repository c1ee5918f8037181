import type { Command } from 'commander';
import { holdProcess } from '../../base/index.ts';
import { HOW_TO_ENABLE_ACLS, isKafkaError } from '../../client/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { Terminal } from '../output/terminal.ts';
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
      inSession(terminal, command.opts(), (session) => run(session, ...(values as never))),
    );
  };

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
    const advice = isKafkaError(error) ? ADVICE[error.code] : undefined;
    session.progress.clear();
    session.output.fail(advice === undefined ? message : `${message}\n${advice}`, USAGE_ERRORS.has(name) ? 2 : 1);
  } finally {
    session.close();
  }
}

const USAGE_ERRORS: ReadonlySet<string> = new Set(['UsageError', 'ClientPropertiesError']);

const ADVICE: Readonly<Record<number, string>> = {
  [ErrorCode.NETWORK_EXCEPTION]:
    'start a broker with `ottla start`, or name one with --bootstrap-server; TLS and SASL need --command-config',
  [ErrorCode.REQUEST_TIMED_OUT]: 'check the brokers with `ottla cluster health`, or raise --timeout',
  [ErrorCode.LEADER_NOT_AVAILABLE]: 'check the brokers with `ottla cluster health`',
  [ErrorCode.SASL_AUTHENTICATION_FAILED]: 'check the user, the password and the certificates in the client properties',
  [ErrorCode.UNSUPPORTED_SASL_MECHANISM]: 'set sasl.mechanism in the client properties',
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]: '`ottla topics` lists the topics, and `ottla topics create` adds one',
  [ErrorCode.GROUP_ID_NOT_FOUND]: '`ottla groups` lists the groups',
  [ErrorCode.TRANSACTIONAL_ID_NOT_FOUND]: '`ottla transactions` lists the transactional ids',
  [ErrorCode.SECURITY_DISABLED]: HOW_TO_ENABLE_ACLS,
};

/** Adds the subcommand that also runs without its name. Another word in its place is reported as an unknown command. */
export function defaultCommand(parent: Command, name: string): Command {
  return parent
    .command(name, { isDefault: true })
    .allowExcessArguments()
    .hook('preAction', (command) => {
      const names = parent.commands.map((each) => each.name()).join(', ');
      if (command.args.length > 0)
        command.error(`error: unknown command '${command.args[0]}'; ${parent.name()} has ${names}`);
    });
}

/** Ends the output of a command that changes something only with --execute. */
export const PREVIEW = 'This is a preview. Add --execute to apply it.';
