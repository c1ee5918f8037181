import { sleep, type Clock, type Logger, type TurnLimit } from '../base/index.ts';
import { ErrorCode } from '../wire/index.ts';
import type { Partitions } from './transaction.ts';
import type {
  DecidedTransaction,
  TransactionApi,
  TransactionApis,
  TransactionReply,
  TransactionRequest,
} from './transaction-requests.ts';

/** A COMMIT or ABORT marker for partitions on any broker. */
export interface TransactionMarker {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly isCommit: boolean;
  /** The leader epoch of the coordinator's partition of `__transaction_state`. */
  readonly coordinatorEpoch: number;
  readonly transactionVersion: number;
  readonly partitions: Partitions;
}

export interface MarkerOutcome {
  readonly topic: string;
  readonly partition: number;
  readonly errorCode: number;
}

/** Writes markers to the leaders of partitions: in this process, or with WriteTxnMarkers to other brokers. */
export interface MarkerChannel {
  /** Resolves when the marker is committed in each partition, or could not be written. Never rejects. */
  write(marker: TransactionMarker): Promise<readonly MarkerOutcome[]>;
}

/** Delay before a failed write is retried, ms. */
const RETRY_MS = 100;

/**
 * The partition needs no marker: it is deleted, its records were refused, or a later coordinator has written the marker.
 * After every other error, a transaction without marker would block readers of committed records.
 */
const NEEDS_NO_MARKER: ReadonlySet<number> = new Set([
  ErrorCode.NONE,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.TRANSACTION_COORDINATOR_FENCED,
  ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
  ErrorCode.UNSUPPORTED_VERSION,
]);

/**
 * Writes the markers of the transactions that one shard decides, until the shard closes (Kafka's
 * TransactionMarkerChannelManager). Retries without limit; a deleted partition needs no marker. A shard that is loaded
 * returns all incomplete transactions again, so a marker may be written twice.
 */
export async function writeMarkers(options: {
  readonly shard: (request: TransactionRequest) => Promise<TransactionReply>;
  readonly channel: MarkerChannel;
  /** Returns the leader epoch of the shard's partition, which can rise while this broker stays its leader. */
  readonly coordinatorEpoch: () => number;
  /** Resolves to a new producer id, or undefined if the controller does not provide one. */
  readonly newProducerId: () => Promise<number | undefined>;
  /** Shared by all shards, in which thousands of transactions can time out together. */
  readonly turns: TurnLimit;
  readonly clock: Clock;
  readonly logger: Logger;
}): Promise<void> {
  const requestFromCoordinator = async <A extends TransactionApi>(
    api: A,
    request: TransactionApis[A]['request'],
  ): Promise<TransactionApis[A]['response']> => {
    const { response } = await options.shard({ api, request } as TransactionRequest);
    return response;
  };
  const pause = (): Promise<void> => sleep(options.clock, RETRY_MS);
  let isOver = false;
  const write = async (transaction: DecidedTransaction): Promise<void> => {
    const {
      transactionalId,
      producerId,
      producerEpoch,
      isCommit,
      clientTransactionVersion: transactionVersion,
    } = transaction;
    let left = transaction.partitions;
    /** The last logged error code by partition, so that retries every 100 ms do not log the same error again. */
    const reported = new Map<string, number>();
    while (left.size > 0) {
      const coordinatorEpoch = options.coordinatorEpoch();
      const marker = { producerId, producerEpoch, isCommit, coordinatorEpoch, transactionVersion, partitions: left };
      const outcomes = await options.channel.write(marker);
      for (const { topic, partition, errorCode } of outcomes) {
        const name = `${topic}-${partition}`;
        if (errorCode === ErrorCode.NONE || reported.get(name) === errorCode) continue;
        reported.set(name, errorCode);
        const fields = { transactionalId, errorCode, topic, partition };
        options.logger.info('a partition did not accept a transaction marker', fields);
      }
      left = partitionsToRetry(outcomes);
      if (left.size > 0) await pause();
      if (isOver) return;
    }
    let freshProducerId: number | undefined;
    for (;;) {
      const { needsProducerId } = await requestFromCoordinator('completeTransaction', {
        transactionalId,
        producerId,
        producerEpoch,
        freshProducerId,
      });
      if (needsProducerId !== true) return;
      freshProducerId = await options.newProducerId();
      if (freshProducerId === undefined) await pause();
    }
  };
  const complete = async (transaction: DecidedTransaction): Promise<void> => {
    const { transactionalId } = transaction;
    while (!isOver)
      try {
        return await write(transaction);
      } catch (error) {
        await pause();
        // Requests to a closed shard fail.
        if (!isOver) options.logger.error('cannot end a transaction; trying again', { transactionalId, error });
      }
  };
  try {
    for (;;) {
      const { transactions } = await requestFromCoordinator('getDecidedTransactions', {});
      for (const transaction of transactions) void options.turns.run(() => complete(transaction));
    }
  } catch {
    // The shard is closed or will be loaded again; the next writer gets all incomplete transactions.
    isOver = true;
  }
}

function partitionsToRetry(outcomes: readonly MarkerOutcome[]): Partitions {
  const left = new Map<string, Set<number>>();
  for (const { topic, partition, errorCode } of outcomes)
    if (!NEEDS_NO_MARKER.has(errorCode)) left.set(topic, (left.get(topic) ?? new Set()).add(partition));
  return left;
}
