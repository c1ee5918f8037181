import { boolean, int, long, string } from '../definition.ts';

/** Replication between brokers, leader balancing, and replication quotas. */
export const replicationConfigs = {
  'num.replica.fetchers': int({
    default: 1,
    min: 1,
    scope: 'cluster-wide',
    supported: true,
    doc: 'Number of fetcher threads per source broker.',
  }),
  'replica.fetch.min.bytes': int({
    default: 1,
    supported: true,
    doc: "Minimum number of bytes that a follower's fetch waits for.",
  }),
  'replica.fetch.wait.max.ms': int({
    default: 500,
    supported: true,
    doc: "Maximum time that a follower's fetch waits for data; less than replica.lag.time.max.ms.",
  }),
  'replica.fetch.max.bytes': int({
    default: 1048576,
    min: 0,
    supported: true,
    doc: "Maximum number of bytes per partition in a follower's fetch; a larger batch is returned whole.",
  }),
  'replica.fetch.response.max.bytes': int({
    default: 10485760,
    min: 0,
    supported: true,
    doc: "Maximum number of bytes in a follower's fetch; a larger batch is returned whole.",
  }),
  'replica.fetch.backoff.ms': int({
    default: 1000,
    min: 0,
    supported: true,
    doc: 'Delay before a follower retries a failed fetch.',
  }),
  'replica.lag.time.max.ms': long({
    default: 30000,
    supported: true,
    doc: 'A follower that has not caught up for this long is removed from the ISR.',
  }),
  'replica.high.watermark.checkpoint.interval.ms': long({
    default: 5000,
    supported: true,
    doc: 'How often high watermarks are written to the checkpoint file.',
  }),
  'replica.socket.timeout.ms': int({
    default: 30000,
    supported: true,
    doc: 'Socket timeout of followers; at least replica.fetch.wait.max.ms.',
  }),
  'replica.socket.receive.buffer.bytes': int({ default: 65536, doc: "Receive buffer of followers' sockets." }),
  'replica.selector.class': string({
    default: null,
    supported: true,
    doc: 'A Java class that selects the replica a consumer reads from; by default the leader.',
  }),
  'follower.fetch.last.tiered.offset.enable': boolean({
    default: false,
    scope: 'cluster-wide',
    supported: true,
    doc: 'Let an empty follower skip the records that are in tiered storage.',
  }),
  'auto.leader.rebalance.enable': boolean({
    default: true,
    supported: true,
    doc: 'Move leadership back to the preferred replicas periodically.',
  }),
  'leader.imbalance.check.interval.seconds': long({
    default: 300,
    supported: true,
    min: 1,
    doc: 'How often the controller checks the leader balance.',
  }),
  'replication.quota.window.num': int({
    default: 11,
    min: 1,
    supported: true,
    doc: 'Number of samples kept for replication quotas.',
  }),
  'replication.quota.window.size.seconds': int({
    default: 1,
    min: 1,
    supported: true,
    doc: 'Length of a sample for replication quotas.',
  }),
  'alter.log.dirs.replication.quota.window.num': int({
    default: 11,
    min: 1,
    doc: 'Number of samples kept for quotas on moves between log directories.',
  }),
  'alter.log.dirs.replication.quota.window.size.seconds': int({
    default: 1,
    min: 1,
    doc: 'Length of a sample for quotas on moves between log directories.',
  }),
  'leader.replication.throttled.rate': long({
    default: null,
    min: 0,
    scope: 'cluster-wide',
    internal: true,
    supported: true,
    doc: 'Maximum number of bytes per second that leaders send to throttled replicas; not limited by default.',
  }),
  'follower.replication.throttled.rate': long({
    default: null,
    min: 0,
    scope: 'cluster-wide',
    internal: true,
    supported: true,
    doc: 'Maximum number of bytes per second that throttled followers fetch; not limited by default.',
  }),
  'replica.alter.log.dirs.io.max.bytes.per.second': long({
    default: null,
    min: 0,
    scope: 'cluster-wide',
    internal: true,
    supported: true,
    doc: 'Maximum number of bytes per second copied between log directories; not limited by default.',
  }),
};
