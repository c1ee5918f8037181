/** Load balancers, IPv6, and clients that leak connections. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { afterEach, expect, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import { newFolder } from '../clone/stage.ts';
import { batchOf, broker, client, createTopic, produceTo } from '../support/broker.ts';
import { endAll, ottla, printed, ready, SHELL } from '../support/command.ts';
import { eventually } from '../support/until.ts';

const sockets: Socket[] = [];
afterEach(() => sockets.splice(0).forEach((socket) => socket.destroy()));

async function connected(port: number, host = '127.0.0.1'): Promise<Socket> {
  const socket = connect(port, host).on('error', () => {});
  sockets.push(socket);
  await once(socket, 'connect');
  return socket;
}

const hasIpv6 = Object.values(networkInterfaces()).some((addresses) =>
  addresses?.some(({ address }) => address === '::1'),
);

(hasIpv6 ? test : test.skip)('a listener on 0.0.0.0 serves IPv6 too', async () => {
  const { port } = await broker({
    config: { listeners: 'PLAINTEXT://0.0.0.0:0', 'advertised.listeners': 'PLAINTEXT://localhost:0' },
  });
  for (const host of ['127.0.0.1', '::1']) expect((await connected(port, host)).remoteAddress).toBe(host);
});

test.each([
  ['PROXY TCP4 127.0.0.1 127.0.0.1 1 2\r\n', false],
  ['\r\n\r\n\0\r\nQUIT\n \0\0\0', false],
  ['PROXY UNKNOWN\r\n', true],
])('the log names the PROXY header %j; with TLS: %s', async (header, security) => {
  const logger = new RecordingLogger();
  (await connected((await broker({ logger, security })).port)).write(header);
  await eventually(() => expect(JSON.stringify(logger.lines)).toContain('a PROXY header'));
});

test.each(['end', 'resetAndDestroy'] as const)(
  'a check that leaves after the TLS hello by %s is no failed sign-in',
  async (leave) => {
    const run = ottla([
      'start',
      '--memory',
      '--port',
      '0',
      '--no-metrics',
      '--no-console',
      '--secure',
      newFolder(),
      '--log-level',
      'debug',
    ]);
    const socket = await connected(await ready(run));
    connectTls({ socket: new Duplex({ read() {}, write: (hello: Buffer) => void socket.write(hello) }) });
    await once(socket, 'data');
    socket[leave]();
    await printed(run, /TLS handshake/).finally(endAll);
    expect(run.output()).not.toContain('failed authentication');
  },
);

(process.platform === 'linux' ? test : test.skip)(
  'leaked connections leave the broker descriptors for its files',
  async () => {
    const through = [SHELL, '-c', 'ulimit -n 256; exec "$0" "$@"'];
    const run = ottla(['start', '--port', '0', '--metrics-port', '0', '--no-console', '--data-dir', newFolder()], {
      through,
    });
    try {
      const port = await ready(run);
      const metricsPort = Number((await printed(run, /health are on \S+:(\d+)/))[1]);
      const wire = await client({ port });
      for (let count = 0; count < 300; count++) await Promise.all([connected(port), connected(metricsPort)]);
      await printed(run, /leaks connections/);
      await createTopic(wire, 'orders');
      expect(await produceTo(wire, 'orders', batchOf(['x']))).toMatchObject({ errorCode: 0 });
      for (const socket of sockets) socket.destroy();
      await eventually(async () => createTopic(await client({ port }), 'later'));
    } finally {
      await endAll();
    }
  },
);

(process.platform === 'linux' ? test : test.skip)(
  'clients are served when the logs use most of the limit of open files',
  async () => {
    const through = [SHELL, '-c', 'ulimit -n 512; exec "$0" "$@"'];
    const run = ottla(['start', '--port', '0', '--no-metrics', '--no-console', '--data-dir', newFolder()], { through });
    try {
      const port = await ready(run);
      const wire = await client({ port });
      for (let count = 0; count < 360; count++) {
        await createTopic(wire, `test-${count}`);
        await produceTo(wire, `test-${count}`, batchOf(['x']));
      }
      for (let count = 0; count < 24; count++)
        expect(await produceTo(await client({ port }), 'test-0', batchOf(['x']))).toMatchObject({ errorCode: 0 });
    } finally {
      await endAll();
    }
  },
);
