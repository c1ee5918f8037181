/** Trust stores, PEM as people save it, and the certificates of outgoing connections. */
import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { connect as connectPlain, type AddressInfo } from 'node:net';
import { Duplex } from 'node:stream';
import { connect as connectTls, createServer, type TLSSocket } from 'node:tls';
import { describe, expect, test } from '@jest/globals';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import {
  Certificate,
  ExtendedKeyUsage,
  Extension,
  id_ce_extKeyUsage,
  id_kp_serverAuth,
  SubjectPublicKeyInfo,
} from '@peculiar/asn1-x509';
import { issueCertificate, type Identity } from '../../src/security/authentication/certificates/index.ts';
import {
  readClientTls,
  readJaas,
  secureConnect,
  SecuritySettingsError,
} from '../../src/security/authentication/index.ts';
import { readPemCertificates, toPem } from '../../src/security/authentication/stores/pem.ts';
import { MemoryFileSystem, RecordingLogger, silentLogger, systemClock, systemRandom } from '../../src/base/index.ts';
import { readNodeSettings } from '../../src/broker/index.ts';
import { openSecurity } from '../../src/broker/security.ts';
import { NodeClient } from '../../src/adapters/network/index.ts';
import { emptyImage } from '../../src/metadata/index.ts';
import { Metadata } from '../../src/wire/messages/index.ts';
import { broker } from '../support/broker.ts';
import { fc } from '../support/fast-check.ts';
import { controller } from '../support/quorum.ts';
import { until } from '../support/until.ts';

type Settings = Readonly<Record<string, string>>;

const environment = { clock: systemClock, random: systemRandom };
const issue = (commonName: string, issuer?: Identity, more: object = {}): Identity =>
  issueCertificate({ commonName, hosts: ['localhost', '127.0.0.1'], days: 1, ...more }, issuer, environment);
const root = issue('root');
const server = issue('server', root);
const carol = issue('carol', root);

const fs = new MemoryFileSystem();
fs.makeDirectory('/keys');
const read = (settings: Settings) => readClientTls(new Map(Object.entries(settings)), fs);
const keysOf = ({ keyPem, certificatePem }: Identity): Settings => ({
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': keyPem,
  'ssl.keystore.certificate.chain': certificatePem,
});
const trusting = ({ certificatePem }: Identity): Settings => ({
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.certificates': certificatePem,
});
const LISTENER = { listeners: 'SSL://127.0.0.1:0', 'security.inter.broker.protocol': 'SSL', ...keysOf(server) };

async function connects(ofBroker: Settings, ofClient: Settings): Promise<boolean> {
  const { port } = await broker({ config: { ...LISTENER, ...ofBroker } });
  const connect = secureConnect({ tls: read({ ...trusting(root), ...ofClient }), login: undefined });
  const client = new NodeClient({ host: '127.0.0.1', port, clientId: 'test', connect, clock: systemClock });
  const version = await client.versionOf(Metadata, { timeoutMs: 30_000 }).catch(() => undefined);
  client.close();
  return version !== undefined;
}

test('a key store with a short key is refused with the remedy, except by a broker for tests', async () => {
  const certificate = AsnConvert.parse(readPemCertificates(server.certificatePem)[0] as Buffer, Certificate);
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 768 });
  const keyInfo = publicKey.export({ type: 'spki', format: 'der' });
  certificate.tbsCertificate.subjectPublicKeyInfo = AsnConvert.parse(keyInfo, SubjectPublicKeyInfo);
  const certificatePem = toPem('CERTIFICATE', Buffer.from(AsnConvert.serialize(certificate)));
  const weak = keysOf({
    ...server,
    certificatePem,
    keyPem: String(privateKey.export({ type: 'pkcs8', format: 'pem' })),
  });
  expect(() => read(weak)).toThrow('the key is too short; issue the certificate again');
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (text: string) => void warnings.push(text) };
  const { config, listeners } = readNodeSettings(new Map(Object.entries({ ...LISTENER, ...weak })), {
    wildcardHost: 'localhost',
  });
  const services = { ...environment, logger, image: () => emptyImage('') };
  await expect(openSecurity(config, listeners, services)).rejects.toThrow('the key is too short');
  await openSecurity(config, listeners, { ...services, isForTests: true });
  expect(warnings).toEqual([expect.stringMatching(/only a broker for tests accepts .* too short/)]);
  const { port } = await broker({ config: { ...LISTENER, ...weak } });
  const socket = connectTls({ port, host: '127.0.0.1', rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  socket.destroy();
});

describe('a trust store with one certificate that is no authority', () => {
  const expired = issue('carol', root, { days: -0.5 });
  test.each([
    ['that certificate', true, carol, carol],
    ['another one of the same name and issuer', false, carol, issue('carol', root)],
    ['one that it has signed', false, carol, issue('admin', carol)],
    ['that certificate after its expiry', false, expired, expired],
  ])('accepts %s: %s', async (_, isAccepted, trusted, peer) => {
    expect(await connects({ ...trusting(trusted), 'ssl.client.auth': 'required' }, keysOf(peer))).toBe(isAccepted);
    expect(await connects(keysOf(peer), trusting(trusted))).toBe(isAccepted);
  });

  test('still refuses a client without a certificate', async () => {
    expect(await connects({ ...trusting(carol), 'ssl.client.auth': 'required' }, {})).toBe(false);
  });
});

/** The certificate with serverAuth as its only extended key usage, signed by `root`. */
function onlyForServers(identity: Identity): Identity {
  const certificate = AsnConvert.parse(readPemCertificates(identity.certificatePem)[0] as Buffer, Certificate);
  const { extensions = [] } = certificate.tbsCertificate;
  const extnValue = new OctetString(AsnConvert.serialize(new ExtendedKeyUsage([id_kp_serverAuth])));
  const others = extensions.filter(({ extnID }) => extnID !== id_ce_extKeyUsage);
  extensions.splice(0, Infinity, ...others, new Extension({ extnID: id_ce_extKeyUsage, extnValue }));
  const signature = sign('sha256', Buffer.from(AsnConvert.serialize(certificate.tbsCertificate)), root.key);
  certificate.signatureValue = new Uint8Array(signature).buffer;
  return { ...identity, certificatePem: toPem('CERTIFICATE', Buffer.from(AsnConvert.serialize(certificate))) };
}

test("as in Java, the extended key usage of a client's certificate counts, and that of a trusted authority does not", async () => {
  const listener = { ...trusting(onlyForServers(root)), 'ssl.client.auth': 'required' };
  expect(await connects(listener, keysOf(carol))).toBe(true);
  expect(await connects(listener, keysOf(onlyForServers(carol)))).toBe(false);
  expect(await connects(listener, keysOf(issue('mallory', issue('root'))))).toBe(false);
});

test.each(['TLSv1.2', 'TLSv1.3'] as const)(
  'with %s, an untrusted certificate is a failed sign-in, and a client that leaves during the handshake is none',
  async (maxVersion) => {
    const logger = new RecordingLogger();
    const config = { ...LISTENER, ...trusting(root), 'ssl.client.auth': 'required' };
    const { port } = await broker({ config, logger });
    const audited = () =>
      logger.lines.filter(({ message }) => message === 'audit').map(({ fields }) => JSON.stringify(fields));
    const leaving = connectPlain(port, '127.0.0.1').resume();
    // It sends the first message of the handshake, and closes.
    const write = (hello: Buffer): void => void leaving.end(hello);
    connectTls({ socket: new Duplex({ read() {}, write }), maxVersion });
    await once(leaving, 'close');
    const { keyPem: key, certificatePem: cert } = issue('mallory', issue('other root'));
    connectTls({ host: '127.0.0.1', port, ca: root.certificatePem, key, cert, maxVersion })
      .on('error', () => {})
      .resume();
    await until(() => audited().length > 0);
    expect(audited()).toEqual([expect.stringContaining("the client's certificate is not trusted")]);
  },
);

test('a client compares the host name, whichever certificate it trusts', async () => {
  const other = issue('other', root, { hosts: ['other.invalid'] });
  for (const trusted of [root, other]) expect(await connects(keysOf(other), trusting(trusted))).toBe(false);
  expect(await connects(keysOf(other), { 'ssl.endpoint.identification.algorithm': '' })).toBe(true);
});

test('old versions and suites may be listed, but are not offered', async () => {
  const old = {
    'ssl.enabled.protocols': 'TLSv1.2,TLSv1.1,TLSv1',
    'ssl.cipher.suites': 'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,SSL_RSA_WITH_3DES_EDE_CBC_SHA',
  };
  expect(await connects(old, {})).toBe(true);
  expect(read(old)).toMatchObject({ minVersion: 'TLSv1.2', ciphers: 'ECDHE-ECDSA-AES256-GCM-SHA384' });
  expect(() => read({ 'ssl.enabled.protocols': 'TLSv1.1' })).toThrow('only TLSv1.2 and TLSv1.3');
});

test.each([
  ['brokers', 'ssl'],
  ['controllers', 'controller'],
] as const)('connections to %s have SNI and the reloaded certificate', async (to, listener) => {
  const given = {
    ...LISTENER,
    ...trusting(root),
    'process.roles': 'broker',
    'node.id': '1',
    'controller.quorum.bootstrap.servers': 'unused.invalid:1',
    'listener.security.protocol.map': 'SSL:SSL,CONTROLLER:SSL',
  };
  const { config, listeners } = readNodeSettings(new Map(Object.entries(given)), { wildcardHost: 'localhost' });
  const quorum = await controller();
  const security = await openSecurity(config, listeners, {
    ...environment,
    logger: silentLogger,
    image: () => quorum.image(),
  });
  const renewed = issue('server', root);
  const changes = Object.entries(keysOf(renewed)).map(
    ([name, value]) => [`listener.name.${listener}.${name}`, value] as const,
  );
  security.reload(config.with({ brokerOverrides: new Map(changes) }));
  const peer = createServer({
    key: server.keyPem,
    cert: server.certificatePem,
    ca: root.certificatePem,
    requestCert: true,
  });
  await once(peer.listen(0, 'localhost'), 'listening');
  const accepted = once(peer, 'secureConnection');
  const link = await security.connect[to](
    { host: 'localhost', port: (peer.address() as AddressInfo).port },
    { data: () => {}, closed: () => {} },
  );
  const [socket] = (await accepted) as [TLSSocket & { readonly servername: string }];
  const shown = [socket.servername, socket.getPeerX509Certificate()?.toString()];
  socket.destroy();
  link.close();
  peer.close();
  expect(shown).toEqual(['localhost', renewed.certificatePem]);
});

describe('PEM', () => {
  const encrypted = (type: 'pkcs8' | 'sec1', cipher: string): string =>
    server.key.export({ format: 'pem', type, cipher, passphrase: 'sesame' }).toString();
  const keys = [
    server.keyPem,
    encrypted('pkcs8', 'aes-256-cbc'),
    encrypted('sec1', 'aes-256-cbc'),
    encrypted('sec1', 'des-ede3-cbc'),
  ];
  const fromFile = (content: string | Buffer, more: Settings = { 'ssl.key.password': 'sesame' }) => {
    fs.replaceFile('/keys/server.pem', content);
    return read({ 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': '/keys/server.pem', ...more });
  };

  test.each(['\r\n', '\r', '\n    ', ' ', '', '\\n'])(
    'may have %j between its lines, in UTF-8 or UTF-16',
    (separator) => {
      for (const key of keys)
        for (const encoding of ['utf8', 'utf16le'] as const) {
          const text = `\ufeffBag Attributes\n${server.certificatePem}${key}`.replaceAll('\n', separator);
          expect(fromFile(Buffer.from(text, encoding))).toMatchObject({
            key: server.keyPem,
            cert: server.certificatePem,
          });
        }
    },
  );

  test('that cannot be used is refused with the cause', () => {
    for (const key of keys.slice(1)) {
      expect(() => fromFile(key + server.certificatePem, {})).toThrow('no password is set');
      expect(() => fromFile(key + server.certificatePem, { 'ssl.key.password': 'other' })).toThrow(
        'the password is wrong',
      );
    }
    expect(() => fromFile(server.keyPem + server.certificatePem.slice(0, 200))).toThrow(
      '-----END CERTIFICATE----- is missing',
    );
    expect(() => fromFile(server.keyPem, { 'ssl.keystore.type': 'JKS' })).toThrow('set ssl.keystore.type=PEM');
  });

  test('with any damage is read, or refused as a setting', async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...keys), fc.nat(1000), fc.nat(8), fc.string(), (key, at, removed, inserted) => {
        const whole = key + server.certificatePem;
        const text = whole.slice(0, at) + inserted + whole.slice(at + removed);
        const damaged = { ...server, keyPem: text, certificatePem: text };
        try {
          read({ ...keysOf(damaged), ...trusting(damaged), 'ssl.key.password': 'sesame' });
        } catch (error) {
          expect(error).toBeInstanceOf(SecuritySettingsError);
        }
      }),
    );
  });
});

test('comments in a JAAS config change no option', async () => {
  const text = fc.string({ unit: fc.constantFrom('a', '/', '*', '"', "'", '\\', ';', '=', ' ') });
  await fc.assert(
    fc.property(text, text, (password, note) => {
      const jaas = `/* ${note.replaceAll('*', '')} */a.B required // ${note}\n password=${JSON.stringify(password)}; //${note}`;
      expect(readJaas(jaas)).toEqual({ module: 'a.B', options: new Map([['password', password]]) });
    }),
  );
});
