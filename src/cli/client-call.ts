import { join } from 'node:path';
import { CachedScript, codeCacheName, moduleScript } from '../base/index.ts';
import type * as Commands from '../tools/commands/index.ts';
import { configureUsageErrors } from './misuse.ts';

/** A command that is missing here works too, but starts later. */
const CLIENT_COMMAND = /^(topics|produce|consume|groups|configs|acls|users|quotas|schemas|transactions|cluster)$/;

export const isClientCommand = (): boolean => CLIENT_COMMAND.test(process.argv[2] ?? '');

/** Starts a command for any Kafka cluster without loading the broker. V8's flags must not change afterwards, or it rejects the cache. */
export function startClientCommand(folder: string): void {
  const script = new CachedScript(join(folder, 'commands.cjs'), join(folder, codeCacheName('commands')), moduleScript);
  // The cache gets the functions that have run, and a command that fails may have run few.
  process.once('exit', (code) => code === 0 && script.keepCache());
  const program = (script.runAsModule() as typeof Commands).clientProgram(process);
  configureUsageErrors(program);
  void program.parseAsync();
}
