/** Old records on a slow disk do not delay the other partitions of a fetch. */
import { describe, expect, test } from '@jest/globals';
import { Fetch } from '../../../src/wire/messages/index.ts';
import { addCommitted, SimulatedClient, TOPIC, type ReadRecord } from './client.ts';
import { simulate, type SimulatedCluster } from './cluster.ts';
import { logOf } from './remote-store.ts';

const IDLE_MS = 5_000;
const RECORDS = 200;
const SEGMENTS = { 'segment.bytes': String(1024 * 1024), 'retention.ms': '-1' };

/** Every other batch is too small for an index entry. */
const valueAt = (offset: number): string => 'x'.repeat(offset % 2 === 0 ? 100 : 30_000);

class Stage {
  readonly cluster: SimulatedCluster;
  readonly client: SimulatedClient;

  constructor(cluster: SimulatedCluster) {
    this.cluster = cluster;
    this.client = new SimulatedClient(cluster);
  }

  async fill(): Promise<void> {
    for (let offset = 0; offset < RECORDS; offset++)
      expect(await this.client.produce(0, valueAt(offset))).toMatchObject({ baseOffset: offset });
  }

  idle(): Promise<void> {
    return this.cluster.time.sleep(IDLE_MS);
  }

  async restart(): Promise<void> {
    await this.cluster.down(this.cluster.brokers[0]);
    await this.cluster.up(this.cluster.brokers[0]);
    await this.idle();
  }

  /** The offsets of the committed records in one response of broker 1. */
  async fetch(
    fetchOffset: number,
    partitionMaxBytes: number,
    { count = 1, maxBytes = 2 ** 30 } = {},
  ): Promise<number[]> {
    const partitions = Array.from({ length: count }, (_, partition) => ({ partition, fetchOffset, partitionMaxBytes }));
    const topics = [{ topic: TOPIC, partitions }];
    const request = { maxWaitMs: 4 * IDLE_MS, minBytes: 1, maxBytes, isolationLevel: 1, topics };
    const response = await new SimulatedClient(this.cluster).send(1, Fetch, request, 12, 5 * IDLE_MS);
    const read: ReadRecord[] = [];
    for (const answer of response?.responses[0]?.partitions ?? []) addCommitted(answer, read);
    return read.map(({ offset }) => offset);
  }
}

const onStage = (scenario: (stage: Stage) => Promise<void>, replicas = [[1]]): Promise<void> =>
  simulate({ seed: 1, hasSlowDisks: true }, async (cluster) => {
    const stage = new Stage(cluster);
    await stage.client.createTopic(replicas, { ...SEGMENTS, 'min.insync.replicas': '1' });
    await scenario(stage);
  });

describe('with slow reads', () => {
  const [PARTITIONS, READ_MS] = [64, 200];
  const each = (replicas: number[]): number[][] => Array.from({ length: PARTITIONS }, () => replicas);

  test('a fetch returns the first cold partitions and the recent records of a later one', () =>
    onStage(
      async (stage) => {
        for (let index = 0; index < 2 * (PARTITIONS - 1); index++) await stage.client.produce(index >> 1, 'old');
        await stage.restart();
        for (let count = 0; count < 3; count++) await stage.client.produce(PARTITIONS - 1, 'new');
        stage.cluster.brokers[0].fs.slowRead = () => stage.cluster.time.sleep(READ_MS);
        const offsets = await stage.fetch(1, 100_000, { count: PARTITIONS });
        expect(offsets.length).toBeLessThan(PARTITIONS / 2);
        expect(offsets.slice(-3)).toEqual([1, 1, 2]);
      },
      each([1]),
    ));

  test('cold partitions take turns, although each request lists them in the same order', () =>
    onStage(
      async (stage) => {
        for (let index = 0; index < 2 * PARTITIONS; index++) await stage.client.produce(index >> 1, 'old');
        await stage.restart();
        stage.cluster.brokers[0].fs.slowRead = () => stage.cluster.time.sleep(READ_MS);
        const partitions = each([]).map((_, partition) => ({ partition, fetchOffset: 1, partitionMaxBytes: 1000 }));
        const request = { maxWaitMs: 0, minBytes: 1, topics: [{ topic: TOPIC, partitions }] };
        const [client, served] = [new SimulatedClient(stage.cluster), new Set<number>()];
        for (let left = PARTITIONS / 4; left > 0 && served.size < PARTITIONS; left--) {
          const answers = (await client.send(1, Fetch, request, 12, IDLE_MS))?.responses[0]?.partitions ?? [];
          for (const { records, partitionIndex } of answers) if (records?.length) served.add(partitionIndex);
        }
        expect([...served]).toEqual([...partitions.keys()]);
      },
      each([1]),
    ));

  test('a fetch does not wait for its minimum size while partitions with records wait for their turn', () =>
    onStage(
      async (stage) => {
        for (let index = 0; index < 32; index++) await stage.client.produce(index >> 1, 'old');
        await stage.restart();
        stage.cluster.brokers[0].fs.slowRead = () => stage.cluster.time.sleep(3 * READ_MS);
        const partitions = Array.from({ length: 16 }, (_, partition) => ({
          partition,
          fetchOffset: 1,
          partitionMaxBytes: 1000,
        }));
        const request = { maxWaitMs: 4 * IDLE_MS, minBytes: 10_000, topics: [{ topic: TOPIC, partitions }] };
        const client = new SimulatedClient(stage.cluster);
        const answers = (await client.send(1, Fetch, request, 12, 3 * IDLE_MS))?.responses[0]?.partitions;
        expect(answers?.filter(({ records }) => records?.length)).toHaveLength(8);
      },
      each([1]),
    ));

  test('a fetch ends at a segment boundary, and later ones return the rest', () =>
    onStage(async (stage) => {
      await stage.fill();
      await stage.restart();
      stage.cluster.brokers[0].fs.slowRead = () => stage.cluster.time.sleep(READ_MS);
      const offsets = await stage.fetch(0, 10_000_000);
      expect(offsets.length).toBeLessThan(RECORDS);
      while (offsets.length < RECORDS) offsets.push(...(await stage.fetch(offsets.length, 10_000_000)));
      expect(offsets).toEqual(Array.from({ length: RECORDS }, (_, offset) => offset));
    }));

  test('a follower copies records while it still has to truncate other partitions', () =>
    onStage(
      async ({ cluster, client }) => {
        const [[former, next], last] = [cluster.brokers, PARTITIONS - 1];
        const endOf = (partition: number): number | undefined => logOf(former, partition)?.logEndOffset;
        const diverged = (): number =>
          each([]).filter((_, partition) => partition < last && endOf(partition) === 2).length;
        for (let partition = 0; partition <= last; partition++) await client.produce(partition, 'kept');
        cluster.network.separate(former.host, [next.host, cluster.controller.host]);
        await Promise.all(
          each([])
            .slice(1)
            .map((_, partition) => new SimulatedClient(cluster).produceAttempt(partition, 'lost', {})(1)),
        );
        await cluster.time.until(
          'broker 2 leads',
          () => cluster.image.topics.partition(TOPIC, last)?.leader === next.nodeId,
        );
        expect(diverged()).toBe(last);
        await cluster.down(former);
        cluster.network.heal();
        cluster.network.separate(former.host, [next.host]);
        await cluster.up(former);
        former.fs.slowRead = () => cluster.time.sleep(READ_MS);
        cluster.network.heal();
        await cluster.time.until('the truncations begin', () => diverged() < last - 4);
        expect(await client.produceAttempt(last, 'new', {}, 30_000)(next.nodeId)).toMatchObject({ baseOffset: 1 });
        await cluster.time.until('the record is copied', () => endOf(last) === 2);
        expect(diverged()).toBeGreaterThan(0);
        await cluster.time.until('all logs are truncated', () => diverged() === 0);
      },
      each([1, 2]),
    ));
});
