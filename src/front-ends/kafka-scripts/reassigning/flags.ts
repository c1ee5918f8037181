import { NODE_FLAGS } from '../connecting.ts';
import { misuse } from '../failures.ts';
import type { OptionsOf } from '../options/options.ts';
import type { FlagName } from '../options/syntax.ts';

export const flags = {
  ...NODE_FLAGS,
  generate: 'proposes an assignment, and changes nothing',
  execute: 'starts the reassignments of a file',
  verify: 'prints the state of the reassignments of a file, and removes the throttles when all are done',
  cancel: 'cancels the reassignments of a file',
  list: 'prints the reassignments in progress',
  'reassignment-json-file <file>': 'such as {"partitions":[{"topic":"orders","partition":0,"replicas":[1,2]}]}',
  'topics-to-move-json-file <file>': 'for --generate, such as {"topics":[{"topic":"orders"}]}',
  'broker-list <id,…>': 'for --generate: the brokers that get the replicas',
  'disable-rack-aware': 'ignores the racks of the brokers',
  additional: 'starts reassignments while others are in progress, or changes their throttle',
  'throttle <bytes>': 'the limit of copies between brokers, per second',
  'replica-alter-log-dirs-throttle <bytes>': 'the limit of copies between log directories, per second',
  'preserve-throttles': 'keeps the throttles after --verify and --cancel',
  'disallow-replication-factor-change': 'refuses a reassignment to another number of replicas',
  'timeout <ms>': 'the wait for moves between log directories to start; by default 10000',
} as const;

export type ReassignOptions = OptionsOf<typeof flags>;
type Name = FlagName<typeof flags>;

const FILE = 'reassignment-json-file';

const ACTIONS = {
  generate: { required: ['topics-to-move-json-file', 'broker-list'], allowed: ['disable-rack-aware'] },
  execute: {
    required: [FILE],
    allowed: [
      'additional',
      'throttle',
      'replica-alter-log-dirs-throttle',
      'timeout',
      'disallow-replication-factor-change',
    ],
  },
  verify: { required: [FILE], allowed: ['preserve-throttles'] },
  cancel: { required: [FILE], allowed: ['bootstrap-controller', 'preserve-throttles', 'timeout'] },
  list: { required: [], allowed: ['bootstrap-controller'] },
} satisfies Record<string, Record<'required' | 'allowed', Name[]>>;

type Action = keyof typeof ACTIONS;

export function checkedAction(options: ReassignOptions): Action {
  const action = options.exactlyOne(...(Object.keys(ACTIONS) as Action[]));
  options.exactlyOne('bootstrap-server', 'bootstrap-controller');
  const { required, allowed } = ACTIONS[action];
  for (const name of required) if (!options.has(name)) options.missing(name);
  const known: readonly string[] = [action, 'bootstrap-server', 'command-config', ...required, ...allowed];
  const other = options.given.find(({ name }) => !known.includes(name));
  return other === undefined ? action : misuse(`--${other.name} cannot be used with --${action}`);
}
