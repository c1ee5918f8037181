/**
 * Adds partitions to a transaction before records are written to them. Versions from 4 on are for brokers, which add or
 * verify partitions on behalf of clients (KIP-890).
 *
 * Transcribed from Apache Kafka 4.4 by scripts/transcribe-messages.ts.
 */

import { array, bool, int16, int32, int64, message, string, type Infer } from '../schema.ts';

const addPartitionsToTxnTopic = {
  name: string(),
  partitions: array(int32()),
};

export const AddPartitionsToTxnRequest = message(
  'AddPartitionsToTxnRequest',
  { apiKey: 24, versions: [0, 5], flexibleSince: 3 },
  () => ({
    transactions: array({
      transactionalId: string(),
      producerId: int64(),
      producerEpoch: int16(),
      verifyOnly: bool().default(false),
      topics: array(addPartitionsToTxnTopic),
    }).since(4),
    v3AndBelowTransactionalId: string().until(3),
    v3AndBelowProducerId: int64().until(3),
    v3AndBelowProducerEpoch: int16().until(3),
    v3AndBelowTopics: array(addPartitionsToTxnTopic).until(3),
  }),
);
export type AddPartitionsToTxnRequest = Infer<typeof AddPartitionsToTxnRequest>;

const addPartitionsToTxnPartitionResult = {
  partitionIndex: int32(),
  partitionErrorCode: int16(),
};

const addPartitionsToTxnTopicResult = {
  name: string(),
  resultsByPartition: array(addPartitionsToTxnPartitionResult),
};

export const AddPartitionsToTxnResponse = message(
  'AddPartitionsToTxnResponse',
  { apiKey: 24, versions: [0, 5], flexibleSince: 3 },
  () => ({
    throttleTimeMs: int32().default(0),
    errorCode: int16().since(4).ignorable(),
    resultsByTransaction: array({
      transactionalId: string(),
      topicResults: array(addPartitionsToTxnTopicResult),
    }).since(4),
    resultsByTopicV3AndBelow: array(addPartitionsToTxnTopicResult).until(3),
  }),
);
export type AddPartitionsToTxnResponse = Infer<typeof AddPartitionsToTxnResponse>;

export const AddPartitionsToTxn = { request: AddPartitionsToTxnRequest, response: AddPartitionsToTxnResponse };
