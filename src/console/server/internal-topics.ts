/** The topics in which brokers and their services keep their state. The console reads them, and does not change their records. */
import type { TopicDescription } from '../../client/index.ts';
import { DEFAULT_SCHEMAS_TOPIC } from '../../serde/index.ts';
import { Refusal } from './refusal.ts';

const CONTENTS = new Map([
  ['__consumer_offsets', 'the offsets of all groups'],
  ['__transaction_state', 'the state of all transactions'],
  ['__share_group_state', 'the state of all share groups'],
  ['__remote_log_metadata', 'the places of all segments in remote storage'],
  [DEFAULT_SCHEMAS_TOPIC, 'all schemas'],
]);
/** Kafka Connect has no default names. These are those of its examples, of Confluent's images, Debezium and Strimzi. */
const OF_CONNECT = /(^|[-_.])connect[-_.](cluster-)?(configs?|offsets?|status(es)?)$/;
/** The configs by which a broker deletes records. */
const DELETING_CONFIG = /^(cleanup\.policy|(local\.|delete\.)?retention\.|remote\.)/;

const contentsOf = (name: string): string | undefined =>
  CONTENTS.get(name) ?? (OF_CONNECT.test(name) ? 'the state of Kafka Connect' : undefined);

export const isInternalName = (name: string): boolean => contentsOf(name) !== undefined;

export const isInternal = ({ name, isInternal }: Pick<TopicDescription, 'name' | 'isInternal'>): boolean =>
  isInternal || isInternalName(name);

/** Returns the name. Throws a Refusal for an internal topic. */
export function unprotected(topic: string): string {
  const contents = contentsOf(topic);
  if (contents === undefined) return topic;
  throw new Refusal('denied', `${topic} has ${contents}, so the console does not change it. The commands of ottla can`);
}

/** Throws a Refusal for a config that can make a broker delete records of an internal topic. */
export function checkConfigChange(topic: string, config: string): void {
  if (DELETING_CONFIG.test(config)) unprotected(topic);
}

export const isProtectedConfig = (topic: string, config: string): boolean =>
  isInternalName(topic) && DELETING_CONFIG.test(config);
