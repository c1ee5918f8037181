import type { Command } from 'commander';
import { addClientCommands } from './client-commands.ts';
import { applyCommand } from './contents/apply-command.ts';
import { cloneCommand } from './contents/clone-command.ts';
import { composeOverrideCommand } from './start/compose-override-command.ts';
import { consoleCommand } from './http/console-command.ts';
import { controllerCommand } from './recovery/controller-command.ts';
import { explainCommand } from './diagnosis/explain-command.ts';
import { exportCommand } from './contents/export-command.ts';
import { huntCommand } from './start/hunt-command.ts';
import { logCommand } from './recovery/log-command.ts';
import { initCommand } from './project/init-command.ts';
import { restartCommand } from './project/restart-command.ts';
import { logsCommand } from './project/logs-command.ts';
import { statusCommand } from './project/status-command.ts';
import { stopCommand } from './project/stop-command.ts';
import { proxyCommand } from './http/proxy-command.ts';
import { restoreCommand } from './recovery/restore-command.ts';
import { traceCommand } from './diagnosis/trace-command.ts';

/** Adds all commands but `start` and `run`. */
export function addOtherCommands(program: Command): void {
  const add = (heading: string, ...all: Command[]): void => {
    for (const command of all) program.addCommand(command.helpGroup(heading));
  };
  // The help lists everyday commands first.
  for (const command of [initCommand(), statusCommand(), logsCommand(), restartCommand(), stopCommand()])
    program.addCommand(command);
  program.addCommand(huntCommand());
  program.addCommand(composeOverrideCommand());
  addClientCommands(program, process);
  add('For any Kafka cluster:', applyCommand(process), exportCommand(process));
  add('For any Kafka cluster:', consoleCommand(), proxyCommand());
  add('For any Kafka cluster:', cloneCommand(process));
  add('For a test that fails:', explainCommand(), traceCommand());
  add('For recovery:', logCommand(), controllerCommand(), restoreCommand());
}
