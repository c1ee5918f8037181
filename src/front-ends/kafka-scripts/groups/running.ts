import type { Client } from '../../../client/index.ts';
import { connect } from '../connecting.ts';
import { failureIn } from '../failures.ts';
import { exceptionText } from '../java/exceptions.ts';
import type { Session } from '../session.ts';
import type { GroupOptions } from './flags.ts';

/** Runs an action of a script for groups, and returns the exit code. After a failure, only the original for streams groups has 1. */
export async function runAction<O extends GroupOptions>(
  type: 'consumer' | 'share' | 'streams',
  action: (client: Client, options: O, session: Session) => Promise<void>,
  options: O,
  session: Session,
): Promise<number> {
  const act = async (): Promise<void> =>
    action(await connect(options, session, { timeoutMs: options.integer('timeout', 64) ?? 30_000 }), options, session);
  const failure = await failureIn(act());
  if (failure === undefined) return 0;
  session.print(`\nError: Executing ${type} group command failed due to ${exceptionText(failure)}`);
  return type === 'streams' ? 1 : 0;
}
