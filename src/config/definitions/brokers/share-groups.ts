import { boolean, int, list, short, string } from '../definition.ts';

/** Share groups (KIP-932) and the share coordinator, which stores their state. */
export const shareGroupsConfigs = {
  'group.share.assignors': list({
    default: ['simple'],
    nonEmpty: true,
    doc: 'The assignor of share groups; exactly one is allowed.',
  }),
  'group.share.max.size': int({ default: 200, min: 1, max: 1000, doc: 'Maximum number of members of a share group.' }),
  'group.share.max.share.sessions': int({
    default: 2000,
    min: 1,
    doc: 'Maximum number of share sessions on this broker.',
  }),
  'group.share.persister.class.name': string({
    default: 'org.apache.kafka.server.share.persister.DefaultStatePersister',
    internal: true,
    doc: 'A Java class that stores the state of share groups.',
  }),
  'group.share.initialize.retry.interval.ms': int({
    default: 30000,
    min: 1,
    internal: true,
    doc: 'Delay before initializing the state of a share partition is retried.',
  }),
  'group.share.delivery.count.limit': int({
    default: 5,
    min: 2,
    max: 10,
    doc: 'Maximum number of deliveries of a record, unless the group overrides it.',
  }),
  'group.share.min.delivery.count.limit': int({
    default: 2,
    min: 2,
    max: 5,
    doc: 'Minimum delivery limit that a share group can set.',
  }),
  'group.share.max.delivery.count.limit': int({
    default: 10,
    min: 5,
    max: 25,
    doc: 'Maximum delivery limit that a share group can set.',
  }),
  'group.share.partition.max.record.locks': int({
    default: 2000,
    min: 100,
    max: 10000,
    doc: 'Maximum number of records in flight per share partition, unless the group overrides it.',
  }),
  'group.share.min.partition.max.record.locks': int({
    default: 100,
    min: 100,
    max: 2000,
    doc: 'Minimum number of records in flight that a share group can set.',
  }),
  'group.share.max.partition.max.record.locks': int({
    default: 4000,
    min: 2000,
    max: 10000,
    doc: 'Maximum number of records in flight that a share group can set.',
  }),
  'group.share.record.lock.duration.ms': int({
    default: 30000,
    min: 1000,
    max: 3600000,
    doc: 'How long an acquired record stays locked for its consumer, unless the group overrides it.',
  }),
  'group.share.min.record.lock.duration.ms': int({
    default: 15000,
    min: 1000,
    max: 30000,
    doc: 'Minimum lock duration that a share group can set.',
  }),
  'group.share.max.record.lock.duration.ms': int({
    default: 60000,
    min: 30000,
    max: 3600000,
    doc: 'Maximum lock duration that a share group can set.',
  }),
  'group.share.session.timeout.ms': int({
    default: 45000,
    min: 1,
    doc: 'A share group member that sends no heartbeat for this long is removed, unless the group overrides it.',
  }),
  'group.share.min.session.timeout.ms': int({
    default: 45000,
    min: 1,
    doc: 'Minimum session timeout that a share group can set.',
  }),
  'group.share.max.session.timeout.ms': int({
    default: 60000,
    min: 1,
    doc: 'Maximum session timeout that a share group can set.',
  }),
  'group.share.heartbeat.interval.ms': int({
    default: 5000,
    min: 1,
    doc: 'Heartbeat interval of share group members, unless the group overrides it.',
  }),
  'group.share.min.heartbeat.interval.ms': int({
    default: 5000,
    min: 1,
    doc: 'Minimum heartbeat interval that a share group can set.',
  }),
  'group.share.max.heartbeat.interval.ms': int({
    default: 15000,
    min: 1,
    doc: 'Maximum heartbeat interval that a share group can set.',
  }),
  'group.share.assignment.interval.ms': int({
    default: 1000,
    min: 0,
    scope: 'cluster-wide',
    doc: 'Minimum time between two assignments of a share group, unless the group overrides it.',
  }),
  'group.share.min.assignment.interval.ms': int({
    default: 0,
    min: 0,
    doc: 'Minimum assignment interval that a share group can set.',
  }),
  'group.share.max.assignment.interval.ms': int({
    default: 15000,
    min: 0,
    doc: 'Maximum assignment interval that a share group can set.',
  }),
  'share.fetch.purgatory.purge.interval.requests': int({
    default: 1000,
    doc: 'Number of completed share fetches that triggers a purge of the purgatory.',
  }),
  'share.coordinator.threads': int({ default: 1, min: 1, doc: 'Threads of the share coordinator.' }),
  'share.coordinator.append.linger.ms': int({
    default: -1,
    min: -1,
    doc: 'How long the share coordinator collects records into a batch before it writes them; -1 adapts to the load.',
  }),
  'share.coordinator.cached.buffer.max.bytes': int({
    default: 1048588,
    min: 524288,
    scope: 'cluster-wide',
    doc: 'Maximum size of the write buffer that the share coordinator keeps for reuse.',
  }),
  'share.coordinator.load.buffer.size': int({
    default: 5242880,
    min: 1,
    doc: 'Bytes read at a time when share state is loaded; a larger batch is read whole.',
  }),
  'share.coordinator.write.timeout.ms': int({
    default: 5000,
    min: 1,
    doc: 'How long a write of share state may wait for its replicas.',
  }),
  'share.coordinator.snapshot.update.records.per.snapshot': int({
    default: 500,
    min: 0,
    max: 500,
    doc: 'Number of updates of a share partition after which a snapshot is written.',
  }),
  'share.coordinator.cold.partition.snapshot.interval.ms': int({
    default: 300000,
    min: 1,
    internal: true,
    doc: 'How often a snapshot is written for a share partition without updates.',
  }),
  'share.coordinator.state.topic.num.partitions': int({
    default: 50,
    min: 1,
    supported: true,
    doc: 'Partitions of __share_group_state; cannot be changed later.',
  }),
  'share.coordinator.state.topic.replication.factor': short({
    // Kafka's default. A single node starts with 1: ../node-defaults.ts.
    default: 3,
    min: 1,
    supported: true,
    doc: 'Replicas of __share_group_state.',
  }),
  'share.coordinator.state.topic.min.isr': short({
    // Kafka's default. A single node starts with 1: ../node-defaults.ts.
    default: 2,
    min: 1,
    supported: true,
    doc: 'min.insync.replicas of __share_group_state.',
  }),
  'share.coordinator.state.topic.segment.bytes': int({
    default: 104857600,
    min: 1,
    supported: true,
    doc: 'Segment size of __share_group_state.',
  }),
  'share.coordinator.state.topic.compression.codec': int({
    default: 0,
    doc: 'Codec that compresses __share_group_state: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.',
  }),
  'share.coordinator.state.topic.prune.interval.ms': int({
    default: 300000,
    min: 1,
    internal: true,
    doc: 'How often obsolete records of __share_group_state are removed.',
  }),
  'group.share.assignor.offload.enable': boolean({
    default: true,
    scope: 'cluster-wide',
    internal: true,
    doc: 'Compute the assignments of share groups on a background thread.',
  }),
  'group.share.dlq.manager.class.name': string({
    default: 'org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager',
    internal: true,
    doc: 'The class that writes to dead-letter topics.',
  }),
  'errors.deadletterqueue.auto.create.topics.enable': boolean({
    default: false,
    scope: 'cluster-wide',
    doc: 'Create the dead-letter topic of a share group if it does not exist.',
  }),
  'errors.deadletterqueue.topic.name.prefix': string({
    default: 'dlq.',
    scope: 'cluster-wide',
    doc: 'The prefix that the names of dead-letter topics must have.',
  }),
};
