import { Queue, type Clock } from '../../base/index.ts';

/** Time that all connections together may use in one turn of the event loop, ms. */
const TURN_MS = 6;
/** The limit while connections use up each turn and the thread pool reads files, because each read needs a turn, ms. */
const SHORT_TURN_MS = 1;

/** Limits the time that connections use in a turn of the event loop. */
export class LoopTurn {
  readonly #clock: Pick<Clock, 'elapsed' | 'endOfTurn'>;
  readonly #needsShortTurns: () => boolean;
  readonly #waiting = new Queue<() => void>();
  #isScheduled = false;
  #endMs: number | undefined;
  #isUsedUp = false;

  constructor(clock: Pick<Clock, 'elapsed' | 'endOfTurn'>, needsShortTurns = (): boolean => false) {
    this.#clock = clock;
    this.#needsShortTurns = needsShortTurns;
  }

  /**
   * Whether connections have used up this turn. Remaining work continues in the next one.
   * @param nowMs by `Clock.elapsed`
   */
  isOver(nowMs: number): boolean {
    if (this.#endMs === undefined) {
      this.#endMs = nowMs + (this.#isUsedUp && this.#needsShortTurns() ? SHORT_TURN_MS : TURN_MS);
      this.#clock.endOfTurn(() => (this.#endMs = undefined));
    }
    return (this.#isUsedUp = nowMs >= this.#endMs);
  }

  /** Calls `resume` in a later turn that has time for it. Calls are in order, so a busy connection cannot starve others. */
  later(resume: () => void): void {
    this.#waiting.push(resume);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waiting.length === 0) return;
    this.#isScheduled = true;
    this.#clock.endOfTurn(() => this.#resumeWaiting());
  }

  #resumeWaiting(): void {
    try {
      for (let left = this.#waiting.length; left > 0 && !this.isOver(this.#clock.elapsed()); left--)
        this.#waiting.shift()?.();
    } finally {
      this.#isScheduled = false;
      this.#schedule();
    }
  }
}
