import { sleep, within, type Clock, type Logger } from '../../../base/index.ts';
import { NO_LEADER } from '../../../metadata/index.ts';
import { REMOTE_METADATA_TOPIC as TOPIC, type PartitionLeader, type Replicas } from '../../../replication/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import {
  batchesOf,
  buildBatch,
  MAX_DECOMPRESSED_BYTES,
  prepareCompression,
  recordsOf,
  type RecordBatch,
} from '../../../wire/records/index.ts';
import { isLocalFailure } from '../failures.ts';
import { FETCH_BYTES, MetadataLeaders, REQUEST_TIMEOUT_MS, type MetadataLeadersOptions } from './metadata-leaders.ts';
import { metadataPartitionOf } from './metadata-topic.ts';
import { decodeEvent, encodeEvent, type SegmentEvent } from './records.ts';
import { keyOf, SegmentCatalog, type CatalogPartition, type PartitionId } from './segment-catalog.ts';

/** Shorter failures are normal during elections and while the brokers start. */
const LOG_AFTER_MS = 5_000;
export interface MetadataLogOptions extends MetadataLeadersOptions {
  readonly replicas: Pick<Replicas, 'leader' | 'onLeadership'>;
  /** The clock for timestamps. */
  readonly clock: Clock;
  readonly networkClock: Clock;
  readonly logger: Logger;
  /** Called when the catalog has changed for these partitions, or has become complete for them. */
  readonly onChanged: (partitions: Iterable<Omit<CatalogPartition, 'entries' | 'readable'>>) => void;
}

/** How far a partition of `__remote_log_metadata` is applied. It is replaced when the partition must be read again. */
interface Position {
  readonly index: number;
  offset: number;
  /** Whether the catalog has all events that were committed when this broker began to read. */
  isLoaded: boolean;
  readonly waiters: Set<() => void>;
}

const RETRY_MS = 250;
const HOLDERS_PARTITION = 0;

/**
 * Writes events to `__remote_log_metadata`, and applies the committed events of all its partitions to the catalog (Kafka's
 * TopicBasedRemoteLogMetadataManager). The catalog changes only by events that were read back, so all brokers agree on it.
 */
export class MetadataLog {
  readonly catalog = new SegmentCatalog();
  /** The processes of this cluster that have claimed the store, by incarnation id, the latest last. */
  readonly #holders: string[] = [];
  readonly #options: MetadataLogOptions;
  readonly #leaders: MetadataLeaders;
  #topicId: string | undefined;
  #positions: Position[] = [];
  /** The other brokers from which this one fetches. */
  readonly #fetching = new Set<number>();
  /** The leaders on this broker that are being read. */
  readonly #reading = new Set<PartitionLeader>();
  /** The partitions whose last use has failed. */
  /** By partition: the time of its first failure on the monotonic clock, or Infinity once that is logged. */
  readonly #failingSince = new Map<number, number>();
  #isClosed = false;

  constructor(options: MetadataLogOptions) {
    this.#options = options;
    this.#leaders = new MetadataLeaders(options);
    options.replicas.onLeadership({
      elected: (topic) => void (topic === TOPIC && options.networkClock.endOfTurn(() => this.follow())),
      resigned: () => undefined,
    });
  }

  /** Whether the topic exists. */
  get exists(): boolean {
    return this.#positions.length > 0;
  }

  /** Whether all partitions are loaded. */
  get isComplete(): boolean {
    return this.exists && this.#positions.every(({ isLoaded }) => isLoaded);
  }

  /** The metadata partition for new segments of a partition. */
  partitionOf(partition: PartitionId): number {
    return metadataPartitionOf(partition, this.#positions.length);
  }

  isLoaded(partition: PartitionId): boolean {
    return this.#positions[this.partitionOf(partition)]?.isLoaded === true;
  }

  /** Must be called after each change of the cluster's metadata. */
  follow(): void {
    if (this.#isClosed) return;
    const { image, nodeId, replicas } = this.#options;
    const topic = image().topics.byName(TOPIC);
    if (topic?.id !== this.#topicId) {
      this.#topicId = topic?.id;
      for (const { index } of this.#positions.splice(0)) this.#forget(index);
    }
    for (const { index, leader: leaderId } of topic?.partitions ?? []) {
      if (this.#positions[index] === undefined) this.#startAt(index, 0);
      const leader = replicas.leader(TOPIC, index);
      if (typeof leader !== 'number') void this.#readLocal(leader);
      else if (leaderId !== nodeId && leaderId !== NO_LEADER) void this.#fetchFrom(leaderId);
    }
  }

  /** Resolves to whether the catalog has all events of the partition that were committed before the call. */
  async catchUp(partition: PartitionId): Promise<boolean> {
    const position = this.#positions[this.partitionOf(partition)];
    return position !== undefined && this.#report(position, await this.#catchUp(position));
  }

  /** Like `catchUp`, for all partitions. */
  async catchUpAll(): Promise<boolean> {
    return this.exists && (await Promise.all(this.#positions.map((each) => this.#catchUp(each)))).every(Boolean);
  }

  /** Undefined until their partition is loaded. */
  get holders(): readonly string[] | undefined {
    return this.#positions[HOLDERS_PARTITION]?.isLoaded === true ? this.#holders : undefined;
  }

  /** Like `catchUp`, for `holders`. */
  async catchUpHolders(): Promise<boolean> {
    const position = this.#positions[HOLDERS_PARTITION];
    return position !== undefined && (await this.#catchUp(position));
  }

  /** The record is the deletion of a segment that never existed, which Apache Kafka's brokers ignore. Resolves as `append` does. */
  addHolder(incarnationId: string): Promise<boolean> {
    const { nodeId: brokerId, clock } = this.#options;
    const segment = { topic: TOPIC, topicId: this.#topicId ?? '', partition: HOLDERS_PARTITION, id: incarnationId };
    return this.append(HOLDERS_PARTITION, [
      {
        kind: 'update',
        segment,
        state: 'delete finished',
        brokerId,
        eventTimestampMs: clock.now(),
        customMetadata: null,
      },
    ]);
  }

  /** Resolves to whether the events are committed and applied. If not, they may still be stored. */
  async append(metadataPartition: number, events: readonly SegmentEvent[]): Promise<boolean> {
    const { clock, networkClock } = this.#options;
    const position = this.#positions[metadataPartition];
    if (position === undefined || this.#isClosed) return false;
    const records = events.map((event) => ({ timestampMs: clock.now(), key: null, value: encodeEvent(event) }));
    const appending = this.#leaders.append(metadataPartition, buildBatch({ baseOffset: 0, records }));
    const baseOffset = await within(networkClock, REQUEST_TIMEOUT_MS, appending, undefined);
    return this.#report(
      position,
      baseOffset !== undefined && (await this.#reaches(position, baseOffset + events.length)),
    );
  }

  close(): void {
    this.#isClosed = true;
    this.#leaders.close();
    for (const { waiters } of this.#positions) for (const waiter of waiters) waiter();
  }

  /** Logs one line when a partition stays unavailable. Returns `hasWorked`. */
  #report(position: Position, hasWorked: boolean): boolean {
    const { index: partition } = position;
    const { networkClock, logger } = this.#options;
    if (hasWorked) this.#failingSince.delete(partition);
    else if (this.#isCurrent(position)) {
      const since = this.#failingSince.get(partition) ?? networkClock.elapsed();
      const isLasting = networkClock.elapsed() - since >= LOG_AFTER_MS;
      this.#failingSince.set(partition, isLasting ? Infinity : since);
      if (isLasting)
        logger.warn(`copies and deletions in remote storage wait for a partition of ${TOPIC}`, { partition });
    }
    return hasWorked;
  }

  #isCurrent(position: Position): boolean {
    return !this.#isClosed && this.#positions[position.index] === position;
  }

  #startAt(index: number, offset: number): void {
    const position = { index, offset, isLoaded: false, waiters: new Set<() => void>() };
    this.#positions[index] = position;
    void this.#load(position);
  }

  #forget(index: number): void {
    const before = this.catalog.partitions();
    this.catalog.forget(index);
    if (index === HOLDERS_PARTITION) this.#holders.length = 0;
    this.#options.onChanged(before);
  }

  async #load(position: Position): Promise<void> {
    while (this.#isCurrent(position) && !(await this.#catchUp(position)))
      await sleep(this.#options.networkClock, RETRY_MS);
  }

  async #catchUp(position: Position): Promise<boolean> {
    const end = this.#isClosed ? undefined : await this.#leaders.offset(position.index, 'end');
    if (end === undefined || !(await this.#reaches(position, end))) return false;
    if (!position.isLoaded) {
      position.isLoaded = true;
      this.#options.onChanged(this.catalog.partitions().filter((each) => this.partitionOf(each) === position.index));
    }
    return true;
  }

  async #reaches(position: Position, offset: number): Promise<boolean> {
    let waiter = (): void => undefined;
    const reached = new Promise<void>((done) => {
      waiter = () => void ((position.offset >= offset || !this.#isCurrent(position)) && done());
    });
    position.waiters.add(waiter);
    waiter();
    await within(this.#options.networkClock, REQUEST_TIMEOUT_MS, reached, undefined);
    position.waiters.delete(waiter);
    return this.#isCurrent(position) && position.offset >= offset;
  }

  async #readLocal(leader: PartitionLeader): Promise<void> {
    if (this.#reading.has(leader)) return;
    this.#reading.add(leader);
    let wake = (): void => undefined;
    const stop = leader.onAdvance(() => wake());
    while (!this.#isClosed && leader.checkEpoch(-1) === ErrorCode.NONE && leader.log.topicId === this.#topicId) {
      const position = this.#positions[leader.log.partition] as Position;
      const isAtEnd = position.offset >= leader.highWatermark && position.offset <= leader.log.logEndOffset;
      if (isAtEnd) await new Promise<void>((done) => (wake = done));
      else if (!(await this.#readOnce(leader, position))) await sleep(this.#options.networkClock, RETRY_MS);
    }
    stop();
    this.#reading.delete(leader);
  }

  async #readOnce(leader: PartitionLeader, position: Position): Promise<boolean> {
    await leader.log.prepareRead(position.offset, FETCH_BYTES);
    if (this.#isClosed || leader.checkEpoch(-1) !== ErrorCode.NONE) return true;
    const from = position.offset;
    const plan = leader.plan({ from, maxBytes: FETCH_BYTES, isolation: 'read uncommitted', minOneBatch: true });
    if (plan.kind === 'refused') return this.#failed(position, plan.errorCode);
    try {
      await this.#apply(position, await leader.log.readLater(plan));
      // `ottla log repair` leaves gaps.
      if (plan.sizeInBytes === 0) this.#advance(position, plan.endOffset);
    } catch (error) {
      if (!isLocalFailure(error)) throw error;
    }
    return position.offset > from;
  }

  async #fetchFrom(leaderId: number): Promise<void> {
    if (this.#fetching.has(leaderId)) return;
    this.#fetching.add(leaderId);
    const { image, networkClock } = this.#options;
    while (!this.#isClosed && this.#topicId !== undefined) {
      const led = this.#positions.filter(({ index }) => image().topics.partition(TOPIC, index)?.leader === leaderId);
      if (led.length === 0) break;
      const offsets = new Map(led.map(({ index, offset }) => [index, offset]));
      const answers = await this.#leaders.fetch(leaderId, this.#topicId, offsets);
      let hasFailed = answers === undefined;
      for (const { partition, errorCode, records } of answers ?? []) {
        const position = led.find(({ index }) => index === partition);
        if (position === undefined) continue;
        if (errorCode === ErrorCode.NONE) await this.#apply(position, records);
        else if (!(await this.#failed(position, errorCode))) hasFailed = true;
      }
      if (hasFailed) await sleep(networkClock, RETRY_MS);
    }
    this.#fetching.delete(leaderId);
  }

  /** Reads a partition again from its start if it does not have the offset. Resolves to whether reading can go on at once. */
  async #failed(position: Position, errorCode: number): Promise<boolean> {
    if (errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE) return false;
    const { index, offset } = position;
    const [start, end] = await Promise.all([this.#leaders.offset(index, 'start'), this.#leaders.offset(index, 'end')]);
    // The error may have come from a former leader.
    if (start === undefined || end === undefined || !this.#isCurrent(position) || (offset >= start && offset <= end))
      return false;
    if (offset > 0)
      this.#options.logger.warn(`reading ${TOPIC} again, because it has lost records`, { partition: index, offset });
    this.#startAt(index, start);
    this.#forget(index);
    for (const waiter of position.waiters) waiter();
    return true;
  }

  async #apply(position: Position, records: Buffer): Promise<void> {
    const changed = new Map<string, SegmentEvent['segment']>();
    for (const batch of batchesOf(records)) {
      if (batch.isCompressed) await prepareCompression(batch.compressionType);
      if (!this.#isCurrent(position)) break;
      if (batch.lastOffset < position.offset) continue;
      for (const event of this.#eventsOf(batch, position.index)) {
        if (event.segment.topic === TOPIC) this.#holders.push(event.segment.id);
        else this.catalog.apply(event, position.index);
        changed.set(keyOf(event.segment), event.segment);
      }
      this.#advance(position, batch.nextOffset);
    }
    this.#options.onChanged(changed.values());
  }

  /** Clients can write to the topic, as in Apache Kafka, so it may hold anything. */
  #eventsOf(batch: RecordBatch, partition: number): SegmentEvent[] {
    if (batch.isControl) return [];
    return [...recordsOf(batch, { maxBytes: MAX_DECOMPRESSED_BYTES })].flatMap(({ value, offset }) => {
      const event = value === null ? undefined : decodeEvent(value);
      if (event === undefined)
        this.#options.logger.warn(`ignoring an unknown record in ${TOPIC}`, { partition, offset });
      return event ?? [];
    });
  }

  #advance(position: Position, offset: number): void {
    position.offset = Math.max(position.offset, offset);
    for (const waiter of position.waiters) waiter();
  }
}
