import { createRequire } from 'node:module';
import type * as Commands from '../tools/commands/index.ts';
import { configureUsageErrors } from './misuse.ts';

/** A command that is missing here works too, but starts later. */
const CLIENT_COMMAND = /^(topics|produce|consume|groups|configs|acls|users|quotas|schemas|transactions|cluster)$/;

/** Starts a command for any Kafka cluster without loading the broker. Returns whether the first argument is one. */
export function startClientCommand(): boolean {
  if (!CLIENT_COMMAND.test(process.argv[2] ?? '')) return false;
  const program = (createRequire(import.meta.url)('./commands.cjs') as typeof Commands).clientProgram(process);
  configureUsageErrors(program);
  void program.parseAsync();
  return true;
}
