/** Every simulated cluster fails if a sync blocks the event loop of a serving node. These scenarios add the work that others lack. */
import assert from 'node:assert/strict';
import { describe, expect, test } from '@jest/globals';
import { ErrorCode } from '../../../src/wire/index.ts';
import {
  AlterPartitionReassignments,
  AlterReplicaLogDirs,
  DeleteRecords,
  ElectLeaders,
  Produce,
} from '../../../src/wire/messages/index.ts';
import { buildBatch } from '../../../src/wire/records/index.ts';
import { batchOf } from '../../support/requests.ts';
import { SimulatedClient, TOPIC } from './client.ts';
import { simulate, type SimulatedCluster } from './cluster.ts';
import { logOf } from './remote-store.ts';
import { deleteTopic } from './tiered-load.ts';

const BROKER = {
  'log.retention.check.interval.ms': '500',
  'log.cleaner.backoff.ms': '500',
  'log.segment.delete.delay.ms': '500',
  'log.flush.offset.checkpoint.interval.ms': '700',
  'log.flush.start.offset.checkpoint.interval.ms': '700',
  'metadata.log.max.record.bytes.between.snapshots': '200',
};
const MOVE_RATE = 'replica.alter.log.dirs.io.max.bytes.per.second';
const RECORDS = 12;

/** Runs a scenario on a topic with a segment for each record. */
const onSlowDisks = (
  configs: Readonly<Record<string, string>>,
  scenario: (cluster: SimulatedCluster, client: SimulatedClient) => Promise<void>,
): Promise<void> =>
  simulate({ seed: 1, hasSlowDisks: true, configs: BROKER }, async (cluster) => {
    const client = new SimulatedClient(cluster);
    await client.createTopic([[1, 2, 3]], { 'segment.index.bytes': '12', ...configs });
    for (let count = 0; count < RECORDS; count++) {
      const record = { timestampMs: cluster.time.clock.now(), key: Buffer.from('key'), value: Buffer.from(`${count}`) };
      const partitionData = [{ index: 0, records: buildBatch({ baseOffset: 0, records: [record] }) }];
      const request = { acks: -1, timeoutMs: 20_000, topicData: [{ name: TOPIC, partitionData }] };
      const { baseOffset } = await client.retry(
        async () =>
          (await client.send(client.leaderOf(0), Produce, request, 12, 20_000))?.responses[0]?.partitionResponses[0],
      );
      expect(baseOffset).toBe(count);
    }
    await scenario(cluster, client);
  });

const untilAllStartAt = ({ time, brokers }: SimulatedCluster, offset: number): Promise<void> =>
  time.until(`all segments below ${offset} are deleted`, () =>
    brokers.every((broker) => logOf(broker)?.storedBaseOffset === offset),
  );

describe('on slow disks, no sync blocks the event loop', () => {
  test('when segments roll with flush.messages=1, and then all expire', () =>
    onSlowDisks({ 'flush.messages': '1', 'retention.ms': '8000' }, async (cluster, client) => {
      await untilAllStartAt(cluster, RECORDS);
      expect(await client.produce(0, 'next')).toMatchObject({ baseOffset: RECORDS });
    }));

  test('when a log is compacted', () =>
    onSlowDisks({ 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' }, async (cluster, client) => {
      await cluster.time.sleep(20_000);
      for (const { nodeId } of cluster.brokers)
        expect((await client.read(nodeId, 0)).map(({ value }) => value)).toEqual(['10', '11']);
    }));

  test('when records are deleted, and then their topic', () =>
    onSlowDisks({}, async (cluster, client) => {
      const request = { topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset: 5 }] }], timeoutMs: 5_000 };
      const response = await client.send(client.leaderOf(0), DeleteRecords, request, 2, 10_000);
      expect(response?.topics[0]?.partitions).toMatchObject([{ errorCode: ErrorCode.NONE, lowWatermark: 5 }]);
      await untilAllStartAt(cluster, 5);
      await deleteTopic(cluster);
      await cluster.time.until('the folders are removed', () =>
        cluster.brokers.every(({ fs }) => ['/a', '/b'].every((disk) => !fs.list(disk).join().includes(TOPIC))),
      );
    }));

  test.each([1, 2, 3])('when a topic is deleted while its partitions roll (seed %i)', (seed) =>
    simulate({ seed, hasSlowDisks: true }, async (cluster) => {
      const replicas = Array.from({ length: 8 }, () => [1]);
      const configs = { 'segment.index.bytes': '12', 'flush.messages': '1', 'min.insync.replicas': '1' };
      await new SimulatedClient(cluster).createTopic(replicas, configs);
      let isProducing = true;
      const producers = [...replicas.keys(), ...replicas.keys()].map(async (partition) => {
        const client = new SimulatedClient(cluster);
        while (isProducing) await client.produceAttempt(partition, 'record', {})(1);
      });
      await cluster.time.sleep(1_000);
      await deleteTopic(cluster);
      await cluster.time.until('the logs are deleted', () => logOf(cluster.brokers[0]) === undefined);
      isProducing = false;
      await Promise.all(producers);
    }),
  );

  test('when a move continues after a crash, because the fenced broker recovers its copy', () =>
    simulate({ seed: 1, configs: { [MOVE_RATE]: '1' } }, async (cluster) => {
      const [client, [broker]] = [new SimulatedClient(cluster), cluster.brokers];
      await client.createTopic([[1]]);
      await client.produce(0, 'record');
      const path = broker.fs.info(`/a/${TOPIC}-0`) === undefined ? '/a' : '/b';
      await client.send(1, AlterReplicaLogDirs, { dirs: [{ path, topics: [{ name: TOPIC, partitions: [0] }] }] });
      await cluster.time.sleep(1_000);
      cluster.kill(broker);
      const copy = broker.fs.list(path).find((name) => name.endsWith('-future'));
      broker.fs.replaceFile(`${path}/${copy}/${'0'.repeat(20)}.log`, 'torn');
      await cluster.up(broker);
      expect(cluster.log.join('\n')).toMatch(/invalid batch.*-future[^]*broker 1 is unfenced/);
      await cluster.time.sleep(90_000);
      expect(logOf(broker)?.directory).toBe(`${path}/${TOPIC}-0`);
      expect(await client.read(1, 0)).toMatchObject([{ value: 'record' }]);
    }));

  test('when a broker returns after the records and the metadata that it lacks were deleted', () =>
    onSlowDisks({ 'retention.bytes': '300' }, async (cluster, client) => {
      const [, other, absent] = cluster.brokers;
      await cluster.down(absent);
      // The restart writes the metadata that the absent broker lacks.
      await cluster.down(other);
      await cluster.up(other);
      for (let count = 0; count < RECORDS; count++) await client.produce(0, 'later');
      await cluster.time.sleep(5_000);
      await cluster.up(absent);
      await cluster.untilInSync();
      expect(cluster.log.join('\n')).toMatch(/continued from a metadata snapshot[^]*truncated a log/);
    }));
});

test('a Produce request that times out is answered after its batch has left the memory of the request', () =>
  onSlowDisks({ 'flush.messages': '1' }, async ({ brokers, time }, client) => {
    const leader = brokers.find(({ nodeId }) => nodeId === client.leaderOf(0));
    assert(leader !== undefined);
    const synced = time.sleep(3_000);
    leader.fs.slowSync = () => synced;
    const partitionData = [{ index: 0, records: batchOf(['late']) }];
    const request = { acks: -1, timeoutMs: 10, topicData: [{ name: TOPIC, partitionData }] };
    const response = await client.send(leader.nodeId, Produce, request, 12, 10_000);
    expect(response?.responses[0]?.partitionResponses).toMatchObject([{ errorCode: ErrorCode.REQUEST_TIMED_OUT }]);
    expect(logOf(leader)?.writtenEndOffset).toBe(RECORDS + 1);
  }));

test('a broker that stops while the deletion of a topic waits for a sync leaves no stray folder', () =>
  simulate({ seed: 1, configs: { 'controlled.shutdown.enable': 'false' } }, async (cluster) => {
    const [client, [broker]] = [new SimulatedClient(cluster), cluster.brokers];
    await client.createTopic([[1]], { 'segment.index.bytes': '12' });
    await client.produce(0, 'first');
    const synced = cluster.time.sleep(2_500);
    broker.fs.slowSync = (path) => (path.includes(TOPIC) ? synced : undefined);
    void client.produceAttempt(0, 'rolls', {})(1);
    await cluster.time.sleep(100);
    await deleteTopic(cluster);
    await cluster.time.sleep(1_000);
    await cluster.down(broker);
    await cluster.up(broker);
    expect([...broker.fs.list('/a'), ...broker.fs.list('/b')].join()).not.toContain('-stray');
  }));

describe('a follower that gets another leader during the sync of a batch', () => {
  /** Broker 3 syncs the second record for two seconds, while broker 2 takes over. */
  async function electDuringSync({ brokers, time }: SimulatedCluster, client: SimulatedClient): Promise<void> {
    const synced = time.sleep(2_000);
    brokers[2].fs.slowSync = (path) => (path.includes(`${TOPIC}-0`) && path.endsWith('.log') ? synced : undefined);
    void client.produceAttempt(0, 'second', {})(1);
    await time.sleep(100);
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, replicas: [2, 1, 3] }] }];
    await client.send(2, AlterPartitionReassignments, { timeoutMs: 1_000, topics });
    await client.send(2, ElectLeaders, { electionType: 0, topicPartitions: null, timeoutMs: 1_000 });
    await time.sleep(1_500);
  }

  test('confirms the batch only after the sync', () =>
    simulate({ seed: 1 }, async (cluster) => {
      const client = new SimulatedClient(cluster);
      await client.createTopic([[1, 2, 3]], { 'flush.messages': '1' });
      await client.produce(0, 'first');
      await electDuringSync(cluster, client);
      expect(await client.read(2, 0)).toHaveLength(1);
      await cluster.time.sleep(1_000);
      expect(await client.read(2, 0)).toHaveLength(2);
    }));

  test('still copies the other partitions of the former leader if that batch is truncated', () =>
    simulate({ seed: 1 }, async (cluster) => {
      const [client, [first, second, third]] = [new SimulatedClient(cluster), cluster.brokers];
      await client.createTopic(
        [
          [1, 2, 3],
          [1, 2, 3],
        ],
        { 'flush.messages': '1' },
      );
      await client.produce(0, 'first');
      cluster.network.separate(first.host, [second.host]);
      await electDuringSync(cluster, client);
      cluster.network.heal();
      await client.produce(1, 'other');
      await cluster.time.until('broker 3 has the record', () => logOf(third, 1)?.logEndOffset === 1);
    }));
});

test('a simulation fails if a sync blocks the event loop', async () => {
  const run = simulate({ seed: 1 }, async ({ brokers }) => brokers[0].fs.syncDirectory('/a'));
  await expect(run).rejects.toThrow('the event loop waits for the disk');
});
