import { expect, test } from '@jest/globals';
import { murmur2, PARTITIONERS, partitionOfKey } from './partitioner.ts';

test.each([
  ['21', -973932308],
  ['foobar', -790332482],
  ['a-little-bit-long-string', -985981536],
  ['a-little-bit-longer-string', -1486304829],
  ['lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8', -58897971],
  ['abc', 479470107],
])('%s has the hash of Apache Kafka', (key, hash) => {
  expect(murmur2(Buffer.from(key))).toBe(hash);
});

test('a key is assigned to an existing partition of the topic', () => {
  expect(partitionOfKey(Buffer.from('21'), 3)).toBe((-973932308 & 0x7fffffff) % 3);
});

test.each([
  ['consistent', [30, 80, 10, 70, 0, 0]],
  ['consistent_random', [30, 80, 10, 70, 'sticky', 'sticky']],
  ['murmur2', [28, 49, 31, 56, 35, 35]],
  ['fnv1a', [52, 49, 21, 40, 68, 68]],
  ['fnv1a_random', [52, 49, 21, 40, 68, 'sticky']],
] as const)('%s chooses among 97 partitions as in librdkafka', (name, partitions) => {
  const keys = [...['kafka', 'a', 'customer-7', 'Zoë', ''].map((key) => Buffer.from(key)), null];
  expect(keys.map((key) => PARTITIONERS[name](key, 97))).toEqual(partitions);
});
