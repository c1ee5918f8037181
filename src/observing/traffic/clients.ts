/** Who sends a request: the client by its id and library, and the connection. */
import { systemClock } from '../../base/index.ts';
import type { ConnectionContext, MemoryBudget, RecentMap } from '../../server/index.ts';
import { ApiVersions, ListOffsets, Metadata, OffsetFetch } from '../../wire/messages/index.ts';
import type { Exchange } from './exchange.ts';

export type Library = 'java' | 'librdkafka' | 'kafkajs' | 'franz-go' | 'sarama' | 'kafka-go';

/** By the name in ApiVersions (KIP-511), or else by the default client id. */
const LIBRARIES: readonly (readonly [RegExp, Library])[] = [
  [/^apache-kafka-java$/, 'java'],
  [/rdkafka|^confluent-kafka-/, 'librdkafka'],
  [/^kgo$/, 'franz-go'],
  [/^sarama$/, 'sarama'],
  [/segmentio\/kafka-go/, 'kafka-go'],
];

export const libraryOf = (name: string): Library | undefined => LIBRARIES.find(([pattern]) => pattern.test(name))?.[1];

/** kafkajs sends no name. Only Java's client 2.0, which Kafka 4 does not support, has the same two highest versions. */
const KAFKAJS = { apiVersions: 2, metadata: 6 } as const;

/** kafka-go sends no name. Its Reader joins and then asks for the partitions on one connection; its Writer has a newer Metadata. */
export const KAFKA_GO = { apiVersions: 0, maxJoinGroup: 2, readerMetadata: 6, writerMetadata: 8 } as const;

/** A consumer sends these between its assignment and its first fetch. */
const LOOKUPS: ReadonlySet<number> = new Set(
  [OffsetFetch, ApiVersions, ListOffsets].map(({ request }) => request.apiKey),
);

/** The memory of a kept `SeenRequest`, with its closed connection. */
export const REQUEST_BYTES = 1_500;
/** The memory of a name in a list. */
export const NAME_BYTES = 100;

/** All connections with the same client id. Several producers and consumers can share one. */
export class Client {
  readonly id: string;
  /**
   * When its first request came, or the first one after it had closed all connections: that is a new instance. Times without a
   * remark are real time, `systemClock.elapsed`.
   */
  sinceMs: number;
  #openLinks = 0;
  #hasLeft = false;
  #software = '';
  #library: Library | undefined;
  #apiVersionsVersion = -1;
  /** The requests that a fault holds or changes now, and the end of the last one. */
  disturbedRequests = 0;
  disturbedAtMs = -Infinity;
  /** Its last request or response of `LOOKUPS`. */
  lookedUpMs = 0;
  /** Its last OffsetFetch request or response. */
  askedMs = 0;
  /** Its last ListOffsets request or response. */
  listedMs = 0;

  constructor(id: string, sinceMs: number) {
    this.id = id;
    this.sinceMs = sinceMs;
    this.#library = libraryOf(id);
  }

  get name(): string {
    return this.id === '' ? 'without an id' : JSON.stringify(this.id);
  }

  /** Empty if it is unknown. */
  get software(): string {
    return this.#software;
  }

  get library(): Library | undefined {
    return this.#library;
  }

  get isConnected(): boolean {
    return this.#openLinks > 0;
  }

  opened(): void {
    if (this.#hasLeft) this.sinceMs = systemClock.elapsed();
    this.#hasLeft = false;
    this.#openLinks++;
  }

  closed({ isLeft }: Link): void {
    this.#hasLeft = --this.#openLinks === 0 && isLeft;
  }

  isDisturbedSince(ms: number): boolean {
    return this.disturbedRequests > 0 || this.disturbedAtMs >= ms;
  }

  noteLookup({ api }: Exchange): void {
    if (LOOKUPS.has(api.apiKey)) this.lookedUpMs = systemClock.elapsed();
    if (api.apiKey === OffsetFetch.request.apiKey) this.askedMs = this.lookedUpMs;
    if (api.apiKey === ListOffsets.request.apiKey) this.listedMs = this.lookedUpMs;
  }

  identify({ api, version, connection }: Exchange): void {
    if (this.#software !== '') return;
    const { name, version: release } = connection.clientSoftware;
    if (name !== 'unknown') {
      this.#software = `${name} ${release}`;
      this.#library = libraryOf(name);
    } else if (api.apiKey === ApiVersions.request.apiKey) this.#apiVersionsVersion = version;
    else if (api.apiKey === Metadata.request.apiKey) {
      if (version === KAFKAJS.metadata && this.#apiVersionsVersion === KAFKAJS.apiVersions)
        this.#software = this.#library = 'kafkajs';
      if (version === KAFKA_GO.writerMetadata && this.#apiVersionsVersion === KAFKA_GO.apiVersions)
        this.#library ??= 'kafka-go';
    }
  }
}

/** A connection of a client. */
export class Link {
  readonly context: ConnectionContext;
  readonly nodeId: number;
  readonly openedMs = systemClock.elapsed();
  client: Client;
  /** The requests that a fault holds or changes now. */
  disturbedRequests = 0;
  /** Whether a fault or the end of a broker has closed it, or has made the client give it up. */
  isBroken = false;

  constructor(context: ConnectionContext, nodeId: number, client: Client) {
    this.context = context;
    this.nodeId = nodeId;
    this.client = client;
  }

  /** Whether the client has closed it of its own accord, or has ended. */
  get isLeft(): boolean {
    return this.context.isClosed && !this.isBroken;
  }
}

/** What is kept of a request. It has no bytes of the frame. */
export interface SeenRequest {
  readonly api: string;
  readonly version: number;
  readonly client: Client;
  readonly link: Link;
  /** Counts the requests to all brokers in the order of their arrival. */
  readonly order: number;
  readonly arrivedMs: number;
  /** The broker's time. */
  readonly atMs: number;
}

export class Clients {
  readonly #byId: RecentMap<Client>;
  readonly #links = new WeakMap<ConnectionContext, Link>();
  readonly #onClosed: (link: Link) => void;
  #hasForgotten = false;

  constructor(budget: MemoryBudget, onClosed: (link: Link) => void) {
    this.#byId = budget.map(undefined, () => (this.#hasForgotten = true));
    this.#onClosed = onClosed;
  }

  /** Undefined if no request of the connection was observed. */
  knownLink(connection: ConnectionContext): Link | undefined {
    return this.#links.get(connection);
  }

  linkOf(exchange: Exchange, nodeId: number): Link {
    const { connection } = exchange;
    const id = exchange.clientId ?? '';
    const link = this.#links.get(connection) ?? this.#open(connection, nodeId, id);
    if (link.client.id !== id) link.client = this.#clientOf(id);
    link.client.identify(exchange);
    return link;
  }

  #open(connection: ConnectionContext, nodeId: number, id: string): Link {
    const client = this.#clientOf(id);
    const link = new Link(connection, nodeId, client);
    client.opened();
    this.#links.set(connection, link);
    connection.onClosed(() => {
      this.#onClosed(link);
      client.closed(link);
    });
    return link;
  }

  #clientOf(id: string): Client {
    // A client that is not kept may have been here before.
    return this.#byId.ensure(id, () => new Client(id, this.#hasForgotten ? 0 : systemClock.elapsed()));
  }
}
