/** Ottla's own client signs in with each mechanism, configured by a client properties file. */
import { afterEach, describe, expect, test } from '@jest/globals';
import { readClientLogin } from '../../src/security/authentication/index.ts';
import { MemoryFileSystem, SimulatedClock, systemClock, systemRandom } from '../../src/base/index.ts';
import {
  alterUsers,
  createClient,
  clientProperties,
  readPropertiesLayer,
  type Client,
} from '../../src/client/index.ts';
import type { TestBroker } from '../../src/test-kit/index.ts';
import { CreateDelegationToken } from '../../src/wire/messages/index.ts';
import { broker } from '../support/broker.ts';
import { IdentityProvider, OAUTH } from '../support/identity-provider.ts';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required';
const BEARER = `${OAUTH}LoginModule required`;
const IAM = 'software.amazon.msk.auth.iam.IAMLoginModule required';
const AWS_KEYS = { AWS_ACCESS_KEY_ID: 'alice', AWS_SECRET_ACCESS_KEY: 'made/up', AWS_SESSION_TOKEN: 'a+b/c=' };

type Settings = Readonly<Record<string, string>>;

const fs = new MemoryFileSystem();
fs.makeDirectory('/etc');
fs.replaceFile('/etc/jaas.conf', `\ufeffKafkaClient {\r\n ${PLAIN} // ours\r\n username="alice" password="a//b"; };`);

const clients: Client[] = [];
afterEach(() => clients.splice(0).forEach((each) => each.close()));

const jaasOf = (mechanism: string, text: string): Settings => ({
  [`listener.name.sasl_plaintext.${mechanism}.sasl.jaas.config`]: text,
});
const login = (mechanism: string, jaas: string): Settings => ({
  'sasl.mechanism': mechanism,
  'sasl.jaas.config': jaas,
});
const ALICE = login('PLAIN', `${PLAIN} username="alice" password="a//b";`);
const UNSECURED = jaasOf('oauthbearer', `${BEARER} unsecuredValidatorRequiredScope="write";`);

const start = (config: Settings = {}): Promise<TestBroker> =>
  broker({
    config: {
      listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
      'security.inter.broker.protocol': 'SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'GSSAPI,PLAIN,SCRAM-SHA-512,OAUTHBEARER,AWS_MSK_IAM',
      'delegation.token.secret.key': 'made up',
      ...jaasOf('plain', `${PLAIN} /* user_bob="gone" */ user_alice="a//b"; // it's a comment`),
      ...jaasOf('aws_msk_iam', `${IAM} user_alice="made/up";`),
      ...config,
    },
  });

async function clientOf({ port }: TestBroker, settings: Settings, environment: Settings = {}): Promise<Client> {
  const all = { 'bootstrap.servers': `127.0.0.1:${port}`, 'security.protocol': 'SASL_PLAINTEXT', ...settings };
  const lines = Object.entries(all).map(([name, value]) => `${name}=${value.replaceAll('\\', '\\\\')}`);
  fs.replaceFile('/etc/client.properties', lines.join('\r\n'));
  const sources = { fs, environment, clock: systemClock, random: systemRandom };
  const created = await createClient(
    clientProperties(readPropertiesLayer('/etc/client.properties', sources.fs), sources),
    sources,
  );
  clients.push(created);
  return created;
}

const newToken = (client: Client) =>
  client.toAny(CreateDelegationToken, {
    ownerPrincipalType: null,
    ownerPrincipalName: null,
    renewers: [],
    maxLifetimeMs: -1,
  });
const userOf = async (client: Promise<Client>): Promise<string> => (await newToken(await client)).principalName;

test.each<[string, Settings, Settings, Settings]>([
  ['PLAIN', ALICE, {}, {}],
  [
    'a JAAS file',
    { 'sasl.mechanism': 'PLAIN' },
    { KAFKA_OPTS: '-Djava.security.auth.login.config=/etc/jaas.conf' },
    {},
  ],
  [
    'an unsecured token',
    login(
      'OAUTHBEARER',
      `${BEARER} unsecuredLoginStringClaim_sub="alice" unsecuredLoginListClaim_scope="|read|write" unsecuredLoginExtension_trace="1";`,
    ),
    {},
    UNSECURED,
  ],
  [
    "librdkafka's unsecured token",
    { 'sasl.mechanisms': 'OAUTHBEARER', 'sasl.oauthbearer.config': 'principal=alice scope=write' },
    {},
    UNSECURED,
  ],
  ['AWS keys in variables', login('AWS_MSK_IAM', `${IAM};`), AWS_KEYS, {}],
  ['AWS keys in options', login('AWS_MSK_IAM', `${IAM} awsAccessKeyId=alice awsSecretAccessKey="made/up";`), {}, {}],
  [
    'AWS keys over OAUTHBEARER',
    {
      ...login('OAUTHBEARER', `${BEARER};`),
      'sasl.login.callback.handler.class': 'software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler',
    },
    AWS_KEYS,
    jaasOf('oauthbearer', `${IAM} user_alice="made/up";`),
  ],
])('signs in with %s', async (_, settings, environment, config) => {
  expect(await userOf(clientOf(await start(config), settings, environment))).toBe('alice');
});

test('signs in with SCRAM, which needs no JAAS entry on the broker, as a user or with a delegation token', async () => {
  const started = await start();
  await alterUsers(
    await clientOf(started, ALICE),
    [{ user: 'carol', mechanism: 'SCRAM-SHA-512', password: 'pässword' }],
    systemRandom,
  );
  const scram = (options: string): Promise<Client> => clientOf(started, login('SCRAM-SHA-512', `${SCRAM} ${options};`));
  const { tokenId, hmac, principalName } = await newToken(await scram('username="carol" password="pässword"'));
  expect(principalName).toBe('carol');
  const byToken = await scram(`username="${tokenId}" password="${hmac.toString('base64')}" tokenauth="true"`);
  expect((await byToken.metadata([])).brokers).toHaveLength(1);
});

test.each<[string, Settings, RegExp]>([
  ['a user in a comment', login('PLAIN', `${PLAIN} username="bob" password="gone";`), /Invalid username or password/],
  [
    'an unsecured token where OAUTHBEARER has no JAAS entry',
    login('OAUTHBEARER', `${BEARER} unsecuredLoginStringClaim_sub="alice";`),
    /does not offer OAUTHBEARER, but PLAIN, SCRAM-SHA-512, AWS_MSK_IAM/,
  ],
  ['no mechanism', {}, /sasl.mechanism is not set/],
  ['no password', { 'sasl.mechanism': 'PLAIN' }, /sasl.jaas.config needs username and password/],
  ['no AWS keys', login('AWS_MSK_IAM', `${IAM};`), /set AWS_ACCESS_KEY_ID/],
  ['an AWS role', login('AWS_MSK_IAM', `${IAM} awsRoleArn="a";`), /awsRoleArn is not supported/],
  [
    'a Java class',
    { 'sasl.mechanism': 'OAUTHBEARER', 'sasl.login.callback.handler.class': 'a.B' },
    /a.B, a Java class/,
  ],
])('%s is refused with the reason', async (_, settings, reason) => {
  await expect(userOf(clientOf(await start(), settings))).rejects.toThrow(reason);
});

describe('with an identity provider', () => {
  const credentials = ({ url, trust }: IdentityProvider, secret = 'sesame'): Settings => ({
    ...login('OAUTHBEARER', `${BEARER} clientId="app" scope="read write" ${trust};`),
    'sasl.oauthbearer.client.credentials.client.secret': secret,
    'sasl.oauthbearer.token.endpoint.url': `${url}/token`,
  });

  test('gets a token for its client credentials', async () => {
    const provider = await IdentityProvider.start();
    const started = await start(provider.configs('sasl_plaintext'));
    expect(await userOf(clientOf(started, credentials(provider)))).toBe('app');
    expect(provider.requests).toEqual(['/token grant_type=client_credentials&scope=read+write', '/keys']);
    await expect(userOf(clientOf(started, credentials(provider, 'other')))).rejects.toThrow(
      'status 401: invalid_client',
    );
  });

  test('reads the token file again for the next session', async () => {
    const provider = await IdentityProvider.start();
    const started = await start({ ...provider.configs('sasl_plaintext'), 'connections.max.reauth.ms': '1000' });
    fs.replaceFile('/etc/token', `\ufeff${provider.token({ sub: 'first' })}\r\n`);
    const settings = { 'sasl.mechanism': 'OAUTHBEARER', 'sasl.oauthbearer.token.endpoint.url': 'file:/etc/token' };
    const client = clientOf(started, settings);
    expect(await userOf(client)).toBe('first');
    fs.replaceFile('/etc/token', provider.token({ sub: 'second' }));
    await new Promise((done) => setTimeout(done, 1100));
    expect(await userOf(client)).toBe('second');
    fs.replaceFile('/etc/token', provider.token({ aud: 'other' }));
    await expect(userOf(clientOf(started, settings))).rejects.toThrow('invalid_token');
  });

  test('asks for a new token before the old one expires, and uses the old one while the provider is down', async () => {
    const provider = await IdentityProvider.start();
    const clock = new SimulatedClock(Date.now());
    const bearer = readClientLogin(new Map(Object.entries(credentials(provider))), {
      fs,
      clock,
      random: systemRandom,
      environment: {},
    });
    const message = async (): Promise<string> => (await bearer.begin('localhost')).first.toString();
    const [first] = await Promise.all([message(), message()]);
    clock.advance(850_000);
    provider.isDown = true;
    expect(await message()).toBe(first);
    provider.isDown = false;
    expect(await message()).not.toBe(first);
    expect(provider.requests).toHaveLength(3);
  });
});
