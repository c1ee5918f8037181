import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { until } from '../../../test/kit/until.ts';
import { SimulatedClock } from '../../base/index.ts';
import { Relay } from './relay.ts';
import type { HuntRule } from '../faults/rules.ts';

const closers: (() => unknown)[] = [];
afterEach(() => closers.splice(0).forEach((close) => close()));

interface Setup {
  readonly clock: SimulatedClock;
  /** The requests that the server has got, and the events of the relay. */
  readonly handled: string[];
  readonly events: string[];
  readonly open: () => Socket;
}

/** A relay in front of a server that responds with the request in capitals. */
async function relayWith(rule: HuntRule, thawed?: Promise<void>): Promise<Setup> {
  const handled: string[] = [];
  const events: string[] = [];
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (data) => handled.push(String(data)) && socket.write(String(data).toUpperCase()));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const dependency = { name: 'DB', host: '127.0.0.1', port: (server.address() as AddressInfo).port, relayPort: 0 };
  const clock = new SimulatedClock();
  const relay = new Relay(dependency, [{ dependency: 'DB', ...rule }], clock, {
    note: (text) => events.push(text),
    onBegun: () => events.push('begun'),
    thawed: () => thawed,
  });
  const port = await relay.open();
  relay.beginCounting();
  closers.push(
    () => relay.close(),
    () => server.close(),
  );
  return { clock, handled, events, open: () => connect(port, '127.0.0.1').on('error', () => {}) };
}

/** Resolves to the response, or to the code of the error. */
function ask(socket: Socket, text: string): Promise<string | undefined> {
  socket.write(text);
  return once(socket, 'data').then(String, ({ code }: NodeJS.ErrnoException) => code);
}

test('a cut lets the server handle the request, and loses only its response', async () => {
  const { open, handled } = await relayWith({ call: 2, fail: 'cut' });
  const socket = open();
  expect([await ask(socket, 'a'), await ask(socket, 'b'), await ask(open(), 'c')]).toEqual(['A', 'ECONNRESET', 'C']);
  expect(handled).toEqual(['a', 'b', 'c']);
});

test('an outage closes connections, refuses new ones, and ends on the same port', async () => {
  const { open, handled, events, clock } = await relayWith({ call: 1, fail: 'refuse', for: '6 s' });
  expect([await ask(open(), 'a'), await ask(open(), 'b')]).toEqual(['ECONNRESET', 'ECONNREFUSED']);
  clock.advance(6_000);
  await until(() => events.includes('the dependency DB works again'));
  expect([await ask(open(), 'c'), handled]).toEqual(['C', ['c']]);
});

test('a stall delivers a request late, also if its client has given up', async () => {
  const { open, handled, events, clock } = await relayWith({ call: 1, fail: 'stall', for: '12 s' });
  const socket = open();
  socket.write('a');
  await until(() => events.includes('begun'));
  await once(socket.destroy(), 'close');
  expect(handled).toEqual([]);
  clock.advance(12_000);
  await until(() => handled.includes('a'));
});

test('the request of a frozen service arrives after those of others', async () => {
  let thaw = (): void => {};
  const { open, handled, events } = await relayWith({ call: 1, freeze: true }, new Promise((done) => (thaw = done)));
  const frozen = ask(open(), 'old');
  await until(() => events.includes('begun'));
  await ask(open(), 'new');
  thaw();
  expect([await frozen, handled]).toEqual(['OLD', ['new', 'old']]);
});
