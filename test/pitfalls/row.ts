import type { Stage } from './stage.ts';

/** A known incompatibility, and a test that a broker does not have it. */
export interface Row {
  /** `C-12`, or `probe` for a behaviour without a known incompatibility. */
  readonly id: string;
  /** The correct behaviour. */
  readonly what: string;
  /** Throws if the broker has the incompatibility. */
  readonly run: (stage: Stage) => Promise<void>;
}

export const row = (id: string, what: string, run: Row['run']): Row => ({ id, what, run });
