/** Every simulated cluster with slow disks fails if a read of an evicted page blocks. These scenarios add large logs. */
import { describe, expect, test } from '@jest/globals';
import {
  EndTxn,
  Fetch,
  IncrementalAlterConfigs,
  InitProducerId,
  ListOffsets,
} from '../../../src/wire/messages/index.ts';
import { addCommitted, SimulatedClient, TOPIC, type ReadRecord, type Sender } from './client.ts';
import { simulate, type SimulatedCluster } from './cluster.ts';
import { logOf } from './remote-store.ts';
import { onShareStage } from './share-stage.ts';

const IDLE_MS = 5_000;
const RECORDS = 200;
const MAX_TIMESTAMP = -3;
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

  async fill(senderAt: (offset: number) => Sender = () => ({})): Promise<void> {
    for (let offset = 0; offset < RECORDS; offset++)
      expect(await this.client.produce(0, valueAt(offset), senderAt(offset))).toMatchObject({ baseOffset: offset });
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

  /** Resolves to a function that ends the transaction. */
  async fillInTransaction(): Promise<(committed: boolean) => Promise<unknown>> {
    const [{ client }, transactionalId] = [this, 'long'];
    const { producerId, producerEpoch } = await client.retry(async () =>
      client.send(
        await client.coordinatorOf('long'),
        InitProducerId,
        { transactionalId, transactionTimeoutMs: 600_000 },
        4,
      ),
    );
    const sender = { transactionalId, producerId, producerEpoch };
    await this.fill((baseSequence) => ({ ...sender, baseSequence }));
    return (committed) =>
      client.retry(async () => client.send(await client.coordinatorOf('long'), EndTxn, { ...sender, committed }, 5));
  }
}

const onStage = (scenario: (stage: Stage) => Promise<void>, replicas = [[1]]): Promise<void> =>
  simulate({ seed: 1, hasSlowDisks: true }, async (cluster) => {
    const stage = new Stage(cluster);
    await stage.client.createTopic(replicas, { ...SEGMENTS, 'min.insync.replicas': '1' });
    await scenario(stage);
  });

describe.each(['idle', 'restart'] as const)('no read blocks the event loop (%s)', (evict) => {
  test('for fetches of any offset and size, also right after an append', () =>
    onStage(async (stage) => {
      await stage.fill();
      await stage[evict]();
      for (const maxBytes of [1, 200_000, 2_000_000])
        for (const offset of [30, 31, 67, 150, 197]) {
          await stage.client.produce(0, 'new');
          expect((await stage.fetch(offset, maxBytes))[0]).toBe(offset);
          await stage.idle();
        }
    }));

  test('for partitions whose limits add up to more than that of the response', () =>
    onStage(
      async (stage) => {
        for (let index = 0; index < 160; index++) await stage.client.produce(index % 40, 'x'.repeat(930));
        await stage[evict]();
        expect(await stage.fetch(1, 100_000, { count: 40, maxBytes: 110_500 })).toHaveLength(110);
      },
      Array.from({ length: 40 }, () => [1]),
    ));

  test('for searches by time, also through timestamps that do not rise', () =>
    onStage(async (stage) => {
      await stage.fill((offset) => ({ timestampMs: offset < 130 ? 1 : offset }));
      await stage[evict]();
      for (const timestamp of [130, 160, MAX_TIMESTAMP]) {
        const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp }] }];
        const response = await stage.client.send(1, ListOffsets, { replicaId: -1, topics });
        expect(response?.topics[0]?.partitions[0]?.offset).toBe(timestamp < 0 ? RECORDS - 1 : timestamp);
        await stage.idle();
      }
    }));

  test('for a fetch that waits for the commit of a long transaction', () =>
    onStage(async (stage) => {
      const end = await stage.fillInTransaction();
      await stage[evict]();
      const fetching = stage.fetch(0, 61_000);
      await stage.idle();
      await end(true);
      expect(await fetching).toEqual([0, 1, 2, 3, 4]);
    }));

  test('for a fetch of aborted records', () =>
    onStage(async (stage) => {
      const end = await stage.fillInTransaction();
      await end(false);
      for (let count = 0; count < 2; count++) await stage.client.produce(0, 'x'.repeat(600_000));
      await stage[evict]();
      expect(await stage.fetch(0, 10_000_000)).toHaveLength(2);
    }));

  test('for the late retry of a batch', () =>
    onStage(async (stage) => {
      const senderAt = (baseSequence: number): Sender => ({ producerId: 7, producerEpoch: 0, baseSequence });
      await stage.fill(senderAt);
      await stage[evict]();
      expect(await stage.client.produce(0, valueAt(51), senderAt(51))).toMatchObject({ errorCode: 0, baseOffset: 51 });
    }));
});

test('no read blocks the event loop when a former leader truncates its log', () =>
  onStage(
    async (stage) => {
      const [{ cluster, client }, [former, next]] = [stage, stage.cluster.brokers];
      await stage.fill();
      cluster.network.separate(former.host, [next.host, cluster.controller.host]);
      await client.produceAttempt(0, 'lost', {})(1);
      expect(logOf(former)?.logEndOffset).toBe(RECORDS + 1);
      await cluster.time.until(
        'broker 2 leads',
        () => cluster.image.topics.partition(TOPIC, 0)?.leader === next.nodeId,
      );
      cluster.network.heal();
      await cluster.time.until('the log is truncated', () => logOf(former)?.logEndOffset === RECORDS);
    },
    [[1, 2]],
  ));

test('no read blocks the event loop for a follower whose throttled partition would fill the response', () =>
  onStage(
    async (stage) => {
      const { cluster, client } = stage;
      await cluster.down(cluster.brokers[1]);
      for (let index = 0; index < 90; index++) await client.produce(index % 9, 'x'.repeat(930));
      const resources = [
        { resourceType: 2, resourceName: TOPIC, name: 'leader.replication.throttled.replicas', value: '0:1' },
        { resourceType: 4, resourceName: '1', name: 'leader.replication.throttled.rate', value: '1' },
      ].map(({ name, value, ...resource }) => ({ ...resource, configs: [{ name, value, configOperation: 0 }] }));
      await client.send(1, IncrementalAlterConfigs, { resources, validateOnly: false });
      const partitions = Array.from({ length: 9 }, (_, partition) => ({
        partition,
        fetchOffset: partition % 8 === 0 ? 5 : 10,
        partitionMaxBytes: 2000,
      }));
      const request = { replicaId: 2, maxWaitMs: 0, minBytes: 1, maxBytes: 1, topics: [{ topic: TOPIC, partitions }] };
      for (const served of [0, 8]) {
        await stage.idle();
        const answers = (await client.send(1, Fetch, request, 12))?.responses[0]?.partitions;
        expect(answers?.findIndex(({ records }) => records?.length)).toBe(served);
      }
    },
    Array.from({ length: 9 }, () => [1, 2]),
  ));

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
        const [client, served] = [new SimulatedClient(stage.cluster), [] as number[]];
        for (let left = PARTITIONS; left > 0 && served.length <= PARTITIONS; left--) {
          const answers = (await client.send(1, Fetch, request, 12, IDLE_MS))?.responses[0]?.partitions ?? [];
          served.push(...answers.flatMap(({ records, partitionIndex }) => (records?.length ? partitionIndex : [])));
          await stage.idle();
        }
        expect(served.slice(0, PARTITIONS + 1)).toEqual([...partitions.keys(), 0]);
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
        for (const first of [0, 8]) {
          const answers = (await client.send(1, Fetch, request, 12, 3 * IDLE_MS))?.responses[0]?.partitions;
          expect(answers?.findIndex(({ records }) => records?.length)).toBe(first);
          await stage.idle();
        }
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

test.each([1, 200_000])('no read blocks the event loop for a ShareFetch of at least %i bytes', (minBytes) =>
  onShareStage(async (stage) => {
    const producer = stage.admin;
    for (let offset = 0; offset < 2 * RECORDS; offset++) await producer.produce(0, valueAt(offset));
    const member = await stage.member('m');
    for (const acquired of ['0-99', '100-199']) {
      await stage.cluster.time.sleep(IDLE_MS);
      expect(await member.fetch(minBytes)).toBe(acquired);
    }
  }, true),
);
