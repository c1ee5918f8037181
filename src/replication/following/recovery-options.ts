import type { Logger } from '../../base/index.ts';
import type { Peers } from '../../adapters/network/index.ts';
import type { LogDirectories } from '../../storage/index.ts';
import type { WithheldReplica } from '../withheld-replicas.ts';
import type { ElectionContext } from './elect-replica.ts';

export interface LeaderRecoveryOptions extends ElectionContext {
  readonly directories: LogDirectories;
  /** The replicas on this broker that are kept out of elections. */
  readonly withheld: () => readonly WithheldReplica[];
  /** Lets the controller elect a withheld replica. */
  readonly release: (replica: WithheldReplica) => void;
  readonly peers: Peers;
  readonly logger: Logger;
}
