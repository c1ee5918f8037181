/**
 * What turbulence can do to a request. Each entry is something that a client can get from a healthy Apache Kafka.
 *
 * Requests for metadata, sign-in, offsets and administration do not fail, because several clients do not repeat them. Neither do
 * JoinGroup and SyncGroup: a member that has not received its id blocks its group for a session timeout.
 */
import { Produce } from '../../wire/messages/index.ts';
import type { FaultEffect } from '../api/index.ts';
import { hasFirstBatch } from '../faults/effects.ts';
import type { Exchange } from '../../observing/index.ts';

export interface Disturbance {
  /** The chance for each of a client's first requests of the API. */
  readonly percent: number;
  readonly effect: FaultEffect;
  /** Whether the client must repeat the request, or rejoin its group. */
  readonly isFailure?: true;
  /** Whether it affects only one of the request's partitions. */
  readonly isOfPartition?: true;
  /** By default, it fits every request of its API. */
  readonly fits?: (exchange: Exchange) => boolean;
}

const acksOf = (exchange: Exchange): number => exchange.bodyOf(Produce.request)?.acks ?? 0;

/** With acks=0 there is no response, and the client would not repeat the request. */
const isAcknowledged = (exchange: Exchange): boolean => acksOf(exchange) !== 0;

/**
 * librdkafka 2.16.0 can hang in a transaction after a closed connection (docs/reference/clients.md). Failures would show little
 * anyway, because the batches of a transaction are idempotent.
 */
const canFail = (exchange: Exchange): boolean =>
  isAcknowledged(exchange) && exchange.bodyOf(Produce.request)?.transactionalId === null;

/**
 * A partition accepts any sequence number from a producer that it does not know. If the first batch were refused, the second one
 * could overtake it with `strict`, and no setting of the client prevents that.
 */
const canBeRefused = (exchange: Exchange): boolean => canFail(exchange) && !hasFirstBatch(exchange);

const isOfMember = ({ body }: Exchange): boolean => ((body as { memberId?: string }).memberId ?? '') !== '';

const failure = (percent: number, effect: FaultEffect, more?: Partial<Disturbance>): Disturbance => ({
  percent,
  effect,
  isFailure: true,
  ...more,
});

const DELAYS: readonly Disturbance[] = [
  { percent: 6, effect: { delay: '30 ms' } },
  { percent: 3, effect: { delay: '250 ms' } },
];

/** A throttled Fetch response has no records, so this is only for other APIs. */
const THROTTLE: Disturbance = { percent: 4, effect: { throttle: '150 ms' } };

const COORDINATOR_MOVES = failure(5, { event: 'coordinatorMoves' });
const COORDINATOR_LOADS = failure(3, { error: 'COORDINATOR_LOAD_IN_PROGRESS' });
const OF_COORDINATOR = [COORDINATOR_MOVES, COORDINATOR_LOADS, failure(3, { close: 'after' }), THROTTLE, ...DELAYS];
const OF_COMMIT = [failure(15, { event: 'memberExpires' }, { fits: isOfMember }), ...OF_COORDINATOR];

/** By the name of the API. A change of the order or of a chance changes what each seed does. */
export const DISTURBANCES: Readonly<Record<string, readonly Disturbance[]>> = {
  Produce: [
    failure(10, { close: 'after' }, { fits: canFail }),
    failure(3, { close: 'before' }, { fits: canBeRefused }),
    failure(8, { event: 'leaderMoves' }, { fits: canBeRefused, isOfPartition: true }),
    failure(
      4,
      { error: 'NOT_ENOUGH_REPLICAS' },
      { fits: (exchange) => acksOf(exchange) === -1 && canBeRefused(exchange), isOfPartition: true },
    ),
    { ...THROTTLE, fits: isAcknowledged },
    ...DELAYS,
  ],
  Fetch: [
    failure(4, { event: 'leaderMoves' }),
    failure(3, { close: 'before' }),
    { percent: 30, effect: { maxBytes: 1 } },
    ...DELAYS,
  ],
  OffsetCommit: OF_COMMIT,
  TxnOffsetCommit: OF_COMMIT,
  AddPartitionsToTxn: OF_COORDINATOR,
  AddOffsetsToTxn: OF_COORDINATOR,
  EndTxn: OF_COORDINATOR,
  InitProducerId: [COORDINATOR_LOADS, ...DELAYS],
  Heartbeat: [failure(10, { error: 'REBALANCE_IN_PROGRESS' }), COORDINATOR_MOVES, ...DELAYS],
  ConsumerGroupHeartbeat: [COORDINATOR_MOVES, ...DELAYS],
  StreamsGroupHeartbeat: DELAYS,
  ShareGroupHeartbeat: DELAYS,
  ShareFetch: DELAYS,
  ShareAcknowledge: [THROTTLE, ...DELAYS],
  JoinGroup: DELAYS,
  SyncGroup: DELAYS,
  OffsetFetch: DELAYS,
  ListOffsets: DELAYS,
  FindCoordinator: DELAYS,
  Metadata: DELAYS,
};
