import type { Command } from 'commander';
import { addClientCommands } from '../tools/commands/index.ts';
import { applyCommand } from './apply-command.ts';
import { cloneCommand } from './clone/clone-command.ts';
import { composeOverrideCommand } from './compose-override-command.ts';
import { consoleCommand } from './console-command.ts';
import { controllerCommand } from './controller/controller-command.ts';
import { explainCommand } from './explain-command.ts';
import { exportCommand } from './export-command.ts';
import { huntCommand } from './hunt-command.ts';
import { logCommand } from './log-command.ts';
import { logsCommand } from './project/logs-command.ts';
import { statusCommand } from './project/status-command.ts';
import { stopCommand } from './project/stop-command.ts';
import { proxyCommand } from './proxy-command.ts';
import { restoreCommand } from './restore/restore-command.ts';
import { traceCommand } from './trace-command.ts';

/** Adds all commands but `start` and `run`. */
export function addOtherCommands(program: Command): void {
  const add = (heading: string, ...all: Command[]): void => {
    for (const command of all) program.addCommand(command.helpGroup(heading));
  };
  // The help lists everyday commands first.
  for (const command of [statusCommand(), logsCommand(), stopCommand()]) program.addCommand(command);
  program.addCommand(huntCommand());
  program.addCommand(composeOverrideCommand());
  addClientCommands(program, process);
  add('For any Kafka cluster:', applyCommand(process), exportCommand(process));
  add('For any Kafka cluster:', consoleCommand(), proxyCommand());
  add('For any Kafka cluster:', cloneCommand(process));
  add('For a test that fails:', explainCommand(), traceCommand());
  add('For recovery:', logCommand(), controllerCommand(), restoreCommand());
}
