import { expect, test } from '@jest/globals';
import { ErrorCode } from '../../wire/index.ts';
import { coverageOf, describeCoverage } from './coverage.ts';

const produce = (clientId: string, traits: string[], more = {}) => ({
  clientId,
  software: null,
  api: 'Produce',
  version: 9,
  traits,
  count: 1,
  ...more,
});

const errorsOf = (events: Parameters<typeof coverageOf>[0], clientId: string): string[] =>
  coverageOf(events).neverMet.flatMap((each) => (each.clientId === clientId ? each.error : []));

test('an error counts as met only for the client that has got it', () => {
  const events = [
    produce('shop', ['response']),
    produce('bank', ['response']),
    produce('shop', [], { code: ErrorCode.NOT_LEADER_OR_FOLLOWER }),
  ];
  expect(errorsOf(events, 'shop')).not.toContain('NOT_LEADER_OR_FOLLOWER');
  expect(coverageOf(events).neverMet).toContainEqual(
    expect.objectContaining({ error: 'NOT_LEADER_OR_FOLLOWER', rule: expect.objectContaining({ clientId: 'bank' }) }),
  );
});

test('a producer is told only of the errors that its settings allow', () => {
  const events = [
    produce('safe', ['response', 'allReplicas', 'idempotent']),
    produce('leader', ['response']),
    produce('none', []),
  ];
  expect(errorsOf(events, 'safe')).toEqual(
    expect.arrayContaining(['OUT_OF_ORDER_SEQUENCE_NUMBER', 'NOT_ENOUGH_REPLICAS']),
  );
  expect(errorsOf(events, 'leader').filter((each) => /REPLICAS|SEQUENCE|PRODUCER/.test(each))).toEqual([]);
  expect(errorsOf(events, 'none')).toEqual([]);
});

test('the report lists removed versions first, and then a librdkafka whose SCRAM fails', () => {
  const libraries = [
    'librdkafka 2.6.0',
    'librdkafka v2.10.1',
    'confluent-kafka-python 2.8.0-rdkafka-1.9.2',
    'apache-kafka-java 2.1.0',
  ];
  const coverage = coverageOf(libraries.map((software) => produce('shop', [], { software, version: 2 })));
  expect(coverage.failingScram).toEqual(['confluent-kafka-python 2.8.0-rdkafka-1.9.2', 'librdkafka 2.6.0']);
  expect(describeCoverage(coverage, 'a.json')).toMatch(
    /^.*\nVersions that a later release has removed:\n.*\nLibraries whose SCRAM/,
  );
});
