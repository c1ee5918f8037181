import { ErrorCode } from '../../wire/index.ts';
import {
  AddPartitionsToTxn,
  EndTxn,
  InitProducerId,
  type AddPartitionsToTxnResponse,
} from '../../wire/messages/index.ts';
import type { Client } from '../client.ts';
import { checked } from '../kafka-error.ts';
import { byTopic, partitionName, type TopicPartition } from '../partitions.ts';
import type { ProducerId } from './partition-queue.ts';

/** The last versions before transaction protocol 2 (KIP-890). Every broker supports the first protocol. */
export const LAST_VERSIONS = { produce: 11, addPartitions: 3, end: 4 } as const;
/** Java's default of `transaction.timeout.ms`. */
const TIMEOUT_MS = 60_000;

/** The transactions of one producer, one after the other. The first record after a commit begins the next one. */
export class Transactions {
  readonly transactionalId: string;
  readonly producer: ProducerId;
  readonly #client: Client;
  /** The partitions of the open transaction, by `partitionName`. */
  readonly #added = new Set<string>();

  private constructor(client: Client, transactionalId: string, producer: ProducerId) {
    this.#client = client;
    this.transactionalId = transactionalId;
    this.producer = producer;
  }

  /** Fences the earlier producers with this id. Rejects with KafkaError. */
  static async start(
    client: Client,
    transactionalId: string,
    transactionTimeoutMs = TIMEOUT_MS,
  ): Promise<Transactions> {
    const body = { transactionalId, transactionTimeoutMs };
    const response = await client.toCoordinator('transaction', transactionalId, InitProducerId, body);
    const { producerId, producerEpoch } = checked(response, `transaction ${transactionalId}`);
    return new Transactions(client, transactionalId, { producerId, producerEpoch });
  }

  /** Must precede the first batch of a transaction to each partition. Rejects with KafkaError. */
  async add(partitions: readonly TopicPartition[], timeoutMs: number): Promise<void> {
    const added = partitions.filter((each) => !this.#added.has(partitionName(each)));
    if (added.length === 0) return;
    const body = {
      v3AndBelowTransactionalId: this.transactionalId,
      v3AndBelowProducerId: this.producer.producerId,
      v3AndBelowProducerEpoch: this.producer.producerEpoch,
      v3AndBelowTopics: byTopic(added, ({ partition }) => partition),
    };
    const response = await this.#client.toCoordinator('transaction', this.transactionalId, AddPartitionsToTxn, body, {
      maxVersion: LAST_VERSIONS.addPartitions,
      timeoutMs,
      errorCodeOf: causeIn,
    });
    checked({ errorCode: causeIn(response) }, `transaction ${this.transactionalId}`);
    for (const each of added) this.#added.add(partitionName(each));
  }

  /** The caller first awaits `Producer.flush`. Rejects with KafkaError. */
  async end(committed: boolean): Promise<void> {
    if (this.#added.size === 0) return;
    const { transactionalId } = this;
    const body = { transactionalId, ...this.producer, committed };
    const options = { maxVersion: LAST_VERSIONS.end };
    checked(
      await this.#client.toCoordinator('transaction', transactionalId, EndTxn, body, options),
      `transaction ${transactionalId}`,
    );
    this.#added.clear();
  }
}

/** If one partition is refused, the others have OPERATION_NOT_ATTEMPTED. */
function causeIn({ resultsByTopicV3AndBelow: topics }: AddPartitionsToTxnResponse): number {
  const codes = topics.flatMap(({ resultsByPartition }) => resultsByPartition.map((each) => each.partitionErrorCode));
  return codes.find((code) => code !== ErrorCode.NONE && code !== ErrorCode.OPERATION_NOT_ATTEMPTED) ?? ErrorCode.NONE;
}
