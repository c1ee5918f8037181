import { asValue, canBeHidden } from '../../client/index.ts';
import type { Session } from '../session/session.ts';

/** Returns the note for a list without items: `ifNone` only if the user sees all resources of the type. */
export async function emptyListNote(
  session: Session,
  items: readonly unknown[],
  type: Parameters<typeof canBeHidden>[1],
  ifNone: string,
): Promise<string> {
  // Brokers may log the check as a denial, so it runs only for a note that is shown.
  if (items.length > 0 || session.output.isJson) return ifNone;
  const isComplete = (await canBeHidden(await session.client(), type).catch(asValue)) === false;
  const noun = type === 'TransactionalId' ? 'transaction' : type.toLowerCase();
  return isComplete ? ifNone : `No ${noun} was found, but ACLs can hide some from this user.`;
}
