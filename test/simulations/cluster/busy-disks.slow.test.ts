/** Every simulated cluster fails if a serving node writes records to a busy disk on its event loop. */
import { describe, expect, test } from '@jest/globals';
import {
  AlterPartitionReassignments,
  AlterReplicaLogDirs,
  DescribeLogDirs,
  ListOffsets,
  Produce,
} from '../../../src/wire/messages/index.ts';
import { buildBatch } from '../../../src/wire/records/index.ts';
import { SimulatedClient, TOPIC } from './client.ts';
import { simulate, type SimulatedCluster } from './cluster.ts';
import { logOf } from './remote-store.ts';

const MIB = 1024 * 1024;
const WRITE_MS = 100;
const MAX_TIMESTAMP = -3;

function makeBusy({ brokers, time }: SimulatedCluster): void {
  for (const { fs } of brokers) fs.busy = () => time.sleep(WRITE_MS);
}

/** Uses a connection of its own. Resolves to the offset. */
async function produce(cluster: SimulatedCluster, value: string, timestampMs?: number): Promise<number | undefined> {
  const record = {
    timestampMs: timestampMs ?? cluster.time.clock.now(),
    key: Buffer.from('key'),
    value: Buffer.from(value),
  };
  const partitionData = [{ index: 0, records: buildBatch({ baseOffset: 0, records: [record] }) }];
  const request = { acks: 1, timeoutMs: 20_000, topicData: [{ name: TOPIC, partitionData }] };
  const response = await new SimulatedClient(cluster).send(1, Produce, request, 12, 20_000);
  return response?.responses[0]?.partitionResponses[0]?.baseOffset;
}

const withTopic = (
  replicas: number[],
  configs: Readonly<Record<string, string>>,
  scenario: (cluster: SimulatedCluster, client: SimulatedClient) => Promise<void>,
): Promise<void> =>
  simulate({ seed: 1, configs: { 'log.cleaner.backoff.ms': '500' } }, async (cluster) => {
    const client = new SimulatedClient(cluster);
    await client.createTopic([replicas], configs);
    await scenario(cluster, client);
  });

describe('on busy disks, no write of records blocks the event loop', () => {
  test('when leader and followers roll by age under a load without pauses', () =>
    withTopic([1, 2, 3], { 'segment.ms': '500' }, async (cluster, client) => {
      makeBusy(cluster);
      const sent: Promise<unknown>[] = [];
      for (; sent.length < 100; await cluster.time.sleep(25)) sent.push(produce(cluster, String(sent.length)));
      await Promise.all(sent);
      for (const broker of cluster.brokers) {
        await cluster.time.until('the replica has all records', () => logOf(broker)?.writtenEndOffset === 100);
        await cluster.time.until('they are committed', () => logOf(broker)?.highWatermark === 100);
        expect(await client.read(broker.nodeId, 0)).toHaveLength(100);
        expect(logOf(broker)?.segmentCount).toBe(5);
      }
    }));

  test('when a log is compacted', () =>
    withTopic(
      [1],
      { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0', 'segment.ms': '1' },
      async (cluster, client) => {
        makeBusy(cluster);
        for (const value of ['a', 'b', 'c', 'd']) await produce(cluster, value);
        await cluster.time.sleep(5_000);
        expect((await client.read(1, 0)).map(({ value }) => value)).toEqual(['c', 'd']);
      },
    ));

  test.each([
    ['a written record', 1_000, 0],
    ['a record that waits for the disk', 2_000, -1],
    ['the maximum timestamp', MAX_TIMESTAMP, 1],
  ])('when a client searches %s by time', (_, timestamp, offset) =>
    withTopic([1], { 'retention.ms': '-1' }, async (cluster, client) => {
      makeBusy(cluster);
      await produce(cluster, 'written', 1_000);
      const waiting = produce(cluster, 'waiting', 2_000);
      await cluster.time.sleep(WRITE_MS / 2);
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp }] }];
      const response = await client.send(1, ListOffsets, { replicaId: -1, topics });
      expect(response?.topics[0]?.partitions[0]).toMatchObject({ errorCode: 0, offset });
      expect(await waiting).toBe(1);
    }),
  );
});

test('a search for the maximum timestamp waits until the only replica has committed that record', () =>
  withTopic([1], { 'flush.messages': '1' }, async (cluster, client) => {
    await client.produce(0, 'first');
    cluster.brokers[0].fs.slowSync = () => cluster.time.sleep(WRITE_MS);
    const waiting = produce(cluster, 'newest');
    await cluster.time.sleep(WRITE_MS / 2);
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp: MAX_TIMESTAMP }] }];
    const response = await client.send(1, ListOffsets, { replicaId: -1, topics });
    expect(response?.topics[0]?.partitions[0]).toMatchObject({ errorCode: 0, offset: await waiting });
  }));

test('a move reads no faster than its target writes', () =>
  withTopic([1], {}, async (cluster, client) => {
    const [broker] = cluster.brokers;
    for (let count = 0; count < 16; count++) await produce(cluster, 'x'.repeat(MIB / 2 - 100));
    broker.fs.busy = () => cluster.time.sleep(1_000);
    await client.send(1, AlterReplicaLogDirs, { dirs: [{ path: '/b', topics: [{ name: TOPIC, partitions: [0] }] }] });
    await cluster.time.sleep(500);
    const described = await client.send(1, DescribeLogDirs, { topics: [{ topic: TOPIC, partitions: [0] }] });
    const copy = described?.results.find(({ logDir }) => logDir === '/b')?.topics[0]?.partitions[0];
    expect(copy).toMatchObject({ isFutureKey: true, offsetLag: 14 });
    await cluster.time.until('the log has moved', () => logOf(broker)?.directory.startsWith('/b') === true);
    expect(logOf(broker)?.writtenEndOffset).toBe(16);
  }));

test.each(['a new replica', 'a move'])('%s reads many small segments only once', (copy) =>
  withTopic([1], { 'segment.index.bytes': '12' }, async (cluster, client) => {
    const [source, added] = cluster.brokers;
    for (let count = 0; count < 20; count++) await produce(cluster, 'x');
    makeBusy(cluster);
    const lastSegment = `/a/${TOPIC}-0/${'19'.padStart(20, '0')}.log`;
    let reads = 0;
    source.fs.fault = (operation, path) => void (operation === 'read' && path === lastSegment && reads++);
    if (copy === 'a move') {
      await client.send(1, AlterReplicaLogDirs, { dirs: [{ path: '/b', topics: [{ name: TOPIC, partitions: [0] }] }] });
      await cluster.time.until('the log has moved', () => logOf(source)?.directory.startsWith('/b') === true);
    } else {
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, replicas: [1, 2] }] }];
      await client.send(1, AlterPartitionReassignments, { topics, timeoutMs: 1_000 });
      await cluster.time.until('the replica has all records', () => logOf(added)?.writtenEndOffset === 20);
    }
    expect(reads).toBe(1);
  }),
);
