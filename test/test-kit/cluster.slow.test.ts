/** `startCluster`: several brokers in a test process, each of which can fail. */
import { afterEach, describe, expect, test } from '@jest/globals';
import { Kafka, logLevel } from 'kafkajs';
import { startCluster, type TestCluster, type TestClusterOptions } from '../../src/test-kit/index.ts';

let opened: TestCluster | undefined;
afterEach(() => opened?.stop());

async function cluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  opened = await startCluster(options);
  return opened;
}

const clientOf = ({ bootstrapServers }: TestCluster): Kafka =>
  new Kafka({
    brokers: bootstrapServers.split(','),
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 20, maxRetryTime: 200, retries: 30 },
  });

describe('a cluster in a test process', () => {
  test('serves clients, with three replicas of each partition', async () => {
    const running = await cluster({ topics: ['orders'] });
    const admin = clientOf(running).admin();
    await admin.connect();
    const { brokers } = await admin.describeCluster();
    expect(brokers.map(({ port }) => port).sort()).toEqual(running.brokers.map(({ port }) => port).sort());
    const [topic] = (await admin.fetchTopicMetadata({ topics: ['orders'] })).topics;
    expect(topic?.partitions[0]?.replicas).toHaveLength(3);
    await admin.disconnect();
  });

  test.each(['kill', 'stop'] as const)(
    'continues after %s() of a leader, which has its data after a restart',
    async (end) => {
      const running = await cluster();
      await running.produce('orders', 'before');
      const leader = await running.leader('orders');
      await leader[end]();
      expect(leader.state).toBe('stopped');
      const producer = clientOf(running).producer();
      await producer.connect();
      await producer.send({ topic: 'orders', messages: [{ value: 'without it' }] });
      await producer.disconnect();
      expect((await running.leader('orders')).nodeId).not.toBe(leader.nodeId);
      const { port } = leader;
      await leader.restart();
      expect([leader.state, leader.port]).toEqual(['running', port]);
      await running.waitForReplicas();
      for (const broker of running.brokers) if (broker !== leader) await broker.kill();
      expect((await running.records('orders')).map(({ value }) => value)).toEqual(['before', 'without it']);
    },
  );

  test('replaces a paused leader after its session has expired, and lets it follow when it resumes', async () => {
    const running = await cluster();
    await running.produce('orders', 'before');
    const leader = await running.leader('orders');
    leader.pause();
    expect(leader.state).toBe('paused');
    await running.produce('orders', 'during the pause');
    leader.resume();
    await running.waitForReplicas();
    expect(await running.waitForRecords('orders', {}, { count: 2 })).toHaveLength(2);
  });

  test('refuses connections to a stopped broker', async () => {
    const running = await cluster({ brokers: 1 });
    await running.brokers[0]?.kill();
    const admin = new Kafka({
      brokers: running.bootstrapServers.split(','),
      logLevel: logLevel.NOTHING,
      retry: { retries: 0 },
    }).admin();
    await expect(admin.connect()).rejects.toThrow(/ECONNREFUSED/);
  });

  test('rejects pending and new calls after it was stopped', async () => {
    const running = await cluster({ brokers: 1 });
    const waiting = expect(running.waitForRecords('orders')).rejects.toThrow('is stopped');
    await running.stop();
    await waiting;
    await expect(running.produce('orders', 'tea')).rejects.toThrow('the cluster is stopped');
    await expect(running.leader('orders')).rejects.toThrow('the cluster is stopped');
    await expect(running.brokers[0]?.restart()).rejects.toThrow('the cluster is stopped');
  });

  test('rejects invalid options with the reason', async () => {
    await expect(startCluster({ brokers: 0 })).rejects.toThrow('brokers is 0: it must be from 1 to 99');
    await expect(startCluster({ config: { 'num.partitions': 'many' } })).rejects.toThrow(/num.partitions/);
  });

  test('refuses an unknown option', async () => {
    const options: object = { brokers: 1, zookeeper: true };
    await expect(startCluster(options)).rejects.toThrow('a test cluster has no zookeeper');
  });
});
