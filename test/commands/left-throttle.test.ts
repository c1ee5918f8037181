import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { startCluster, type TestCluster } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { callsTo } from '../support/console.ts';

const LIST = 'follower.replication.throttled.replicas';
const RATE = 'follower.replication.throttled.rate';
const CANCEL = 'cluster reassignments --cancel';

describe('in a cluster', () => {
  let cluster: TestCluster;
  let commands: ReturnType<typeof commandsFor>;

  beforeEach(async () => {
    cluster = await startCluster({ topics: ['orders'] });
    commands = commandsFor(cluster.bootstrapServers);
  });
  afterEach(() => cluster.stop());

  async function throttle(nodeId: number): Promise<void> {
    await commands.json(`configs set -t orders ${LIST}=0:${nodeId}`);
    await commands.json(`configs set --broker ${nodeId} ${RATE}=1024`);
  }

  test('--cancel removes the lists for a broker that is down, and names the command that removes its rate', async () => {
    const down = cluster.brokers[2]!;
    await throttle(down.nodeId);
    await down.kill();
    expect(await callsTo(await cluster.openConsole()).call('leftThrottle', {})).toEqual(['orders']);
    const { code, err } = await commands.run(CANCEL);
    expect([code, err]).toEqual([1, expect.stringContaining(`broker ${down.nodeId} is down`)]);
    expect((await commands.run('topics describe orders')).out).not.toContain(LIST);
    await down.restart();
    const rates = async (): Promise<string> => (await commands.run(`configs --broker ${down.nodeId}`)).out;
    expect(await rates()).toContain(RATE);
    await commands.json(/`ottla (.*)`/.exec(err)![1]!);
    expect(await rates()).not.toContain(RATE);
  });

  test('--cancel asks the remaining brokers if one leaves during the search', async () => {
    await throttle(cluster.brokers[0]!.nodeId);
    const leaving = cluster.brokers[2]!;
    const asked = leaving.addFault({ api: 'DescribeConfigs', answer: false });
    const running = commands.run(CANCEL);
    await asked.wait();
    await leaving.kill();
    expect(await running).toMatchObject({ code: 0, err: expect.stringContaining('Removed the throttle of orders') });
  });

  test('without a throttled topic, --cancel does not wait for a silent broker', async () => {
    const asked = cluster.brokers[2]!.addFault({ api: 'DescribeConfigs', answer: false });
    expect([(await commands.run(`${CANCEL} --timeout 5s`)).code, asked.count]).toEqual([0, 0]);
  });
});

test('--cancel keeps the rates if ACLs hide a topic, which may need them', async () => {
  const kafka = await broker({
    topics: ['orders', 'hidden'],
    config: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
    },
  });
  const { run, json } = commandsFor(kafka.bootstrapServers);
  for (const config of [`-t orders ${LIST}=0:1`, `-t hidden ${LIST}=*`, `--broker 1 ${RATE}=1024`])
    await json(`configs set ${config}`);
  await json('acls create --principal alice --operation all --topic hidden');
  const { code, err } = await run(CANCEL);
  expect([code, err]).toEqual([0, expect.stringMatching(/rates of the brokers stay.\nRemoved the throttle of orders/)]);
  expect((await run('configs --broker 1')).out).toContain(RATE);
});
