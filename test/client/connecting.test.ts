/** Connections that take long to open. */
import { once } from 'node:events';
import { createConnection, createServer, type AddressInfo, type Socket } from 'node:net';
import { expect, test } from '@jest/globals';
import { diskFileSystem, SimulatedClock, systemRandom } from '../../src/base/index.ts';
import { connectOf, createClient } from '../../src/client/properties/create-client.ts';
import { connectTcp, NodeClient } from '../../src/adapters/network/index.ts';
import { Metadata } from '../../src/wire/messages/index.ts';
import { broker } from '../support/broker.ts';
import { until } from '../support/until.ts';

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

/** Requests the metadata once within 5 s of simulated time. Each answer takes `answerMs`, and the first three open the connection. */
async function askOverSlowLink(answerMs: number): Promise<unknown> {
  const clock = new SimulatedClock();
  const config = {
    listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
    'security.inter.broker.protocol': 'SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="secret" user_alice="secret";',
  };
  const { port } = await broker({ config });
  const { server, address } = await listen((socket) => {
    const upstream = socket.pipe(createConnection(port, '127.0.0.1')).on('error', () => {});
    upstream.on('data', (bytes: Buffer) => {
      clock.advance(answerMs);
      socket.write(bytes);
    });
  });
  const properties = propertiesOf('SASL_PLAINTEXT').set('bootstrap.servers', `${address.host}:${address.port}`);
  const client = await createClient(properties, environmentOf(clock));
  return client.metadata([], { timeoutMs: 5_000, isRepeated: false }).finally(() => {
    client.close();
    server.close();
  });
}

test('a slow sign-in may take more than half of the time of a call', async () => {
  expect(await askOverSlowLink(1_000)).toMatchObject({ brokers: [{}] });
});

test('a slow sign-in may not take more than the time of a call', async () => {
  await expect(askOverSlowLink(1_900)).rejects.toThrow('did not answer MetadataRequest');
});
