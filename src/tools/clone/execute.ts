import { join } from 'node:path';
import { isError, randomUuid } from '../../base/index.ts';
import {
  describeTopics,
  partitionName,
  type Client,
  type OffsetRange,
  type TopicPartition,
} from '../../client/index.ts';
import { METADATA_FOLDER, metadataEndOffset } from '../../metadata/index.ts';
import { SKIPPED, writeFirstLog } from '../../metadata/rebuild/index.ts';
import { appendRecord, NewBroker, type FolderServices } from '../../remote/new-cluster/index.ts';
import {
  checkMetaProperties,
  defaultLogConfig,
  ownNamesIn,
  parsePartitionDirectoryName,
  type LogConfig,
  type PartitionLog,
} from '../../storage/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import { CloneError } from './clone-error.ts';
import type { CloneFolder } from './folder/clone-folder.ts';
import type { CloneProgress, PartitionProgress } from './folder/progress-file.ts';
import { metadataDigest } from './folder/stored-metadata.ts';
import { generatedTopics, newMetadata, offsetsExpireAt, type GeneratedTopic } from './new-metadata.ts';
import { INT32_MAX, PartitionCopy, type CopyContext } from './partition-copy.ts';
import type { ClonePlan, PlannedPartition } from './plan.ts';
import { readBatches } from './source/read-batches.ts';
import { hasRetention, numberOf } from './source/topic-configs.ts';
import { idOf, offsetsOf } from './source/topics.ts';
import { Transfer, type TransferOptions } from './transfer.ts';

/** After a kill, the next run repeats at most this much of the work. */
const SAVE_INTERVAL_MS = 1_000;
/** Leaves room for the ids of new producers among the integers that a number holds exactly. */
const MAX_PRODUCER_ID = 2 ** 52;
/**
 * Retention deletes whole segments, so a record would expire earlier if its segment ended earlier than at the source. A log therefore
 * rolls only where the source did, or, if the user accepts it, at the largest size that a segment can have.
 */
const LOG_CONFIG: LogConfig = {
  ...defaultLogConfig,
  segmentBytes: INT32_MAX,
  segmentMs: Number.MAX_SAFE_INTEGER,
  maxMessageBytes: defaultLogConfig.segmentBytes,
  retentionMs: -1,
  cleanupPolicy: { delete: false, compact: false },
};

export const newOffsets = ({ kept, start, lastStable }: PlannedPartition): number => lastStable - (kept?.end ?? start);

interface Cloned {
  /** Read from the source. */
  readonly bytes: number;
  /** The compacted partitions in which the source may have removed a tombstone before it was read. */
  readonly unconfirmed: readonly string[];
  /** The compacted partitions that may lack keys, because their new values are after the end of the copy. */
  readonly overtaken: readonly string[];
  /** False if the folder stays marked for another pass. */
  readonly isFinished: boolean;
}

interface PassOptions extends TransferOptions {
  readonly isLastPass: boolean;
}

/**
 * Makes the folder a cluster with the content of the plan. After a failure, no broker
 * starts from the folder, and the next run continues. Rejects with CloneError, KafkaError, FileError or LogDirectoryError.
 */
export async function executeClone(
  client: Client,
  plan: ClonePlan,
  folder: CloneFolder,
  services: FolderServices,
  options: PassOptions,
): Promise<Cloned> {
  if (plan.omissions.denied.size > 0 && !plan.selection.skipsDenied)
    throw new CloneError(
      'nothing was written, because the user may not read all of the source: add the rights, select less, or add --skip-denied',
    );
  return new CloneWriter(client, plan, folder, services).write(options);
}

class CloneWriter {
  readonly #client: Client;
  readonly #plan: ClonePlan;
  readonly #folder: CloneFolder;
  readonly #services: FolderServices;
  readonly #progress: CloneProgress;
  readonly #brokers = new Map<number, NewBroker>();
  readonly #logEnds: Record<string, number> = {};
  readonly #unconfirmed: string[] = [];
  readonly #compacted: OffsetRange[] = [];
  #leaderEpoch = 0;
  #savedAt = 0;

  constructor(client: Client, plan: ClonePlan, folder: CloneFolder, services: FolderServices) {
    this.#client = client;
    this.#plan = plan;
    this.#folder = folder;
    this.#services = services;
    this.#progress = {
      version: 1,
      sourceClusterId: plan.sourceClusterId,
      clusterId: folder.earlier?.clusterId ?? randomUuid(services.random),
      brokers: folder.brokers,
      selection: plan.selection,
      usesRegistry: plan.schemas !== undefined,
      usedProducerIds: folder.earlier?.usedProducerIds ?? 0,
      topics: plan.topics.map(({ name, id, sourceId, partitions }) => ({
        name,
        id,
        sourceId,
        partitions: partitions.map(({ replicas, start, lastStable, kept }) => ({
          replicas: [...replicas],
          start,
          end: lastStable,
          copied: kept,
        })),
      })),
    };
  }

  async write(options: PassOptions): Promise<Cloned> {
    const { fs, clock, random } = this.#services;
    const folder = this.#folder;
    const { brokers, controller } = folder.nodes;
    const { clusterId } = this.#progress;
    folder.markUnfinished(this.#progress);
    this.#removeOutdated();
    const now = clock.now();
    const generated = generatedTopics(
      this.#plan,
      brokers.map(({ nodeId }) => nodeId),
      random,
      now,
    );
    let bytes: number;
    let overtaken: string[];
    try {
      for (const node of brokers)
        this.#brokers.set(
          node.nodeId,
          folder.handOver(node.folder, () => new NewBroker(this.#services, node, clusterId)),
        );
      bytes = await this.#copyRecords(options);
      await this.#refuseRecreated();
      overtaken = await this.#overtaken();
      for (const topic of generated) this.#writeGenerated(topic);
      // Every log is complete again, also one whose files were lost.
      for (const { directory } of this.#brokers.values()) directory.incomplete.remove(() => true);
    } finally {
      for (const broker of this.#brokers.values()) broker.close();
      folder.takeBack();
      this.#save();
    }
    this.#checkDisks();
    const result = { bytes, unconfirmed: this.#unconfirmed, overtaken };
    // Another pass would copy an unconfirmed partition again from its start.
    if (overtaken.length > 0 && this.#unconfirmed.length === 0 && !options.isLastPass)
      return { ...result, isFinished: false };
    const directories = new Map([...this.#brokers].map(([nodeId, { directory }]) => [nodeId, directory.directoryId]));
    const written = {
      generated,
      directories,
      usedProducerIds: this.#progress.usedProducerIds,
      leaderEpoch: this.#leaderEpoch,
    };
    const records = newMetadata(this.#plan, written, random);
    checkMetaProperties(fs, random, controller.folder, { nodeId: controller.nodeId, clusterId });
    writeFirstLog(fs, controller.folder, records, clock.now());
    const topics = [...generated, ...this.#plan.topics].map(({ name }) => name);
    const finished = {
      metadataEndOffset: metadataEndOffset(fs, controller.folder),
      metadataDigest: metadataDigest(records, topics),
      topics,
      offsetsExpireAt: offsetsExpireAt(this.#plan, now),
      logEnds: this.#logEnds,
    };
    folder.markFinished({ ...this.#progress, finished });
    return { ...result, isFinished: true };
  }

  /** Removes the metadata log, its copies, and every log that is not continued. */
  #removeOutdated(): void {
    const { fs } = this.#services;
    const { brokers, controller } = this.#folder.nodes;
    const kept = new Set(
      this.#plan.topics.flatMap(({ partitions }) =>
        partitions.filter((each) => each.kept !== undefined).map(partitionName),
      ),
    );
    for (const { folder } of [controller, ...brokers]) {
      for (const name of ownNamesIn(fs, folder))
        if (name === METADATA_FOLDER || (parsePartitionDirectoryName(name) !== undefined && !kept.has(name)))
          fs.removeTree(join(folder, name));
      fs.syncDirectory(folder);
    }
  }

  async #copyRecords(options: TransferOptions): Promise<number> {
    const { clock } = this.#services;
    const all = this.#plan.topics.flatMap(({ id, configs, mayBeCompacted, partitions }, at) => {
      const progress = this.#progress.topics[at]?.partitions ?? [];
      return partitions.map((each) => ({
        ...each,
        id,
        mayBeCompacted,
        deleteRetentionMs: numberOf(configs, 'delete.retention.ms'),
        maySplit: this.#plan.selection.splitsSegments || !hasRetention(configs),
        progress: progress[each.partition] as PartitionProgress,
      }));
    });
    const transfer = new Transfer(
      all.reduce((sum, each) => sum + newOffsets(each), 0),
      options,
      clock,
    );
    const context: CopyContext = {
      clock,
      askedAt: this.#plan.askedAt,
      beforeAppend: (batches) => this.#reserveProducerIds(batches),
      advanced: (offsets) => {
        transfer.offsets += offsets;
        if (clock.elapsed() - this.#savedAt >= SAVE_INTERVAL_MS) this.#save();
      },
      finished: (log) => this.#finished(log),
      unconfirmed: (name) => this.#unconfirmed.push(name),
      compacted: (range) => this.#compacted.push(range),
      checkDisks: () => this.#checkDisks(),
    };
    const open = (each: (typeof all)[number]): PartitionCopy =>
      new PartitionCopy(each, each.progress, this.#openLogs(each, each.id), context);
    await readBatches(this.#client, all, open, transfer.readOptions);
    return transfer.bytes;
  }

  /** The limit is saved before the batches, and well above their ids, so that it rarely changes. */
  #reserveProducerIds(batches: readonly RecordBatch[]): void {
    for (const { producerId } of batches) {
      if (producerId < this.#progress.usedProducerIds) continue;
      if (producerId > MAX_PRODUCER_ID)
        throw new CloneError(`the source has producer ids above ${MAX_PRODUCER_ID}, which Ottla cannot store`);
      this.#progress.usedProducerIds = producerId + SKIPPED.producerIds;
      this.#save();
    }
  }

  /** A broker before Apache Kafka 3.1 fetches by name, and so does not refuse the id of a deleted topic. */
  async #refuseRecreated(): Promise<void> {
    const ids = new Map((await describeTopics(this.#client)).map((topic) => [topic.name, idOf(topic)]));
    const changed = this.#plan.topics.find(({ name, sourceId }) => ids.get(name) !== sourceId);
    if (changed !== undefined) throw new CloneError(`the topic ${changed.name} was deleted during the copy`);
  }

  /** The partitions with gaps whose last stable offset has passed the end of the copy. The cleaner reads only up to that offset. */
  async #overtaken(): Promise<string[]> {
    const lastStable = await offsetsOf(this.#client, this.#compacted, 'latest', 'read_committed');
    return this.#compacted.filter((range) => lastStable(range) > range.end).map(partitionName);
  }

  #writeGenerated({ name: topic, id, partitions, records }: GeneratedTopic): void {
    const logs = partitions.map(({ replicas }, partition) => this.#openLogs({ topic, partition, replicas }, id));
    for (const [partition, record] of records)
      for (const log of logs[partition] ?? []) {
        appendRecord(log, 0, record);
        log.writeQueued();
      }
    for (const log of logs.flat()) {
      log.flush();
      log.setHighWatermark(log.logEndOffset);
      this.#finished(log);
    }
  }

  #openLogs(
    { topic, partition, replicas }: TopicPartition & { readonly replicas: readonly number[] },
    topicId: string,
  ): PartitionLog[] {
    try {
      return replicas.map((nodeId) =>
        (this.#brokers.get(nodeId) as NewBroker).directory.openLog({ topic, topicId, partition, config: LOG_CONFIG }),
      );
    } catch (error) {
      if (!isError(error, 'CorruptSegmentError', 'TopicIdMismatchError')) throw error;
      const progress = this.#progress.topics.find(({ name }) => name === topic)?.partitions[partition];
      if (progress !== undefined) progress.copied = undefined;
      throw new CloneError(`${error.message}; the next run copies this partition again`);
    }
  }

  #finished(log: PartitionLog): void {
    if (log.logEndOffset > 0) this.#logEnds[partitionName(log)] = log.logEndOffset;
    this.#leaderEpoch = Math.max(this.#leaderEpoch, log.latestEpoch);
  }

  #checkDisks(): void {
    for (const broker of this.#brokers.values()) broker.checkDisk();
  }

  #save(): void {
    this.#folder.save(this.#progress);
    this.#savedAt = this.#services.clock.elapsed();
  }
}
