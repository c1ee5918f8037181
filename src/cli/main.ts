import { createRequire } from 'node:module';
import { Command } from 'commander';
import { detach, isDetaching } from './detach-call.ts';
import { configureUsageErrors } from './misuse.ts';
import { startScript } from './script-call.ts';
import { unknownVariables } from './start/unknown-variables.ts';

/** A command that is missing here works too, but starts later. */
const CLIENT_COMMAND = /^(topics|produce|consume|groups|configs|acls|users|quotas|schemas|transactions|cluster)$/;

/** Loads only the commands that the first argument can mean. */
async function programFor(name: string): Promise<Command> {
  if (CLIENT_COMMAND.test(name)) return (await import('./client-commands.ts')).clientProgram(process);
  const { version } = createRequire(import.meta.url)('../../package.json') as { version: string };
  const program = new Command('ottla')
    .description("Apache Kafka's little sister: a Kafka-wire-compatible broker")
    .version(version)
    .addHelpText(
      'after',
      "\nApache Kafka's scripts run as `ottla kafka-topics` and so on; `ottla kafka-scripts` lists them.",
    );
  if (name === '--version' || name === '-V') return program;
  if (name === 'status') return program.addCommand((await import('./project/status-command.ts')).statusCommand());
  if (name === 'serve-containers')
    return program.addCommand((await import('./start/containers-command.ts')).containersCommand());
  if (name === 'run-once') return program.addCommand((await import('./start/run-command.ts')).childRunCommand());
  program.addCommand((await import('./start/start-command.ts')).startCommand());
  if (name === 'start') return program;
  program.addCommand((await import('./start/run-command.ts')).runCommand());
  if (name !== 'run') (await import('./other-commands.ts')).addOtherCommands(program);
  // In `ottla run npm --version`, the flag is not ours.
  return program.enablePositionalOptions(name === 'run' || name === 'hunt');
}

export async function main(): Promise<void> {
  // The first process of a container ignores each signal for which it has no handler.
  if (process.pid === 1)
    for (const [signal, code] of [
      ['SIGINT', 130],
      ['SIGTERM', 143],
    ] as const)
      process.on(signal, () => process.listenerCount(signal) === 1 && process.exit(code));
  // A broker writes these warnings to its log, and `run` has printed them for its child processes.
  if (!/^(start|run-once)$/.test(process.argv[2] ?? ''))
    for (const warning of unknownVariables(process.env)) console.error(`ottla: ${warning}`);
  if (isDetaching()) return detach();
  if (await startScript()) return;

  const name = process.argv[2] ?? '';
  // Syncs and removals can occupy Node's four threads, and writes then wait for them. Node reads this at the pool's first use.
  if (name === 'start') process.env['UV_THREADPOOL_SIZE'] ??= '12';
  const program = await programFor(name);
  configureUsageErrors(program);
  await program.parseAsync();
}
