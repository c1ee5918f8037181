import { describe, expect, test } from '@jest/globals';
import { BrokerConfig, standaloneProperties, validateBrokerConfigs, validateTopicConfigs } from '../index.ts';

/** Cases that reference.test.ts cannot cover: tiered storage, and rules in which Ottla differs from Kafka. */
const map = (entries: Readonly<Record<string, string>>): Map<string, string> => new Map(Object.entries(entries));
const broker = BrokerConfig.from(standaloneProperties).config;
const tiered = BrokerConfig.from(
  new Map([...standaloneProperties, ['remote.log.storage.system.enable', 'true']]),
).config;

const problems = (overrides: Readonly<Record<string, string>>, existing: Readonly<Record<string, string>> = {}) =>
  validateTopicConfigs(map(overrides), tiered, map(existing)).map((each) => each.message);

describe('topic configs for tiered storage', () => {
  const on = { 'remote.storage.enable': 'true' };

  test('are refused when the broker has no tiered storage', () => {
    expect(validateTopicConfigs(map(on), broker)).toMatchObject([
      { name: 'remote.storage.enable', error: 'INVALID_CONFIG' },
    ]);
    expect(problems(on)).toEqual([]);
  });

  test('cannot be combined with compaction', () => {
    expect(problems({ ...on, 'cleanup.policy': 'compact,delete' })).toEqual([expect.stringContaining('compact')]);
    expect(problems({ ...on, 'cleanup.policy': '' })).toEqual([]);
  });

  test.each(['ms', 'bytes'])('local.retention.%s must not exceed the total retention', (unit) => {
    const whole = { ...on, [`retention.${unit}`]: '100' };
    expect(problems({ ...whole, [`local.retention.${unit}`]: '101' })).toHaveLength(1);
    expect(problems({ ...whole, [`local.retention.${unit}`]: '-1' })).toHaveLength(1);
    expect(problems({ ...whole, [`local.retention.${unit}`]: '100' })).toEqual([]);
    expect(problems({ ...whole, [`local.retention.${unit}`]: '-2' })).toEqual([]);
    expect(problems({ ...on, [`retention.${unit}`]: '-1', [`local.retention.${unit}`]: '5' })).toEqual([]);
  });

  test('with remote.log.copy.disable, local retention must equal total retention', () => {
    const copying = { ...on, 'remote.log.copy.disable': 'true', 'retention.ms': '100' };
    expect(problems({ ...copying, 'local.retention.ms': '50' })).toHaveLength(1);
    expect(problems({ ...copying, 'local.retention.ms': '100' })).toEqual([]);
    expect(problems(copying)).toEqual([]);
  });

  test('remote.storage.enable can be turned off only when remote data is deleted', () => {
    const off = { 'remote.storage.enable': 'false' };
    expect(problems(off, on)).toHaveLength(1);
    expect(problems({}, on)).toHaveLength(1);
    expect(problems({ ...off, 'remote.log.delete.on.disable': 'true' }, on)).toEqual([]);
    expect(problems(off, off)).toEqual([]);
  });
});

describe('topic configs', () => {
  test('are validated together with the broker configs that the topic inherits', () => {
    const lagging = broker.with({ clusterDefaults: map({ 'log.cleaner.max.compaction.lag.ms': '10' }) });
    expect(validateTopicConfigs(map({ 'min.compaction.lag.ms': '11' }), lagging)).toHaveLength(1);
    expect(validateTopicConfigs(map({ 'min.compaction.lag.ms': '11' }), broker)).toEqual([]);
  });
});

describe('dynamic broker configs', () => {
  test('cannot move a listener', () => {
    expect(validateBrokerConfigs(map({ listeners: 'PLAINTEXT://:1' }), 'broker', broker)).toMatchObject([
      { name: 'listeners', error: 'INVALID_REQUEST' },
    ]);
  });

  test('the error for an invalid secret does not contain the secret', () => {
    const refused = validateBrokerConfigs(map({ 'ssl.keystore.password': 'hidden' }), 'broker', broker);
    expect(refused).toHaveLength(1);
    expect(JSON.stringify(refused)).not.toContain('hidden');
  });

  test('change a thread count at most by a factor of two', () => {
    const eight = broker.with({ brokerOverrides: map({ 'num.io.threads': '8' }) });
    const refused = ['3', '4', '16', '17'].filter(
      (threads) => validateBrokerConfigs(map({ 'num.io.threads': threads }), 'broker', eight).length > 0,
    );
    expect(refused).toEqual(['3', '17']);
  });
});
