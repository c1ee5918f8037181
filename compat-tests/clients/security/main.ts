/**
 * Connects stock clients with TLS and SASL, with valid and invalid credentials. With `--long`, Apache Kafka must give the same results.
 * Then tests Ottla with incomplete handshakes, wrong passwords and oversized frames.
 */
import { execFile } from 'node:child_process';
import { deepStrictEqual, match, ok } from 'node:assert';
import { rmSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import { diskFileSystem } from '../../../src/base/index.ts';
import { BrokerConfig, standaloneProperties } from '../../../src/config/index.ts';
import { readTlsSettings } from '../../../src/security/authentication/index.ts';
import { answersApiVersions, Broker, freePort, type BrokerKind } from '../../support/brokers.ts';
import { Tally } from '../../support/tally.ts';
import { compiledJava, confluentRegistryPython } from '../../support/toolchain.ts';
import { checkEncryptedKeys } from './encrypted-keys.ts';
import { checkTrust } from './trust.ts';
import { makeStores, PASSWORD } from './stores.ts';

const { long } = parseArgs({ options: { long: { type: 'boolean', default: false } } }).values;
const run = promisify(execFile);
const tally = new Tally('security');
const stores = makeStores();
const fileHere = (file: string): string => join(import.meta.dirname, file);
const jaas = 'org.apache.kafka.common.security';

for (const [name, [type, path]] of Object.entries(stores.keyStores)) {
  for (const [trustType, trustPath] of Object.entries(stores.trustStores)) {
    await tally.check(`Ottla reads key store ${name} and trust store ${trustType}`, () => {
      const properties = new Map([
        ...standaloneProperties,
        ['ssl.keystore.type', type],
        ['ssl.keystore.location', path],
        ['ssl.keystore.password', PASSWORD],
        ['ssl.truststore.type', trustType],
        ['ssl.truststore.location', trustPath],
        ['ssl.truststore.password', PASSWORD],
      ]);
      const { config } = BrokerConfig.from(properties);
      const settings = readTlsSettings(config, 'SSL', { files: diskFileSystem, hasSasl: false });
      ok(settings.key?.includes('PRIVATE KEY'));
      deepStrictEqual(settings.trust?.pem.length, 1);
    });
  }
}

await checkEncryptedKeys(tally, stores.server);
await checkTrust(tally, stores.folder);

interface Ports {
  readonly SSL: number;
  readonly MTLS: number;
  readonly SASL_SSL: number;
  readonly SASL_PLAINTEXT: number;
  readonly CONTROLLER: number;
}

/** Starts a broker with a listener for each security protocol, and one that requires client certificates. */
async function start(kind: BrokerKind): Promise<{ broker: Broker; ports: Ports }> {
  const ports = {
    SSL: await freePort(),
    MTLS: await freePort(),
    SASL_SSL: await freePort(),
    SASL_PLAINTEXT: await freePort(),
    CONTROLLER: await freePort(),
  };
  const { CONTROLLER, ...forClients } = ports;
  const listeners = Object.entries(forClients).map(([name, port]) => `${name}://127.0.0.1:${port}`);
  const advertised = ['PLAINTEXT://127.0.0.1:{port}', ...listeners].join(',');
  const [, keytoolStore] = stores.keyStores.JKS;
  const broker = await Broker.start(kind, {
    listeners: `${advertised},CONTROLLER://127.0.0.1:${CONTROLLER}`,
    'advertised.listeners': advertised,
    'controller.quorum.voters': `1@127.0.0.1:${CONTROLLER}`,
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,SSL:SSL,MTLS:SSL,SASL_SSL:SASL_SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'listener.name.ssl.ssl.keystore.type': 'JKS',
    'listener.name.ssl.ssl.keystore.location': keytoolStore,
    'listener.name.ssl.ssl.keystore.password': PASSWORD,
    'listener.name.ssl.ssl.cipher.suites': 'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384',
    'listener.name.ssl.ssl.enabled.protocols': 'TLSv1.2',
    'listener.name.mtls.ssl.keystore.type': 'PEM',
    'listener.name.mtls.ssl.keystore.location': stores.server,
    'listener.name.mtls.ssl.truststore.type': 'PKCS12',
    'listener.name.mtls.ssl.truststore.location': stores.trustStores.PKCS12,
    'listener.name.mtls.ssl.truststore.password': PASSWORD,
    'listener.name.mtls.ssl.client.auth': 'required',
    'listener.name.sasl_ssl.ssl.keystore.type': 'PEM',
    'listener.name.sasl_ssl.ssl.keystore.location': stores.server,
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
    ...Object.fromEntries(
      ['sasl_ssl', 'sasl_plaintext'].flatMap((listener) => [
        [
          `listener.name.${listener}.plain.sasl.jaas.config`,
          `${jaas}.plain.PlainLoginModule required user_alice="wonderland";`,
        ],
        [`listener.name.${listener}.scram-sha-256.sasl.jaas.config`, `${jaas}.scram.ScramLoginModule required;`],
        [`listener.name.${listener}.scram-sha-512.sasl.jaas.config`, `${jaas}.scram.ScramLoginModule required;`],
        [
          `listener.name.${listener}.oauthbearer.sasl.jaas.config`,
          `${jaas}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";`,
        ],
      ]),
    ),
  });
  return { broker, ports };
}

/** What the two client programs print. */
const ACCEPTED = /^ok$/;
const REFUSED_BY_TLS = /^(SslAuthenticationException|TimeoutException|refused)$/;
const REFUSED_BY_SASL = /^(SaslAuthenticationException|refused)$/;

type Config = Readonly<Record<string, string>>;
/** A connection to test, with the configs of both clients. */
interface Case {
  readonly name: string;
  readonly java: Config;
  readonly librdkafka: Config;
}

function cases(ports: Ports): (Case & { readonly expected: RegExp })[] {
  const at = (listener: keyof Ports): Config => ({ 'bootstrap.servers': `127.0.0.1:${ports[listener]}` });
  const tls = (name: string, listener: 'SSL' | 'MTLS', ca: string, identity?: string): Case => ({
    name,
    java: {
      ...at(listener),
      'security.protocol': 'SSL',
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': ca,
      ...(identity !== undefined && { 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': identity }),
    },
    librdkafka: {
      ...at(listener),
      'security.protocol': 'ssl',
      'ssl.ca.location': ca,
      ...(identity !== undefined && { 'ssl.certificate.location': identity, 'ssl.key.location': identity }),
    },
  });
  const sasl = (
    name: string,
    listener: 'SASL_SSL' | 'SASL_PLAINTEXT',
    mechanism: string,
    user: string,
    password: string,
  ): Case => {
    const module = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule';
    return {
      name: `${mechanism} over ${listener}: ${name}`,
      java: {
        ...at(listener),
        'security.protocol': listener,
        'sasl.mechanism': mechanism,
        'sasl.jaas.config': `${jaas}.${module} required username="${user}" password="${password}";`,
        'ssl.truststore.type': 'PEM',
        'ssl.truststore.location': stores.ca,
      },
      librdkafka: {
        ...at(listener),
        'security.protocol': listener.toLowerCase(),
        'sasl.mechanism': mechanism,
        'sasl.username': user,
        'sasl.password': password,
        ...(listener === 'SASL_SSL' && { 'ssl.ca.location': stores.ca }),
      },
    };
  };
  const expecting = (expected: RegExp, list: readonly Case[]) => list.map((each) => ({ ...each, expected }));
  return [
    ...expecting(ACCEPTED, [
      tls('TLS 1.2 with one of Java’s ciphers', 'SSL', stores.ca),
      tls('a trusted client certificate', 'MTLS', stores.ca, stores.client),
      sasl('the right password', 'SASL_SSL', 'PLAIN', 'alice', 'wonderland'),
      sasl('the right password', 'SASL_PLAINTEXT', 'SCRAM-SHA-256', 'bob', 'second'),
      sasl('the right password', 'SASL_SSL', 'SCRAM-SHA-512', 'bob', 'second'),
    ]),
    ...expecting(REFUSED_BY_TLS, [
      tls('TLS with a certificate of an untrusted authority', 'SSL', stores.otherCa),
      tls('no client certificate', 'MTLS', stores.ca),
      tls('an untrusted client certificate', 'MTLS', stores.ca, stores.untrustedClient),
    ]),
    ...expecting(REFUSED_BY_SASL, [
      sasl('a wrong password', 'SASL_SSL', 'PLAIN', 'alice', 'other'),
      sasl('the password before its change', 'SASL_SSL', 'SCRAM-SHA-512', 'bob', 'first'),
      sasl('an unknown user', 'SASL_PLAINTEXT', 'SCRAM-SHA-256', 'nobody', 'second'),
    ]),
  ];
}

/** Runs a client program, which connects once with each entry of the list. Returns `ok` or the name of the error for each. */
async function results(command: string, args: readonly string[], list: readonly object[]): Promise<string[]> {
  const file = join(stores.folder, 'cases.json');
  writeFileSync(file, JSON.stringify(list));
  const { stdout } = await run(command, [...args, file], { timeout: 280_000 });
  const found = [...stdout.matchAll(/^result (.+)$/gm)].map(([, result = '']) => result);
  if (found.length !== list.length) throw new Error(`${found.length} results of ${list.length} connections: ${stdout}`);
  return found;
}

const java = ['-cp', await compiledJava([fileHere('SecurityClient.java')]), 'SecurityClient'];
const python = await confluentRegistryPython();

interface Outcome {
  readonly name: string;
  readonly result: string;
  readonly expected: RegExp;
}

async function connectAll(broker: Broker, ports: Ports): Promise<Outcome[]> {
  const list = cases(ports);
  const users = ['first', 'second'].map((password) => ({
    name: `a user gets its ${password} password`,
    expected: ACCEPTED,
    entry: { config: { 'bootstrap.servers': broker.address }, user: 'bob', password },
  }));
  const config = {
    'bootstrap.servers': `127.0.0.1:${ports.SASL_PLAINTEXT}`,
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'OAUTHBEARER',
    'sasl.jaas.config': `${jaas}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="dev";`,
  };
  const forJava = [
    ...users,
    { name: 'OAUTHBEARER, unsecured', expected: ACCEPTED, entry: { config } },
    ...list.map((each) => ({ ...each, entry: { config: each.java } })),
  ];
  const byJava = await results(
    'java',
    java,
    forJava.map(({ entry }) => entry),
  );
  const byPython = await results(
    python,
    [fileHere('client.py')],
    list.map((each) => ({ config: each.librdkafka })),
  );
  return [
    ...forJava.map(({ name, expected }, i) => ({ name: `java: ${name}`, result: byJava[i] ?? '', expected })),
    ...list.map(({ name, expected }, i) => ({ name: `librdkafka: ${name}`, result: byPython[i] ?? '', expected })),
  ];
}

const ottla = await start('ottla');
const outcomes = await connectAll(ottla.broker, ottla.ports);
for (const { name, result, expected } of outcomes)
  await tally.check(`${name}: ${result}`, () => match(result, expected));
await testOverload(ottla.broker, ottla.ports);
await ottla.broker.dispose();

if (long) {
  const { broker, ports } = await start('apache');
  const original = await connectAll(broker, ports);
  await broker.dispose();
  // Node closes the connection of a client with an untrusted certificate without a TLS alert (docs/operating/security.md), so the
  // client retries until its timeout.
  const intendedDifferences = new Map([['java: an untrusted client certificate', 'TimeoutException']]);
  for (const [i, { name, result }] of outcomes.entries())
    await tally.check(`${name}: the result is Apache Kafka's`, () =>
      deepStrictEqual(result, intendedDifferences.get(name) ?? original[i]?.result),
    );
}

/** Tests that the broker responds to other clients, and uses little memory, during incomplete handshakes and many wrong passwords. */
async function testOverload(broker: Broker, ports: Ports): Promise<void> {
  const before = broker.residentMiB;
  const open = (port: number, bytes: Buffer): Socket => {
    const socket = connect(port, '127.0.0.1', () => socket.write(bytes));
    return socket.on('error', () => {}).on('data', () => {});
  };
  await tally.check('the broker responds to other clients during 1,000 incomplete handshakes', async () => {
    const incompleteHello = Buffer.from('16030100c8010000c40303', 'hex');
    const sockets = Array.from({ length: 1_000 }, (_, i) => open(i % 2 ? ports.SSL : ports.SASL_SSL, incompleteHello));
    await sleep(2_000);
    ok(await answersApiVersions(broker.port));
    ok(await answersApiVersions(ports.SASL_PLAINTEXT));
    for (const socket of sockets) socket.destroy();
  });
  await tally.check('the broker responds to other clients during 1,000 wrong passwords per second', async () => {
    const frame = (apiKey: number, version: number, body: Buffer): Buffer => {
      const head = Buffer.alloc(14);
      head.writeInt32BE(10 + body.length);
      head.writeInt16BE(apiKey, 4);
      head.writeInt16BE(version, 6);
      head.writeInt16BE(-1, 12);
      return Buffer.concat([head, body]);
    };
    const token = Buffer.from('\0alice\0guess');
    const size = Buffer.alloc(4);
    size.writeInt32BE(token.length);
    const attempt = Buffer.concat([
      frame(17, 1, Buffer.from('\0\x05PLAIN')),
      frame(36, 0, Buffer.concat([size, token])),
    ]);
    let closed = 0;
    for (let second = 0; second < 5; second++) {
      for (let i = 0; i < 1_000; i++) open(ports.SASL_PLAINTEXT, attempt).on('close', () => closed++);
      await sleep(1_000);
      ok(await answersApiVersions(broker.port));
    }
    for (let waited = 0; waited < 60 && closed < 5_000; waited++) await sleep(1_000);
    ok(closed === 5_000, `${closed} of 5000 connections were closed`);
  });
  await tally.check('a frame larger than sasl.server.max.receive.size closes the connection', async () => {
    const socket = open(ports.SASL_PLAINTEXT, Buffer.from('00090000', 'hex'));
    await new Promise((done) => socket.on('close', done));
  });
  await tally.check('the memory of the broker grows by less than 300 MiB', () => {
    const grownMiB = broker.residentMiB - before;
    console.log(`   ${Math.round(grownMiB)} MiB more`);
    ok(grownMiB < 300, `${grownMiB} MiB more`);
  });
}

rmSync(stores.folder, { recursive: true });
tally.close();
