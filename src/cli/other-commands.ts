import type { Command } from 'commander';
import { cloneCommand } from './clone/clone-command.ts';
import { consoleCommand } from './console-command.ts';
import { controllerCommand } from './controller/controller-command.ts';
import { explainCommand } from './explain-command.ts';
import { huntCommand } from './hunt-command.ts';
import { logCommand } from './log-command.ts';
import { proxyCommand } from './proxy-command.ts';
import { restoreCommand } from './restore/restore-command.ts';
import { traceCommand } from './trace-command.ts';

/** Adds all commands but `start` and `run`. */
export async function addOtherCommands(program: Command): Promise<void> {
  const commands = await import('../tools/commands/index.ts');
  program
    .addCommand(huntCommand())
    .addCommand(logCommand())
    .addCommand(controllerCommand())
    .addCommand(restoreCommand())
    .addCommand(cloneCommand(commands, process))
    .addCommand(explainCommand())
    .addCommand(traceCommand())
    .addCommand(consoleCommand(commands))
    .addCommand(proxyCommand(commands));
  commands.addClientCommands(program, process);
}
