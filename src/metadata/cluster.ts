import type { ControllerApi, ControllerApis } from './controller/index.ts';
import type { MetadataListener } from './delta.ts';
import type { MetadataImage } from './image.ts';
import type { QuorumVoters } from './quorum-voters.ts';

/** A node that reads the metadata log: a voter of the quorum or an observer. */
export interface QuorumReplica {
  readonly id: number;
  /** Uuid of its metadata log directory; zeros if unknown. */
  readonly directoryId: string;
  readonly logEndOffset: number;
  /** Wall clock time of its last Fetch, ms; -1 if there was none. */
  readonly lastFetchMs: number;
  /** Wall clock time at which it last had the whole log, ms; -1 if never. */
  readonly lastCaughtUpMs: number;
}

/** The state of the metadata quorum on its leader. */
export interface Quorum extends QuorumVoters {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
  /** The other voters. */
  readonly standbys: readonly QuorumReplica[];
  readonly observers: readonly QuorumReplica[];
  /** For `cluster health`. */
  readonly warning?: string | undefined;
}

/** Sends requests to the active controller. */
export interface ControllerRequests {
  /**
   * Resolves when the outcome is committed. If the controller is on this node, all metadata listeners have handled the
   * outcome too; otherwise, the metadata may arrive later. Rejects if no controller responds: with NotCoordinatorError
   * for a controller on this node, with NodeUnavailableError for one on another node.
   */
  request<Api extends ControllerApi>(
    api: Api,
    request: ControllerApis[Api]['request'],
  ): Promise<ControllerApis[Api]['response']>;
}

/** A broker's access to its cluster: the metadata, and the active controller on this node or on another. */
export interface Cluster extends ControllerRequests {
  /** The epoch of this process's registration. The metadata may have that of a later process with the same id. */
  readonly brokerEpoch: number;
  /** The latest metadata that all listeners have handled. */
  image(): MetadataImage;
  /** Calls `listener` with the current metadata, then with each change. Returns a function that removes it. */
  subscribe(listener: MetadataListener): () => void;
  /**
   * Reports an offline log directory of this broker to the controller, which elects other leaders for the partitions in
   * it if possible. Rejects as `request` does.
   */
  directoryFailed(directoryId: string): Promise<void>;
  /** Reports the cordoned log directories to the controller. Rejects as `request` does. */
  cordon(directoryIds: readonly string[]): Promise<void>;
  /**
   * Stops following the metadata. With `fence`, requests a controlled shutdown first, so that other brokers take over
   * the partitions.
   */
  close(options?: { readonly fence?: boolean }): Promise<void>;
}
