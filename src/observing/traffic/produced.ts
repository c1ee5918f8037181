/** The parts of Produce requests and responses. */
import type { Input } from '../../wire/index.ts';
import type { Produce, ProduceRequest } from '../../wire/messages/index.ts';
import { frameAt, RecordBatch } from '../../wire/records/index.ts';

type Response = Input<typeof Produce.response>;
type PartitionResponse = NonNullable<NonNullable<Response['responses']>[number]['partitionResponses']>[number];

/** Undefined for records that the broker refuses for their format. */
export function batchIn(records: Buffer | null): RecordBatch | undefined {
  if (records === null) return undefined;
  const frame = frameAt(records, 0);
  const isBatch = frame.kind === 'batch' && frame.magic === 2 && frame.sizeInBytes >= RecordBatch.HEADER_BYTES;
  return isBatch ? new RecordBatch(records) : undefined;
}

export function partitionResponseOf(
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
