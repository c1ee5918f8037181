/** The commands that work against any Kafka cluster. */
import type { Command } from 'commander';
import { aclsCommand } from './admin/acls.ts';
import { configsCommand } from './admin/configs.ts';
import { groupsCommand } from './admin/groups.ts';
import { quotasCommand } from './admin/quotas.ts';
import { schemasCommand } from './admin/schemas.ts';
import { topicsCommand } from './admin/topics.ts';
import { transactionsCommand } from './admin/transactions.ts';
import { usersCommand } from './admin/users.ts';
import { clusterCommand } from './cluster/cluster.ts';
import { addCompletion } from './completion.ts';
import type { Terminal } from './output/terminal.ts';
import { defineOn } from './session/action.ts';

export type { Terminal } from './output/terminal.ts';

const COMMANDS = [
  topicsCommand,
  groupsCommand,
  configsCommand,
  aclsCommand,
  usersCommand,
  quotasCommand,
  schemasCommand,
  transactionsCommand,
  clusterCommand,
];

export function addClientCommands(program: Command, terminal: Terminal): void {
  for (const command of COMMANDS) program.addCommand(command(defineOn(terminal)).helpGroup('For any Kafka cluster:'));
  addCompletion(program, terminal);
}
