/** What a change will do. The server computes a plan, a dialog shows it, and `confirm` runs exactly that plan. */

export interface Plan {
  /** Names the plan in `confirm`. It runs once, however often it is confirmed. */
  readonly planId: string;
  /** Whole sentences. */
  readonly effects: readonly string[];
  readonly losesRecords: boolean;
  /** Why the plan cannot run now. */
  readonly obstacle?: string | undefined;
}

/** The sentence about the result; or, if the plan no longer holds and nothing was changed, the plan that holds now. */
export type Confirmation = { readonly done: string } | { readonly plan: Plan };
