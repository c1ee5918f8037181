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

/** An incompatibility in a feature that Ottla does not support yet. */
export interface Waiting {
  readonly id: string;
  readonly what: string;
  /** The missing feature. */
  readonly for: 'share groups';
  /** An API that is advertised when the feature is supported. */
  readonly api: number;
}
