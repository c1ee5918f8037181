import type { Clock } from '../../base/index.ts';
import type { Heartbeat } from './cluster-objects.ts';

/** A heartbeat may be this much later than announced, ms: the snapshot before it takes time. */
const LATE_MS = 3_000;
/** The clocks of two machines differ by less than this, also with a wrong time zone, ms. */
const MAX_SKEW_MS = 24 * 3600_000;

/** The time after which a cluster without a new heartbeat has ended, ms. */
export const silenceMsOf = ({ nextInMs }: Heartbeat): number => nextInMs * 1.5 + LATE_MS;

/** Tells from repeated looks at the heartbeat whether its cluster runs. The clocks of two machines need not agree for that. */
export class HeartbeatWatch {
  readonly #clock: Clock;
  #last: { readonly sentAt: number; readonly seenAt: number; readonly changes: number } | undefined;
  #lookedAt = 0;
  #excused = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The number of new heartbeats that were seen in a row, since `excuse`. */
  get changes(): number {
    return (this.#last?.changes ?? 0) - this.#excused;
  }

  /** For heartbeats whose writer is known to be harmless. */
  excuse(): void {
    this.#excused = this.#last?.changes ?? 0;
  }

  /** `unknown` until the heartbeat changes or is overdue. */
  look(heartbeat: Heartbeat | undefined): 'running' | 'ended' | 'unknown' {
    if (heartbeat === undefined || heartbeat.nextInMs === 0) {
      this.#last = undefined;
      return 'ended';
    }
    const [sentAt, now] = [heartbeat.sentAt ?? heartbeat.at, this.#clock.elapsed()];
    // A change since a look long ago may be the last one of a cluster that has ended since.
    const isWatched = this.#last !== undefined && now - this.#lookedAt < silenceMsOf(heartbeat);
    this.#lookedAt = now;
    if (sentAt !== this.#last?.sentAt) {
      this.#last = { sentAt, seenAt: now, changes: isWatched ? (this.#last?.changes ?? 0) + 1 : 0 };
      if (!isWatched) this.#excused = 0;
    }
    const { seenAt, changes } = this.#last;
    if (now - seenAt >= silenceMsOf(heartbeat)) return 'ended';
    if (changes > 0) return 'running';
    return this.#clock.now() - sentAt > MAX_SKEW_MS ? 'ended' : 'unknown';
  }
}
