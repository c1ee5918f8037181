import assert from 'node:assert/strict';
import { partitionFor } from '../../../src/coordinator/index.ts';
import { ErrorCode, errorName } from '../../../src/wire/index.ts';
import { AddPartitionsToTxn, EndTxn, InitProducerId } from '../../../src/wire/messages/index.ts';
import { SimulatedClient, TOPIC, type ReadRecord, type Sender } from './client.ts';
import type { SimulatedCluster } from './cluster.ts';

const OUTDATED: ReadonlySet<number | undefined> = new Set([
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.TRANSACTION_ABORTABLE,
]);

export const PARTITIONS = [0, 1] as const;
/** Longer than any accident, so that each transaction has the outcome that its producer chose. */
const TRANSACTION_TIMEOUT_MS = 600_000;

export interface AcknowledgedRecord extends ReadRecord {
  readonly partition: number;
}

/** An idempotent producer, or one with transactions. It repeats each request until it knows the outcome. */
export class SimulatedProducer {
  /** The records that consumers must get, in the order in which they were sent. */
  readonly acknowledged: AcknowledgedRecord[] = [];
  readonly #cluster: SimulatedCluster;
  readonly #client: SimulatedClient;
  readonly #kind: 'idempotent' | 'v1' | 'v2';
  readonly #sequences = new Map<number, number>();
  #identity = { producerId: -1, producerEpoch: -1 };
  #coordinator = -1;
  #values = 0;

  constructor(cluster: SimulatedCluster, kind: 'idempotent' | 'v1' | 'v2') {
    this.#cluster = cluster;
    this.#client = new SimulatedClient(cluster);
    this.#kind = kind;
  }

  /** Sends one record, or one transaction with a record for each partition. */
  async step(): Promise<void> {
    if (this.#identity.producerId === -1) await this.#init();
    if (this.#kind !== 'idempotent') return this.#transaction();
    const record = await this.#send(this.#cluster.random.pick(PARTITIONS), {});
    assert(record !== undefined, 'the record of an idempotent producer is accepted');
    this.acknowledged.push(record);
  }

  async #init(): Promise<void> {
    const request = {
      transactionalId: this.#kind === 'idempotent' ? null : this.#kind,
      transactionTimeoutMs: TRANSACTION_TIMEOUT_MS,
    };
    this.#continueAs(await this.#toCoordinator((id) => this.#client.send(id, InitProducerId, request, 4)));
  }

  #continueAs({ producerId, producerEpoch }: { readonly producerId: number; readonly producerEpoch: number }): void {
    this.#identity = { producerId, producerEpoch };
    this.#sequences.clear();
  }

  async #transaction(): Promise<void> {
    const { random, time } = this.#cluster;
    const [transactionalId, isV1] = [this.#kind, this.#kind === 'v1'];
    if (isV1) await this.#addPartitions();
    const records: AcknowledgedRecord[] = [];
    for (const partition of PARTITIONS) {
      const record = await this.#send(partition, { transactionalId, version: isV1 ? 11 : 12 });
      // A new epoch aborts the transaction.
      if (record === undefined) return this.#init();
      records.push(record);
    }
    await time.sleep(random.below(2_000));
    const request = { transactionalId, ...this.#identity, committed: random.chance(50) };
    const response = await this.#toCoordinator((id) => this.#client.send(id, EndTxn, request, isV1 ? 4 : 5));
    if (request.committed) this.acknowledged.push(...records);
    if (!isV1) this.#continueAs(response);
  }

  async #addPartitions(): Promise<void> {
    const request = {
      v3AndBelowTransactionalId: this.#kind,
      v3AndBelowProducerId: this.#identity.producerId,
      v3AndBelowProducerEpoch: this.#identity.producerEpoch,
      v3AndBelowTopics: [{ name: TOPIC, partitions: [...PARTITIONS] }],
    };
    await this.#toCoordinator(async (id) => {
      const response = await this.#client.send(id, AddPartitionsToTxn, request, 3);
      const result = response?.resultsByTopicV3AndBelow[0]?.resultsByPartition[0];
      return result && { errorCode: result.partitionErrorCode };
    });
  }

  /** Resolves to undefined if the transaction must be aborted, as after a repeated marker during its verification. */
  async #send(partition: number, sender: Sender): Promise<AcknowledgedRecord | undefined> {
    const value = `${this.#kind} ${this.#values++}`;
    const baseSequence = this.#sequences.get(partition) ?? 0;
    const sendTo = this.#client.produceAttempt(partition, value, { ...sender, ...this.#identity, baseSequence });
    const { errorCode, baseOffset } = await this.#client.retry(async () => {
      const id = this.#client.leaderOf(partition);
      const response = await sendTo(id);
      // A former leader refuses the epoch or the transaction because of its outdated coordinator. It stores nothing.
      const isFormer = this.#cluster.brokers.some(
        ({ running }) =>
          running !== undefined && running.node.image().topics.partition(TOPIC, partition)?.leader !== id,
      );
      return isFormer && OUTDATED.has(response?.errorCode) ? undefined : response;
    });
    if (errorCode === ErrorCode.INVALID_TXN_STATE) return undefined;
    assert(errorCode === ErrorCode.NONE, `${value} got ${errorName(errorCode)}`);
    this.#sequences.set(partition, baseSequence + 1);
    return { partition, offset: baseOffset, value };
  }

  async #toCoordinator<T extends { readonly errorCode: number }>(
    send: (brokerId: number) => Promise<T | undefined>,
  ): Promise<T> {
    const client = this.#client;
    const answer = await client.retry(async (isFirst) => {
      if (!isFirst)
        this.#coordinator = this.#kind === 'idempotent' ? client.anyBroker() : await client.coordinatorOf(this.#kind);
      const id = this.#coordinator;
      const response = await send(id);
      // A former coordinator that was cut off refuses a commit because of its outdated state. It changes nothing by that.
      const isFormer = this.#cluster.brokers.some(({ running }) => {
        const partitions = running?.node.image().topics.byName('__transaction_state')?.partitions;
        return partitions !== undefined && partitions[partitionFor(this.#kind, partitions.length)]?.leader !== id;
      });
      return isFormer && response?.errorCode === ErrorCode.INVALID_TXN_STATE ? undefined : response;
    });
    assert(
      answer.errorCode === ErrorCode.NONE,
      `the coordinator of ${this.#kind} answered ${errorName(answer.errorCode)}`,
    );
    return answer;
  }
}
