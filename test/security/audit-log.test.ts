/** Each change and each failed sign-in is one line of the audit log. */
import { describe, expect, test } from '@jest/globals';
import { STANDARD_AUTHORIZER } from '../../src/security/authorization/index.ts';
import { RecordingLogger } from '../../src/base/index.ts';
import { startCluster, type TestBrokerOptions } from '../../src/test-kit/index.ts';
import { encodeRequestFrame } from '../../src/wire/index.ts';
import {
  CreateTopics,
  IncrementalAlterConfigs,
  Metadata,
  OffsetCommit,
  Produce,
  SaslAuthenticate,
  SaslHandshake,
} from '../../src/wire/messages/index.ts';
import { batchOf, broker, client, createTopic, fetchFrom, findCoordinator, produceTo } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { until } from '../support/until.ts';

const auditOf = ({ lines }: RecordingLogger) =>
  lines.filter(({ message }) => message === 'audit').map(({ fields }) => fields);

async function watched(options: TestBrokerOptions = {}) {
  const logger = new RecordingLogger();
  const started = await broker({ ...options, logger });
  /** The lines since the last call. */
  const taken = () => {
    const lines = auditOf(logger);
    logger.lines.length = 0;
    return lines;
  };
  return { started, taken, ...commandsFor(started.bootstrapServers, started.schemaRegistryUrl) };
}

const rights = (superUser: string) => ({ 'authorizer.class.name': STANDARD_AUTHORIZER, 'super.users': superUser });
const ACL = '--principal alice --operation read --topic orders';
const ACL_DETAILS = { pattern: 'literal', principal: 'User:alice', host: '*', operation: 'Read', permission: 'allow' };

test('each change is one line with principal, address and result', async () => {
  const { started, taken, run } = await watched({ config: rights('User:ANONYMOUS') });
  const steps: [command: string, action: string, resource: string, details?: object][] = [
    ['topics create orders --partitions 1', 'CreateTopics', 'Topic:orders', { partitions: 1 }],
    [
      'configs set --topic orders retention.ms=9000000',
      'IncrementalAlterConfigs',
      'Topic:orders',
      { 'retention.ms': '9000000' },
    ],
    [`acls create ${ACL}`, 'CreateAcls', 'Topic:orders', ACL_DETAILS],
    [`acls delete ${ACL} --execute`, 'DeleteAcls', 'Topic:orders', ACL_DETAILS],
    [
      'users set alice --mechanism SCRAM-SHA-256',
      'AlterUserScramCredentials',
      'User:alice',
      { 'SCRAM-SHA-256': 'set' },
    ],
    ['users delete alice', 'AlterUserScramCredentials', 'User:alice', { 'SCRAM-SHA-256': 'deleted' }],
    [
      'quotas set --user alice producer_byte_rate=5',
      'AlterClientQuotas',
      'Quota:user=alice',
      { producer_byte_rate: 5 },
    ],
    [
      'groups reset billing --topic orders --to earliest --execute',
      'OffsetCommit',
      'Group:billing',
      { topic: 'orders', 0: 0 },
    ],
    ['groups delete billing', 'DeleteGroups', 'Group:billing'],
    ['topics delete orders --execute', 'DeleteTopics', 'Topic:orders'],
  ];
  await findCoordinator(await client(started), 'group', 'billing');
  for (const [command, action, resource, details] of steps) {
    const { err } = await run(command);
    const who = { principal: 'User:ANONYMOUS', address: '127.0.0.1', client: expect.any(String) };
    expect({ command, lines: taken(), err }).toMatchObject({
      lines: [{ action, resource, ...who, result: 'ok', details }],
    });
  }
});

test('a denied change has its error as the result', async () => {
  const { taken, run } = await watched({ config: rights('User:admin') });
  await run('topics create orders');
  await run(`acls create ${ACL}`);
  await run('users set alice --mechanism SCRAM-SHA-256');
  expect(taken().map(({ resource, result }) => [resource, result])).toEqual([
    ['Topic:orders', 'TOPIC_AUTHORIZATION_FAILED'],
    ['Topic:orders', 'CLUSTER_AUTHORIZATION_FAILED'],
    ['User:alice', 'CLUSTER_AUTHORIZATION_FAILED'],
  ]);
});

test('reading, writing records and validating leave no line', async () => {
  const { started, taken } = await watched();
  const wire = await client(started);
  await createTopic(wire, 'orders');
  taken();
  await produceTo(wire, 'orders', batchOf(['one']));
  await fetchFrom(wire, 'orders', 0);
  const topics = [{ name: 'dry', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }];
  await wire.request(CreateTopics, 7, { topics, validateOnly: true });
  expect(taken()).toEqual([]);
});

test('a topic that is created automatically names the client that asked for it', async () => {
  const { started, taken } = await watched();
  await (await client(started)).request(Metadata, 8, { topics: [{ name: 'typo' }], allowAutoTopicCreation: true });
  expect(taken()).toMatchObject([{ action: 'AutoCreateTopics', resource: 'Topic:typo', principal: 'User:ANONYMOUS' }]);
});

test('a consumer that assigns its own partitions is logged only at first', async () => {
  const { started, taken } = await watched();
  const wire = await client(started);
  await createTopic(wire, 'orders');
  await findCoordinator(wire, 'group', 'billing');
  taken();
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }] }];
  for (let count = 0; count < 20; count++)
    await wire.request(OffsetCommit, 8, { groupId: 'billing', memberId: '', topics });
  await wire.request(OffsetCommit, 8, { groupId: 'other', memberId: '', topics });
  expect(taken().map(({ resource }) => resource)).toEqual([...Array<string>(5).fill('Group:billing'), 'Group:other']);
});

test('values of passwords, unknown configs and URLs with a user are hidden, and no client turns the log off', async () => {
  const { started, taken } = await watched();
  const wire = await client(started);
  const set = (resourceType: number, resourceName: string, values: Record<string, string>) => {
    const configs = Object.entries(values).map(([name, value]) => ({ name, value, configOperation: 0 }));
    return wire.request(IncrementalAlterConfigs, 1, {
      resources: [{ resourceType, resourceName, configs }],
      validateOnly: false,
    });
  };
  await set(8, '1', { root: 'FATAL' });
  await set(4, '1', {
    'listener.name.ssl.ssl.keystore.password': 'secret-1',
    'ssl.keystore.pasword': 'secret-2',
    'sasl.oauthbearer.jwks.endpoint.url': 'https://user:secret-3@provider.example/keys',
  });
  await set(2, 'orders', { 'sasl.jaas.config': 'secret-4' });
  const lines = taken();
  expect(lines.map(({ resource }) => resource)).toEqual(['BrokerLogger:1', 'Broker:1', 'Topic:orders']);
  expect(JSON.stringify(lines)).not.toContain('secret-');
});

test('the schema registry logs writes, but no look-ups', async () => {
  const { started, taken } = await watched({ schemaRegistry: true });
  const send = (method: string, path: string) =>
    fetch(`${started.schemaRegistryUrl}${path}`, {
      method,
      headers: { 'content-type': 'application/json' },
      ...(method === 'POST' && { body: '{"schema":"\\"string\\""}' }),
    });
  await send('POST', '/subjects/orders-value/versions');
  await send('POST', '/subjects/orders-value');
  await send('DELETE', '/subjects/missing?permanent=true');
  expect(taken()).toMatchObject([
    { action: 'POST', resource: 'SchemaRegistry:/subjects/orders-value/versions', address: '127.0.0.1', result: 'ok' },
    { action: 'DELETE', result: 'HTTP_404', details: { permanent: 'true' } },
  ]);
});

test('the schema registry logs the new level and the new mode, but no metadata', async () => {
  const { started, taken } = await watched({ schemaRegistry: true });
  const put = (path: string, body: object) =>
    fetch(`${started.schemaRegistryUrl}${path}`, {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
  await put('/config', { compatibility: 'none' });
  await put('/config/orders-value', { normalize: true, defaultMetadata: { properties: { token: 'secret-1' } } });
  await put('/mode', { mode: 'READONLY' });
  expect(taken()).toMatchObject([
    { resource: 'SchemaRegistry:/config', result: 'ok', details: { compatibility: 'NONE' } },
    { result: 'ok', details: { normalize: true, defaultMetadata: '[hidden]' } },
    { resource: 'SchemaRegistry:/mode', result: 'ok', details: { mode: 'READONLY' } },
  ]);
});

describe('a record that a client writes to _schemas', () => {
  const WRITTEN = { action: 'Produce', resource: 'Topic:_schemas', principal: 'User:ANONYMOUS' };
  const partitionData = () => [{ index: 0, records: batchOf([['key', 'secret-1']]) }];

  test('is logged with its offset, whether the request has the name or the id of the topic', async () => {
    const { started, taken } = await watched();
    const wire = await client(started);
    await createTopic(wire, '_schemas');
    const { topics } = await wire.request(Metadata, 12, { topics: [{ name: '_schemas' }] });
    taken();
    await produceTo(wire, '_schemas', batchOf(['secret-1']));
    const topicData = [{ topicId: topics[0]?.topicId ?? '', partitionData: partitionData() }];
    await wire.request(Produce, 13, { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData });
    const lines = taken();
    expect(lines).toMatchObject(
      [0, 1].map((offset) => ({ ...WRITTEN, result: 'ok', details: { partition: 0, offset } })),
    );
    expect(JSON.stringify(lines)).not.toContain('secret-1');
  });

  test('has an unknown result with acks=0', async () => {
    const { started, taken } = await watched();
    const wire = await client(started);
    await createTopic(wire, '_schemas');
    taken();
    const request = {
      transactionalId: null,
      acks: 0,
      timeoutMs: 0,
      topicData: [{ name: '_schemas', partitionData: partitionData() }],
    };
    wire.send(Buffer.concat(encodeRequestFrame(Produce.request, 9, { correlationId: 0, clientId: 'test' }, request)));
    const lines: unknown[] = [];
    await until(() => lines.push(...taken()) > 0, 'a line is logged');
    expect(lines).toMatchObject([{ ...WRITTEN, result: 'unknown' }]);
  });

  test('is logged if it is denied, like one for the committed offsets', async () => {
    const { started, taken } = await watched({ config: rights('User:admin') });
    const wire = await client(started);
    for (const topic of ['_schemas', '__consumer_offsets']) await produceTo(wire, topic, batchOf(['one']));
    expect(taken()).toMatchObject([
      { ...WRITTEN, result: 'TOPIC_AUTHORIZATION_FAILED' },
      { ...WRITTEN, resource: 'Topic:__consumer_offsets', result: 'TOPIC_AUTHORIZATION_FAILED' },
    ]);
  });
});

test('in a cluster, a forwarded change is logged once', async () => {
  const logger = new RecordingLogger();
  const cluster = await startCluster({ brokers: 2, logger });
  try {
    await commandsFor(cluster.bootstrapServers).run('topics create orders');
    expect(auditOf(logger).filter(({ resource }) => resource === 'Topic:orders')).toMatchObject([{ result: 'ok' }]);
  } finally {
    await cluster.stop();
  }
});

describe('a failed sign-in', () => {
  const config = {
    listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
    'security.inter.broker.protocol': 'SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="right";',
    'connection.failed.authentication.delay.ms': '0',
  };
  const FAILED = { action: 'SignIn', principal: 'User:alice', address: '127.0.0.1', result: 'AUTHENTICATION_FAILED' };

  test('is logged for SASL and for HTTP, without the password', async () => {
    const { started, taken } = await watched({ config, schemaRegistry: true });
    const wire = await client(started);
    await wire.request(SaslHandshake, 1, { mechanism: 'PLAIN' });
    await wire.request(SaslAuthenticate, 2, { authBytes: Buffer.from('\0alice\0guess-1') });
    await fetch(`${started.schemaRegistryUrl}/subjects`, {
      headers: { authorization: `Basic ${btoa('alice:guess-1')}` },
    });
    const lines = taken();
    expect(lines).toMatchObject([
      { ...FAILED, resource: 'Listener:SASL_PLAINTEXT' },
      { ...FAILED, resource: 'Listener:schema registry' },
    ]);
    expect(JSON.stringify(lines)).not.toContain('guess-1');
  });

  test('is logged for TLS', async () => {
    const { started, taken } = await watched({ security: true });
    taken();
    await expect((await client(started)).request(SaslHandshake, 1, { mechanism: 'PLAIN' })).rejects.toThrow();
    expect(taken()).toMatchObject([{ ...FAILED, principal: undefined, resource: 'Listener:SASL_SSL' }]);
  });
});
