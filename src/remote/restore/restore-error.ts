import type { Outcome } from '../../adapters/object-store/index.ts';

/** A restore cannot go on. The message is meant for the user. */
export class RestoreError extends Error {
  override name = 'RestoreError';
}

/** Throws RestoreError for a failure of the store. */
export function valueOf<T>(outcome: Outcome<T>): T {
  if (outcome.ok) return outcome.value;
  throw new RestoreError(outcome.message);
}
