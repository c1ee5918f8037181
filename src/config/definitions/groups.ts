import { brokerConfigs, type BrokerConfigName } from './brokers.ts';
import { boolean, define, int, list, long, string, type ValuesOf } from './definition.ts';
import { autoOffsetReset, distinctItems } from './value-checks.ts';

/** Group configs. Those with a synonym among the broker configs inherit its value. */
const groupTable = {
  'consumer.session.timeout.ms': int({
    default: 45000,
    min: 1,
    supported: true,
    doc: 'A consumer group member that sends no heartbeat for this long is removed.',
  }),
  'consumer.heartbeat.interval.ms': int({
    default: 5000,
    min: 1,
    supported: true,
    doc: 'Heartbeat interval of consumer group members.',
  }),
  'consumer.assignment.interval.ms': int({
    default: 1000,
    min: 0,
    supported: true,
    doc: 'Minimum time between two assignments of the consumer group.',
  }),
  'share.session.timeout.ms': int({
    default: 45000,
    min: 1,
    supported: true,
    doc: 'A share group member that sends no heartbeat for this long is removed.',
  }),
  'share.heartbeat.interval.ms': int({
    default: 5000,
    min: 1,
    supported: true,
    doc: 'Heartbeat interval of share group members.',
  }),
  'share.assignment.interval.ms': int({
    default: 1000,
    min: 0,
    supported: true,
    doc: 'Minimum time between two assignments of the share group.',
  }),
  'share.record.lock.duration.ms': int({
    default: 30000,
    min: 1000,
    supported: true,
    doc: 'How long an acquired record stays locked for its consumer.',
  }),
  'share.delivery.count.limit': int({
    default: 5,
    min: 2,
    supported: true,
    doc: 'Maximum number of deliveries of a record.',
  }),
  'share.partition.max.record.locks': int({
    default: 2000,
    min: 100,
    supported: true,
    doc: 'Maximum number of records in flight per share partition.',
  }),
  'share.auto.offset.reset': string({
    default: 'latest',
    check: autoOffsetReset,
    supported: true,
    doc: 'Where a new share group starts: latest, earliest, or by_duration:PnDTnHnMn.nS before now.',
  }),
  'share.isolation.level': string({
    default: 'read_uncommitted',
    values: ['read_committed', 'read_uncommitted'],
    supported: true,
    doc: 'The isolation level: read_committed hides records of open and aborted transactions.',
  }),
  'share.renew.acknowledge.enable': boolean({
    default: true,
    supported: true,
    doc: 'Let consumers extend the lock of an acquired record.',
  }),
  'streams.session.timeout.ms': int({
    default: 45000,
    min: 1,
    supported: true,
    doc: 'A streams group member that sends no heartbeat for this long is removed.',
  }),
  'streams.heartbeat.interval.ms': int({
    default: 5000,
    min: 1,
    supported: true,
    doc: 'Heartbeat interval of streams group members.',
  }),
  'streams.assignment.interval.ms': int({
    default: 1000,
    min: 0,
    supported: true,
    doc: 'Minimum time between two assignments of the streams group.',
  }),
  'streams.num.standby.replicas': int({
    default: 0,
    min: 0,
    supported: true,
    doc: 'Number of standby replicas per task.',
  }),
  'streams.initial.rebalance.delay.ms': int({
    default: 3000,
    min: 0,
    supported: true,
    doc: 'How long a new streams group waits for more members before its first assignment.',
  }),
  'streams.acceptable.recovery.lag': long({
    default: 10000,
    min: 0,
    internal: true,
    supported: true,
    doc: 'Maximum lag, in records, at which a member can take over an active task.',
  }),
  'streams.num.warmup.replicas': int({
    default: 2,
    min: 0,
    internal: true,
    doc: 'Number of tasks that can warm up on another member at the same time.',
  }),
  'streams.task.offset.interval.ms': int({
    default: 60000,
    min: 1,
    internal: true,
    supported: true,
    doc: 'How often members report the changelog offsets of their tasks.',
  }),
  'streams.rack.aware.assignment.tags': list({
    default: [],
    verbatim: true,
    check: distinctItems,
    supported: true,
    doc: 'The client tags over which standby tasks are spread.',
  }),
  'streams.assignor.name': string({ default: null, doc: 'The task assignor: one of group.streams.assignors.' }),
  'consumer.assignor.offload.enable': boolean({
    default: true,
    internal: true,
    doc: 'Compute the assignments of consumer groups on a background thread.',
  }),
  'share.assignor.offload.enable': boolean({
    default: true,
    internal: true,
    doc: 'Compute the assignments of share groups on a background thread.',
  }),
  'streams.assignor.offload.enable': boolean({
    default: true,
    internal: true,
    doc: 'Compute the assignments of streams groups on a background thread.',
  }),
  'errors.deadletterqueue.topic.name': string({
    default: '',
    check: (name) => (name.startsWith('__') ? 'it must not start with __' : undefined),
    supported: true,
    doc: 'The topic for records that the share group rejects or delivers too often; empty for none.',
  }),
  'errors.deadletterqueue.copy.record.enable': boolean({
    default: false,
    supported: true,
    doc: 'Copy key and value of a record to the dead-letter topic.',
  }),
};

/** Every group config of Kafka 4.4 by name, sorted. */
export const groupConfigs = define(groupTable);

export type GroupConfigName = keyof typeof groupTable;
export type GroupConfigValues = ValuesOf<typeof groupTable>;

/** The default of this config is the first item of its synonym. */
export const STREAMS_ASSIGNOR = 'streams.assignor.name';

/** The broker config that is the default of a group config: usually the same name with the prefix `group.`, if it exists. */
export function groupSynonym(name: string): BrokerConfigName | undefined {
  if (name === STREAMS_ASSIGNOR) return 'group.streams.assignors';
  const synonym = `group.${name}`;
  return brokerConfigs.has(synonym) ? (synonym as BrokerConfigName) : undefined;
}
