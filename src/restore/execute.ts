import {
  assert,
  makeDurableDirectory,
  randomUuid,
  silentLogger,
  type Clock,
  type FileSystem,
  type Random,
} from '../base/index.ts';
import { writeFirstLog } from '../metadata/rebuild/index.ts';
import { REMOTE_METADATA_TOPIC } from '../replication/index.ts';
import {
  checkMetaProperties,
  defaultLogConfig,
  defaultTiering,
  LogDirectory,
  type LogConfig,
  type PartitionLog,
} from '../storage/index.ts';
import { continueAfter } from '../tiered/index.ts';
import { buildBatch, type RecordInput } from '../wire/records/index.ts';
import { READ_ONLY_CONFIG } from './cluster-objects.ts';
import { internalRecords } from './internal-records.ts';
import { BROKER_EPOCH, metadataRecords, newTopics, type NewPartition, type NewTopic } from './new-cluster.ts';
import type { RestorePlan } from './plan.ts';
import type { Takeover } from './takeover.ts';
import { REWRITTEN_TOPICS } from './topic-names.ts';

export interface NodeFolder {
  readonly nodeId: number;
  readonly folder: string;
}

export interface RestoreTarget {
  readonly fs: FileSystem;
  readonly clock: Clock;
  readonly random: Random;
  /** Empty folders. In a single node, the controller is the broker. */
  readonly brokers: readonly NodeFolder[];
  readonly controller: NodeFolder;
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
  makeDurableDirectory(fs, controller.folder);
  checkMetaProperties(fs, random, controller.folder, { nodeId: controller.nodeId, clusterId });
  const metadataTopicId = topics.find(({ name }) => name === REMOTE_METADATA_TOPIC)?.id ?? '';
  await takeOver?.({ clusterId, metadataTopicId });
  writeFirstLog(fs, controller.folder, [...metadataRecords(plan, topics, directories, random)], content.now);
  return clusterId;
}

interface Content {
  readonly plan: RestorePlan;
  readonly topics: readonly NewTopic[];
  readonly clusterId: string;
  readonly now: number;
}

/** Returns the id of the log directory. */
function writeBroker(
  { nodeId, folder: path }: NodeFolder,
  { plan, topics, clusterId, now }: Content,
  { fs, clock, random }: RestoreTarget,
): string {
  const services = { fs, clock, random, logger: silentLogger, producerIdExpirationMs: Number.MAX_SAFE_INTEGER };
  const directory = LogDirectory.open({ ...services, path, nodeId, clusterId });
  let failure: Error | undefined;
  directory.onFailed((error) => (failure = error));
  try {
    for (const topic of topics) {
      const records = REWRITTEN_TOPICS.has(topic.name) ? internalRecords(plan, topic, now) : [];
      for (const [index, partition] of topic.partitions.entries()) {
        if (!partition.replicas.includes(nodeId) || failure !== undefined) continue;
        const log = directory.openLog({ topic: topic.name, topicId: topic.id, partition: index, config: LOG_CONFIG });
        continueLog(log, partition, now);
        for (const record of records[index] ?? []) append(log, partition, record);
        log.flush();
        log.setHighWatermark(log.logEndOffset);
      }
    }
  } finally {
    // With the ids, a further log directory does not count as the replacement of a lost one.
    directory.close({ brokerEpoch: BROKER_EPOCH, directoryIds: [directory.directoryId] });
  }
  if (failure !== undefined) throw failure;
  return directory.directoryId;
}

/** Lets an empty log continue after its remote segments. */
function continueLog(log: PartitionLog, partition: NewPartition, now: number): void {
  const { start = 0, end = 0, stored } = partition.planned ?? {};
  if (stored?.end === end)
    continueAfter(log, { ...stored, offset: end, logStartOffset: start }, partition.leaderEpoch, now);
  else if (end > 0) log.truncateFullyAndStartAt(end);
}

function append(log: PartitionLog, { leaderEpoch }: NewPartition, record: RecordInput): void {
  const outcome = log.append(buildBatch({ records: [record], baseOffset: 0 }), { leaderEpoch, origin: 'coordinator' });
  assert(outcome.kind === 'appended' || log.isOffline, `${log.topic}-${log.partition} accepts the restored records`);
}
