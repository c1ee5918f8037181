/** Waits for records in share partitions, and acquires them (Kafka's DelayedShareFetch). */
import type { Clock } from '../../base/index.ts';
import { mergedChecks } from '../../replication/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { Demand } from '../partition/acquiring.ts';
import { NO_DELIVERY, type Delivery, type LedPartition } from '../partition/led-partition.ts';
import type { Connection, ShareSession } from './share-sessions.ts';

export interface Poll {
  readonly partitions: readonly LedPartition[];
  readonly demand: Demand;
  readonly minBytes: number;
  readonly maxBytes: number;
  readonly maxWaitMs: number;
  /** Only one of these delivers. Apache Kafka loads partitions one by one, and responds as soon as the first has records. */
  readonly oneOf: ReadonlySet<LedPartition>;
  readonly session: ShareSession;
  readonly connection: Connection;
  readonly clock: Clock;
}

/** By index of the partition: its records or error code; undefined if it is loading or has too many records in flight. */
export type Polled = readonly (Delivery | number | undefined)[];

/** Smaller reads from disk would cost more than they save. */
const MIN_READ_AHEAD_BYTES = 64 * 1024;

/** An attempt skips its remaining partitions once it has started MIN_READS reads and has run for ATTEMPT_MS. */
const MIN_READS = 64;
const ATTEMPT_MS = 10;

/** Why a request has acquired nothing and waits. */
type Wait = 'no records' | 'too few bytes' | 'out of time';

export function longPoll(poll: Poll): Polled | Promise<Polled> {
  const first = attempt(poll, poll.maxWaitMs <= 0);
  return typeof first === 'string' ? wait(poll, first) : first;
}

function wait(poll: Poll, first: Wait): Promise<Polled> {
  const { clock, partitions } = poll;
  return new Promise((resolve) => {
    let isCompleted = false;
    const handle = (result: Polled | Wait): void => {
      if (result === 'out of time') clock.endOfTurn(again);
      if (typeof result === 'string') return;
      isCompleted = true;
      poll.connection.endLongPoll = undefined;
      timer.cancel();
      for (const stop of stops) stop();
      resolve(result);
    };
    const again = mergedChecks(clock, () => {
      if (!isCompleted) handle(attempt(poll, false));
    });
    poll.connection.endLongPoll = () => handle(attempt(poll, true));
    const timer = clock.after(poll.maxWaitMs, poll.connection.endLongPoll);
    const stops = partitions.map((partition) => partition.wait(again));
    stops.push(poll.connection.onClosed(() => handle([])));
    handle(first);
  });
}

function hasMinBytes({ partitions, minBytes }: Poll): boolean {
  let bytes = 0;
  return partitions.some((partition) => (bytes += partition.availableBytes(minBytes)) >= minBytes);
}

function attempt(poll: Poll, isLast: boolean): Polled | Wait {
  const { partitions, demand, minBytes, session } = poll;
  // Nobody would release records that are acquired after the end of the session.
  if (!session.isOpen || poll.connection.isClosed) return [];
  const isDue =
    isLast ||
    partitions.every(({ ended }) => ended !== undefined) ||
    partitions.some(({ ended }) => ended?.errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER) ||
    (minBytes <= 0 && partitions.some(({ state }) => state?.canAcquire));
  if (!isDue && minBytes > 1 && !hasMinBytes(poll)) return 'too few bytes';
  let { maxRecords } = demand;
  let { maxBytes } = poll;
  // All partitions can begin a read from disk at once, so they divide the limit of the request.
  const maxReadAheadBytes = Math.max(MIN_READ_AHEAD_BYTES, Math.floor(maxBytes / partitions.length));
  let hasResult = false;
  let hasOne = false;
  let reads = 0;
  let isLate = false;
  const endMs = poll.clock.elapsed() + ATTEMPT_MS;
  const polled = partitions.map((partition) => {
    if (partition.ended !== undefined) return partition.ended.errorCode;
    if (partition.state?.canAcquire !== true || (hasOne && poll.oneOf.has(partition))) return undefined;
    if (maxRecords <= 0 || maxBytes <= 0 || isLate || partition.isReading) return NO_DELIVERY;
    const minOneBatch = maxBytes === poll.maxBytes;
    const delivery = partition.deliver({ ...demand, maxRecords }, { maxBytes, minOneBatch, maxReadAheadBytes });
    if (delivery !== NO_DELIVERY) hasResult = true;
    hasOne ||= delivery !== NO_DELIVERY && minBytes <= 1 && poll.oneOf.has(partition);
    if (typeof delivery === 'number') return delivery;
    if (delivery !== NO_DELIVERY || partition.isReading) isLate = ++reads >= MIN_READS && poll.clock.elapsed() >= endMs;
    maxRecords -= delivery.count;
    maxBytes -= delivery.records.length;
    return delivery;
  });
  if (isDue || hasResult) return polled;
  return isLate ? 'out of time' : 'no records';
}
