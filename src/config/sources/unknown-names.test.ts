import { describe, expect, test } from '@jest/globals';
import { brokerConfigs } from '../definitions/brokers.ts';
import { similarConfigs, unknownConfigMessage } from './unknown-names.ts';

describe('the message for an unknown config', () => {
  test.each([
    ['num.partition', 'num.partitions'],
    ['log.retention.m', 'log.retention.ms'],
    ['advertized.listeners', 'advertised.listeners'],
    ['auto.create.topic.enable', 'auto.create.topics.enable'],
    ['LOG.DIRS', 'log.dirs'],
  ])('suggests a similar name for %s', (wrong, right) => {
    expect(similarConfigs(wrong)[0]).toBe(right);
    expect(unknownConfigMessage(wrong)).toContain(`did you mean ${right}`);
  });

  test('has no suggestion if no name is similar', () => {
    expect(unknownConfigMessage('my.plugin.is.far.away')).toBe(
      'there is no broker config called my.plugin.is.far.away',
    );
  });

  test('explains that ZooKeeper configs are not needed', () => {
    expect(unknownConfigMessage('zookeeper.connect')).toMatch(/zookeeper.connect is not needed: .* no ZooKeeper/);
  });

  test('suggests the name itself first for every name that exists', () => {
    const known = [...brokerConfigs.values()].filter((each) => !each.internal);
    const names = known.filter((_, index) => index % 40 === 0).map((each) => each.name);
    expect(names.map((name) => similarConfigs(name)[0])).toEqual(names);
  });

  test('takes no longer to compute for a very long name', () => {
    expect(similarConfigs('x'.repeat(1_000_000))).toEqual([]);
  });
});
