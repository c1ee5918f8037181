import type { Replicas } from '../../replication/index.ts';
import { readerHash, repeaterHash } from '../../wire/records/index.ts';
import type { ConnectionContext } from '../connections/connection-context.ts';
import type { FetchTarget } from './fetch-session.ts';

interface FirstFetch {
  readonly reader: number;
  readonly fetchOffset: number;
}

/** How one connection reads one partition. */
interface Reading {
  readonly first: FirstFetch;
  /** Stands for the consumer in the entry about its repeats. */
  readonly repeater: number;
  last: number;
  highest: number;
  /** The offset that it has fetched again, and how often since it last got further. */
  repeated: number;
  repeats: number;
}

/** Clients repeat a fetch a few times after an error, a pause or a rebalance. */
const MIN_REPEATS = 5;

/**
 * Where each open connection began to read a partition. Before its first commit, only this tells a consumer that waits at the end from one
 * that hangs. Later fetches do not, because clients fetch ahead of the application. They only show a consumer that retries a record.
 */
export class FirstFetches {
  readonly #replicas: Pick<Replicas, 'hosts' | 'leader'>;
  readonly #byTopic = new Map<string, Map<number, Map<ConnectionContext, Reading>>>();

  constructor(replicas: Pick<Replicas, 'hosts' | 'leader'>) {
    this.#replicas = replicas;
  }

  /** A consumer that fetches one offset again and again has a second entry with that offset. */
  of(topic: string, partition: number): FirstFetch[] {
    return [...(this.#byTopic.get(topic)?.get(partition)?.values() ?? [])].flatMap(
      ({ first, repeater, repeated, repeats }) =>
        repeats < MIN_REPEATS ? first : [first, { reader: repeater, fetchOffset: repeated }],
    );
  }

  /** Runs for every fetch of a consumer. */
  note(connection: ConnectionContext, clientId: string | null, targets: readonly FetchTarget[]): void {
    let hasAdvanced = false;
    for (const target of targets) {
      const reading = this.#readingOf(connection, target);
      if (reading === undefined) this.#add(connection, clientId, target);
      hasAdvanced ||= reading === undefined || target.fetchOffset > reading.last;
      if (reading === undefined) continue;
      reading.last = target.fetchOffset;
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
    const [reading, led] = [this.#readingOf(connection, target), this.#replicas.leader(target.topic, target.partition)];
    // Every consumer repeats its fetch at the end of a log.
    if (reading === undefined || typeof led === 'number' || target.fetchOffset >= led.log.lastStableOffset) return;
    reading.repeats = reading.repeated === target.fetchOffset ? reading.repeats + 1 : 1;
    reading.repeated = target.fetchOffset;
  }

  #add(connection: ConnectionContext, clientId: string | null, { topic, partition, fetchOffset }: FetchTarget): void {
    if (connection.isClosed || !this.#replicas.hosts(topic, partition)) return;
    const partitions = this.#byTopic.get(topic) ?? new Map<number, Map<ConnectionContext, Reading>>();
    const readers = partitions.get(partition) ?? new Map<ConnectionContext, Reading>();
    const [id, host] = [clientId ?? '', `/${connection.clientAddress}`];
    readers.set(connection, {
      first: { reader: readerHash(id, host), fetchOffset },
      repeater: repeaterHash(id, host),
      last: fetchOffset,
      highest: fetchOffset,
      repeated: -1,
      repeats: 0,
    });
    this.#byTopic.set(topic, partitions.set(partition, readers));
    connection.onClosed(() => {
      readers.delete(connection);
      if (readers.size === 0) partitions.delete(partition);
      if (partitions.size === 0) this.#byTopic.delete(topic);
    });
  }
}
