import { within, type Clock } from '../base/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { failure, type Failure } from './failure.ts';

/** Together with the retries of its own requests, an operation must end before the request timeout of its client, ms. */
const MAX_WAIT_MS = 5_000;

const BUSY = failure(ErrorCode.COORDINATOR_NOT_AVAILABLE, "An earlier change of the group's offsets has not ended.");

/** Orders the changes of each group's stored state. A change has many requests to share coordinators, which another could overtake. */
export class GroupOperations {
  readonly #clock: Clock;
  readonly #pending = new Map<string, Set<Promise<unknown>>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Makes later operations wait for one that has begun. */
  async track<T>(groupId: string, operation: Promise<T>): Promise<T> {
    const pending = this.#pending.get(groupId) ?? new Set();
    this.#pending.set(groupId, pending.add(operation));
    try {
      return await operation;
    } finally {
      pending.delete(operation);
      if (pending.size === 0) this.#pending.delete(groupId);
    }
  }

  /** Runs `change` after the earlier operations. Resolves to a retriable failure instead if they take too long. */
  run<T>(groupId: string, change: () => Promise<T>): Promise<T | Failure> {
    const earlier = within(
      this.#clock,
      MAX_WAIT_MS,
      Promise.allSettled([...(this.#pending.get(groupId) ?? [])]),
      undefined,
    );
    return this.track(
      groupId,
      earlier.then<T | Failure>((ended) => (ended === undefined ? BUSY : change())),
    );
  }
}
