import { expect, test } from '@jest/globals';
import type { Client } from '../../observing/index.ts';
import { CAUSES, explain } from './causes.ts';

test.each([
  ['noOffset', '', 'billing@host (github.com/segmentio/kafka-go)', true],
  ['noOffset', 'confluent-kafka-go', 'rdkafka', false],
  ['ignoredOffset', 'kafka-python', 'kafka-python-2.2.8', true],
  ['ignoredOffset', 'confluent-kafka-python', 'rdkafka', false],
] as const)('%s names a known bug only for the library that has it: %s %s', (cause, software, id, isKnown) => {
  const lines = explain(CAUSES[cause], [{ software, id } as Client]);
  expect(lines.some((line) => line.includes('known bug'))).toBe(isKnown);
});
