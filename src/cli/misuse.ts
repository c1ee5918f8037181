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
  // `start` allows more, and so checks its flags itself.
  if (command.name() !== 'start') refuseRepeatedFlags(command);
  for (const each of command.commands) configureUsageErrors(each);
}
