import { MAX_TOPIC_NAME_LENGTH } from '../../metadata/index.ts';
import type { PartitionLog } from '../../storage/index.ts';
import type { ProduceRequest } from '../../wire/messages/index.ts';
import { RecordBatch } from '../../wire/records/index.ts';

/** A producer may give a batch up, so only this many later ones are refused. It has at most five in flight. */
const MAX_LATER = 4;
/** Limits the memory of a connection. At this number, all entries are dropped. */
const MAX_BATCHES = 10_000;

interface Refused extends Pick<RecordBatch, 'producerEpoch' | 'baseSequence'> {
  /** The number of later batches that `admit` has refused. */
  later: number;
}

/**
 * The batches of idempotent producers that got a retriable error on one connection. The pipelined batches behind them must be
 * refused too. If the producer is new to the partition, those would be stored first, and librdkafka would then take the earlier ones
 * for delivered. Otherwise they would get OUT_OF_ORDER_SEQUENCE_NUMBER, after which it bumps its epoch and writes records twice.
 *
 * A `topic` is the name or the id in the request.
 */
export class RefusedBatches {
  /** The first batch, by topic and by `keyOf`. */
  #topics: Map<string, Map<string, Refused>> | undefined;
  #count = 0;

  add(topic: string, partition: number, records: Buffer | null): void {
    const batch = idempotentBatchIn(records);
    if (batch === undefined || topic.length > MAX_TOPIC_NAME_LENGTH) return;
    if (this.#topics === undefined || this.#count === MAX_BATCHES) [this.#topics, this.#count] = [new Map(), 0];
    const ofTopic = this.#topics.get(topic) ?? new Map<string, Refused>();
    const key = keyOf(partition, batch);
    const before = ofTopic.get(key);
    if (before === undefined) this.#count++;
    const { producerEpoch, baseSequence } = before !== undefined && follows(batch, before) ? before : batch;
    this.#topics.set(topic, ofTopic.set(key, { producerEpoch, baseSequence, later: 0 }));
  }

  addAll(topics: ProduceRequest['topicData']): void {
    for (const { name, topicId, partitionData } of topics)
      for (const { index, records } of partitionData) this.add(name || topicId, index, records);
  }

  /** False if the batch follows a refused one, and the log lacks its predecessor. Otherwise forgets the refused one. */
  admit(topic: string, partition: number, records: Buffer, log: PartitionLog): boolean {
    const ofTopic = this.#topics?.get(topic);
    const batch = ofTopic && idempotentBatchIn(records);
    if (ofTopic === undefined || batch === undefined) return true;
    const key = keyOf(partition, batch);
    const refused = ofTopic.get(key);
    if (refused === undefined) return true;
    const overtakes = follows(batch, refused) && lacksPredecessor(log, batch);
    if (overtakes && refused.later++ < MAX_LATER) return false;
    ofTopic.delete(key);
    if (ofTopic.size === 0) this.#topics?.delete(topic);
    this.#count--;
    return true;
  }
}

/** Producers can share a connection. */
const keyOf = (partition: number, { producerId }: RecordBatch): string => `${partition} ${producerId}`;

function idempotentBatchIn(records: Buffer | null): RecordBatch | undefined {
  const batch = records !== null && records.length >= RecordBatch.HEADER_BYTES ? new RecordBatch(records) : undefined;
  return batch !== undefined && batch.producerId >= 0 ? batch : undefined;
}

const follows = (batch: RecordBatch, { producerEpoch, baseSequence }: Refused): boolean =>
  batch.producerEpoch === producerEpoch && batch.baseSequence > baseSequence;

function lacksPredecessor(log: PartitionLog, { producerId, producerEpoch, baseSequence }: RecordBatch): boolean {
  const entry = log.producerChecks.entry(producerId);
  if (entry === undefined || entry.producerEpoch < producerEpoch) return true;
  return entry.producerEpoch === producerEpoch && baseSequence > (entry.batches.at(-1)?.lastSequence ?? -1) + 1;
}
