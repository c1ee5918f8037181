import type { Clock } from '../../base/index.ts';

/** The default of `remote.fetch.max.wait.ms`, so that local reads get half of the time during an outage. */
const PERIOD_MS = 500;

/**
 * Lets a consumer read only local records for a moment after its remote reads have returned nothing. Each of those reads delays the
 * response and reserves a part of it, so an outage of the store would stop the local partitions too.
 */
export class LocalPeriods {
  readonly #clock: Clock;
  /** By connection. A period begins with the next request, which a slow consumer sends late. */
  readonly #ends = new WeakMap<object, number | 'not begun'>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  grant(connection: object): void {
    this.#ends.set(connection, 'not begun');
  }

  /** Whether the connection is in such a period now. Begins one that was granted. */
  take(connection: object): boolean {
    const end = this.#ends.get(connection);
    if (end !== 'not begun') return end !== undefined && this.#clock.elapsed() < end;
    this.#ends.set(connection, this.#clock.elapsed() + PERIOD_MS);
    return true;
  }
}
