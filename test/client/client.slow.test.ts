/** compat-tests/tools/client runs the same checks with Apache Kafka. */
import { describe, expect, jest, test } from '@jest/globals';
import { nextTurn, systemClock, systemRandom } from '../../src/base/index.ts';
import {
  Client,
  createTopics,
  inProcessTransport,
  networkTransport,
  parseBootstrapServers,
  setPasswords,
} from '../../src/client/index.ts';
import { ANONYMOUS, type Principal } from '../../src/metadata/index.ts';
import { connectTcp } from '../../src/adapters/network/index.ts';
import { startCluster } from '../../src/test-kit/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { adminChecks } from './admin-checks.ts';
import { recordChecks } from './record-checks.ts';
import { brokerConfig, Stage, type Check } from './stage.ts';

const checks = [...adminChecks, ...recordChecks];

describe('in the process of a broker', () => {
  async function runAs(principal: Principal, run: Check[1]): Promise<void> {
    const { broker } = await startBrokerIn({ clock: systemClock }, brokerConfig);
    const stage = new Stage(
      new Client({ transport: inProcessTransport(() => [broker], principal), clock: systemClock }),
    );
    try {
      await run(stage);
    } finally {
      await stage.close();
      await broker.close();
    }
  }

  test.each(checks)('%s', (_, run) => runAs(ANONYMOUS, run));

  test('many passwords are hashed in several turns of the event loop', () =>
    runAs(ANONYMOUS, async ({ client }) => {
      const users = Array.from({ length: 100 }, (_, index) => [`user-${index}`, 'secret'] as const);
      const bytes = jest.fn((size: number) => systemRandom.bytes(size));
      const setting = setPasswords(client, Object.fromEntries(users), { ...systemRandom, bytes });
      await nextTurn(systemClock);
      expect(bytes.mock.calls.length).toBeLessThan(users.length);
      await setting;
      expect(bytes).toHaveBeenCalledTimes(2 * users.length);
    }));

  test('ACLs apply to the principal of the client', () =>
    runAs({ type: 'User', name: 'alice' }, async ({ client, name }) => {
      expect(await createTopics(client, [{ name }])).toMatchObject([
        { error: { code: ErrorCode.TOPIC_AUTHORIZATION_FAILED } },
      ]);
    }));
});

describe('with three brokers, of which the first bootstrap server is killed', () => {
  test.each(checks)('%s', async (_, run) => {
    const cluster = await startCluster({ config: brokerConfig });
    const transport = networkTransport(parseBootstrapServers(cluster.bootstrapServers).slice(0, 1), connectTcp);
    const stage = new Stage(new Client({ transport, clock: systemClock }), async () => cluster.brokers[0]?.kill());
    try {
      await stage.client.metadata([]);
      await run(stage);
    } finally {
      await stage.close();
      await cluster.stop();
    }
  });
});
