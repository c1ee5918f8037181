/** The parts of Produce requests and responses. */
import type { Input } from '../../wire/index.ts';
import type { Produce, ProduceRequest } from '../../wire/messages/index.ts';
import { frameAt, RecordBatch } from '../../wire/records/index.ts';
import type { Topic } from '../../metadata/index.ts';
import type { StoredRecords } from './stored-records.ts';

type Response = Input<typeof Produce.response>;
type PartitionResponse = NonNullable<NonNullable<Response['responses']>[number]['partitionResponses']>[number];

/** What a Produce request has for one partition. */
export interface ProducedPartition {
  /** Undefined for a topic that is unknown, or not one of the application. */
  readonly topic: Topic | undefined;
  readonly partition: number;
  /** Undefined for records that the broker refuses for their format. */
  readonly batch: RecordBatch | undefined;
  /** The entry for this partition in a response to the request. */
  readonly entryIn: (response: unknown) => PartitionResponse | undefined;
}

/** The one walk over a Produce request. */
export const partitionsProduced = (
  { topicData }: ProduceRequest,
  stored: Pick<StoredRecords, 'topicOf'>,
): ProducedPartition[] =>
  topicData.flatMap((named) => {
    const topic = stored.topicOf(named);
    return named.partitionData.map(({ index: partition, records }) => ({
      topic,
      partition,
      batch: batchIn(records),
      entryIn: (response: unknown) => partitionResponseOf(response, named, partition),
    }));
  });

/** All batches of a request are from one producer, so the first one identifies it. */
export const firstBatchIn = ({ topicData }: ProduceRequest): RecordBatch | undefined =>
  batchIn(topicData[0]?.partitionData[0]?.records ?? null);

function batchIn(records: Buffer | null): RecordBatch | undefined {
  if (records === null) return undefined;
  const frame = frameAt(records, 0);
  const isBatch = frame.kind === 'batch' && frame.magic === 2 && frame.sizeInBytes >= RecordBatch.HEADER_BYTES;
  return isBatch ? new RecordBatch(records) : undefined;
}

function partitionResponseOf(
  response: unknown,
  { name, topicId }: ProduceRequest['topicData'][number],
  partition: number,
): PartitionResponse | undefined {
  // A fault for some partitions adds a second entry for their topic.
  for (const topic of (response as Response | undefined)?.responses ?? []) {
    if (name === '' ? topic.topicId !== topicId : topic.name !== name) continue;
    const found = topic.partitionResponses?.find(({ index }) => index === partition);
    if (found !== undefined) return found;
  }
  return undefined;
}
