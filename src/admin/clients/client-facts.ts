/** What one broker has seen of its clients, as data that can go to another process. Times are ms since 1970. */

/** The connections with the same client id, software, user and address. Several producers and consumers can share these. */
export interface ClientIdentity {
  readonly clientId: string;
  /** Empty if the client does not name it. */
  readonly software: string;
  readonly principal: string;
  readonly address: string;
}

export interface Subject {
  readonly topic?: string | undefined;
  readonly group?: string | undefined;
  readonly transactionalId?: string | undefined;
}

export interface Refusal extends Subject {
  /** Undefined if the broker has closed the connection. */
  readonly api?: string | undefined;
  /** Kafka's name of the error, or `CONNECTION_CLOSED`. */
  readonly error: string;
  readonly rule?: string | undefined;
  readonly count: number;
  readonly firstMs: number;
  readonly lastMs: number;
}

export interface Write {
  readonly topic: string;
  records: number;
  lastMs: number;
}

export interface OpenTransaction {
  readonly partition: number;
  readonly offset: number;
  /** Undefined if the broker has not seen its first record. */
  readonly transactionalId: string | undefined;
}

/** How one connection reads a topic, or how the last closed connection did. */
export interface Read {
  readonly topic: string;
  readonly isOpen: boolean;
  readonly hasGotRecords: boolean;
  readonly hasSkippedAborted: boolean;
  /** Whether the client has asked for the end of the topic, as `auto.offset.reset=latest` does. */
  readonly hasAskedForEnd: boolean;
  readonly partitions: readonly {
    readonly partition: number;
    readonly firstOffset: number;
    /** Whether the log has records before `firstOffset`. */
    readonly hasEarlierRecords: boolean;
    readonly isAtEnd: boolean;
  }[];
  /** Those at which it waits. */
  readonly transactions: readonly OpenTransaction[];
}

/** The committed offsets that a client was told, by partition. */
export interface ToldOffsets {
  readonly group: string;
  readonly topic: string;
  readonly offsets: Readonly<Record<number, number>>;
}

export interface Member {
  readonly group: string;
  readonly topics: readonly string[];
  readonly hasLeft: boolean;
  /** Set if it has got no partition. `topic` is the one with the most partitions. */
  readonly surplus?: { readonly members: number; readonly topic: string; readonly partitions: number } | undefined;
}

/** Why a connected client gets nothing from its group, and for how long, ms. */
export type GroupWait = { readonly group: string; readonly forMs: number } & (
  | { readonly kind: 'rebalance' | 'out of the group' }
  | { readonly kind: 'disconnected member'; readonly clientId: string; readonly sessionMs: number }
);

export interface ClientFacts extends ClientIdentity {
  readonly connections: number;
  readonly lastApi: string | null;
  readonly lastMs: number;
  readonly writes: readonly Write[];
  readonly reads: readonly Read[];
  readonly toldOffsets: readonly ToldOffsets[];
  readonly members: readonly Member[];
  readonly groupWaits: readonly GroupWait[];
  readonly refusals: readonly Refusal[];
}

export interface WatchedClients {
  readonly clients: readonly ClientFacts[];
  /** The names of all topics. */
  readonly topics: readonly string[];
}
