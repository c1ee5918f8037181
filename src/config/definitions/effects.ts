import { definitionOf } from './brokers.ts';
import type { ConfigEffect } from './definition.ts';

/** The configs that other modules define, because Apache Kafka's table lacks them. */
const OUTSIDE_THE_TABLE: ReadonlyMap<string, ConfigEffect> = new Map([
  ['super.users', 'broker'],
  ['allow.everyone.if.no.acl.found', 'broker'],
  ['ottla.as', 'broker'],
  ['ottla.strict', 'broker'],
  ['ottla.test.pace', 'broker'],
  ['ottla.metrics.authentication', 'broker'],
  ['ottla.metrics.kafka.names', 'broker'],
  ['ottla.metrics.max.series', 'broker'],
  ['ottla.metrics.per.partition', 'broker'],
  ['ottla.schema.registry.as', 'broker'],
  ['ottla.schema.registry.authentication', 'broker'],
  ['rlmm.config.remote.log.metadata.topic.num.partitions', 'broker'],
  ['rlmm.config.remote.log.metadata.topic.replication.factor', 'broker'],
  ['rlmm.config.remote.log.metadata.topic.min.isr', 'broker'],
  ['rlmm.config.remote.log.metadata.topic.retention.ms', 'broker'],
]);

/** A broker reads no name outside of its table and these prefixes. It only warns of such a name. */
const READ_PREFIX = /^(ottla|rsm|rlmm|config\.providers)\./;

/** What a broker config can affect. One whose definition does not say so counts as `machine`. */
export function effectOf(name: string): ConfigEffect {
  const definition = definitionOf(name);
  if (definition !== undefined) return definition.affects ?? 'machine';
  // A command line or a properties file could turn a name with other characters into a known one.
  return OUTSIDE_THE_TABLE.get(name) ?? (READ_PREFIX.test(name) || /[^\w.-]/.test(name) ? 'machine' : 'broker');
}
