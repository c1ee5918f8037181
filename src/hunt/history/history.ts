/** What one run has sent, stored, fetched and committed. Times are real time, `systemClock.elapsed`. */
import { placeKey, type Commit, type Link, type Place, type SeenRequest } from '../../observing/index.ts';

/** Stands for the topic of the lines of `--results`. No topic has a space in its name. */
export const RESULTS = 'the results';
/** Of a value. */
export const KEPT_BYTES = 4_000;
/** No JSON, Avro, Protobuf, XML or number. */
export const BAD_VALUE = '{unparsable';

/** The APIs with which a consumer joins a group. */
export const JOINS: ReadonlySet<string> = new Set(['JoinGroup', 'ConsumerGroupHeartbeat', 'StreamsGroupHeartbeat']);

/** A key or value with a schema is here in the JSON that `ottla consume` prints. */
export interface Written {
  /** Without the parts of the name that vary between runs. */
  readonly topicName: string;
  /** A hash of key and value. */
  readonly content: string;
  /** A hash of their bytes before decoding. */
  readonly bytesHash: string;
  /** In Latin-1, so that equal texts are equal bytes. */
  readonly key: string | null;
  /** The first bytes. */
  readonly value: Buffer | null;
  /** For a value with a schema: gives other JSON the same format. Throws if it does not fit. */
  readonly encode?: (json: string) => Buffer;
}

export interface StoredRecord extends Written, Place {
  readonly offset: number;
}

/** A batch in a Produce request. */
export interface ProduceAttempt extends Place {
  readonly request: SeenRequest;
  readonly acks: number;
  /** Undefined without idempotence. */
  readonly producer: { readonly id: number; readonly epoch: number; readonly sequence: number } | undefined;
  /** The name of the error that the client has got. */
  error?: string;
  /** From the handler's response, which the client may not have got. */
  baseOffset?: number;
  isAcknowledged: boolean;
}

/** The offsets of a partition that a consumer has got or skipped, without `to`. */
export interface FetchedRange extends Place {
  readonly request: SeenRequest;
  readonly atMs: number;
  readonly from: number;
  readonly to: number;
}

/** The requests of one API from one client id. */
export interface Caller {
  readonly api: string;
  readonly clientId: string;
  /** When each has arrived. */
  readonly times: number[];
  /** False for Produce with acks=0. */
  isAnswered: boolean;
  /** Its last connection. */
  link: Link;
}

/** The activity of the connections that outlive the command, which belong to `--app`. */
export interface Application {
  /** Stable names of topics. `writes` can have `RESULTS`. */
  readonly reads: ReadonlySet<string>;
  readonly writes: ReadonlySet<string>;
  readonly callers: readonly Caller[];
  /** Whether all records of `reads` are fetched, and whether all are committed. */
  readonly hasFetched: boolean;
  readonly hasCommitted: boolean;
  /** From its start to its first fetch; undefined if that did not come before the command. */
  readonly readyMs: number | undefined;
  /** From its start to its last output before the command. */
  readonly printedMs: number;
  readonly hasExited: boolean;
}

export interface Event {
  readonly atMs: number;
  readonly text: string;
}

export const idOf = ({ topicName, bytesHash }: Written): string => `${topicName} ${bytesHash}`;

/** Whether the record cannot be parsed, or is a tombstone. */
export const isBad = ({ value }: Written): boolean => value === null || value.includes(BAD_VALUE);

/** The history of a run that has not ended yet. */
export class OpenHistory {
  /** What a consumer with `read_committed` gets, in the order of each partition. */
  readonly stored: StoredRecord[] = [];
  readonly aborted: StoredRecord[] = [];
  /** What `--results` has printed last. */
  lines: readonly StoredRecord[] = [];
  /** What it had printed before the application started. */
  linesAtStart: readonly StoredRecord[] = [];
  /** What it had printed before an instance of the application started again, or woke up. Undefined if it has not run then. */
  linesBeforeRestart: readonly StoredRecord[] | undefined;
  /** The steps of a deployment or a freeze, and the ends of outages. */
  readonly events: Event[] = [];
  /** By `idOf`, in the order of arrival. */
  readonly sends = new Map<string, { readonly record: Written; readonly attempts: ProduceAttempt[] }>();
  readonly deliveries: FetchedRange[] = [];
  /** A consumer has begun at the end of a partition, behind the offset of its group or behind the first fetch of the run. */
  readonly jumps: (FetchedRange & { readonly had: 'offset' | 'no offset' | 'no group' })[] = [];
  /** When an instance of the application got a signal, or was found to have exited. */
  readonly interruptions: { readonly how: 'kill' | 'deployment' | 'freeze' | 'exit'; readonly atMs: number }[] = [];
  readonly commits: Commit[] = [];
  readonly callers = new Map<string, Caller>();
  /** The requests of each client and API, by their outcome. */
  readonly responses = new Map<string, { readonly outcome: string; readonly requests: SeenRequest[] }>();
  /** The connections that have written to each topic, by its stable name. */
  readonly writers = new Map<string, Set<Link>>();
  /** Whether a client has joined a group. */
  hasMembers = false;
  readonly joining = new Set<SeenRequest>();
  /** When the last SyncGroup request arrived, and the heartbeats of the classic protocol since. */
  heartbeatsMs: number[] = [];
  /** The longest timeout of a Produce request or a session. */
  longestTimeoutMs = 0;
  /** The last new record or line, or the end of the command. */
  workMs = -Infinity;
  /** The last new record, line or committed offset. */
  progressMs = -Infinity;
  /** The last sign that a client still has something to do, such as a refused batch or a rebalance. */
  busyMs = -Infinity;
}

type Unchangeable<T> = T extends (infer Item)[]
  ? readonly Item[]
  : T extends Map<infer Key, infer Value>
    ? ReadonlyMap<Key, Value>
    : T extends Set<infer Item>
      ? ReadonlySet<Item>
      : T;

export type History = { readonly [Name in keyof OpenHistory]: Unchangeable<OpenHistory[Name]> };

/** The stored records that a consumer was sent. */
export function readRecords({ stored, deliveries }: History): StoredRecord[] {
  const spans = new Map<string, { readonly from: number; readonly to: number }>();
  for (const [key, moves] of Map.groupBy(deliveries, placeKey))
    spans.set(key, {
      from: moves.reduce((least, { from }) => Math.min(least, from), Infinity),
      to: moves.reduce((most, { to }) => Math.max(most, to), 0),
    });
  return stored.filter((record) => {
    const span = spans.get(placeKey(record));
    return span !== undefined && span.from <= record.offset && record.offset < span.to;
  });
}
