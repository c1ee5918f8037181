import { never } from '../base/index.ts';
import type { Outcome, RequestId, SlicedMachine } from '../coordinator/index.ts';
import { addPartitions, verifyPartitions } from './adding.ts';
import { runningChecks, nextCheckMs } from './timeouts.ts';
import { describeTransaction, listTransactions } from './describing.ts';
import { getDecidedTransactions, endTxn, completeTransaction } from './ending.ts';
import { initProducerId } from './initializing.ts';
import { findTransactions, removeTransactionalId } from './recovery.ts';
import { Step, type TransactionsSoftState } from './step.ts';
import {
  isDecided,
  noTransactions,
  replayTransactionRecord,
  type TransactionRecord,
  type Transactions,
} from './transaction.ts';
import type {
  DecidedTransaction,
  TransactionReply,
  TransactionRequest,
  TransactionsConfig,
} from './transaction-requests.ts';

/** The coordinator of all transactional ids in one partition of `__transaction_state`. */
export type TransactionsMachine = SlicedMachine<
  Transactions,
  TransactionsSoftState,
  TransactionRequest,
  TransactionReply,
  TransactionRecord
>;

/**
 * Mirrors TransactionCoordinator and TransactionStateManager of Kafka 4.3. Every transition is a record that takes effect
 * immediately. When it is committed, the client gets its response, and the marker writer, which has a pending
 * `getDecidedTransactions` request, gets the transaction. A new coordinator returns all incomplete transactions to its marker
 * writer again.
 */
export function transactionsMachine(
  config: () => TransactionsConfig,
  onReplayed?: (record: TransactionRecord) => void,
): TransactionsMachine {
  return {
    hard: noTransactions,

    soft({ byId }, { elapsed }) {
      const { abortTimedOutIntervalMs, removeExpiredIntervalMs } = config();
      return {
        lastEpochs: new Map(),
        decided: [...byId].filter(([, { status }]) => isDecided(status)).map(([transactionalId]) => transactionalId),
        markerWriter: undefined,
        nextTimeoutCheckMs: elapsed + abortTimedOutIntervalMs,
        nextExpiryCheckMs: elapsed + removeExpiredIntervalMs,
      };
    },

    *handling(hard, soft, input, moment) {
      const step = new Step({ config: config(), hard, soft, moment });
      // Timeouts are handled only in ticks: a request in the same step would still see the state before them.
      if (input.kind === 'tick') yield* runningChecks(step);
      else handleRequest(step, input.requestId, input.request);
      return outcome(step);
    },

    replay(hard, record) {
      replayTransactionRecord(hard, record);
      onReplayed?.(record);
    },

    reads: {
      changedBy: ({ transactionalId }) => transactionalId,
      // Operators need these during an outage, and no producer acts on them.
      readBy: ({ api }) => (api === 'listTransactions' || api === 'describeTransaction' ? [] : undefined),
    },
  };
}

function handleRequest(step: Step, requestId: RequestId, request: TransactionRequest): void {
  switch (request.api) {
    case 'initProducerId':
      return initProducerId(step, requestId, request);
    case 'addPartitions':
      return addPartitions(step, requestId, request);
    case 'verifyPartitions':
      return verifyPartitions(step, requestId, request);
    case 'endTxn':
      return endTxn(step, requestId, request);
    case 'describeTransaction':
      return describeTransaction(step, requestId, request);
    case 'listTransactions':
      return listTransactions(step, requestId, request);
    case 'findTransactions':
      return findTransactions(step, requestId, request);
    case 'getDecidedTransactions':
      return getDecidedTransactions(step, requestId);
    case 'completeTransaction':
      return completeTransaction(step, requestId, request);
    case 'removeTransactionalId':
      return removeTransactionalId(step, requestId, request);
    default:
      never(request);
  }
}

function outcome(step: Step): Outcome<TransactionReply, TransactionRecord> {
  const { soft, records, replies } = step;
  if (soft.markerWriter !== undefined && soft.decided.length > 0) {
    step.answer(soft.markerWriter, 'getDecidedTransactions', { transactions: decidedTransactions(step) });
    soft.markerWriter = undefined;
    soft.decided = [];
  }
  return { records, replies, wakeAt: nextCheckMs(step) };
}

/** The transactions that need markers, including the records of this step. */
function decidedTransactions({ soft, records, hard }: Step): DecidedTransaction[] {
  const written = new Map(records.map(({ transactionalId, transaction }) => [transactionalId, transaction]));
  return soft.decided.flatMap((transactionalId) => {
    const transaction = written.get(transactionalId) ?? hard.byId.get(transactionalId);
    if (transaction === undefined) return [];
    const { producerId, producerEpoch, status, clientTransactionVersion, partitions } = transaction;
    const isCommit = status === 'PrepareCommit';
    return [{ transactionalId, producerId, producerEpoch, isCommit, clientTransactionVersion, partitions }];
  });
}
