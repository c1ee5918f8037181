import { once } from 'node:events';
import { get } from 'node:http';
import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';
import { Readable } from 'node:stream';
import { afterEach, describe, expect, test } from '@jest/globals';
import { until } from '../../test/support/until.ts';
import { RecordingLogger, SimulatedClock } from '../base/index.ts';
import { health } from './health.ts';
import { MetricsListener, type MetricsListenerOptions } from './metrics-listener.ts';

const opened: MetricsListener[] = [];
afterEach(async () => {
  for (const listener of opened.splice(0)) await listener.close();
});

const pageOf = (pieces: Iterable<string>) =>
  Promise.resolve({ contentType: 'text/plain', render: () => Promise.resolve(Readable.from(pieces)) });

async function listen(options: Partial<MetricsListenerOptions> = {}) {
  const clock = new SimulatedClock();
  const logger = new RecordingLogger();
  const listener = new MetricsListener({
    listener: { host: '127.0.0.1', port: 0 },
    page: () => pageOf(['a 1\n']),
    health: () => ({ status: 'serving', reasons: [] }),
    reasonsNotReady: () => [],
    clock,
    logger,
    ...options,
  });
  opened.push(listener);
  const port = (await listener.open()) as number;
  return { listener, clock, logger, port };
}

function getPage(
  port: number,
  path: string,
  host = '127.0.0.1',
): Promise<{ status: number | undefined; body: string }> {
  return new Promise((done, failed) => {
    get({ host, port, path }, (response) => {
      let body = '';
      response.on('data', (chunk: Buffer) => (body += chunk.toString()));
      response.on('end', () => done({ status: response.statusCode, body }));
      response.on('error', failed);
    }).on('error', failed);
  });
}

describe('the metrics listener', () => {
  test('loads the page once, on the first request', async () => {
    let loaded = 0;
    const page = () => {
      loaded++;
      return pageOf(['a 1\n']);
    };
    const { port } = await listen({ page });
    expect((await getPage(port, '/health')).status).toBe(200);
    expect(loaded).toBe(0);
    expect((await getPage(port, '/metrics')).body).toBe('a 1\n');
    expect((await getPage(port, '/metrics')).body).toBe('a 1\n');
    expect(loaded).toBe(1);
  });

  test('links to all pages from /', async () => {
    const { port } = await listen();
    const { status, body } = await getPage(port, '/');
    expect(status).toBe(200);
    const links = [...body.matchAll(/href="([^"]+)"/g)].map(([, path = '']) => path);
    expect(links).toEqual(['/metrics', '/health', '/ready', '/live']);
    for (const path of links) expect((await getPage(port, path)).status).toBe(200);
  });

  test('on localhost listens on all loopback addresses', async () => {
    const { port } = await listen({ listener: { host: 'localhost', port: 0 } });
    const loopback = Object.values(networkInterfaces()).flatMap(
      (each) => each?.filter(({ internal }) => internal) ?? [],
    );
    expect(loopback.length).toBeGreaterThan(0);
    for (const { address } of loopback) expect((await getPage(port, '/health', address)).status).toBe(200);
  });

  test('returns 500 and logs the error if the page cannot be rendered', async () => {
    const { port, logger } = await listen({ page: () => Promise.reject(new Error('no figures')) });
    expect((await getPage(port, '/metrics')).status).toBe(500);
    expect(logger.lines.map(({ message }) => message)).toEqual(['metrics cannot be shown']);
  });

  test('closes the connection if the rendering fails after the first piece', async () => {
    function* pieces() {
      yield 'a 1\n';
      throw new Error('no figures');
    }
    const { port, logger } = await listen({ page: () => pageOf(pieces()) });
    await expect(getPage(port, '/metrics')).rejects.toThrow();
    expect(logger.lines.map(({ message }) => message)).toEqual(['metrics cannot be shown']);
  });

  test('renders only as much as the client reads, and stops when it leaves', async () => {
    let hasEnded = false;
    function* endless() {
      try {
        for (;;) yield 'a 1\n'.repeat(10_000);
      } finally {
        hasEnded = true;
      }
    }
    const { port } = await listen({ page: () => pageOf(endless()) });
    const slow = connect({ host: '127.0.0.1', port });
    slow.write('GET /metrics HTTP/1.1\r\nHost: a\r\n\r\n');
    await once(slow, 'readable');
    expect((await getPage(port, '/health')).status).toBe(200);
    slow.destroy();
    await until(() => hasEnded, 'the rendering ends');
  });

  test('closes connections after 30 s', async () => {
    const { port, clock } = await listen();
    await getPage(port, '/health');
    const slow = connect({ host: '127.0.0.1', port });
    await once(slow, 'connect');
    slow.write('GET /metrics HTTP/1.1\r\nHost: a\r\nX: ');
    await getPage(port, '/health');
    clock.advance(29_000);
    slow.write('still here');
    await getPage(port, '/health');
    expect(slow.destroyed).toBe(false);
    clock.advance(1_000);
    await once(slow, 'close');
  });

  test('closes all connections when it is closed, and can be closed again', async () => {
    const { port, listener } = await listen();
    const waiting = connect({ host: '127.0.0.1', port });
    await once(waiting, 'connect');
    waiting.on('error', () => {});
    await getPage(port, '/health');
    await listener.close();
    await listener.close();
    await until(() => waiting.closed, 'the waiting connection is closed');
  });
});

describe('health', () => {
  const well = {
    offlineDirectories: () => [],
    damagedReplicas: () => 0,
    lost: () => undefined,
    isShuttingDown: () => false,
    isFenced: () => false,
    controllerProblem: () => undefined,
    standbyProblem: () => undefined,
  };

  test('returns 503 with all reasons', async () => {
    const reasons = {
      ...well,
      offlineDirectories: () => ['/data/a'],
      lost: () => new Error('EIO'),
      isShuttingDown: () => true,
    };
    const { port } = await listen({ health: () => health(reasons) });
    const { status, body } = await getPage(port, '/health');
    expect(status).toBe(503);
    expect(JSON.parse(body)).toEqual({
      status: 'failing',
      reasons: ['the broker is shutting down', 'the broker cannot go on: EIO', 'log directory /data/a is offline'],
    });
  });

  test.each([
    [{ isFenced: () => true }, 'failing'],
    [{ controllerProblem: () => 'no connection' }, 'degraded'],
    [{ standbyProblem: () => 'the store is empty' }, 'degraded'],
  ])('returns 503 for %p, while /live returns 200', async (problem, expected) => {
    const { port } = await listen({ health: () => health({ ...well, ...problem }) });
    const { status, body } = await getPage(port, '/health');
    expect([status, JSON.parse(body)]).toEqual([503, { status: expected, reasons: [expect.any(String)] }]);
    expect((await getPage(port, '/live')).status).toBe(200);
  });

  test('is "serving" without a problem', () => {
    expect(health(well)).toEqual({ status: 'serving', reasons: [] });
  });
});
