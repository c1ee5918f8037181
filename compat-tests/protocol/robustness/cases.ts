/** The cases of malformed input and overload. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Broker } from '../../support/brokers.ts';
import { killAtExit } from '../../support/children.ts';
import { until } from '../../../test/support/until.ts';
import { WireClient } from '../../../test/support/wire-client.ts';
import { type SeededRandom, ZERO_UUID } from '../../../src/base/index.ts';
import { ApiVersions, Metadata } from '../../../src/wire/messages/index.ts';
import { longArrays } from './arrays.ts';
import { largeContents } from './large-content.ts';
import { cpuMs } from './cpu-time.ts';
import { RawConnection } from './raw-connection.ts';
import { apiVersions, batch, fetch, int16, int32, metadata, produce, produceError, request } from './requests.ts';
import { bigTopic, compactedTopic, plainTopic, recompressedTopic, logAppendTimeTopic } from './topics.ts';

export interface CaseContext {
  readonly port: number;
  readonly address: string;
  readonly broker: Broker;
  readonly random: SeededRandom;
  readonly seed: number;
  /** Number of malformed frames. */
  readonly frames: number;
  /** Only every Nth API gets long arrays. */
  readonly arraysEvery: number;
  /** Number of idle connections. */
  readonly idleConnections: number;
  /** Prints a result, which docs/reference/limits.md may contain. */
  readonly print: (result: string) => void;
}

/** Fails unless the broker closes the connection without a response. */
async function assertCloses(port: number, bytes: Buffer | string): Promise<void> {
  const connection = await RawConnection.open(port);
  connection.send(bytes);
  const received = await connection.end();
  assert.equal(received.length, 0, `the broker responded ${received.subarray(0, 40).toString('hex')}`);
}

/** Sends bytes and closes the connection after a while. The broker may respond, close the connection, or wait for more bytes. */
async function sendBytes(port: number, bytes: Buffer, waitMs = 20): Promise<void> {
  const connection = await RawConnection.open(port);
  connection.send(bytes);
  await sleep(waitMs);
  connection.close();
}

/** Sends a batch. Returns the error code of the response, after which the connection must stay open, or `closed` without a response. */
async function produceErrorCode(port: number, topic: string, records: Buffer): Promise<number | 'closed'> {
  const connection = await RawConnection.open(port);
  connection.send(produce(topic, records));
  const answer = await connection.frame(30_000);
  if (answer === undefined) return 'closed';
  connection.send(apiVersions(2));
  assert.equal((await connection.frame())?.readInt32BE(0), 2, 'a request on the same connection gets a response');
  connection.close();
  return produceError(topic, answer);
}

/** The tagged fields of a flexible header: none. */
const noTags = Buffer.from([0]);

type Case = (context: CaseContext) => Promise<void>;

export const cases: Readonly<Record<string, Case>> = {
  'random bytes': async ({ port, random }) => {
    for (let i = 0; i < 100; i++) await sendBytes(port, random.bytes(1 + ((i * 97) % 8192)), 5);
  },
  'random bytes in frames with a correct size': async ({ port, random }) => {
    for (let i = 0; i < 100; i++) {
      const body = random.bytes(8 + ((i * 31) % 2000));
      await sendBytes(port, Buffer.concat([int32(body.length), body]), 5);
    }
  },
  'random bodies after valid headers, for every API and version': async ({ port, random }) => {
    for (let apiKey = 0; apiKey <= 92; apiKey++) {
      for (const version of [0, 1, 3, 5, 9, 13]) await sendBytes(port, request(apiKey, version, random.bytes(64)), 1);
    }
  },
  'frames truncated at every byte': async ({ port }) => {
    for (const frame of [apiVersions(), metadata(plainTopic), produce(plainTopic, batch())]) {
      for (let length = 1; length < frame.length; length++) await sendBytes(port, frame.subarray(0, length), 1);
    }
  },
  'a frame with a negative size closes the connection': async ({ port }) => {
    await assertCloses(port, int32(-1));
    await assertCloses(port, int32(-2147483648));
  },
  'a frame above socket.request.max.bytes closes the connection': async ({ port }) => {
    await assertCloses(port, int32(104_857_601));
    await assertCloses(port, int32(2147483647));
  },
  'an HTTP request closes the connection': ({ port }) =>
    assertCloses(port, 'GET / HTTP/1.1\r\nHost: localhost\r\n\r\n'),
  'a TLS handshake closes the connection': ({ port, random }) =>
    assertCloses(port, Buffer.concat([Buffer.from('16030100c8010000c40303', 'hex'), random.bytes(194)])),
  'unknown API keys close the connection': async ({ port }) => {
    for (const key of [999, -1, 4, 5, 6, 7, 52, 32767]) await assertCloses(port, request(key, 0, Buffer.alloc(0)));
  },
  'unknown versions close the connection': async ({ port }) => {
    for (const version of [99, -1]) await assertCloses(port, request(3, version, Buffer.alloc(16)));
  },
  'ApiVersions with an unknown version returns UNSUPPORTED_VERSION in version 0': async ({ port }) => {
    const connection = await RawConnection.open(port);
    connection.send(request(18, 99, noTags, 7));
    const expected = Buffer.concat([int32(7), int16(35), int32(1), int16(18), int16(0), int16(5)]);
    assert.equal((await connection.frame())?.toString('hex'), expected.toString('hex'));
    connection.close();
  },
  'arrays with a size of two billion elements': async ({ port }) => {
    for (const size of [2147483647, 1_000_000, -2]) {
      await sendBytes(port, request(3, 1, int32(size)), 50);
      await sendBytes(port, request(0, 7, Buffer.concat([int16(-1), int16(-1), int32(1), int32(size)])), 50);
    }
  },
  'a batch with a wrong CRC returns CORRUPT_MESSAGE, and the connection stays open': async ({ port }) => {
    assert.equal(await produceErrorCode(port, plainTopic, batch()), 0);
    assert.equal(await produceErrorCode(port, plainTopic, batch({ crc: 12345 })), 2);
  },
  'batches with a wrong length, magic or record count are rejected': async ({ port }) => {
    const fields = [
      { batchLength: 10 },
      { batchLength: 100_000_000 },
      { batchLength: -5 },
      { magic: 9 },
      { count: 2147483647 },
      { lastOffsetDelta: 77 },
    ];
    for (const field of fields) {
      const code = await produceErrorCode(port, plainTopic, batch(field));
      assert.notEqual(code, 0, JSON.stringify(field));
    }
  },
  'batches with corrupt compressed data are rejected': async ({ port, random }) => {
    for (const attributes of [1, 2, 3, 4]) {
      const code = await produceErrorCode(port, compactedTopic, batch({ attributes, records: random.bytes(500) }));
      assert.notEqual(code, 0, `compression ${attributes}`);
    }
  },
  'small batches with very large content, with every codec': async ({ port, broker, print }) => {
    for await (const { name, records } of largeContents()) {
      const errorCodes: (number | 'closed')[] = [];
      let slowestMs = 0;
      for (const topic of [compactedTopic, recompressedTopic, logAppendTimeTopic, plainTopic]) {
        const startMs = performance.now();
        errorCodes.push(await produceErrorCode(port, topic, records));
        slowestMs = Math.max(slowestMs, performance.now() - startMs);
      }
      assert.notEqual(errorCodes[0], 'closed', name);
      print(
        `large content | ${name}: ${kib(records.length)} | error codes ${errorCodes.join(', ')} | ${slowestMs.toFixed()} ms | ${broker.residentMiB.toFixed()} MiB`,
      );
    }
  },
  'fifty frames with a size of 100 MiB, of which only 1 KB is sent': async ({ port, random }) => {
    const connections = await Promise.all(Array.from({ length: 50 }, () => RawConnection.open(port)));
    for (const connection of connections) connection.send(Buffer.concat([int32(100 << 20), random.bytes(1000)]));
    await sleep(1000);
    for (const connection of connections) connection.close();
  },
  'thirty frames sent byte by byte': async ({ port }) => {
    const connections = await Promise.all(Array.from({ length: 30 }, () => RawConnection.open(port)));
    for (const byte of apiVersions()) {
      for (const connection of connections) connection.send(Buffer.from([byte]));
      await sleep(20);
    }
    for (const connection of connections) {
      assert.equal((await connection.frame())?.readInt32BE(0), 1);
      connection.close();
    }
  },
  'a thousand short and three hundred idle connections': async ({ port }) => {
    for (let i = 0; i < 1000; i++) (await RawConnection.open(port)).close();
    const idle = await Promise.all(Array.from({ length: 300 }, () => RawConnection.open(port)));
    await sleep(500);
    for (const connection of idle) connection.close();
  },
  'twenty thousand requests at once on one connection get responses in order': async ({ port }) => {
    const connection = await RawConnection.open(port);
    connection.send(Buffer.concat(Array.from({ length: 20_000 }, (_, i) => apiVersions(i))));
    for (let i = 0; i < 20_000; i++) assert.equal((await connection.frame())?.readInt32BE(0), i);
    connection.close();
  },
  'clients that request 32 GB and never read': async ({ port }) => {
    const connections = await Promise.all(Array.from({ length: 10 }, () => RawConnection.open(port)));
    for (const connection of connections) {
      connection.socket.pause();
      connection.send(Buffer.concat(Array.from({ length: 200 }, (_, i) => fetch(bigTopic, i))));
    }
    await sleep(4000);
    for (const connection of connections) connection.close();
  },
  'consumers that are suspended with SIGSTOP while they read': async ({ address }) => {
    const script = join(import.meta.dirname, 'stopped-consumer.ts');
    const args = [script, address, bigTopic];
    const consumers = [1, 2, 3].map(() =>
      killAtExit(spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'ignore'] })),
    );
    await Promise.all(consumers.map((consumer) => once(consumer.stdout, 'data')));
    for (const consumer of consumers) consumer.kill('SIGSTOP');
    await sleep(4000);
    for (const consumer of consumers) consumer.kill('SIGKILL');
  },
  'a hundred thousand Produce requests at once on one connection': async ({ port }) => {
    const connection = await RawConnection.open(port);
    const one = produce(plainTopic, batch());
    connection.send(Buffer.concat(Array.from({ length: 100_000 }, () => one)));
    for (let i = 0; i < 100_000; i++) assert.ok((await connection.frame(30_000)) !== undefined);
    connection.close();
  },
  'a hundred connections that each send a thousand Metadata requests for all topics, and never read': async ({
    port,
  }) => {
    const connections = await Promise.all(Array.from({ length: 100 }, () => RawConnection.open(port)));
    const allTopics = request(3, 1, int32(-1));
    for (const connection of connections) {
      connection.socket.pause();
      connection.send(Buffer.concat(Array.from({ length: 1000 }, () => allTopics)));
    }
    await sleep(3000);
    for (const connection of connections) connection.close();
  },
  'arrays of fifty thousand elements': async ({ port, broker, seed, arraysEvery, print }) => {
    const client = await WireClient.connect(port);
    const { apiKeys } = await client.request(ApiVersions, 0, {});
    const request = { topics: [{ name: plainTopic, topicId: ZERO_UUID }], includeTopicAuthorizedOperations: false };
    const metadata = await client.request(Metadata, 12, request);
    client.close();
    const existing = { name: plainTopic, topicId: metadata.topics[0]?.topicId ?? '' };
    const supported = new Set(
      apiKeys.map(({ apiKey }) => apiKey).filter((key) => key % arraysEvery === seed % arraysEvery),
    );
    for (const { name, frame } of longArrays(existing, (apiKey) => supported.has(apiKey))) {
      const startMs = cpuMs(broker.pid);
      const response = await responseTo(port, frame);
      const tookMs = cpuMs(broker.pid) - startMs;
      print(
        `array | ${name} | ${kib(frame.length)} sent | ${response} | ${tookMs} ms of CPU | ${broker.residentMiB.toFixed()} MiB`,
      );
    }
  },
  'many connections that are idle, send incomplete frames or never read, and then close at once': async (context) => {
    const { port, broker, idleConnections, print } = context;
    const before = { mib: broker.residentMiB, files: openFiles(broker) };
    const script = join(import.meta.dirname, 'idle-connections.ts');
    const client = killAtExit(
      spawn(process.execPath, [script, String(port), String(idleConnections)], {
        stdio: ['ignore', 'pipe', 'inherit'],
      }),
    );
    await Promise.race([
      once(client.stdout, 'data'),
      once(client, 'exit').then(() => {
        throw new Error(`${idleConnections} connections could not be opened; ulimit -n may be too low`);
      }),
    ]);
    // The kernel completes a connection before the broker accepts it.
    await until(() => openFiles(broker) - before.files >= idleConnections * 0.95, 'the open connections', 20_000, 100);
    print(
      `idle | ${idleConnections} connections | ${before.mib.toFixed()} MiB before, ${broker.residentMiB.toFixed()} MiB with them`,
    );
    client.kill('SIGSTOP');
    await sleep(3000);
    const connection = await RawConnection.open(port);
    connection.send(apiVersions(5));
    assert.equal((await connection.frame())?.readInt32BE(0), 5, 'a new client gets a response');
    connection.close();
    client.kill('SIGKILL');
    const deadline = Date.now() + 20_000;
    while (openFiles(broker) > before.files + 100) {
      assert.ok(Date.now() < deadline, `${openFiles(broker)} open files, ${before.files} before the case`);
      await sleep(100);
    }
  },
  'malformed frames for every API and version': async ({ port, frames, seed, broker, print }) => {
    const script = join(import.meta.dirname, 'malformed-client.ts');
    const args = [script, String(port), String(frames), String(seed)];
    const client = killAtExit(spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] }));
    let output = '';
    client.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
    const [code] = (await once(client, 'exit')) as [number | null];
    assert.equal(code, 0, 'exit code of the client');
    const counts = JSON.parse(output) as Record<string, number>;
    print(
      `malformed | ${Object.entries(counts)
        .map(([name, value]) => `${value} ${name}`)
        .join(', ')} | ${broker.residentMiB.toFixed()} MiB`,
    );
    // On a busy machine, fewer frames get a response within the client's time limit.
    assert.ok((counts['answered'] ?? 0) > frames / 100, 'enough frames get a response');
    assert.ok((counts['closed'] ?? 0) > frames / 100, 'enough frames close their connection');
  },
};

const kib = (bytes: number): string => `${(bytes / 1024).toFixed()} KiB`;

/** Number of the broker's open files and sockets. */
const openFiles = ({ pid }: Broker): number => readdirSync(`/proc/${pid}/fd`).length;

/** Sends a frame and describes the response. */
async function responseTo(port: number, frame: Buffer): Promise<string> {
  const connection = await RawConnection.open(port);
  connection.send(frame);
  const response = await connection.frame(45_000).catch(() => Buffer.alloc(0));
  connection.close();
  if (response === undefined) return 'closed';
  return response.length === 0 ? 'no response' : `${kib(response.length)} received`;
}
