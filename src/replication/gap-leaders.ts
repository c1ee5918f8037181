import { directoryOf, LOST, NO_LEADER, type MetadataImage, type Partition, type Topic } from '../metadata/index.ts';
import type { PartitionLog } from '../storage/index.ts';
import { InterimLeadership } from './interim-leadership.ts';
import type { WithheldReplicas, WithheldReplicasOptions } from './withheld-replicas.ts';

type Options = Pick<WithheldReplicasOptions, 'nodeId' | 'directories' | 'logger'>;

type Replica = Pick<PartitionLog, 'topic' | 'topicId' | 'partition'>;

/** What a handover needs of `ReplicaLogs` and `ReplicaLosses`. */
interface Logs {
  readonly withheld: WithheldReplicas;
  acceptsLoss(topic: string, image: MetadataImage): boolean;
  checkDirectory(log: PartitionLog, partition: Partition, image: MetadataImage): void;
  /** Makes health checks fail until the operator removes the mark. */
  markLoss(replica: Replica): void;
}

/** The logs of this broker that were elected with a gap. Each hands over to a follower, or reports that consumers skip the gap. */
export class GapLeaders {
  readonly #options: Options;
  readonly #logs: Logs;
  /** A log stays here until its loss is accepted, or until it can no longer be elected. */
  readonly #interim = new Map<PartitionLog, InterimLeadership>();

  constructor(options: Options, logs: Logs) {
    this.#options = options;
    this.#logs = logs;
  }

  /** Must be called before the log leads. */
  add(log: PartitionLog, lostFrom: number, partition: Partition, image: MetadataImage): void {
    // The replicas that a reassignment adds have only what they have copied.
    const others = partition.replicas.filter(
      (id) => id !== this.#options.nodeId && !partition.addingReplicas.includes(id),
    );
    if (!this.#mayCopy(log.topic, partition, image)) return this.#leadWithoutHandover(log, lostFrom, others, image);
    this.#interim.set(log, new InterimLeadership(log, lostFrom, others, this.#options.logger));
    this.#options.logger.warn(
      'a log leads although it has lost records: clients wait for a follower that has them, so the brokers of all replicas must run',
      { topic: log.topic, partition: log.partition, lostFrom },
    );
  }

  /** Must be called before the only replica of a partition leads. A tiered one counts too, because uploads lag. */
  checkOnlyReplica(log: PartitionLog, image: MetadataImage): void {
    const { directories } = this.#options;
    const { topic, partition } = log;
    const affected = directories.online.filter(({ incomplete }) => incomplete.wasDestroyed(topic, partition));
    // A folder that is missing in another directory was moved here, unless this log is a new one.
    if (!affected.some((each) => each === directories.directoryOf(log) || log.logEndOffset === 0)) return;
    this.reportOnlyReplica(log, 'synced records', image);
  }

  reportOnlyReplica(replica: Replica, lost: string, image: MetadataImage): void {
    const { topic, partition } = replica;
    if (this.#logs.acceptsLoss(topic, image)) return;
    this.#options.logger.error(
      `an only replica has lost ${lost}: health checks fail until you remove the file "loss" from its -stray folder`,
      { topic, partition },
    );
    this.#logs.markLoss(replica);
  }

  #leadWithoutHandover(log: PartitionLog, lostFrom: number, holders: readonly number[], image: MetadataImage): void {
    this.#warnOfHolders(log, lostFrom, holders);
    if (holders.length === 0 || this.#logs.acceptsLoss(log.topic, image)) return;
    // Before metadata.version 3.7 no replica can be kept out of elections, and the topic does not accept the loss.
    this.#options.logger.error(
      'a log leads with a gap, because a handover needs metadata.version 3.7: health checks fail until you remove the file "loss" from its -stray folder',
      { topic: log.topic, partition: log.partition },
    );
    this.#logs.markLoss(log);
  }

  #warnOfHolders({ topic, partition }: PartitionLog, lostFrom: number, holders: readonly number[]): void {
    if (holders.length === 0) return;
    this.#options.logger.warn(
      'consumers skip lost records that other replicas may have: copy the folders on these brokers to keep them',
      { topic, partition, lostFrom, brokers: holders.join() },
    );
  }

  has(log: PartitionLog): boolean {
    return this.#interim.has(log);
  }

  interimOf(log: PartitionLog): InterimLeadership | undefined {
    return this.#interim.get(log);
  }

  /** Must be called after the roles of an update are assigned. Yields the hosted partitions whose interim leadership has ended. */
  *endInterims(image: MetadataImage): Generator<readonly [Topic, Partition], void, undefined> {
    for (const [log, interim] of this.#interim) {
      const topic = image.topics.byId(log.topicId);
      const partition = topic?.partitions[log.partition];
      const isHosted = topic !== undefined && partition?.replicas.includes(this.#options.nodeId) === true;
      if (isHosted && !this.#advanceInterim(log, interim, partition, image)) continue;
      this.#interim.delete(log);
      if (isHosted) yield [topic, partition];
    }
  }

  /** Returns whether the interim leadership has ended. */
  #advanceInterim(log: PartitionLog, interim: InterimLeadership, state: Partition, image: MetadataImage): boolean {
    const { nodeId, directories, logger } = this.#options;
    const { topic, topicId, partition } = log;
    // A controller may change the directory and the ISR in separate records.
    if (this.#logs.withheld.has(log))
      return directoryOf(state, nodeId) === LOST && (state.leader === NO_LEADER || !state.isr.includes(nodeId));
    if (interim.isWaiting && state.isr.some((id) => id !== nodeId)) {
      // The controller then removes this replica from the ISR, and elects the follower.
      this.#logs.withheld.add({ topic, topicId, partition });
      this.#logs.checkDirectory(log, state, image);
      logger.info('a log with a gap hands over to a follower, and copies from it', { topic, partition });
      return false;
    }
    interim.followers = state.replicas.filter((id) => id !== nodeId && image.brokers.get(id) !== undefined);
    if (interim.followers.length === 0 || !this.#mayCopy(topic, state, image)) interim.acceptLoss();
    if (interim.isWaiting) return false;
    directories.directoryOf(log)?.incomplete.remove((name, index) => name === topic && index === partition);
    logger.error('a log continues without its lost records', { topic, partition, lostFrom: interim.lostFrom });
    this.#warnOfHolders(log, interim.lostFrom, interim.holders);
    return true;
  }

  #mayCopy(topic: string, { replicas, addingReplicas }: Partition, image: MetadataImage): boolean {
    return replicas.length - addingReplicas.length > 1 && this.#logs.withheld.comparesLogs(topic, image);
  }
}
