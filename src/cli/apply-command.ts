import { Command } from 'commander';
import type * as Commands from '../tools/commands/index.ts';
import { applyFiles } from '../tools/contents/index.ts';

/** @param commands loaded by the caller, because a broker does not need them */
export function applyCommand({ defineOn }: typeof Commands, terminal: Commands.Terminal): Command {
  const command = new Command('apply')
    .description('preview or create the topics, configs, schemas, users, ACLs and quotas of a file; delete nothing')
    .argument('<file...>', 'contents in JSON or YAML (docs/testing/contents.md)')
    .option('--execute', 'make the changes; otherwise only show them, and exit with 3 if there are any')
    .option('--reset-passwords', 'also set the passwords of existing users to those of the file');
  return defineOn(terminal)(command, applyFiles);
}
