/**
 * Compares the errors in the responses of each API with those of Apache Kafka, under 55 sets of ACLs: none, Describe on
 * everything, all operations on everything, one operation on one type of resource, and all operations but one.
 */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { randomUuid, systemClock, systemRandom } from '../../src/base/index.ts';
import { AclOperation, AclPattern, AclPermission, AclResource } from '../../src/metadata/index.ts';
import { ErrorCode, type Message } from '../../src/wire/index.ts';
import { apis } from '../../src/wire/messages/apis.ts';
import {
  AlterShareGroupOffsets,
  ConsumerGroupHeartbeat,
  CreateAcls,
  CreateDelegationToken,
  type CreateDelegationTokenResponse,
  DeleteAcls,
  DeleteTopics,
  DescribeDelegationToken,
  InitProducerId,
  OffsetCommit,
  SaslAuthenticate,
  SaslHandshake,
} from '../../src/wire/messages/index.ts';
import { startBrokerIn, type RunningBroker } from '../support/broker-in.ts';
import { batchOf, createTopic, findCoordinator } from '../support/requests.ts';
import { WireClient } from '../support/wire-client.ts';
import { errorsOf, recordedCases, requestOf, type Errors, type RecordedCase } from './recorded-case.ts';

const OPERATIONS: Partial<Record<AclResource, readonly AclOperation[]>> = {
  Topic: ['Read', 'Write', 'Create', 'Delete', 'Alter', 'Describe', 'DescribeConfigs', 'AlterConfigs'],
  Group: ['Read', 'Delete', 'Describe', 'DescribeConfigs', 'AlterConfigs'],
  TransactionalId: ['Describe', 'Write', 'TwoPhaseCommit'],
  Cluster: ['Create', 'Alter', 'Describe', 'ClusterAction', 'DescribeConfigs', 'AlterConfigs', 'IdempotentWrite'],
  DelegationToken: ['Describe'],
  User: ['CreateTokens', 'DescribeTokens'],
};
const rights = Object.entries(OPERATIONS).flatMap(([kind, operations]) =>
  operations.map((operation) => ({ name: `${kind}.${operation}`, kind: kind as AclResource, operation })),
);
const kinds = Object.keys(OPERATIONS) as AclResource[];
const described = ['Topic', 'Group', 'TransactionalId', 'Cluster'] as const;

type Grant = readonly [kind: AclResource, operation: AclOperation, permission?: keyof typeof AclPermission];
const everything = kinds.map((kind): Grant => [kind, 'All']);

/** Each set of ACLs, with a function that returns the recorded errors for it. */
const sets: readonly (readonly [string, readonly Grant[], (recorded: RecordedCase) => Errors])[] = [
  ['no ACL', [], ({ none }) => none],
  [
    'Describe on everything',
    described.map((kind): Grant => [kind, 'Describe']),
    ({ none, describe: withDescribe = none }) => withDescribe,
  ],
  ['all operations', everything, ({ all }) => all],
  ...rights.map(
    ({ name, kind, operation }) =>
      [
        `${name} alone`,
        [[kind, operation] as Grant],
        ({ none, only = [] }: RecordedCase) => only.find((each) => each.rights.includes(name))?.answer ?? none,
      ] as const,
  ),
  ...rights.map(
    ({ name, kind, operation }) =>
      [
        `all operations but ${name}`,
        [...everything, [kind, operation, 'deny'] as Grant],
        ({ all, allBut = [] }: RecordedCase) => allBut.find((each) => each.rights.includes(name))?.answer ?? all,
      ] as const,
  ),
];

/** Differences that are not caused by rights: lines of Apache Kafka's response, with what Ottla responds instead. */
const DIFFERENCES: ReadonlyMap<string, Errors> = new Map([
  // A topic that Metadata creates is ready when the response is sent.
  [
    'topics[walk-fresh]=UNKNOWN_TOPIC_OR_PARTITION',
    ['topics[walk-fresh].partitions[0]=NONE', 'topics[walk-fresh]=NONE'],
  ],
]);

const NOBODY = 'AAAAAAAAAAAAAAAAAAAAAg';
/** The responses of these cases also list resources that other cases have created. */
const LISTS_ALL = / of all topics|^List|LogDirs$/;
const itemOf = (line: string): string => line.slice(0, line.indexOf(']') + 1);

let running: RunningBroker;
let wire: WireClient;
let walkId: string;
let made = 0;
/** A delegation token of another user. */
let token: CreateDelegationTokenResponse;

async function grant(grants: readonly Grant[]): Promise<void> {
  const { request } = running.broker;
  const any = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 };
  const names = { resourceNameFilter: null, principalFilter: null, hostFilter: null };
  await request(DeleteAcls, { filters: [{ ...any, ...names }] });
  const { results } = await request(CreateAcls, {
    creations: grants.map(([kind, operation, permission = 'allow']) => ({
      resourceType: AclResource[kind],
      resourceName: kind === 'Cluster' ? 'kafka-cluster' : '*',
      resourcePatternType: AclPattern.literal,
      principal: 'User:walk',
      host: '*',
      operation: AclOperation[operation],
      permissionType: AclPermission[permission],
    })),
  });
  expect(results.filter(({ errorCode }) => errorCode !== ErrorCode.NONE)).toEqual([]);
}

/** Sends the request of a case and returns the errors in the response. */
async function replay({ name, api, version, request, all }: RecordedCase): Promise<string[]> {
  const pair = apis.get(api) as { request: Message; response: Message };
  const values = new Map<string, unknown>([
    ['$walk', walkId],
    ['walk-share:$walk:0', `walk-share:${walkId}:0`],
    ['$nobody', NOBODY],
    ['$fresh', `walk-fresh-${++made}`],
    ['$hmac', token.hmac],
    ['$member', randomUuid(systemRandom)],
    ['plain', batchOf(['a'])],
    ['transactional', batchOf(['a'], { producerId: 987654, producerEpoch: 0, baseSequence: 0, isTransactional: true })],
  ]);
  const wanted = JSON.stringify(request);
  if (wanted.includes('$made')) {
    const topic = `walk-made-${made}`;
    values.set('$made', topic).set('$made-id', await createOwn(topic));
  }
  const replace = (text: string): unknown => values.get(text) ?? text;
  const answer = await wire.request(pair, version, requestOf(pair.request, request, replace));
  const names = new Map([...values].map(([placeholder, value]) => [value, placeholder]));
  const shown = (value: string): string => {
    const placeholder = names.get(value) ?? value;
    return placeholder === '$made' || placeholder === '$fresh' ? `walk-${placeholder.slice(1)}` : placeholder;
  };
  const errors = errorsOf(pair.response, version, answer, shown);
  if (!LISTS_ALL.test(name)) return errors;
  const counting = new Set(all.map(itemOf));
  return errors.filter((line) => counting.has(itemOf(line)));
}

async function createOwn(name: string): Promise<string> {
  const own = { request: running.broker.request } as const;
  return createTopic({ request: (api: never, _: number, body: never) => own.request(api, body) } as never, name);
}

async function signIn(user: string): Promise<WireClient> {
  const client = await WireClient.connect(running.port);
  await client.request(SaslHandshake, 1, { mechanism: 'PLAIN' });
  await client.request(SaslAuthenticate, 2, { authBytes: Buffer.from(`\0${user}\0walk`) });
  return client;
}

const createToken = (client: WireClient): Promise<CreateDelegationTokenResponse> =>
  client.request(CreateDelegationToken, 3, {
    ownerPrincipalType: 'User',
    ownerPrincipalName: 'walk-owner',
    renewers: [],
    maxLifetimeMs: -1,
  });

beforeAll(async () => {
  running = await startBrokerIn(
    { clock: systemClock },
    {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
      'security.inter.broker.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.sasl_plaintext.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_walk="walk" user_walk-owner="walk";',
      'delegation.token.secret.key': 'made up',
      'group.consumer.max.session.timeout.ms': '3600000',
      'group.consumer.session.timeout.ms': '3600000',
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'share.coordinator.state.topic.num.partitions': '1',
    },
  );
  const owner = await signIn('walk-owner');
  token = await createToken(owner);
  owner.close();
  wire = await signIn('walk');
  await grant(everything);
  walkId = await createTopic(wire, 'walk');
  await findCoordinator(wire, 'group', 'walk-group');
  await findCoordinator(wire, 'transaction', 'walk-tx');
  await wire.request(InitProducerId, 5, { transactionalId: 'walk-tx', transactionTimeoutMs: 60_000 });
  await wire.request(OffsetCommit, 9, {
    groupId: 'walk-group',
    generationIdOrMemberEpoch: -1,
    memberId: '',
    topics: [{ name: 'walk', partitions: [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }] }],
  });
  await wire.request(ConsumerGroupHeartbeat, 1, {
    groupId: 'walk-kip848',
    memberId: randomUuid(systemRandom),
    memberEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: ['walk'],
    topicPartitions: [],
  });
  await wire.request(AlterShareGroupOffsets, 0, {
    groupId: 'walk-offsets',
    topics: [{ topicName: 'walk', partitions: [{ partitionIndex: 0, startOffset: 0 }] }],
  });
});

afterAll(async () => {
  wire.close();
  await running.broker.close();
});

describe('each API returns the errors of Apache Kafka with', () => {
  test.each(sets)('%s', async (_, grants, recorded) => {
    await grant(grants);
    const wrong: Record<string, unknown> = {};
    for (const each of recordedCases) {
      const expected = recorded(each).flatMap((line) => DIFFERENCES.get(line) ?? line);
      const answer = await replay(each);
      if (JSON.stringify(answer) !== JSON.stringify([...expected].sort())) wrong[each.name] = { expected, answer };
    }
    expect(wrong).toEqual({});
  });
});

test('a user with only Describe cannot delete a topic while its creation is being committed', async () => {
  await grant([['Topic', 'Describe']]);
  const errors = new Set<number | undefined>();
  for (let round = 0; round < 20; round++) {
    const name = `raced-${round}`;
    const deletion = wire.request(DeleteTopics, 5, { topicNames: [name], timeoutMs: 10_000 });
    await createOwn(name);
    errors.add((await deletion).responses[0]?.errorCode);
  }
  expect(errors).not.toContain(ErrorCode.NONE);
});

test('the requester of a token for another owner can describe it', async () => {
  await grant([['User', 'CreateTokens']]);
  const { tokenId } = await createToken(wire);
  expect((await wire.request(DescribeDelegationToken, 3, { owners: null })).tokens).toContainEqual(
    expect.objectContaining({ tokenId }),
  );
});
