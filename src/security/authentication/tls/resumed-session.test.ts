import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { connect, type SecureVersion, type TLSSocket } from 'node:tls';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { MemoryFileSystem, systemClock, systemRandom } from '../../../base/index.ts';
import { BrokerConfig, standaloneProperties } from '../../../config/index.ts';
import { issueCertificate } from '../certificates/index.ts';
import { TlsAcceptor, type Secured } from './tls-acceptor.ts';
import { readTlsSettings } from './tls-settings.ts';

const environment = { clock: systemClock, random: systemRandom };
const authority = issueCertificate({ commonName: 'Test CA', days: 1 }, undefined, environment);
const own = issueCertificate({ commonName: 'localhost', hosts: ['localhost'], days: 1 }, authority, environment);
const carol = issueCertificate({ commonName: 'carol', days: 1 }, authority, environment);
const server = createServer({ pauseOnConnect: true });

beforeAll(async () => {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
});
afterAll(() => void server.close());

test.each(['required', 'requested'].flatMap((auth) => ['TLSv1.2', 'TLSv1.3'].map((version) => [auth, version])))(
  'with a %s client certificate, a client keeps its user when it resumes a session of %s',
  async (auth, version) => {
    const given = new Map([
      ...standaloneProperties,
      ['ssl.keystore.type', 'PEM'],
      ['ssl.keystore.key', own.keyPem],
      ['ssl.keystore.certificate.chain', own.certificatePem],
      ['ssl.truststore.type', 'PEM'],
      ['ssl.truststore.certificates', authority.certificatePem],
      ['ssl.client.auth', auth],
    ]);
    const { config } = BrokerConfig.from(given);
    const settings = readTlsSettings(config, 'X', { files: new MemoryFileSystem(), hasSasl: false });
    const acceptor = new TlsAcceptor(settings, 10_000);
    const { port } = server.address() as AddressInfo;

    async function connected(session?: Buffer): Promise<{ readonly client: TLSSocket; readonly secured: Secured }> {
      const accepted = once(server, 'connection').then(([socket]) => acceptor.accept(socket as Socket));
      const client = connect({
        ...{ port, host: '127.0.0.1', servername: 'localhost', ca: authority.certificatePem },
        ...{ key: carol.keyPem, cert: carol.certificatePem, maxVersion: version as SecureVersion, session },
      });
      return { client, secured: await accepted };
    }
    const first = await connected();
    const received = once(first.client, 'session');
    first.secured.socket.write('x');
    const [session] = (await received) as [Buffer];
    first.client.destroy();
    const second = await connected(session);
    expect([second.client.isSessionReused(), second.secured.user]).toEqual([true, first.secured.user]);
    expect(first.secured.user).toBe('CN=carol');
    second.client.destroy();
  },
);
