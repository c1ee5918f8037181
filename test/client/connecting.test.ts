/** Connections that take long to open. */
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { expect, test } from '@jest/globals';
import { diskFileSystem, SimulatedClock, systemRandom } from '../../src/base/index.ts';
import { connectOf } from '../../src/client/properties/create-client.ts';
import { connectTcp, NodeClient } from '../../src/network/index.ts';
import { Metadata } from '../../src/wire/messages/index.ts';
import { until } from '../kit/until.ts';

const propertiesOf = (protocol: string): Map<string, string> =>
  new Map([
    ['security.protocol', protocol],
    ['sasl.mechanism', 'PLAIN'],
    ['sasl.jaas.config', 'PlainLoginModule required username="alice" password="secret";'],
  ]);

const environmentOf = (clock: SimulatedClock) => ({ fs: diskFileSystem, environment: {}, clock, random: systemRandom });

async function listen(accept: (socket: Socket) => void) {
  const server = createServer((socket) => accept(socket.on('error', () => {})));
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return { server, address: { host: '127.0.0.1', port: (server.address() as AddressInfo).port } };
}

test.each([
  ['the TCP handshake', 'PLAINTEXT'],
  ['the TLS handshake', 'SSL'],
  ['the sign-in', 'SASL_PLAINTEXT'],
])('closing a client aborts %s', async (_, protocol) => {
  const clock = new SimulatedClock();
  let hasWritten = false;
  const { server, address } = await listen((socket) => socket.on('data', () => (hasWritten = true)));
  const connect = await connectOf(propertiesOf(protocol), environmentOf(clock));
  let attempt: Promise<unknown> | undefined;
  const client = new NodeClient({ ...address, clientId: 'c', clock, connect: (...all) => (attempt = connect(...all)) });
  const asked = client.versionOf(Metadata, { timeoutMs: 1 }).catch(() => {});
  if (connect !== connectTcp) await until(() => hasWritten);
  client.close();
  await expect(attempt).rejects.toMatchObject({ name: 'AbortError' });
  await asked;
  await once(server.close(), 'close');
});
