/** Authentication, TLS and authorization of the HTTP interfaces. */
import { request } from 'node:https';
import { request as plainRequest } from 'node:http';
import { beforeEach, describe, expect, test } from '@jest/globals';
import {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  Kafka,
  logLevel,
  ResourcePatternTypes,
} from 'kafkajs';
import type { Logger } from '../../src/base/index.ts';
import { readStartSettings } from '../../src/settings/start-settings.ts';
import type { TestBroker } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';

interface Answer {
  readonly status: number | undefined;
  readonly challenge: string | undefined;
  readonly body: string;
}

interface SendOptions {
  readonly method?: string;
  readonly body?: object;
  /** `user:password` */
  readonly account?: string | undefined;
  readonly authorization?: string;
  readonly tls?: { readonly ca: string; readonly key?: string; readonly cert?: string } | undefined;
}

function send(url: string, { method = 'GET', body, account, authorization, tls }: SendOptions = {}): Promise<Answer> {
  const headers = { ...(body && { 'content-type': 'application/json' }), ...(authorization && { authorization }) };
  return new Promise((done, failed) => {
    const send = url.startsWith('https:') ? request : plainRequest;
    const sent = send(url, { method, headers, agent: false, ...(account && { auth: account }), ...tls }, (response) => {
      let text = '';
      response.on('data', (chunk: Buffer) => (text += chunk.toString()));
      response.on('end', () =>
        done({ status: response.statusCode, challenge: response.headers['www-authenticate'], body: text }),
      );
    });
    sent.on('error', failed);
    sent.end(body && JSON.stringify(body));
  });
}

const UNAUTHORIZED = { status: 401, body: '{"error_code":401,"message":"Unauthorized"}' };
const STRING = { schema: '"string"' };

/** Collects the log as text. */
function log(): { readonly logger: Logger; readonly lines: string[] } {
  const lines: string[] = [];
  const add = (message: string, fields?: object): void => void lines.push(`${message} ${JSON.stringify(fields ?? {})}`);
  return { logger: { debug: add, info: add, warn: add, error: add }, lines };
}

/** The credentials of the broker's own user. */
const own = ({ security }: TestBroker): SendOptions => ({
  account: `${security?.username}:${security?.password}`,
  tls: security,
});

describe('the schema registry of a broker with TLS and passwords', () => {
  test('requires TLS and a password too', async () => {
    const { logger, lines } = log();
    const secured = await broker({
      security: true,
      schemaRegistry: true,
      users: { carol: 'sécret:1' },
      config: { 'connection.failed.authentication.delay.ms': '0' },
      logger,
    });
    const url = `${secured.schemaRegistryUrl}/subjects`;
    expect(url).toMatch(/^https:/);
    const tls = secured.security;
    await expect(send(url, { account: 'carol:sécret:1' })).rejects.toThrow(/certificate/);
    const stranger = await send(url, { tls });
    expect(stranger).toMatchObject(UNAUTHORIZED);
    expect(stranger.challenge).toMatch(/^Basic realm=/);
    for (const account of ['carol:guess-1', 'nobody:guess-1', 'carol:', ':guess-1'])
      expect(await send(url, { account, tls })).toMatchObject(UNAUTHORIZED);
    for (const authorization of ['Basic', 'Basic !', 'Bearer guess-1', 'Digest guess-1', 'Basic bm9jb2xvbg=='])
      expect(await send(url, { authorization, tls })).toMatchObject(UNAUTHORIZED);
    expect(await send(url, { account: 'carol:sécret:1', tls })).toMatchObject({ status: 200, body: '[]' });
    const registered = await send(`${url}/orders-value/versions`, { ...own(secured), method: 'POST', body: STRING });
    expect(registered).toMatchObject({ status: 200 });
    expect(lines.join('\n')).toContain('failed authentication of User:carol: ');
    expect(lines.join('\n')).not.toMatch(/guess-1|sécret/);
  });

  test('closes connections without TLS', async () => {
    const secured = await broker({ security: true, schemaRegistry: true });
    const url = String(secured.schemaRegistryUrl).replace('https:', 'http:');
    await expect(send(url)).rejects.toThrow(/hang up|ECONNRESET/);
    expect(await send(`${secured.schemaRegistryUrl}/`, own(secured))).toMatchObject({ status: 200 });
  });

  test('can be configured without them', async () => {
    const secured = await broker({
      security: true,
      config: {
        'ottla.schema.registry.listener': 'http://127.0.0.1:0',
        'ottla.schema.registry.authentication': 'none',
      },
    });
    expect(secured.schemaRegistryUrl).toMatch(/^http:/);
    expect(await send(`${secured.schemaRegistryUrl}/subjects`)).toMatchObject({ status: 200 });
  });
});

test('a client certificate authenticates the user if the broker requires certificates instead of passwords', async () => {
  const start = (superUser: string): Promise<TestBroker> =>
    broker({
      security: true,
      schemaRegistry: true,
      config: {
        listeners: 'SSL://127.0.0.1:0',
        'security.inter.broker.protocol': 'SSL',
        'ssl.client.auth': 'required',
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': superUser,
      },
    });
  const register = ({ schemaRegistryUrl }: TestBroker, tls: SendOptions['tls']): Promise<Answer> =>
    send(`${schemaRegistryUrl}/subjects/s/versions`, { method: 'POST', body: STRING, tls });
  const ofTest = await start('User:CN=test');
  expect(await register(ofTest, ofTest.security)).toMatchObject({ status: 200 });
  await expect(register(ofTest, { ca: ofTest.security?.ca ?? '' })).rejects.toThrow(/certificate required/);
  const ofOthers = await start('User:CN=other');
  expect(await register(ofOthers, ofOthers.security)).toMatchObject({ status: 403 });
});

test('SCRAM users and tokens are accepted if the listener of the broker accepts them', async () => {
  const jaas = 'org.apache.kafka.common.security';
  const prefix = 'listener.name.sasl_plaintext';
  const secured = await broker({
    schemaRegistry: true,
    users: { alice: 'wonder=,land' },
    config: {
      listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
      'security.inter.broker.protocol': 'SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512,OAUTHBEARER',
      [`${prefix}.scram-sha-512.sasl.jaas.config`]: `${jaas}.scram.ScramLoginModule required;`,
      [`${prefix}.oauthbearer.sasl.jaas.config`]: `${jaas}.oauthbearer.OAuthBearerLoginModule required;`,
      'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
      'connection.failed.authentication.delay.ms': '0',
    },
  });
  const url = `${secured.schemaRegistryUrl}/subjects`;
  expect(url).toMatch(/^http:/);
  expect(await send(url, { account: 'alice:wonder=,land' })).toMatchObject({ status: 200 });
  expect(await send(url, { account: 'alice:wonder' })).toMatchObject(UNAUTHORIZED);
  const part = (json: object): string => Buffer.from(JSON.stringify(json)).toString('base64url');
  const token = (exp: number): string => `Bearer ${part({ alg: 'none' })}.${part({ sub: 'bob', iat: exp - 60, exp })}.`;
  const nowS = Math.floor(Date.now() / 1000);
  expect(await send(url, { authorization: token(nowS + 60) })).toMatchObject({ status: 200 });
  expect(await send(url, { authorization: token(nowS - 3600) })).toMatchObject(UNAUTHORIZED);
});

describe('the metrics page', () => {
  test('needs no password by default, and accepts those of all users if configured', async () => {
    const config = { 'ottla.metrics.listener': '127.0.0.1:0' };
    const open = await broker({ security: true, config });
    expect(await send(`http://127.0.0.1:${open.metricsPort}/health`)).toMatchObject({ status: 200 });
    const closed = await broker({
      users: { prometheus: 'scrape' },
      config: {
        ...config,
        'ottla.metrics.authentication': 'required',
        'connection.failed.authentication.delay.ms': '0',
      },
    });
    const url = `http://127.0.0.1:${closed.metricsPort}/metrics`;
    expect(await send(url)).toMatchObject(UNAUTHORIZED);
    expect(await send(url, { account: 'prometheus:scrap' })).toMatchObject(UNAUTHORIZED);
    expect((await send(url, { account: 'prometheus:scrape' })).body).toContain('ottla_broker_info');
  });

  test('uses TLS with the keys of the broker if its address begins with https', async () => {
    const secured = await broker({ security: true, config: { 'ottla.metrics.listener': 'https://127.0.0.1:0' } });
    const url = `https://127.0.0.1:${secured.metricsPort}/health`;
    expect(await send(url, { tls: secured.security })).toMatchObject({ status: 200 });
  });

  test('with TLS needs a certificate', async () => {
    const config = { 'ottla.metrics.listener': 'https://127.0.0.1:0' };
    await expect(broker({ config })).rejects.toThrow(/HTTP with TLS needs a certificate: set ssl.keystore.location/);
  });
});

describe('with an authorizer, a subject has the rights of its topic', () => {
  const denied = { status: 403, body: expect.stringMatching(/"error_code":40301,"message":"User is denied operation/) };
  let secured: TestBroker;
  /** Sends a request to the registry as this user. */
  const as = (user: string, path: string, method = 'GET', body?: object): Promise<Answer> =>
    send(`${secured.schemaRegistryUrl}${path}`, {
      account: `${user}:${user}`,
      tls: secured.security,
      method,
      ...(body && { body }),
    });

  beforeEach(async () => {
    secured = await broker({
      security: true,
      schemaRegistry: true,
      users: { producer: 'producer', consumer: 'consumer', keeper: 'keeper', stranger: 'stranger', broad: 'broad' },
      config: {
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:test',
      },
    });
    const { username, password, ca } = secured.security ?? { username: '', password: '', ca: '' };
    const kafka = new Kafka({
      brokers: [secured.bootstrapServers],
      ssl: { ca: [ca] },
      sasl: { mechanism: 'plain', username, password },
      logLevel: logLevel.NOTHING,
    });
    const admin = kafka.admin();
    await admin.connect();
    const allow = (user: string, operation: AclOperationTypes, resourceName: string) => ({
      principal: `User:${user}`,
      host: '*',
      operation,
      permissionType: AclPermissionTypes.ALLOW,
      resourceType: AclResourceTypes.TOPIC,
      resourceName,
      resourcePatternType: ResourcePatternTypes.LITERAL,
    });
    await admin.createAcls({
      acl: [
        allow('producer', AclOperationTypes.WRITE, 'orders'),
        allow('consumer', AclOperationTypes.READ, 'orders'),
        allow('broad', AclOperationTypes.WRITE, '*'),
        { ...allow('broad', AclOperationTypes.WRITE, 'secrets'), permissionType: AclPermissionTypes.DENY },
        { ...allow('broad', AclOperationTypes.ALL, '_schemas'), permissionType: AclPermissionTypes.DENY },
        allow('keeper', AclOperationTypes.WRITE, '_schemas'),
      ],
    });
    await admin.disconnect();
    for (const subject of ['orders-value', 'secrets-value'])
      await send(`${secured.schemaRegistryUrl}/subjects/${subject}/versions`, {
        ...own(secured),
        method: 'POST',
        body: { schema: `{"type":"fixed","name":"a","size":${subject.length}}` },
      });
  });

  test('Write on the topic allows registering and changing schemas', async () => {
    const next = { schema: '"string"' };
    await as('producer', '/config/orders-value', 'PUT', { compatibility: 'NONE' });
    expect(await as('producer', '/subjects/orders-value/versions', 'POST', next)).toMatchObject({ status: 200 });
    expect(await as('producer', '/subjects/orders-value', 'POST', next)).toMatchObject({ status: 200 });
    for (const user of ['consumer', 'keeper', 'stranger']) {
      expect(await as(user, '/subjects/orders-value/versions', 'POST', next)).toMatchObject(denied);
      expect(await as(user, '/subjects/orders-value/%76ersions/', 'POST', next)).toMatchObject(denied);
      expect(await as(user, '/subjects/orders-value/versions/1', 'DELETE')).toMatchObject(denied);
      expect(await as(user, '/contexts/:.:/subjects/orders-value/', 'DELETE')).toMatchObject(denied);
      expect(await as(user, '/subjects/orders%2Dvalue', 'DELETE')).toMatchObject(denied);
      expect(await as(user, '/config/orders-value', 'PUT', { compatibility: 'NONE' })).toMatchObject(denied);
    }
    expect(await as('producer', '/subjects/orders-value/versions/1', 'DELETE')).toMatchObject({ status: 200 });
  });

  test('Read or Describe on the topic allows reading its schemas', async () => {
    for (const user of ['producer', 'consumer']) {
      expect(await as(user, '/subjects')).toMatchObject({ body: '["orders-value"]' });
      expect(await as(user, '/schemas/ids/1')).toMatchObject({ status: 200 });
      expect(await as(user, '/schemas/ids/1/subjects')).toMatchObject({ body: '["orders-value"]' });
      expect(await as(user, '/schemas/ids/2')).toMatchObject(denied);
      expect(await as(user, '/schemas/ids/2/schema?subject=orders-value')).toMatchObject(denied);
      expect(await as(user, '/schemas/ids/2/subjects')).toMatchObject({ body: '[]' });
      const { guid } = JSON.parse((await send(`${secured.schemaRegistryUrl}/schemas/ids/2`, own(secured))).body) as {
        readonly guid: string;
      };
      expect(await as(user, `/schemas/guids/${guid}`)).toMatchObject(denied);
      expect(await as(user, '/subjects/secrets-value/versions/1/schema')).toMatchObject(denied);
      expect(JSON.parse((await as(user, '/schemas')).body)).toHaveLength(1);
    }
    expect(await as('stranger', '/subjects')).toMatchObject({ status: 200, body: '[]' });
    expect(await as('stranger', '/subjects/orders-value/versions')).toMatchObject(denied);
  });

  test('the refusal of an id names no hidden subject', async () => {
    expect(await as('stranger', '/schemas/ids/2')).toMatchObject({
      status: 403,
      body: expect.not.stringContaining('secrets'),
    });
  });

  test('a schema can be read by its guid if a subject of any context allows it', async () => {
    const schema = '{"type":"fixed","name":"a","size":13}';
    const { body } = await as('producer', '/subjects/:.eu:orders-value/versions', 'POST', { schema });
    const { guid } = JSON.parse(body) as { readonly guid: string };
    expect(await as('consumer', `/schemas/guids/${guid}`)).toMatchObject({ status: 200 });
  });

  test.each(['', ':.:', ':.::.:', ':.::.::.:'])('a Deny applies to a subject with the prefix "%s"', async (prefix) => {
    expect(await as('broad', `/config/${prefix}:.eu:secrets-value`, 'PUT', { compatibility: 'NONE' })).toMatchObject(
      denied,
    );
    expect(await as('broad', `/mode/${prefix}:.__GLOBAL:`, 'PUT', { mode: 'READONLY' })).toMatchObject(denied);
  });

  test.each([
    { opType: 'DELETE', cascadeLifecycle: true },
    { opType: 'UPSERT', schema: { schema: '{"type":"fixed","name":"a","size":13,"doc":"changed"}' } },
  ])('$opType in a batch needs Write on the subject that the same batch has associated', async (operation) => {
    const associations = [{ opType: 'CREATE', subject: 'secrets-value', lifecycle: 'STRONG' }, operation];
    const requests = [{ resourceName: 'orders', resourceNamespace: 'a', resourceId: 'b', associations }];
    const answer = await as('broad', '/associations:batchMutate', 'POST', { requests });
    expect(await as('broad', '/subjects/secrets-value/versions')).toMatchObject({ body: '[1]' });
    expect(answer).toMatchObject({ ...denied, status: 207 });
  });

  test('the associations and aliases of a hidden topic can be neither seen nor extended', async () => {
    const asOwner = (method: string, path: string, body: object) =>
      send(`${secured.schemaRegistryUrl}${path}`, { ...own(secured), method, body });
    const resource = { resourceNamespace: 'a', resourceId: 'b' };
    await asOwner('POST', '/associations', {
      ...resource,
      resourceName: 'secrets',
      associations: [{ subject: 'secrets-value' }],
    });
    await asOwner('PUT', '/config/secrets-key', { alias: 'orders-value' });
    const associations = [{ subject: 'orders-value', associationType: 'key' }];
    const answers = [
      await as('producer', '/associations:batchGet', 'POST', { requests: [{ resourceId: 'b' }] }),
      await as('producer', '/schemas?aliases=true'),
      await as('producer', '/associations/resources/b', 'DELETE'),
      await as('producer', '/associations', 'POST', { ...resource, resourceName: 'orders', associations }),
    ];
    expect(answers.map(({ status }) => status)).toEqual([207, 200, 403, 403]);
    expect(JSON.stringify(answers)).not.toContain('secrets');
  });

  test('the last id cannot be imported with Write on one topic, and no id follows it', async () => {
    const path = '/subjects/orders-key/versions';
    const body = { ...STRING, id: 2 ** 31 - 1, version: 1 };
    await as('producer', '/mode/orders-key', 'PUT', { mode: 'IMPORT' });
    expect(await as('producer', path, 'POST', body)).toMatchObject(denied);
    await send(`${secured.schemaRegistryUrl}${path}`, { ...own(secured), method: 'POST', body });
    expect((await as('broad', '/subjects/other/versions', 'POST', { schema: '"int"' })).body).toContain(
      'no free schema id',
    );
  });

  test('references and aliases require the right to read the other subject', async () => {
    const references = [{ name: 'a', subject: 'secrets-value', version: 1 }];
    const schema = '{"type":"record","name":"r","fields":[{"name":"f","type":"a"}]}';
    const body = { schema, references };
    expect(await as('producer', '/subjects/orders-key/versions', 'POST', body)).toMatchObject(denied);
    expect(await as('producer', '/config/orders-key', 'PUT', { alias: 'secrets-value' })).toMatchObject(denied);
  });

  test('an association requires Write on the topic, and the right to read the subject', async () => {
    const associate = (user: string, subject: string): Promise<Answer> =>
      as(user, '/associations', 'POST', {
        resourceName: 'orders',
        resourceNamespace: 'a',
        resourceId: 'b',
        associations: [{ subject }],
      });
    expect(await associate('consumer', 'orders-value')).toMatchObject(denied);
    expect(await associate('producer', 'secrets-value')).toMatchObject(denied);
    expect(await associate('producer', 'orders-value')).toMatchObject({ status: 200 });
    expect(await as('consumer', '/associations/resources/b', 'DELETE')).toMatchObject(denied);
    expect(JSON.parse((await as('consumer', '/associations/resources/-/orders')).body)).toHaveLength(1);
    expect(await as('stranger', '/associations/resources/-/orders')).toMatchObject({ body: '[]' });
  });

  test('an association with a schema requires Write on its subject', async () => {
    const schema = { schema: '{"type":"fixed","name":"a","size":9}' };
    const request = (association: object) => ({
      resourceName: 'orders',
      resourceNamespace: 'a',
      resourceId: 'b',
      associations: [{ schema, ...association }],
    });
    const update = (user: string, association: object): Promise<Answer> =>
      as(user, '/associations/resources/b', 'PUT', request(association));
    expect(await update('consumer', {})).toMatchObject(denied);
    expect(await update('producer', { subject: 'secrets-value' })).toMatchObject(denied);
    const requests = [request({ opType: 'UPSERT', subject: 'secrets-value' })];
    expect(await as('producer', '/associations:batchMutate', 'POST', { requests })).toMatchObject(denied);
    expect(await update('producer', {})).toMatchObject({ status: 200 });
    expect(await as('consumer', '/subjects/orders-value/versions/1/tags', 'POST', {})).toMatchObject(denied);
  });

  test('Write on _schemas allows changing the global settings, which everyone can read', async () => {
    const strict = { compatibility: 'FULL' };
    expect(await as('producer', '/config', 'PUT', strict)).toMatchObject(denied);
    expect(await as('producer', '/contexts/.c', 'DELETE')).toMatchObject(denied);
    expect(await as('producer', '/contexts/.c/mode', 'PUT', { mode: 'READONLY' })).toMatchObject(denied);
    expect(await as('keeper', '/config', 'PUT', strict)).toMatchObject({ status: 200 });
    expect(await as('stranger', '/config')).toMatchObject({ body: '{"compatibilityLevel":"FULL"}' });
  });
});

test('invalid settings are refused', () => {
  const start = (name: string, value: string) => () =>
    readStartSettings({ mode: 'server', metrics: true, schemaRegistry: true, config: new Map([[name, value]]) }, {});
  expect(start('ottla.metrics.authentication', 'yes')).toThrow(/is yes: it must be required or none/);
  expect(start('ottla.schema.registry.listener', 'ftp://a:1')).toThrow(/is ftp:\/\/a:1: it must be host:port/);
});

test('the audit log does not show a batch with a failed request as ok', async () => {
  const { logger, lines } = log();
  const { schemaRegistryUrl } = await broker({ schemaRegistry: true, logger });
  const associations = [{ opType: 'CREATE', subject: 'missing' }];
  const requests = [{ resourceName: 'orders', resourceNamespace: 'a', resourceId: 'b', associations }];
  await send(`${schemaRegistryUrl}/associations:batchMutate`, { method: 'POST', body: { requests } });
  expect(lines.find((line) => line.includes('batchMutate'))).toContain('"result":"HTTP_207"');
});
