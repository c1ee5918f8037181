import { EventEmitter, once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { connect as connectTls, Server as TlsServer } from 'node:tls';
import { afterEach, expect, jest, test } from '@jest/globals';
import { MemoryFileSystem, systemClock, systemRandom } from '../../../base/index.ts';
import { BrokerConfig, standaloneProperties } from '../../../config/index.ts';
import { issueCertificate } from '../certificates/index.ts';
import { TlsAcceptor } from './tls-acceptor.ts';
import { readTlsSettings } from './tls-settings.ts';

async function listening(): Promise<{ readonly server: Server; readonly port: number }> {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}

function acceptorWith(maxIdleMs: number): TlsAcceptor {
  const environment = { clock: systemClock, random: systemRandom };
  const { keyPem, certificatePem } = issueCertificate({ commonName: 'localhost', days: 1 }, undefined, environment);
  const given = new Map([
    ...standaloneProperties,
    ['ssl.keystore.type', 'PEM'],
    ['ssl.keystore.key', keyPem],
    ['ssl.keystore.certificate.chain', certificatePem],
  ]);
  const { config } = BrokerConfig.from(given);
  const settings = readTlsSettings(config, 'X', { files: new MemoryFileSystem(), hasSasl: false });
  return new TlsAcceptor(settings, maxIdleMs);
}

// Only on Linux can Node bind two client sockets to the same local port.
const onLinux = process.platform === 'linux' ? test : test.skip;

onLinux('a client can connect from one port to two listeners with the same keys at once', async () => {
  const acceptor = acceptorWith(10_000);

  /** Opens a listener, and connects to it without a handshake. */
  async function connected(localPort: number) {
    const { server, port } = await listening();
    const accepted = once(server, 'connection').then(([socket]) => acceptor.accept(socket as Socket));
    const socket = connect({ host: '127.0.0.1', port, localAddress: '127.0.0.1', localPort });
    await once(socket, 'connect');
    return { server, port, accepted, socket };
  }
  const { server: unused, port: free } = await listening();
  await new Promise((done) => unused.close(done));
  const both = [await connected(free), await connected(free)];
  const clients = both.map(({ socket }) => connectTls({ socket, rejectUnauthorized: false }));
  const ports = await Promise.all(both.map(async ({ accepted }) => (await accepted).socket.localPort));
  expect(ports).toEqual(both.map(({ port }) => port));
  for (const client of clients) client.destroy();
  for (const { server } of both) server.close();
});

const opened: Socket[] = [];
afterEach(() => {
  jest.restoreAllMocks();
  for (const socket of opened.splice(0)) socket.destroy();
});

/** Both ends of a new connection. */
async function socketPair(): Promise<{ readonly client: Socket; readonly accepted: Socket }> {
  const { server, port } = await listening();
  const client = connect(port, '127.0.0.1');
  const [[accepted]] = (await Promise.all([once(server, 'connection'), once(client, 'connect')])) as [[Socket], []];
  server.close();
  opened.push(client, accepted);
  return { client, accepted };
}

test('the handshakes of many clients begin in several turns, and silent clients do not delay them', async () => {
  const acceptor = acceptorWith(-1);
  const pairs = await Promise.all(Array.from({ length: 60 }, socketPair));
  let [inTurn, most] = [0, 0];
  jest.spyOn(TlsServer.prototype, 'emit').mockImplementation(function (
    this: TlsServer,
    event: string | symbol,
    ...rest: unknown[]
  ) {
    if (event === 'connection' && inTurn++ === 0) systemClock.endOfTurn(() => (inTurn = 0));
    most = Math.max(most, inTurn);
    return EventEmitter.prototype.emit.call(this, event, ...rest);
  });
  for (const { accepted } of pairs.splice(0, 20)) acceptor.accept(accepted).catch(() => undefined);
  for (const { client } of pairs) connectTls({ socket: client, rejectUnauthorized: false }).on('error', () => {});
  await Promise.all(pairs.map(({ accepted }) => acceptor.accept(accepted)));
  expect(most).toBeGreaterThan(0);
  expect(most).toBeLessThanOrEqual(8);
});

test.each(['', '\x16'])(
  'a client that sends only %j is refused when it closes, or after the time limit',
  async (sent) => {
    const [closing, waiting] = [await socketPair(), await socketPair()];
    closing.client.end(sent);
    waiting.client.write(sent);
    await expect(acceptorWith(-1).accept(closing.accepted)).rejects.toThrow('TLS handshake');
    await expect(acceptorWith(20).accept(waiting.accepted)).rejects.toThrow('took too long');
  },
);
