/**
 * ListTransactions v0-2: the transactions that this broker coordinates, filtered by state and producer (KIP-664), in v1 by
 * duration (KIP-994), in v2 by a regular expression for the transactional id (KIP-1152), matched in linear time.
 */
import { TRANSACTION_STATUSES } from '../../transactions/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { ListTransactions } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';
import type { TransactionCoordinator } from '../coordinators/transaction-coordinator.ts';

export function listTransactions({ transactions }: { readonly transactions: TransactionCoordinator }): Route {
  return route(ListTransactions, { versions: [0, 2] }, async (request) => {
    const unknownStateFilters = [...new Set(request.stateFilters)].filter((state) => !KNOWN_STATES.has(state));
    const matches = await matcherOf(request.transactionalIdPattern);
    const failed = (errorCode: number) => ({ errorCode, unknownStateFilters, transactionStates: [] });
    if (matches === undefined) return failed(ErrorCode.INVALID_REGULAR_EXPRESSION);
    const transactionStates = [];
    for (const answer of await transactions.requestFromAll('listTransactions', { ...request, matches })) {
      if (typeof answer === 'number') return failed(answer);
      transactionStates.push(...answer.transactionStates);
    }
    return { errorCode: ErrorCode.NONE, unknownStateFilters, transactionStates };
  });
}

const KNOWN_STATES: ReadonlySet<string> = new Set(TRANSACTION_STATUSES);

/** Undefined for an invalid expression. Loads the RE2 library on first use, to keep start times short. */
async function matcherOf(pattern: string | null): Promise<((transactionalId: string) => boolean) | undefined> {
  if (pattern === null || pattern === '') return () => true;
  const { RE2JS, RE2JSSyntaxException } = await import('re2js');
  try {
    const compiled = RE2JS.compile(pattern);
    return (transactionalId) => compiled.matches(transactionalId);
  } catch (error) {
    if (error instanceof RE2JSSyntaxException) return undefined;
    throw error;
  }
}
