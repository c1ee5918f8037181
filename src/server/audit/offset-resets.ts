import type { Clock } from '../../base/index.ts';
import type { OffsetCommitRequest } from '../../wire/messages/index.ts';
import type { ConnectionContext } from '../connections/connection-context.ts';

/** A connection that commits for one group more often than this in a row is a consumer. */
const MAX_IN_A_ROW = 5;
/** A pause of this length ends a row, ms. */
const PAUSE_MS = 60_000;

/**
 * Recognizes the commits that set the offsets of a group from outside. A consumer that assigns its own partitions sends the same
 * requests, but keeps sending them.
 */
export class OffsetResets {
  readonly #clock: Clock;
  readonly #rows = new WeakMap<ConnectionContext, { groupId: string; count: number; lastMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  includes({ groupId, generationIdOrMemberEpoch }: OffsetCommitRequest, connection: ConnectionContext): boolean {
    if (generationIdOrMemberEpoch >= 0) return false;
    const now = this.#clock.elapsed();
    const row = this.#rows.get(connection);
    const count = row?.groupId === groupId && now - row.lastMs < PAUSE_MS ? row.count + 1 : 1;
    this.#rows.set(connection, { groupId, count, lastMs: now });
    return count <= MAX_IN_A_ROW;
  }
}
