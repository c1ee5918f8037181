import { AdvancingClock, nextTurn, PausableClock } from '../../base/index.ts';
import type { Broker } from '../../broker/index.ts';
import type { Interceptor } from '../../server/index.ts';
import { apiKeyOf } from '../../wire/index.ts';
import { Produce } from '../../wire/messages/index.ts';
import { postponed, unanswered } from './postponing.ts';

/** Each round of `appended` waits for one request per connection. The limit keeps a busy producer from delaying a test forever. */
const APPEND_ROUNDS = 16;

/** One run of a node, which can be paused and killed as if it had a process of its own. */
export class NodeProcess {
  readonly nodeId: number;
  /** Follows the advances of the test. */
  readonly clock: PausableClock;
  /** Real time, for connections, long polls and the traffic between nodes. */
  readonly networkClock: PausableClock;
  /** Answers other nodes; undefined until the node has started. */
  server: Pick<Broker, 'answerFrame'> | undefined;
  /** An ended process sends and answers nothing, although its code may still be closing files. */
  hasEnded = false;
  readonly #timers: AdvancingClock;
  readonly #networkTimers = new AdvancingClock();
  /** Produce requests whose batches are not appended yet. */
  readonly #appending = new Set<Promise<unknown>>();

  constructor(nodeId: number, aheadMs: number) {
    this.nodeId = nodeId;
    this.#timers = new AdvancingClock({ aheadMs });
    this.clock = new PausableClock(this.#timers);
    this.networkClock = new PausableClock(this.#networkTimers);
  }

  get isPaused(): boolean {
    return this.clock.isPaused;
  }

  pause(): void {
    this.clock.pause();
    this.networkClock.pause();
  }

  resume(): void {
    this.clock.resume();
    this.networkClock.resume();
  }

  advance(ms: number): void {
    this.#timers.advance(ms);
  }

  /** A pending timer would keep the closed node in memory. */
  cancelTimers(): void {
    this.#timers.cancelAll();
    this.#networkTimers.cancelAll();
  }

  /** Makes the requests of clients wait during a pause. */
  gate(next: Interceptor): Interceptor {
    const gated: Interceptor = (frame, connection, run) => {
      if (this.hasEnded) return unanswered();
      if (!this.isPaused) return next(frame, connection, run);
      const resumed = new Promise<void>((done) => this.networkClock.whenRunning(done));
      return postponed(resumed, frame, run, (kept, runKept) => gated(kept, connection, runKept));
    };
    return (frame, connection, run) => {
      const isProduce = apiKeyOf(frame) === Produce.request.apiKey;
      const begun = gated(frame, connection, run);
      const { ready } = begun;
      if (isProduce && ready !== undefined) {
        this.#appending.add(ready);
        void ready.then(() => this.#appending.delete(ready));
      }
      return begun;
    };
  }

  /** Waits until the Produce requests that have begun, and those behind them, have appended their batches. */
  async appended(): Promise<void> {
    for (let round = 0; round < APPEND_ROUNDS && this.#appending.size > 0; round++) {
      await Promise.all(this.#appending);
      await nextTurn(this.networkClock);
    }
  }
}
