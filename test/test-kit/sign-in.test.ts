/** The ways of signing in, and the faults of a sign-in. */
import { expect, test } from '@jest/globals';
import { Kafka, logLevel, type KafkaConfig } from 'kafkajs';
import { startBroker, type TestBroker } from '../../src/test-kit/index.ts';

async function connect({ addresses }: TestBroker, options: Partial<KafkaConfig> | undefined): Promise<string[]> {
  const admin = new Kafka({
    brokers: addresses,
    ...options,
    retry: { retries: 0 },
    logLevel: logLevel.NOTHING,
  }).admin();
  try {
    await admin.connect();
    return await admin.listTopics();
  } finally {
    await admin.disconnect();
  }
}

test.each([
  ['tls', /certificate/],
  ['plain', /Invalid username or password/],
  ['scram-sha-256', /invalid credentials/],
  ['scram-sha-512', /invalid credentials/],
  // kafkajs overlooks the refusal of a token, and fails at its first request.
  ['oauthbearer', /No brokers/],
  ['mtls', /[Cc]onnection/],
] as const)('%s takes the right proof, and not the wrong one', async (security, refusal) => {
  await using broker = await startBroker({ security, topics: ['orders'] });
  expect(await connect(broker, broker.security?.kafkajs)).toEqual(['orders']);
  await expect(connect(broker, broker.security?.wrong.kafkajs)).rejects.toThrow(refusal);
});

test('the token endpoint needs the secret of the client', async () => {
  await using broker = await startBroker({ security: 'oauthbearer' });
  const { tokenUrl = '', username = '', password = '' } = broker.security ?? {};
  const ask = async (secret: string): Promise<number> => {
    const body = new URLSearchParams({ grant_type: 'client_credentials', client_id: username, client_secret: secret });
    return (await fetch(tokenUrl, { method: 'POST', body })).status;
  };
  expect([await ask(password), await ask('other')]).toEqual([200, 401]);
});

test.each([
  { api: 'SaslHandshake', close: 'before' },
  { api: 'SaslAuthenticate', error: 'SASL_AUTHENTICATION_FAILED' },
] as const)('the fault %j fails one sign-in, and the recording has it without the password', async (rule) => {
  await using broker = await startBroker({ security: 'plain' });
  broker.addFault({ ...rule, times: 1 });
  await expect(connect(broker, broker.security?.kafkajs)).rejects.toThrow(/Closed connection|a fault of the test/);
  await connect(broker, broker.security?.kafkajs);
  expect(broker.requests().map(({ api }) => api)).toEqual(
    expect.arrayContaining(['SaslHandshake', 'SaslAuthenticate']),
  );
  expect(JSON.stringify(broker.requests()) + broker.transcript()).not.toContain(broker.security?.password);
});
