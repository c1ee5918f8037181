import type { Clock, FileSystem, Logger, Random } from '../../base/index.ts';
import type { Properties, Voter } from '../../config/index.ts';
import type { Connect } from '../../adapters/network/index.ts';
import type { QuorumStore } from '../../adapters/quorum-store/index.ts';

export interface CandidateOptions {
  readonly fs: FileSystem;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Opens connections to the controller listeners of the other voters. */
  readonly connect: Connect;
  readonly store: QuorumStore;
  /** What the operator must do before the store fails, if anything. */
  readonly storeWarning: () => string | undefined;
  /** `metadata.log.dir`, which the caller has locked. */
  readonly folder: string;
  readonly nodeId: number;
  /** That of the node's folders or of its configs; undefined if the node takes the store's. */
  readonly clusterId: string | undefined;
  /** Including this node, in ascending order of their ids. */
  readonly voters: readonly Voter[];
  /** The node's static configs. */
  readonly properties: Properties;
  /** `log.dirs` */
  readonly dataFolders: readonly string[];
  /** The highest levels with which features start in a new cluster. */
  readonly featureLimits: ReadonlyMap<string, number> | undefined;
  /** Called when this node has become the active controller. Returns a function that is called when that ends. */
  readonly whileLeading: () => () => void;
  /** Called if the node's own folder fails, after which the node must stop. A failure of the store is none. */
  readonly onFailed: (error: Error) => void;
}
