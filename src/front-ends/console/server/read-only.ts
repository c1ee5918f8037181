import type { Calls } from '../api.ts';
import type { ConsoleTarget } from '../target.ts';
import { planCalls } from './calls/plans.ts';
import { Refusal } from './refusal.ts';

/** The calls that change nothing. A call that is not listed counts as a change. */
const READING: ReadonlySet<string> = new Set<keyof Calls>([
  ...([
    'ping',
    'allowed',
    'overview',
    'configs',
    'clients',
    'clientsGap',
    'moves',
    'planMoves',
    'leftThrottle',
  ] as const),
  ...(['topics', 'topicsGap', 'topicFigures', 'topic', 'topicActivity', 'records', 'record', 'exportRecords'] as const),
  ...(['planSendBack', 'groups', 'groupsGap', 'group', 'diagnosis', 'rebalances'] as const),
  ...(Object.keys(planCalls).filter((name) => name !== 'confirm') as (keyof Calls)[]),
  ...([
    'transactions',
    'transactionsGap',
    'samples',
    'subjects',
    'subject',
    'schema',
    'users',
    'acls',
    'aclWarnings',
    'quotas',
  ] as const),
  ...(['connectors', 'connector', 'connectorOffsets', 'connectorClasses', 'control', 'findings', 'request'] as const),
]);

/** Throws a Refusal if the console is read-only and the call changes something. */
export function checkReadOnly({ isReadOnly }: ConsoleTarget, call: string): void {
  if (isReadOnly === true && !READING.has(call)) throw new Refusal('denied', 'this console is read-only');
}
