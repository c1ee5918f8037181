import { createServer, type Server, type Socket } from 'node:net';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, test } from '@jest/globals';
import { SimulatedClock, systemClock } from '../../base/index.ts';
import { encodeResponseFrame, Reader, readRequestHeader, type Input, type Message } from '../../wire/index.ts';
import { ApiVersions, Heartbeat, ListGroups, Metadata } from '../../wire/messages/index.ts';
import { connectTcp, NodeClient, Peers, type Connect, type LinkEvents } from './index.ts';

const VERSIONS = {
  errorCode: 0,
  apiKeys: [
    { apiKey: 18, minVersion: 0, maxVersion: 4 },
    { apiKey: 12, minVersion: 0, maxVersion: 3 },
    { apiKey: 16, minVersion: 90, maxVersion: 99 },
  ],
};

interface Received {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly clientId: string | null;
  /** Sends the response, in pieces of `pieceBytes` if given. */
  answer<P extends Message>(response: P, body: Input<P>, pieceBytes?: number): void;
}

/** A simulated node. `requests` has the received requests except ApiVersions, which the node answers itself. */
function simulatedNode(lifetimeMs?: number) {
  const node = {
    isUp: true,
    connections: 0,
    requests: [] as Received[],
    last: undefined as LinkEvents | undefined,
    connect: (async (_to, events) => {
      if (!node.isUp) throw new Error('connection refused');
      node.connections++;
      node.last = events;
      return {
        lifetimeMs,
        write(bytes) {
          const frame = bytes.subarray(4);
          const header = readRequestHeader(new Reader(frame), (key) => (key === 18 ? 3 : 4));
          const received: Received = {
            ...header,
            answer(response, body, pieceBytes = Infinity) {
              const chunks = encodeResponseFrame(response, header.apiVersion, header.correlationId, body) as Buffer[];
              const whole = Buffer.concat(chunks);
              for (let at = 0; at < whole.length; at += pieceBytes) events.data(whole.subarray(at, at + pieceBytes));
            },
          };
          if (header.apiKey === 18) queueMicrotask(() => received.answer(ApiVersions.response, VERSIONS));
          else node.requests.push(received);
        },
        close: () => queueMicrotask(() => events.closed()),
      };
    }) as Connect,
  };
  return node;
}

const HEARTBEAT = { groupId: 'g', generationId: 1, memberId: 'm', groupInstanceId: null };
const settled = async (): Promise<void> => {
  for (let turn = 0; turn < 30; turn++) await Promise.resolve();
};

function clientOf(node: { connect: Connect }) {
  const clock = new SimulatedClock();
  const client = new NodeClient({ host: 'b', port: 9092, clientId: 'broker-1', connect: node.connect, clock });
  const beat = () => client.send(Heartbeat, HEARTBEAT, { timeoutMs: 2_000 });
  return { clock, client, beat };
}

describe('a client of another node', () => {
  test('uses the latest version that both support, and pipelines', async () => {
    const node = simulatedNode();
    const { beat } = clientOf(node);
    const answers = Promise.all([beat(), beat()]);
    await settled();
    expect(node.requests).toMatchObject([{ apiVersion: 3, clientId: 'broker-1' }, { apiVersion: 3 }]);
    node.requests[0]?.answer(Heartbeat.response, { errorCode: 1 });
    node.requests[1]?.answer(Heartbeat.response, { errorCode: 2 });
    expect(await answers).toMatchObject([{ errorCode: 1 }, { errorCode: 2 }]);
    expect(node.connections).toBe(1);
  });

  test.each([1, 3, 4, 7])('receives a response in pieces of %d bytes', async (pieceBytes) => {
    const node = simulatedNode();
    const { beat } = clientOf(node);
    const answers = Promise.all([beat(), beat()]);
    await settled();
    for (const request of node.requests) request.answer(Heartbeat.response, { errorCode: 27 }, pieceBytes);
    expect(await answers).toMatchObject([{ errorCode: 27 }, { errorCode: 27 }]);
  });

  test('rejects a request of an API without a common version, and keeps the connection', async () => {
    const node = simulatedNode();
    const { client, beat } = clientOf(node);
    await expect(client.send(ListGroups, {}, { timeoutMs: 10 })).rejects.toMatchObject({ reason: 'no common version' });
    const all = { topics: null };
    await expect(client.send(Metadata, all, { timeoutMs: 10 })).rejects.toMatchObject({ reason: 'no common version' });
    const answer = beat();
    await settled();
    node.requests[0]?.answer(Heartbeat.response, { errorCode: 0 });
    await answer;
    expect(node.connections).toBe(1);
  });

  test('a request without a response in time closes the connection; the next one opens another', async () => {
    const node = simulatedNode();
    const { clock, beat } = clientOf(node);
    const first = beat();
    await settled();
    clock.advance(1_000);
    const second = beat();
    await settled();
    clock.advance(1_000);
    await expect(first).rejects.toMatchObject({ reason: 'timed out' });
    await expect(second).rejects.toMatchObject({ reason: 'timed out' });
    const third = beat();
    await settled();
    node.requests[2]?.answer(Heartbeat.response, { errorCode: 0 });
    expect(await third).toMatchObject({ errorCode: 0 });
    expect(node.connections).toBe(2);
  });

  test('waits longer after each failure to connect', async () => {
    const node = simulatedNode();
    node.isUp = false;
    const { clock, beat } = clientOf(node);
    await expect(beat()).rejects.toMatchObject({ reason: 'no connection' });
    const second = beat();
    await settled();
    clock.advance(50);
    await expect(second).rejects.toMatchObject({ reason: 'no connection' });
    node.isUp = true;
    const third = beat();
    await settled();
    clock.advance(99);
    await settled();
    expect(node.connections).toBe(0);
    clock.advance(1);
    await settled();
    node.requests[0]?.answer(Heartbeat.response, { errorCode: 0 });
    await third;
  });

  test.each([
    ['a negative size', Buffer.from([255, 255, 255, 255])],
    ['an unknown correlation id', Buffer.from([0, 0, 0, 4, 0, 0, 0, 99])],
  ])('closes the connection for %s', async (_, bytes) => {
    const node = simulatedNode();
    const { beat } = clientOf(node);
    const answer = beat();
    await settled();
    node.last?.data(bytes);
    await expect(answer).rejects.toMatchObject({ reason: 'closed' });
  });

  test('replaces its connection after the last response, before the session at the other node ends', async () => {
    const node = simulatedNode(1_000);
    const { clock, beat } = clientOf(node);
    const first = beat();
    await settled();
    clock.advance(900);
    const second = beat();
    await settled();
    expect([node.connections, node.requests.length]).toEqual([1, 1]);
    node.requests[0]?.answer(Heartbeat.response, { errorCode: 1 });
    // Sent immediately after the first response.
    const third = first.then(beat);
    await settled();
    expect([node.connections, node.requests.length]).toEqual([2, 3]);
    for (const request of node.requests.slice(1)) request.answer(Heartbeat.response, { errorCode: 2 });
    expect(await Promise.all([first, second, third])).toMatchObject([
      { errorCode: 1 },
      { errorCode: 2 },
      { errorCode: 2 },
    ]);
  });

  test('rejects everything once it is closed', async () => {
    const node = simulatedNode();
    const { client, beat } = clientOf(node);
    const answer = beat();
    await settled();
    client.close();
    await expect(answer).rejects.toMatchObject({ reason: 'closed' });
    await expect(beat()).rejects.toMatchObject({ reason: 'closed' });
  });
});

test('peers have one client for each broker, and replace it when the address of the broker changes', () => {
  const addresses = new Map([[2, { host: 'b', port: 1 }]]);
  const peers = new Peers({
    addressOf: (id) => addresses.get(id),
    clientId: 'broker-1',
    connect: simulatedNode().connect,
    clock: new SimulatedClock(),
  });
  const first = peers.to(2);
  expect(peers.to(2)).toBe(first);
  expect(peers.to(3)).toBeUndefined();
  addresses.set(2, { host: 'b', port: 2 });
  expect(peers.to(2)?.address.port).toBe(2);
  addresses.delete(2);
  expect(peers.to(2)).toBeUndefined();
  peers.close();
});

describe('over TCP', () => {
  let server: Server | undefined;
  afterEach(() => new Promise((closed) => (server === undefined ? closed(undefined) : server.close(closed))));

  async function listen(onConnection: (socket: Socket) => void): Promise<number> {
    const opened = (server = createServer(onConnection));
    await new Promise<void>((listening) => opened.listen(0, '127.0.0.1', listening));
    return (opened.address() as AddressInfo).port;
  }
  const client = (port: number) =>
    new NodeClient({ host: '127.0.0.1', port, clientId: 'c', connect: connectTcp, clock: systemClock });

  test('a request fails if the node closes the connection', async () => {
    const node = client(await listen((socket) => socket.destroy()));
    await expect(node.send(Heartbeat, HEARTBEAT, { timeoutMs: 5_000 })).rejects.toMatchObject({ reason: 'closed' });
    node.close();
  });

  test('a request fails if no node listens on the port', async () => {
    const port = await listen(() => {});
    await new Promise((closed) => server?.close(closed));
    server = undefined;
    const node = client(port);
    const answer = node.send(Heartbeat, HEARTBEAT, { timeoutMs: 5_000 });
    await expect(answer).rejects.toMatchObject({ reason: 'no connection' });
    node.close();
  });

  test('a request is answered', async () => {
    const port = await listen((socket) =>
      socket.on('data', (bytes: Buffer) => {
        const { correlationId, apiVersion } = readRequestHeader(new Reader(bytes.subarray(4)), () => 3);
        const isFirst = correlationId === 1;
        const chunks = isFirst
          ? encodeResponseFrame(ApiVersions.response, apiVersion, correlationId, VERSIONS)
          : encodeResponseFrame(Heartbeat.response, apiVersion, correlationId, { errorCode: 5 });
        for (const chunk of chunks) socket.write(chunk as Buffer);
      }),
    );
    const node = client(port);
    expect(await node.send(Heartbeat, HEARTBEAT, { timeoutMs: 5_000 })).toMatchObject({ errorCode: 5 });
    node.close();
  });
});
