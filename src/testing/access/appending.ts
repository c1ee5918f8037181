import { ErrorCode, errorName } from '../../wire/index.ts';
import { Produce } from '../../wire/messages/index.ts';
import { buildBatch, type RecordInput } from '../../wire/records/index.ts';
import type { ProducedRecord } from '../api/index.ts';
import { partitionOfKey } from './partitioner.ts';
import type { TestTarget } from './target.ts';
import { createTopics } from './topics.ts';

const TIMEOUT_MS = 30_000;
const LAST_VERSION_WITH_TOPIC_NAMES = 12;
/** Far below `message.max.bytes`, so that many small records fit. */
const BATCH_BYTES = 256 * 1024;

export interface RecordToAppend extends RecordInput {
  /** By default, the partition that Kafka's clients choose for the key, or 0 without a key. */
  readonly partition?: number | undefined;
}

/** Appends records, and creates the topic if it does not exist. Returns the position of each record. */
export async function appendRecords(
  broker: TestTarget,
  topic: string,
  records: readonly RecordToAppend[],
): Promise<ProducedRecord[]> {
  if (broker.current.image().topics.byName(topic) === undefined) await createTopics(broker, [topic]);
  const partitions = broker.current.image().topics.byName(topic)?.partitions.length ?? 1;
  const byPartition = new Map<number, { readonly at: number; readonly record: RecordInput }[]>();
  for (const [at, record] of records.entries()) {
    const partition = record.partition ?? (record.key === null ? 0 : partitionOfKey(record.key, partitions));
    const ofPartition = byPartition.get(partition) ?? [];
    byPartition.set(partition, ofPartition);
    ofPartition.push({ at, record });
  }
  const produced: { partition: number; offset: number }[] = [];
  for (const [partition, ofPartition] of byPartition) {
    for (const batch of batches(ofPartition)) {
      const offset = await append(
        broker,
        topic,
        partition,
        batch.map(({ record }) => record),
      );
      for (const [i, { at }] of batch.entries()) produced[at] = { partition, offset: offset + i };
    }
  }
  return produced;
}

function* batches<T extends { readonly record: RecordInput }>(records: readonly T[]): Generator<readonly T[]> {
  let batch: T[] = [];
  let bytes = 0;
  for (const each of records) {
    const size = (each.record.value?.length ?? 0) + (each.record.key?.length ?? 0);
    if (batch.length > 0 && bytes + size > BATCH_BYTES) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push(each);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}

async function append(
  broker: TestTarget,
  topic: string,
  partition: number,
  records: readonly RecordInput[],
): Promise<number> {
  const partitionData = [{ index: partition, records: buildBatch({ baseOffset: 0, records }) }];
  const { responses } = await broker.current.request(
    Produce,
    { acks: -1, timeoutMs: TIMEOUT_MS, topicData: [{ name: topic, partitionData }] },
    { version: LAST_VERSION_WITH_TOPIC_NAMES },
  );
  const answer = responses[0]?.partitionResponses[0];
  if (answer?.errorCode !== ErrorCode.NONE) {
    const why = answer?.errorMessage ?? errorName(answer?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR);
    throw new Error(`records for ${topic}-${partition}: ${why}`);
  }
  return answer.baseOffset;
}
