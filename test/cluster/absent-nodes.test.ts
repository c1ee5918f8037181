/** What a cluster still does while a broker or its controller is stopped, or cannot be reached at its advertised address. */
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { RecordingLogger, systemClock } from '../../src/base/index.ts';
import { connectTcp, type Connect } from '../../src/adapters/network/index.ts';
import { ConnectionContext } from '../../src/server/index.ts';
import { encodeRequestFrame, ErrorCode } from '../../src/wire/index.ts';
import { CreateTopics, DescribeCluster, FindCoordinator, InitProducerId } from '../../src/wire/messages/index.ts';
import { startBrokerIn, type RunningBroker } from '../support/broker-in.ts';
import { batchOf, client, produceTo } from '../support/broker.ts';
import { controller, member } from '../support/quorum.ts';
import { until } from '../support/until.ts';

const NEW_PRODUCER = { transactionalId: null, transactionTimeoutMs: 1 };
const partitionOf = ({ broker }: RunningBroker, topic: string) => broker.image().topics.byName(topic)?.partitions[0];

/** Creates a topic with a replication factor, or on these brokers. */
async function create(node: RunningBroker, name: string, replicas: number | number[]): Promise<void> {
  const layout = Array.isArray(replicas)
    ? { numPartitions: -1, replicationFactor: -1, assignments: [{ partitionIndex: 0, brokerIds: replicas }] }
    : { numPartitions: 1, replicationFactor: replicas, assignments: [] };
  const request = { topics: [{ name, ...layout, configs: [] }], timeoutMs: 10_000, validateOnly: false };
  expect((await (await client(node)).request(CreateTopics, 7, request)).topics[0]?.errorCode).toBe(0);
  await until(() => partitionOf(node, name) !== undefined);
}

test('a node with broker and controller hands its partitions over before it stops', async () => {
  const listeners = 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0';
  const both = await startBrokerIn({ clock: systemClock }, { 'node.id': '100', listeners, 'min.insync.replicas': '2' });
  const port = both.broker.openPorts.get('CONTROLLER') ?? 0;
  const [one] = await Promise.all([member(1, { port }), member(2, { port })]);
  await create(one, 'led', [100, 1, 2]);
  await create(one, 'followed', [1, 2, 100]);
  await both.broker.close();
  for (const topic of ['led', 'followed']) {
    await until(() => partitionOf(one, topic)?.isr.length === 2);
    expect((await produceTo(await client(one), topic, batchOf(['a']))).errorCode).toBe(0);
  }
});

test('a cleanly stopped broker counts for the replication factor of a new topic', async () => {
  const active = await controller();
  const [one, , three] = await Promise.all([member(1, active), member(2, active), member(3, active)]);
  await create(one, 'led', [3, 1, 2]);
  await three.broker.close();
  await create(one, 'orders', 3);
  expect(partitionOf(one, 'orders')?.isr.toSorted()).toEqual([1, 2]);
});

test('a leader uses a smaller ISR only when its copy of the metadata has it, because a rebuild needs that copy', async () => {
  let fetches = Promise.resolve();
  const connect: Connect = async (to, events) => {
    let isOfMetadata = false;
    const link = await connectTcp(to, {
      data: (bytes) => (isOfMetadata ? void fetches.then(() => events.data(bytes)) : events.data(bytes)),
      closed: (error) => events.closed(error),
    });
    const write = (bytes: Buffer): void => {
      isOfMetadata ||= bytes.includes('raft-client');
      link.write(bytes);
    };
    return { write, close: () => link.close() };
  };
  const active = await controller();
  const configs = { 'replica.lag.time.max.ms': '1000', 'controller.quorum.request.timeout.ms': '60000' };
  const [one, two] = await Promise.all([member(1, active, { connect, configs }), member(2, active)]);
  await create(one, 'orders', [1, 2]);
  await until(() => partitionOf(one, 'orders')?.isr.length === 2);
  let release = (): void => {};
  fetches = new Promise((resolve) => (release = resolve));
  await two.broker.close({ handsOver: false });
  const isrWhenAnswered = produceTo(await client(one), 'orders', batchOf(['a'])).then(
    () => partitionOf(one, 'orders')?.isr,
  );
  await until(() => active.image().topics.byName('orders')?.partitions[0]?.isr.length === 1);
  await sleep(100);
  release();
  expect(await isrWhenAnswered).toEqual([1]);
});

test('a warning that each request causes is logged five times, and then counted', async () => {
  const logger = new RecordingLogger();
  const one = await member(1, await controller(), { logger });
  const wire = await client(one);
  for (let i = 0; i < 100; i++) await wire.request(FindCoordinator, 4, { keyType: 0, coordinatorKeys: ['kitchen'] });
  await one.broker.close();
  const lines = logger.lines.filter(({ message }) => message.includes('could not be created'));
  expect(lines.map(({ fields }) => fields['similarLines'])).toEqual([...Array<undefined>(5), 95]);
});

test('without a controller, a broker gives out the producer ids that it has, and one without any says so', async () => {
  const active = await controller();
  const [one, two] = await Promise.all([member(1, active), member(2, active)]);
  const ids = new Set<number>();
  const take = async (count: number): Promise<void> => {
    while (ids.size < count) {
      const { errorCode, producerId } = await one.broker.request(InitProducerId, NEW_PRODUCER);
      if (errorCode === ErrorCode.NONE) ids.add(producerId);
    }
  };
  await take(950);
  // It follows the request for the second block on the same connection.
  await create(one, 'orders', 1);
  await active.close();
  await take(2_000);
  const { errorCode } = await (await client(two)).request(InitProducerId, 4, NEW_PRODUCER);
  expect(errorCode).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
});

test('a broker keeps the configured address of a controller whose advertised address does not work', async () => {
  const active = await controller({ listeners: 'CONTROLLER://:0' });
  const connect: Connect = (to, events) =>
    to.host === 'localhost' ? Promise.reject(new Error('ECONNREFUSED')) : connectTcp(to, events);
  const broker = await member(1, active, { connect });
  await create(broker, 'orders', 1);
  expect(partitionOf(broker, 'orders')?.leader).toBe(1);
});

test.each([
  ['127.0.0.1', 'localhost'],
  ['192.0.2.7', hostname()],
])('a controller on all interfaces advertises a name that works for a client at %s', async (clientAddress, host) => {
  const active = await controller({ listeners: 'CONTROLLER://:0' });
  const request = { includeClusterAuthorizedOperations: false, endpointType: 2 };
  const frame = encodeRequestFrame(DescribeCluster.request, 1, { correlationId: 1, clientId: 'test' }, request);
  const connection = new ConnectionContext({ id: 1, listener: 'CONTROLLER', clientAddress });
  expect(String(await active.answerFrame(Buffer.concat(frame).subarray(4), connection))).toContain(host);
});
