import * as v from 'valibot';
import type { Finding, FindingKind, FindingOptions } from '../api/index.ts';
import { check, closedObject } from '../../input/index.ts';

export const FINDING_KINDS: readonly FindingKind[] = [
  'key-in-several-partitions',
  'duplicate-write',
  'reordered-write',
  'lost-write',
  'refused-write',
  'skipped-records',
  'read-aborted',
  'poll-interval-exceeded',
  'left-without-leaving',
  'open-transaction',
  'unsafe-acks',
  'accidental-topic',
  'connection-churn',
  'wrong-encoding',
  'needs-older-kafka',
  'fails-on-kafka',
  'incomplete',
];

export const LONG_RUNNING_NOTE =
  'A long-running broker checks only refused-write, unsafe-acks, connection-churn, poll-interval-exceeded, left-without-leaving ' +
  'and needs-older-kafka. `ottla run` checks all kinds.';

/** Allowing a kind also allows the finding that its check is incomplete. */
export const withoutAllowed = (findings: readonly Finding[], allow: readonly FindingKind[]): Finding[] =>
  findings.filter(({ kind, evidence }) => !allow.includes(kind) && !allow.includes(evidence.kind ?? kind));

/** Throws for an unknown option or kind. */
export function allowedKinds(options: FindingOptions): readonly FindingKind[] {
  check(closedObject({}, { allow: v.array(v.any()) }), options, 'the options of findings');
  const { allow = [] } = options;
  for (const kind of allow)
    if (!FINDING_KINDS.includes(kind))
      throw new Error(`there is no kind of finding ${JSON.stringify(kind)}, only ${FINDING_KINDS.join(', ')}`);
  return allow;
}
