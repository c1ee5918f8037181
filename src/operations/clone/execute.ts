import { join } from 'node:path';
import { randomUuid, Slots } from '../../base/index.ts';
import { describeTopics, partitionName, type Client, type OffsetRange } from '../../client/index.ts';
import { METADATA_FOLDER, metadataEndOffset } from '../../metadata/index.ts';
import { markAsController, SKIPPED, writeFirstLog } from '../../metadata/rebuild/index.ts';
import { appendInBatches, NewBroker, type FolderServices } from '../../remote/new-cluster/index.ts';
import {
  checkMetaProperties,
  CorruptSegmentError,
  hasLogFiles,
  parsePartitionDirectoryName,
  TopicIdMismatchError,
  type PartitionLog,
} from '../../storage/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import { CloneError } from './clone-error.ts';
import type { CloneFolder } from './folder/clone-folder.ts';
import { forgetCopies, type CloneProgress, type PartitionProgress } from './folder/progress-file.ts';
import { LOG_CONFIG, ReplicaLogs, type Destination } from './folder/replica-logs.ts';
import { StagedPartition, StagingFile } from './folder/staging.ts';
import type { PlacedPartition } from './folder/stored-logs.ts';
import { metadataDigest } from './folder/stored-metadata.ts';
import { generatedTopics, newMetadata, offsetsExpireAt, type GeneratedTopic } from './new-metadata.ts';
import { PartitionCopy, type CopyContext } from './partition-copy.ts';
import type { ClonePlan, PlannedPartition, PlannedTopic } from './plan.ts';
import { readBatches } from './source/read-batches.ts';
import { idOf, offsetsOf } from './source/topics.ts';
import { Transfer, type TransferOptions } from './transfer.ts';

/** After a kill, the next run repeats at most this much of the work. */
const SAVE_INTERVAL_MS = 1_000;
/** Leaves room for the ids of new producers among the integers that a number holds exactly. */
const MAX_PRODUCER_ID = 2 ** 52;
/** The logs that wait for their syncs at the same time. */
const CLOSING_LOGS = 32;
/** The blocks of the indexes and other small files of a log. */
const LOG_BYTES = 32 * 1024;
/** Room for the progress file, the metadata and new offsets of groups. A disk that fills up during the change would spoil a complete folder. */
export const SPARE_BYTES = 64 * 1024 * 1024;

export const newOffsets = ({ kept, start, lastStable }: PlannedPartition): number => lastStable - (kept?.end ?? start);

interface Cloned {
  /** Read from the source. */
  readonly bytes: number;
  /** The compacted partitions in which the source may have removed a tombstone before it was read. */
  readonly unconfirmed: readonly string[];
  /** The compacted partitions that may lack keys, because their new values are after the end of the copy. */
  readonly overtaken: readonly string[];
  readonly needsPass: boolean;
}

type Received = Pick<Cloned, 'bytes' | 'overtaken'>;

/** A partition whose logs this run changes. */
interface Work {
  readonly topic: PlannedTopic;
  readonly planned: PlannedPartition;
  readonly progress: PartitionProgress;
}

interface StagedWork extends Work {
  readonly staged: StagedPartition;
  /** The progress that the logs have, until they get the staged batches. */
  readonly saved: PartitionProgress;
}

interface PassOptions extends TransferOptions {
  readonly isLastPass: boolean;
  /** Called before a broker can start from the folder. */
  readonly onComplete: () => void;
}

/**
 * Makes the folder a cluster with the content of the plan. A complete folder changes only after the last response of the source.
 * No broker starts from an incomplete one, and the next run continues there. Rejects with CloneError, KafkaError, FileError or LogDirectoryError.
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
  readonly #work: Work[] = [];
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
      ...folder.layout,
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
    for (const [at, topic] of plan.topics.entries())
      for (const planned of topic.partitions) {
        const progress = this.#progress.topics[at]?.partitions[planned.partition] as PartitionProgress;
        if (planned.isUnchanged) this.#keep(planned, progress);
        else this.#work.push({ topic, planned, progress });
      }
  }

  async write(options: PassOptions): Promise<Cloned> {
    const folder = this.#folder;
    if (!folder.isFinished)
      return this.#change(options, true, () =>
        this.#receive(
          this.#work,
          (each) => this.#replicaLogs(each),
          () => this.#save(),
          options,
        ),
      );
    const file = new StagingFile(folder.fs, folder.path);
    try {
      const work = this.#work.map(({ topic, planned, progress: saved }) => {
        return {
          topic,
          planned,
          saved,
          progress: { ...saved },
          staged: new StagedPartition(partitionName(planned), file),
        };
      });
      const received = await this.#stage(work, options);
      return await this.#change(options, false, () => this.#writeStaged(work).then(() => received));
    } finally {
      file.close();
    }
  }

  async #stage(work: readonly StagedWork[], options: TransferOptions): Promise<Received> {
    const folder = this.#folder;
    const received = await this.#receive(
      work,
      ({ staged }) => staged,
      () => {},
      options,
    ).catch((error: unknown) => {
      const discarded = work.filter(({ planned, progress }) => planned.kept && progress.copied === undefined);
      if (discarded.length > 0)
        folder.save(
          forgetCopies(
            folder.earlier as CloneProgress,
            discarded.map(({ planned }) => partitionName(planned)),
          ),
        );
      throw error;
    });
    const bytes = work.reduce(
      (sum, { staged, planned }) => sum + (staged.bytes + LOG_BYTES) * planned.replicas.length,
      SPARE_BYTES,
    );
    if (bytes > folder.freeBytes)
      throw new CloneError(`the run needs ${bytes} more bytes, and the disk has ${folder.freeBytes} free`);
    return received;
  }

  async #writeStaged(work: readonly StagedWork[]): Promise<void> {
    const slots = new Slots(CLOSING_LOGS);
    const write = async (each: StagedWork): Promise<void> => {
      const logs = this.#replicaLogs(each);
      if (!each.staged.writeTo(logs)) {
        each.saved.copied = undefined;
        throw new CloneError(
          `${partitionName(each.planned)} has lost records; the next run copies this partition again`,
        );
      }
      await logs.finish(each.progress);
      Object.assign(each.saved, each.progress);
    };
    const ends = await Promise.allSettled(work.map((each) => slots.run(() => write(each))));
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
  }

  /** @param mayWait whether the folder stays incomplete if it needs another pass */
  async #change(
    { isLastPass, onComplete }: PassOptions,
    mayWait: boolean,
    writeRecords: () => Promise<Received>,
  ): Promise<Cloned> {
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
    let received: Received;
    try {
      for (const node of brokers)
        this.#brokers.set(
          node.nodeId,
          folder.handOver(node.folder, () => new NewBroker(this.#services, node, clusterId)),
        );
      received = await writeRecords();
      for (const topic of generated) this.#writeGenerated(topic);
      // Every log is complete again, also one whose files were lost.
      for (const { directory } of this.#brokers.values()) directory.incomplete.remove(() => true);
    } finally {
      for (const broker of this.#brokers.values()) broker.close();
      folder.takeBack();
      this.#save();
    }
    this.#checkDisks();
    // Another pass would copy an unconfirmed partition again from its start.
    const needsPass = received.overtaken.length > 0 && this.#unconfirmed.length === 0 && !isLastPass;
    const result = { ...received, unconfirmed: this.#unconfirmed, needsPass };
    if (needsPass && mayWait) return result;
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
    if (folder.layout.voters !== undefined) {
      markAsController(fs, controller.folder, controller.nodeId);
      // Voters with metadata start no empty cluster if the first folder is missing. Any complete log replaces these short ones.
      const features = records.filter(({ type }) => type === 'FeatureLevelRecord');
      for (const other of brokers.slice(1)) writeFirstLog(fs, other.folder, features, clock.now());
    }
    const topics = [...generated, ...this.#plan.topics].map(({ name }) => name);
    const finished = {
      metadataEndOffset: metadataEndOffset(fs, controller.folder),
      metadataDigest: metadataDigest(records, topics),
      topics,
      offsetsExpireAt: offsetsExpireAt(this.#plan, now),
      logEnds: this.#logEnds,
      refused: [...this.#plan.omissions.refused],
    };
    onComplete();
    folder.markFinished({ ...this.#progress, finished });
    return result;
  }

  /** Removes the metadata log, its copies, and every log that is not continued. */
  #removeOutdated(): void {
    const { fs } = this.#services;
    const { brokers, controller } = this.#folder.nodes;
    const kept = new Set(
      this.#plan.topics.flatMap(({ partitions }) =>
        partitions.filter((each) => each.kept !== undefined || each.isUnchanged).map(partitionName),
      ),
    );
    for (const { folder } of [controller, ...brokers]) {
      for (const name of fs.list(folder).filter((each) => !kept.has(each)))
        if (
          name === METADATA_FOLDER ||
          (parsePartitionDirectoryName(name) !== undefined && hasLogFiles(fs, join(folder, name)))
        )
          fs.removeTree(join(folder, name));
      fs.syncDirectory(folder);
    }
  }

  /** Makes all requests to the source. @param save stores the progress */
  async #receive<W extends Work>(
    work: readonly W[],
    destinationOf: (work: W) => Destination,
    save: () => void,
    options: TransferOptions,
  ): Promise<Received> {
    const { clock } = this.#services;
    const transfer = new Transfer(
      work.reduce((sum, { planned }) => sum + newOffsets(planned), 0),
      options,
      clock,
    );
    const context: CopyContext = {
      clock,
      askedAt: this.#plan.askedAt,
      beforeAppend: (batches) => this.#reserveProducerIds(batches, save),
      advanced: (offsets) => {
        transfer.offsets += offsets;
        if (clock.elapsed() - this.#savedAt >= SAVE_INTERVAL_MS) save();
      },
      unconfirmed: (name) => this.#unconfirmed.push(name),
      compacted: (range) => this.#compacted.push(range),
    };
    const copies = work.map((each) => ({ topic: each.planned.topic, partition: each.planned.partition, each }));
    const open = ({ each }: (typeof copies)[number]): PartitionCopy =>
      new PartitionCopy(each.planned, each.topic, each.progress, destinationOf(each), context);
    await readBatches(this.#client, copies, open, transfer.readOptions);
    await this.#refuseRecreated();
    return { bytes: transfer.bytes, overtaken: await this.#overtaken() };
  }

  /** The limit is saved before the batches, and well above their ids, so that it rarely changes. */
  #reserveProducerIds(batches: readonly RecordBatch[], save: () => void): void {
    for (const { producerId } of batches) {
      if (producerId < this.#progress.usedProducerIds) continue;
      if (producerId > MAX_PRODUCER_ID)
        throw new CloneError(`the source has producer ids above ${MAX_PRODUCER_ID}, which Ottla cannot store`);
      this.#progress.usedProducerIds = producerId + SKIPPED.producerIds;
      save();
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
    appendInBatches(logs, records);
    for (const log of logs.flat()) {
      log.flush();
      log.setHighWatermark(log.logEndOffset);
      this.#finished(log);
    }
  }

  #replicaLogs({ planned, topic }: Work): ReplicaLogs {
    return new ReplicaLogs(this.#openLogs(planned, topic.id), {
      askedAt: this.#plan.askedAt,
      finished: (log) => this.#finished(log),
      checkDisks: () => this.#checkDisks(),
    });
  }

  #openLogs({ topic, partition, replicas }: PlacedPartition, topicId: string): PartitionLog[] {
    try {
      return replicas.map((nodeId) =>
        (this.#brokers.get(nodeId) as NewBroker).directory.openLog({ topic, topicId, partition, config: LOG_CONFIG }),
      );
    } catch (error) {
      if (!(error instanceof CorruptSegmentError || error instanceof TopicIdMismatchError)) throw error;
      const progress = this.#progress.topics.find(({ name }) => name === topic)?.partitions[partition];
      if (progress !== undefined) progress.copied = undefined;
      throw new CloneError(`${error.message}; the next run copies this partition again`);
    }
  }

  #finished(log: PartitionLog): void {
    if (log.logEndOffset > 0) this.#logEnds[partitionName(log)] = log.logEndOffset;
    this.#leaderEpoch = Math.max(this.#leaderEpoch, log.latestEpoch);
  }

  /** Like `#finished`, for logs that stay closed. */
  #keep(planned: PlannedPartition, progress: PartitionProgress): void {
    const name = partitionName(planned);
    const logEnd = this.#folder.earlier?.finished?.logEnds[name];
    if (logEnd !== undefined) this.#logEnds[name] = logEnd;
    this.#leaderEpoch = Math.max(this.#leaderEpoch, planned.kept?.last.leaderEpoch ?? 0);
    progress.copied &&= { ...progress.copied, behindSince: this.#plan.askedAt };
  }

  #checkDisks(): void {
    for (const broker of this.#brokers.values()) broker.checkDisk();
  }

  #save(): void {
    this.#folder.save(this.#progress);
    this.#savedAt = this.#services.clock.elapsed();
  }
}
