/**
 * Transactions in __transaction_state: one key per transactional id.
 *
 * Transcribed from Apache Kafka 4.4 by scripts/transcribe-messages.ts.
 */

import { array, int16, int32, int64, int8, message, string, uuid, type Infer } from '../../schema.ts';

/** The transactional id. */
export const TransactionLogKey = message('TransactionLogKey', { apiKey: 0, versions: [0, 0] }, () => ({
  transactionalId: string(),
}));
export type TransactionLogKey = Infer<typeof TransactionLogKey>;

/** The producer, state and partitions of the transaction. A tombstone deletes the transactional id. */
export const TransactionLogValue = message(
  'TransactionLogValue',
  { apiKey: 0, versions: [0, 1], flexibleSince: 1 },
  () => ({
    producerId: int64(),
    previousProducerId: int64().since(1).tagged(0).default(-1),
    nextProducerId: int64().since(1).tagged(1).default(-1),
    producerEpoch: int16(),
    nextProducerEpoch: int16().since(1).tagged(3).default(-1),
    transactionTimeoutMs: int32(),
    transactionStatus: int8(),
    transactionPartitions: array({
      topic: string(),
      partitionIds: array(int32()),
      positionsTopicId: uuid().since(1).tagged(15000),
      positions: array({
        partition: int32(),
        leaderEpoch: int32(),
        offset: int64(),
      })
        .since(1)
        .tagged(15001),
    }).nullable(),
    transactionLastUpdateTimestampMs: int64(),
    transactionStartTimestampMs: int64(),
    clientTransactionVersion: int16().since(1).tagged(2).default(0),
  }),
);
export type TransactionLogValue = Infer<typeof TransactionLogValue>;
