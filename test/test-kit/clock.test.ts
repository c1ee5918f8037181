import { describe, expect, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import type { TestBroker } from '../../src/test-kit/index.ts';
import {
  AlterClientQuotas,
  ConsumerGroupHeartbeat,
  Heartbeat,
  JoinGroup,
  OffsetFetch,
  Produce,
  SyncGroup,
} from '../../src/wire/messages/index.ts';
import { batchOf, broker, client, fetchFrom, findCoordinator, produceTo } from '../support/broker.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { until } from '../support/until.ts';
import type { WireClient } from '../support/wire-client.ts';

const REBALANCE_IN_PROGRESS = 27;
const config = { 'group.initial.rebalance.delay.ms': '0' };

/** Joins a classic group, alone or at the same time as other members. */
async function join(wire: WireClient, groupId: string): Promise<{ memberId: string; generationId: number }> {
  await findCoordinator(wire, 'group', groupId);
  const request = {
    groupId,
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 10_000,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
  };
  const { memberId } = await wire.request(JoinGroup, 5, { ...request, memberId: '' });
  const { generationId } = await wire.request(JoinGroup, 5, { ...request, memberId });
  await wire.request(SyncGroup, 3, { groupId, generationId, memberId, assignments: [] });
  return { memberId, generationId };
}

async function heartbeat(wire: WireClient, groupId: string, member: { memberId: string; generationId: number }) {
  return (await wire.request(Heartbeat, 4, { groupId, ...member })).errorCode;
}

describe('members of groups', () => {
  test('with an open connection do not time out during an advance', async () => {
    const started = await broker({ config });
    const wire = await client(started);
    const member = await join(wire, 'kitchen');
    await started.clock.advance('7 days');
    expect(await heartbeat(wire, 'kitchen', member)).toBe(0);
  });

  test('time out without a connection, or if their group is in `expire`', async () => {
    const started = await broker({ config });
    const [one, two] = [await client(started), await client(started)];
    await join(one, 'kitchen');
    one.close();
    await one.closed;
    const member = await join(two, 'bar');
    await started.clock.advance('1 minute', { expire: ['bar'] });
    expect(await heartbeat(two, 'bar', member)).not.toBe(0);
    await expect(started.waitForGroup('kitchen', { timeout: 0 })).rejects.toThrow('is Empty with 0');
  });

  test('with a connection are waited for in a rebalance, others are not', async () => {
    const started = await broker({ config });
    const [one, two, three] = [await client(started), await client(started), await client(started)];
    const first = await join(one, 'kitchen');
    const joining = join(two, 'kitchen');
    while ((await heartbeat(one, 'kitchen', first)) !== REBALANCE_IN_PROGRESS);
    await started.clock.advance('1 hour');
    expect(await heartbeat(one, 'kitchen', first)).toBe(REBALANCE_IN_PROGRESS);
    one.close();
    await one.closed;
    await fetchFrom(three, 'none', 0);
    await started.clock.advance('1 hour');
    expect(await joining).toMatchObject({ generationId: 2 });
  });

  test('of the consumer protocol do not time out during an advance, unless `expire` is set', async () => {
    const started = await broker({ topics: ['orders'] });
    const wire = await client(started);
    await findCoordinator(wire, 'group', 'kitchen');
    const request = {
      groupId: 'kitchen',
      memberId: 'one',
      rebalanceTimeoutMs: 10_000,
      subscribedTopicNames: ['orders'],
      topicPartitions: [],
    };
    const { memberEpoch } = await wire.request(ConsumerGroupHeartbeat, 1, { ...request, memberEpoch: 0 });
    await started.clock.advance('1 day');
    const beat = { groupId: 'kitchen', memberId: 'one', memberEpoch };
    expect((await wire.request(ConsumerGroupHeartbeat, 1, beat)).errorCode).toBe(0);
    await started.clock.advance('1 day', { expire: true });
    expect((await wire.request(ConsumerGroupHeartbeat, 1, beat)).errorCode).not.toBe(0);
  });
});

describe('an advance', () => {
  const endOf = async (started: TestBroker): Promise<number> => {
    const { logStartOffset } = await fetchFrom(await client(started), 'orders', 1);
    return logStartOffset;
  };

  test('lets retention delete records', async () => {
    const started = await broker({ topics: [{ name: 'orders', config: { 'retention.ms': '60000' } }] });
    await started.produce('orders', 'coffee');
    await started.clock.advance('30 s');
    expect(await endOf(started)).toBe(0);
    await started.clock.advance('31 s');
    expect(await endOf(started)).toBe(1);
    expect(await started.records('orders')).toEqual([]);
  });

  test('lets committed offsets expire', async () => {
    const started = await broker({ topics: ['orders'], groups: { kitchen: { orders: 0 } } });
    const topics = async (): Promise<number | undefined> => {
      const request = { groups: [{ groupId: 'kitchen', topics: null }] };
      return (await (await client(started)).request(OffsetFetch, 8, request)).groups[0]?.topics.length;
    };
    await started.clock.advance('6 days');
    expect(await topics()).toBe(1);
    await started.clock.advance('2 days');
    expect(await topics()).toBe(0);
  });

  test('lets transactions time out', async () => {
    const started = await broker({ topics: ['orders'] });
    const producer = new TransactionalClient(await client(started), 'shop');
    await producer.init({ timeoutMs: 60_000 });
    await producer.send('orders', ['coffee']);
    await started.clock.advance('2 minutes');
    expect(await started.waitForTransaction('shop', { timeout: 0 })).toBe('aborted');
  });

  test('lowers the rates that quotas limit', async () => {
    const started = await broker({ topics: ['orders'] });
    const wire = await client(started);
    const entity = [{ entityType: 'client-id', entityName: null }];
    const ops = [{ key: 'producer_byte_rate', value: 1_000, remove: false }];
    await wire.request(AlterClientQuotas, 1, { entries: [{ entity, ops }], validateOnly: false });
    const throttleOfProduce = async (size: number): Promise<number> => {
      const topicData = [{ name: 'orders', partitionData: [{ index: 0, records: batchOf(['x'.repeat(size)]) }] }];
      const produce = { acks: -1, timeoutMs: 1_000, topicData };
      return (await (await client(started)).request(Produce, 9, produce)).throttleTimeMs;
    };
    expect(await throttleOfProduce(100_000)).toBeGreaterThan(0);
    expect(await throttleOfProduce(1)).toBeGreaterThan(0);
    await started.clock.advance('1 minute');
    expect(await throttleOfProduce(1)).toBe(0);
  });

  test('does not end long polls', async () => {
    const started = await broker({ topics: ['orders'] });
    const wire = await client(started);
    let isAnswered = false;
    const polling = fetchFrom(wire, 'orders', 0, { maxWaitMs: 600_000 }).then(() => (isAnswered = true));
    await fetchFrom(await client(started), 'orders', 0);
    await started.clock.advance('1 day');
    await fetchFrom(await client(started), 'orders', 0);
    expect(isAnswered).toBe(false);
    await started.produce('orders', 'coffee');
    await polling;
  });

  test('has removed many expired offsets when it resolves, so that a snapshot lacks them', async () => {
    const offsets = { orders: new Array<number>(300).fill(0) };
    const groups = Object.fromEntries(Array.from({ length: 100 }, (_, i) => [`group-${i}`, offsets]));
    const started = await broker({ topics: [{ name: 'orders', partitions: 300 }], groups });
    await started.clock.advance('30 days');
    await started.restore(await started.snapshot());
    const wire = await client(started);
    const fetched = () => wire.request(OffsetFetch, 7, { groupId: 'group-99', topics: null });
    await until(async () => (await fetched()).errorCode === 0, 'the coordinator');
    expect((await fetched()).topics).toHaveLength(0);
  });

  test('is undone by reset, and part of snapshots', async () => {
    const started = await broker();
    await started.clock.advance('1 day');
    const snapshot = await started.snapshot();
    await started.reset();
    expect(started.clock.ahead).toBe(0);
    await started.restore(snapshot);
    expect(started.clock.ahead).toBe(86_400_000);
  });
});

describe('timestamps', () => {
  test('of records that are past their retention cause one warning', async () => {
    const logger = new RecordingLogger();
    const started = await broker({ topics: ['orders'], logger });
    const wire = await client(started);
    await produceTo(wire, 'orders', batchOf(['old']));
    await produceTo(wire, 'orders', batchOf(['old']));
    const warnings = logger.lines.filter(({ message }) => message.includes('older than retention.ms'));
    expect(warnings).toMatchObject([{ level: 'warn', message: expect.stringContaining('1970-01-01T') }]);
  });

  test('are set by the broker on request', async () => {
    const started = await broker({ topics: ['orders'], stampRecords: true });
    await started.clock.advance('365 days');
    const before = started.clock.now();
    await produceTo(await client(started), 'orders', batchOf(['new']));
    const [record] = await started.records('orders');
    expect(record?.timestamp).toBeGreaterThanOrEqual(before);
  });
});
