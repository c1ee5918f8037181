import { isDeepStrictEqual } from 'node:util';
import { randomUuid, systemRandom } from '../../../base/index.ts';
import type { Change, Preview } from '../../../admin/index.ts';
import type { Confirmation, Plan } from '../api.ts';
import { Refusal } from './refusal.ts';

/** A dialog asks for a new plan at each keystroke, and confirms only its last one. */
const MAX_KEPT = 200;

/** @param earlier the preview that the user has confirmed, if the call checks whether that one still holds */
type Planner<Shown extends Preview> = (earlier?: Shown) => Promise<Change<Shown>>;

function keepLast<T>(kept: Map<string, T>, id: string, value: T): T {
  kept.set(id, value);
  for (const oldest of kept.keys()) {
    if (kept.size <= MAX_KEPT) break;
    kept.delete(oldest);
  }
  return value;
}

/** The plans that the dialogs of one session show, and the results of those that have run. */
export class PlanStore {
  readonly #confirmations = new Map<string, () => Promise<Confirmation>>();
  readonly #checks = new Map<string, Promise<Confirmation>>();
  readonly #results: Map<string, Promise<string>>;

  /** @param results those of all sessions, because a browser that has lost its connection can come back from another address */
  constructor(results: Map<string, Promise<string>>) {
    this.#results = results;
  }

  async plan<Shown extends Preview>(planner: Planner<Shown>): Promise<Shown & Plan> {
    return this.#keep(planner, await planner());
  }

  /** Runs the plan if it still holds. A repeated call, as after a lost response, gets the result of the first. */
  async confirm(planId: string): Promise<Confirmation> {
    const result = this.#results.get(planId);
    if (result !== undefined) return { done: await result };
    const confirm = this.#confirmations.get(planId);
    if (confirm === undefined) throw new Refusal('missing', 'the preview has expired');
    const check = this.#checks.get(planId) ?? confirm().finally(() => this.#checks.delete(planId));
    this.#checks.set(planId, check);
    return check;
  }

  /** Runs a change only at the first call with this id. */
  once(id: string, run: () => Promise<string>): Promise<string> {
    return this.#results.get(id) ?? keepLast(this.#results, id, run());
  }

  #keep<Shown extends Preview>(planner: Planner<Shown>, { shown, basis, run }: Change<Shown>): Shown & Plan {
    const planId = randomUuid(systemRandom);
    keepLast(this.#confirmations, planId, async () => {
      const now = await planner(shown);
      this.#confirmations.delete(planId);
      const isFree = (shown.obstacle ?? now.shown.obstacle) === undefined;
      const holds = isFree && now.outdatesEarlier !== true && isDeepStrictEqual(basis, now.basis);
      return holds ? { done: await this.once(planId, run) } : { plan: this.#keep(planner, now) };
    });
    return { ...shown, planId };
  }
}
