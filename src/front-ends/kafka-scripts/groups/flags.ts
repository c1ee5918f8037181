import type { TopicPartition } from '../../../client/index.ts';
import { BROKER_FLAGS } from '../connecting.ts';
import { misuse } from '../failures.ts';
import { parseInteger, split } from '../java/text.ts';
import type { OptionsOf } from '../options/options.ts';
import type { FlagName, Flags } from '../options/syntax.ts';

export const flags = {
  ...BROKER_FLAGS,
  list: 'prints the ids of the consumer groups',
  describe: 'prints offsets and lag, members or state',
  delete: 'deletes groups without members',
  'reset-offsets': 'computes new offsets for groups without members',
  'delete-offsets': 'deletes the offsets of a group for some topics',
  'validate-regex <pattern>': 'checks the syntax of a subscription (RE2); needs no broker',
  'group <id>': 'repeatable',
  'all-groups': 'every consumer group',
  'topic <name>': 'a topic, or some partitions as in orders:0,1; repeatable',
  'all-topics': 'every partition with a committed offset',
  offsets: 'describes the offsets (the default)',
  members: 'describes the members',
  'state [states]': 'describes the state; with --list, prints it and selects groups by it',
  'type [types]': 'with --list, prints the type (classic, consumer) and selects groups by it',
  verbose: 'describes epochs and assignments too',
  'to-earliest': 'resets to the start of each partition',
  'to-latest': 'resets to the end of each partition',
  'to-current': 'keeps the committed offsets',
  'to-offset <offset>': 'resets to this offset',
  'shift-by <count>': 'moves the offsets; backwards if negative',
  'to-datetime <time>': 'such as 2026-01-31T12:00:00.000; UTC unless an offset follows',
  'by-duration <duration>': 'resets to this long ago, such as PT1H30M',
  'from-file <file>': 'resets to the offsets that --export printed',
  'dry-run': 'only prints the new offsets (the default)',
  execute: 'commits the new offsets',
  export: 'prints the new offsets as CSV',
  'timeout <ms>': 'the limit of each call; by default 30000',
  'new-consumer': 'has no effect; for scripts of older releases',
} as const;

export type GroupOptions = OptionsOf<typeof flags>;

/** Some of these flags, for the script of another type of group. */
export const pickFlags = (...names: readonly FlagName<typeof flags>[]): Pick<Flags, never> =>
  Object.fromEntries(Object.entries(flags).filter(([key]) => names.some((name) => key.split(' ')[0] === name)));

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets', 'validate-regex'] as const;

export function checkedAction(options: GroupOptions): (typeof ACTIONS)[number] {
  const action = options.exactlyOne(...ACTIONS);
  checkSelection(options);
  options.needs('type', 'list');
  options.needs('delete-offsets', 'topic');
  options.needs('reset-offsets', 'topic', 'all-topics', 'from-file');
  options.excludes('topic', 'list', 'describe', 'delete');
  return action;
}

/** The rules that the scripts for all types of groups share. */
export function checkSelection(options: GroupOptions): void {
  for (const flag of ['describe', 'delete', 'reset-offsets'] as const) options.needs(flag, 'group', 'all-groups');
  for (const flag of ['members', 'offsets', 'verbose'] as const) options.needs(flag, 'describe');
  options.needs('state', 'describe', 'list');
  options.atMostOne('members', 'offsets', 'state');
  if (options.has('describe') && options.value('state') !== undefined)
    misuse('With --describe, --state takes no value');
  options.needs('delete-offsets', 'group');
  options.excludes('dry-run', 'execute');
  options.excludes('group', 'all-groups', 'list');
}

export interface NamedTopics {
  readonly topics: readonly string[];
  readonly partitions: readonly TopicPartition[];
}

/** The values of `--topic`: whole topics, and single partitions. */
export function topicsIn(values: readonly string[]): NamedTopics {
  const partitions = values
    .filter((text) => text.includes(':'))
    .flatMap((text) => {
      const at = text.indexOf(':');
      return split(text.slice(at + 1).replace(/:+$/, ''), ',').map((id) => ({
        topic: text.slice(0, at),
        partition: parseInteger(id) ?? misuse(`--topic ${text}: expected partitions as in orders:0,1`),
      }));
    });
  return { topics: values.filter((text) => !text.includes(':')), partitions };
}
