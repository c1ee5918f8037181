import type { Client } from '../../../client/index.ts';
import type { RegistryClient } from '../../../schemas/serde/index.ts';

/** The cluster that is compared with contents. */
export interface Cluster {
  readonly client: Client;
  /** Called only for contents with schemas. */
  readonly registry: () => Promise<RegistryClient>;
  /** Takes what the user should know, and is no difference. */
  readonly note: (text: string) => void;
  /** Called for an existing topic whose replicas in the contents are more than the brokers. */
  readonly onTooFewBrokers?: () => void;
}

/** How a cluster differs from contents. */
export type Difference = {
  /** Such as `topic orders`. */
  readonly resource: string;
  /** The change, or why there is none. */
  readonly text: string;
  /** Whether the text ends with a command, which needs the flags of a connection. */
  readonly endsWithCommand?: boolean;
} & (
  | { readonly kind: 'change'; readonly apply: () => Promise<unknown> }
  /**
   * `impossible`: the cluster cannot become as the file says. `kept`: it has more than the file, and nothing is deleted. `drift`: it
   * has other rules than the file's `cluster`.
   */
  | { readonly kind: 'impossible' | 'kept' | 'drift' }
);
