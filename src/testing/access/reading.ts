import type { BrokerOrCluster, TestTarget } from './target.ts';
import { ErrorCode, errorName, type Infer } from '../../wire/index.ts';
import { Fetch, ListOffsets, type FetchResponse } from '../../wire/messages/index.ts';
import {
  batchesOf,
  controlRecordTypeOf,
  prepareCompression,
  recordsOf,
  type Record,
} from '../../wire/records/index.ts';
import { checkType } from '../input/checks.ts';

const LAST_VERSION_WITH_TOPIC_NAMES = 12;
const MAX_BYTES = 8 * 1024 * 1024;
const MAX_BATCH_BYTES = 256 * 1024 * 1024;
const EARLIEST = -2;
const LATEST = -1;
const READ_COMMITTED = 1;

type FetchedPartition = Infer<typeof FetchResponse>['responses'][number]['partitions'][number];

export interface StoredRecord extends Pick<Record, 'offset' | 'timestampMs' | 'key' | 'value' | 'headers'> {
  readonly topic: string;
  readonly partition: number;
}

/** Reads the records of a topic like a consumer with `read_committed`. Each call returns the records after the previous call. */
export class TopicReader {
  readonly #topic: string;
  /** The next offset by partition. */
  readonly #positions = new Map<number, number>();

  constructor(topic: string) {
    checkType('topic', topic, ['string']);
    this.#topic = topic;
  }

  /** Empty if the topic does not exist yet. */
  async next(target: TestTarget): Promise<StoredRecord[]> {
    const broker = await target.ready();
    const found: StoredRecord[] = [];
    for (const { index } of broker.image().topics.byName(this.#topic)?.partitions ?? []) {
      let from = this.#positions.get(index) ?? (await offsetOf(broker, { topic: this.#topic, index, at: EARLIEST }));
      for (;;) {
        const { records, next } = await readFrom(broker, { topic: this.#topic, index, from });
        for (const record of records) found.push(record);
        if (next === from) break;
        from = next;
      }
      this.#positions.set(index, from);
    }
    return found;
  }
}

/** The number of records between a committed offset and the end of a partition, without markers of transactions. */
export async function unreadRecords(
  broker: BrokerOrCluster,
  topic: string,
  index: number,
  committed: number,
): Promise<number> {
  const first = await offsetOf(broker, { topic, index, at: EARLIEST });
  const end = await offsetOf(broker, { topic, index, at: LATEST });
  let from = Math.max(committed, first);
  let count = 0;
  while (from < end) {
    const { records, next } = await readFrom(broker, { topic, index, from });
    count += records.length;
    // The remaining records belong to an open transaction.
    if (next === from) return count + end - from;
    from = next;
  }
  return count;
}

interface Place {
  readonly topic: string;
  readonly index: number;
}

async function offsetOf(
  broker: BrokerOrCluster,
  { topic, index, at }: Place & { readonly at: number },
): Promise<number> {
  const { topics } = await broker.request(ListOffsets, {
    replicaId: -1,
    topics: [{ name: topic, partitions: [{ partitionIndex: index, timestamp: at }] }],
  });
  const { errorCode, offset } = topics[0]?.partitions[0] ?? { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, offset: -1 };
  if (errorCode !== ErrorCode.NONE) throw new Error(`offsets of ${topic}-${index}: ${errorName(errorCode)}`);
  return offset;
}

async function readFrom(
  broker: BrokerOrCluster,
  { topic, index, from }: Place & { readonly from: number },
): Promise<{ readonly records: StoredRecord[]; readonly next: number }> {
  const partition = { partition: index, fetchOffset: from, partitionMaxBytes: MAX_BYTES };
  const { responses } = await broker.request(
    Fetch,
    {
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: MAX_BYTES,
      isolationLevel: READ_COMMITTED,
      topics: [{ topic, partitions: [partition] }],
      forgottenTopicsData: [],
    },
    { version: LAST_VERSION_WITH_TOPIC_NAMES },
  );
  const fetched = responses[0]?.partitions[0];
  if (fetched?.errorCode !== ErrorCode.NONE)
    throw new Error(`records of ${topic}-${index}: ${errorName(fetched?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR)}`);
  return committedRecords(fetched, { topic, index, from });
}

/** Returns the records without control records and those of aborted transactions. */
async function committedRecords(
  { records: bytes, abortedTransactions }: FetchedPartition,
  { topic, index, from }: Place & { readonly from: number },
): Promise<{ readonly records: StoredRecord[]; readonly next: number }> {
  const toCome = [...(abortedTransactions ?? [])].sort((one, other) => one.firstOffset - other.firstOffset);
  const aborted = new Set<number>();
  const records: StoredRecord[] = [];
  let next = from;
  for (const batch of batchesOf(bytes ?? Buffer.alloc(0))) {
    next = batch.nextOffset;
    while (toCome[0] !== undefined && toCome[0].firstOffset <= batch.lastOffset)
      aborted.add(toCome.shift()?.producerId ?? -1);
    if (batch.isTransactional && !batch.isControl && aborted.has(batch.producerId)) continue;
    await prepareCompression(batch.compressionType);
    const ofBatch = recordsOf(batch, { maxBytes: MAX_BATCH_BYTES });
    if (batch.isControl) {
      if (controlRecordTypeOf(ofBatch[0]?.key ?? null) === 'ABORT') aborted.delete(batch.producerId);
      continue;
    }
    for (const record of ofBatch) if (record.offset >= from) records.push({ ...record, topic, partition: index });
  }
  return { records, next };
}
