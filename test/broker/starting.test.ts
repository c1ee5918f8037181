import { connect, createServer, type AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import { connectTcp } from '../../src/adapters/network/index.ts';
import { controller, member } from '../support/quorum.ts';

/** A port that was free a moment ago. */
async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  const { port } = server.address() as AddressInfo;
  await new Promise((done) => server.close(done));
  return port;
}

function accepts(port: number): Promise<boolean> {
  return new Promise((done) => {
    const socket = connect(port, '127.0.0.1', () => {
      socket.destroy();
      done(true);
    });
    socket.on('error', () => done(false));
  });
}

test('clients are refused until the broker can answer them, as with Apache Kafka', async () => {
  const port = await freePort();
  const whileStarting: boolean[] = [];
  const { broker } = await member(1, await controller(), {
    configs: { listeners: `PLAINTEXT://127.0.0.1:${port}` },
    connect: async (to, events) => {
      whileStarting.push(await accepts(port));
      return connectTcp(to, events);
    },
  });
  expect(new Set(whileStarting)).toEqual(new Set([false]));
  expect(await accepts(port)).toBe(true);
  expect(broker.addresses).toEqual([{ listener: 'PLAINTEXT', host: '127.0.0.1', port }]);
});
