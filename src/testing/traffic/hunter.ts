import type { FaultDecision } from '../api/index.ts';
import type { FaultsOptions } from '../faults/faults.ts';
import type { CheckFactory } from '../findings/check.ts';

/** How `ottla hunt` takes part in the traffic of a cluster. It outlasts `clear` and `reset`. */
export interface Hunter {
  /** Comes before all other faults. */
  readonly decide: FaultDecision;
  /** Changes a response as no fault can: one topic in the metadata of all, or one record of a batch. */
  readonly replyOf: (api: string, reply: unknown) => unknown;
  readonly onChange: FaultsOptions['onChange'];
  /** Called at the start, and again after each reset. */
  readonly checkOf: CheckFactory;
}
