import { describe, expect, test } from '@jest/globals';
import { broker, client, createTopic } from '../../../test/support/broker.ts';
import { ErrorCode } from '../../wire/index.ts';
import { DescribeConfigs, IncrementalAlterConfigs } from '../../wire/messages/index.ts';

const [TOPIC, BROKER] = [2, 4];

describe('DescribeConfigs and IncrementalAlterConfigs', () => {
  test('an empty list of keys requests all configs, like null', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    const describeConfigs = async (configurationKeys: string[] | null) => {
      const resources = [{ resourceType: TOPIC, resourceName: 'orders', configurationKeys }];
      const { results } = await wire.request(DescribeConfigs, 4, { resources });
      return results[0]?.configs.length;
    };
    expect(await describeConfigs(null)).toBe(37);
    expect(await describeConfigs([])).toBe(37);
    expect(await describeConfigs(['retention.ms', 'no.such.config'])).toBe(1);
  });

  test('a broker refuses configs for another broker, and alters the rest', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    const of = (resourceType: number, resourceName: string, name: string) => ({
      resourceType,
      resourceName,
      configs: [{ name, configOperation: 0, value: '2000000' }],
    });
    const { responses } = await wire.request(IncrementalAlterConfigs, 1, {
      resources: [
        of(BROKER, '77', 'message.max.bytes'),
        of(TOPIC, 'orders', 'retention.ms'),
        of(TOPIC, 'a/b', 'retention.ms'),
      ],
      validateOnly: false,
    });
    expect(responses.map(({ resourceName, errorCode }) => [resourceName, errorCode])).toEqual([
      ['77', ErrorCode.INVALID_REQUEST],
      ['orders', ErrorCode.NONE],
      ['a/b', ErrorCode.INVALID_TOPIC_EXCEPTION],
    ]);
  });
});
