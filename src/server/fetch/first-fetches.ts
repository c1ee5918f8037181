import type { Clock } from '../../base/index.ts';
import type { Replicas } from '../../replication/index.ts';
import { readerHash, signHash, type ReaderSign } from '../../wire/records/index.ts';
import type { ConnectionContext } from '../connections/connection-context.ts';
import type { FetchTarget } from './fetch-session.ts';

interface FirstFetch {
  readonly reader: number;
  readonly fetchOffset: number;
}

/** How one connection reads one partition. */
interface Reading {
  readonly first: FirstFetch;
  readonly hashOf: (sign: ReaderSign) => number;
  lastMs: number;
  last: number;
  highest: number;
  /** The offset that it has fetched again, and how often since it last got further. */
  repeated: number;
  repeats: number;
}

/** Clients repeat a fetch a few times after an error, a pause or a rebalance. */
const MIN_REPEATS = 5;
/** Twice the longest default wait of a fetch, which kafkajs and franz-go have, ms. */
const SILENT_MS = 10_000;
/** A connection that ends after so many repeats has given up its retries, and counts as `MIN_ENDINGS` connections. */
const MIN_LAST_REPEATS = 3;
const MIN_ENDINGS = 2;
/** For each partition. */
const KEPT_ENDINGS = 32;

/**
 * The offset at which each open connection began to read a partition. Before the first commit, only this offset distinguishes a consumer that
 * waits at the end from one that hangs. Later fetches do not, because clients fetch ahead of the application; they only reveal a consumer that
 * retries a record.
 */
export class FirstFetches {
  readonly #replicas: Pick<Replicas, 'hosts' | 'leader'>;
  readonly #byTopic = new Map<string, Map<number, Map<ConnectionContext, Reading>>>();
  /** For each log, the offsets at which closed connections have read, the latest first. */
  readonly #endings = new WeakMap<object, readonly (FirstFetch & { readonly count: number })[]>();
  readonly #clock: Pick<Clock, 'elapsed' | 'now'>;

  constructor(replicas: Pick<Replicas, 'hosts' | 'leader'>, clock: Pick<Clock, 'elapsed' | 'now'>) {
    this.#replicas = replicas;
    this.#clock = clock;
  }

  /** A consumer has a further entry for each `ReaderSign` that is true of it. */
  of(topic: string, partition: number): FirstFetch[] {
    const led = this.#replicas.leader(topic, partition);
    const endings = typeof led === 'number' ? [] : (this.#endings.get(led.log) ?? []);
    const open = [...(this.#byTopic.get(topic)?.get(partition)?.values() ?? [])];
    return [
      ...open.flatMap(({ first, hashOf, repeated, repeats, last, lastMs }) => [
        first,
        ...(repeats < MIN_REPEATS ? [] : [{ reader: hashOf('again'), fetchOffset: repeated }]),
        ...(this.#clock.elapsed() - lastMs < SILENT_MS ? [] : [{ reader: hashOf('silent'), fetchOffset: last }]),
      ]),
      ...endings.filter(({ count }) => count >= MIN_ENDINGS),
    ];
  }

  /** The time since the last write to the partition, which the timestamps of records do not prove. */
  quietMs(topic: string, partition: number): number {
    const led = this.#replicas.leader(topic, partition);
    return typeof led === 'number' ? 0 : Math.max(0, Math.round(this.#clock.now() - led.log.modifiedMs));
  }

  /** Runs for every fetch of a consumer. */
  note(connection: ConnectionContext, clientId: string | null, targets: readonly FetchTarget[]): void {
    let hasAdvanced = false;
    const nowMs = this.#clock.elapsed();
    for (const target of targets) {
      const reading = this.#readingOf(connection, target);
      if (reading === undefined) this.#add(connection, clientId, target);
      hasAdvanced ||= reading === undefined || target.fetchOffset > reading.last;
      if (reading === undefined) continue;
      reading.last = target.fetchOffset;
      reading.lastMs = nowMs;
      if (reading.last <= reading.highest) continue;
      reading.highest = reading.last;
      reading.repeats = 0;
    }
    // While other partitions fill the responses, a partition stays at its offset without a retry.
    if (!hasAdvanced) for (const target of targets) this.#noteRepeat(connection, target);
  }

  #readingOf(connection: ConnectionContext, { topic, partition }: FetchTarget): Reading | undefined {
    return this.#byTopic.get(topic)?.get(partition)?.get(connection);
  }

  #noteRepeat(connection: ConnectionContext, target: FetchTarget): void {
    const reading = this.#readingOf(connection, target);
    const led = this.#replicas.leader(target.topic, target.partition);
    // Every consumer repeats its fetch at the end of a log.
    if (reading === undefined || typeof led === 'number' || target.fetchOffset >= led.log.lastStableOffset) return;
    reading.repeats = reading.repeated === target.fetchOffset ? reading.repeats + 1 : 1;
    reading.repeated = target.fetchOffset;
  }

  #noteEnding(topic: string, partition: number, { first, hashOf, repeated, repeats }: Reading): void {
    const led = this.#replicas.leader(topic, partition);
    const reader = hashOf('ended');
    const [fetchOffset, count] = repeats < MIN_LAST_REPEATS ? [first.fetchOffset, 1] : [repeated, MIN_ENDINGS];
    if (typeof led === 'number' || fetchOffset >= led.log.lastStableOffset) return;
    const known = this.#endings.get(led.log) ?? [];
    const same = known.find((each) => each.reader === reader && each.fetchOffset === fetchOffset);
    const others = known.filter((each) => each !== same).slice(0, KEPT_ENDINGS - 1);
    this.#endings.set(led.log, [{ reader, fetchOffset, count: count + (same?.count ?? 0) }, ...others]);
  }

  #add(connection: ConnectionContext, clientId: string | null, { topic, partition, fetchOffset }: FetchTarget): void {
    if (connection.isClosed || !this.#replicas.hosts(topic, partition)) return;
    const partitions = this.#byTopic.get(topic) ?? new Map<number, Map<ConnectionContext, Reading>>();
    const readers = partitions.get(partition) ?? new Map<ConnectionContext, Reading>();
    const id = clientId ?? '';
    const host = `/${connection.clientAddress}`;
    const reading: Reading = {
      first: { reader: readerHash(id, host), fetchOffset },
      hashOf: (sign) => signHash(id, host, sign),
      lastMs: this.#clock.elapsed(),
      last: fetchOffset,
      highest: fetchOffset,
      repeated: -1,
      repeats: 0,
    };
    readers.set(connection, reading);
    this.#byTopic.set(topic, partitions.set(partition, readers));
    connection.onClosed(() => {
      this.#noteEnding(topic, partition, reading);
      readers.delete(connection);
      if (readers.size === 0) partitions.delete(partition);
      if (partitions.size === 0) this.#byTopic.delete(topic);
    });
  }
}
