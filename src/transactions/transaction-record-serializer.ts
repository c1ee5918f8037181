import { ZERO_UUID } from '../base/index.ts';
import type { RecordSerializer } from '../coordinator/index.ts';
import { WireError } from '../wire/index.ts';
import { transactionStateLog, type TransactionLogValue } from '../wire/messages/logs/index.ts';
import {
  raisesEpochs,
  TRANSACTION_STATUSES,
  type Partitions,
  type Position,
  type Transaction,
  type TransactionRecord,
} from './transaction.ts';

/** The first `transaction.version` whose records can have tagged fields. */
const FIRST_FLEXIBLE = 1;
/** Limits the time to encode a record, and its size: a batch must fit into a segment. */
const MAX_POSITIONS = 10_000;

type StoredTopic = NonNullable<TransactionLogValue['transactionPartitions']>[number];
type PositionOf = (transaction: Transaction, topic: string, partition: number) => Position | undefined;

/**
 * Kafka's record format of `__transaction_state`: version 1 from `transaction.version` 1, otherwise version 0. As in Apache
 * Kafka, the fields that version 0 lacks are lost when the coordinator changes.
 * @param transactionVersion returns the current feature level
 * @param positionOf returns the current position of a transaction, which records of transactions v1 store for `OpenTransactions`
 */
export function transactionRecordSerializer(
  transactionVersion: () => number,
  positionOf?: PositionOf,
): RecordSerializer<TransactionRecord> {
  return {
    toRecord({ transactionalId, transaction }) {
      const version = transactionVersion() >= FIRST_FLEXIBLE ? 1 : 0;
      const value = transaction && {
        producerId: transaction.producerId,
        producerEpoch: transaction.producerEpoch,
        transactionTimeoutMs: transaction.timeoutMs,
        transactionStatus: TRANSACTION_STATUSES.indexOf(transaction.status),
        transactionPartitions:
          transaction.status === 'Empty' ? null : partitionsToWire(transaction, version > 0 ? positionOf : undefined),
        transactionLastUpdateTimestampMs: transaction.lastUpdateMs,
        transactionStartTimestampMs: transaction.startMs,
        ...(version > 0 && {
          previousProducerId: transaction.previousProducerId,
          nextProducerId: transaction.nextProducerId,
          clientTransactionVersion: transaction.clientTransactionVersion,
        }),
      };
      return transactionStateLog.encode({ type: 'TransactionLog', key: { transactionalId }, version, value });
    },

    fromRecord(key, value, { isControl }) {
      if (isControl) return undefined;
      const record = transactionStateLog.decode(key, value);
      if (record.type === 'Unknown') return undefined;
      const { transactionalId } = record.key;
      if (record.value === null) return { transactionalId, transaction: null };
      const status = TRANSACTION_STATUSES[record.value.transactionStatus];
      if (status === undefined) throw new WireError(`unknown transaction status ${record.value.transactionStatus}`);
      const topics = record.value.transactionPartitions ?? [];
      return {
        transactionalId,
        positionIn: positionsFromWire(topics),
        transaction: {
          producerId: record.value.producerId,
          previousProducerId: record.value.previousProducerId,
          nextProducerId: record.value.nextProducerId,
          producerEpoch: record.value.producerEpoch,
          timeoutMs: record.value.transactionTimeoutMs,
          status,
          partitions: partitionsFromWire(topics),
          startMs: record.value.transactionStartTimestampMs,
          lastUpdateMs: record.value.transactionLastUpdateTimestampMs,
          clientTransactionVersion: record.value.clientTransactionVersion,
        },
      };
    },
  };
}

function partitionsToWire(transaction: Transaction, positionOf: PositionOf | undefined): StoredTopic[] {
  let left = raisesEpochs(transaction.clientTransactionVersion) ? 0 : MAX_POSITIONS;
  return [...transaction.partitions].map(([topic, ids]) => {
    let positionsTopicId = ZERO_UUID;
    const positions = [];
    for (const partition of ids) {
      if (positionOf === undefined || left-- <= 0) break;
      const position = positionOf(transaction, topic, partition);
      if (position === undefined) continue;
      positionsTopicId = position.topicId;
      positions.push({ partition, leaderEpoch: position.leaderEpoch, offset: position.offset });
    }
    return { topic, partitionIds: [...ids], positionsTopicId, positions };
  });
}

/** Indexes the positions on first use, because only a recovery needs some. */
function positionsFromWire(topics: readonly StoredTopic[]): NonNullable<TransactionRecord['positionIn']> {
  let byTopic: Map<string, Map<number, Position>> | undefined;
  return (topic, partition) => {
    byTopic ??= new Map(topics.map((each) => [each.topic, byPartition(each)]));
    return byTopic.get(topic)?.get(partition);
  };
}

const byPartition = ({ positionsTopicId: topicId, positions }: StoredTopic): Map<number, Position> =>
  new Map(positions.map(({ partition, leaderEpoch, offset }) => [partition, { topicId, leaderEpoch, offset }]));

function partitionsFromWire(topics: readonly StoredTopic[]): Partitions {
  const partitions = new Map<string, Set<number>>();
  for (const { topic, partitionIds } of topics)
    partitions.set(topic, new Set([...(partitions.get(topic) ?? []), ...partitionIds]));
  return partitions;
}
