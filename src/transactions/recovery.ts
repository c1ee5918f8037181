/**
 * A power loss cuts each log at another point, so partitions and coordinators can disagree about a transaction. Apache Kafka leaves it
 * open, or gives it the result of the producer's next one. A single broker ends it at its start:
 *
 * - It gets its own result if the coordinator's log has the decision, or, with transaction protocol 2, the producer's last marker in another
 *   partition proves a commit. Otherwise it is aborted. It stays open if no coordinator knows it, because a missing disk may return.
 * - With protocol 1, a producer's transactions share an epoch, so only the stored positions tell them apart. These are missing with
 *   `transaction.version` 0, in records of Apache Kafka and 0.1.0, beyond 10,000 partitions, and without verification of the partition.
 *   The transaction can then get the result of the one in progress, and the start warns if the machine has booted since.
 */
import type { Logger } from '../base/index.ts';
import type { RequestId } from '../coordinator/index.ts';
import { ErrorCode } from '../wire/index.ts';
import type { MarkerChannel } from './marker-writer.ts';
import type { OpenTransactions, PartitionProducer, TransactionResult } from './open-transactions.ts';
import type { Step } from './step.ts';
import { fencingEpoch } from './transaction.ts';
import type { FoundTransaction, TransactionRequest } from './transaction-requests.ts';

const UNKNOWN_PRODUCER =
  'no coordinator knows an open transaction: restore its log, or run `kafka-transactions find-hanging` and `abort`';
const UNKNOWN_RESULT = ': its result is unknown, and other partitions may have committed it';
const UNCERTAIN_RESULT =
  'a transaction is open after a crash and a reboot, so its result is uncertain: an acknowledged commit or abort may be lost';

export interface RecoveryOptions {
  /** What all coordinators have stored of the producers in `open`. */
  readonly found: readonly FoundTransaction[];
  /** Must have replayed the logs of all coordinators. */
  readonly open: OpenTransactions;
  readonly isOffline: (topic: string, partition: number) => boolean;
  /** Whether the partition or its coordinator may have lost what they wrote from that time on. A killed process loses nothing. */
  readonly mayHaveLost: (open: PartitionProducer, sinceMs: number) => boolean;
  readonly channel: MarkerChannel;
  readonly remove: (transactionalId: string) => Promise<unknown>;
  readonly logger: Logger;
}

/** Ends the open transactions that no coordinator would end with their own result. Clients and marker writers must wait for it. */
export async function endOpenTransactions(options: RecoveryOptions): Promise<void> {
  const { found, open, isOffline, mayHaveLost, remove, logger } = options;
  const byProducer = new Map(found.map((each) => [each.transaction.producerId, each]));
  for (const [producerId, partitions] of open.producers) {
    const stored = byProducer.get(producerId);
    const epoch = stored?.transaction.producerEpoch ?? Infinity;
    // A partition that has a later epoch, or gets one from `end`, would take the batches of a reassigned epoch for duplicates.
    const isBehind = partitions.some(
      (each) => each.producerEpoch > epoch || (each.producerEpoch === epoch && open.get(each)?.isCurrent === false),
    );
    let areAllEnded = true;
    for (const each of partitions) {
      const evidence = open.get(each);
      if (evidence === undefined) continue;
      const current = evidence.isCurrent ? stored?.transaction : undefined;
      if (current !== undefined && !isBehind) {
        if (evidence.result === undefined && mayHaveLost(each, current.lastUpdateMs))
          logger.warn(UNCERTAIN_RESULT, { transactionalId: stored?.transactionalId, ...fieldsOf(each) });
        continue;
      }
      const result = current?.status === 'PrepareCommit' ? 'committed' : evidence.result;
      // A higher epoch fences a producer that has survived. In a commit of v1, the next recovery would take it for one of v2.
      const keepsEpoch = result === 'committed' && evidence.isEpochShared;
      const markerEpoch = keepsEpoch ? each.producerEpoch : fencingEpoch(each.producerEpoch);
      // The coordinator's log may be on a missing disk, and return with a commit.
      if (stored === undefined && result === undefined) logger.warn(UNKNOWN_PRODUCER, fieldsOf(each));
      else if (!(await end(each, result, markerEpoch, options))) areAllEnded = false;
    }
    if (stored === undefined || !isBehind) continue;
    const { transactionalId, transaction } = stored;
    // Only the coordinator can write the markers of offline partitions later.
    const isNeeded = [...transaction.partitions].some(([topic, ids]) => [...ids].some((id) => isOffline(topic, id)));
    const isRemoved = areAllEnded && !isNeeded;
    if (isRemoved) await remove(transactionalId);
    const effect = isRemoved ? 'its producer must initialize again' : 'partitions may refuse the epoch of its producer';
    logger.warn(`the logs disagree about a transactional id: ${effect}`, { transactionalId, producerId });
  }
}

const fieldsOf = ({ topic, partition, producerId, firstOffset }: PartitionProducer) => ({
  topic,
  partition,
  producerId,
  firstOffset,
});

/** Resolves to whether the transaction has ended. */
async function end(
  open: PartitionProducer,
  result: TransactionResult | undefined,
  producerEpoch: number,
  { channel, logger }: RecoveryOptions,
): Promise<boolean> {
  const { topic, partition, producerId } = open;
  const [outcome] = await channel.write({
    producerId,
    producerEpoch,
    isCommit: result === 'committed',
    coordinatorEpoch: Math.max(0, open.coordinatorEpoch),
    transactionVersion: 0,
    partitions: new Map([[topic, new Set([partition])]]),
  });
  const hasEnded = outcome?.errorCode === ErrorCode.NONE;
  const action = hasEnded ? (result ?? 'aborted') : 'cannot end';
  const doubt = result === undefined ? UNKNOWN_RESULT : '';
  logger.warn(`${action} a transaction that a crash has left open${doubt}`, fieldsOf(open));
  return hasEnded;
}

export function findTransactions(
  step: Step,
  requestId: RequestId,
  { request }: TransactionRequest<'findTransactions'>,
): void {
  const found: FoundTransaction[] = [];
  for (const [transactionalId, transaction] of step.hard.byId) {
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
