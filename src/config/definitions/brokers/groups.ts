import { boolean, className, int, list, long, short, string } from '../definition.ts';
import { distinctItems } from '../value-checks.ts';

/** The assignors of consumer groups by name, including the class names that Apache Kafka's properties files may use. */
export const consumerAssignors: ReadonlyMap<string, 'uniform' | 'range'> = new Map([
  ['uniform', 'uniform'],
  ['range', 'range'],
  ['org.apache.kafka.coordinator.group.assignor.UniformAssignor', 'uniform'],
  ['org.apache.kafka.coordinator.group.assignor.RangeAssignor', 'range'],
]);

/** Classic, consumer and streams groups, and their committed offsets. */
export const groupsConfigs = {
  'group.coordinator.rebalance.protocols': list({
    default: ['classic', 'consumer', 'streams'],
    values: ['consumer', 'classic', 'share', 'streams'],
    nonEmpty: true,
    supported: true,
    doc: 'The supported group protocols; deprecated in Kafka.',
  }),
  'group.coordinator.threads': int({ default: 4, min: 1, doc: 'Threads of the group coordinator.' }),
  'group.coordinator.background.threads': int({
    default: 2,
    min: 1,
    doc: "Threads for the group coordinator's background work.",
  }),
  'group.coordinator.append.linger.ms': int({
    default: -1,
    min: -1,
    doc: 'How long the group coordinator collects records into a batch before it writes them; -1 adapts to the load.',
  }),
  'group.coordinator.cached.buffer.max.bytes': int({
    default: 1048588,
    min: 524288,
    scope: 'cluster-wide',
    doc: 'Maximum size of the write buffer that the group coordinator keeps for reuse.',
  }),
  'group.initial.rebalance.delay.ms': int({
    // Kafka's default. A single node and a local cluster start with 0: ../node-defaults.ts.
    default: 3000,
    supported: true,
    doc: 'How long a new classic group waits for more members before its first rebalance.',
  }),
  'group.min.session.timeout.ms': int({
    default: 6000,
    supported: true,
    doc: 'Minimum session timeout of a classic group member.',
  }),
  'group.max.session.timeout.ms': int({
    default: 1800000,
    supported: true,
    doc: 'Maximum session timeout of a classic group member.',
  }),
  'group.max.size': int({
    default: 2147483647,
    min: 1,
    supported: true,
    doc: 'Maximum number of members of a classic group.',
  }),
  'offset.metadata.max.bytes': int({
    default: 4096,
    supported: true,
    doc: 'Maximum length of the metadata in an offset commit.',
  }),
  'offsets.commit.timeout.ms': int({
    default: 5000,
    min: 1,
    supported: true,
    doc: 'How long a response of a group coordinator may wait for its replicas.',
  }),
  'offsets.load.buffer.size': int({
    default: 5242880,
    min: 1,
    doc: 'Bytes read at a time when offsets are loaded; a larger batch is read whole.',
  }),
  'offsets.retention.minutes': int({
    default: 10080,
    min: 1,
    supported: true,
    doc: 'How long the offsets of a group without members are kept.',
  }),
  'offsets.retention.check.interval.ms': long({
    default: 600000,
    min: 1,
    supported: true,
    doc: 'How often the broker checks for expired offsets.',
  }),
  'offsets.topic.num.partitions': int({
    // Kafka's default. The broker of a test starts with 1: ../node-defaults.ts.
    default: 50,
    min: 1,
    supported: true,
    doc: 'Partitions of __consumer_offsets; cannot be changed later.',
  }),
  'offsets.topic.replication.factor': short({
    // Kafka's default. A single node starts with 1: ../node-defaults.ts.
    default: 3,
    min: 1,
    supported: true,
    doc: 'Replicas of __consumer_offsets.',
  }),
  'offsets.topic.segment.bytes': int({
    default: 104857600,
    min: 1,
    supported: true,
    doc: 'Segment size of __consumer_offsets; small helps compaction and loading.',
  }),
  'offsets.topic.compression.codec': int({
    default: 0,
    supported: true,
    doc: 'Codec that compresses __consumer_offsets: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.',
  }),
  'group.consumer.assignors': list({
    default: ['uniform', 'range'],
    nonEmpty: true,
    supported: true,
    doc: 'Assignors of consumer groups; the first is the default.',
  }),
  'group.consumer.migration.policy': string({
    default: 'bidirectional',
    values: ['disabled', 'downgrade', 'upgrade', 'bidirectional'],
    anyCase: true,
    supported: true,
    doc: 'Which conversions between the classic and the consumer protocol are allowed for a group with members.',
  }),
  'group.consumer.regex.refresh.interval.ms': int({
    default: 600000,
    min: 10000,
    internal: true,
    supported: true,
    doc: 'How often regular-expression subscriptions are matched against the topics again.',
  }),
  'group.consumer.max.size': int({
    default: 2147483647,
    min: 1,
    supported: true,
    doc: 'Maximum number of members of a consumer group.',
  }),
  'group.consumer.session.timeout.ms': int({
    default: 45000,
    min: 1,
    supported: true,
    doc: 'A consumer group member that sends no heartbeat for this long is removed, unless the group overrides it.',
  }),
  'group.consumer.min.session.timeout.ms': int({
    default: 45000,
    min: 1,
    supported: true,
    doc: 'Minimum session timeout that a consumer group can set.',
  }),
  'group.consumer.max.session.timeout.ms': int({
    default: 60000,
    min: 1,
    supported: true,
    doc: 'Maximum session timeout that a consumer group can set.',
  }),
  'group.consumer.heartbeat.interval.ms': int({
    default: 5000,
    min: 1,
    supported: true,
    doc: 'Heartbeat interval of consumer group members, unless the group overrides it.',
  }),
  'group.consumer.min.heartbeat.interval.ms': int({
    default: 5000,
    min: 1,
    supported: true,
    doc: 'Minimum heartbeat interval that a consumer group can set.',
  }),
  'group.consumer.max.heartbeat.interval.ms': int({
    default: 15000,
    min: 1,
    supported: true,
    doc: 'Maximum heartbeat interval that a consumer group can set.',
  }),
  'group.consumer.assignment.interval.ms': int({
    default: 1000,
    min: 0,
    scope: 'cluster-wide',
    supported: true,
    doc: 'Minimum time between two assignments of a consumer group, unless the group overrides it.',
  }),
  'group.consumer.min.assignment.interval.ms': int({
    default: 0,
    min: 0,
    supported: true,
    doc: 'Minimum assignment interval that a consumer group can set.',
  }),
  'group.consumer.max.assignment.interval.ms': int({
    default: 15000,
    min: 0,
    supported: true,
    doc: 'Maximum assignment interval that a consumer group can set.',
  }),
  'group.streams.max.size': int({
    default: 2147483647,
    min: 1,
    supported: true,
    doc: 'Maximum number of members of a streams group.',
  }),
  'group.streams.initial.rebalance.delay.ms': int({
    default: 3000,
    min: 0,
    supported: true,
    doc: 'How long a new streams group waits for more members before its first assignment.',
  }),
  'group.streams.session.timeout.ms': int({
    default: 45000,
    min: 1,
    supported: true,
    doc: 'A streams group member that sends no heartbeat for this long is removed, unless the group overrides it.',
  }),
  'group.streams.min.session.timeout.ms': int({
    default: 45000,
    min: 1,
    supported: true,
    doc: 'Minimum session timeout that a streams group can set.',
  }),
  'group.streams.max.session.timeout.ms': int({
    default: 60000,
    min: 1,
    supported: true,
    doc: 'Maximum session timeout that a streams group can set.',
  }),
  'group.streams.heartbeat.interval.ms': int({
    default: 5000,
    min: 1,
    supported: true,
    doc: 'Heartbeat interval of streams group members, unless the group overrides it.',
  }),
  'group.streams.min.heartbeat.interval.ms': int({
    default: 5000,
    min: 1,
    supported: true,
    doc: 'Minimum heartbeat interval that a streams group can set.',
  }),
  'group.streams.max.heartbeat.interval.ms': int({
    default: 15000,
    min: 1,
    supported: true,
    doc: 'Maximum heartbeat interval that a streams group can set.',
  }),
  'group.streams.assignment.interval.ms': int({
    default: 1000,
    min: 0,
    scope: 'cluster-wide',
    supported: true,
    doc: 'Minimum time between two assignments of a streams group, unless the group overrides it.',
  }),
  'group.streams.min.assignment.interval.ms': int({
    default: 0,
    min: 0,
    supported: true,
    doc: 'Minimum assignment interval that a streams group can set.',
  }),
  'group.streams.max.assignment.interval.ms': int({
    default: 15000,
    min: 0,
    supported: true,
    doc: 'Maximum assignment interval that a streams group can set.',
  }),
  'group.streams.num.standby.replicas': int({
    default: 0,
    min: 0,
    supported: true,
    doc: 'Standby replicas per task, unless the group overrides it.',
  }),
  'group.streams.max.standby.replicas': int({
    default: 2,
    min: 0,
    supported: true,
    doc: 'Maximum number of standby replicas that a streams group can set.',
  }),
  'group.consumer.assignor.offload.enable': boolean({
    default: true,
    scope: 'cluster-wide',
    internal: true,
    doc: 'Compute the assignments of consumer groups on a background thread.',
  }),
  'group.streams.assignor.offload.enable': boolean({
    default: true,
    scope: 'cluster-wide',
    internal: true,
    doc: 'Compute the assignments of streams groups on a background thread.',
  }),
  'group.streams.acceptable.recovery.lag': long({
    default: 10000,
    min: 0,
    internal: true,
    supported: true,
    doc: 'Maximum lag, in records, at which a member can take over an active task.',
  }),
  'group.streams.num.warmup.replicas': int({
    default: 2,
    min: 0,
    internal: true,
    doc: 'Number of tasks that can warm up on another member at the same time.',
  }),
  'group.streams.task.offset.interval.ms': int({
    default: 60000,
    min: 1,
    internal: true,
    supported: true,
    doc: 'How often members report the changelog offsets of their tasks.',
  }),
  'group.streams.rack.aware.assignment.tags': list({
    default: [],
    verbatim: true,
    check: distinctItems,
    supported: true,
    doc: 'The client tags over which standby tasks are spread.',
  }),
  'group.streams.max.warmup.replicas': int({
    default: 20,
    min: 0,
    internal: true,
    doc: 'Maximum number of warm-up replicas that a streams group can set.',
  }),
  'group.streams.min.task.offset.interval.ms': int({
    default: 15000,
    min: 1,
    internal: true,
    supported: true,
    doc: 'Minimum task offset interval that a streams group can set.',
  }),
  'group.streams.assignors': list({
    default: ['sticky'],
    nonEmpty: true,
    doc: 'The task assignors of streams groups; the first is the default.',
  }),
  'group.streams.topology.description.plugin.class': className({
    default: null,
    doc: 'The plug-in that stores the topology descriptions of streams groups.',
  }),
};
