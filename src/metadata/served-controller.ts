import type { Voter } from '../config/index.ts';
import type { ControllerRequests, Quorum } from './cluster.ts';
import type { ImagePublisher } from './image-publisher.ts';
import type { LogServer } from './log-server.ts';
import type { WaitingCandidates } from './waiting-candidates.ts';

export type ServedLog = Pick<LogServer, 'fetch' | 'fetchSnapshot'>;

/** The voters among which the leader is elected. */
export interface Election {
  readonly voters: readonly Voter[];
  /** The node id of the active controller; undefined if this node knows none. */
  activeId(): number | undefined;
}

/** What a controller's listener serves: the only controller, or one of several candidates. */
export interface ServedController extends ControllerRequests {
  readonly publisher: Pick<ImagePublisher, 'image' | 'subscribe'>;
  /** Undefined for the only controller, which is always active. */
  readonly election?: Election;
  /** Undefined for a candidate. */
  readonly waitingCandidates?: Pick<WaitingCandidates, 'add'>;
  serveLog(): ServedLog;
  /** Only for the active controller. */
  quorum(): Quorum;
}
