import { isoTime, type Clock, type Logger } from '../../base/index.ts';
import { success, type ObjectStore, type Outcome } from '../../adapters/object-store/index.ts';
import { HOLD_KEY, jsonBytes, readHold, type Hold } from './cluster-objects.ts';

const DAY_MS = 24 * 3600_000;
/** After a sign that the cluster exists twice. */
const FULL_MS = 7 * DAY_MS;
/** Where that cannot be ruled out. It covers an original that is stopped over a weekend. */
export const DELAY_MS = 3 * DAY_MS;
/** A hold is written again when it is this old, ms. */
const RENEW_MS = 3600_000;
/** For this long after a read that found no full hold, deletions need no other, ms. */
const VALID_MS = 1_000;

/** `full`: no object is deleted. `delay`: each one is deleted `DELAY_MS` late, so that frequent starts cannot stop deletions for good. */
export type HoldKind = 'full' | 'delay';

/** Writes and reads the hold, which keeps objects for another copy of the cluster. */
export class Holds {
  readonly #store: ObjectStore;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #last: { readonly kind: 'delay' | undefined; readonly at: number } | undefined;
  #reported: string | undefined;

  constructor(store: ObjectStore, clock: Clock, logger: Logger) {
    this.#store = store;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Never shortens a hold. */
  async place(kind: HoldKind, reason: string): Promise<Outcome<unknown>> {
    const end = this.#clock.now() + (kind === 'full' ? FULL_MS : DELAY_MS);
    this.#last = undefined;
    const read = await readHold(this.#store);
    if (!read.ok) return read;
    const present = read.value ?? { until: 0, delaysUntil: 0, reason };
    if (Math.max(present.until, kind === 'delay' ? present.delaysUntil : 0) > end - RENEW_MS) return read;
    const ofDelay = { delaysUntil: end, reason: this.#kindOf(present) === 'full' ? present.reason : reason };
    return this.#store.put(
      HOLD_KEY,
      jsonBytes({ ...present, ...(kind === 'full' ? { until: end, reason } : ofDelay) }),
    );
  }

  /** The value is undefined if no hold is in effect. */
  async read(): Promise<Outcome<HoldKind | undefined>> {
    const at = this.#clock.elapsed();
    if (this.#last !== undefined && at - this.#last.at < VALID_MS) return success(this.#last.kind);
    const read = await readHold(this.#store);
    if (!read.ok) return read;
    const kind = this.#kindOf(read.value);
    if (kind !== 'full') this.#last = { kind, at };
    if (kind === undefined) this.#reported = undefined;
    else if (read.value !== undefined) this.#report(kind, read.value);
    return success(kind);
  }

  #kindOf(hold: Hold | undefined): HoldKind | undefined {
    const [until, delaysUntil, now] = [hold?.until ?? 0, hold?.delaysUntil ?? 0, this.#clock.now()];
    return now < until ? 'full' : now < delaysUntil ? 'delay' : undefined;
  }

  #report(kind: HoldKind, { reason, ...hold }: Hold): void {
    const until = kind === 'full' ? hold.until : hold.delaysUntil;
    if (reason === this.#reported) return;
    this.#reported = reason;
    const [{ name }, end] = [this.#store, until === Infinity ? '' : ` before ${isoTime(until)}`];
    const what =
      kind === 'full'
        ? `nothing is deleted from ${name}`
        : `deletions from ${name} wait up to ${DELAY_MS / DAY_MS} days`;
    this.#logger.warn(`${what}${end}, because ${reason}. If no other copy is needed, delete ${HOLD_KEY}`);
  }
}
