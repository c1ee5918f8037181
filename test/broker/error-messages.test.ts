/** Programs match on the messages of errors, so they are those of Apache Kafka. */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { systemClock } from '../../src/base/index.ts';
import type { Input } from '../../src/wire/index.ts';
import {
  AlterClientQuotas,
  AlterPartitionReassignments,
  AlterUserScramCredentials,
  ConsumerGroupHeartbeat,
  CreatePartitions,
  CreateTopics,
  DescribeClientQuotas,
  DescribeCluster,
  ElectLeaders,
  IncrementalAlterConfigs,
  UpdateFeatures,
  type CreateTopicsRequest,
} from '../../src/wire/messages/index.ts';
import { startBrokerIn, type RunningBroker } from '../support/broker-in.ts';
import { batchOf, createTopic, produceTo } from '../support/requests.ts';
import { WireClient } from '../support/wire-client.ts';

const [TOPIC, BROKER, LOGGER, GROUP] = [2, 4, 8, 32];
const [SET, APPEND] = [0, 2];
const timeoutMs = 10_000;

let running: RunningBroker;
let wire: WireClient;

beforeAll(async () => {
  running = await startBrokerIn({ clock: systemClock });
  wire = await WireClient.connect(running.port);
  await createTopic(wire, 'my.orders', 2, { 'message.timestamp.before.max.ms': '1000' });
});

afterAll(async () => {
  wire.close();
  await running.broker.close();
});

/** The messages in a response, at any depth. */
function messagesIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) =>
    name === 'errorMessage' && typeof inner === 'string' && inner !== '' ? [inner] : messagesIn(inner),
  );
}

type Topic = Partial<NonNullable<Input<typeof CreateTopicsRequest>['topics']>[number]>;

const create = (topic: Topic) => () =>
  wire.request(CreateTopics, 7, {
    topics: [{ name: 'new', numPartitions: -1, replicationFactor: -1, assignments: [], configs: [], ...topic }],
    timeoutMs,
  });
const grow =
  (count: number, assignments: { brokerIds: number[] }[] | null = null) =>
  () =>
    wire.request(CreatePartitions, 3, {
      topics: [{ name: 'my.orders', count, assignments }],
      timeoutMs,
      validateOnly: false,
    });
const alter =
  (resourceType: number, name: string, value: string | null, configOperation = SET) =>
  () => {
    const resourceName = resourceType === BROKER || resourceType === LOGGER ? '1' : 'my.orders';
    const resources = [{ resourceType, resourceName, configs: [{ name, value, configOperation }] }];
    return wire.request(IncrementalAlterConfigs, 1, { resources, validateOnly: false });
  };
const addUser = (name: string, iterations: number) => () =>
  wire.request(AlterUserScramCredentials, 0, {
    deletions: [],
    upsertions: [{ name, mechanism: 1, iterations, salt: Buffer.from('s'), saltedPassword: Buffer.from('p') }],
  });
const setQuota = (key: string, value: number) => () =>
  wire.request(AlterClientQuotas, 1, {
    entries: [{ entity: [{ entityType: 'user', entityName: 'a' }], ops: [{ key, value, remove: false }] }],
    validateOnly: false,
  });
const setFeature =
  (feature: string, maxVersionLevel: number, upgradeType = 1) =>
  () =>
    wire.request(UpdateFeatures, 2, { featureUpdates: [{ feature, maxVersionLevel, upgradeType }] });

test.each<[string, () => Promise<unknown>]>([
  ["Topic 'my.orders' already exists.", create({ name: 'my.orders' })],
  ["Topic 'my_orders' collides with existing topic: my.orders", create({ name: 'my_orders' })],
  ['Creation of internal topic __cluster_metadata is prohibited.', create({ name: '__cluster_metadata' })],
  ["Topic name is invalid: '..' is not allowed", create({ name: '..' })],
  [
    'Null value not supported for topic configs: retention.ms',
    create({ configs: [{ name: 'retention.ms', value: null }] }),
  ],
  [
    'Unable to replicate the partition 2 time(s): The target replication factor of 2 cannot be reached because only 1 broker(s) ' +
      'are registered or some brokers have all their log directories cordoned.',
    create({ replicationFactor: 2 }),
  ],
  ['Topic already has 2 partition(s).', grow(2)],
  ['The topic my.orders currently has 2 partition(s); 1 would not be an increase.', grow(1)],
  [
    'Attempted to add 2 additional partition(s), but only 1 assignment(s) were specified.',
    grow(4, [{ brokerIds: [1] }]),
  ],
  ['The manual partition assignment includes the broker 1 more than once.', grow(3, [{ brokerIds: [1, 1] }])],
  [
    'No such topic as other',
    () => wire.request(ElectLeaders, 2, { electionType: 0, topicPartitions: [{ topic: 'other', partitions: [0] }] }),
  ],
  [
    'Unable to find partition my.orders:7.',
    () =>
      wire.request(AlterPartitionReassignments, 1, {
        topics: [{ name: 'my.orders', partitions: [{ partitionIndex: 7, replicas: [1] }] }],
      }),
  ],
  ['Unknown topic config name: colour', alter(TOPIC, 'colour', 'red')],
  ['Null value not supported for : retention.ms', alter(TOPIC, 'retention.ms', null)],
  [
    "Can't APPEND to key compression.type because its type is not LIST.",
    alter(TOPIC, 'compression.type', 'lz4', APPEND),
  ],
  ['Invalid value x for configuration retention.ms: Not a number of type LONG', alter(TOPIC, 'retention.ms', 'x')],
  [
    'Invalid value 1.1 for configuration min.cleanable.dirty.ratio: Value must be no more than 1',
    alter(TOPIC, 'min.cleanable.dirty.ratio', '1.10'),
  ],
  [
    'Invalid value zip for configuration cleanup.policy: String must be one of: compact, delete',
    alter(TOPIC, 'cleanup.policy', 'delete,zip'),
  ],
  [
    'consumer.session.timeout.ms must be in the range 45000 to 60000 inclusive.',
    alter(GROUP, 'consumer.session.timeout.ms', '50000000'),
  ],
  ['Cannot update these configs dynamically: [broker.rack]', alter(BROKER, 'broker.rack', 'a')],
  ['Logger other does not exist!', alter(LOGGER, 'other', 'INFO')],
  ['Too few iterations', addUser('a', 1)],
  ['Too many iterations', addUser('a', 20_000)],
  ['Username must not be empty', addUser('', 4096)],
  ['Invalid configuration key colour', setQuota('colour', 1)],
  ['producer_byte_rate cannot be a fractional value.', setQuota('producer_byte_rate', 1.5)],
  [
    'Request specified MATCH_TYPE_EXACT, but set match string to null.',
    () =>
      wire.request(DescribeClientQuotas, 1, {
        components: [{ entityType: 'user', matchType: 0, match: null }],
        strict: false,
      }),
  ],
  [
    'The request was sent to an endpoint of type BROKER, but we wanted an endpoint of type CONTROLLER',
    () => wire.request(DescribeCluster, 1, { includeClusterAuthorizedOperations: false, endpointType: 2 }),
  ],
  [
    'The update failed for all features since the following feature had an error: Invalid update version 1 for feature colour. ' +
      'Local controller 1 does not support this feature.',
    setFeature('colour', 1),
  ],
  [
    'One or more records have been rejected due to invalid timestamp',
    () => produceTo(wire, 'my.orders', batchOf(['a'])),
  ],
])('%s', async (message, send) => {
  expect(messagesIn(await send())).toEqual([message]);
});

test('a message that quotes the longest possible name fits into the response', async () => {
  const name = 'a'.repeat(32_767);
  expect(messagesIn(await alter(TOPIC, name, 'red')())).toHaveLength(1);
  expect(messagesIn(await create({ name })())).toEqual([expect.stringContaining('longer than the max allowed length')]);
});

test('a consumer learns how to raise group.version', async () => {
  await setFeature('group.version', 0, 2)();
  const answer = await wire.request(ConsumerGroupHeartbeat, 1, { groupId: 'a', memberId: 'b', memberEpoch: 0 });
  expect(answer.errorMessage).toContain('ottla cluster features upgrade group.version=1');
});
