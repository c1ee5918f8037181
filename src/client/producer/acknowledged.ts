/** Remembers where the records of a partition were acknowledged, and finds out whether the log still has them. */
import { ErrorCode } from '../../wire/index.ts';
import { Metadata, OffsetForLeaderEpoch } from '../../wire/messages/index.ts';
import { batchesOf, RecordBatch } from '../../wire/records/index.ts';
import { listOffsets, resultsFor } from '../admin/log-offsets.ts';
import type { Client } from '../client.ts';
import type { LogIdentity } from '../cluster-view.ts';
import { fetchRanges } from '../consumer/fetch-request.ts';
import { offsetsText, type Incident } from '../incident.ts';
import { isKafkaError, type KafkaError } from '../kafka-error.ts';
import type { Lane } from '../lane.ts';
import { byPartition, partitionName, type TopicPartition } from '../partitions.ts';

/** Batches that one leader has acknowledged without a pause. If the log has the last one, it has all. */
interface Span extends LogIdentity {
  readonly start: number;
  readonly end: number;
  /** On the monotonic clock. */
  readonly acknowledgedAt: number;
  readonly last: Pick<RecordBatch, 'baseOffset' | 'producerId' | 'maxTimestamp'>;
}

/** In a longer pause, the leader can change twice without an error that tells the producer, ms. */
const PAUSE_MS = 1_000;
/** A new leader needs a moment to show its records, ms. */
const FETCH_WAIT_MS = 1_000;

type Verdict = 'kept' | 'lost' | { readonly doubt: string };

export class Acknowledged implements TopicPartition {
  readonly topic: string;
  readonly partition: number;
  /** By ascending offsets. */
  #spans: Span[] = [];

  constructor(topic: string, partition: number) {
    this.topic = topic;
    this.partition = partition;
  }

  get isEmpty(): boolean {
    return this.#spans.length === 0;
  }

  /**
   * Returns an incident if the offsets have gone back.
   * @param log as it was known before the request, so the batch may be in a later epoch or topic
   */
  add(log: LogIdentity, sent: Buffer, baseOffset: number, now: number): Incident | undefined {
    const { recordCount, producerId, maxTimestamp } = new RecordBatch(sent, 0);
    const previous = this.#spans.at(-1);
    const hasGoneBack = previous !== undefined && baseOffset < previous.end;
    if (hasGoneBack) this.#spans = this.#spans.filter(({ end }) => end <= baseOffset);
    const continues =
      previous !== undefined && !hasGoneBack && isSameLog(previous, log) && now < previous.acknowledgedAt + PAUSE_MS;
    if (continues) this.#spans.pop();
    this.#spans.push({
      ...log,
      start: continues ? previous.start : baseOffset,
      end: baseOffset + recordCount,
      acknowledgedAt: now,
      last: { baseOffset, producerId, maxTimestamp },
    });
    return hasGoneBack ? this.#lost(`it ended at offset ${previous.end}, and continued at ${baseOffset}`) : undefined;
  }

  /** @param current undefined if the topic is missing */
  async confirm(client: Client, lane: Lane, current: LogIdentity | undefined): Promise<Incident | undefined> {
    const spans = [...this.#spans];
    const missing: Span[] = [];
    let worst: Verdict = 'kept';
    for (const span of spans) {
      const verdict = await this.#judge(client, lane, span, current);
      if (verdict === 'kept') continue;
      missing.push(span);
      if (worst !== 'lost') worst = verdict;
      // Each further question could take the whole timeout.
      if (verdict !== 'lost') break;
    }
    // A log that has the last batch also has the earlier ones. A loss is reported once.
    const settled = new Set(worst === 'kept' ? spans.slice(0, -1) : spans);
    this.#spans = this.#spans.filter((span) => !settled.has(span));
    if (worst === 'kept') return undefined;
    const end = (worst === 'lost' ? missing : spans).at(-1)?.end ?? 0;
    const offsets = offsetsText(missing[0]?.start ?? 0, end);
    if (worst === 'lost') return this.#lost(`some or all of those at ${offsets} are missing`);
    const message = `${partitionName(this)}: acknowledged records at ${offsets} may be lost, because the leader or the topic has changed, and they cannot be checked: ${worst.doubt}`;
    return { kind: 'lost', message };
  }

  async #judge(client: Client, lane: Lane, span: Span, current: LogIdentity | undefined): Promise<Verdict> {
    if (current !== undefined && isSameLog(span, current)) return 'kept';
    const isSameTopic = span.topicId === current?.topicId;
    if (isSameTopic && (await this.#hasEpochUpTo(client, lane, span))) return 'kept';
    // The records may have been written after a change of which the producer did not know.
    const batch = await this.#batchAt(client, lane, span.last.baseOffset);
    if (isKafkaError(batch) && batch.code !== ErrorCode.OFFSET_OUT_OF_RANGE)
      return batch.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ? 'lost' : { doubt: batch.message };
    if (batch === undefined || isKafkaError(batch))
      return (await this.#endsBefore(client, span.end))
        ? 'lost'
        : { doubt: 'the leader has no records at these offsets' };
    if (batch.baseOffset >= span.end) return { doubt: 'compaction has removed the records at these offsets' };
    return isLastBatch(batch, span) ? 'kept' : 'lost';
  }

  /** Needs only the right to write (KIP-320). */
  async #hasEpochUpTo(client: Client, lane: Lane, { leaderEpoch, end }: Span): Promise<boolean> {
    const topics = [{ topic: this.topic, partitions: [{ partition: this.partition, leaderEpoch }] }];
    const [result] = await client.toLeaders([this], async (send, own) => {
      const response = await send(OffsetForLeaderEpoch, { replicaId: -1, topics }, { lane });
      return resultsFor(
        own,
        response.topics.flatMap(({ topic, partitions }) => partitions.map((part) => ({ ...part, topic }))),
      );
    });
    return !isKafkaError(result) && result?.leaderEpoch === leaderEpoch && result.endOffset >= end;
  }

  async #batchAt(client: Client, lane: Lane, offset: number): Promise<RecordBatch | KafkaError | undefined> {
    const range = { topic: this.topic, partition: this.partition, offset, end: Infinity };
    const [result] = await client.toLeaders([range], async (send, own) =>
      resultsFor(own, (await fetchRanges(send, own, { maxWaitMs: FETCH_WAIT_MS, partitionMaxBytes: 1 }, lane)).parts),
    );
    if (isKafkaError(result)) return result;
    const [batch] = batchesOf(result?.records ?? Buffer.alloc(0));
    return batch;
  }

  async #endsBefore(client: Client, offset: number): Promise<boolean> {
    const [end] = await listOffsets(client, [this], 'latest');
    return end?.error === undefined && (end?.offset ?? Infinity) < offset;
  }

  #lost(detail: string): Incident {
    const message = `${partitionName(this)}: acknowledged records are lost, because the log was truncated or the topic was deleted: ${detail}`;
    return { kind: 'lost', message };
  }
}

const isSameLog = (one: LogIdentity, other: LogIdentity): boolean =>
  one.topicId === other.topicId && one.leaderEpoch === other.leaderEpoch;

/** The checksum cannot tell, because a broker may compress a batch again or set its time. */
const isLastBatch = (batch: RecordBatch, { last, end }: Span): boolean =>
  batch.baseOffset === last.baseOffset &&
  batch.nextOffset === end &&
  batch.producerId === last.producerId &&
  (last.producerId >= 0 || batch.timestampType === 'LogAppendTime' || batch.maxTimestamp === last.maxTimestamp);

/** Costs one request if no leader has changed. Rejects with KafkaError if the cluster does not answer it. */
export async function confirmAll(client: Client, all: readonly Acknowledged[]): Promise<Incident[]> {
  const written = all.filter(({ isEmpty }) => !isEmpty);
  if (written.length === 0) return [];
  // A quota can hold back the connections of the producer for minutes.
  const lane = client.lane();
  try {
    const names = [...new Set(written.map(({ topic }) => topic))].map((name) => ({ name }));
    const body = { topics: names, allowAutoTopicCreation: false };
    const { topics } = await client.toAny(Metadata, body, { lane, isQuick: true });
    const currentOf = byPartition(
      topics.flatMap(({ name, topicId, partitions }) =>
        partitions.map(({ partitionIndex, leaderEpoch }) => ({
          topic: name ?? '',
          partition: partitionIndex,
          topicId,
          leaderEpoch,
        })),
      ),
    );
    const incidents = await Promise.all(written.map((each) => each.confirm(client, lane, currentOf(each))));
    return incidents.filter((incident) => incident !== undefined);
  } finally {
    lane.close();
  }
}
