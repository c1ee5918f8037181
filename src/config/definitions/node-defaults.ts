import type { Properties } from './definition.ts';

/**
 * Defaults for a single node where Kafka has none, or where the properties file that Apache Kafka ships for a single
 * node changes them. The user's configs take precedence.
 */
export const standaloneProperties: Properties = new Map([
  ['node.id', '1'],
  ['process.roles', 'broker,controller'],
  ['controller.listener.names', 'CONTROLLER'],
  ['offsets.topic.replication.factor', '1'],
  ['transaction.state.log.replication.factor', '1'],
  ['transaction.state.log.min.isr', '1'],
  ['share.coordinator.state.topic.replication.factor', '1'],
  ['share.coordinator.state.topic.min.isr', '1'],
  ['group.initial.rebalance.delay.ms', '0'],
]);

/**
 * Defaults for the broker of a test. Fewer partitions than Apache Kafka's 50 make a reset faster, because it opens and
 * closes all of them.
 */
export const testProperties: Properties = new Map([
  ['offsets.topic.num.partitions', '1'],
  ['transaction.state.log.num.partitions', '1'],
  ['share.coordinator.state.topic.num.partitions', '1'],
]);

/**
 * Defaults for a broker whose controllers are other nodes. The other defaults of a single node are omitted: with a
 * replication factor of 1, a cluster can lose data.
 */
export const memberProperties: Properties = new Map([['controller.listener.names', 'CONTROLLER']]);

/**
 * Defaults with which a cluster on one machine survives the loss of a broker: each partition has up to three replicas,
 * and with three, a record is acknowledged (acks=all) when two replicas have it. New groups start as fast as with a
 * single node.
 */
export function clusterProperties(count: number): Properties {
  const replicas = String(Math.min(count, 3));
  const inSync = String(count < 3 ? 1 : 2);
  return new Map([
    ['default.replication.factor', replicas],
    ['min.insync.replicas', inSync],
    ['offsets.topic.replication.factor', replicas],
    ['transaction.state.log.replication.factor', replicas],
    ['transaction.state.log.min.isr', inSync],
    ['share.coordinator.state.topic.replication.factor', replicas],
    ['share.coordinator.state.topic.min.isr', inSync],
    ['group.initial.rebalance.delay.ms', '0'],
  ]);
}

/** The listener that a cluster on one machine adds for its own nodes if it has security. */
export const NODE_LISTENER = 'OTTLA_NODES';
