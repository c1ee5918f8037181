import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { until } from '../../../test/support/until.ts';
import { SimulatedClock } from '../../base/index.ts';
import { Relay, type Treatment } from './relay.ts';

const closers: (() => unknown)[] = [];
afterEach(() => closers.splice(0).forEach((close) => close()));

interface Setup {
  readonly relay: Relay;
  readonly clock: SimulatedClock;
  /** The requests that the server has got, and the events of the relay. */
  readonly handled: string[];
  readonly events: string[];
  readonly open: () => Socket;
}

/** A relay in front of a server that responds with the request in capitals. */
async function relayWith(call: number, fault: Treatment | 'refuse' | 'stall'): Promise<Setup> {
  const handled: string[] = [];
  const events: string[] = [];
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (data) => handled.push(String(data)) && socket.write(String(data).toUpperCase()));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const dependency = { name: 'DB', host: '127.0.0.1', port: (server.address() as AddressInfo).port, relayPort: 0 };
  const clock = new SimulatedClock();
  const relay = new Relay(dependency, clock);
  relay.intercept((number) => {
    if (number !== call) return undefined;
    events.push('begun');
    if (typeof fault === 'object') return fault;
    return void relay.fail(fault, 6_000).then(() => events.push('ended'));
  });
  const port = await relay.open();
  relay.beginCounting();
  closers.push(
    () => relay.close(),
    () => server.close(),
  );
  return { relay, clock, handled, events, open: () => connect(port, '127.0.0.1').on('error', () => {}) };
}

/** Resolves to the response, or to the code of the error. */
function ask(socket: Socket, text: string): Promise<string | undefined> {
  socket.write(text);
  return once(socket, 'data').then(String, ({ code }: NodeJS.ErrnoException) => code);
}

test('a cut lets the server handle the request, and loses only its response', async () => {
  const { open, handled, relay } = await relayWith(2, { onCut: () => {} });
  const socket = open();
  expect([await ask(socket, 'a'), await ask(socket, 'b'), await ask(open(), 'c')]).toEqual(['A', 'ECONNRESET', 'C']);
  expect(handled).toEqual(['a', 'b', 'c']);
  expect(relay.relayed.requests.map(({ text, isAnswered }) => `${text} ${isAnswered}`)).toEqual([
    'a true',
    'b false',
    'c true',
  ]);
});

test('a dropped request does not reach the server', async () => {
  const { open, handled } = await relayWith(2, { onDrop: () => {} });
  const socket = open();
  expect([await ask(socket, 'a'), await ask(socket, 'b'), await ask(open(), 'c')]).toEqual(['A', 'ECONNRESET', 'C']);
  expect(handled).toEqual(['a', 'c']);
});

test('an outage closes connections, refuses new ones, and ends on the same port', async () => {
  const { open, handled, events, clock } = await relayWith(1, 'refuse');
  expect([await ask(open(), 'a'), await ask(open(), 'b')]).toEqual(['ECONNRESET', 'ECONNREFUSED']);
  clock.advance(6_000);
  await until(() => events.includes('ended'));
  expect([await ask(open(), 'c'), handled]).toEqual(['C', ['c']]);
});

test('a stall delivers a request late, also if its client has given up', async () => {
  const { open, handled, events, clock } = await relayWith(1, 'stall');
  const socket = open();
  socket.write('a');
  await until(() => events.includes('begun'));
  await once(socket.destroy(), 'close');
  expect(handled).toEqual([]);
  clock.advance(6_000);
  await until(() => handled.includes('a'));
});

test('the request of a frozen service arrives after those of others', async () => {
  let thaw = (): void => {};
  const { open, handled, events } = await relayWith(1, { holdUntil: new Promise((done) => (thaw = done)) });
  const frozen = ask(open(), 'old');
  await until(() => events.includes('begun'));
  await ask(open(), 'new');
  thaw();
  expect([await frozen, handled]).toEqual(['OLD', ['new', 'old']]);
});
