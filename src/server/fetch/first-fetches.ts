import type { Replicas } from '../../replication/index.ts';
import { readerHash } from '../../wire/records/index.ts';
import type { ConnectionContext } from '../connections/connection-context.ts';
import type { FetchTarget } from './fetch-session.ts';

interface FirstFetch {
  readonly reader: number;
  readonly fetchOffset: number;
}

/**
 * Where each open connection began to read a partition. Before its first commit, only this tells a consumer that waits at the end from one
 * that hangs. Later fetches do not, because clients fetch ahead of the application.
 */
export class FirstFetches {
  readonly #replicas: Pick<Replicas, 'hosts'>;
  readonly #byTopic = new Map<string, Map<number, Map<ConnectionContext, FirstFetch>>>();

  constructor(replicas: Pick<Replicas, 'hosts'>) {
    this.#replicas = replicas;
  }

  of(topic: string, partition: number): FirstFetch[] {
    return [...(this.#byTopic.get(topic)?.get(partition)?.values() ?? [])];
  }

  /** Runs for every fetch of a consumer. */
  note(connection: ConnectionContext, clientId: string | null, targets: readonly FetchTarget[]): void {
    for (const target of targets)
      if (this.#byTopic.get(target.topic)?.get(target.partition)?.has(connection) !== true)
        this.#add(connection, clientId, target);
  }

  #add(connection: ConnectionContext, clientId: string | null, { topic, partition, fetchOffset }: FetchTarget): void {
    if (connection.isClosed || !this.#replicas.hosts(topic, partition)) return;
    const partitions = this.#byTopic.get(topic) ?? new Map<number, Map<ConnectionContext, FirstFetch>>();
    const readers = partitions.get(partition) ?? new Map<ConnectionContext, FirstFetch>();
    readers.set(connection, { reader: readerHash(clientId ?? '', `/${connection.clientAddress}`), fetchOffset });
    this.#byTopic.set(topic, partitions.set(partition, readers));
    connection.onClosed(() => {
      readers.delete(connection);
      if (readers.size === 0) partitions.delete(partition);
      if (partitions.size === 0) this.#byTopic.delete(topic);
    });
  }
}
