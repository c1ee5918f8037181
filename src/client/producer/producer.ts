import { assert, forEachInSlices, type Timer } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { RecordHeader, RecordInput } from '../../wire/records/index.ts';
import type { Client } from '../client.ts';
import { missingPartition } from '../cluster-view.ts';
import type { Incident } from '../incident.ts';
import { asValue, isKafkaError, KafkaError } from '../kafka-error.ts';
import type { Lane } from '../lane.ts';
import { partitionName, type PartitionOffset } from '../partitions.ts';
import { Wakeup } from '../wakeup.ts';
import { BatchSender, type SenderOptions } from './batch-sender.ts';
import { confirmAll } from './confirmation.ts';
import { PendingBatch, type PartitionQueue, type Receipt, type Values } from './partition-queue.ts';
import { PARTITIONERS, type Partitioner } from './partitioner.ts';
import { TopicPartitions } from './topic-partitions.ts';

export interface ProducerRecord {
  readonly topic: string;
  /** By default the partitioner decides: that of the key, as in Java; without a key, one partition for each batch. */
  readonly partition?: number | undefined;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers?: readonly RecordHeader[] | undefined;
  /** By default the current time. */
  readonly timestampMs?: number | undefined;
}

export interface ProducerOptions extends SenderOptions {
  readonly partitioner?: Partitioner | undefined;
  readonly lingerMs?: number | undefined;
  readonly batchBytes?: number | undefined;
  /** `write` returns false from this number of unacknowledged bytes. */
  readonly bufferBytes?: number | undefined;
  /** Limit of key plus value. */
  readonly maxRecordBytes?: number | undefined;
  /** Limit of `open`, ms. By default the timeout of the client. */
  readonly openTimeoutMs?: number | undefined;
  /** Called for each record of `write` that is acknowledged. */
  readonly onDelivered?: ((tag: number) => void) | undefined;
  /** Called for each record of `write` that fails; the producer then continues. Without it, the first failure stops the producer. */
  readonly onFailed?: ((error: Error, tag: number) => void) | undefined;
}

const LINGER_MS = 5;
const BATCH_BYTES = 256 * 1024;
const REQUEST_BYTES = 1024 * 1024;
const BUFFER_BYTES = 2 * 1024 * 1024;
/** Brokers close the connection at a request of 100 MiB (`socket.request.max.bytes`). */
const MAX_RECORD_BYTES = 96 * 1024 * 1024;
/** Kafka's default of `metadata.max.age.ms`. */
const METADATA_AGE_MS = 300_000;
const NO_HEADERS: readonly RecordHeader[] = [];

const TOO_LARGE: readonly number[] = [ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.RECORD_LIST_TOO_LARGE];
/** After these errors a batch is split, until only the records fail that cause them. */
const CAUSED_BY_RECORDS: readonly number[] = [...TOO_LARGE, ErrorCode.INVALID_RECORD, ErrorCode.INVALID_TIMESTAMP];

export const isCausedByRecord = (error: Error): error is KafkaError =>
  isKafkaError(error) && CAUSED_BY_RECORDS.includes(error.code);

/** Ottla's schema validation names at most this many bad records of a batch. */
const MAX_NAMED = 100;

/** Collects records in batches and appends each once, in the order of its partition. */
export class Producer {
  /** The number of acknowledged records. */
  delivered = 0;
  /** The record that has stopped the producer. */
  failure: { readonly error: Error; readonly tag: number } | undefined;

  readonly #client: Client;
  readonly #options: ProducerOptions;
  readonly #sender: BatchSender;
  readonly #topics = new Map<string, TopicPartitions>();
  /** The queues that have a batch and are not sending. */
  readonly #ready = new Set<PartitionQueue>();
  readonly #progress: Wakeup;
  readonly #receipt: Receipt;
  #memoryBytes = 0;
  #linger: Timer | undefined;
  #isSendDue = false;
  #refreshedAt: number;
  #reconfirming: Promise<void> | undefined;

  constructor(client: Client, options: ProducerOptions = {}) {
    this.#client = client;
    this.#options = options;
    this.#sender = new BatchSender(client, options);
    this.#progress = new Wakeup(client.clock);
    this.#refreshedAt = client.clock.elapsed();
    const stop = (error: Error, tag: number): void => {
      if (this.failure === undefined || tag < this.failure.tag) this.failure = { error, tag };
    };
    const { onDelivered, onFailed = stop } = options;
    this.#receipt = { failed: onFailed, ...(onDelivered && { delivered: (_, tag) => onDelivered(tag) }) };
  }

  /** Prepares a topic for `write`, and resolves to its number of partitions. The broker may create a missing topic. */
  async open(topic: string): Promise<number> {
    const partitions = this.#topics.get(topic) ?? new TopicPartitions(this.#client, topic);
    await partitions.refresh(this.#options.openTimeoutMs);
    if (!this.#topics.has(topic)) this.#topics.set(topic, partitions);
    return partitions.count;
  }

  /**
   * Copies a record into a batch. Returns false if the caller must await `drained` before it continues.
   * @param tag identifies the record in `onFailed` and `failure`
   */
  write(record: ProducerRecord, tag = 0): boolean {
    if (this.failure === undefined) this.#add(record, this.#receipt, tag);
    return this.#hasRoom();
  }

  /** After a `write` of a record without key and headers, fills its batch with such records. The values that are left need `write`. */
  writeValues({ topic, partition }: ProducerRecord, values: Values): void {
    const { batchBytes = BATCH_BYTES, maxRecordBytes = MAX_RECORD_BYTES, partitioner } = this.#options;
    const partitions = this.#topics.get(topic);
    const isSticky = partition === undefined && (partitioner?.(null, 1) ?? 'sticky') === 'sticky';
    const queue = isSticky ? partitions?.stickyQueue : partitions?.queue(partition ?? -1);
    const batch = queue?.batches.at(-1);
    if (queue === undefined || batch === undefined || this.failure !== undefined) return;
    const before = batch.memoryBytes;
    const maxBytes = Math.min(batchBytes, queue.maxBatchBytes, maxRecordBytes);
    batch.addValues(values, this.#client.clock.now(), this.#receipt, maxBytes);
    this.#memoryBytes += batch.memoryBytes - before;
    if (isSticky) partitions?.addStickyBytes(batch.memoryBytes - before);
  }

  /** Resolves when there is room for more records. Rejects as `flush` does. */
  drained(): Promise<void> {
    return this.#until(() => this.#hasRoom());
  }

  /** Resolves when all records have a result. Rejects with the error of `failure`; `delivered` is then final. */
  flush(): Promise<void> {
    return this.#until(() => false);
  }

  /**
   * Checks that the logs still have the acknowledged records, which an unclean election or the deletion of a topic removes. Tells
   * `onIncident` of those that are lost, may be there twice, or cannot be checked.
   */
  async confirm(): Promise<void> {
    await this.#reconfirming;
    const error = await this.#confirm().catch(asValue);
    if (error !== undefined) {
      const message = `the records were acknowledged, but the check that the logs still have them failed: ${error.message}`;
      this.#options.onIncident?.({ kind: 'lost', message });
    }
    await this.#check(async (lane) =>
      (await Promise.all(this.#queues.map(({ repeats }) => repeats.confirm(this.#client, lane)))).flat(),
    );
  }

  /**
   * Appends records and resolves to their offsets. Rejects with the first error, which does not stop the producer.
   * @param explain gets that error and the index of its record, and returns the error to reject with
   */
  async send(
    records: readonly ProducerRecord[],
    explain?: (error: Error, at: number) => Error,
  ): Promise<PartitionOffset[]> {
    for (const topic of new Set(records.map(({ topic }) => topic))) await this.open(topic);
    const places = new Array<PartitionOffset>(records.length);
    const errors: Error[] = [];
    let open = 0;
    const receipt: Receipt = {
      delivered: (place, at) => {
        places[at] = place;
        open--;
      },
      failed: (error, at) => {
        if (errors.length === 0) errors.push(explain?.(error, at) ?? error);
        open--;
      },
    };
    for (let at = 0; at < records.length && errors.length === 0; at++) {
      open++;
      this.#add(records[at] as ProducerRecord, receipt, at);
      if (!this.#hasRoom()) await this.drained();
    }
    await this.#until(() => open === 0);
    if (errors[0] !== undefined) throw errors[0];
    return places;
  }

  /** Appends records to topics that are open. Resolves to the offset or the error of each. */
  async sendEach(records: readonly ProducerRecord[]): Promise<(PartitionOffset | Error)[]> {
    const results = new Array<PartitionOffset | Error>(records.length);
    let open = records.length;
    const settle = (result: PartitionOffset | Error, at: number): void => {
      results[at] = result;
      open--;
    };
    const receipt: Receipt = { delivered: settle, failed: settle };
    await forEachInSlices(this.#client.clock, records.entries(), ([at, record]) => {
      this.#add(record, receipt, at);
      return this.#hasRoom() ? undefined : this.drained();
    });
    await this.#until(() => open === 0);
    return results;
  }

  get #queues(): PartitionQueue[] {
    return [...this.#topics.values()].flatMap(({ queues }) => queues);
  }

  #confirm(): Promise<undefined> {
    const all = this.#queues.map(({ acknowledged }) => acknowledged);
    return this.#check((lane) => confirmAll(this.#client, lane, all, this.#options.acks ?? 'all'));
  }

  /** A check has its own connections, because a quota can hold back those of the producer for minutes. */
  async #check(find: (lane: Lane) => Promise<readonly Incident[]>): Promise<undefined> {
    const lane = this.#client.lane();
    try {
      for (const incident of await find(lane)) this.#options.onIncident?.(incident);
    } finally {
      lane.close();
    }
  }

  #hasRoom(): boolean {
    return this.failure === undefined && this.#memoryBytes < (this.#options.bufferBytes ?? BUFFER_BYTES);
  }

  async #until(isDone: () => boolean): Promise<void> {
    while (this.#memoryBytes > 0 && !isDone()) {
      this.#sendReady();
      await this.#progress.wait();
    }
    if (this.failure !== undefined) throw this.failure.error;
  }

  #add(record: ProducerRecord, receipt: Receipt, tag: number): void {
    const { topic, key, value, headers = NO_HEADERS, timestampMs = this.#client.clock.now() } = record;
    const {
      batchBytes = BATCH_BYTES,
      maxRecordBytes = MAX_RECORD_BYTES,
      partitioner = PARTITIONERS.murmur2_random,
    } = this.#options;
    const partitions = this.#topics.get(topic);
    assert(partitions !== undefined, 'a topic is opened before its first record');
    const bytes = (key?.length ?? 0) + (value?.length ?? 0);
    const partition = record.partition ?? partitions.choose(partitioner, key, bytes, batchBytes);
    const queue = partitions.queue(partition);
    if (queue === undefined) return receipt.failed(missingPartition({ topic, partition }, partitions.count), tag);
    if (bytes > maxRecordBytes) {
      const detail = `the record has ${bytes} bytes, but max.request.size is ${maxRecordBytes}`;
      return receipt.failed(new KafkaError(ErrorCode.MESSAGE_TOO_LARGE, `topic ${topic}`, detail), tag);
    }
    this.#enqueue(queue, { key, value, headers, timestampMs }, receipt, tag, Math.min(batchBytes, queue.maxBatchBytes));
  }

  #enqueue(queue: PartitionQueue, record: RecordInput, receipt: Receipt, tag: number, maxBytes: number): void {
    const last = queue.batches.at(-1);
    const before = last?.memoryBytes ?? 0;
    if (last?.add(record, receipt, tag, maxBytes) === true) {
      this.#memoryBytes += last.memoryBytes - before;
      return;
    }
    const batch = new PendingBatch(this.#client.clock.elapsed());
    batch.add(record, receipt, tag, maxBytes);
    queue.batches.push(batch);
    this.#memoryBytes += batch.memoryBytes;
    this.#schedule(queue);
  }

  #schedule(queue: PartitionQueue): void {
    if (queue.isSending || queue.batches.length === 0) return;
    const { clock } = this.#client;
    this.#ready.add(queue);
    if (queue.batches.length === 1)
      this.#linger ??= clock.after(this.#options.lingerMs ?? LINGER_MS, () => this.#sendReady());
    else if (!this.#isSendDue) {
      this.#isSendDue = true;
      clock.endOfTurn(() => this.#sendReady());
    }
  }

  #sendReady(): void {
    this.#linger?.cancel();
    this.#linger = undefined;
    this.#isSendDue = false;
    for (const queue of this.#ready) queue.isSending = queue.first.isSealed = true;
    const byLeader = Map.groupBy(this.#ready, (queue) => this.#client.knownLeader(queue));
    this.#ready.clear();
    for (const queues of byLeader.values()) {
      let bytes = 0;
      const requests = Map.groupBy(queues, ({ first }) => Math.floor((bytes += first.builder.bytes) / REQUEST_BYTES));
      for (const request of requests.values())
        void this.#sender.send(request, (queue, result) => this.#settle(queue, result));
    }
    this.#noticeChanges();
  }

  #noticeChanges(): void {
    const now = this.#client.clock.elapsed();
    if (now < this.#refreshedAt + METADATA_AGE_MS) return;
    this.#refreshedAt = now;
    // After an error, the known partitions stay in use.
    for (const partitions of this.#topics.values()) partitions.refresh(0).catch(() => undefined);
    // This limits the memory for acknowledged offsets. After an error, the next check covers them.
    this.#reconfirming ??= this.#confirm()
      .catch(() => undefined)
      .finally(() => (this.#reconfirming = undefined));
  }

  #settle(queue: PartitionQueue, result: number | Error): void {
    const { topic, partition } = queue;
    const { receipts, tags, undecided } = queue.first;
    if (typeof result === 'number') {
      this.#replace(queue, 1, []);
      this.delivered += tags.length;
      receipts.forEach((each, at) => each.delivered?.({ topic, partition, offset: result + at }, tags[at] ?? 0));
    } else if (undecided !== undefined) {
      for (const [at, each] of receipts.entries()) if (each === undecided) each.failed(result, tags[at] ?? 0);
      const others = queue.first.split(1, (at) => (receipts[at] === undecided ? undefined : 0));
      this.#replace(queue, 1, others);
    } else if (isCausedByRecord(result) && tags.length > 1) {
      if (TOO_LARGE.includes(result.code))
        queue.maxBatchBytes = Math.min(queue.maxBatchBytes, queue.first.builder.bytes / 2);
      this.#replace(queue, 1, this.#partsToRetry(queue, result));
    } else {
      receipts.forEach((each, at) => each.failed(result, tags[at] ?? 0));
      // A stopped producer leaves no gap in a partition.
      this.#replace(queue, this.failure === undefined ? 1 : Infinity, []);
    }
    queue.isSending = false;
    this.#schedule(queue);
    this.#progress.notify();
  }

  /** Fails the records that the broker has named. If it has named none, halving the batch finds them. */
  #partsToRetry(queue: PartitionQueue, { code }: KafkaError): readonly PendingBatch[] {
    const { first: batch } = queue;
    const { receipts, tags } = batch;
    const named = batch.recordErrors.filter(({ batchIndex }) => batchIndex in tags);
    const halfOf = (at: number): number => (2 * at < tags.length ? 0 : 1);
    if (named.length === 0) return batch.split(2, halfOf);
    if (this.#options.onFailed === undefined && receipts.includes(this.#receipt)) {
      // The first failure stops this producer, so the records before it are sent first, and the bad one alone.
      const bad = named.reduce((least, { batchIndex }) => Math.min(least, batchIndex), Infinity);
      return batch.split(3, (at) => 1 + Math.sign(at - bad));
    }
    const reasons = new Map(named.map((each) => [each.batchIndex, each.batchIndexErrorMessage]));
    // An error takes more memory than a small record.
    const errors = new Map(
      [...new Set(reasons.values())].map((it) => [it, new KafkaError(code, partitionName(queue), it)]),
    );
    for (const [at, reason] of reasons) receipts[at]?.failed(errors.get(reason) as KafkaError, tags[at] ?? 0);
    // Without halves, each further list of bad records would take a copy of the whole rest.
    return batch.split(2, (at) => (reasons.has(at) ? undefined : reasons.size < MAX_NAMED ? 0 : halfOf(at)));
  }

  /** Replaces the first `count` batches of a queue. */
  #replace(queue: PartitionQueue, count: number, by: readonly PendingBatch[]): void {
    for (const removed of queue.batches.splice(0, count, ...by)) this.#memoryBytes -= removed.memoryBytes;
    for (const added of by) this.#memoryBytes += added.memoryBytes;
  }
}
