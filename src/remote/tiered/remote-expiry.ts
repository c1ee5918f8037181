import { Slots } from '../../base/index.ts';
import type { Cluster } from '../../metadata/index.ts';
import { unlessUnavailable } from '../../adapters/network/index.ts';
import type { PartitionLeader } from '../../replication/index.ts';
import type { PartitionLog } from '../../storage/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { TieredContext } from './context.ts';
import type { CatalogEntry, CatalogPartition, PartitionId } from './metadata/segment-catalog.ts';
import { firstStoredOffset, isObsolete, startAfterRetention } from './remote-retention.ts';
import type { SegmentCopier } from './segment-copier.ts';
import type { SegmentFinder } from './segment-finder.ts';
import { SegmentRemover } from './segment-remover.ts';

interface RemoteExpiryOptions {
  readonly cluster: Pick<Cluster, 'request' | 'brokerEpoch'>;
  readonly finder: SegmentFinder;
  readonly copier: SegmentCopier;
  readonly isClosed: () => boolean;
  readonly isLeading: (leader: PartitionLeader) => boolean;
  readonly storeLogStarts: () => Promise<void>;
  /** Called when segments of a log are no longer readable. */
  readonly onRemoving: (log: PartitionLog) => void;
}

/** No partition has this epoch, so the controller refuses an AlterPartition request with it. */
const NO_PARTITION_EPOCH = -1;

/** Deletes the remote segments that retention or the deletion of their topic has made obsolete, after the controller has confirmed that. */
export class RemoteExpiry {
  readonly #context: TieredContext;
  readonly #options: RemoteExpiryOptions;
  readonly #remover: SegmentRemover;
  readonly #slots: Slots;

  constructor(context: TieredContext, options: RemoteExpiryOptions) {
    this.#context = context;
    this.#options = options;
    this.#remover = new SegmentRemover(context);
    this.#slots = new Slots(() => context.config().get('remote.log.manager.expiration.thread.pool.size'));
  }

  /** Moves the start of a log by its retention, and deletes the segments before it. */
  expire(leader: PartitionLeader): Promise<void> {
    return this.#slots.run(() => this.#expire(leader));
  }

  /** Deletes the segments of a partition whose topic is not in this broker's metadata. */
  sweep(partition: CatalogPartition): Promise<void> {
    return this.#slots.run(async () => {
      const entries = this.#removable(partition.entries.values());
      if (entries.length === 0 || (await this.#context.ownership.isHeld())) return;
      // This broker's metadata may be older than the topic.
      if ((await this.#askController(partition, 0)) === ErrorCode.UNKNOWN_TOPIC_ID) await this.#remover.remove(entries);
    });
  }

  async #expire(leader: PartitionLeader): Promise<void> {
    const { metadata, coverages, ownership, clock, logger } = this.#context;
    const { finder } = this.#options;
    const mayAct = (): boolean => this.#options.isLeading(leader) && metadata.isLoaded(leader.log);
    const entries = (): CatalogEntry[] => [...(metadata.catalog.of(leader.log)?.entries.values() ?? [])];
    let keepsNewest = false;
    const wantedStart = ({ log } = leader): number => {
      if (log.config.tiering === undefined) return log.logStartOffset;
      const stored = metadata.isComplete && finder.isSettled(log) ? firstStoredOffset(log, entries()) : 0;
      const coverage = coverages.of(log);
      const limit = (keepsNewest ? coverage.spans.at(-1)?.from : undefined) ?? Infinity;
      return Math.max(stored, Math.min(limit, startAfterRetention(log, coverage, clock.now())));
    };
    const obsolete = (known: readonly CatalogEntry[], { log } = leader): CatalogEntry[] => {
      const [coverage, now] = [coverages.of(log), clock.now()];
      return this.#removable(known).filter((entry) => isObsolete(log, coverage, entry, now));
    };
    if (mayAct() && metadata.isComplete) await finder.settle(leader.log);
    const known = entries();
    if (!mayAct() || (wantedStart() <= leader.logStartOffset && obsolete(known).length === 0)) return;
    const isHeld = await ownership.isHeld();
    // Only the absence of the newest segment tells an empty mount point, or an older copy, from the right store.
    keepsNewest = await ownership.mayBeWrongLocation();
    if (wantedStart() <= leader.logStartOffset && (isHeld || obsolete(known).length === 0)) return;
    // A broker that has lost the partition without knowing it would decide with outdated configs and epochs.
    if ((await this.#askController(leader.log, leader.leaderEpoch)) !== ErrorCode.INVALID_UPDATE_VERSION || !mayAct())
      return;
    const { log } = leader;
    const logStartOffset = wantedStart();
    if (logStartOffset > log.logStartOffset) {
      log.deleteRecordsBefore(logStartOffset);
      logger.info('moved the start of a tiered log', { topic: log.topic, partition: log.partition, logStartOffset });
    }
    const removed = isHeld ? [] : obsolete(known);
    await this.#options.storeLogStarts();
    if (!mayAct()) return;
    const removing = this.#remover.remove(obsolete(removed));
    this.#options.onRemoving(log);
    await removing;
  }

  #removable(entries: Iterable<CatalogEntry>): CatalogEntry[] {
    return [...entries].filter(
      (entry) =>
        entry.state !== 'delete finished' &&
        !this.#options.copier.isCopying(entry.segment) &&
        this.#remover.isDue(entry),
    );
  }

  /**
   * Sends an AlterPartition request that changes nothing. Its error code is UNKNOWN_TOPIC_ID if the topic is deleted, and
   * INVALID_UPDATE_VERSION if this broker leads the partition in this epoch.
   */
  async #askController({ topicId, partition }: PartitionId, leaderEpoch: number): Promise<number | undefined> {
    const { cluster, isClosed } = this.#options;
    const brokerId = this.#context.nodeId;
    if (isClosed()) return undefined;
    const unchanged = { newIsr: [], newIsrWithEpochs: [], leaderRecoveryState: 0, partitionEpoch: NO_PARTITION_EPOCH };
    const topics = [{ topicId, partitions: [{ partitionIndex: partition, leaderEpoch, ...unchanged }] }];
    const response = await cluster
      .request('alterPartition', { brokerId, brokerEpoch: cluster.brokerEpoch, topics })
      .catch(unlessUnavailable);
    return response?.topics?.[0]?.partitions[0]?.errorCode;
  }
}
