import { buildBatch } from '../../../src/wire/records/index.ts';
import { pick, type Fields } from './fit.ts';
import type { Talk } from './talk.ts';

/** Errors that a later request does not get: the coordinator is not available, or the previous transaction is still ending. */
const RETRIABLE: ReadonlySet<unknown> = new Set([14, 15, 16, 51]);

/** A transactional id and its current producer. All requests about it belong to one conversation. */
export class Transaction {
  readonly talk: Talk;
  readonly transactionalId: string;
  producerId = -1;
  producerEpoch = -1;

  private constructor(talk: Talk, transactionalId: string) {
    this.talk = talk;
    this.transactionalId = transactionalId;
  }

  /** Waits for the coordinator and initialises a producer. */
  static async begin(talk: Talk, what = 'txn', transactionTimeoutMs = 60_000): Promise<Transaction> {
    const transaction = new Transaction(talk, talk.name(what));
    await transaction.initProducer(transactionTimeoutMs);
    return transaction;
  }

  /** Initialises a new producer for the transactional id, after the previous producer's transaction has ended. */
  async initProducer(transactionTimeoutMs = 60_000): Promise<void> {
    const { transactionalId } = this;
    await this.talk.until(`${transactionalId} to have a producer`, async () => {
      await this.talk.askUnrecorded(
        'FindCoordinator',
        { keyType: 1, coordinatorKeys: [transactionalId] },
        { version: 4 },
      );
      const request = { transactionalId, transactionTimeoutMs };
      const answer = await this.talk.askUnrecorded('InitProducerId', request, { version: 5 });
      if (RETRIABLE.has(pick(answer, 'errorCode'))) return false;
      this.setProducer(answer);
      return true;
    });
  }

  /** Sets the producer id and epoch from a response. */
  setProducer(answer: unknown): void {
    this.producerId = pick(answer, 'producerId') as number;
    this.producerEpoch = pick(answer, 'producerEpoch') as number;
  }

  /** Transactional id, producer id and epoch, as fields for requests. */
  get producer(): { readonly transactionalId: string; readonly producerId: number; readonly producerEpoch: number } {
    const { transactionalId, producerId, producerEpoch } = this;
    return { transactionalId, producerId, producerEpoch };
  }

  /** Adds partition 0 of the topic to the transaction. */
  async add(topic: string, version: 3 | 5 = 3): Promise<void> {
    await this.talk.until(`${topic} to be added`, async () => {
      const answer = await this.talk.askUnrecorded(
        'AddPartitionsToTxn',
        addPartitionsRequest(this.producer, [[topic, [0]]]),
        {
          version,
        },
      );
      const result = version === 3 ? ['resultsByTopicV3AndBelow', 0] : ['resultsByTransaction', 0, 'topicResults', 0];
      return pick(answer, ...result, 'resultsByPartition', 0, 'partitionErrorCode') === 0;
    });
  }

  async end(committed: boolean, version: 4 | 5 = 4): Promise<void> {
    const answer = await this.talk.askUnrecorded('EndTxn', { ...this.producer, committed }, { version });
    if (version === 5) this.setProducer(answer);
    await this.complete();
  }

  /** Waits until the transaction's markers are written. */
  async complete(): Promise<void> {
    await this.talk.until(`${this.transactionalId} to be complete`, async () => {
      const request = { transactionalIds: [this.transactionalId] };
      const answer = await this.talk.askUnrecorded('DescribeTransactions', request, { version: 0 });
      return !/^Prepare|Ongoing/.test(String(pick(answer, 'transactionStates', 0, 'transactionState')));
    });
  }

  /** Records the response to DescribeTransactions. */
  async describe(label: string): Promise<void> {
    await this.talk.ask(label, 'DescribeTransactions', { transactionalIds: [this.transactionalId] });
  }
}

export type Topics = readonly (readonly [name: string, partitions: readonly number[]])[];

/** Returns an AddPartitionsToTxn request with the fields of all versions. */
export function addPartitionsRequest(
  { transactionalId, producerId, producerEpoch }: Transaction['producer'],
  partitionsByTopic: Topics,
  verifyOnly = false,
): Fields {
  const topics = partitionsByTopic.map(([name, partitions]) => ({ name, partitions }));
  return {
    transactions: [{ transactionalId, producerId, producerEpoch, verifyOnly, topics }],
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: producerId,
    v3AndBelowProducerEpoch: producerEpoch,
    v3AndBelowTopics: topics,
  };
}

/** Fields of a Produce request that differ from those of the transaction's producer. */
export interface Written {
  readonly baseSequence?: number;
  readonly isTransactional?: boolean;
  readonly transactionalId?: string | null;
  readonly producerId?: number;
  readonly producerEpoch?: number;
}

/** Returns a Produce request with one record for partition 0. */
export function produceRequest(
  { producer }: Transaction,
  topic: { name: string; topicId: string },
  written: Written = {},
): Fields {
  const { baseSequence = 0, isTransactional = true, transactionalId = producer.transactionalId } = written;
  const { producerId = producer.producerId, producerEpoch = producer.producerEpoch } = written;
  // Uses the current time, like transaction markers. With much older timestamps, the log would roll a new segment.
  const records = buildBatch({
    baseOffset: 0,
    records: [{ timestampMs: Date.now(), key: null, value: Buffer.from('x') }],
    producerId,
    producerEpoch,
    baseSequence,
    isTransactional,
  });
  return {
    transactionalId,
    acks: -1,
    timeoutMs: 5000,
    topicData: [{ ...topic, partitionData: [{ index: 0, records }] }],
  };
}

/** Reads partition 0 and its end offset at both isolation levels. */
export async function readBack(talk: Talk, topic: { name: string; topicId: string }): Promise<void> {
  for (const isolationLevel of [0, 1]) {
    const partition = { partition: 0, fetchOffset: 0, partitionMaxBytes: 10_000_000 };
    await talk.ask(`read at isolation level ${isolationLevel}`, 'Fetch', {
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: 10_000_000,
      isolationLevel,
      topics: [{ topic: topic.name, topicId: topic.topicId, partitions: [partition] }],
    });
    await talk.ask(`latest at isolation level ${isolationLevel}`, 'ListOffsets', {
      replicaId: -1,
      isolationLevel,
      topics: [{ name: topic.name, partitions: [{ partitionIndex: 0, timestamp: -1 }] }],
    });
  }
}
