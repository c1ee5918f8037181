import type { Command } from 'commander';
import { refuseRepeatedFlags } from './session/repeated-flags.ts';
import { withHint } from './usage-hints.ts';

const MISUSED = 2;

/** Prints usage errors with the prefix `ottla:` and a way on, and exits with the code for invalid options. */
export function configureUsageErrors(command: Command): void {
  command.configureOutput({
    outputError(text, write) {
      write(withHint(command, text).replace(/^error: /, 'ottla: '));
    },
  });
  command.exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : MISUSED));
  command.hook('preSubcommand', (_, subcommand) => {
    // `start` lets most flags be repeated, and checks the others itself.
    if (subcommand.name() !== 'start') refuseRepeatedFlags(subcommand);
  });
  for (const each of command.commands) configureUsageErrors(each);
}
