import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { systemClock } from '../../src/base/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { IncrementalAlterConfigs } from '../../src/wire/messages/index.ts';
import { startBrokerIn, type RunningBroker } from '../support/broker-in.ts';
import { createTopic } from '../support/requests.ts';
import { WireClient } from '../support/wire-client.ts';

let running: RunningBroker;
let wire: WireClient;
beforeAll(async () => {
  running = await startBrokerIn({ clock: systemClock });
  wire = await WireClient.connect(running.port);
});
afterAll(async () => {
  wire.close();
  await running.broker.close();
});

test('a list is rejected if it would exceed the maximum record size of the metadata log', async () => {
  await createTopic(wire, 'orders');
  const append = async (first: number): Promise<number | undefined> => {
    const value = Array.from({ length: 3000 }, (_, place) => `${first + place}:1`).join(',');
    const { responses } = await wire.request(IncrementalAlterConfigs, 1, {
      resources: [
        {
          resourceType: 2,
          resourceName: 'orders',
          configs: [{ name: 'leader.replication.throttled.replicas', configOperation: 2, value }],
        },
      ],
      validateOnly: false,
    });
    return responses[0]?.errorCode;
  };
  expect(await append(10_000)).toBe(ErrorCode.NONE);
  expect(await append(20_000)).toBe(ErrorCode.INVALID_CONFIG);
  await createTopic(wire, 'more');
});
