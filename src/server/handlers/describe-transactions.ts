/** DescribeTransactions v0: state, producer and partitions of transactions, by transactional id (KIP-664). */
import { awaitInSlices, type Clock } from '../../base/index.ts';
import { undescribedTransaction } from '../../transactions/index.ts';
import { DescribeTransactions } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';
import type { TransactionCoordinator } from '../coordinators/transaction-coordinator.ts';

interface Services {
  readonly transactions: TransactionCoordinator;
  readonly clock: Clock;
}

export function describeTransactions({ transactions, clock }: Services): Route {
  const describe = async (transactionalId: string) => {
    const answer = await transactions.request('describeTransaction', transactionalId, { transactionalId });
    return typeof answer === 'number' ? undescribedTransaction(transactionalId, answer) : answer;
  };
  return route(DescribeTransactions, { versions: [0, 0] }, async ({ transactionalIds }) => ({
    transactionStates: await awaitInSlices(clock, transactionalIds, describe),
  }));
}
