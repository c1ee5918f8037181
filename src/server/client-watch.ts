import type { Clock } from '../base/index.ts';
import { ErrorCode, errorName } from '../wire/index.ts';
import type { AnsweredApi, ConnectionContext } from './connections/connection-context.ts';
import { errorCounter } from './error-counts.ts';

const MAX_CLOSED = 200;
/** Steps of the protocols for groups and transactions, which would hide real errors. */
const ROUTINE: readonly number[] = [
  ErrorCode.MEMBER_ID_REQUIRED,
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.CONCURRENT_TRANSACTIONS,
];

interface Seen {
  requests: number;
  lastApi: string | null;
  lastMs: number | null;
  lastError: { readonly name: string; readonly api: string; readonly atMs: number } | null;
}

export interface WatchedConnection extends Readonly<Seen> {
  readonly clientId: string | null;
  readonly software: string;
  readonly principal: string;
  readonly address: string;
  readonly listener: string;
  readonly isOpen: boolean;
}

/** Notes the last request and the last error of each connection, and remembers the last closed connections. */
export class ClientWatch {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #open = new Map<ConnectionContext, Seen>();
  /** A response can come after its connection has closed. */
  readonly #ended = new WeakSet<ConnectionContext>();
  readonly #closed: WatchedConnection[] = [];
  readonly #counters = new Map<AnsweredApi, ReturnType<typeof errorCounter>>();
  readonly #errors = new Map<number, number>();

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  readonly replied = (route: AnsweredApi, reply: unknown, connection: ConnectionContext): void => {
    // The broker's own requests have no socket.
    if (connection.clientPort === 0 || this.#ended.has(connection)) return;
    const seen = this.#seenOf(connection);
    seen.requests++;
    seen.lastApi = route.name;
    seen.lastMs = this.#clock.now();
    let count = this.#counters.get(route);
    if (count === undefined) this.#counters.set(route, (count = errorCounter(route.response)));
    count(reply, this.#errors);
    if (this.#errors.size === 0) return;
    for (const code of this.#errors.keys())
      if (!ROUTINE.includes(code)) seen.lastError = { name: errorName(code), api: route.name, atMs: seen.lastMs };
    this.#errors.clear();
  };

  list(open: readonly ConnectionContext[]): WatchedConnection[] {
    return [...open.map((each) => described(each, this.#seenOf(each), true)), ...this.#closed];
  }

  #seenOf(connection: ConnectionContext): Seen {
    const known = this.#open.get(connection);
    if (known !== undefined) return known;
    const seen: Seen = { requests: 0, lastApi: null, lastMs: null, lastError: null };
    this.#open.set(connection, seen);
    connection.onOtherReply = this.replied;
    connection.onClosed(() => {
      this.#open.delete(connection);
      this.#ended.add(connection);
      if (this.#closed.push(described(connection, seen, false)) > MAX_CLOSED) this.#closed.shift();
    });
    return seen;
  }
}

function described(connection: ConnectionContext, seen: Seen, isOpen: boolean): WatchedConnection {
  const { lastClientId: clientId, clientSoftware, principal, clientAddress: address, listener } = connection;
  const software = clientSoftware.name === 'unknown' ? '' : `${clientSoftware.name} ${clientSoftware.version}`;
  return { ...seen, clientId, software, principal: `${principal.type}:${principal.name}`, address, listener, isOpen };
}
