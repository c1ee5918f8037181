/** The proxy has the rights of its caller: in a broker, in a local cluster, and as a command. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { systemClock } from '../../src/base/index.ts';
import type { TestBroker } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { endAll, ottla, printed, type Run } from '../support/command.ts';
import { basic, proxyAt, refusal } from '../support/proxy.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-proxy-'));

afterEach(endAll);
afterAll(() => rmSync(folder, { recursive: true }));

const urlOf = async (run: Run): Promise<string> => (await printed(run, /The HTTP proxy is on (\S+)\n/))[1] ?? '';

const secured = (): Promise<TestBroker> =>
  broker({
    proxy: true,
    security: true,
    schemaRegistry: true,
    topics: ['orders', 'secrets'],
    users: { alice: 'a:word', bob: 'other' },
    acls: [
      { principal: 'alice', operations: ['Read', 'Write'], topic: 'orders' },
      { principal: 'alice', operations: ['Read'], group: 'g' },
    ],
  });

async function expectRightsOfCaller(url: string | undefined, tls: RequestOptions): Promise<void> {
  const as = (user: string, password: string) => proxyAt(url, { ...tls, headers: basic(user, password) });
  const [alice, bob] = [as('alice', 'a:word'), as('bob', 'other')];
  expect(await proxyAt(url, { ...tls, headers: {} }).send('GET /topics')).toMatchObject(refusal(40101));
  expect((await alice.send('GET /topics')).body).toEqual(['orders']);
  expect(await as('alice', 'wrong').send('GET /topics')).toMatchObject(refusal(40101));
  expect((await alice.produceValues('orders', 1)).body).toMatchObject({ offsets: [{ offset: 0 }] });
  expect(await alice.produceValues('secrets', 1)).toMatchObject(refusal(40301));
  expect(await alice.produce('secrets', { value_schema: '"int"', records: [{ value: 1 }] }, 'avro')).toMatchObject(
    refusal(40301),
  );
  expect(await bob.send('GET /topics/orders/partitions/0/records?offset=0')).toMatchObject(refusal(40301));
  const { path, values } = await alice.instance('g', ['orders']);
  expect(await bob.send(`GET ${path}/records`)).toMatchObject(refusal(40403));
  expect(await values()).toEqual([1]);
  expect(await (await bob.instance('g', ['orders'])).call('GET /records?timeout=10000')).toMatchObject(refusal(40301));
}

test('the proxy of a broker has its TLS and its users', async () => {
  const { proxyUrl, security } = await secured();
  expect(proxyUrl).toMatch(/^https:/);
  await expectRightsOfCaller(proxyUrl, { ca: security?.ca });
});

test("with Confluent's variables, the command serves HTTPS and does not use the account in them", async () => {
  const { bootstrapServers, schemaRegistryUrl = '', security } = await secured();
  const { ca = '', key = '', cert = '', username, password } = security ?? {};
  writeFileSync(join(folder, 'ca.pem'), ca);
  writeFileSync(join(folder, 'keys.pem'), key + cert);
  const env = {
    KAFKA_REST_LISTENERS: 'https://127.0.0.1:0',
    KAFKA_REST_SSL_KEYSTORE_TYPE: 'PEM',
    KAFKA_REST_SSL_KEYSTORE_LOCATION: join(folder, 'keys.pem'),
    KAFKA_REST_BOOTSTRAP_SERVERS: `SASL_SSL://${bootstrapServers}`,
    KAFKA_REST_SCHEMA_REGISTRY_URL: schemaRegistryUrl.replace('//', `//${username}:${password}@`),
    KAFKA_REST_CLIENT_SECURITY_PROTOCOL: 'SASL_SSL',
    KAFKA_REST_CLIENT_SSL_TRUSTSTORE_TYPE: 'PEM',
    KAFKA_REST_CLIENT_SSL_TRUSTSTORE_LOCATION: join(folder, 'ca.pem'),
    KAFKA_REST_CLIENT_SASL_MECHANISM: 'PLAIN',
    KAFKA_REST_CLIENT_SASL_JAAS_CONFIG: `org.apache.kafka.common.security.plain.PlainLoginModule required username="${username}" password="${password}";`,
  };
  const run = ottla(['proxy'], { env });
  // The only key that the test kit gives out is that of a client.
  await expectRightsOfCaller(await urlOf(run), { rejectUnauthorized: false });
});

test.each([
  [{ KAFKA_REST_AUTHENTICATION_METHOD: 'BASIC' }, 'KAFKA_REST_AUTHENTICATION_METHOD is not supported'],
  [
    { KAFKA_REST_CLIENT_SECURITY_PROTOCOL: 'SSL', KAFKA_REST_CLIENT_SSL_KEYSTORE_LOCATION: 'own.jks' },
    'rights of the client certificate',
  ],
])('the command does not start with %j', async (env, message) => {
  const { bootstrapServers } = await broker();
  const run = ottla(['proxy', '--port', '0', '-b', bootstrapServers], { env });
  expect(await run.ended).toBe(2);
  expect(run.output()).toContain(message);
});

test.each([
  ['', 'has no properties'],
  ['security.protocol=SASL_PLAINTEXT\nbootstrap.servers=', 'bootstrap.servers is missing'],
])('the command does not start with the properties %j', async (text, message) => {
  const file = join(folder, 'proxy.properties');
  writeFileSync(file, text);
  const run = ottla(['proxy', '--port', '0', '--command-config', file]);
  expect(await run.ended).toBe(2);
  expect(run.output()).toContain(message);
});

test('the proxy of a local cluster keeps other web pages out, and commits when it stops', async () => {
  const start = [
    'start',
    '--host',
    'localhost',
    '--port',
    '0',
    '--no-metrics',
    '--no-schema-registry',
    '--no-console',
    '--brokers',
    '2',
  ];
  const flags = [
    ...start,
    '--data-dir',
    join(folder, 'data'),
    '--proxy-port',
    '0',
    '--proxy-origin',
    'http://shop.localhost',
  ];
  const run = ottla(flags);
  const http = proxyAt(await urlOf(run));
  expect((await http.send('GET /topics', undefined, { origin: 'http://other.localhost' })).status).toBe(403);
  expect((await http.send('GET /topics', undefined, { origin: 'http://shop.localhost' })).status).toBe(200);
  await http.produceValues('orders', 1, 2);
  expect(await (await http.instance('g', ['orders'])).values('max_bytes=1&timeout=20000')).toEqual([1]);
  run.process.kill();
  expect(await run.ended).toBe(0);
  expect(await (await proxyAt(await urlOf(ottla(flags))).instance('g', ['orders'])).values('timeout=20000')).toEqual([
    2,
  ]);
});

test('a token signs its user in', async () => {
  const { bootstrapServers, proxyUrl } = await broker({
    proxy: true,
    topics: ['orders', 'secrets'],
    acls: [{ principal: 'alice', operations: ['Read'], topic: 'orders' }],
    config: {
      listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
      'security.inter.broker.protocol': 'SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
      'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config':
        'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="admin";',
    },
  });
  const tokenFor = (seconds: number): string =>
    [{ alg: 'none' }, { sub: 'alice', exp: Math.round(systemClock.now() / 1000) + seconds }]
      .map((part) => `${Buffer.from(JSON.stringify(part)).toString('base64url')}.`)
      .join('');
  const run = ottla(['proxy', '--port', '0', '-b', bootstrapServers, '-X', 'security.protocol=SASL_PLAINTEXT']);
  for (const url of [proxyUrl, await urlOf(run)]) {
    const topics = (seconds: number) =>
      proxyAt(url).send('GET /topics', undefined, { authorization: `Bearer ${tokenFor(seconds)}` });
    expect((await topics(600)).body).toEqual(['orders']);
    expect(await topics(-600)).toMatchObject(refusal(40101));
  }
});
