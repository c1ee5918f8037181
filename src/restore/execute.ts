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
import type { ObjectStore } from '../object-store/index.ts';
import { REMOTE_METADATA_TOPIC } from '../replication/index.ts';
import {
  checkMetaProperties,
  defaultLogConfig,
  defaultTiering,
  LogDirectory,
  type LogConfig,
  type PartitionLog,
} from '../storage/index.ts';
import {
  buildBatch,
  controlRecordKey,
  endTransactionMarker,
  type BatchInput,
  type RecordInput,
} from '../wire/records/index.ts';
import { CLAIM_KEY, jsonBytes, READ_ONLY_CONFIG } from './cluster-objects.ts';
import { internalRecords } from './internal-records.ts';
import { BROKER_EPOCH, metadataRecords, newTopics, type NewPartition, type NewTopic } from './new-cluster.ts';
import type { RestorePlan } from './plan.ts';
import { valueOf } from './restore-error.ts';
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
  /** The store that the new cluster takes over; undefined if it only reads. */
  readonly claimed: ObjectStore | undefined;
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
  const { fs, clock, random, brokers, controller, claimed } = target;
  const clusterId = randomUuid(random);
  const topics = newTopics(
    plan,
    brokers.map(({ nodeId }) => nodeId),
    random,
  ).map((topic) =>
    claimed === undefined && topic.name === REMOTE_METADATA_TOPIC
      ? { ...topic, configs: { ...topic.configs, [READ_ONLY_CONFIG]: 'true' } }
      : topic,
  );
  // All replicas get the same bytes.
  const content = { plan, topics, clusterId, now: clock.now() };
  const directories = new Map(brokers.map((broker) => [broker.nodeId, writeBroker(broker, content, target)]));
  makeDurableDirectory(fs, controller.folder);
  checkMetaProperties(fs, random, controller.folder, { nodeId: controller.nodeId, clusterId });
  const metadataTopicId = topics.find(({ name }) => name === REMOTE_METADATA_TOPIC)?.id ?? '';
  if (claimed !== undefined) valueOf(await claimed.put(CLAIM_KEY, jsonBytes({ clusterId, metadataTopicId })));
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
        for (const record of records[index] ?? []) append(log, partition, { records: [record] });
        log.flush();
        log.setHighWatermark(log.logEndOffset);
      }
    }
  } finally {
    directory.close({ brokerEpoch: BROKER_EPOCH });
  }
  if (failure !== undefined) throw failure;
  return directory.directoryId;
}

/** Lets an empty log continue after its remote segments. */
function continueLog(log: PartitionLog, partition: NewPartition, now: number): void {
  const { start = 0, end = 0, stored } = partition.planned ?? {};
  if (stored?.end !== end) return end === 0 ? undefined : log.truncateFullyAndStartAt(end);
  log.tiers.startAfter({ ...stored, offset: end, logStartOffset: start });
  // The markers of these transactions are lost. Without new ones, read_committed would wait for ever.
  for (const { producerId, producerEpoch, coordinatorEpoch, currentTransactionFirstOffset } of stored.producers) {
    if (currentTransactionFirstOffset < 0) continue;
    const value = endTransactionMarker(Math.max(0, coordinatorEpoch));
    const records: RecordInput[] = [{ timestampMs: now, key: controlRecordKey('ABORT'), value }];
    append(log, partition, { records, producerId, producerEpoch, isTransactional: true, isControl: true });
  }
}

function append(log: PartitionLog, { leaderEpoch }: NewPartition, batch: Omit<BatchInput, 'baseOffset'>): void {
  const outcome = log.append(buildBatch({ ...batch, baseOffset: 0 }), { leaderEpoch, origin: 'coordinator' });
  assert(outcome.kind === 'appended' || log.isOffline, `${log.topic}-${log.partition} accepts the restored records`);
}
