import { boolean, double, int, long, string } from '../definition.ts';

/** Tiered storage (KIP-405), which moves old segments to remote storage. */
export const remoteStorageConfigs = {
  'remote.log.storage.system.enable': boolean({ default: false, supported: true, doc: 'Enable tiered storage.' }),
  'remote.log.storage.manager.class.name': string({
    default: null,
    nonEmpty: true,
    supported: true,
    doc: 'The Java class that stores segments remotely. Ottla knows that of Aiven and LocalTieredStorage.',
  }),
  'remote.log.storage.manager.class.path': string({
    default: null,
    supported: true,
    doc: 'Class path of the Java class that stores segments remotely. Ottla needs none.',
  }),
  'remote.log.storage.manager.impl.prefix': string({
    default: 'rsm.config.',
    nonEmpty: true,
    supported: true,
    doc: 'Prefix of the configs passed to the Java class that stores segments remotely.',
  }),
  'remote.log.metadata.manager.class.name': string({
    default: 'org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager',
    nonEmpty: true,
    doc: 'The Java class that stores the metadata of remote segments.',
  }),
  'remote.log.metadata.manager.class.path': string({
    default: null,
    doc: 'Class path of the Java class that stores the metadata of remote segments.',
  }),
  'remote.log.metadata.manager.impl.prefix': string({
    default: 'rlmm.config.',
    nonEmpty: true,
    doc: 'Prefix of the configs passed to the Java class that stores the metadata of remote segments.',
  }),
  'remote.log.metadata.manager.listener.name': string({
    default: null,
    nonEmpty: true,
    doc: 'The listener through which the Java class for the metadata of remote segments connects to this broker.',
  }),
  'remote.log.metadata.custom.metadata.max.bytes': int({
    default: 128,
    min: 0,
    doc: 'Maximum size of the custom metadata that a storage plugin adds to a segment.',
  }),
  'remote.log.index.file.cache.total.size.bytes': long({
    default: 1073741824,
    min: 1,
    scope: 'cluster-wide',
    doc: 'Disk space for indexes fetched from remote storage.',
  }),
  'remote.log.index.file.cache.ttl.ms': long({
    default: 900000,
    min: -1,
    internal: true,
    doc: 'An index fetched from remote storage expires when unused for this long; -1 means never.',
  }),
  'remote.log.manager.thread.pool.size': int({ default: 2, min: 1, doc: 'Threads that run tiered storage tasks.' }),
  'remote.log.manager.copier.thread.pool.size': int({
    default: 10,
    min: 1,
    scope: 'cluster-wide',
    doc: 'Threads that copy segments to remote storage.',
  }),
  'remote.log.manager.expiration.thread.pool.size': int({
    default: 10,
    min: 1,
    scope: 'cluster-wide',
    doc: 'Threads that delete expired remote segments.',
  }),
  'remote.log.manager.follower.thread.pool.size': int({
    default: 2,
    min: 1,
    scope: 'cluster-wide',
    doc: 'Threads that run tiered storage tasks for followers.',
  }),
  'remote.log.manager.task.interval.ms': long({
    default: 30000,
    min: 1,
    doc: 'How often the broker checks for segments to copy or delete.',
  }),
  'remote.log.manager.task.retry.backoff.ms': long({
    default: 500,
    min: 1,
    internal: true,
    doc: 'Initial delay before a failed task is retried.',
  }),
  'remote.log.manager.task.retry.backoff.max.ms': long({
    default: 30000,
    min: 1,
    internal: true,
    doc: 'Maximum delay before a failed task is retried.',
  }),
  'remote.log.manager.task.retry.jitter': double({
    default: 0.2,
    min: 0,
    max: 0.5,
    internal: true,
    doc: 'Random part of the delay before a failed task is retried, as a fraction.',
  }),
  'remote.log.reader.threads': int({
    default: 10,
    min: 1,
    scope: 'cluster-wide',
    doc: 'Threads that read from remote storage.',
  }),
  'remote.log.reader.max.pending.tasks': int({
    default: 100,
    min: 1,
    doc: 'Maximum number of queued remote reads; further fetches fail.',
  }),
  'remote.log.manager.copy.max.bytes.per.second': long({
    default: 9223372036854775807n,
    min: 1,
    scope: 'cluster-wide',
    doc: 'Maximum number of bytes copied to remote storage per second.',
  }),
  'remote.log.manager.copy.quota.window.num': int({
    default: 11,
    min: 1,
    doc: 'Number of samples kept for the quota on copying to remote storage.',
  }),
  'remote.log.manager.copy.quota.window.size.seconds': int({
    default: 1,
    min: 1,
    doc: 'Length of a sample for the quota on copying to remote storage.',
  }),
  'remote.log.manager.fetch.max.bytes.per.second': long({
    default: 9223372036854775807n,
    min: 1,
    scope: 'cluster-wide',
    doc: 'Maximum number of bytes fetched from remote storage per second.',
  }),
  'remote.log.manager.fetch.quota.window.num': int({
    default: 11,
    min: 1,
    doc: 'Number of samples kept for the quota on fetching from remote storage.',
  }),
  'remote.log.manager.fetch.quota.window.size.seconds': int({
    default: 1,
    min: 1,
    doc: 'Length of a sample for the quota on fetching from remote storage.',
  }),
  'remote.fetch.max.wait.ms': int({
    default: 500,
    min: 1,
    scope: 'cluster-wide',
    doc: 'Maximum time that a fetch waits for remote storage.',
  }),
  'remote.list.offsets.request.timeout.ms': long({
    default: 30000,
    min: 1,
    scope: 'cluster-wide',
    doc: 'Maximum time that a ListOffsets request waits for remote storage.',
  }),
  'log.remote.copy.lag.bytes': long({
    default: -1,
    min: -1,
    scope: 'cluster-wide',
    doc: 'Bytes of newer records after which a segment is copied to tiered storage.',
  }),
  'log.remote.copy.lag.ms': long({
    default: 0,
    min: -1,
    scope: 'cluster-wide',
    doc: 'Age at which a segment is copied to tiered storage.',
  }),
};
