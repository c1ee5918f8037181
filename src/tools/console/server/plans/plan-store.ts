import { isDeepStrictEqual } from 'node:util';
import { randomUuid, systemRandom } from '../../../../base/index.ts';
import type { Confirmation, Plan } from '../../api.ts';
import { Refusal } from '../refusal.ts';

/** A dialog asks for a new plan at each keystroke, and confirms only its last one. */
const MAX_PLANS = 200;

/** A change, as it follows from a request and from the cluster as it is now. */
export interface Change<Shown extends Plan = Plan> {
  readonly shown: Omit<Shown, 'planId'>;
  /** What must not have changed when the user confirms. */
  readonly basis: unknown;
  /** Set if the planner has found that the earlier plan no longer holds, although its basis may be the same. */
  readonly outdatesEarlier?: boolean;
  /** Resolves to a sentence about the result. */
  readonly run: () => Promise<string>;
}

/** @param earlier the plan that the user has confirmed, if the call checks whether that one still holds */
export type Planner<Shown extends Plan> = (earlier?: Omit<Shown, 'planId'>) => Promise<Change<Shown>>;

/** The plans that the dialogs of one session show. */
export class PlanStore {
  readonly #confirmations = new Map<string, () => Promise<Confirmation>>();

  async plan<Shown extends Plan>(planner: Planner<Shown>): Promise<Shown> {
    return this.#keep(planner, await planner());
  }

  /** Runs the plan if it still holds. Rejects with a Refusal if it is unknown or has run. */
  async confirm(planId: string): Promise<Confirmation> {
    const confirm = this.#confirmations.get(planId);
    if (confirm === undefined) throw new Refusal('missing', 'the preview has expired, and nothing was changed');
    this.#confirmations.delete(planId);
    return confirm();
  }

  #keep<Shown extends Plan>(planner: Planner<Shown>, { shown, basis, run }: Change<Shown>): Shown {
    const planId = randomUuid(systemRandom);
    this.#confirmations.set(planId, async () => {
      const now = await planner(shown);
      const isFree = (shown.obstacle ?? now.shown.obstacle) === undefined;
      const holds = isFree && now.outdatesEarlier !== true && isDeepStrictEqual(basis, now.basis);
      return holds ? { done: await run() } : { plan: this.#keep(planner, now) };
    });
    for (const oldest of this.#confirmations.keys()) {
      if (this.#confirmations.size <= MAX_PLANS) break;
      this.#confirmations.delete(oldest);
    }
    return { ...shown, planId } as Shown;
  }
}
