/** OAUTHBEARER with the keys of an identity provider. */
import { beforeEach, expect, jest, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import type { TestBroker } from '../../src/test-kit/index.ts';
import { CreateTopics, SaslAuthenticate, SaslHandshake } from '../../src/wire/messages/index.ts';
import { batchOf, broker, client, produceTo } from '../support/broker.ts';
import { IdentityProvider, OAUTH } from '../support/identity-provider.ts';
import { controller, member } from '../support/quorum.ts';
import { until } from '../support/until.ts';

let provider: IdentityProvider;
let logger: RecordingLogger;
beforeEach(async () => {
  provider = await IdentityProvider.start();
  logger = new RecordingLogger();
});

const log = (): string => JSON.stringify(logger);

const start = (config: Readonly<Record<string, string>> = {}): Promise<TestBroker> =>
  broker({
    logger,
    config: {
      listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
      'security.inter.broker.protocol': 'SASL_PLAINTEXT',
      ...provider.configs('sasl_plaintext'),
      ...config,
    },
  });

/** Like kafkajs, does not acknowledge an error. */
async function accepts(started: TestBroker, token = provider.token()): Promise<boolean> {
  const wire = await client(started);
  await wire.request(SaslHandshake, 1, { mechanism: 'OAUTHBEARER' });
  const { errorCode, authBytes } = await wire.request(SaslAuthenticate, 2, {
    authBytes: Buffer.from(`n,,\x01auth=Bearer ${token}\x01\x01`),
  });
  return errorCode === 0 && authBytes.length === 0;
}

test('all clients wait for one download, at the start and after the provider has replaced its key', async () => {
  const started = await start();
  for (const downloads of [1, 2]) {
    expect(await Promise.all(Array.from({ length: 10 }, () => accepts(started)))).not.toContain(false);
    expect(provider.requests).toHaveLength(downloads);
    provider.replaceKey();
  }
});

test('the download of keys needs no Response, whose first use blocks the event loop', async () => {
  const started = await start();
  const Original = Response;
  const responses = jest.spyOn(globalThis, 'Response').mockImplementation((body, init) => new Original(body, init));
  try {
    expect(await accepts(started)).toBe(true);
    expect(responses).not.toHaveBeenCalled();
  } finally {
    responses.mockRestore();
  }
});

test('the broker recovers from a provider that is down, and keeps the keys during its next outage', async () => {
  const started = await start({ 'sasl.oauthbearer.jwks.endpoint.refresh.ms': '0' });
  provider.isDown = true;
  expect(await accepts(started)).toBe(false);
  expect(log()).toContain('status 503');
  provider.isDown = false;
  expect(await accepts(started)).toBe(true);
  provider.isDown = true;
  expect(await accepts(started)).toBe(true);
});

test.each([
  [{ use: 'sig', key_ops: ['sign', 'verify'] }, true],
  [{ use: 'enc' }, false],
  [{ key_ops: ['encrypt'] }, false],
  [{ alg: 'ECDH-ES' }, false],
])('a key with %j verifies tokens: %s', async (members, isAccepted) => {
  provider.keyMembers = members;
  expect(await accepts(await start())).toBe(isAccepted);
});

test('the key set may be behind a redirect, and has a size limit', async () => {
  const at = (path: string): Promise<TestBroker> =>
    start({ 'sasl.oauthbearer.jwks.endpoint.url': provider.url + path });
  expect(await accepts(await at('/moved'))).toBe(true);
  expect(await accepts(await at('/large'))).toBe(false);
  expect(log()).toContain('more than 4194304 bytes');
});

test('a provider with an unknown authority gets no request', async () => {
  const started = await start({
    'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config': `${OAUTH}LoginModule required;`,
  });
  expect(await accepts(started)).toBe(false);
  expect(provider.requests).toEqual([]);
});

test.each(['', 'listener.name.sasl_plaintext.', 'listener.name.sasl_plaintext.oauthbearer.'])(
  "a validator with the prefix '%s' stops the start, unless it is one of Apache Kafka's",
  async (prefix) => {
    const withValidator = (name: string) => start({ [`${prefix}sasl.oauthbearer.jwt.validator.class`]: name });
    await expect(withValidator('com.example.Validator')).rejects.toThrow('com.example.Validator, a Java class');
    const ofKafka = await withValidator('org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator');
    expect(await accepts(ofKafka)).toBe(true);
  },
);

test('the log has the reason of a refusal, but not the token', async () => {
  const token = provider.token({ aud: 'other' });
  expect(await accepts(await start(), token)).toBe(false);
  expect(log()).toContain('the token has another audience');
  expect(log()).not.toContain(token);
});

test('brokers sign in to the controller and to each other with tokens', async () => {
  const common = {
    ...provider.configs('controller'),
    ...provider.configs('brokers'),
    'listener.security.protocol.map': 'CLIENTS:PLAINTEXT,BROKERS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    'sasl.mechanism.controller.protocol': 'OAUTHBEARER',
    'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
    'min.insync.replicas': '2',
  };
  const quorum = await controller(common);
  const configs = {
    ...common,
    listeners: 'CLIENTS://127.0.0.1:0,BROKERS://127.0.0.1:0',
    'inter.broker.listener.name': 'BROKERS',
  };
  const [first] = await Promise.all([member(1, quorum, { configs }), member(2, quorum, { configs })]);
  const wire = await client(first);
  const assignments = [{ partitionIndex: 0, brokerIds: [1, 2] }];
  const topics = [{ name: 'orders', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
  await wire.request(CreateTopics, 7, { topics, timeoutMs: 10_000, validateOnly: false });
  await until(() => first.broker.image().topics.partition('orders', 0)?.leader === 1);
  expect(await produceTo(wire, 'orders', batchOf(['a']), { acks: -1 })).toMatchObject({ errorCode: 0 });
});

test.each([
  ['audience', 'aud'],
  ['issuer', 'iss'],
])('without an expected %s, a listener starts only if any is allowed', async (name, claim) => {
  const forgotten = { [`sasl.oauthbearer.expected.${name}`]: '' };
  const foreign = provider.token({ [claim]: 'another tenant' });
  expect(await accepts(await start(), foreign)).toBe(false);
  await expect(start(forgotten)).rejects.toThrow(`sasl.oauthbearer.expected.${name} must be set`);
  const allowing = await start({ ...forgotten, [`sasl.oauthbearer.allow.unverified.${name}`]: 'true' });
  expect(await accepts(allowing, foreign)).toBe(true);
});

test('keys without the handler that checks them stop the start', async () => {
  const configs = Object.entries(provider.configs('sasl_plaintext')).filter(
    ([name]) => !name.includes('server.callback'),
  );
  const listener = { listeners: 'SASL_PLAINTEXT://127.0.0.1:0', 'security.inter.broker.protocol': 'SASL_PLAINTEXT' };
  await expect(broker({ config: { ...listener, ...Object.fromEntries(configs) } })).rejects.toThrow(
    'would take tokens without a signature',
  );
});
