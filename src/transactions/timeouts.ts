/** Aborts timed-out transactions, and removes expired transactional ids. */
import type { Work } from '../base/index.ts';
import type { Step } from './step.ts';
import { fence } from './ending.ts';
import type { TransactionStatus } from './transaction.ts';

/** The timeout of a transaction without a time limit, which an external coordinator ends (KIP-939). */
const NEVER_MS = 2 ** 31 - 1;

/** Runs the checks that are due. */
export function* runningChecks(step: Step): Work {
  const { soft, config, elapsed } = step;
  if (elapsed >= soft.nextTimeoutCheckMs) {
    yield* abortingTimedOut(step);
    soft.nextTimeoutCheckMs = elapsed + config.abortTimedOutIntervalMs;
  }
  if (elapsed >= soft.nextExpiryCheckMs) {
    yield* removingExpired(step);
    soft.nextExpiryCheckMs = elapsed + config.removeExpiredIntervalMs;
  }
}

/** Time of the next check; Infinity if there is nothing to check. */
export function nextCheckMs({ hard, soft, records }: Step): number {
  // The records of this step are not part of `hard` yet.
  const isChanging = records.length > 0;
  return Math.min(
    isChanging || hard.ongoing.size > 0 ? soft.nextTimeoutCheckMs : Infinity,
    isChanging || hard.byId.size > 0 ? soft.nextExpiryCheckMs : Infinity,
  );
}

function* abortingTimedOut(step: Step): Work {
  for (const transactionalId of step.hard.ongoing) {
    yield;
    const transaction = step.find(transactionalId);
    if (transaction === undefined || transaction.timeoutMs === NEVER_MS) continue;
    if (transaction.startMs + transaction.timeoutMs < step.now) fence(step, transactionalId, transaction);
  }
}

const MAY_EXPIRE: ReadonlySet<TransactionStatus> = new Set<TransactionStatus>([
  'Empty',
  'CompleteCommit',
  'CompleteAbort',
]);

function* removingExpired(step: Step): Work {
  const since = step.now - step.config.idExpirationMs;
  for (const [transactionalId, { status, lastUpdateMs }] of step.hard.byId) {
    yield;
    if (MAY_EXPIRE.has(status) && lastUpdateMs <= since) step.remove(transactionalId);
  }
}
