import { DescribeTransactions, ListTransactions } from '../../wire/messages/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { TRANSACTIONS_TOPIC } from '../../server/index.ts';
import { checked } from '../../client/index.ts';
import type { ClusterAccess } from '../../operations/target/index.ts';

export interface Transaction {
  readonly state: string;
  /** Differs between the transactions of a producer. */
  readonly identity: string;
}

/** The states in which the coordinator writes markers. */
export const ENDING = ['PrepareAbort', 'PrepareCommit'];

/** A search for the coordinator would create its topic. */
export const hasCoordinator = (target: ClusterAccess): boolean =>
  target.image().topics.byName(TRANSACTIONS_TOPIC) !== undefined;

/** The transactional ids in one of these states, on the available brokers. */
export async function transactionalIdsIn(target: ClusterAccess, stateFilters: readonly string[]): Promise<string[]> {
  if (!hasCoordinator(target)) return [];
  const request = { stateFilters, producerIdFilters: [] };
  const answers = await Promise.all(
    target.brokers().map(({ nodeId }) =>
      target.client.toBroker(nodeId, ListTransactions, request, {
        // A coordinator on a failed disk ends no transactions.
        errorCodeOf: ({ errorCode }) => (errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE ? undefined : errorCode),
      }),
    ),
  );
  return answers.flatMap(({ transactionStates }) => transactionStates.map(({ transactionalId }) => transactionalId));
}

/** The last transaction of a producer; undefined if the transactional id is unknown. */
export async function lastTransaction(target: ClusterAccess, id: string): Promise<Transaction | undefined> {
  if (!hasCoordinator(target)) return undefined;
  const {
    transactionStates: [found],
  } = await target.client.toCoordinator(
    'transaction',
    id,
    DescribeTransactions,
    { transactionalIds: [id] },
    { errorCodeOf: ({ transactionStates }) => transactionStates[0]?.errorCode },
  );
  if (found?.errorCode === ErrorCode.TRANSACTIONAL_ID_NOT_FOUND) return undefined;
  const { transactionState, producerId, producerEpoch, transactionStartTimeMs } = checked(found, `transaction ${id}`);
  return { state: transactionState, identity: `${producerId} ${producerEpoch} ${transactionStartTimeMs}` };
}
