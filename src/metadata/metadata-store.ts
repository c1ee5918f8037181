import { asError, makeDurableDirectory, type Clock, type FileSystem, type Logger, type Random } from '../base/index.ts';
import type { BrokerConfig } from '../config/index.ts';
import { MetadataDelta } from './delta.ts';
import { METADATA_VERSION, SERVED_FEATURES, servedFeature, type Features } from './features.ts';
import { emptyImage, type MetadataImage } from './image.ts';
import { ImagePublisher } from './image-publisher.ts';
import { refuseDamagedLog } from './metadata-damage.ts';
import { MetadataLogError } from './metadata-log-error.ts';
import { MetadataLog, type MetadataLogEnd } from './metadata-log.ts';
import { STATIC_VOTERS, type QuorumVoters } from './quorum-voters.ts';
import type { MetadataRecord } from './record.ts';
import { decodeSnapshot, listSnapshots, snapshotFileName, type Snapshot, type SnapshotId } from './snapshot.ts';
import { Snapshots } from './snapshots.ts';

export interface MetadataStoreOptions {
  readonly fs: FileSystem;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The folder of the log itself: `<metadata log dir>/__cluster_metadata-0`. */
  readonly directory: string;
  readonly clusterId: string;
  /** Static configs of the node. */
  readonly config: BrokerConfig;
  /** See MetadataLogOptions. */
  readonly committedBy: 'sync' | 'leader';
  /** Whether the node's previous run ended with a clean stop. If so, the log must be valid to its end. */
  readonly wasStoppedCleanly: boolean;
  /** Called once if a write fails, after which the node must stop. */
  readonly onFailed: (error: Error) => void;
}

/** The metadata on the disk of a node: log and snapshots, and the images made from them. */
export class MetadataStore {
  readonly log: MetadataLog;
  readonly publisher: ImagePublisher;
  readonly #options: MetadataStoreOptions;
  readonly #snapshots: Snapshots;
  readonly #committedListeners = new Set<(committedOffset: number) => void>();
  #snapshotIsPlanned = false;
  #hasFailed = false;
  #isClosed = false;

  /**
   * Opens the folder. Throws FileError, MetadataLogError, WireError or CorruptRecordError if the log cannot be read or written.
   */
  constructor(options: MetadataStoreOptions) {
    this.#options = options;
    const { fs, directory, clusterId, config, committedBy, logger } = options;
    makeDurableDirectory(fs, directory);
    const { id: snapshot, image, voters } = readLatestSnapshot(fs, directory, clusterId);
    const from = snapshot?.endOffset ?? 0;
    if (committedBy === 'sync') refuseDamagedLog({ fs, directory, from, wasStoppedCleanly: options.wasStoppedCleanly });
    this.log = new MetadataLog({
      ...options,
      snapshot,
      voters,
      limits: {
        segmentBytes: config.get('metadata.log.segment.bytes'),
        segmentMs: config.get('metadata.log.segment.ms'),
        retentionBytes: config.get('metadata.max.retention.bytes'),
        retentionMs: config.get('metadata.max.retention.ms'),
      },
    });
    try {
      this.publisher = new ImagePublisher({
        // The snapshot at offset 0 has the records with which this folder was formatted. Only those of the controller count.
        image: committedBy === 'leader' && from === 0 ? emptyImage(clusterId) : image,
        logger,
        onPublished: (next, lastTimestampMs) => this.#planSnapshot(next, lastTimestampMs),
      });
      if (committedBy === 'sync') this.publisher.load(this.log.read(from));
      else for (const batch of this.log.read(from)) this.publisher.append(batch);
      this.checkFeatures(this.publisher.image.features);
      this.#snapshots = new Snapshots(
        {
          ...options,
          isClosed: () => this.#isClosed,
          voters: () => this.log.voters,
          syncLog: () => this.log.flushLater(),
          maxBytesBetween: config.get('metadata.log.max.record.bytes.between.snapshots'),
          maxAgeMs: config.get('metadata.log.max.snapshot.interval.ms'),
        },
        this.log.totalBytes,
        snapshot,
      );
    } catch (error) {
      this.log.close();
      throw error;
    }
    this.log.follow(
      (committed) => {
        this.publisher.commit(committed);
        for (const listener of this.#committedListeners) listener(committed);
      },
      (error) => this.fail(error),
    );
  }

  /**
   * The latest snapshot for other nodes. Excludes the one at offset 0, which Apache Kafka's format command writes for
   * the first voters, features and users. These are in the log too, and a broker that must replace its empty log by that snapshot
   * stops with an error.
   */
  get latestSnapshot(): SnapshotId | undefined {
    const { latest } = this.#snapshots;
    return latest?.endOffset === 0 ? undefined : latest;
  }

  /** Up to `maxBytes` of a snapshot from `position` on; undefined if there is no such snapshot. Throws FileError. */
  async readSnapshot(
    id: SnapshotId,
    position: number,
    maxBytes: number,
  ): Promise<{ readonly size: number; readonly bytes: Buffer } | undefined> {
    const latest = this.latestSnapshot;
    if (latest === undefined || latest.endOffset !== id.endOffset || latest.epoch !== id.epoch) return undefined;
    const { fs, directory } = this.#options;
    const file = fs.open(`${directory}/${snapshotFileName(id)}`);
    try {
      const size = file.size();
      const bytes = Buffer.alloc(position < 0 ? 0 : Math.max(0, Math.min(maxBytes, size - position)));
      if (bytes.length > 0) await file.readLater(bytes, position);
      return { size, bytes };
    } finally {
      file.close();
    }
  }

  /** Calls `listener` with the committed offset when it advances. Returns a function that removes it. */
  onCommitted(listener: (committedOffset: number) => void): () => void {
    this.#committedListeners.add(listener);
    return () => this.#committedListeners.delete(listener);
  }

  /** Writes records as the leader of the quorum. Throws MetadataLogError if the log refuses them. */
  append(records: readonly MetadataRecord[], epoch: number): void {
    const metadataVersion = this.publisher.image.features.get(METADATA_VERSION);
    this.publisher.append(this.log.append(records, epoch, metadataVersion));
  }

  /** Writes the start of an epoch with this node as leader and only voter. */
  beginEpoch(leaderId: number, epoch: number): void {
    this.publisher.append(this.log.beginEpoch(leaderId, epoch));
  }

  /**
   * Appends batches fetched from the leader of the quorum. Resolves when their changes are synced: a lost controller is
   * rebuilt from these copies, so they must have all that a broker has applied. Rejects with MetadataLogError or WireError.
   */
  async appendFetched(records: Buffer, leaderEpoch: number): Promise<void> {
    const batches = this.log.appendFetched(records, leaderEpoch);
    for (const batch of batches) this.publisher.append(batch);
    if (batches.some((batch) => batch.records.some(({ type }) => type !== 'NoOpRecord'))) await this.log.flushLater();
  }

  /** Truncates the log to the part that it shares with the leader's log: see MetadataLog. */
  truncateToCommon(diverging: MetadataLogEnd): void {
    this.publisher.truncate(this.log.truncateToCommon(diverging));
  }

  /**
   * Stores a snapshot fetched from the leader, and continues from it. Rejects with FileError, or the errors of decodeSnapshot.
   */
  async replaceBySnapshot(id: SnapshotId, content: Buffer): Promise<void> {
    const { directory, clusterId } = this.#options;
    const path = `${directory}/${snapshotFileName(id)}`;
    const snapshot = decodeSnapshot(path, content);
    if (!(await this.#snapshots.store(id, content)) || this.#isClosed) return;
    this.log.restartAt(id, snapshot.voters);
    this.publisher.replaceBySnapshot(imageOfSnapshot(clusterId, id, snapshot), snapshot.lastTimestampMs);
    await this.log.flushLater();
  }

  /**
   * Refuses features at levels that this release does not support, because their records could be misread. Throws
   * MetadataLogError.
   */
  checkFeatures(features: Features): void {
    const { directory, logger } = this.#options;
    for (const { name, min, max } of SERVED_FEATURES) {
      const level = features.get(name);
      if (level !== undefined && (level < min || level > max))
        throw new MetadataLogError(
          `${directory}: ${name} is finalized at ${level}; this release supports levels ${min} to ${max}: use the release that wrote it, or another directory`,
        );
    }
    const unserved = [...features.keys()].filter((name) => servedFeature(name) === undefined).join(', ');
    if (unserved !== '')
      logger.warn(
        `this release does not support these features of the cluster yet, and only keeps their records: ${unserved}`,
      );
  }

  /** Reports that the metadata can no longer be written. */
  fail(error: Error): void {
    if (this.#isClosed || this.#hasFailed) return;
    this.#hasFailed = true;
    this.#options.logger.error('writing the metadata log failed; this node can no longer change metadata', { error });
    this.#options.onFailed(error);
  }

  close(): void {
    this.#isClosed = true;
    this.publisher.close();
    this.log.close();
  }

  #planSnapshot(image: MetadataImage, lastTimestampMs: number): void {
    if (this.#snapshotIsPlanned || !this.#snapshots.isDue(image, this.log.totalBytes)) return;
    this.#snapshotIsPlanned = true;
    this.#options.clock.endOfTurn(() => void this.#writeSnapshot(image, lastTimestampMs));
  }

  async #writeSnapshot(image: MetadataImage, lastTimestampMs: number): Promise<void> {
    try {
      if (!this.#isClosed) await this.#snapshots.write(image, lastTimestampMs, this.log.totalBytes);
      await this.log.deletionPreparation();
      if (!this.#isClosed) this.log.deleteBefore(image.position.offset + 1);
    } catch (error) {
      this.fail(asError(error));
    }
    this.#snapshotIsPlanned = false;
  }
}

/** The metadata of the latest snapshot; empty if there is none. Throws FileError, or the errors of decodeSnapshot. */
export function readLatestSnapshot(
  fs: FileSystem,
  directory: string,
  clusterId: string,
): { id: SnapshotId | undefined; image: MetadataImage; voters: QuorumVoters; lastTimestampMs: number } {
  const id = listSnapshots(fs, directory).at(-1);
  if (id === undefined) return { id, image: emptyImage(clusterId), voters: STATIC_VOTERS, lastTimestampMs: 0 };
  const path = `${directory}/${snapshotFileName(id)}`;
  const snapshot = decodeSnapshot(path, fs.readFile(path));
  const { voters, lastTimestampMs } = snapshot;
  return { id, image: imageOfSnapshot(clusterId, id, snapshot), voters, lastTimestampMs };
}

function imageOfSnapshot(clusterId: string, { endOffset, epoch }: SnapshotId, { records }: Snapshot): MetadataImage {
  const delta = new MetadataDelta(emptyImage(clusterId));
  for (const record of records) delta.add(record);
  return delta.apply({ offset: endOffset - 1, epoch });
}
