import { createRequire } from 'node:module';
import type { Command } from 'commander';
import type * as Hints from './usage-hints.ts';

const MISUSED = 2;

/** Prints usage errors with the prefix `ottla:` and a way on, and exits with the code for invalid options. */
export function configureUsageErrors(command: Command): void {
  command.configureOutput({
    outputError(text, write) {
      const { withHint } = createRequire(import.meta.url)('./usage-hints.cjs') as typeof Hints;
      write(withHint(command, text).replace(/^error: /, 'ottla: '));
    },
  });
  command.exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : MISUSED));
  for (const each of command.commands) configureUsageErrors(each);
}
