/** Remembers where the records of a partition were acknowledged, and finds out whether the log still has them. */
import { ZERO_UUID, type Clock } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { batchesOf, type RecordBatch } from '../../wire/records/index.ts';
import { epochEnds, listOffsets, resultsFor } from '../admin/log-offsets.ts';
import type { Client } from '../client.ts';
import type { LogIdentity } from '../cluster-view.ts';
import { fetchRanges } from '../consumer/fetch-request.ts';
import { offsetsText, type Incident } from '../incident.ts';
import { isKafkaError, type KafkaError } from '../kafka-error.ts';
import type { Lane } from '../lane.ts';
import { partitionName, type TopicPartition } from '../partitions.ts';
import type { Appended } from './repeats.ts';

/** Identifies a batch. The checksum cannot, because a broker may compress a batch again or set its time. */
type Mark = Pick<RecordBatch, 'baseOffset' | 'nextOffset' | 'recordCount' | 'producerId' | 'maxTimestamp'>;

/** Batches that one leader has acknowledged without a pause. If the log has the first and the last one, it has all. */
export interface Span extends LogIdentity {
  readonly start: number;
  readonly end: number;
  /** On the monotonic clock. */
  readonly acknowledgedAt: number;
  readonly first: Mark;
  readonly last: Mark;
  /** The greatest timestamp that the last batch has in the log, and the latest one that an earlier record can have, ms. */
  readonly times: readonly [stored: number, acknowledged: number];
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

  /** A copy, for `confirm`. */
  get spans(): Span[] {
    return [...this.#spans];
  }

  /**
   * Returns an incident if the offsets have gone back.
   * @param log as it was known before the request, so the batch may be in a later epoch or topic
   */
  add(
    log: LogIdentity,
    sent: RecordBatch,
    { baseOffset, logAppendTimeMs }: Appended,
    clock: Clock,
  ): Incident | undefined {
    const now = clock.elapsed();
    const { recordCount, producerId, maxTimestamp } = sent;
    const last = { baseOffset, nextOffset: baseOffset + recordCount, recordCount, producerId, maxTimestamp };
    const previous = this.#spans.at(-1);
    const hasGoneBack = previous !== undefined && baseOffset < previous.end;
    if (hasGoneBack) this.#spans = this.#spans.filter(({ end }) => end <= baseOffset);
    const continues =
      previous !== undefined && !hasGoneBack && isSameLog(previous, log) && now < previous.acknowledgedAt + PAUSE_MS;
    if (continues) this.#spans.pop();
    this.#spans.push({
      ...log,
      start: continues ? previous.start : baseOffset,
      end: last.nextOffset,
      acknowledgedAt: now,
      first: continues ? previous.first : last,
      last,
      times:
        logAppendTimeMs >= 0 ? [logAppendTimeMs, logAppendTimeMs] : [maxTimestamp, Math.max(maxTimestamp, clock.now())],
    });
    return hasGoneBack ? this.#lost(`it ended at offset ${previous.end}, and continued at ${baseOffset}`) : undefined;
  }

  /** @param current undefined if the topic is missing */
  async confirm(
    client: Client,
    lane: Lane,
    spans: readonly Span[],
    current: LogIdentity | undefined,
  ): Promise<Incident | undefined> {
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
    const message = `${partitionName(this)}: acknowledged records at ${offsets} may be lost, because the leader or the topic may have changed, and they cannot be checked: ${worst.doubt}`;
    return { kind: 'lost', message };
  }

  async #judge(client: Client, lane: Lane, span: Span, current: LogIdentity | undefined): Promise<Verdict> {
    const isUnchanged = current !== undefined && isSameLog(span, current);
    // Without an id, a topic that was created again looks like the old one.
    const isSameTopic = span.topicId === current?.topicId && span.topicId !== ZERO_UUID;
    if (isSameTopic && (isUnchanged || (await this.#hasEpochUpTo(client, lane, span)))) return 'kept';
    // The records may have been written after a change of which the producer did not know.
    const verdict = await this.#find(client, lane, span.last);
    if (verdict === 'kept')
      return span.first !== span.last && (await this.#find(client, lane, span.first)) === 'lost' ? 'lost' : 'kept';
    if (verdict === 'lost') return verdict;
    const logEnd = await this.#logEnd(client, lane);
    if (logEnd === undefined) return verdict;
    if (logEnd < span.end) return 'lost';
    // On a broker without ids, offsets, epochs and times are all that a producer without the right to read can compare.
    const hasNoIds = span.topicId === ZERO_UUID && current?.topicId === ZERO_UUID;
    const isInPlace = hasNoIds && (isUnchanged || (await this.#hasEpochUpTo(client, lane, span)));
    return isInPlace && (await this.#hasTimeOf(client, lane, span)) ? 'kept' : verdict;
  }

  /** Needs only the right to write. The records of a topic that was created again are later ones, or copies of older ones. */
  async #hasTimeOf(client: Client, lane: Lane, { end, times: [stored, acknowledged] }: Span): Promise<boolean> {
    const [found] = await listOffsets(client, [this], stored, { lane });
    return found !== undefined && found.offset >= 0 && found.offset < end && found.timestamp <= acknowledged;
  }

  async #find(client: Client, lane: Lane, mark: Mark): Promise<Verdict> {
    const batch = await this.#batchAt(client, lane, mark.baseOffset);
    if (isKafkaError(batch) && batch.code !== ErrorCode.OFFSET_OUT_OF_RANGE)
      return batch.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ? 'lost' : { doubt: batch.message };
    if (batch === undefined || isKafkaError(batch)) return { doubt: 'the leader has no records at these offsets' };
    if (batch.magic < 2) return { doubt: 'the topic has an old message format' };
    if (batch.baseOffset >= mark.nextOffset) return { doubt: 'compaction has removed the records at these offsets' };
    return isMarked(batch, mark) ? 'kept' : 'lost';
  }

  /** Needs only the right to write (KIP-320). */
  async #hasEpochUpTo(client: Client, lane: Lane, { leaderEpoch, end }: Span): Promise<boolean> {
    const [result] = await epochEnds(client, [{ topic: this.topic, partition: this.partition, leaderEpoch }], { lane });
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

  async #logEnd(client: Client, lane: Lane): Promise<number | undefined> {
    const [end] = await listOffsets(client, [this], 'latest', { lane });
    return end?.error === undefined ? end?.offset : undefined;
  }

  #lost(detail: string): Incident {
    const message = `${partitionName(this)}: acknowledged records are lost, because the log was truncated or the topic was deleted: ${detail}`;
    return { kind: 'lost', message };
  }
}

const isSameLog = (one: LogIdentity, other: LogIdentity): boolean =>
  one.topicId === other.topicId && one.leaderEpoch === other.leaderEpoch;

/** Compaction keeps the offsets of a batch, but can remove the record with its greatest time. */
const isMarked = (batch: RecordBatch, mark: Mark): boolean =>
  batch.baseOffset === mark.baseOffset &&
  batch.nextOffset === mark.nextOffset &&
  batch.producerId === mark.producerId &&
  (mark.producerId >= 0 ||
    batch.timestampType === 'LogAppendTime' ||
    batch.recordCount < mark.recordCount ||
    batch.maxTimestamp === mark.maxTimestamp);
