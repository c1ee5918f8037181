import { Sequence, systemClock, systemRandom, within, type Slots } from '../../../base/index.ts';
import {
  allSucceeded,
  byPartition,
  commitOffsets,
  Consumer,
  isMissingTopic,
  listOffsets,
  partitionName,
  type ConsumedRecord,
  type ConsumerOptions,
  type KafkaError,
  type OffsetToCommit,
  type PartitionOffset,
  type TopicPartition,
} from '../../../client/index.ts';
import type { Call } from './call.ts';
import { TIMEOUT_MS, type Caller } from './caller.ts';
import { collect, type Collected, type Wanted } from './collect.ts';
import { CODE, ProxyError } from './errors.ts';
import { FETCH_BYTES } from './limits.ts';

/** Java's default. */
const HEARTBEAT_MS = 3_000;
/** A consumer repeats the report of an outage within this time, ms. */
const OUTAGE_MS = 6_000;
/** The wait for the brokers before an empty answer, ms. Elections usually end within it. */
const CHECK_MS = 3_000;

/** The time for which a further request waits until the answer before it is sent, ms. */
const SEND_MS = 5_000;

/** After a longer answer, the next fetch will probably be large too. */
const BACKLOG_LENGTH = 64 * 1024;

export interface InstanceSettings extends Wanted {
  readonly group: string;
  readonly name: string;
  readonly consumer: Omit<ConsumerOptions, 'topics' | 'random'>;
}

/** What an instance reads: topics as a member of its group, or partitions alone. */
export type Source =
  | { readonly topics: ConsumerOptions['topics']; readonly partitions?: undefined }
  | { readonly topics?: undefined; readonly partitions: readonly TopicPartition[] };

/** A consumer that HTTP requests drive. Its position is always behind the last record that an answer has contained. */
export class Instance {
  readonly caller: Caller;
  readonly settings: InstanceSettings;
  /** All methods that return a promise must run in it. */
  readonly requests = new Sequence();
  /** The offset after the highest returned record, by `partitionName`. A seek or a rebalance can move the position below it. */
  readonly #returned = new Map<string, number>();
  /** The last answer, until it is known whether its records count as returned. */
  #unsent: { readonly sent: Promise<boolean>; readonly settle: (isSent: boolean) => void } | undefined;
  readonly #largeFetches: Slots;
  #mayHaveBacklog = true;
  #source: Source | undefined;
  #consumer: Consumer | undefined;
  #outage: { readonly error: KafkaError; readonly atMs: number } | undefined;

  /** @param largeFetches shared by all instances, because the memory for a fetch can only be counted when it has arrived */
  constructor(caller: Caller, settings: InstanceSettings, largeFetches: Slots) {
    this.#largeFetches = largeFetches;
    this.caller = caller;
    this.settings = settings;
  }

  get source(): Source | undefined {
    return this.#source;
  }

  get assignment(): readonly TopicPartition[] {
    return this.#source?.partitions ?? this.#consumer?.positions ?? [];
  }

  /** The subscribed topics; with a pattern, those of which it has partitions. */
  get topics(): readonly string[] {
    const { topics = [] } = this.#source ?? {};
    return typeof topics === 'function' ? [...new Set(this.assignment.map(({ topic }) => topic))] : topics;
  }

  /** Undefined leaves the group. Partitions that stay assigned by the caller keep their positions, as in Java. */
  async readFrom(source: Source | undefined): Promise<void> {
    const isKept = byPartition(this.#source?.partitions === undefined ? [] : (source?.partitions ?? []));
    const kept = this.#consumer?.positions.filter(isKept) ?? [];
    this.#source = source;
    await this.#stop();
    if (source !== undefined) this.#current();
    if (kept.length > 0) await this.seek(kept);
  }

  async records(call: Call): Promise<Collected['answer']> {
    const consumer = this.#current();
    const polled: ConsumedRecord[] = [];
    let returned = 0;
    let hasFailed = false;
    const pollNow = (waitMs: number): Promise<ConsumedRecord[]> =>
      consumer.poll(waitMs).catch((error: unknown) => {
        hasFailed = true;
        throw error;
      });
    const poll = (waitMs: number): Promise<ConsumedRecord[]> => {
      if (!this.#mayHaveBacklog || this.assignment.length === 0) return pollNow(waitMs);
      this.#mayHaveBacklog = false;
      return this.#largeFetches.run(() => pollNow(waitMs));
    };
    consumer.hold();
    try {
      const { answer, count } = await collect(call, this.settings, poll, polled);
      if (count === 0) await this.#checkBrokers();
      else this.#outage = undefined;
      returned = call.request.isAbandoned() ? 0 : count;
      if (typeof answer !== 'string') this.#warn(answer);
      else if (answer.length > BACKLOG_LENGTH) this.#mayHaveBacklog = true;
      return answer;
    } finally {
      if (returned < polled.length) this.#mayHaveBacklog = true;
      if (returned > 0) this.#releaseAfter(call.request.sent, consumer, polled, returned);
      else consumer.release(polled);
      if (hasFailed && returned === 0) await this.#stop();
    }
  }

  /** Call it before each request. The records of an answer that is not completely sent by then are returned again. */
  async settle(): Promise<void> {
    const unsent = this.#unsent;
    unsent?.settle(await within(systemClock, SEND_MS, unsent.sent, false));
  }

  /** No commit covers the first `count` polled records before their answer is sent. */
  #releaseAfter(sent: Promise<boolean>, consumer: Consumer, polled: readonly ConsumedRecord[], count: number): void {
    const settle = (isSent: boolean): void => {
      if (this.#unsent?.sent !== sent) return;
      this.#unsent = undefined;
      const returned = isSent ? count : 0;
      for (const each of polled.slice(0, returned)) {
        const name = partitionName(each);
        this.#returned.set(name, Math.max(this.#returned.get(name) ?? 0, each.offset + 1));
      }
      consumer.release(polled.slice(returned));
    };
    this.#unsent = { sent, settle };
    void sent.then(settle);
  }

  /** Rejects if the instance does not have one of the partitions. */
  async checkAssigned(partitions: readonly TopicPartition[]): Promise<void> {
    const isAssigned = byPartition((await this.#assigned()).positions);
    const other = partitions.find((each) => isAssigned(each) === undefined);
    if (other !== undefined)
      throw new ProxyError(CODE.wrongState, `${partitionName(other)} is not assigned to the instance`);
  }

  async seek(offsets: readonly PartitionOffset[]): Promise<void> {
    await this.checkAssigned(offsets);
    this.#current().seek(offsets);
  }

  /** By default the positions. An instance that reads nothing sets any offsets, as an admin client does. */
  async commit(offsets: readonly OffsetToCommit[] | undefined): Promise<void> {
    if (this.#source === undefined) {
      allSucceeded(await commitOffsets(this.caller.client, this.settings.group, offsets ?? []));
      return;
    }
    const consumer = await this.#assigned();
    const positionOf = byPartition(consumer.positions);
    for (const each of offsets ?? []) {
      const name = partitionName(each);
      if (each.offset <= Math.max(positionOf(each)?.offset ?? 0, this.#returned.get(name) ?? 0)) continue;
      throw new ProxyError(
        CODE.wrongState,
        `the instance has not returned offset ${each.offset - 1} of ${name}: send the offset of the last processed record, or skip records with POST /positions`,
      );
    }
    await consumer.commit(offsets);
  }

  async dropFetched(): Promise<void> {
    this.#consumer?.dropFetched();
  }

  /** Rejects if records may be missing because of an outage. A consumer reports one only after seconds of retries. */
  async #checkBrokers(): Promise<void> {
    const [{ client }, partitions, outage] = [this.caller, this.assignment, this.#outage];
    if (outage !== undefined && systemClock.elapsed() - outage.atMs < OUTAGE_MS) throw outage.error;
    if (partitions.length === 0) await client.metadata([], { timeoutMs: CHECK_MS });
    else
      for (const { error } of await listOffsets(client, partitions, 'earliest', { timeoutMs: CHECK_MS }))
        if (error !== undefined && !isMissingTopic(error.code)) throw error;
  }

  async #assigned(): Promise<Consumer> {
    const consumer = this.#current();
    const isAssigned = consumer.assigned().then(() => true);
    const isInTime = await within(systemClock, TIMEOUT_MS, isAssigned, false).catch(async (error: unknown) => {
      await this.#stop();
      throw error;
    });
    if (isInTime) return consumer;
    throw this.#outage?.error ?? new ProxyError(CODE.retriable, `group ${this.settings.group} is still rebalancing`);
  }

  /** After an error, such as a missing right, the next request starts a new consumer at the committed offsets. */
  #current(): Consumer {
    if (this.#consumer !== undefined) return this.#consumer;
    if (this.#source === undefined)
      throw new ProxyError(CODE.wrongState, 'the instance has neither a subscription nor an assignment');
    const { group, consumer: options } = this.settings;
    const byTopic = Map.groupBy(this.#source.partitions ?? [], ({ topic }) => topic);
    return (this.#consumer = new Consumer(this.caller.client, {
      ...options,
      group: {
        ...options.group,
        groupId: group,
        instanceId: undefined,
        heartbeatMs: options.group?.heartbeatMs ?? HEARTBEAT_MS,
      },
      topics: this.#source.topics ?? [...byTopic.keys()],
      partitions: this.#source.partitions && ((topic) => byTopic.get(topic)?.map(({ partition }) => partition) ?? []),
      minBytes: 1,
      maxBytes: FETCH_BYTES,
      random: systemRandom,
      onUnavailable: (error) => (this.#outage = { error, atMs: systemClock.elapsed() }),
      onIncident: (incident) => this.#warn(incident),
    }));
  }

  /** If the last commit fails, the group reads records again. */
  async #stop(): Promise<void> {
    const consumer = this.#consumer;
    this.#consumer = this.#outage = undefined;
    await consumer?.close().catch((error: Error) => this.#warn(error));
  }

  #warn({ message }: { readonly message: string }): void {
    const { group, name } = this.settings;
    this.caller.logger.warn(`the HTTP proxy: ${message}`, { group, instance: name });
  }
}
