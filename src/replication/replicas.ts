import { inSlices, type Clock, type Logger, type WaitingWork } from '../base/index.ts';
import {
  ConfigResourceType,
  directoryOf,
  NO_LEADER,
  UNASSIGNED,
  type MetadataDelta,
  type MetadataImage,
  type Partition,
  type Topic,
} from '../metadata/index.ts';
import type { LogDirectories, LogDirectory, PartitionLog } from '../storage/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { DeferredLeaders, openingMs } from './deferred-leaders.ts';
import { Following, type FollowingSettings } from './following/following.ts';
import { HostedReplicas, type HostedReplica, type ReplicaCounts } from './hosted-replicas.ts';
import type { LeaderContext } from './in-sync-replicas.ts';
import { PartitionLeader, type LeaderTraffic } from './leader.ts';
import type { RemoteTier, ResumeLog } from './remote-tier.ts';
import type { ReplicationThrottles } from './replication-throttle.ts';
import { BrokerTraffic, TopicTraffic } from './topic-traffic.ts';
import { ReplicaLogs, type ReplicaLogsOptions } from './replica-logs.ts';
import { ReplicaMoves, type ReplicaMovesOptions } from './replica-moves.ts';
import { SavedLosses } from './saved-losses.ts';
import type { WithheldReplica } from './withheld-replicas.ts';

/** Notified when this broker becomes leader of a partition or stops leading it.  */
export interface LeadershipListener {
  elected(topic: string, partition: number, leader: PartitionLeader): void;
  resigned(topic: string, partition: number): void;
}

export interface ReplicasOptions
  extends ReplicaLogsOptions, Omit<ReplicaMovesOptions, 'delaysMove'>, Omit<LeaderContext, 'broker'> {
  readonly following: FollowingSettings;
  /** Limit the replication traffic that leaders send and followers receive. */
  readonly throttles: ReplicationThrottles;
  readonly openFileLimit?: (() => number | undefined) | undefined;
}

/** The partitions with a replica on this broker, according to the metadata (Kafka's ReplicaManager). */
export class Replicas {
  /** Traffic of all topics. */
  readonly traffic = new BrokerTraffic();
  /** Set if the broker has remote storage. */
  remoteTier: RemoteTier | undefined;
  resumeLog: ResumeLog | undefined;
  readonly #nodeId: number;
  readonly #directories: LogDirectories;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #logs: ReplicaLogs;
  readonly #moves: ReplicaMoves;
  readonly #savedLosses: SavedLosses;
  readonly #leaderContext: LeaderContext;
  readonly #followingSettings: FollowingSettings;
  readonly #throttles: ReplicationThrottles;
  readonly #openFileLimit: ReplicasOptions['openFileLimit'];
  /** Undefined until this broker follows another one. */
  #following: Following | undefined;
  readonly #hosted = new HostedReplicas();
  /** By topic, for topics with a leader on this broker. */
  readonly #topicTraffic = new Map<string, TopicTraffic>();
  /** The latest metadata, which may not be applied completely. */
  #image: MetadataImage | undefined;
  /** The names of the topics that are deleted in those metadata, but may still have replicas in `#hosted`. */
  #deleting = new Set<string>();
  readonly #listeners: LeadershipListener[] = [];
  readonly #deferred = new DeferredLeaders();
  /** Set while deferred partitions are opened. */
  #opening: Promise<void> | undefined;
  #loaded = false;

  constructor(options: ReplicasOptions) {
    this.#nodeId = options.nodeId;
    this.#directories = options.directories;
    this.#clock = options.clock;
    this.#logger = options.logger;
    this.#logs = new ReplicaLogs(options);
    this.#savedLosses = new SavedLosses(options);
    this.#moves = new ReplicaMoves({ ...options, delaysMove: (log) => this.#logs.delaysMove(log) });
    // The metadata that are being applied, because the high watermark depends on whether a follower is fenced in them.
    this.#leaderContext = { ...options, broker: (id) => this.#image?.brokers.get(id) };
    this.#followingSettings = options.following;
    this.#throttles = options.throttles;
    this.#openFileLimit = options.openFileLimit;
    options.directories.onOffline((directory) => this.#directoryFailed(directory));
  }

  /** Listeners must be added before the first `apply`. */
  onLeadership(listener: LeadershipListener): void {
    this.#listeners.push(listener);
  }

  /** The leader of a partition, or the Kafka error code for a partition that is unknown or led by another broker. */
  leader(topic: string, partition: number): PartitionLeader | number {
    const replica = this.replica(topic, partition);
    return typeof replica === 'number' || replica instanceof PartitionLeader
      ? replica
      : ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }

  /** The replica of a partition on this broker, leader or follower, or a Kafka error code. */
  replica(topic: string, partition: number): HostedReplica | number {
    const known = this.#hosted.get(topic, partition);
    if (known !== undefined) return known;
    if (this.#deferred.start(topic, partition)) return this.replica(topic, partition);
    const isElsewhere = this.#image?.topics.byName(topic)?.partitions[partition] !== undefined;
    return isElsewhere ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }

  /** Whether this broker has a replica of the partition. Unlike `replica`, it opens no deferred log. */
  hosts(topic: string, partition: number): boolean {
    return this.#hosted.get(topic, partition) !== undefined || this.#deferred.has(topic, partition);
  }

  /** The end of a log that waits for a repair or a leader; undefined for other logs. */
  damagedEndOf(topic: string, partition: number): WithheldReplica['damagedEnd'] {
    return this.#logs.withheld.damagedEndOf({ topicId: this.#image?.topics.byName(topic)?.id ?? '', partition });
  }

  /** The name of a topic; undefined if it is unknown, or the name still leads to the replicas of a deleted one. */
  topicName(topicId: string): string | undefined {
    const name = this.#image?.topics.byId(topicId)?.name;
    return name === undefined || this.#deleting.has(name) ? undefined : name;
  }

  /**
   * Defined while the logs that the start has deferred are opened. Must be awaited before the logs of the directories are listed.
   * The lists of this class are always complete, but block the event loop before that.
   */
  get opening(): Promise<void> | undefined {
    return this.#opening;
  }

  leaders(): PartitionLeader[] {
    this.#deferred.startAll();
    return this.#hosted.replicas().filter((replica) => replica instanceof PartitionLeader);
  }

  /** The logs of all leaders and followers. */
  logs(): PartitionLog[] {
    this.#deferred.startAll();
    return this.#hosted.replicas().map(({ log }) => log);
  }

  /** Traffic of each topic that has or had a leader on this broker. */
  get topicTraffic(): ReadonlyMap<string, TopicTraffic> {
    this.#deferred.startAll();
    return this.#topicTraffic;
  }

  /** Number of replicas and leaders on this broker, and of replicas that are offline because of a disk failure. */
  get counts(): ReplicaCounts {
    this.#deferred.startAll();
    return this.startedCounts;
  }

  /** Like `counts`, without opening deferred logs. */
  get startedCounts(): ReplicaCounts {
    return this.#hosted.counts;
  }

  /** Number of replicas in service whose logs have known damage. Opens no deferred logs. */
  get damagedLogs(): number {
    return this.#hosted.replicas().filter(({ log }) => this.isDamaged(log)).length;
  }

  isDamaged(log: PartitionLog): boolean {
    return this.#logs.losses.isDamaged(log);
  }

  #mustFollow(partitions: readonly Partition[]): boolean {
    return partitions.some(({ replicas }) => replicas.length > 1 && replicas.includes(this.#nodeId));
  }

  #newFollowing(): Following {
    return new Following({
      ...this.#followingSettings,
      nodeId: this.#nodeId,
      brokerEpoch: this.#leaderContext.brokerEpoch,
      addressOf: (id) => (this.#image === undefined ? undefined : this.#followingSettings.addressOf(id, this.#image)),
      throttle: this.#throttles.follower,
      remoteTier: () => this.remoteTier,
      storeLogStarts: (raised) => this.checkpointLogStartsLater(raised),
      checkpointRecovery: () => this.#directories.checkpointRecoveryPointsLater(),
      clock: this.#clock,
      logger: this.#logger,
    });
  }

  /**
   * Opens, deletes and configures logs, and changes the roles of replicas, according to new metadata; a `MetadataListener`. The
   * first call does all its work synchronously, because no client is connected yet.
   */
  apply(delta: MetadataDelta, image: MetadataImage): Promise<void> | undefined {
    if (this.#following === undefined && delta.topics.changed.some(({ partitions }) => this.#mustFollow(partitions)))
      this.#following = this.#newFollowing();
    this.#image = image;
    this.#deleting = new Set(delta.topics.deleted.map(({ name }) => name));
    const steps = this.#steps(delta, image);
    if (this.#loaded) return inSlices(this.#clock, steps);
    while (steps.next().done !== true);
    this.#logs.setStraysAside(image);
    this.#moves.openInterrupted();
    this.#loaded = true;
    if (!this.#deferred.isEmpty)
      this.#opening = this.#deferred.startAllLater(this.#clock).finally(() => (this.#opening = undefined));
    return undefined;
  }

  /** Must be awaited after the first `apply`, before this broker is unfenced: the directories decide which replicas can be elected. */
  directoriesReported(): Promise<void> | undefined {
    return this.#logs.reportedAtStart;
  }

  *#steps(delta: MetadataDelta, image: MetadataImage): WaitingWork {
    const isOfPartitions = delta.topics.changed.length + delta.topics.deleted.length + delta.configs.changed.length > 0;
    if (isOfPartitions && this.#opening !== undefined) yield this.#opening;
    const deferFromMs = this.#mayDefer ? this.#clock.elapsed() + openingMs(delta, this.#openFileLimit) : Infinity;
    if (delta.topics.deleted.length > 0) yield* this.#deleteTopics(delta.topics.deleted);
    this.#configureThrottles(delta, image);
    const removed: PartitionLog[] = [];
    for (const { after, partitions } of delta.topics.changed) {
      for (const partition of partitions) {
        if (this.#loaded) yield* this.#preparingRole(after, partition);
        if (this.#logs.isClosed) return;
        if (!partition.replicas.includes(this.#nodeId)) removed.push(...this.#remove(after.name, partition.index));
        else if (this.#clock.elapsed() < deferFromMs || !this.#logs.needsNoCheck(after, partition))
          this.#assignRole(after, partition, image);
        else this.#deferred.add(after.name, partition.index, () => this.#assignRole(after, partition, image));
        yield;
      }
    }
    yield* this.#logs.delete(removed);
    yield* this.#reconfigure(delta, image);
    if (this.#logs.isClosed) return;
    yield* this.#logs.finishUpdate(image);
    if (this.#logs.isClosed) return;
    this.#following?.settle();
    this.#following?.recoverLeaders({
      directories: this.#directories,
      image: () => this.#image ?? image,
      withheld: () => this.#logs.withheld.all(),
      release: (replica) => this.#logs.release(replica),
    });
  }

  /** Waits until a change of the replica's role needs no sync or scan on the event loop. */
  *#preparingRole(topic: Topic, partition: Partition): WaitingWork {
    if (yield* this.#logs.settingDamageAside(topic, partition)) this.#hosted.delete(topic.name, partition.index);
    const known = this.#hosted.get(topic.name, partition.index);
    if (typeof known === 'object' && !(known instanceof PartitionLeader) && known.lostFrom !== undefined)
      yield* this.#logs.losses.preparingTruncationAtLoss(known);
    yield* this.#hosted.untilReleased(topic.name, partition.index, partition);
  }

  /** Tiered storage lists all logs from its start on. */
  get #mayDefer(): boolean {
    return !this.#loaded && this.remoteTier === undefined;
  }

  /** Ends all leaderships; the owner of the logs closes them. */
  close(): void {
    this.#logs.close();
    this.#deferred.cancel();
    for (const replica of this.#hosted.replicas()) this.#end(replica, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    this.#following?.close();
    this.#hosted.clear();
  }

  #assignRole(topic: Topic, partition: Partition, image: MetadataImage): void {
    const known = this.#hosted.get(topic.name, partition.index);
    // The replica stays offline until the next start, when the directory may be available again.
    if (known === ErrorCode.KAFKA_STORAGE_ERROR) return;
    const former = typeof known === 'number' ? undefined : known;
    if (partition.leader === this.#nodeId) {
      if (former instanceof PartitionLeader) former.update(partition);
      else this.#lead(topic, partition, image, former);
    } else if (this.#following !== undefined && partition.replicas.length > 1) {
      this.#follow(this.#following, topic, partition, image, former);
    } else {
      this.#hosted.set(topic.name, partition.index, ErrorCode.NOT_LEADER_OR_FOLLOWER);
      if (former !== undefined) this.#end(former, ErrorCode.NOT_LEADER_OR_FOLLOWER);
      if (known !== undefined) return;
      // The only replica is elected when the controller knows its directory, which is a new one after a disk was replaced.
      const log = this.#logs.open(topic, partition, image);
      if (typeof log === 'number') this.#hosted.set(topic.name, partition.index, log);
      else this.#logs.checkDirectory(log, partition, image);
    }
  }

  #lead(topic: Topic, partition: Partition, image: MetadataImage, former: HostedReplica | undefined): void {
    if (former !== undefined) this.#end(former, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const log = this.#logs.open(topic, partition, image);
    if (typeof log === 'number') return this.#hosted.set(topic.name, partition.index, log);
    this.#logs.checkDirectory(log, partition, image);
    this.#logs.losses.checkElected(log, partition, image);
    const isCurrent = (): boolean =>
      !this.#logs.isClosed &&
      this.#image?.topics.byId(topic.id)?.partitions[partition.index]?.partitionEpoch === partition.partitionEpoch &&
      this.replica(topic.name, partition.index) === ErrorCode.NOT_LEADER_OR_FOLLOWER;
    const resuming = this.resumeLog?.(log, {
      leaderEpoch: partition.leaderEpoch,
      isOnlyReplica: partition.replicas.length === 1,
      hasLostRecords: this.#logs.losses.incompleteTiered.has(log),
      isCurrent,
    });
    if (resuming === undefined) return this.#startLeader(log, partition);
    this.#hosted.set(topic.name, partition.index, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    void resuming.then(() => {
      if (!isCurrent()) return;
      // Its configs may have changed in the meantime.
      this.#logs.configure(topic.name, this.#image ?? image, [{ log }]);
      this.#startLeader(log, partition);
    });
  }

  #startLeader(log: PartitionLog, partition: Partition): void {
    const leader = new PartitionLeader(log, partition, this.#leaderContext, this.#trafficOf(log.topic));
    this.#logs.losses.incompleteTiered.delete(log);
    this.#hosted.set(log.topic, partition.index, leader);
    for (const listener of this.#listeners) listener.elected(log.topic, partition.index, leader);
    this.#moves.resume(leader);
  }

  #follow(
    following: Following,
    topic: Topic,
    partition: Partition,
    image: MetadataImage,
    former: HostedReplica | undefined,
  ): void {
    const isLeaving = image.brokers.get(this.#nodeId)?.inControlledShutdown === true;
    // During a controlled shutdown, this broker fetches only from partitions with it in the ISR, because their commits wait for
    // it.
    const isNeeded = !isLeaving || (partition.leader !== NO_LEADER && partition.isr.includes(this.#nodeId));
    if (former !== undefined && !(former instanceof PartitionLeader)) {
      const isNewEpoch = former.update(partition);
      const hadLoss = former.lostFrom !== undefined;
      this.#logs.losses.truncateAtLoss(former);
      this.#logs.losses.checkCopied(former.log, partition, image);
      if (!isNeeded) following.stop(former);
      else if (isNewEpoch || hadLoss) following.start(former);
      // One update can remove a replica and add it again. The controller then knows neither its directory nor the target of its move.
      if (isNewEpoch && directoryOf(partition, this.#nodeId) === UNASSIGNED) {
        this.#moves.interrupt(former);
        this.#logs.checkDirectory(former.log, partition, image);
        this.#moves.resume(former);
      }
      return;
    }
    if (former !== undefined) this.#end(former, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const log = this.#logs.open(topic, partition, image);
    if (typeof log === 'number') return this.#hosted.set(topic.name, partition.index, log);
    const follower = following.follower({
      log,
      partition,
      traffic: this.#trafficOf(topic.name),
      keepsCommitted: (name) => !this.#logs.losses.acceptsLoss(name, this.#image ?? image),
      onTruncated: (truncated) => this.#moves.truncated(truncated),
      onDamaged: (damaged, error) => this.#takeOffline(damaged, error),
    });
    this.#hosted.set(topic.name, partition.index, follower);
    this.#logs.checkDirectory(log, partition, image);
    this.#logs.losses.truncateAtLoss(follower);
    if (isNeeded) following.start(follower);
    this.#moves.resume(follower);
  }

  /** Ends the role of a replica. */
  #end(replica: HostedReplica, errorCode: number): void {
    const { topic, partition } = replica.log;
    this.#moves.interrupt(replica);
    if (replica instanceof PartitionLeader) for (const listener of this.#listeners) listener.resigned(topic, partition);
    else this.#following?.stop(replica);
    replica.end(errorCode);
  }

  /** Ends a replica that is no longer assigned to this broker. Returns its log, if it is open. */
  #remove(topic: string, partition: number): readonly PartitionLog[] {
    const replica = this.#hosted.get(topic, partition);
    if (replica === undefined) return [];
    this.#hosted.delete(topic, partition);
    // A replica that is offline or has no leader may still have an open log.
    const log = typeof replica === 'number' ? this.#directories.logOrFuture(topic, partition) : replica.log;
    if (log === undefined) return [];
    if (typeof replica !== 'number') {
      this.#moves.cancel(replica);
      this.#end(replica, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    this.#logger.info('removing a replica that is now on other brokers', { topic, partition });
    return [log];
  }

  #trafficOf(topic: string): LeaderTraffic {
    let traffic = this.#topicTraffic.get(topic);
    if (traffic === undefined) this.#topicTraffic.set(topic, (traffic = new TopicTraffic()));
    return { topic: traffic, broker: this.traffic };
  }

  /** Deletes all logs together, because each deletion ends with a checkpoint of all others. */
  *#deleteTopics(topics: readonly Topic[]): WaitingWork {
    const logs: PartitionLog[][] = [];
    for (const { name } of topics) {
      logs.push(yield* this.#endTopic(name));
      if (this.#logs.isClosed) return;
    }
    yield* this.#logs.delete(logs.flat());
    const topicIds = new Set(topics.map(({ id }) => id));
    for (const directory of this.#directories.online)
      if (!this.#logs.isClosed) yield directory.deleteUnopened(topicIds);
  }

  /** Ends the replicas of a deleted topic. Returns their logs. */
  *#endTopic(name: string): WaitingWork<PartitionLog[]> {
    for (const index of this.#hosted.partitionsOf(name)) yield* this.#hosted.untilReleased(name, index);
    if (this.#logs.isClosed) return [];
    const replicas = this.#hosted.replicasOf(name);
    // Includes the logs of partitions without a leader, for which this broker has no replica in `#hosted`.
    const logs = [...this.#hosted.partitionsOf(name)].flatMap((id) => this.#directories.logOrFuture(name, id) ?? []);
    // Waiting requests must not find the partition when they are notified.
    this.#hosted.deleteTopic(name);
    this.#deleting.delete(name);
    this.#topicTraffic.delete(name);
    for (const replica of replicas) {
      this.#moves.cancel(replica);
      // A roll may have begun during the wait for another partition.
      while (replica.log.released !== undefined) yield replica.log.released;
      this.#end(replica, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      yield;
      if (this.#logs.isClosed) return [];
    }
    return logs;
  }

  /** The log is not emptied and copied again, because its replica may be in the ISR, and be elected meanwhile. */
  #takeOffline(log: PartitionLog, error: Error): void {
    const { topic, partition } = log;
    this.#logger.error('cannot truncate a damaged log: stop the broker and run `ottla log repair`', {
      topic,
      partition,
      error,
    });
    log.failAlone();
    // The truncation may be a part of a change of the replica's role.
    this.#clock.endOfTurn(() => {
      const replica = this.#hosted.get(topic, partition);
      if (typeof replica !== 'object' || replica.log !== log) return;
      this.#hosted.set(topic, partition, ErrorCode.KAFKA_STORAGE_ERROR);
      this.#end(replica, ErrorCode.KAFKA_STORAGE_ERROR);
      if (this.#image !== undefined) this.#logs.reportFailed(log, this.#image);
    });
  }

  /** Partitions in the failed directory answer with KAFKA_STORAGE_ERROR. */
  #directoryFailed(directory: LogDirectory): void {
    this.#deferred.cancel();
    this.#moves.directoryFailed(directory);
    for (const replica of this.#hosted.replicas()) {
      const { topic, partition } = replica.log;
      if (directory.log(topic, partition) !== replica.log) continue;
      this.#hosted.set(topic, partition, ErrorCode.KAFKA_STORAGE_ERROR);
      this.#end(replica, ErrorCode.KAFKA_STORAGE_ERROR);
    }
  }

  /** Removes lagging followers from the in-sync replicas. Called every half `replica.lag.time.max.ms`. */
  removeLagging(): void {
    for (const replica of this.#hosted.replicas())
      if (replica instanceof PartitionLeader) replica.replicas?.removeLagging();
  }

  /**
   * Writes the high watermarks, which are the initial ones after a restart. A single node does not need them, because all its
   * records are committed.
   */
  checkpointHighWatermarks(): void {
    if (this.#following !== undefined) void this.#directories.checkpointHighWatermarksLater();
  }

  /** Writes the log start offsets, so that deleted records stay deleted after a crash. */
  checkpointLogStartsLater(raised?: readonly PartitionLog[]): Promise<void> {
    return this.#directories.checkpointLogStartsLater(raised);
  }

  /** Removes the marks of saved records that are all in the log again. Called periodically. */
  compareSaved(): void {
    void this.#savedLosses.compare();
  }

  /** Lets a withheld replica take part in elections. Returns a Kafka error code. */
  release(topic: string, partition: number): number {
    const replica = this.replica(topic, partition);
    return typeof replica === 'number' ? replica : this.#logs.releaseOnRequest(replica.log);
  }

  /** Moves a replica to another log directory, given by its absolute path (AlterReplicaLogDirs). Returns a Kafka error code. */
  move(topic: string, partition: number, path: string): number {
    const directory = this.#moves.target(topic, partition, path);
    if (typeof directory === 'number') return directory;
    const replica = this.replica(topic, partition);
    if (typeof replica === 'number') this.#logs.prefer(topic, partition, directory);
    if (replica === ErrorCode.NOT_LEADER_OR_FOLLOWER) return ErrorCode.REPLICA_NOT_AVAILABLE;
    return typeof replica === 'number' ? replica : this.#moves.move(replica, directory);
  }

  #configureThrottles(delta: MetadataDelta, { configs }: MetadataImage): void {
    for (const { type, name } of delta.configs.changed)
      if (type === ConfigResourceType.topic) this.#throttles.configure(name, configs.of(type, name));
  }

  /** Applies changed topic configs, and changed broker configs, which are the defaults of all topics. */
  *#reconfigure(delta: MetadataDelta, image: MetadataImage): WaitingWork {
    const changed = new Set<string>();
    for (const { type, name } of delta.configs.changed) {
      if (type === ConfigResourceType.topic) changed.add(name);
      else if (type === ConfigResourceType.broker) for (const topic of this.#hosted.topics()) changed.add(topic);
    }
    if (delta.configs.changed.length > 0) this.#moves.configChanged();
    for (const topic of changed) yield this.#logs.configure(topic, image, this.#hosted.replicasOf(topic));
  }
}
