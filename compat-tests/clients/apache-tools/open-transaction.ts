import { setTimeout as sleep } from 'node:timers/promises';
import { WireClient } from '../../../test/support/wire-client.ts';
import { AddPartitionsToTxn, FindCoordinator, InitProducerId, Produce } from '../../../src/wire/messages/index.ts';
import { buildBatch } from '../../../src/wire/records/index.ts';

/** A transaction with one batch of records. */
export interface OpenTransaction {
  readonly transactionalId: string;
  readonly topic: string;
  readonly partition: number;
  readonly values: readonly string[];
  /**
   * Whether to write the batch without adding the partition to the transaction, which was possible before KIP-890. Needs a broker with
   * `transaction.partition.verification.enable=false`.
   */
  readonly isHanging?: boolean;
}

const dayMs = 24 * 60 * 60 * 1000;
const limitMs = 30_000;
const transactionTimeoutMs = 600_000;

/** Starts a transaction and does not end it. Returns the producer id; the producer epoch is 0. */
export async function startTransaction(port: number, transaction: OpenTransaction): Promise<string> {
  const { transactionalId, topic, partition, isHanging = false } = transaction;
  const wire = await WireClient.connect(port);
  try {
    const find = FindCoordinator;
    await wire.request(find, 4, { keyType: 1, coordinatorKeys: [transactionalId] });
    const init = InitProducerId;
    const { producerId, producerEpoch } = await untilSuccess(
      () => wire.request(init, 4, { transactionalId, transactionTimeoutMs }),
      ({ errorCode }) => errorCode,
    );
    const producer = { producerId, producerEpoch };
    if (!isHanging) await add(wire, transaction, producer);
    // find-hanging reports only transactions that are older than the maximum transaction timeout.
    const timestampMs = Date.now() - (isHanging ? dayMs : 0);
    const records = buildBatch({
      baseOffset: 0,
      records: transaction.values.map((value) => ({ timestampMs, key: null, value: Buffer.from(value) })),
      ...producer,
      baseSequence: 0,
      isTransactional: true,
    });
    const topicData = [{ name: topic, partitionData: [{ index: partition, records: Buffer.from(records) }] }];
    await untilSuccess(
      () =>
        wire.request(Produce, 11, {
          transactionalId,
          acks: -1,
          timeoutMs: 5000,
          topicData,
        }),
      ({ responses }) => responses[0]?.partitionResponses[0]?.errorCode,
    );
    return String(producerId);
  } finally {
    wire.close();
  }
}

async function add(
  wire: WireClient,
  { transactionalId, topic, partition }: OpenTransaction,
  { producerId, producerEpoch }: { producerId: bigint | number; producerEpoch: number },
): Promise<void> {
  await untilSuccess(
    () =>
      wire.request(AddPartitionsToTxn, 3, {
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: producerId as never,
        v3AndBelowProducerEpoch: producerEpoch,
        v3AndBelowTopics: [{ name: topic, partitions: [partition] }],
      }),
    ({ resultsByTopicV3AndBelow }) => resultsByTopicV3AndBelow[0]?.resultsByPartition[0]?.partitionErrorCode,
  );
}

/** Repeats a request until it succeeds. The coordinator may still be loading, or a changed config not be applied yet. */
async function untilSuccess<T>(ask: () => Promise<T>, errorCode: (answer: T) => number | undefined): Promise<T> {
  for (const deadline = Date.now() + limitMs; ; await sleep(50)) {
    const answer = await ask();
    if (errorCode(answer) === 0) return answer;
    if (Date.now() > deadline) throw new Error(`error code ${errorCode(answer)} for ${limitMs} ms`);
  }
}
