import type { MetadataImage, Partition } from '../metadata/index.ts';
import type { PartitionLog } from '../storage/index.ts';
import type { WithheldReplicas, WithheldReplicasOptions } from './withheld-replicas.ts';

type Options = Pick<WithheldReplicasOptions, 'nodeId' | 'directories'>;

interface Joining extends Pick<PartitionLog, 'topic' | 'topicId' | 'partition'> {
  /** The end of the records from before the election. */
  readonly endOffset: number;
}

export const hasRecords = (log: PartitionLog): boolean => log.logEndOffset > log.logStartOffset;

/**
 * Notes the followers for which a leader with a gap may not have waited. No Fetch response shows a gap, so they may have the only copy
 * of its records even in the ISR. A leader waits for a follower while its broker is registered and the topic compares logs.
 */
export class UnawaitedFollowers {
  readonly #options: Options;
  readonly #withheld: WithheldReplicas;
  /** The followers that have not been in the ISR since the election of `completeSinceEpoch`, by topic id and partition. */
  readonly #joining = new Map<string, Joining>();
  /** The logs that were empty after that election, with its epoch. They have only records that they copied from the leader. */
  readonly #emptyIn = new WeakMap<PartitionLog, number>();

  constructor(options: Options, withheld: WithheldReplicas) {
    this.#options = options;
    this.#withheld = withheld;
  }

  /** Whether the log has all its records from before the election of a leader that may lack some of them. */
  precedesIncompleteLeader(log: PartitionLog, { completeSinceEpoch }: Partition): boolean {
    const knownEpoch = Math.max(log.latestEpoch, this.#emptyIn.get(log) ?? 0);
    return completeSinceEpoch > knownEpoch && hasRecords(log);
  }

  /** Must be called with each state of a partition in which a log follows. */
  checkFollowing(log: PartitionLog, state: Partition): void {
    const { nodeId } = this.#options;
    if (state.completeSinceEpoch > 0 && !hasRecords(log)) this.#emptyIn.set(log, state.completeSinceEpoch);
    if (
      !this.precedesIncompleteLeader(log, state) ||
      state.isr.includes(nodeId) ||
      state.addingReplicas.includes(nodeId)
    )
      return;
    const { topic, topicId, partition, logEndOffset: endOffset } = log;
    this.#joining.set(`${topicId}-${partition}`, { topic, topicId, partition, endOffset });
  }

  /** Must be called after each metadata update, before the lists of the directories are stored. */
  checkUpdate(image: MetadataImage, isStarting: boolean): void {
    const { nodeId, directories } = this.#options;
    // A broker that was away cannot know whether it was unregistered, or a loss was accepted, in the meantime.
    const wasAway = isStarting || image.brokers.get(nodeId)?.fenced !== false;
    for (const [key, { topic, topicId, partition, endOffset }] of this.#joining) {
      const state = image.topics.byId(topicId)?.partitions[partition];
      const log = state?.replicas.includes(nodeId) === true ? directories.log(topic, partition) : undefined;
      const isAwaited = !wasAway && this.#withheld.comparesLogs(topic, image);
      if (log !== undefined && !isAwaited) directories.directoryOf(log)?.compared.keepBefore(log, endOffset);
      if (log === undefined || !isAwaited || state?.isr.includes(nodeId) === true) this.#joining.delete(key);
    }
  }
}
