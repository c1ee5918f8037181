/** The checks read records from the logs when findings are asked for, so that producing costs nearly nothing. */
import { messageOf } from '../../base/index.ts';
import { ConfigResourceType, type Topic } from '../../metadata/index.ts';
import type { NamedTopic } from '../../server/index.ts';
import type { PartitionLog } from '../../storage/index.ts';
import { MAX_DECOMPRESSED_BYTES, openRecords, type RecordBatch, type RecordCursor } from '../../wire/records/index.ts';
import type { FindingKind } from '../api/index.ts';
import { isApplicationTopic } from './application-topics.ts';
import type { ObservedBrokers } from './observed-brokers.ts';

/** A partition of a topic that is not created again meanwhile. */
export interface Place {
  readonly topic: Pick<Topic, 'name' | 'id'>;
  readonly partition: number;
}

export const placeName = ({ topic, partition }: Place): string => `${topic.name}-${partition}`;
export const placeKey = ({ topic, partition }: Place): string => `${topic.id} ${partition}`;

export const cursorOf = (batch: RecordBatch): RecordCursor =>
  openRecords(batch, { maxBytes: MAX_DECOMPRESSED_BYTES, offsets: 'any offsets' });

/** Takes the note that findings of a kind may be missing. */
interface Blindness {
  blind(kind: FindingKind, reason: string): void;
}

export class StoredRecords {
  readonly #brokers: ObservedBrokers;

  constructor(brokers: ObservedBrokers) {
    this.#brokers = brokers;
  }

  /** Undefined for a topic that does not exist or belongs to the broker. */
  topicOf(named: NamedTopic): Topic | undefined {
    const found = this.anyTopicOf(named);
    return found !== undefined && isApplicationTopic({ topic: found.name }) ? found : undefined;
  }

  anyTopicOf({ name, topic, topicId = '' }: NamedTopic): Topic | undefined {
    const topics = this.#brokers.image()?.topics;
    const given = name || topic;
    return given ? topics?.byName(given) : topics?.byId(topicId);
  }

  /** False during a start, whose last steps come after the listeners are open. */
  get hasMetadata(): boolean {
    return this.#brokers.image() !== undefined;
  }

  topics(): Topic[] {
    return [...(this.#brokers.image()?.topics ?? [])].filter(({ name }) => isApplicationTopic({ topic: name }));
  }

  compactedTopics(): Topic[] {
    const configs = this.#brokers.image()?.configs;
    return this.topics().filter(({ name }) =>
      configs?.of(ConfigResourceType.topic, name).get('cleanup.policy')?.includes('compact'),
    );
  }

  isDeleted({ topic }: Place): boolean {
    const topics = this.#brokers.image()?.topics;
    return topics !== undefined && topics.byId(topic.id) === undefined;
  }

  /** The log of the leader; undefined if there is none. */
  logOf({ topic, partition }: Place): PartitionLog | undefined {
    const leader = this.#brokers.image()?.topics.partition(topic.name, partition)?.leader;
    const log = leader === undefined ? undefined : this.#brokers.logOf(leader, { topic: topic.name, partition });
    return log?.topicId === topic.id && !log.isOffline ? log : undefined;
  }

  /** Like `logOf`, but undefined while a fault waits for a disk operation. */
  readableLogOf(place: Place): PartitionLog | undefined {
    return this.#brokers.hasDiskFault() ? undefined : this.logOf(place);
  }

  /** Returns undefined, and reports the check as blind, if the log cannot be read. */
  read<T>(place: Place, blind: readonly [Blindness, FindingKind], read: (log: PartitionLog) => T): T | undefined {
    const [report, kind] = blind;
    const log = this.readableLogOf(place);
    try {
      if (log !== undefined) return read(log);
      report.blind(kind, `${place.topic.name} ${this.isDeleted(place) ? 'was deleted' : 'could not be read'}`);
    } catch (error) {
      report.blind(kind, `${place.topic.name} could not be read: ${messageOf(error)}`);
    }
    return undefined;
  }
}

/** The batches with records that a log still has between two offsets, without markers. */
export function* dataBatches(log: PartitionLog, from: number, to: number): Generator<RecordBatch, void, undefined> {
  const start = Math.max(from, log.logStartOffset, log.localStartOffset);
  for (const batch of log.batches(start, Math.min(to, log.logEndOffset))) {
    if (batch.baseOffset >= to) return;
    if (!batch.isControl && batch.recordCount > 0) yield batch;
  }
}

/** The checks do not read remote storage. */
export function checkLocal(log: PartitionLog, from: number, to: number): void {
  if (Math.max(from, log.logStartOffset) < Math.min(to, log.localStartOffset))
    throw new Error('the records are only in remote storage');
}

export const isAborted = (log: PartitionLog, batch: RecordBatch): boolean =>
  batch.isTransactional &&
  log
    .abortedTransactions(batch.baseOffset, batch.baseOffset + 1)
    .some(({ producerId }) => producerId === batch.producerId);

/** The first offset between the two that a consumer with `read_committed` would get a record for. */
export function firstRecordIn(log: PartitionLog, from: number, to: number): number | undefined {
  for (const batch of dataBatches(log, from, Math.min(to, log.lastStableOffset))) {
    if (isAborted(log, batch)) continue;
    for (const cursor = cursorOf(batch); cursor.next();)
      if (cursor.offset >= Math.max(from, log.logStartOffset) && cursor.offset < to) return cursor.offset;
  }
  checkLocal(log, from, to);
  return undefined;
}
