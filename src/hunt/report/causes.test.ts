import { expect, test } from '@jest/globals';
import type { Client } from '../../observing/index.ts';
import { CAUSES, explain, explanationOf, MISTAKES, type Facts } from './causes.ts';

const MISSING = { outcome: 'missing', faults: [], instances: [] } as const;
const WRONG = { ...MISSING, outcome: 'wrong' } as const;
const KILLED = { instances: ['ended'] } as const;
const DEPENDENCY = { faults: ['dependency'] } as const;
const WRITES = { faults: ['writes'] } as const;
const COMMITTED = { ...MISSING, ...KILLED, commit: 'before an end', wasStored: false } as const;
const CAME_AGAIN = { ...COMMITTED, commit: 'lasting', isRedelivered: true } as const;

/** A cause is a name, and possibilities are a list. */
const CASES: [string, Facts, keyof typeof CAUSES | (keyof typeof MISTAKES)[]][] = [
  ['a start at the end without a group', { ...MISSING, skippedWith: 'no group' }, 'noGroup'],
  ['a start at the end without an offset', { ...MISSING, skippedWith: 'no offset' }, 'noOffset'],
  ['a start at the end despite an offset', { ...MISSING, skippedWith: 'offset' }, 'ignoredOffset'],
  ['a lost record with acks=1', { ...MISSING, ...WRITES, send: 'unsafe' }, 'unsafeAcks'],
  ['an acknowledged record that is not stored', { ...MISSING, ...WRITES, send: 'acknowledged' }, 'reusedSequence'],
  ['a failed send of a process that lives on', { ...MISSING, ...WRITES, send: 'failed' }, 'gaveUp'],
  [
    'a failed send of a process that has ended',
    { ...COMMITTED, ...WRITES, send: 'failed' },
    ['onlyInMemory', 'droppedSend'],
  ],
  ['a failed send beside others', { ...MISSING, ...WRITES, send: 'moved' }, ['leftOut', 'droppedSend']],
  ['a gap in sequence numbers', { ...MISSING, ...WRITES, send: 'sequence gap' }, ['sequenceGap', 'droppedSend']],
  ['a restart behind the input', { ...MISSING, ...KILLED, isPassedOver: true }, ['beginsBehind']],
  ['an aborted result', { ...MISSING, send: 'aborted' }, ['abortedWork']],
  ['a commit, no result, and a kill', COMMITTED, 'earlyCommit'],
  ['the same if nobody has seen the results', { ...COMMITTED, wasStored: undefined }, ['onlyInMemory']],
  ['the same in an outage', { ...COMMITTED, ...DEPENDENCY }, ['onlyInMemory', 'ignoredFailure', 'markedEarly']],
  ['a result that a restart has removed', { ...COMMITTED, wasStored: true }, ['removedAtStart']],
  ['a second delivery without a result', { ...CAME_AGAIN, ...DEPENDENCY }, 'skippedAgain'],
  ['the same beside a bad record', { ...CAME_AGAIN, faults: ['bad record'] }, ['droppedBatch', 'markedEarly']],
  ['a loss in an outage', { ...MISSING, ...DEPENDENCY, commit: 'lasting' }, ['ignoredFailure', 'markedEarly']],
  ['a loss without the registry', { ...MISSING, faults: ['registry'] }, ['lookupAsBadRecord', 'markedEarly']],
  ['a loss of a service without input', { ...MISSING, ...KILLED, hasNoInput: true }, ['diedWithRecord']],
  ['a higher number that is no multiple', { ...WRONG, ...DEPENDENCY }, ['fallback']],
  ['a higher sum in an outage', { ...WRONG, ...DEPENDENCY, mayRepeat: true }, ['retriedWrite', 'fallback']],
  [
    'a higher sum after a second delivery',
    { ...WRONG, ...KILLED, mayRepeat: true, isRedelivered: true },
    ['appliedTwice'],
  ],
  ['a higher sum beside a bad record', { ...WRONG, faults: ['bad record'], mayRepeat: true }, ['repeatedBatch']],
  [
    'a lower sum after a deployment',
    { ...WRONG, instances: ['ended', 'overlapped'], mayLack: true, mayForget: true },
    ['staleCache', 'forgottenState'],
  ],
  [
    'a wrong value after a freeze',
    { ...WRONG, instances: ['overlapped', 'woke'], mayLack: true },
    ['staleWrite', 'staleCache'],
  ],
  ['the same if it was right before', { ...WRONG, instances: ['overlapped', 'woke'], wasStored: true }, ['staleWrite']],
  [
    'a total that no records account for',
    { ...WRONG, ...DEPENDENCY, instances: ['ended', 'overlapped', 'woke'], isTotal: true },
    [],
  ],
  ['a standstill of a client that is at work', { ...MISSING, ...WRITES, outcome: 'standstill', isAlive: true }, []],
  ['a plain retry that comes late', { ...MISSING, outcome: 'reordered', retry: 'plain' }, 'overtaken'],
  ['a plain retry that is stored again', { ...MISSING, outcome: 'duplicated', retry: 'plain' }, 'retried'],
  ['a retry with a new epoch', { ...MISSING, outcome: 'duplicated', retry: 'new session' }, 'newSession'],
  ['a retry with a new sequence', { ...MISSING, outcome: 'duplicated', retry: 'same session' }, ['resent']],
  ['a standstill at a bad record', { ...MISSING, outcome: 'standstill', faults: ['bad record'] }, ['blocked']],
  ['a standstill after an outage', { ...MISSING, ...DEPENDENCY, outcome: 'standstill' }, ['notRecovered']],
  ['a command that fails', { ...MISSING, ...KILLED, outcome: 'failure' }, []],
];

test.each(CASES)('explains %s', (_, facts, expected) => {
  expect(explanationOf(facts)).toEqual(
    typeof expected === 'string' ? { cause: expected } : { possibilities: expected },
  );
});

test('each cause and each mistake has a case', () => {
  expect(new Set(CASES.flatMap(([, , names]) => names))).toEqual(new Set(Object.keys({ ...CAUSES, ...MISTAKES })));
});

test('possibilities have no line with Cause or Fix', () => {
  expect(explain({ possibilities: ['fallback'] }, undefined).join('\n')).not.toMatch(/^(Cause|Fix)/m);
});

test.each([
  ['noOffset', '', 'billing@host (github.com/segmentio/kafka-go)', true],
  ['noOffset', 'confluent-kafka-go', 'rdkafka', false],
  ['ignoredOffset', 'kafka-python', 'kafka-python-2.2.8', true],
  ['ignoredOffset', 'confluent-kafka-python', 'rdkafka', false],
] as const)('%s names a known bug only for the library that has it: %s %s', (cause, software, id, isKnown) => {
  const lines = explain({ cause }, { software, id } as Client);
  expect(lines.some((line) => line.includes('known bug'))).toBe(isKnown);
});
