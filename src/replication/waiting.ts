import type { Clock } from '../base/index.ts';

interface Waiter {
  readonly offset: number;
  readonly notify: (errorCode: number) => void;
}

/** Requests that wait until an offset is reached, in offset order. */
export class OffsetWaiters {
  #waiters: Waiter[] = [];

  add(offset: number, notify: (errorCode: number) => void): void {
    let at = this.#waiters.length;
    // Appends are in offset order; only the duplicate of an earlier batch waits for a lower offset.
    while (at > 0 && (this.#waiters[at - 1] as Waiter).offset > offset) at--;
    if (at === this.#waiters.length) this.#waiters.push({ offset, notify });
    else this.#waiters.splice(at, 0, { offset, notify });
  }

  /** Notifies and removes the waiters up to `offset`. */
  reached(offset: number, errorCode: number): void {
    let done = 0;
    for (; done < this.#waiters.length; done++) {
      const waiter = this.#waiters[done] as Waiter;
      if (waiter.offset > offset) break;
      waiter.notify(errorCode);
    }
    if (done > 0) this.#waiters.splice(0, done);
  }

  /** Removes a waiter without notifying it. */
  remove(notify: (errorCode: number) => void): void {
    this.#waiters = this.#waiters.filter((waiter) => waiter.notify !== notify);
  }

  notifyAll(errorCode: number): void {
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const { notify } of waiters) notify(errorCode);
  }
}

/** Listeners notified per turn of the event loop: hundreds of readers would block it. */
const NOTIFIED_PER_TURN = 64;

/** Listeners that are notified in portions, over several turns of the event loop if there are many. */
export class TurnListeners {
  readonly #clock: Pick<Clock, 'endOfTurn'>;
  readonly #listeners = new Set<() => void>();

  constructor(clock: Pick<Clock, 'endOfTurn'>) {
    this.#clock = clock;
  }

  /** Returns a function that removes the listener. */
  add(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  notify(): void {
    if (this.#listeners.size > 0) this.#notifyFrom([...this.#listeners], 0);
  }

  #notifyFrom(listeners: readonly (() => void)[], from: number): void {
    const end = Math.min(from + NOTIFIED_PER_TURN, listeners.length);
    for (let i = from; i < end; i++) {
      const listener = listeners[i] as () => void;
      // An earlier notification may have removed this listener in the meantime.
      if (this.#listeners.has(listener)) listener();
    }
    if (end < listeners.length) this.#clock.endOfTurn(() => this.#notifyFrom(listeners, end));
  }
}
