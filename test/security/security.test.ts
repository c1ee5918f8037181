/** TLS and SASL from the point of view of clients. Keys and passwords are generated for each run. */
import { once } from 'node:events';
import { connect as connectTcp } from 'node:net';
import { connect } from 'node:tls';
import { describe, expect, test } from '@jest/globals';
import { ConfigResourceTypes, Kafka, logLevel, type KafkaConfig, type SASLOptions } from 'kafkajs';
import { issueCertificate, type Identity } from '../../src/security/authentication/certificates/index.ts';
import { RecordingLogger, systemClock, systemRandom } from '../../src/base/index.ts';
import {
  CreateDelegationToken,
  DescribeDelegationToken,
  ExpireDelegationToken,
  IncrementalAlterConfigs,
  SaslAuthenticate,
  SaslHandshake,
} from '../../src/wire/messages/index.ts';
import { broker } from '../support/broker.ts';
import { until } from '../support/until.ts';
import { WireClient } from '../support/wire-client.ts';

const environment = { clock: systemClock, random: systemRandom };
const authority = issueCertificate({ commonName: 'Test CA', days: 1 }, undefined, environment);
const server = issueCertificate(
  { commonName: 'localhost', hosts: ['localhost', '127.0.0.1'], days: 1 },
  authority,
  environment,
);
const otherAuthority = issueCertificate({ commonName: 'Test CA', days: 1 }, undefined, environment);

const tlsConfig = {
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': server.keyPem,
  'ssl.keystore.certificate.chain': server.certificatePem,
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.certificates': authority.certificatePem,
};

const listeners = (protocol: string) => ({
  listeners: `${protocol}://127.0.0.1:0`,
  'security.inter.broker.protocol': protocol,
});

function kafka({ port }: { readonly port: number }, config: Partial<KafkaConfig>): Kafka {
  return new Kafka({
    brokers: [`127.0.0.1:${port}`],
    logLevel: logLevel.NOTHING,
    retry: { retries: 0 },
    ...config,
  });
}

/** A connection that uses TLS and is authenticated with PLAIN. */
async function client({ port }: { readonly port: number }, ca: string, account: Account): Promise<WireClient> {
  const socket = connect({ port, host: '127.0.0.1', ca });
  await once(socket, 'secureConnect');
  const wire = WireClient.over(socket);
  await wire.request(SaslHandshake, 1, { mechanism: 'PLAIN' });
  const authBytes = Buffer.from(`\0${account.username}\0${account.password}`);
  expect(await wire.request(SaslAuthenticate, 2, { authBytes })).toMatchObject({ errorCode: 0 });
  return wire;
}

interface Account {
  readonly username: string;
  readonly password: string;
}

/** Connects, and returns the topics, or the message of the error. */
async function topicsOf(client: Kafka): Promise<readonly string[] | string> {
  const admin = client.admin();
  try {
    await admin.connect();
    return await admin.listTopics();
  } catch (error) {
    return (error as Error).message;
  } finally {
    await admin.disconnect();
  }
}

const trusting = { ca: [authority.certificatePem] };
const presenting = ({ keyPem, certificatePem }: Identity) => ({ ...trusting, key: keyPem, cert: certificatePem });

describe('TLS', () => {
  test('clients that trust the authority can connect', async () => {
    const running = await broker({ config: { ...tlsConfig, ...listeners('SSL') } });
    expect(await topicsOf(kafka(running, { ssl: trusting }))).toEqual([]);
    expect(await topicsOf(kafka(running, { ssl: { ca: [otherAuthority.certificatePem] } }))).toMatch(/certificate/);
    expect(await topicsOf(kafka(running, {}))).toMatch(/closed|ECONNRESET|disconnect/i);
  });

  test('a port check, which connects and closes, is not logged as a failed authentication', async () => {
    const logger = new RecordingLogger();
    const running = await broker({ logger, config: { ...tlsConfig, ...listeners('SSL') } });
    const check = connectTcp(running.port, '127.0.0.1');
    await once(check, 'connect');
    check.destroy();
    expect(await topicsOf(kafka(running, {}))).toMatch(/closed|ECONNRESET|disconnect/i);
    const failures = () => logger.lines.filter(({ message }) => message.startsWith('failed authentication'));
    await until(() => failures().length > 0);
    expect(failures().map(({ message }) => message)).toEqual([expect.stringMatching(/does not speak TLS/)]);
  });

  test.each([
    ['required', 'no certificate', /certificate required/],
    ['required', 'a certificate of another authority', /./],
    ['required', 'a certificate', []],
    ['requested', 'no certificate', []],
    ['requested', 'a certificate of another authority', /./],
  ])('client certificates are %s: with %s', async (auth, given, expected) => {
    const running = await broker({ config: { ...tlsConfig, ...listeners('SSL'), 'ssl.client.auth': auth } });
    const issuer = given === 'a certificate' ? authority : otherAuthority;
    const identity = issueCertificate({ commonName: 'carol', days: 1 }, issuer, environment);
    const ssl = given === 'no certificate' ? trusting : presenting(identity);
    const result = await topicsOf(kafka(running, { ssl }));
    if (expected instanceof RegExp) expect(result).toMatch(expected);
    else expect(result).toEqual(expected);
  });
});

test.each([
  ['TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384', 'TLSv1.2'],
  ['TLS_AES_256_GCM_SHA384', 'TLSv1.3'],
])('only the cipher suite %s is accepted if ssl.cipher.suites contains no other', async (suite, version) => {
  const { port } = await broker({ config: { ...tlsConfig, ...listeners('SSL'), 'ssl.cipher.suites': suite } });
  const socket = connect({ port, host: '127.0.0.1', ca: authority.certificatePem });
  await once(socket, 'secureConnect');
  expect([socket.getCipher().standardName, socket.getProtocol()]).toEqual([suite, version]);
  socket.destroy();
});

describe('SASL', () => {
  const plainConfig = {
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.sasl_ssl.plain.sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="wonder land";',
  };

  test('PLAIN', async () => {
    const running = await broker({ config: { ...tlsConfig, ...plainConfig, ...listeners('SASL_SSL') } });
    const sign = (username: string, password: string) =>
      topicsOf(kafka(running, { ssl: trusting, sasl: { mechanism: 'plain', username, password } }));
    expect(await sign('alice', 'wonder land')).toEqual([]);
    expect(await sign('alice', 'wonder')).toMatch(/Invalid username or password/);
    expect(await sign('bob', 'wonder land')).toMatch(/Invalid username or password/);
  });
});

describe('SCRAM', () => {
  test('users that an admin creates can authenticate immediately, until they are deleted', async () => {
    const jaas = 'org.apache.kafka.common.security.scram.ScramLoginModule required;';
    const running = await broker({
      config: {
        ...listeners('SASL_PLAINTEXT'),
        'sasl.enabled.mechanisms': 'SCRAM-SHA-256,SCRAM-SHA-512',
        'listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config': jaas,
        'listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config': jaas,
      },
      users: { alice: 'wonderland' },
    });
    for (const mechanism of ['scram-sha-256', 'scram-sha-512'] as const) {
      const sign = (username: string, password: string) =>
        topicsOf(kafka(running, { sasl: { mechanism, username, password } as SASLOptions }));
      expect(await sign('alice', 'wonderland')).toEqual([]);
      expect(await sign('alice', 'other')).toMatch(/invalid credentials with SASL mechanism SCRAM/);
      expect(await sign('bob', 'other')).toMatch(/invalid credentials with SASL mechanism SCRAM/);
    }
  });
});

test('a user can create, describe and expire a delegation token', async () => {
  const running = await broker({ security: true, config: { 'delegation.token.secret.key': 'made up' } });
  const { ca = '', username = '', password = '' } = running.security ?? {};
  const signedIn = await client(running, ca, { username, password });
  const created = await signedIn.request(CreateDelegationToken, 3, {
    ownerPrincipalType: null,
    ownerPrincipalName: null,
    renewers: [],
    maxLifetimeMs: -1,
  });
  expect(created).toMatchObject({ errorCode: 0, principalName: username });
  const { tokens } = await signedIn.request(DescribeDelegationToken, 3, { owners: null });
  expect(tokens).toMatchObject([{ tokenId: created.tokenId, hmac: created.hmac }]);
  const expiry = { hmac: created.hmac, expiryTimePeriodMs: -1 };
  expect(await signedIn.request(ExpireDelegationToken, 2, expiry)).toMatchObject({ errorCode: 0 });
  expect(await signedIn.request(ExpireDelegationToken, 2, expiry)).toMatchObject({ errorCode: 62 });
  signedIn.close();
});

test('a listener gets a new certificate without a restart, for the same name and hosts only', async () => {
  const running = await broker({ config: { ...tlsConfig, ...listeners('SSL') } });
  const admin = kafka(running, { ssl: trusting }).admin();
  await admin.connect();
  const replaceBy = ({ keyPem, certificatePem }: Identity) =>
    admin.alterConfigs({
      validateOnly: false,
      resources: [
        {
          type: ConfigResourceTypes.BROKER,
          name: '1',
          configEntries: [
            { name: 'listener.name.ssl.ssl.keystore.type', value: 'PEM' },
            { name: 'listener.name.ssl.ssl.keystore.key', value: keyPem },
            { name: 'listener.name.ssl.ssl.keystore.certificate.chain', value: certificatePem },
          ],
        },
      ],
    });
  const subject = { commonName: 'localhost', hosts: ['localhost', '127.0.0.1'], days: 1 };
  await replaceBy(issueCertificate(subject, otherAuthority, environment));
  expect(await topicsOf(kafka(running, { ssl: trusting }))).toMatch(/certificate/);
  expect(await topicsOf(kafka(running, { ssl: { ca: [otherAuthority.certificatePem] } }))).toEqual([]);
  const elsewhere = issueCertificate({ ...subject, hosts: ['elsewhere'] }, otherAuthority, environment);
  await expect(replaceBy(elsewhere)).rejects.toMatchObject({ type: 'INVALID_REQUEST' });
  await admin.disconnect();
});

test('an invalid key is refused with the reason', async () => {
  const { port } = await broker({ config: { ...tlsConfig, ...listeners('SSL') } });
  const socket = connect({ port, host: '127.0.0.1', ca: authority.certificatePem });
  await once(socket, 'secureConnect');
  const wire = WireClient.over(socket);
  const configs = [{ name: 'listener.name.ssl.ssl.keystore.key', configOperation: 0, value: 'no key' }];
  const resources = [{ resourceType: ConfigResourceTypes.BROKER, resourceName: '1', configs }];
  const { responses } = await wire.request(IncrementalAlterConfigs, 1, { resources, validateOnly: false });
  expect(responses).toMatchObject([{ errorCode: 42, errorMessage: expect.stringContaining('listener SSL: ') }]);
  wire.close();
});

describe('a broker does not start with', () => {
  test.each([
    ['TLS without a certificate', listeners('SSL'), /listener SSL needs a certificate: set ssl.keystore.location/],
    [
      'Kerberos, the default of Apache Kafka',
      listeners('SASL_PLAINTEXT'),
      /sasl.enabled.mechanisms has GSSAPI \(Kerberos\) .* which Ottla does not support/,
    ],
    [
      'cipher suites of another TLS version',
      {
        ...{ ...tlsConfig, ...listeners('SSL') },
        'ssl.enabled.protocols': 'TLSv1.3',
        'ssl.cipher.suites': 'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384',
      },
      /ssl.cipher.suites has no suite for TLSv1.3/,
    ],
    [
      'a Java callback class',
      {
        ...listeners('SASL_PLAINTEXT'),
        'sasl.enabled.mechanisms': 'PLAIN',
        'listener.name.sasl_plaintext.plain.sasl.jaas.config':
          'org.apache.kafka.common.security.plain.PlainLoginModule required;',
        'listener.name.sasl_plaintext.plain.sasl.server.callback.handler.class': 'com.example.Handler',
      },
      /com.example.Handler, a Java class that Ottla cannot run/,
    ],
    [
      'a Java principal builder of one listener',
      { ...tlsConfig, ...listeners('SSL'), 'listener.name.ssl.principal.builder.class': 'com.example.Builder' },
      /com.example.Builder, a Java class that Ottla cannot run/,
    ],
    [
      'a Java principal builder for an authorizer, without TLS and SASL',
      {
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'principal.builder.class': 'com.example.Builder',
      },
      /com.example.Builder, a Java class that Ottla cannot run/,
    ],
  ])('%s', async (_, config, why) => {
    await expect(broker({ config })).rejects.toThrow(why);
  });
});

test('startBroker generates keys and a password', async () => {
  const running = await broker({ security: true, users: { alice: 'wonder "land"' } });
  const { ca = '', username = '', password = '' } = running.security ?? {};
  const sign = (user: string, secret: string) =>
    topicsOf(kafka(running, { ssl: { ca }, sasl: { mechanism: 'plain', username: user, password: secret } }));
  expect(await sign(username, password)).toEqual([]);
  expect(await sign('alice', 'wonder "land"')).toEqual([]);
  expect(await sign(username, 'other')).toMatch(/Invalid username or password/);
});
