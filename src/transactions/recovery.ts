/**
 * A power loss cuts each log at another point, so partitions and coordinators can disagree about a transaction. Apache Kafka leaves it
 * open, or gives it the result of the producer's next one.
 */
import { awaiting, type Logger, type WaitingWork, type Work } from '../base/index.ts';
import type { RequestId } from '../coordinator/index.ts';
import { ErrorCode } from '../wire/index.ts';
import type { MarkerChannel } from './marker-writer.ts';
import type { Step } from './step.ts';
import { fencingEpoch, isDecided, raisesEpochs, type Transaction } from './transaction.ts';
import type { FoundTransaction, TransactionRequest } from './transaction-requests.ts';

const UNKNOWN_PRODUCER =
  'no coordinator knows an open transaction: restore its log, or run `kafka-transactions find-hanging` and `abort`';

/** The state of a transactional producer in one partition. */
export interface PartitionProducer {
  readonly topic: string;
  readonly partition: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  /** First offset of the open transaction, or -1. */
  readonly firstOffset: number;
}

export interface RecoveryOptions {
  /** By producer id. */
  readonly producers: ReadonlyMap<number, readonly PartitionProducer[]>;
  /** What all coordinators have stored of these producers. */
  readonly found: readonly FoundTransaction[];
  readonly isOffline: (topic: string, partition: number) => boolean;
  readonly channel: MarkerChannel;
  readonly remove: (transactionalId: string) => Promise<unknown>;
  readonly logger: Logger;
}

/** Ends the open transactions that no coordinator would end with their own result. Clients and marker writers must wait for it. */
export function* recoveringTransactions(options: RecoveryOptions): WaitingWork {
  const { producers, found, isOffline, remove, logger } = options;
  const byProducer = new Map(found.map((each) => [each.transaction.producerId, each]));
  for (const [producerId, partitions] of producers) {
    yield;
    const stored = byProducer.get(producerId);
    if (stored === undefined) {
      // The coordinator's log may be on a missing disk, and return with a commit.
      for (const { topic, partition, firstOffset } of partitions)
        if (firstOffset >= 0) logger.warn(UNKNOWN_PRODUCER, { topic, partition, producerId, firstOffset });
      continue;
    }
    const { transactionalId, transaction } = stored;
    // Such a coordinator would assign epochs again, and partitions would take new batches for duplicates.
    const isBehind = partitions.some((each) => isAhead(each, transaction));
    let areAllEnded = true;
    for (const open of partitions) {
      if (open.firstOffset < 0 || (!isBehind && isPartOf(open, transaction))) continue;
      const isCommit = isCommitted(open, transaction);
      if (!(yield* awaiting(end(open, isCommit, options)))) areAllEnded = false;
    }
    if (!isBehind) continue;
    // Only the coordinator can write the markers of offline partitions later.
    const isNeeded = [...transaction.partitions].some(([topic, ids]) => [...ids].some((id) => isOffline(topic, id)));
    const isRemoved = areAllEnded && !isNeeded;
    if (isRemoved) yield* awaiting(remove(transactionalId));
    const effect = isRemoved ? 'its producer must initialize again' : 'partitions may refuse the epoch of its producer';
    logger.warn(`the last state of a transactional id is lost: ${effect}`, { transactionalId, producerId });
  }
}

/** Whether the coordinator's next markers are meant for this open transaction. */
function isPartOf({ topic, partition, producerEpoch }: PartitionProducer, transaction: Transaction): boolean {
  if (transaction.partitions.get(topic)?.has(partition) !== true) return false;
  const raised = transaction.producerEpoch - producerEpoch;
  if (!isDecided(transaction.status)) return transaction.status === 'Ongoing' && raised === 0;
  if (raisesEpochs(transaction.clientTransactionVersion)) return raised === 1;
  // Up to transactions v1, only an abort by the coordinator raises the epoch.
  return raised === 0 || (raised === 1 && transaction.status === 'PrepareAbort');
}

/** Whether the partition may have batches that were written after the coordinator's last record. */
const isAhead = (stored: PartitionProducer, transaction: Transaction): boolean =>
  stored.producerEpoch > transaction.producerEpoch ||
  (stored.producerEpoch === transaction.producerEpoch && stored.firstOffset >= 0 && !isPartOf(stored, transaction));

/** Only with transactions v2 does the epoch identify a completed transaction. */
function isCommitted(open: PartitionProducer, transaction: Transaction): boolean {
  const { status, producerEpoch, clientTransactionVersion } = transaction;
  if (status === 'PrepareCommit') return isPartOf(open, transaction);
  return (
    status === 'CompleteCommit' && raisesEpochs(clientTransactionVersion) && producerEpoch === open.producerEpoch + 1
  );
}

/** Resolves to whether the transaction has ended. */
async function end(open: PartitionProducer, isCommit: boolean, { channel, logger }: RecoveryOptions): Promise<boolean> {
  const { topic, partition, producerId, firstOffset } = open;
  const [outcome] = await channel.write({
    producerId,
    // Fences a producer that has survived the crash.
    producerEpoch: fencingEpoch(open.producerEpoch),
    isCommit,
    coordinatorEpoch: Math.max(0, open.coordinatorEpoch),
    transactionVersion: 0,
    partitions: new Map([[topic, new Set([partition])]]),
  });
  const hasEnded = outcome?.errorCode === ErrorCode.NONE;
  const action = hasEnded ? (isCommit ? 'committed' : 'aborted') : 'cannot end';
  logger.warn(`${action} a transaction that a crash has left open`, { topic, partition, producerId, firstOffset });
  return hasEnded;
}

export function* findingTransactions(
  step: Step,
  requestId: RequestId,
  { request }: TransactionRequest<'findTransactions'>,
): Work {
  const found: FoundTransaction[] = [];
  for (const [transactionalId, transaction] of step.hard.byId) {
    yield;
    if (request.producerIds.has(transaction.producerId)) found.push({ transactionalId, transaction });
  }
  step.answer(requestId, 'findTransactions', { found });
}

export function removeTransactionalId(
  step: Step,
  requestId: RequestId,
  { request }: TransactionRequest<'removeTransactionalId'>,
): void {
  step.remove(request.transactionalId);
  step.answer(requestId, 'removeTransactionalId', {});
}
