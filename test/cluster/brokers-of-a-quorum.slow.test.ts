import { describe, expect, test } from '@jest/globals';
import { MemoryFileSystem, systemClock } from '../../src/base/index.ts';
import type { Broker } from '../../src/broker/index.ts';
import { CreateTopics, FindCoordinator, OffsetCommit, OffsetFetch } from '../../src/wire/messages/index.ts';
import { startBrokerIn, type RunningBroker } from '../support/broker-in.ts';
import { client } from '../support/broker.ts';
import { controller, member } from '../support/quorum.ts';
import { batchOf, fetchFrom, produceTo } from '../support/requests.ts';
import { until } from '../support/until.ts';
import type { WireClient } from '../support/wire-client.ts';

const TOPIC = 'orders';
const partitionOf = (broker: Broker) => broker.image().topics.partition(TOPIC, 0);

/** Three brokers by id. Their disks survive a restart. */
async function threeBrokers() {
  const quorum = await controller();
  const disks = new Map([1, 2, 3].map((id) => [id, new MemoryFileSystem()]));
  const members = new Map(
    await Promise.all([...disks].map(async ([id, fs]) => [id, await member(id, quorum, { fs })] as const)),
  );
  const isEvery = (isTrue: (broker: Broker) => boolean): boolean =>
    [...members.values()].every(({ broker }) => isTrue(broker));
  const broker = (id: number): { readonly broker: Broker; readonly port: number } => {
    const found = members.get(id);
    if (found === undefined) throw new Error(`broker ${id} is not running`);
    return found;
  };
  await until(() => isEvery((each) => [...each.image().brokers.values()].filter(({ fenced }) => !fenced).length === 3));
  return {
    quorum,
    members,
    isEvery,
    broker,
    stop: async (id: number): Promise<void> => {
      const { broker: stopped } = broker(id);
      members.delete(id);
      await stopped.close();
    },
    start: async (id: number): Promise<void> =>
      void members.set(id, await member(id, quorum, { fs: disks.get(id) ?? new MemoryFileSystem() })),
  };
}

test('brokers of one quorum replicate a topic, also while its leader is stopped and restarted', async () => {
  const { quorum, members, isEvery, broker, stop, start } = await threeBrokers();
  // New brokers get the cluster id of the controller.
  expect(isEvery(({ clusterId }) => clusterId === quorum.clusterId)).toBe(true);
  const leader = () => broker([...members.values()].map((each) => partitionOf(each.broker)?.leader)[0] ?? -1);
  const wire = await client(broker(1));
  const { topics } = await wire.request(CreateTopics, 7, {
    topics: [{ name: TOPIC, numPartitions: 1, replicationFactor: 3, assignments: [], configs: [] }],
    timeoutMs: 10_000,
    validateOnly: false,
  });
  expect(topics).toMatchObject([{ errorCode: 0, replicationFactor: 3 }]);
  await until(() => isEvery((each) => partitionOf(each)?.isr.length === 3));
  const first = leader();
  const stopped = first.broker.nodeId;
  const produced = await produceTo(await client(first), TOPIC, batchOf(['a', 'b']), { acks: -1 });
  expect(produced).toMatchObject({ errorCode: 0, baseOffset: 0 });

  await stop(stopped);
  await until(() => isEvery((each) => partitionOf(each)?.isr.includes(stopped) === false));
  const more = await produceTo(await client(leader()), TOPIC, batchOf(['c']), { acks: -1 });
  expect(more).toMatchObject({ errorCode: 0, baseOffset: 2 });

  await start(stopped);
  await until(() => isEvery((each) => partitionOf(each)?.isr.length === 3));
  expect(await fetchFrom(await client(leader()), TOPIC, 0)).toMatchObject({ errorCode: 0, highWatermark: 3 });
});

test('brokers replicate over inter.broker.listener.name, whose case does not matter', async () => {
  const configs = {
    listeners: 'internal://127.0.0.1:0,clients://127.0.0.1:0',
    'listener.security.protocol.map': 'internal:PLAINTEXT,clients:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'internal',
  };
  const quorum = await controller();
  const started = await Promise.all([1, 2].map((id) => member(id, quorum, { configs })));
  const [first] = started as [RunningBroker, RunningBroker];
  const wire = await client(first);
  const assignments = [{ partitionIndex: 0, brokerIds: [1, 2] }];
  const topics = [{ name: TOPIC, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
  await wire.request(CreateTopics, 7, { topics, timeoutMs: 10_000, validateOnly: false });
  await until(() => partitionOf(first.broker)?.leader === 1);
  expect(await produceTo(wire, TOPIC, batchOf(['a']), { acks: -1 })).toMatchObject({ errorCode: 0 });
});

test('committed offsets of a group move with its coordinator', async () => {
  const { members, broker, stop } = await threeBrokers();
  const groupId = 'g';
  /** Sends the request to each broker in turn until one of them returns a coordinator. */
  const coordinator = async (): Promise<number> => {
    for (;;) {
      for (const each of members.values()) {
        const wire = await client(each);
        const { coordinators } = await wire.request(FindCoordinator, 4, { keyType: 0, coordinatorKeys: [groupId] });
        const [found] = coordinators;
        if (found?.errorCode === 0 && members.has(found.nodeId)) return found.nodeId;
      }
      await new Promise((waited) => setTimeout(waited, 50));
    }
  };
  const requestUntil = async <T>(
    request: (wire: WireClient) => Promise<T>,
    isDone: (answer: T) => boolean,
  ): Promise<T> => {
    for (;;) {
      const answer = await request(await client(broker(await coordinator())));
      if (isDone(answer)) return answer;
      await new Promise((waited) => setTimeout(waited, 50));
    }
  };
  const wire = await client(broker(1));
  await wire.request(CreateTopics, 7, {
    topics: [{ name: TOPIC, numPartitions: 1, replicationFactor: 3, assignments: [], configs: [] }],
    timeoutMs: 10_000,
    validateOnly: false,
  });
  await requestUntil(
    (to) =>
      to.request(OffsetCommit, 8, {
        groupId,
        generationIdOrMemberEpoch: -1,
        memberId: '',
        topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, committedOffset: 7, committedMetadata: null }] }],
      }),
    ({ topics }) => topics[0]?.partitions[0]?.errorCode === 0,
  );
  await stop(await coordinator());
  const { groups } = await requestUntil(
    (to) => to.request(OffsetFetch, 8, { groups: [{ groupId, topics: null }] }),
    ({ groups: answered }) => answered[0]?.errorCode === 0,
  );
  expect(groups[0]?.topics[0]?.partitions[0]?.committedOffset).toBe(7);
});

test('a combined node starts with fewer brokers than offsets.topic.replication.factor', async () => {
  const configs = { 'offsets.topic.replication.factor': '2' };
  const listeners = 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0';
  const first = await startBrokerIn({ clock: systemClock }, { ...configs, listeners });
  const second = await member(2, { port: first.broker.openPorts.get('CONTROLLER') ?? 0 }, { configs });
  const wire = await client(first);
  const { coordinators } = await wire.request(FindCoordinator, 4, { keyType: 0, coordinatorKeys: ['g'] });
  expect(coordinators).toMatchObject([{ errorCode: 0 }]);
  expect(first.broker.image().topics.partition('__consumer_offsets', 0)?.replicas).toHaveLength(2);
  await second.broker.close();
  await first.broker.close();
});

describe('a broker that cannot join reports the reason and stops', () => {
  const inASecond = { 'initial.broker.registration.timeout.ms': '1000' };

  test('when its node.id is taken', async () => {
    const quorum = await controller();
    await member(1, quorum);
    await expect(member(1, quorum, { configs: inASecond })).rejects.toThrow(/another broker with node.id 1 is running/);
  });

  test('when its folder belongs to another cluster', async () => {
    const disk = new MemoryFileSystem();
    await (await member(1, await controller(), { fs: disk })).broker.close();
    await expect(member(1, await controller(), { fs: disk, configs: inASecond })).rejects.toThrow(
      /could not join .* belongs to another cluster/,
    );
  });
});

test('the topic _schemas has default.replication.factor replicas', async () => {
  const configs = {
    'default.replication.factor': '2',
    'offsets.topic.replication.factor': '1',
    'group.initial.rebalance.delay.ms': '0',
    'ottla.schema.registry.listener': '127.0.0.1:0',
  };
  const quorum = await controller();
  const [{ broker }] = await Promise.all([member(1, quorum, { configs }), member(2, quorum, { configs })]);
  const answer = await fetch(`http://127.0.0.1:${broker.schemaRegistryPort}/subjects/orders/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"string"' }),
  });
  expect(answer.status).toBe(200);
  expect(broker.image().topics.byName('_schemas')?.partitions[0]?.replicas).toHaveLength(2);
});

test('a broker that cannot reach the controller reports the address', async () => {
  const [unreachable, fs] = [await controller(), new MemoryFileSystem()];
  await (await member(2, unreachable, { fs })).broker.close();
  await unreachable.close();
  const configs = { 'initial.broker.registration.timeout.ms': '1000' };
  await expect(member(2, unreachable, { configs, fs })).rejects.toThrow(
    new RegExp(`could not join .*: no connection to 127.0.0.1:${unreachable.port}: `),
  );
});
