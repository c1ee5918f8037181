/** The commands that work against any Kafka cluster. */
import { Command } from 'commander';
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
import type { Terminal } from '../base/index.ts';
import { consumeCommand } from './records/consume.ts';
import { produceCommand } from './records/produce.ts';
import { defineOn } from './session/action.ts';
import { profilesCommand } from './session/profiles.ts';

const COMMANDS = [
  topicsCommand,
  produceCommand,
  consumeCommand,
  groupsCommand,
  configsCommand,
  aclsCommand,
  usersCommand,
  quotasCommand,
  schemasCommand,
  transactionsCommand,
  clusterCommand,
  profilesCommand,
];

export function addClientCommands(program: Command, terminal: Terminal): void {
  for (const command of COMMANDS) program.addCommand(command(defineOn(terminal)).helpGroup('For any Kafka cluster:'));
  addCompletion(program, terminal);
}

/** A program with only these commands. */
export function clientProgram(terminal: Terminal): Command {
  const program = new Command('ottla');
  addClientCommands(program, terminal);
  return program;
}
