/** compat-tests/tools/client runs the same checks with Apache Kafka. */
import { expect, test } from '@jest/globals';
import { connectTcp } from '../../src/adapters/network/index.ts';
import { systemClock } from '../../src/base/index.ts';
import { Client, networkTransport, parseBootstrapServers } from '../../src/client/index.ts';
import { broker } from '../support/broker.ts';
import { accountChecks, accountConfig } from './account-checks.ts';
import { brokerConfig, Stage } from './stage.ts';

test.each(accountChecks)('%s', async (_, run) => {
  const { bootstrapServers } = await broker({ config: { ...brokerConfig, ...accountConfig } });
  const transport = networkTransport(parseBootstrapServers(bootstrapServers), connectTcp);
  const stage = new Stage(new Client({ transport, clock: systemClock }));
  await expect(run(stage).finally(() => stage.close())).resolves.toBeUndefined();
});
