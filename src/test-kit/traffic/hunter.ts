import type { FaultDecision } from '../api/index.ts';
import type { FaultsOptions } from '../faults/faults.ts';
import type { CheckFactory } from '../../observing/index.ts';
import { PrivateFolder } from '../../base/index.ts';

/** How `ottla hunt` takes part in the traffic of a cluster. It outlasts `clear`, `clearFaults` and `reset`. */
export interface Hunter {
  /** Comes before all other faults. */
  readonly decide: FaultDecision;
  /** Changes a response as no fault can: one topic in the metadata of all, or one record of a batch. */
  readonly replyOf: (api: string, reply: unknown) => unknown;
  readonly onChange: FaultsOptions['onChange'];
  /** Takes the warnings of the initial contents, because a hunt shows no log. */
  readonly onContentsWarning?: (text: string) => void;
  /** Called at the start, and again after each reset. */
  readonly checkOf: CheckFactory;
}

/**
 * This variable has the path of a folder that does not exist yet. A file is needed because the test kits of other languages do not show the
 * output of their broker, and do not pass it variables that begin with `OTTLA_`.
 */
export const OWN_BROKERS_VARIABLE = 'HUNTED_BY_OTTLA';

/** If this process belongs to the command of a hunt, tells the hunt that the command starts brokers of its own. */
export function tellHunt(): void {
  const path = process.env[OWN_BROKERS_VARIABLE];
  try {
    if (path) new PrivateFolder(path).create();
  } catch {
    // The hunt still notices that its own brokers get no record.
  }
}
