/** Requests that a broker forwards because its controllers are other nodes. */
import { describe, expect, test } from '@jest/globals';
import { Kafka, logLevel } from 'kafkajs';
import { AdvancingClock, FileError, MemoryFileSystem, systemClock } from '../../src/base/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import {
  AlterClientQuotas,
  AlterConfigs,
  CreateTopics,
  FindCoordinator,
  IncrementalAlterConfigs,
  Metadata,
} from '../../src/wire/messages/index.ts';
import { batchOf, client, createTopic, produceTo } from '../support/broker.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { controller, member } from '../support/quorum.ts';

/** The time that a broker waits for the creation of a topic. */
const MAX_WAIT_MS = 5_000;

/** The default `request.timeout.ms` of clients. */
const REQUEST_TIMEOUT_MS = 30_000;

const creation = (...names: string[]) => ({
  topics: names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] })),
  timeoutMs: 1_000,
  validateOnly: false,
});

describe('while no controller answers', () => {
  async function abandoned() {
    const quorum = await controller();
    const clock = new AdvancingClock();
    const { port } = await member(1, quorum, { clock });
    await quorum.close();
    return { clock, connect: () => client({ port }) };
  }

  test('a forwarded request gets its own response after a minute, with REQUEST_TIMED_OUT', async () => {
    const { clock, connect } = await abandoned();
    const wire = await connect();
    const other = await connect();
    const created = wire.request(CreateTopics, 7, creation('a', 'b'));
    const altered = other.request(IncrementalAlterConfigs, 1, {
      resources: [{ resourceType: 2, resourceName: 'a', configs: [] }],
      validateOnly: false,
    });
    // When the broker responds to this later request, it has also received the two earlier ones.
    await (await connect()).request(Metadata, 12, { topics: [] });
    clock.advance(59_000);
    const first = await Promise.race([created, (await connect()).request(Metadata, 12, { topics: [] })]);
    expect(first).toHaveProperty('brokers');
    clock.advance(1_000);
    expect((await created).topics).toMatchObject([
      { name: 'a', errorCode: ErrorCode.REQUEST_TIMED_OUT, errorMessage: null },
      { name: 'b', errorCode: ErrorCode.REQUEST_TIMED_OUT, errorMessage: null },
    ]);
    expect((await altered).responses).toMatchObject([{ resourceName: 'a', errorCode: ErrorCode.REQUEST_TIMED_OUT }]);
  });

  test('levels of loggers can be changed', async () => {
    const { connect } = await abandoned();
    const configs = [{ name: 'ottla.network', configOperation: 0, value: 'DEBUG' }];
    const resources = [{ resourceType: 8, resourceName: '1', configs }];
    const answer = await (await connect()).request(IncrementalAlterConfigs, 1, { resources, validateOnly: false });
    expect(answer.responses).toMatchObject([{ errorCode: ErrorCode.NONE }]);
  });

  test.each([
    ['its own configs', '1'],
    ['the configs of all brokers', ''],
  ])(
    'the broker refuses an invalid change of %s, because controllers do not know its static configs',
    async (_, name) => {
      const { connect } = await abandoned();
      const wire = await connect();
      const config = { name: 'num.io.threads', value: '100' };
      const of = <C>(configs: C[]) => ({
        resources: [{ resourceType: 4, resourceName: name, configs }],
        validateOnly: false,
      });
      const refused = { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: expect.stringContaining('num.io.threads') };
      const changed = await wire.request(IncrementalAlterConfigs, 1, of([{ ...config, configOperation: 0 }]));
      expect(changed.responses).toMatchObject([refused]);
      expect((await wire.request(AlterConfigs, 2, of([config]))).responses).toMatchObject([refused]);
    },
  );

  test('a Metadata request for a missing topic gets a response before the client times out', async () => {
    const { clock, connect } = await abandoned();
    const wire = await connect();
    const sentMs = clock.elapsed();
    const answer = wire.request(Metadata, 12, { topics: [{ name: 'missing' }], allowAutoTopicCreation: true });
    await (await connect()).request(Metadata, 12, { topics: [] });
    clock.advance(5_000);
    const missing = { name: 'missing', errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION };
    expect((await answer).topics).toMatchObject([missing]);
    expect(clock.elapsed() - sentMs).toBeLessThan(REQUEST_TIMEOUT_MS);
    // The next request does not wait again.
    const retriedMs = clock.elapsed();
    const retry = await wire.request(Metadata, 12, { topics: [{ name: 'missing' }], allowAutoTopicCreation: true });
    expect(retry.topics).toMatchObject([missing]);
    expect(clock.elapsed() - retriedMs).toBeLessThan(MAX_WAIT_MS);
  });
});

test('a broker stops if it cannot report a failed disk to a controller within log.dir.failure.timeout.ms', async () => {
  const quorum = await controller();
  const clock = new AdvancingClock();
  const fs = new MemoryFileSystem();
  const started = await member(1, quorum, { clock, fs, configs: { 'log.dirs': '/a,/b' } });
  const wire = await client(started);
  await createTopic(wire, 'orders', 2);
  const produce = () =>
    Promise.all([0, 1].map((partition) => produceTo(wire, 'orders', batchOf(['a']), { partition })));
  while ((await produce()).some(({ errorCode }) => errorCode !== ErrorCode.NONE));
  await quorum.close();
  fs.fault = (operation, file) => {
    if (file.startsWith('/b/')) throw new FileError('EIO', operation, file);
  };
  expect(await produce()).toContainEqual(expect.objectContaining({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR }));
  await wire.request(Metadata, 12, { topics: [] });
  clock.advance(30_000);
  expect((await started.broker.failed).message).toContain('log.dir.failure.timeout.ms');
});

describe('a topic that is created automatically', () => {
  test('is ready for use when the client gets its answer', async () => {
    const wire = await client(await member(1, await controller()));
    const topics = [{ name: 'orders' }];
    const answer = await wire.request(Metadata, 12, { topics, allowAutoTopicCreation: true });
    expect(answer.topics).toMatchObject([{ name: 'orders', errorCode: ErrorCode.NONE, partitions: [{ leaderId: 1 }] }]);
  });

  test.each([
    ['the broker', { 'num.partitions': '3', 'default.replication.factor': '1' }, 3],
    ['the controller, if the broker has none', {}, 2],
  ])('has the default numbers of partitions and replicas of %s', async (_, configs, expected) => {
    const quorum = await controller({ 'num.partitions': '2' });
    const wire = await client(await member(1, quorum, { configs }));
    const { topics } = await wire.request(Metadata, 12, { topics: [{ name: 'orders' }], allowAutoTopicCreation: true });
    expect(topics[0]?.partitions).toHaveLength(expected);
  });

  test.each(['another node', 'this node'])(
    'waits for more brokers if there are too few for its replicas, with the controller on %s',
    async (where) => {
      const configs = { 'default.replication.factor': '2' };
      const listeners = 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0';
      const both =
        where === 'this node' ? await startBrokerIn({ clock: systemClock }, { ...configs, listeners }) : undefined;
      const quorum = both === undefined ? await controller() : { port: both.broker.openPorts.get('CONTROLLER') ?? 0 };
      const { port } = both ?? (await member(1, quorum, { configs }));
      const retry = { retries: 30 };
      const producer = new Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.NOTHING, retry }).producer();
      await producer.connect();
      const sent = producer.send({ topic: 'orders', messages: [{ value: 'a' }] });
      const [acknowledged, other] = await Promise.all([sent, member(2, quorum, { configs })]);
      expect(acknowledged).toMatchObject([{ errorCode: ErrorCode.NONE }]);
      await producer.disconnect();
      await other.broker.close();
      await both?.broker.close();
    },
  );

  test('gets its coordinator with the first FindCoordinator request', async () => {
    const configs = { 'offsets.topic.replication.factor': '1' };
    const wire = await client(await member(1, await controller(), { configs }));
    const answer = await wire.request(FindCoordinator, 4, { keyType: 0, coordinatorKeys: ['g'] });
    expect(answer.coordinators).toMatchObject([{ key: 'g', errorCode: ErrorCode.NONE, nodeId: 1 }]);
  });

  test('counts towards the controller_mutation_rate of the client', async () => {
    const wire = await client(await member(1, await controller()));
    await wire.request(AlterClientQuotas, 1, {
      entries: [
        {
          entity: [{ entityType: 'client-id', entityName: 'busy' }],
          ops: [{ key: 'controller_mutation_rate', value: 0.001, remove: false }],
        },
      ],
      validateOnly: false,
    });
    const metadata = (name: string, clientId: string) =>
      wire.request(Metadata, 12, { topics: [{ name }], allowAutoTopicCreation: true }, clientId);
    expect((await metadata('first', 'busy')).topics).toMatchObject([{ errorCode: ErrorCode.NONE }]);
    expect((await metadata('second', 'busy')).topics).toMatchObject([
      { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION },
    ]);
    // Metadata arrives in order, so the broker would know the second topic if it had been created.
    expect((await metadata('third', 'idle')).topics).toMatchObject([{ errorCode: ErrorCode.NONE }]);
    const { topics } = await wire.request(Metadata, 12, {
      topics: [{ name: 'second' }],
      allowAutoTopicCreation: false,
    });
    expect(topics).toMatchObject([{ errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }]);
  });
});
