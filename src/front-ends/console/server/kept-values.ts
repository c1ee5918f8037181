import { randomUuid, systemClock, systemRandom, type Timer } from '../../../base/index.ts';
import { Refusal } from './refusal.ts';

/** A page asks for the next step at once, unless it was closed, ms. */
const IDLE_MS = 60_000;

/** The state of work that a page drives in steps. */
export class KeptValues<T> {
  readonly #kept = new Map<string, { readonly value: T; readonly timer: Timer }>();

  /** Returns the id of the value. */
  keep(value: T, id = randomUuid(systemRandom)): string {
    this.#kept.set(id, { value, timer: systemClock.after(IDLE_MS, () => this.#kept.delete(id)) });
    return id;
  }

  /** Removes the value. Throws a Refusal if it has expired. */
  take(id: string): T {
    const kept = this.#kept.get(id);
    if (kept === undefined) throw new Refusal('missing', 'the console has waited too long for the next step');
    kept.timer.cancel();
    this.#kept.delete(id);
    return kept.value;
  }
}
