import { BROKER_FLAGS } from '../connecting.ts';
import { checkSelection, flags as consumerFlags, pickFlags } from '../groups/flags.ts';
import type { OptionsOf } from '../options/options.ts';

export const flags = {
  ...BROKER_FLAGS,
  list: 'prints the ids of the streams groups',
  describe: 'prints lag, members, state or topology',
  delete: consumerFlags.delete,
  'reset-offsets': 'computes new offsets for groups without members; needs --dry-run or --execute',
  'delete-offsets': 'deletes the offsets of a group for input topics',
  'all-groups': 'every streams group',
  'input-topic <name>': 'a topic, or some partitions as in orders:0,1; repeatable',
  'all-input-topics': 'every partition of an input topic with a committed offset',
  topology: 'describes the topology, if the broker stores it',
  'delete-internal-topic <name>': 'with --reset-offsets --execute; repeatable',
  'delete-all-internal-topics': 'with --delete, or --reset-offsets --execute',
  'dry-run': 'only prints the new offsets',
  ...pickFlags('group', 'offsets', 'members', 'state', 'verbose', 'timeout', 'execute', 'export', 'from-file'),
  ...pickFlags('to-earliest', 'to-latest', 'to-current', 'to-offset', 'shift-by', 'to-datetime', 'by-duration'),
} as const;

export type StreamsOptions = OptionsOf<typeof flags & typeof consumerFlags>;

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets'] as const;

export function checkedAction(options: StreamsOptions): (typeof ACTIONS)[number] {
  const action = options.exactlyOne(...ACTIONS);
  checkSelection(options);
  options.needs('topology', 'describe');
  options.excludes('topology', 'members', 'offsets', 'state');
  options.needs('delete-offsets', 'input-topic', 'all-input-topics');
  options.needs('reset-offsets', 'input-topic', 'all-input-topics', 'from-file');
  options.needs('reset-offsets', 'dry-run', 'execute');
  for (const flag of ['dry-run', 'execute'] as const) options.needs(flag, 'reset-offsets');
  options.excludes('input-topic', 'list', 'describe', 'delete');
  options.excludes('all-input-topics', 'delete');
  options.needs('delete-all-internal-topics', 'delete', 'execute');
  options.needs('delete-internal-topic', 'execute');
  return action;
}
