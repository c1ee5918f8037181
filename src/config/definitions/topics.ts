import type { BrokerConfigName } from './brokers.ts';
import { boolean, define, double, int, list, long, string, type ValuesOf } from './definition.ts';
import { schemaValidationTable } from './schema-validation.ts';
import { throttledReplicas } from './value-checks.ts';

/** Topic configs. Those with a synonym among the broker configs inherit its value. */
const topicTable = {
  'cleanup.policy': list({
    default: ['delete'],
    values: ['compact', 'delete'],
    supported: true,
    doc: 'What happens to old segments: delete, compact, both, or (empty) neither.',
  }),
  'compression.type': string({
    default: 'producer',
    values: ['uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'],
    supported: true,
    doc: 'Compression of batches on disk: producer keeps the codec of the producer; uncompressed or a codec applies to all batches.',
  }),
  'compression.gzip.level': int({
    default: -1,
    min: 1,
    max: 9,
    or: -1,
    supported: true,
    doc: 'Level for gzip: 1 to 9, or -1 for the default of the library.',
  }),
  'compression.lz4.level': int({ default: 9, min: 1, max: 17, supported: true, doc: 'Level for lz4.' }),
  'compression.zstd.level': int({ default: 3, min: -131072, max: 22, supported: true, doc: 'Level for zstd.' }),
  'delete.retention.ms': long({
    default: 86400000,
    min: 0,
    supported: true,
    doc: 'How long compaction keeps tombstones and transaction markers.',
  }),
  'file.delete.delay.ms': long({
    default: 60000,
    min: 0,
    supported: true,
    doc: 'Delay between renaming a segment to .deleted and removing it from the disk.',
  }),
  'flush.messages': long({
    default: 9223372036854775807n,
    min: 1,
    supported: true,
    doc: 'Number of records after which the partition is synced to disk.',
  }),
  'flush.ms': long({
    default: 9223372036854775807n,
    min: 0,
    supported: true,
    doc: 'Maximum time before a record is synced to disk.',
  }),
  'follower.replication.throttled.replicas': list({
    default: [],
    supported: true,
    verbatim: true,
    check: throttledReplicas,
    doc: 'Replicas throttled as followers, as partition:broker pairs, or * for all.',
  }),
  'leader.replication.throttled.replicas': list({
    default: [],
    supported: true,
    verbatim: true,
    check: throttledReplicas,
    doc: 'Replicas throttled as leaders, as partition:broker pairs, or * for all.',
  }),
  'index.interval.bytes': int({
    default: 4096,
    min: 0,
    supported: true,
    doc: 'Bytes of records between two entries of the offset index.',
  }),
  'internal.segment.bytes': int({
    default: null,
    internal: true,
    supported: true,
    doc: 'For tests: segment size, which can be below the usual minimum.',
  }),
  'local.retention.bytes': long({
    default: -2,
    min: -2,
    supported: true,
    doc: 'With tiered storage, size on the local disk above which old segments are deleted; -2 means retention.bytes.',
  }),
  'local.retention.ms': long({
    default: -2,
    min: -2,
    supported: true,
    doc: 'With tiered storage, how long records stay on the local disk; -2 means retention.ms.',
  }),
  'max.compaction.lag.ms': long({
    default: 9223372036854775807n,
    min: 1,
    supported: true,
    doc: 'Maximum time before a record becomes eligible for compaction.',
  }),
  'min.compaction.lag.ms': long({
    default: 0,
    min: 0,
    supported: true,
    doc: 'Minimum time before a record can be compacted.',
  }),
  'max.message.bytes': int({
    default: 1048588,
    min: 0,
    supported: true,
    doc: 'Maximum size of a record batch, after compression.',
  }),
  'message.timestamp.type': string({
    default: 'CreateTime',
    values: ['CreateTime', 'LogAppendTime'],
    supported: true,
    doc: 'The timestamp of records: CreateTime is set by the producer, LogAppendTime by the broker.',
  }),
  'message.timestamp.before.max.ms': long({
    default: 9223372036854775807n,
    min: 0,
    supported: true,
    doc: "Maximum time that a record's timestamp may be before the broker's; older records are refused.",
  }),
  'message.timestamp.after.max.ms': long({
    default: 3600000,
    min: 0,
    supported: true,
    doc: "Maximum time that a record's timestamp may be after the broker's; newer records are refused.",
  }),
  'min.cleanable.dirty.ratio': double({
    default: 0.5,
    min: 0,
    max: 1,
    supported: true,
    doc: 'Minimum ratio of the uncompacted part of the log to the whole for compaction to start.',
  }),
  'min.insync.replicas': int({
    default: 1,
    min: 1,
    supported: true,
    doc: 'In-sync replicas needed for a write with acks=all.',
  }),
  preallocate: boolean({ default: false, doc: 'Reserve the full size of a new segment on disk when it is created.' }),
  'remote.log.copy.disable': boolean({
    default: false,
    supported: true,
    doc: 'Stop copying to tiered storage; remote segments stay readable.',
  }),
  'remote.log.delete.on.disable': boolean({
    default: false,
    supported: true,
    doc: 'Delete the remote segments of the topic when tiered storage is disabled for it.',
  }),
  'remote.storage.enable': boolean({ default: false, supported: true, doc: 'Enable tiered storage for the topic.' }),
  'retention.bytes': long({
    default: -1,
    supported: true,
    doc: 'Size of a partition above which old segments are deleted; -1 means no limit.',
  }),
  'retention.ms': long({
    default: 604800000,
    min: -1,
    supported: true,
    doc: 'How long records are kept; -1 keeps them forever.',
  }),
  'segment.bytes': int({
    default: 1073741824,
    min: 1048576,
    supported: true,
    doc: 'Size at which a new segment starts.',
  }),
  'segment.index.bytes': int({ default: 10485760, min: 4, supported: true, doc: 'Maximum size of an offset index.' }),
  'segment.jitter.ms': long({
    default: 0,
    min: 0,
    supported: true,
    doc: 'Maximum random time by which a segment closes early.',
  }),
  'segment.ms': long({ default: 604800000, min: 1, supported: true, doc: 'Age at which a new segment starts.' }),
  'unclean.leader.election.enable': boolean({
    default: false,
    supported: true,
    doc: 'If no replica of the ISR is available, elect another as leader, which loses records.',
  }),
  'max.decompressed.message.bytes': int({
    default: 2147483639,
    min: 1,
    max: 2147483639,
    supported: true,
    doc: 'Maximum size of one produced record of a compressed batch, after decompression.',
  }),
  'remote.copy.lag.bytes': long({
    default: -1,
    min: -1,
    supported: true,
    doc: 'Bytes of newer records after which a segment is copied to tiered storage.',
  }),
  'remote.copy.lag.ms': long({
    default: 0,
    min: -1,
    supported: true,
    doc: 'Age at which a segment is copied to tiered storage.',
  }),
  'errors.deadletterqueue.group.enable': boolean({
    default: false,
    supported: true,
    doc: 'Let share groups use the topic as their dead-letter topic.',
  }),
  ...schemaValidationTable,
};

/** Every topic config of Kafka 4.4, sorted by name: 37 that DescribeConfigs lists, and one internal. And those of schema validation. */
export const topicConfigs = define(topicTable);

export type TopicConfigName = keyof typeof topicTable;
export type TopicConfigValues = ValuesOf<typeof topicTable>;

/** The broker config that is the default of each topic config (ServerTopicConfigSynonyms). */
export const topicSynonyms: Partial<Record<TopicConfigName, BrokerConfigName>> = {
  'cleanup.policy': 'log.cleanup.policy',
  'compression.gzip.level': 'compression.gzip.level',
  'compression.lz4.level': 'compression.lz4.level',
  'compression.type': 'compression.type',
  'compression.zstd.level': 'compression.zstd.level',
  'delete.retention.ms': 'log.cleaner.delete.retention.ms',
  'file.delete.delay.ms': 'log.segment.delete.delay.ms',
  'flush.messages': 'log.flush.interval.messages',
  'flush.ms': 'log.flush.interval.ms',
  'index.interval.bytes': 'log.index.interval.bytes',
  'local.retention.bytes': 'log.local.retention.bytes',
  'local.retention.ms': 'log.local.retention.ms',
  'max.compaction.lag.ms': 'log.cleaner.max.compaction.lag.ms',
  'max.decompressed.message.bytes': 'max.decompressed.message.bytes',
  'max.message.bytes': 'message.max.bytes',
  'message.timestamp.after.max.ms': 'log.message.timestamp.after.max.ms',
  'message.timestamp.before.max.ms': 'log.message.timestamp.before.max.ms',
  'message.timestamp.type': 'log.message.timestamp.type',
  'min.cleanable.dirty.ratio': 'log.cleaner.min.cleanable.ratio',
  'min.compaction.lag.ms': 'log.cleaner.min.compaction.lag.ms',
  'min.insync.replicas': 'min.insync.replicas',
  preallocate: 'log.preallocate',
  'remote.copy.lag.bytes': 'log.remote.copy.lag.bytes',
  'remote.copy.lag.ms': 'log.remote.copy.lag.ms',
  'retention.bytes': 'log.retention.bytes',
  'retention.ms': 'log.retention.ms',
  'segment.bytes': 'log.segment.bytes',
  'segment.index.bytes': 'log.index.size.max.bytes',
  'segment.jitter.ms': 'log.roll.jitter.ms',
  'segment.ms': 'log.roll.ms',
  'unclean.leader.election.enable': 'unclean.leader.election.enable',
};
