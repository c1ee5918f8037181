import { createRequire } from 'node:module';
import { Command } from 'commander';
import { configureUsageErrors } from './misuse.ts';
import { runCommand } from './run-command.ts';
import { startCommand } from './start-command.ts';

const { version } = createRequire(import.meta.url)('../../package.json') as { version: string };

const program = new Command('ottla')
  .description("Apache Kafka's little sister: a Kafka-wire-compatible broker")
  .version(version)
  .addCommand(startCommand())
  .addHelpText(
    'after',
    "\nApache Kafka's scripts run as `ottla kafka-topics` and so on; `ottla kafka-scripts` lists them.",
  );

async function run(): Promise<void> {
  // The other commands would add to the start time and the memory of a broker.
  const name = process.argv[2];
  if (name !== 'start') program.addCommand(runCommand());
  // In `ottla run npm --version`, the flag is not ours.
  program.enablePositionalOptions(name === 'run' || name === 'hunt');
  if (name !== 'start' && name !== 'run') await (await import('./other-commands.ts')).addOtherCommands(program);
  configureUsageErrors(program);
  await program.parseAsync();
}

// No `await`, because the build output is a script.
void run();
