import { describe, expect, test } from '@jest/globals';
import { ZERO_UUID } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { ConfigResourceType } from '../configs.ts';
import { assigned, Controller, wanted } from './controller-fixture.ts';

const { topic: TOPIC, broker: BROKER, group: GROUP, clientMetrics: METRICS } = ConfigResourceType;

describe('CreateTopics returns the results of Apache Kafka 4.3', () => {
  test.each([
    ['an empty name', { name: '' }, ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['a dot', { name: '.' }, ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['two dots', { name: '..' }, ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['a space', { name: 'a b' }, ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['249 characters', { name: 'x'.repeat(249) }, ErrorCode.NONE],
    ['250 characters', { name: 'x'.repeat(250) }, ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['a name that exists', { name: 'ok' }, ErrorCode.TOPIC_ALREADY_EXISTS],
    ['a name with the same metric names as another', { name: 'a_b.c' }, ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['the metadata log', { name: '__cluster_metadata' }, ErrorCode.INVALID_REQUEST],
    ['no partitions', { name: 't', numPartitions: 0 }, ErrorCode.INVALID_PARTITIONS],
    ['-2 partitions', { name: 't', numPartitions: -2 }, ErrorCode.INVALID_PARTITIONS],
    ['no replicas', { name: 't', replicationFactor: 0 }, ErrorCode.INVALID_REPLICATION_FACTOR],
    ['more replicas than brokers', { name: 't', replicationFactor: 2 }, ErrorCode.INVALID_REPLICATION_FACTOR],
    [
      'neither partitions nor replicas',
      { name: 't', numPartitions: 0, replicationFactor: 0 },
      ErrorCode.INVALID_REPLICATION_FACTOR,
    ],
    ['10,000 partitions', { name: 't', numPartitions: 10_000 }, ErrorCode.POLICY_VIOLATION],
    ['9,999 partitions', { name: 't', numPartitions: 9_999 }, ErrorCode.NONE],
    ['an assignment', { name: 't', assignments: assigned([1], [1]) }, ErrorCode.NONE],
    [
      'assignment and partitions',
      { name: 't', assignments: assigned([1]), numPartitions: 1 },
      ErrorCode.INVALID_REQUEST,
    ],
    [
      'assignment and factor',
      { name: 't', assignments: assigned([1]), replicationFactor: 1 },
      ErrorCode.INVALID_REQUEST,
    ],
    [
      'no partition 0',
      { name: 't', assignments: [{ partitionIndex: 1, brokerIds: [1] }] },
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
    ],
    [
      'partition 0 twice',
      { name: 't', assignments: [...assigned([1]), ...assigned([1])] },
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
    ],
    ['a partition without brokers', { name: 't', assignments: assigned([]) }, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['an unknown broker', { name: 't', assignments: assigned([7]) }, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['a broker twice', { name: 't', assignments: assigned([1, 1]) }, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['an unknown config', { name: 't', configs: [{ name: 'nope', value: '1' }] }, ErrorCode.INVALID_CONFIG],
    ['an invalid value', { name: 't', configs: [{ name: 'retention.ms', value: 'abc' }] }, ErrorCode.INVALID_CONFIG],
    ['no value', { name: 't', configs: [{ name: 'retention.ms', value: null }] }, ErrorCode.INVALID_CONFIG],
    [
      'tiered storage',
      { name: 't', configs: [{ name: 'remote.storage.enable', value: 'true' }] },
      ErrorCode.INVALID_CONFIG,
    ],
    [
      'an invalid config and invalid partitions',
      { name: 't', numPartitions: 0, configs: [{ name: 'nope', value: '1' }] },
      ErrorCode.INVALID_CONFIG,
    ],
    [
      'an invalid config for an existing name',
      { name: 'ok', configs: [{ name: 'nope', value: '1' }] },
      ErrorCode.TOPIC_ALREADY_EXISTS,
    ],
  ])('for %s', (_what, topic, errorCode) => {
    const controller = new Controller();
    controller.create({ name: 'ok' }, { name: 'a.b_c' });
    const before = controller.image.topics.size;
    expect(controller.errorOf(topic)).toBe(errorCode);
    expect(controller.image.topics.size).toBe(before + (errorCode === ErrorCode.NONE ? 1 : 0));
  });

  test('returns id, partition count, replication factor and all configs, sorted, with a value each', () => {
    const controller = new Controller({ 'num.partitions': '3' });
    const [made] = controller.create({
      name: 'orders',
      numPartitions: -1,
      replicationFactor: -1,
      configs: [{ name: 'retention.ms', value: '1000' }],
    });
    expect(made).toMatchObject({ errorCode: 0, numPartitions: 3, replicationFactor: 1 });
    expect(made?.topicId).toBe(controller.image.topics.byName('orders')?.id);
    expect(made?.configs).toHaveLength(37);
    expect(made?.configs?.find(({ name }) => name === 'retention.ms')).toMatchObject({
      value: '1000',
      configSource: 1,
    });
    expect(controller.create({ name: 'orders' })[0]).toMatchObject({ configs: [] });
  });

  test('returns errors for duplicate names after the other results', () => {
    const topics = new Controller().create({ name: 'twice' }, { name: 'twice' }, { name: 'once' });
    expect(topics.map(({ name, errorCode }) => [name, errorCode])).toEqual([
      ['once', ErrorCode.NONE],
      ['twice', ErrorCode.INVALID_REQUEST],
    ]);
  });

  test('returns POLICY_VIOLATION for each entry of a request that is too large, also for duplicate names', () => {
    const large = { name: 'large', numPartitions: 10_001 };
    const topics = new Controller().create(large, { name: 'twice' }, { name: 'twice' });
    expect(topics.map(({ errorCode }) => errorCode)).toEqual(Array(3).fill(ErrorCode.POLICY_VIOLATION));
  });

  test('counts one record for each topic, config and partition, but none for a topic that exists', () => {
    const controller = new Controller();
    const names = Array.from({ length: 5_001 }, (_, i) => ({ name: `t${i}` }));
    const errors = (): Set<number> => new Set(controller.create(...names).map(({ errorCode }) => errorCode));
    expect(errors()).toEqual(new Set([ErrorCode.POLICY_VIOLATION]));
    controller.create({ name: 't0' });
    expect(errors()).toEqual(new Set([ErrorCode.NONE, ErrorCode.TOPIC_ALREADY_EXISTS]));
  });

  test('creates many partitions in several turns, and responds once', () => {
    const controller = new Controller();
    controller.create({ name: 't15' });
    const names = Array.from({ length: 40 }, (_, i) => `t${i}`);
    const partitions = { numPartitions: 50 };
    const topics = controller.create(
      ...names.map((name) => ({ name, ...partitions })),
      ...['twice', 'twice'].map((name) => ({ name })),
    );
    expect(controller.turns).toBeGreaterThan(3);
    const made = names.filter((name) => name !== 't15');
    expect(topics.map(({ name }) => name)).toEqual([...made, 't15', 'twice']);
    expect(topics.map(({ errorCode }) => errorCode)).toEqual([
      ...made.map(() => ErrorCode.NONE),
      ErrorCode.TOPIC_ALREADY_EXISTS,
      ErrorCode.INVALID_REQUEST,
    ]);
    for (const name of made) expect(controller.image.topics.byName(name)?.partitions.length).toBe(50);
  });

  test('creates a topic with very many partitions in several turns, as a metadata transaction', () => {
    const controller = new Controller();
    const before = controller.log.length;
    const [made] = controller.create({ name: 'wide', numPartitions: 2000 });
    expect(made?.errorCode).toBe(ErrorCode.NONE);
    expect(controller.turns).toBe(4);
    const types = controller.log.slice(before).map(({ type }) => type);
    expect(types.slice(0, 3)).toEqual(['BeginTransactionRecord', 'TopicRecord', 'PartitionRecord']);
    expect(types.lastIndexOf('BeginTransactionRecord')).toBe(0);
    expect(types.indexOf('EndTransactionRecord')).toBe(2002);
    expect(controller.image.topics.byName('wide')?.partitions.map(({ index }) => index)).toEqual(
      Array.from({ length: 2000 }, (_, index) => index),
    );
  });

  test('creates nothing with validateOnly', () => {
    const controller = new Controller();
    const topics = [wanted({ name: 'orders' })];
    const answer = controller.request('createTopics', { topics, timeoutMs: 1000, validateOnly: true });
    expect(answer.topics[0]?.errorCode).toBe(ErrorCode.NONE);
    expect(controller.image.topics.size).toBe(0);
  });
});

test('replicas are spread over the brokers, and the first one in sync is the leader', () => {
  const controller = new Controller({}, [1, 2, 3]);
  controller.create({ name: 'orders', numPartitions: 6, replicationFactor: 2 });
  const { partitions = [] } = controller.image.topics.byName('orders') ?? {};
  for (const broker of [1, 2, 3]) {
    expect(partitions.filter(({ leader }) => leader === broker)).toHaveLength(2);
    expect(partitions.filter(({ replicas }) => replicas.includes(broker))).toHaveLength(4);
  }
  for (const { replicas, isr, leader } of partitions) expect([isr, leader]).toEqual([replicas, replicas[0]]);
});

test('one request can create two topics with the same metric names; creating them again fails because they exist', () => {
  const controller = new Controller();
  const create = () => controller.create({ name: 'a.b' }, { name: 'a_b' }).map(({ errorCode }) => errorCode);
  expect(create()).toEqual([ErrorCode.NONE, ErrorCode.NONE]);
  expect(create()).toEqual([ErrorCode.TOPIC_ALREADY_EXISTS, ErrorCode.TOPIC_ALREADY_EXISTS]);
});

describe('CreatePartitions returns the results of Apache Kafka 4.4', () => {
  test.each([
    ['more', 'orders', 5, null, ErrorCode.NONE],
    ['more, assigned', 'orders', 3, [[1]], ErrorCode.NONE],
    ['as many', 'orders', 2, null, ErrorCode.INVALID_PARTITIONS],
    ['fewer', 'orders', 1, null, ErrorCode.INVALID_PARTITIONS],
    ['an unknown topic', 'nosuch', 3, null, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ['too few assignments', 'orders', 4, [[1]], ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['too many assignments', 'orders', 3, [[1], [1]], ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['an unknown broker', 'orders', 3, [[9]], ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['no broker', 'orders', 3, [[]], ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['far too many', 'orders', 20_000, null, ErrorCode.POLICY_VIOLATION],
  ])('for %s', (_what, name, count, brokers, errorCode) => {
    const controller = new Controller();
    controller.create({ name: 'orders', numPartitions: 2 });
    const assignments = brokers?.map((brokerIds) => ({ brokerIds })) ?? null;
    expect(controller.grow(name, count, assignments)).toBe(errorCode);
    expect(controller.image.topics.byName('orders')?.partitions).toHaveLength(errorCode === ErrorCode.NONE ? count : 2);
  });
});

describe('DeleteTopics returns the results of Apache Kafka 4.3', () => {
  const remove = (controller: Controller, ...topics: { name: string | null; topicId: string }[]) =>
    controller
      .request('deleteTopics', { topics, topicNames: [], timeoutMs: 1000 })
      .responses.map(({ name, errorCode }) => [name, errorCode]);
  const unknownId = 'SWK6dbTPR7O9LBRwc1u_vA';

  test('deletes topics by name and by id', () => {
    const controller = new Controller();
    controller.create({ name: 'a' }, { name: 'b' });
    const topicId = controller.image.topics.byName('b')?.id ?? '';
    expect(remove(controller, { name: 'a', topicId: ZERO_UUID }, { name: null, topicId })).toEqual([
      ['a', ErrorCode.NONE],
      ['b', ErrorCode.NONE],
    ]);
    expect(controller.image.topics.size).toBe(0);
  });

  test('refuses a topic that is requested by name and by id', () => {
    const controller = new Controller();
    controller.create({ name: 'a' });
    const topicId = controller.image.topics.byName('a')?.id ?? '';
    const byName = { name: 'a', topicId: ZERO_UUID };
    expect(remove(controller, byName, { name: null, topicId })).toEqual([['a', ErrorCode.INVALID_REQUEST]]);
    expect(controller.image.topics.size).toBe(1);
  });

  test('returns errors for unknown, empty and duplicate topics', () => {
    const controller = new Controller();
    controller.create({ name: 'a' }, { name: 'b' });
    const topicId = controller.image.topics.byName('a')?.id ?? '';
    expect(remove(controller, { name: 'nosuch', topicId: ZERO_UUID })).toEqual([
      ['nosuch', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ]);
    expect(remove(controller, { name: null, topicId: unknownId })).toEqual([[null, ErrorCode.UNKNOWN_TOPIC_ID]]);
    expect(remove(controller, { name: null, topicId: ZERO_UUID })).toEqual([[null, ErrorCode.INVALID_REQUEST]]);
    expect(remove(controller, { name: 'a', topicId })).toEqual([['a', ErrorCode.INVALID_REQUEST]]);
    const twice = { name: 'a', topicId: ZERO_UUID };
    expect(remove(controller, twice, twice, { name: 'b', topicId: ZERO_UUID })).toEqual([
      ['b', ErrorCode.NONE],
      ['a', ErrorCode.INVALID_REQUEST],
    ]);
    expect(controller.image.topics.byName('a')).toBeDefined();
  });

  test('returns an error if deletion is disabled', () => {
    const controller = new Controller({ 'delete.topic.enable': 'false' });
    controller.create({ name: 'a' });
    expect(remove(controller, { name: 'a', topicId: ZERO_UUID })).toEqual([['a', ErrorCode.TOPIC_DELETION_DISABLED]]);
  });
});

describe('IncrementalAlterConfigs returns the results of Apache Kafka 4.3', () => {
  const [SET, DELETE, APPEND, SUBTRACT] = [0, 1, 2, 3];
  test.each([
    ['a topic', TOPIC, 'orders', 'retention.ms', SET, '1000', ErrorCode.NONE],
    ['an unknown topic', TOPIC, 'nosuch', 'retention.ms', SET, '1000', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ['no topic', TOPIC, '', 'retention.ms', SET, '1000', ErrorCode.INVALID_REQUEST],
    ['an unknown config', TOPIC, 'orders', 'nope', SET, '1', ErrorCode.INVALID_CONFIG],
    ['an unknown config to delete', TOPIC, 'orders', 'nope', DELETE, null, ErrorCode.NONE],
    ['a bad value', TOPIC, 'orders', 'retention.ms', SET, 'x', ErrorCode.INVALID_CONFIG],
    ['no value', TOPIC, 'orders', 'retention.ms', SET, null, ErrorCode.INVALID_REQUEST],
    ['nothing to append', TOPIC, 'orders', 'cleanup.policy', APPEND, null, ErrorCode.INVALID_REQUEST],
    [
      'appending to a config that is not a list',
      TOPIC,
      'orders',
      'retention.ms',
      APPEND,
      '5',
      ErrorCode.INVALID_CONFIG,
    ],
    ['an unknown operation', TOPIC, 'orders', 'retention.ms', 9, '5', ErrorCode.UNKNOWN_SERVER_ERROR],
    ['all brokers', BROKER, '', 'log.retention.ms', SET, '5000', ErrorCode.NONE],
    ['one broker', BROKER, '1', 'log.retention.ms', SET, '5000', ErrorCode.NONE],
    ['an invalid broker id', BROKER, 'x', 'log.retention.ms', SET, '5000', ErrorCode.INVALID_REQUEST],
    ['a read-only config', BROKER, '1', 'broker.id', SET, '6', ErrorCode.INVALID_REQUEST],
    ['a per-broker config for all brokers', BROKER, '', 'listeners', SET, 'PLAINTEXT://:9', ErrorCode.INVALID_REQUEST],
    ['an invalid value for a broker', BROKER, '1', 'num.io.threads', SET, 'abc', ErrorCode.INVALID_REQUEST],
    ['an unknown config, which a plugin may use', BROKER, '', 'nope', SET, '1', ErrorCode.NONE],
    ['the minimum ISR of one broker', BROKER, '1', 'min.insync.replicas', SET, '2', ErrorCode.INVALID_CONFIG],
    ['removing the minimum ISR', BROKER, '', 'min.insync.replicas', DELETE, null, ErrorCode.INVALID_CONFIG],
    ['the minimum ISR of all brokers', BROKER, '', 'min.insync.replicas', SET, '2', ErrorCode.NONE],
    ['a group', GROUP, 'g', 'consumer.session.timeout.ms', SET, '50000', ErrorCode.NONE],
    ['a group below the minimum', GROUP, 'g', 'consumer.session.timeout.ms', SET, '1', ErrorCode.INVALID_CONFIG],
    ['no group', GROUP, '', 'consumer.session.timeout.ms', SET, '50000', ErrorCode.INVALID_REQUEST],
    ['client metrics', METRICS, 'sub', 'interval.ms', SET, '1000', ErrorCode.NONE],
    ['a client metrics interval that is too short', METRICS, 'sub', 'interval.ms', SET, '1', ErrorCode.INVALID_REQUEST],
    ['an unknown resource', 77, 'x', 'nope', SET, '1', ErrorCode.INVALID_REQUEST],
  ])('for %s', (_what, type, name, key, operation, value, errorCode) => {
    const controller = new Controller();
    controller.create({ name: 'orders' });
    expect(controller.alter(type, name, key, operation, value)).toBe(errorCode);
    if (errorCode === ErrorCode.NONE && operation === SET)
      expect(controller.image.configs.of(type, name).get(key)).toBe(value);
  });

  test("APPEND and SUBTRACT change the topic's own list, or else Kafka's default", () => {
    const controller = new Controller({ 'log.cleanup.policy': 'compact' });
    controller.create({ name: 'orders' });
    const policy = (): string | undefined => controller.image.configs.of(TOPIC, 'orders').get('cleanup.policy');
    controller.alter(TOPIC, 'orders', 'cleanup.policy', APPEND, 'compact');
    expect(policy()).toBe('delete,compact');
    controller.alter(TOPIC, 'orders', 'cleanup.policy', SUBTRACT, 'delete');
    expect(policy()).toBe('compact');
    controller.alter(TOPIC, 'orders', 'cleanup.policy', SUBTRACT, 'compact');
    expect(policy()).toBe('');
    controller.alter(TOPIC, 'orders', 'cleanup.policy', DELETE, null);
    expect(policy()).toBeUndefined();
  });

  test('does not compare the configs of another broker with the static configs of the controller', () => {
    const controller = new Controller({ 'log.dirs': '/data' }, [1, 2]);
    expect(controller.alter(BROKER, '2', 'cordoned.log.dirs', SET, '/disk2')).toBe(ErrorCode.NONE);
    expect(controller.alter(BROKER, '2', 'num.io.threads', SET, '40')).toBe(ErrorCode.NONE);
    expect(controller.alter(BROKER, '2', 'num.io.threads', SET, 'many')).toBe(ErrorCode.INVALID_REQUEST);
    expect(controller.alter(BROKER, '3', 'num.io.threads', SET, '8')).toBe(ErrorCode.BROKER_ID_NOT_REGISTERED);
  });

  test("a config of the controller's own node changes the defaults of new topics", () => {
    const controller = new Controller();
    controller.alter(BROKER, '1', 'log.retention.ms', SET, '5000');
    const [topic] = controller.create({ name: 'orders' });
    const retention = topic?.configs?.find(({ name }) => name === 'retention.ms');
    expect(retention).toMatchObject({ value: '5000', configSource: 2 });
  });

  test('writes nothing with validateOnly or if nothing changes', () => {
    const controller = new Controller();
    controller.create({ name: 'orders' });
    const before = controller.log.length;
    expect(controller.alter(TOPIC, 'orders', 'retention.ms', SET, '77', true)).toBe(ErrorCode.NONE);
    expect(controller.log.length).toBe(before);
    controller.alter(TOPIC, 'orders', 'retention.ms', SET, '77');
    controller.alter(TOPIC, 'orders', 'retention.ms', SET, '77');
    expect(controller.log.length).toBe(before + 1);
  });

  test('refuses duplicate resources and configs', () => {
    const controller = new Controller();
    controller.create({ name: 'orders' });
    const config = { name: 'retention.ms', configOperation: 0, value: '1' };
    const resource = (configs: (typeof config)[]) => ({ resourceType: TOPIC, resourceName: 'orders', configs });
    const codes = (...resources: ReturnType<typeof resource>[]) =>
      controller
        .request('incrementalAlterConfigs', { resources, validateOnly: false })
        .responses.map(({ errorCode }) => errorCode);
    expect(codes(resource([config, config]))).toEqual([ErrorCode.INVALID_REQUEST]);
    expect(codes(resource([config]), resource([config]))).toEqual([
      ErrorCode.INVALID_REQUEST,
      ErrorCode.INVALID_REQUEST,
    ]);
  });

  test('the older AlterConfigs removes the configs that the request omits', () => {
    const controller = new Controller();
    controller.create({ name: 'orders', configs: [{ name: 'retention.ms', value: '1' }] });
    const configs = [{ name: 'segment.ms', value: '5000' }];
    const resources = [{ resourceType: TOPIC, resourceName: 'orders', configs }];
    controller.request('alterConfigs', { resources, validateOnly: false });
    expect([...controller.image.configs.of(TOPIC, 'orders')]).toEqual([['segment.ms', '5000']]);
  });
});

describe('in a cluster with several brokers', () => {
  test('a follower becomes leader when the leader leaves, and the old leader returns as a follower out of sync', () => {
    const controller = new Controller({}, [1, 2]);
    controller.create({ name: 'orders', assignments: assigned([1, 2]) });
    controller.heartbeat(1, 'shut down');
    expect(controller.partition('orders')).toMatchObject({ leader: 2, isr: [2], leaderEpoch: 1 });
    controller.heartbeat(2, 'in');
    controller.heartbeat(1, 'shut down');
    expect(controller.image.brokers.get(1)?.fenced).toBe(true);
    controller.register(1, {
      incarnationId: 'another-incarnation-AA',
      previousBrokerEpoch: controller.image.brokers.get(1)?.epoch ?? -1,
    });
    controller.heartbeat(1, 'in');
    expect(controller.partition('orders')).toMatchObject({ leader: 2, isr: [2], leaderEpoch: 1 });
  });

  test('a replica that leaves an ISR below the minimum stays an eligible leader (KIP-966)', () => {
    const controller = new Controller({}, [1, 2, 3]);
    controller.alter(BROKER, '', 'min.insync.replicas', 0, '2');
    controller.create({ name: 'orders', assignments: assigned([1, 2, 3]) });
    controller.heartbeat(3, 'fence');
    expect(controller.partition('orders').eligibleLeaderReplicas).toEqual([]);
    controller.heartbeat(2, 'fence');
    expect(controller.partition('orders')).toMatchObject({ isr: [1], eligibleLeaderReplicas: [2] });
    controller.heartbeat(1, 'fence');
    expect(controller.partition('orders')).toMatchObject({ leader: -1, isr: [], eligibleLeaderReplicas: [2, 1] });
    controller.heartbeat(3, 'in');
    expect(controller.partition('orders').leader).toBe(-1);
    controller.heartbeat(2, 'in');
    expect(controller.partition('orders')).toMatchObject({ leader: 2, isr: [2], eligibleLeaderReplicas: [1] });
  });

  test('a new min.insync.replicas clears the eligible leaders, which raises the partition epoch as in Apache Kafka', () => {
    const controller = new Controller({}, [1, 2]);
    controller.alter(BROKER, '', 'min.insync.replicas', 0, '2');
    controller.create({ name: 'orders', assignments: assigned([1, 2]) });
    controller.heartbeat(2, 'fence');
    expect(controller.partition('orders')).toMatchObject({ eligibleLeaderReplicas: [2], partitionEpoch: 1 });
    controller.alter(TOPIC, 'orders', 'min.insync.replicas', 0, '1');
    expect(controller.partition('orders')).toMatchObject({ eligibleLeaderReplicas: [], partitionEpoch: 2 });
  });

  test('a requested election makes the preferred replica the leader if it is in sync', () => {
    const controller = new Controller({}, [1, 2]);
    controller.create({ name: 'orders', assignments: assigned([1, 2]) });
    const elect = (topic: string, partition: number, electionType = 0): number | undefined =>
      controller.request('electLeaders', {
        electionType,
        topicPartitions: [{ topic, partitions: [partition] }],
        timeoutMs: 1000,
      }).replicaElectionResults[0]?.partitionResult[0]?.errorCode;
    expect(elect('orders', 0)).toBe(ErrorCode.ELECTION_NOT_NEEDED);
    expect(elect('orders', 9)).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    expect(elect('nosuch', 0)).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    expect(elect('orders', 0, 5)).toBe(ErrorCode.INVALID_REQUEST);
    controller.heartbeat(1, 'fence');
    controller.heartbeat(1, 'in');
    expect(elect('orders', 0)).toBe(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE);
    expect(controller.setIsr('orders', 0, [1, 2])).toBe(ErrorCode.NONE);
    expect(controller.partition('orders').isr).toEqual([1, 2]);
    expect(elect('orders', 0)).toBe(ErrorCode.NONE);
    expect(controller.partition('orders').leader).toBe(1);
  });

  test('a request with an outdated broker epoch is refused', () => {
    const controller = new Controller();
    const answer = controller.request('allocateProducerIds', { brokerId: 1, brokerEpoch: 0 });
    expect(answer.errorCode).toBe(ErrorCode.STALE_BROKER_EPOCH);
    expect(controller.request('allocateProducerIds', { brokerId: 9, brokerEpoch: 0 }).errorCode).toBe(
      ErrorCode.STALE_BROKER_EPOCH,
    );
  });
});

test('ten thousand topics are created one by one without copying the whole image each time', () => {
  const controller = new Controller();
  for (let i = 0; i < 10_000; i++) controller.create({ name: `topic-${i}` });
  const { topics } = controller.image;
  expect([topics.size, topics.partitionCount]).toEqual([10_000, 10_000]);
});
