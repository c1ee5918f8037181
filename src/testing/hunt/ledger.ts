/** What one run has offered, stored, fetched and committed. Times are real time, `systemClock.elapsed`. */
import type { Link, SeenRequest } from '../findings/clients.ts';
import type { Place } from '../findings/stored-records.ts';

export interface Written {
  /** Without the parts of the name that vary between runs. */
  readonly topicName: string;
  /** A hash of key and value. */
  readonly content: string;
  /** In Latin-1, so that equal texts are equal bytes. */
  readonly key: string | null;
  /** The first bytes. */
  readonly value: Buffer | null;
}

export interface StoredRecord extends Written, Place {
  readonly offset: number;
}

/** A batch in a Produce request. */
export interface Offer extends Place {
  readonly request: SeenRequest;
  readonly acks: number;
  /** Undefined without idempotence. */
  readonly producer: { readonly id: number; readonly epoch: number; readonly sequence: number } | undefined;
  /** The name of the error that the client has got. */
  error?: string;
  /** From the handler's response, which the client may not have got. */
  baseOffset?: number;
  isAcknowledged: boolean;
  /** When the response was sent, or lost. */
  endedMs?: number;
}

/** A movement of a consumer in a partition, from one offset up to another. */
export interface Move extends Place {
  readonly request: SeenRequest;
  readonly atMs: number;
  readonly from: number;
  readonly to: number;
}

export interface Commit extends Place {
  readonly request: SeenRequest;
  readonly groupId: string;
  readonly offset: number;
}

/** The requests of one API from one client id. */
export interface Caller {
  readonly api: string;
  readonly clientId: string;
  calls: number;
  /** False for Produce with acks=0. */
  isAnswered: boolean;
  /** Its last connection. */
  link: Link;
}

export const idOf = ({ topicName, content }: Written): string => `${topicName} ${content}`;

export class Ledger {
  /** What a consumer with `read_committed` gets, in the order of each partition. */
  readonly stored: StoredRecord[] = [];
  readonly aborted: StoredRecord[] = [];
  /** By `idOf`, in the order of arrival. */
  readonly offers = new Map<string, { readonly record: Written; readonly attempts: Offer[] }>();
  readonly deliveries: Move[] = [];
  /** A consumer has asked for its group's offset, and has then begun at the end of the partition, behind that offset. */
  readonly jumps: (Move & { readonly hadOffset: boolean })[] = [];
  readonly commits: Commit[] = [];
  readonly callers = new Map<string, Caller>();
  /** The connections that have written to each topic, by its stable name. */
  readonly writers = new Map<string, Set<Link>>();
  /** The last fetch offset of each connection, by `placeKey`. */
  readonly positions = new Map<string, Place & { readonly offsets: Map<Link, number> }>();
  /** The connection of each member's last join. */
  readonly members = new Map<string, { readonly groupId: string; readonly memberId: string; readonly link: Link }>();
  readonly joining = new Set<SeenRequest>();
  /** The longest timeout of a Produce request or a session. */
  longestTimeoutMs = 0;
  /** The last new record or new committed offset. */
  progressMs = -Infinity;
  /** The last sign that a client still has something to do, such as a refused batch or a rebalance. */
  unrestMs = -Infinity;
}
