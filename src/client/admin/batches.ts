import { ErrorCode } from '../../wire/index.ts';
import type { Outcome } from '../kafka-error.ts';

/** A controller must finish a request within its timeout. */
export const MAX_TOPICS = 1_000;
/** The metadata records that one request may write (Kafka's QuorumController). */
export const MAX_RECORDS = 10_000;

/**
 * Sends changes in as few requests as their limits allow, and resolves to one result for each change. Only the controller knows how
 * many records a change needs. It refuses all of a request that needs too many, and the request is then halved.
 */
export async function inBatches<T, R extends Outcome>(
  changes: readonly T[],
  maxChanges: number,
  send: (batch: readonly T[]) => Promise<readonly R[]>,
): Promise<R[]> {
  const results: (readonly R[])[] = [];
  for (let at = 0; at < changes.length; at += maxChanges) {
    const batch = changes.slice(at, at + maxChanges);
    const outcomes = await send(batch);
    const isTooLarge =
      batch.length > 1 &&
      outcomes.length > 0 &&
      outcomes.every(({ error }) => error?.code === ErrorCode.POLICY_VIOLATION);
    results.push(isTooLarge ? await inBatches(batch, Math.ceil(batch.length / 2), send) : outcomes);
  }
  return results.flat();
}
