import { missingPartition, Producer } from '../../client/index.ts';
import type { RecordInput } from '../../wire/records/index.ts';
import type { ProducedRecord } from '../../contents-format/index.ts';
import type { ClusterAccess } from './target.ts';
import { ensureTopic } from './topics.ts';

export interface RecordToAppend extends RecordInput {
  /** By default, the partition that Kafka's clients choose for the key, or 0 without a key. */
  readonly partition?: number | undefined;
}

/**
 * Appends records, and creates the topic if it does not exist. Returns the position of each record.
 * @param sourceOf says where the record with this index comes from, for an error
 */
export async function appendRecords(
  target: ClusterAccess,
  topic: string,
  records: readonly RecordToAppend[],
  sourceOf?: (at: number) => string,
): Promise<ProducedRecord[]> {
  const explain = (cause: Error, at: number): Error =>
    sourceOf === undefined ? cause : new Error(`${sourceOf(at)}: ${cause.message}`, { cause });
  await target.ready();
  await ensureTopic(target, topic);
  const image = target.image();
  const known = image.topics.byName(topic);
  const partitions = known?.partitions ?? [];
  const addressed = records.map(
    ({ key, value, headers, timestampMs, partition = key === null ? 0 : undefined }, at) => {
      // Checked before the first batch, so that a refused call appends nothing.
      if (partition !== undefined && partitions[partition] === undefined)
        throw explain(missingPartition({ topic, partition }, partitions.length), at);
      return { topic, partition, key, value, headers, timestampMs };
    },
  );
  // Only a failover repeats a batch. On a single broker, all producer ids and states are those of the application.
  const isIdempotent = image.brokers.size > 1;
  // Replicas keep the state of each producer id for a day. Concurrent calls share no producer, so that none waits for another.
  const idle = (known && target.idleProducers?.get(known)) ?? [];
  if (known !== undefined && isIdempotent) target.idleProducers?.set(known, idle);
  const producer = idle.pop() ?? new Producer(target.client, { isIdempotent });
  const places = await producer.send(addressed, explain);
  idle.push(producer);
  return places.map(({ partition, offset }) => ({ partition, offset }));
}
