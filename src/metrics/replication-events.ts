import { RECOVERING, type MetadataDelta, type MetadataImage, type Partition } from '../metadata/index.ts';

/** Counts events of replication in the changes of the metadata. */
export class ReplicationEvents {
  /** Of the partitions that this broker leads. For `lag` the leader removed a follower, otherwise the controller did. */
  readonly isrShrinks = { lag: 0, broker_left: 0 };
  isrExpansions = 0;
  /** Of the whole cluster. */
  uncleanElections = 0;
  readonly #nodeId: number;

  constructor(nodeId: number) {
    this.#nodeId = nodeId;
  }

  apply(delta: MetadataDelta, image: MetadataImage): void {
    for (const { before: topic, partitions } of delta.topics.changed)
      for (const after of partitions) {
        const before = topic?.partitions[after.index];
        if (before === undefined) continue;
        if (after.leaderRecoveryState === RECOVERING && after.leader >= 0 && after.leader !== before.leader)
          this.uncleanElections++;
        else if (after.leader === this.#nodeId) this.#countIsrChange(before, after, image);
      }
  }

  #countIsrChange(before: Partition, after: Partition, { brokers }: MetadataImage): void {
    if (before.leader === after.leader && after.isr.some((id) => !before.isr.includes(id))) this.isrExpansions++;
    const removed = before.isr.filter((id) => !after.isr.includes(id) && after.replicas.includes(id));
    if (removed.length === 0) return;
    const isRunning = (id: number): boolean =>
      brokers.get(id)?.fenced === false && brokers.get(id)?.inControlledShutdown === false;
    this.isrShrinks[before.leader === after.leader && removed.some(isRunning) ? 'lag' : 'broker_left']++;
  }
}
