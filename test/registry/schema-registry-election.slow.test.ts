/** A schema registry that shares its `_schemas` topic with another one. The two elect the one that writes. */
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { createServer, type Server } from 'node:http';
import { silentLogger, systemClock } from '../../src/base/index.ts';
import { Client, networkTransport } from '../../src/client/index.ts';
import { connectTcp } from '../../src/adapters/network/index.ts';
import { GroupMember } from '../../src/schemas/registry/election/member.ts';
import { startBroker, type TestBroker } from '../../src/test-kit/index.ts';
import { until } from '../support/until.ts';

/** The clock of the other registry runs so many times faster. */
const SPEED = 30;

let broker: TestBroker;
let other: Server;
let otherMember: GroupMember | undefined;
let forwarded: string[];

beforeEach(async () => {
  broker = await startBroker({ schemaRegistry: true, config: { 'group.initial.rebalance.delay.ms': '0' } });
  forwarded = [];
  other = createServer((request, response) => {
    forwarded.push(`${request.method} ${request.url} x-forward: ${String(request.headers['x-forward'])}`);
    request.resume().on('end', () => response.writeHead(409, { 'content-type': 'application/json' }).end('{"a":1}'));
  });
});

afterEach(async () => {
  await otherMember?.close();
  otherMember = undefined;
  other.close();
  await broker.stop();
});

const registry = (path: string, method = 'GET'): Promise<Response> =>
  fetch(`${broker.schemaRegistryUrl}${path}`, {
    method,
    ...(method === 'POST' && { body: '{"schema":"\\"string\\""}', headers: { 'content-type': 'application/json' } }),
  });

/** Lets the other registry join the group under a host name. It sends heartbeats every 100 ms. */
async function join(host: string): Promise<void> {
  const { port } = other.address() as { port: number };
  const transport = networkTransport([{ host: '127.0.0.1', port: broker.port }], connectTcp);
  otherMember = new GroupMember({
    identity: { scheme: 'http', host, port, canLead: true },
    client: new Client({ transport, clock: systemClock }),
    clock: { ...systemClock, after: (delayMs, then) => systemClock.after(delayMs / SPEED, then) },
    logger: silentLogger,
  });
  expect(await otherMember.leader(10_000 * SPEED)).toBeDefined();
}

/** Listens on the first free port from 20000: the smallest URL wins the election, and the broker's registry has a higher port. */
async function listenOnSmallPort(): Promise<void> {
  for (let port = 20_000; ; port++) {
    const isOpen = await new Promise<boolean>((done) => {
      other.once('error', () => done(false)).once('listening', () => done(true));
      other.listen(port, '127.0.0.1');
    });
    if (isOpen) return;
  }
}

describe('with another registry in the group', () => {
  test('that was elected, changes are forwarded to it, and reads are answered here', async () => {
    expect((await registry('/subjects/before/versions', 'POST')).status).toBe(200);
    await listenOnSmallPort();
    await join('127.0.0.1');
    const refused = await registry('/subjects/a%2Fb/versions?normalize=true', 'POST');
    expect([refused.status, await refused.json()]).toEqual([409, { a: 1 }]);
    await registry('/contexts/.c/subjects/s?permanent=true', 'DELETE');
    expect(forwarded).toEqual([
      'POST /subjects/a%2Fb/versions?normalize=true x-forward: true',
      'DELETE /contexts/.c/subjects/s?permanent=true x-forward: true',
    ]);
    expect(await (await registry('/subjects')).json()).toEqual(['before']);
    expect(await (await registry('/compatibility/subjects/before/versions', 'POST')).json()).toEqual({
      is_compatible: true,
    });
  });

  test('that removes the highest id, it is stored without a request', async () => {
    await listenOnSmallPort();
    await join('127.0.0.1');
    expect((await registry('/subjects/s/versions', 'POST')).status).toBe(409);
    const key = JSON.stringify({ keytype: 'SCHEMA', subject: 's', version: 1, magic: 1 });
    const value = JSON.stringify({ subject: 's', version: 1, id: 7, schema: '"int"', deleted: false });
    await broker.produce('_schemas', [
      { key, value },
      { key, value: null },
    ]);
    await until(async () => (await broker.records('_schemas')).length > 2);
    expect((await broker.records('_schemas')).slice(2)).toMatchObject([
      { key: '{"keytype":"NOOP","context":".","magic":0}', value: '{"highestId":7}' },
    ]);
  });

  test('that left, changes are made here again', async () => {
    await listenOnSmallPort();
    await join('127.0.0.1');
    expect((await registry('/subjects/s/versions', 'POST')).status).toBe(409);
    await otherMember?.close();
    await until(async () => (await registry('/subjects/s/versions', 'POST')).status === 200);
  });

  test('that was not elected, changes are made here', async () => {
    await new Promise<void>((open) => other.listen(0, '127.0.0.1', open));
    await join('zebra');
    expect((await registry('/subjects/s/versions', 'POST')).status).toBe(200);
    expect(forwarded).toEqual([]);
  });
});
