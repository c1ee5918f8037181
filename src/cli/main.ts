import { createRequire } from 'node:module';
import { Command } from 'commander';
import { consoleCommand } from './console-command.ts';
import { controllerCommand } from './controller/controller-command.ts';
import { logCommand } from './log.ts';
import { configureUsageErrors } from './misuse.ts';
import { explainCommand } from './explain.ts';
import { restoreCommand } from './restore/restore-command.ts';
import { startCommand } from './start-command.ts';
import { traceCommand } from './trace.ts';

const { version } = createRequire(import.meta.url)('../../package.json') as { version: string };

const program = new Command('ottla')
  .description("Apache Kafka's little sister: a Kafka-wire-compatible broker")
  .version(version)
  .addCommand(startCommand())
  .addCommand(logCommand())
  .addCommand(controllerCommand())
  .addCommand(restoreCommand())
  .addCommand(explainCommand())
  .addCommand(traceCommand())
  .addHelpText(
    'after',
    "\nApache Kafka's scripts run as `ottla kafka-topics` and so on; `ottla kafka-scripts` lists them.",
  );

async function run(): Promise<void> {
  // The client commands would add to the start time and the memory of a broker.
  if (!program.commands.some((command) => command.name() === process.argv[2])) {
    const commands = await import('../commands/index.ts');
    program.addCommand(consoleCommand(commands));
    commands.addClientCommands(program, process);
  }
  configureUsageErrors(program);
  await program.parseAsync();
}

// No `await`, because the build output is a script.
void run();
