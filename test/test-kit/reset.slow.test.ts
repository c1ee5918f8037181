import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import type { TestBroker } from '../../src/test-kit/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { DescribeUserScramCredentials, ListOffsets, Metadata, OffsetFetch } from '../../src/wire/messages/index.ts';
import { batchOf, broker, client, createTopic, fetchFrom, produceTo } from '../support/broker.ts';

const folders: string[] = [];
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true });
});

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-test-broker-'));
  folders.push(folder);
  return folder;
}

async function topicsOf(started: TestBroker): Promise<Record<string, number>> {
  const wire = await client(started);
  const { topics } = await wire.request(Metadata, 12, { topics: null, allowAutoTopicCreation: false });
  return Object.fromEntries(topics.map(({ name, partitions }) => [name ?? '', partitions.length]));
}

async function endOffset(started: TestBroker, name: string): Promise<number | undefined> {
  const wire = await client(started);
  const partitions = [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: -1 }];
  const { topics } = await wire.request(ListOffsets, 7, {
    replicaId: -1,
    isolationLevel: 0,
    topics: [{ name, partitions }],
  });
  return topics[0]?.partitions[0]?.offset;
}

describe('reset', () => {
  test('returns the broker to its start and closes the connections of clients', async () => {
    const started = await broker({ topics: [{ name: 'orders', partitions: 2 }], records: { orders: ['coffee'] } });
    const wire = await client(started);
    await createTopic(wire, 'other');
    await produceTo(wire, 'orders', batchOf(['tea']));
    const { port, clusterId } = started;

    await started.reset();

    await wire.closed;
    expect(await topicsOf(started)).toEqual({ orders: 2 });
    expect(await endOffset(started, 'orders')).toBe(1);
    expect(started).toMatchObject({ port, clusterId });
  });

  test('can be repeated, and clients that connect meanwhile are served afterwards', async () => {
    const started = await broker();
    for (let round = 0; round < 3; round++) {
      const resetting = started.reset();
      const wire = await client(started);
      await createTopic(wire, 'orders');
      await resetting;
    }
    await started.reset();
    expect(await topicsOf(started)).toEqual({});
  });

  test('works for data on disk, and leaves other files there alone', async () => {
    const dataDir = temporaryFolder();
    writeFileSync(join(dataDir, 'notes.txt'), 'mine');
    const started = await broker({ dataDir, topics: ['orders'] });
    await produceTo(await client(started), 'orders', batchOf(['tea']));
    await started.reset();
    expect(await endOffset(started, 'orders')).toBe(0);
    rmSync(join(dataDir, 'notes.txt'));
  });

  test('keeps the address of the schema registry', async () => {
    const started = await broker({ schemaRegistry: true });
    const subjects = (): Promise<unknown> =>
      fetch(`${started.schemaRegistryUrl}/subjects`).then((answer) => answer.json());
    expect(await subjects()).toEqual([]);
    await started.reset();
    expect(await subjects()).toEqual([]);
  });
});

describe('snapshots', () => {
  test('can be restored in any order', async () => {
    const started = await broker();
    const wire = await client(started);
    await createTopic(wire, 'orders');
    await produceTo(wire, 'orders', batchOf(['coffee']));
    const one = await started.snapshot();
    await produceTo(wire, 'orders', batchOf(['tea']));
    const two = await started.snapshot();

    await started.restore(one);
    expect(await endOffset(started, 'orders')).toBe(1);
    await started.restore(two);
    expect(await endOffset(started, 'orders')).toBe(2);
  });

  test('can be started as a fork, whose changes do not affect the first broker', async () => {
    const started = await broker({ records: { orders: ['coffee'] } });
    const fork = await started.fork();
    try {
      expect(fork.port).not.toBe(started.port);
      await produceTo(await client(fork), 'orders', batchOf(['tea']));
      expect(await endOffset(fork, 'orders')).toBe(2);
      expect(await endOffset(started, 'orders')).toBe(1);
    } finally {
      await fork.stop();
    }
  });
});

describe('contents at the start', () => {
  test('topics, records, users and groups come from code and files', async () => {
    const file = join(temporaryFolder(), 'kafka.json');
    writeFileSync(
      file,
      JSON.stringify({
        topics: [{ name: 'orders', partitions: 3, config: { 'retention.ms': '1000' } }],
        records: { orders: [{ key: '1', value: { drink: 'coffee' }, partition: 2 }] },
        users: { alice: 'secret' },
      }),
    );
    const started = await broker({ files: [file], groups: { kitchen: { orders: [0, 0, 1] } } });
    const wire = await client(started);

    expect(await topicsOf(started)).toMatchObject({ orders: 3 });
    const { users } = { users: (await wire.request(DescribeUserScramCredentials, 0, { users: null })).results };
    expect(users).toMatchObject([{ user: 'alice', credentialInfos: [{ mechanism: 1 }, { mechanism: 2 }] }]);
    const { groups } = await wire.request(OffsetFetch, 8, { groups: [{ groupId: 'kitchen', topics: null }] });
    expect(groups[0]?.topics).toMatchObject([
      { partitions: [{ committedOffset: 0 }, { committedOffset: 0 }, { committedOffset: 1 }] },
    ]);
  });

  test('can include many records', async () => {
    const orders = Array.from({ length: 100_000 }, (_, number) => `${number}`);
    const started = await broker({ records: { orders } });
    expect((await started.records('orders')).at(-1)).toMatchObject({ offset: 99_999, value: '99999' });
  });

  test('do not change topics and groups that exist in the data folder', async () => {
    const options = { dataDir: temporaryFolder(), topics: ['orders'], records: { orders: ['coffee'] } };
    const first = await broker({ ...options, groups: { kitchen: { orders: 0 } } });
    await first.produce('orders', 'tea');
    await first.stop();
    const second = await broker({ ...options, groups: { kitchen: { orders: 1 } } });
    expect((await second.records('orders')).map(({ value }) => value)).toEqual(['coffee', 'tea']);
    await expect(second.waitForZeroLag('kitchen', { timeout: 0 })).rejects.toThrow('2 in orders-0');
  });

  test('are reported if they cannot be created', async () => {
    await expect(broker({ topics: ['orders', 'not/valid'] })).rejects.toThrow(/topic not\/valid/);
    await expect(broker({ files: ['/nowhere.json'] })).rejects.toThrow(/nowhere\.json/);
  });

  test('are checked for wrong types and unknown properties; configs can be numbers', async () => {
    const given = (options: object): Promise<unknown> => broker(options);
    await expect(given({ topic: ['orders'] })).rejects.toThrow('a test broker has no topic: write topics');
    await expect(given({ prot: 19092 })).rejects.toThrow('a test broker has no prot: write port');
    await expect(given({ topics: [{ topic: 'orders' }] })).rejects.toThrow('a topic has no topic: write name');
    await expect(given({ strict: 'yes' })).rejects.toThrow('strict must be of type boolean, not string');
    await expect(given({ topics: [{ name: 'orders', partition: 3 }] })).rejects.toThrow(
      'the topic orders has no partition',
    );
    await expect(given({ records: { orders: [{ drink: 'tea' }] } })).rejects.toThrow('records.orders.0 has no drink');
    for (const [wrong, message] of [
      [{ topics: [null] }, 'topics.0 must be of type string or object, not null'],
      [{ records: { orders: 'tea' } }, 'records.orders must be of type array or object, not string'],
      [{ users: { alice: 5 } }, 'users.alice must be of type string, not number'],
      [{ groups: { kitchen: 5 } }, 'groups.kitchen must be of type object, not number'],
      [
        { topics: ['orders'], groups: { kitchen: { orders: ['5'] } } },
        'groups.kitchen.orders.0 must be of type number',
      ],
    ] as const)
      await expect(given(wrong)).rejects.toThrow(message);
    const started = await broker({ config: { 'num.partitions': 3 }, topics: ['orders'] });
    expect(await topicsOf(started)).toEqual({ orders: 3 });
    await expect(started.produce(undefined as never, 'tea')).rejects.toThrow('topic must be of type string');
  });
});

test('a received record can be produced again and used as a match, with all its properties', async () => {
  const started = await broker({ records: { orders: [{ key: '7', value: 'coffee' }] } });
  const [record] = await started.records('orders');
  if (record === undefined) throw new Error('the topic has a record');
  await started.createTopics({ name: 'copies', partitions: 1, ...{ replicationFactor: 1 } });
  await started.produce('copies', { ...record, ...{ attributes: 0 } });
  expect(await started.waitForRecords('copies', record)).toEqual([{ ...record, topic: 'copies' }]);
});

test('a stopped broker rejects pending and new calls', async () => {
  const started = await broker();
  const { port } = started;
  const waiting = started.addFault({ api: 'Produce', delay: 1 }).wait();
  await started.stop();
  const attempts = [waiting, started.reset(), started.snapshot(), started.records('orders'), started.clock.advance(1)];
  for (const attempt of await Promise.allSettled(attempts))
    expect(attempt).toMatchObject({ status: 'rejected', reason: { message: 'the broker is stopped' } });
  await expect(broker({ port })).resolves.toMatchObject({ port });
});

test('the data of a stopped broker can be opened again', async () => {
  const dataDir = temporaryFolder();
  const first = await broker({ dataDir, records: { orders: ['coffee'] } });
  await first.stop();
  const second = await broker({ dataDir });
  const { errorCode, records } = await fetchFrom(await client(second), 'orders', 0);
  expect(errorCode).toBe(ErrorCode.NONE);
  expect(records?.toString()).toContain('coffee');
});
