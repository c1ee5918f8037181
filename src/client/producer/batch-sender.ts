import { ErrorCode, isRetriable } from '../../wire/index.ts';
import { InitProducerId, Produce } from '../../wire/messages/index.ts';
import { incrementSequence, prepareCompression, RecordBatch, type CompressionType } from '../../wire/records/index.ts';
import { resultsFor } from '../admin/log-offsets.ts';
import type { Client } from '../client.ts';
import type { LogIdentity } from '../cluster-view.ts';
import type { IncidentOptions } from '../incident.ts';
import { checked, isKafkaError, KafkaError } from '../kafka-error.ts';
import type { Send } from '../lane.ts';
import { byPartition, byTopic } from '../partitions.ts';
import type { PartitionQueue, PendingBatch, ProducerId } from './partition-queue.ts';
import type { Appended } from './repeats.ts';
import { LAST_VERSIONS, type Transactions } from './transactions.ts';

export interface SenderOptions extends IncidentOptions {
  /** By default `all`. */
  readonly acks?: 'all' | 'leader' | undefined;
  /** Whether brokers drop the duplicates that retries cause. By default true with `acks: 'all'`. */
  readonly isIdempotent?: boolean | undefined;
  /** Makes every record part of a transaction. After a failed record, the caller must abort it. */
  readonly transactions?: Transactions | undefined;
  readonly compression?: CompressionType | undefined;
  /** Limit from `write` to the acknowledgement, ms. By default the timeout of the client. */
  readonly deliveryTimeoutMs?: number | undefined;
  /**
   * For a producer that several senders share, ms. If a broker cannot check a record against its schema for this long, the records of
   * that sender fail, so that those of the others can pass.
   */
  readonly undecidedTimeoutMs?: number | undefined;
}

/** The last version of Produce with topic names. */
const WITH_NAMES = { maxVersion: 12 };

/** The leader has lost the sequence of this producer, and has not appended the batch. */
const SEQUENCE_LOST: ReadonlySet<number> = new Set([
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.UNKNOWN_PRODUCER_ID,
  ErrorCode.INVALID_PRODUCER_EPOCH,
]);

/** A leader can return these errors after it has appended the batch. */
const AFTER_APPEND: ReadonlySet<number> = new Set([
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);

interface Sent {
  readonly records: Buffer;
  readonly log: LogIdentity;
}

/** Gets the base offset of a queue's first batch, or its final error. */
type Settle = (queue: PartitionQueue, result: number | Error) => void;

/** Sends batches with their producer ids and sequence numbers. */
export class BatchSender {
  readonly #client: Client;
  readonly #options: SenderOptions;
  #producer: Promise<ProducerId> | undefined;

  constructor(client: Client, options: SenderOptions) {
    this.#client = client;
    this.#options = options;
  }

  /** Sends the first batch of each queue, and settles each as soon as its result is known. Never rejects. */
  async send(queues: readonly PartitionQueue[], settle: Settle): Promise<void> {
    const open = new Set(queues);
    const finish: Settle = (queue, result) => {
      if (open.delete(queue)) settle(queue, result);
    };
    try {
      await prepareCompression(this.#options.compression ?? 'none');
      while (open.size > 0) await this.#deliver([...open], finish);
    } catch (error) {
      for (const queue of open) {
        this.#restartSequence(queue);
        finish(queue, error as Error);
      }
    }
  }

  /** Leaves those queues unsettled that need a new producer id. */
  async #deliver(queues: readonly PartitionQueue[], settle: Settle): Promise<void> {
    const { acks = 'all', isIdempotent = acks === 'all', deliveryTimeoutMs = this.#client.timeoutMs } = this.#options;
    const oldest = queues.reduce((least, { first }) => Math.min(least, first.createdAt), Infinity);
    const leftMs = (): number => Math.max(0, oldest + deliveryTimeoutMs - this.#client.clock.elapsed());
    const { transactions } = this.#options;
    if (transactions !== undefined) {
      for (const queue of queues) queue.producer = transactions.producer;
      await transactions.add(queues, leftMs());
    } else if (isIdempotent)
      for (const queue of queues) queue.producer ??= await (this.#producer ??= this.#newId(leftMs()));
    const results = await this.#client.toLeaders(queues, (send, share) => this.#produce(send, share, settle), {
      timeoutMs: leftMs(),
    });
    for (const [at, queue] of queues.entries()) {
      const error = results[at];
      if (error === undefined) continue;
      const startsAgain = SEQUENCE_LOST.has(error.code) && queue.sequence > 0 && transactions === undefined;
      // After a timeout the batch may be in the log; the broker would then drop the next one as its duplicate.
      if (startsAgain || isRetriable(error.code) || error.code === ErrorCode.UNKNOWN_SERVER_ERROR)
        this.#restartSequence(queue);
      if (!startsAgain) settle(queue, error);
    }
  }

  #restartSequence(queue: PartitionQueue): void {
    this.#producer = queue.producer = undefined;
    queue.sequence = 0;
  }

  async #newId(timeoutMs: number): Promise<ProducerId> {
    const body = { transactionalId: null, transactionTimeoutMs: 0x7fffffff };
    const response = await this.#client.toAny(InitProducerId, body, { timeoutMs });
    // The right to write to any topic includes this request (KIP-679).
    if (response.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
      throw new KafkaError(response.errorCode, 'producing', 'no ACL allows this user to write to any topic');
    const { producerId, producerEpoch } = checked(response, 'producing');
    return { producerId, producerEpoch };
  }

  async #produce(send: Send, queues: readonly PartitionQueue[], settle: Settle): Promise<(KafkaError | undefined)[]> {
    const { acks, transactions, compression: compressionType = 'none' } = this.#options;
    const requests = queues.map((queue) => {
      const { topic, partition, first, producer, sequence } = queue;
      const records = first.builder.build({
        compressionType,
        isTransactional: transactions !== undefined,
        ...(producer && { ...producer, baseSequence: sequence }),
      });
      return { topic, partition, records, log: this.#client.knownLog(queue) };
    });
    const topicData = byTopic(requests, ({ partition, records }) => ({ index: partition, records })).map(
      ({ name, partitions }) => ({ name, partitionData: partitions }),
    );
    const options = transactions === undefined ? WITH_NAMES : { maxVersion: LAST_VERSIONS.produce };
    const body = {
      transactionalId: transactions?.transactionalId ?? null,
      acks: acks === 'leader' ? 1 : -1,
      timeoutMs: this.#client.requestTimeoutMs,
      topicData,
    };
    let isSent = false;
    // The lane asks for the body when it has a connection.
    const sending = () => {
      isSent = true;
      return body;
    };
    const { responses } = await send(Produce, sending, options).catch((error: unknown) => {
      if (isSent) queues.forEach(doubt);
      throw error;
    });
    const parts = responses.flatMap(({ name, partitionResponses }) =>
      partitionResponses.map(({ index, errorCode, errorMessage, recordErrors, baseOffset, logAppendTimeMs }) => ({
        topic: name,
        partition: index,
        errorCode: errorCode === ErrorCode.DUPLICATE_SEQUENCE_NUMBER ? ErrorCode.NONE : errorCode,
        errorMessage: recordErrors[0]?.batchIndexErrorMessage ?? errorMessage,
        recordErrors,
        baseOffset,
        logAppendTimeMs,
      })),
    );
    const partOf = byPartition(parts);
    return resultsFor(queues, parts).map((result, at) => {
      const queue = queues[at] as PartitionQueue;
      if (isKafkaError(result)) {
        queue.first.recordErrors = partOf(queue)?.recordErrors ?? [];
        if (AFTER_APPEND.has(result.code)) doubt(queue);
        if (!this.#givesUpUndecided(queue.first, result)) return result;
        queue.first.undecided = queue.first.receipts[queue.first.recordErrors[0]?.batchIndex ?? 0];
        settle(queue, result);
        return undefined;
      }
      this.#checkOffsets(queue, requests[at] as Sent, result);
      queue.sequence = incrementSequence(queue.sequence, queue.first.tags.length);
      settle(queue, result.baseOffset);
      return undefined;
    });
  }

  /** Ottla names the record that it cannot check. A batch that may be in the log must not change. */
  #givesUpUndecided({ recordErrors, doubtfulAs, createdAt }: PendingBatch, { code }: KafkaError): boolean {
    const isUndecided = code === ErrorCode.NOT_ENOUGH_REPLICAS && recordErrors.length > 0 && doubtfulAs === undefined;
    return isUndecided && this.#client.clock.elapsed() - createdAt >= (this.#options.undecidedTimeoutMs ?? Infinity);
  }

  #checkOffsets(queue: PartitionQueue, { log, records }: Sent, appended: Appended): void {
    const { onIncident } = this.#options;
    // The offset is -1 for a duplicate whose offset the leader no longer knows.
    if (appended.baseOffset < 0 || onIncident === undefined) return;
    const { first, producer, acknowledged, repeats } = queue;
    const batch = new RecordBatch(records, 0);
    const loss = acknowledged.add(log, batch, appended, this.#client.clock);
    if (loss !== undefined) onIncident(loss);
    // A leader recognizes a repeated batch only by its producer id.
    const repeat = repeats.add(batch, appended, first.doubtfulAs !== undefined && first.doubtfulAs !== producer);
    if (repeat !== undefined) onIncident(repeat);
  }
}

function doubt({ first, producer }: PartitionQueue): void {
  if (first.doubtfulAs === undefined) first.doubtfulAs = producer ?? null;
}
