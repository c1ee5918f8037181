/** Translates Kafka's configs into the plain values that lower modules take. */
import { assert, type QuotaWindows } from '../base/index.ts';
import {
  configSource,
  consumerAssignors,
  groupConfig,
  readListeners,
  topicConfig,
  type BrokerConfig,
  type GroupConfig,
  type Properties,
  type TopicConfig,
} from '../config/index.ts';
import type { GroupsConfig } from '../groups/index.ts';
import {
  type AcceptLimits,
  type ConnectionLimits,
  isInternalTopic,
  type MembershipConfig,
  SHARE_STATE_TOPIC,
  readImitation,
  TEST_PACE_MS,
} from '../server/index.ts';
import { SCHEMAS_TOPIC } from '../schemas/registry/index.ts';
import { REMOTE_METADATA_TOPIC } from '../replication/index.ts';
import type { LogCleanerConfig, LogConfig, TieringConfig } from '../storage/index.ts';
import { ConfigResourceType, type MetadataImage } from '../metadata/index.ts';
import type { TransactionsConfig } from '../transactions/index.ts';
import { COMPRESSION_TYPES, type CompressionType } from '../wire/records/index.ts';
import { shareGroupsConfig } from './share-settings.ts';

const MINUTE_MS = 60_000;

const TOPIC_COMPRESSION_TYPES = ['producer', 'uncompressed', 'gzip', 'snappy', 'lz4', 'zstd'] as const;
const TIMESTAMP_TYPES = ['CreateTime', 'LogAppendTime'] as const;

/** Returns the value with its type. The validator of the config has refused all other values. */
function oneOf<T extends string>(choices: readonly T[], value: string): T {
  const choice = choices.find((each) => each === value);
  assert(choice !== undefined, `${value} is one of ${choices.join(', ')}`);
  return choice;
}

/** The broker's static configs, overridden by the dynamic ones in the metadata log (KIP-226). */
export function effectiveConfig(config: BrokerConfig, { configs }: MetadataImage, nodeId: number): BrokerConfig {
  return config.with({
    clusterDefaults: configs.of(ConfigResourceType.broker, ''),
    brokerOverrides: configs.of(ConfigResourceType.broker, String(nodeId)),
  });
}

/** The configs of a topic. `log.retention.bytes` does not apply to internal topics whose oldest records may still be needed. */
export function topicOverrides(name: string, { configs }: MetadataImage): Properties {
  const own = configs.of(ConfigResourceType.topic, name);
  // After a power loss, the id of a lost schema would be given to another one.
  if (name === SCHEMAS_TOPIC) return new Map([['flush.messages', '1'], ...own]);
  return name === SHARE_STATE_TOPIC || name === REMOTE_METADATA_TOPIC
    ? new Map([['retention.bytes', '-1'], ...own])
    : own;
}

/** A topic's log config: the topic's configs override the broker's defaults. */
export function logConfig(broker: BrokerConfig, overrides: Properties): LogConfig {
  const topic = topicConfig(broker, overrides);
  const cleanup = topic.get('cleanup.policy');
  const compressionType = oneOf(TOPIC_COMPRESSION_TYPES, topic.get('compression.type'));
  return {
    segmentBytes: topic.get('internal.segment.bytes') ?? topic.get('segment.bytes'),
    segmentMs: topic.get('segment.ms'),
    segmentJitterMs: topic.get('segment.jitter.ms'),
    segmentIndexBytes: topic.get('segment.index.bytes'),
    indexIntervalBytes: topic.get('index.interval.bytes'),
    maxMessageBytes: topic.get('max.message.bytes'),
    maxDecompressedMessageBytes: topic.get('max.decompressed.message.bytes'),
    retentionMs: topic.get('retention.ms'),
    retentionBytes: topic.get('retention.bytes'),
    cleanupPolicy: { delete: cleanup.includes('delete'), compact: cleanup.includes('compact') },
    deleteRetentionMs: topic.get('delete.retention.ms'),
    minCompactionLagMs: topic.get('min.compaction.lag.ms'),
    maxCompactionLagMs: topic.get('max.compaction.lag.ms'),
    minCleanableDirtyRatio: topic.get('min.cleanable.dirty.ratio'),
    fileDeleteDelayMs: topic.get('file.delete.delay.ms'),
    flushMessages: topic.get('flush.messages'),
    flushMs: topic.get('flush.ms'),
    compressionType,
    compressionLevel: compressionLevel(topic, compressionType),
    messageTimestampType: oneOf(TIMESTAMP_TYPES, topic.get('message.timestamp.type')),
    messageTimestampBeforeMaxMs: topic.get('message.timestamp.before.max.ms'),
    messageTimestampAfterMaxMs: topic.get('message.timestamp.after.max.ms'),
    minInSyncReplicas: topic.get('min.insync.replicas'),
  };
}

/** See `LogConfig`. The broker's own topics are exempt, so that the registry and the coordinators work with any number of brokers. */
export function needsUncappedMinIsr(topic: string, broker: BrokerConfig): boolean {
  const { release, isStrict } = readImitation(broker.layer(configSource.staticBroker)).settings;
  return isStrict && Number(release) < 3.7 && !isInternalTopic(topic) && topic !== SCHEMAS_TOPIC;
}

/** Like `logConfig`, for a broker with remote storage. */
export function tieredLogConfig(name: string, broker: BrokerConfig, overrides: Properties): LogConfig {
  const config = logConfig(broker, overrides);
  if (isInternalTopic(name)) return config;
  // A segment is deleted when its copy is recorded, so that record must survive a power failure.
  if (name === REMOTE_METADATA_TOPIC) return { ...config, flushMessages: 1 };
  const topic = topicConfig(broker, overrides);
  if (!topic.get('remote.storage.enable')) return config;
  // The broker's default may have `compact`. The cleaner sees only local segments, and would remove the markers of remote records.
  const cleanupPolicy = { ...config.cleanupPolicy, compact: false };
  return { ...config, cleanupPolicy, tiering: tieringConfig(topic, config) };
}

const AS_TOTAL_RETENTION = -2;
const AS_LOCAL_RETENTION = -1;

function tieringConfig(topic: TopicConfig, { retentionMs, retentionBytes }: LogConfig): TieringConfig {
  const unless = (value: number, special: number, instead: number): number => (value === special ? instead : value);
  const localRetentionMs = unless(topic.get('local.retention.ms'), AS_TOTAL_RETENTION, retentionMs);
  const localRetentionBytes = unless(topic.get('local.retention.bytes'), AS_TOTAL_RETENTION, retentionBytes);
  return {
    localRetentionMs,
    localRetentionBytes,
    isCopying: !topic.get('remote.log.copy.disable'),
    copyLagMs: unless(topic.get('remote.copy.lag.ms'), AS_LOCAL_RETENTION, localRetentionMs),
    copyLagBytes: unless(topic.get('remote.copy.lag.bytes'), AS_LOCAL_RETENTION, localRetentionBytes),
  };
}

function compressionLevel(topic: TopicConfig, type: LogConfig['compressionType']): number | undefined {
  switch (type) {
    case 'gzip':
      return topic.get('compression.gzip.level');
    case 'lz4':
      return topic.get('compression.lz4.level');
    case 'zstd':
      return topic.get('compression.zstd.level');
    case 'producer':
    case 'uncompressed':
    case 'snappy':
      return undefined;
  }
}

export function cleanerConfig(broker: BrokerConfig): LogCleanerConfig {
  return {
    threads: broker.get('log.cleaner.threads'),
    backoffMs: broker.get('log.cleaner.backoff.ms'),
    dedupeBufferBytes: broker.get('log.cleaner.dedupe.buffer.size'),
    loadFactor: broker.get('log.cleaner.io.buffer.load.factor'),
    ioBufferBytes: broker.get('log.cleaner.io.buffer.size'),
    maxBytesPerSecond: broker.get('log.cleaner.io.max.bytes.per.second'),
  };
}

/**
 * @param now the current broker config, group configs, and `max.message.bytes` of `__consumer_offsets`
 */
export function groupsConfig(
  broker: BrokerConfig,
  now: { config(): BrokerConfig; ofGroup(groupId: string): Properties; maxRecordBytes(): number },
): GroupsConfig {
  return {
    minSessionTimeoutMs: broker.get('group.min.session.timeout.ms'),
    maxSessionTimeoutMs: broker.get('group.max.session.timeout.ms'),
    initialRebalanceDelayMs: broker.get('group.initial.rebalance.delay.ms'),
    maxSize: broker.get('group.max.size'),
    get maxRecordBytes() {
      return now.maxRecordBytes();
    },
    compressionType: offsetsCompression(broker),
    offsetMetadataMaxBytes: broker.get('offset.metadata.max.bytes'),
    offsetsRetentionMs: broker.get('offsets.retention.minutes') * MINUTE_MS,
    offsetsRetentionCheckIntervalMs: broker.get('offsets.retention.check.interval.ms'),
    consumer: consumerGroupsConfig(broker, now),
    share: shareGroupsConfig(broker, now),
    streams: streamsGroupsConfig(broker, now),
  };
}

/** The compression of `__consumer_offsets`. */
export function offsetsCompression(broker: BrokerConfig): CompressionType {
  const type = COMPRESSION_TYPES[broker.get('offsets.topic.compression.codec')];
  assert(type !== undefined, 'offsets.topic.compression.codec is the number of a codec');
  return type;
}

export function transactionsConfig(
  broker: BrokerConfig,
  now: Pick<TransactionsConfig, 'transactionVersion' | 'maxRecordBytes'>,
): TransactionsConfig {
  return {
    maxTimeoutMs: broker.get('transaction.max.timeout.ms'),
    abortTimedOutIntervalMs: broker.get('transaction.abort.timed.out.transaction.cleanup.interval.ms'),
    idExpirationMs: broker.get('transactional.id.expiration.ms'),
    removeExpiredIntervalMs: broker.get('transaction.remove.expired.transaction.cleanup.interval.ms'),
    ...now,
  };
}

export function membershipConfig(broker: BrokerConfig): MembershipConfig {
  return {
    isVerified: broker.get('transaction.partition.verification.enable'),
    retryBackoffMs: broker.get('add.partitions.to.txn.retry.backoff.ms'),
    retryForMs: broker.get('add.partitions.to.txn.retry.backoff.max.ms'),
  };
}

function consumerGroupsConfig(
  broker: BrokerConfig,
  now: { config(): BrokerConfig; ofGroup(groupId: string): Properties },
): GroupsConfig['consumer'] {
  const migration = broker.get('group.consumer.migration.policy').toLowerCase();
  const config = (): BrokerConfig => now.config();
  /** The configs of a group; undefined if it has none, like most groups. */
  const own = (groupId: string): GroupConfig | undefined => {
    const properties = now.ofGroup(groupId);
    return properties.size === 0 ? undefined : groupConfig(config(), properties);
  };
  const { hasTestPace } = readImitation(new Map(broker.layers.flatMap(({ properties }) => [...properties]))).settings;
  /** The pace of a test replaces only a default, so that descriptions and limits of the configs stay those of Apache Kafka. */
  const isPaced = (groupId: string, name: string): boolean =>
    hasTestPace &&
    !now.ofGroup(groupId).has(name) &&
    !config().layers.some(({ properties }) => properties.has(`group.${name}`));
  return {
    assignors: broker.get('group.consumer.assignors').flatMap((name) => consumerAssignors.get(name) ?? []),
    maxSize: broker.get('group.consumer.max.size'),
    migration: {
      upgrade: migration === 'upgrade' || migration === 'bidirectional',
      downgrade: migration === 'downgrade' || migration === 'bidirectional',
    },
    regexRefreshIntervalMs: broker.get('group.consumer.regex.refresh.interval.ms'),
    // Apache Kafka has no config for its ten seconds, which is as long as a test waits.
    minRegexIntervalMs: hasTestPace ? TEST_PACE_MS : 10_000,
    sessionTimeoutMs: (groupId) =>
      own(groupId)?.get('consumer.session.timeout.ms') ?? config().get('group.consumer.session.timeout.ms'),
    heartbeatIntervalMs: (groupId) =>
      isPaced(groupId, 'consumer.heartbeat.interval.ms')
        ? TEST_PACE_MS
        : (own(groupId)?.get('consumer.heartbeat.interval.ms') ?? config().get('group.consumer.heartbeat.interval.ms')),
    assignmentIntervalMs: (groupId) =>
      isPaced(groupId, 'consumer.assignment.interval.ms')
        ? 0
        : (own(groupId)?.get('consumer.assignment.interval.ms') ??
          config().get('group.consumer.assignment.interval.ms')),
  };
}

function streamsGroupsConfig(
  broker: BrokerConfig,
  now: { config(): BrokerConfig; ofGroup(groupId: string): Properties },
): GroupsConfig['streams'] {
  // A heartbeat reads several configs of its group, and resolving them takes longer than the heartbeat.
  let last: { broker: BrokerConfig; properties: Properties; resolved: GroupConfig } | undefined;
  const of = (groupId: string): GroupConfig => {
    const [broker, properties] = [now.config(), now.ofGroup(groupId)];
    if (last?.broker !== broker || last.properties !== properties)
      last = { broker, properties, resolved: groupConfig(broker, properties) };
    return last.resolved;
  };
  return {
    maxSize: broker.get('group.streams.max.size'),
    sessionTimeoutMs: (groupId) => of(groupId).get('streams.session.timeout.ms'),
    heartbeatIntervalMs: (groupId) => of(groupId).get('streams.heartbeat.interval.ms'),
    assignmentIntervalMs: (groupId) => of(groupId).get('streams.assignment.interval.ms'),
    initialRebalanceDelayMs: (groupId) => of(groupId).get('streams.initial.rebalance.delay.ms'),
    standbyReplicas: (groupId) => of(groupId).get('streams.num.standby.replicas'),
    taskOffsetIntervalMs: (groupId) => of(groupId).get('streams.task.offset.interval.ms'),
    acceptableRecoveryLag: (groupId) => of(groupId).get('streams.acceptable.recovery.lag'),
    rackAwareTags: (groupId) => of(groupId).get('streams.rack.aware.assignment.tags'),
  };
}

/** Limits per connection: concurrent requests (Produce only), and unsent responses. */
const MAX_PIPELINED = 64;
const MAX_UNSENT_BYTES = 1024 * 1024;

export function connectionLimits(broker: BrokerConfig): ConnectionLimits {
  return {
    maxRequestBytes: broker.get('socket.request.max.bytes'),
    maxPipelined: MAX_PIPELINED,
    maxUnsentBytes: MAX_UNSENT_BYTES,
  };
}

/** The period over which the rates of clients are measured. */
export function quotaWindows(broker: BrokerConfig): QuotaWindows {
  return { samples: broker.get('quota.window.num'), sampleMs: broker.get('quota.window.size.seconds') * 1_000 };
}

export function acceptLimits(broker: BrokerConfig): AcceptLimits {
  const { listeners, interBrokerName } = readListeners(broker).listeners;
  const overrides = new Map(
    splitPairs(broker.get('max.connections.per.ip.overrides')).map(([address, count]) => [address, Number(count)]),
  );
  return {
    maxConnections: broker.get('max.connections'),
    maxConnectionsOf: (listener) => broker.ofListener(listener, 'max.connections'),
    maxConnectionRate: broker.get('max.connection.creation.rate'),
    maxConnectionRateOf: (listener) => broker.ofListener(listener, 'max.connection.creation.rate'),
    // If there are other listeners for clients, only brokers should use the inter-broker listener.
    isExempt: (listener) => listeners.length > 1 && listener === interBrokerName,
    maxConnectionsPerIp: broker.get('max.connections.per.ip'),
    maxConnectionsByHost: overrides,
    backlog: broker.get('socket.listen.backlog.size'),
    maxIdleMs: broker.get('connections.max.idle.ms'),
  };
}

/** Splits `address:number` entries at the last colon, because IPv6 addresses contain colons. */
function splitPairs(text: string): [address: string, count: string][] {
  const pairs = text.split(',').filter((pair) => pair.trim() !== '');
  return pairs.map((pair) => {
    const colon = pair.lastIndexOf(':');
    return [pair.slice(0, colon).trim(), pair.slice(colon + 1).trim()];
  });
}
