import { BROKER_FLAGS } from '../connecting.ts';
import { misuse } from '../failures.ts';
import type { OptionsOf } from '../options/options.ts';

export const flags = {
  ...BROKER_FLAGS,
  list: 'prints the names of topics',
  describe: 'prints topics with their partitions',
  create: 'creates a topic',
  alter: 'adds partitions',
  delete: 'deletes topics',
  'topic <name>': 'a regular expression, except with --create',
  'topic-id <id>': 'the topic to describe',
  'partitions <count>': 'the number of partitions after --create or --alter',
  'replication-factor <count>': 'the number of replicas of each partition',
  'replica-assignment <1:2,2:3,…>': 'the brokers of each partition',
  'config <name=value>': 'a config of the new topic; repeatable',
  'delete-config <name>': 'has no effect; use kafka-configs',
  'if-exists': 'a missing topic is no error',
  'if-not-exists': 'an existing topic is no error',
  'exclude-internal': 'leaves out internal topics',
  'under-replicated-partitions': 'describes only partitions with replicas out of sync',
  'unavailable-partitions': 'describes only partitions without a leader',
  'under-min-isr-partitions': 'describes only partitions below min.insync.replicas',
  'at-min-isr-partitions': 'describes only partitions at min.insync.replicas',
  'topics-with-overrides': 'describes only topics with configs, without their partitions',
  'partition-size-limit-per-response <count>': 'the page size of --describe; by default 2000',
} as const;

export type TopicOptions = OptionsOf<typeof flags>;
export type Action = 'list' | 'describe' | 'create' | 'alter' | 'delete';

export const REPORTS = [
  'under-replicated-partitions',
  'unavailable-partitions',
  'under-min-isr-partitions',
  'at-min-isr-partitions',
] as const;

export function checkedAction(options: TopicOptions): Action {
  const action = options.exactlyOne('list', 'describe', 'create', 'alter', 'delete');
  for (const flag of ['create', 'alter', 'delete'] as const) options.needs(flag, 'topic');
  if (action === 'alter' && options.has('config')) misuse('--alter does not take --config: use kafka-configs --alter');
  options.needs('alter', 'partitions');
  for (const flag of ['config', 'replication-factor', 'if-not-exists'] as const) options.needs(flag, 'create');
  for (const flag of ['partitions', 'replica-assignment'] as const) options.needs(flag, 'create', 'alter');
  if (action === 'create') options.excludes('replica-assignment', 'partitions', 'replication-factor');
  for (const flag of [...REPORTS, 'topics-with-overrides'] as const) options.needs(flag, 'describe');
  options.excludes('topics-with-overrides', ...REPORTS);
  options.needs('if-exists', 'alter', 'delete', 'describe');
  options.needs('if-exists', 'topic', 'topic-id');
  options.needs('exclude-internal', 'list', 'describe');
  return action;
}
