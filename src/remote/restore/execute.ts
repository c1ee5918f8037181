import { isFileError, makeDataFolder, randomUuid } from '../../base/index.ts';
import { writeFirstLog } from '../../metadata/rebuild/index.ts';
import {
  appendRecord,
  NewBroker,
  type FolderServices,
  type NewFolders,
  type NodeFolder,
} from '../new-cluster/index.ts';
import { REMOTE_METADATA_TOPIC } from '../../replication/index.ts';
import {
  checkMetaProperties,
  defaultLogConfig,
  defaultTiering,
  type LogConfig,
  type PartitionLog,
} from '../../storage/index.ts';
import { continueAfter } from '../tiered/index.ts';
import { READ_ONLY_CONFIG } from './cluster-objects.ts';
import { internalRecords } from './internal-records.ts';
import { newTopics, restoredMetadata, type NewPartition, type RestoredTopic } from './new-cluster.ts';
import type { RestorePlan } from './plan.ts';
import { failedAfterClaim, type Takeover } from './takeover.ts';
import { REWRITTEN_TOPICS } from './topic-names.ts';

/** The folders are empty. */
export interface RestoreTarget extends FolderServices, NewFolders {
  /** Undefined if the new cluster only reads the store. */
  readonly takeOver: Takeover | undefined;
}

const LOG_CONFIG: LogConfig = {
  ...defaultLogConfig,
  maxMessageBytes: defaultLogConfig.segmentBytes,
  messageTimestampAfterMaxMs: Number.MAX_SAFE_INTEGER,
  tiering: defaultTiering,
};

/**
 * Writes the folders of a new cluster, and returns its id. The metadata log comes last: a broker refuses the partitions of an
 * interrupted restore. Throws RestoreError, FileError or LogDirectoryError.
 */
export async function executeRestore(plan: RestorePlan, target: RestoreTarget): Promise<string> {
  const { fs, clock, random, brokers, controller, takeOver } = target;
  const clusterId = randomUuid(random);
  const topics = newTopics(
    plan,
    brokers.map(({ nodeId }) => nodeId),
    random,
  ).map((topic) =>
    takeOver === undefined && topic.name === REMOTE_METADATA_TOPIC
      ? { ...topic, configs: { ...topic.configs, [READ_ONLY_CONFIG]: 'true' } }
      : topic,
  );
  // All replicas get the same bytes.
  const content = { plan, topics, clusterId, now: clock.now() };
  const directories = new Map(brokers.map((broker) => [broker.nodeId, writeBroker(broker, content, target)]));
  makeDataFolder(fs, controller.folder);
  checkMetaProperties(fs, random, controller.folder, { nodeId: controller.nodeId, clusterId });
  const metadataTopicId = topics.find(({ name }) => name === REMOTE_METADATA_TOPIC)?.id ?? '';
  await takeOver?.({ clusterId, metadataTopicId });
  try {
    writeFirstLog(fs, controller.folder, restoredMetadata(plan, topics, directories, random), content.now);
  } catch (error) {
    throw takeOver !== undefined && isFileError(error) ? failedAfterClaim(error.message) : error;
  }
  return clusterId;
}

interface Content {
  readonly plan: RestorePlan;
  readonly topics: readonly RestoredTopic[];
  readonly clusterId: string;
  readonly now: number;
}

/** Returns the id of the log directory. */
function writeBroker(node: NodeFolder, { plan, topics, clusterId, now }: Content, services: FolderServices): string {
  const broker = new NewBroker(services, node, clusterId);
  const { directory } = broker;
  try {
    for (const topic of topics) {
      const records = REWRITTEN_TOPICS.has(topic.name) ? internalRecords(plan, topic, now) : [];
      for (const [index, partition] of topic.partitions.entries()) {
        if (!partition.replicas.includes(node.nodeId)) continue;
        broker.checkDisk();
        const log = directory.openLog({ topic: topic.name, topicId: topic.id, partition: index, config: LOG_CONFIG });
        continueLog(log, partition, now);
        for (const record of records[index] ?? []) appendRecord(log, partition.leaderEpoch, record);
        log.flush();
        log.setHighWatermark(log.logEndOffset);
      }
    }
  } finally {
    broker.close();
  }
  broker.checkDisk();
  return directory.directoryId;
}

/** Lets an empty log continue after its remote segments. */
function continueLog(log: PartitionLog, partition: NewPartition, now: number): void {
  const { start = 0, end = 0, stored } = partition.planned ?? {};
  if (stored?.end === end)
    continueAfter(log, { ...stored, offset: end, logStartOffset: start }, partition.leaderEpoch, now);
  else if (end > 0) log.truncateFullyAndStartAt(end);
}
