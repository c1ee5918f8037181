/** Brokers that share a ZooKeeper find each other there, instead of running as separate clusters. */
import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';
import { afterEach, expect, jest, test } from '@jest/globals';
import { SimulatedClock } from '../../src/base/index.ts';
import { findNeighbours, type Neighbour } from '../../src/containers/image/zookeeper-neighbours.ts';
import type { Connect } from '../../src/adapters/network/index.ts';
import { endAll, ottla } from '../support/command.ts';
import { fc } from '../support/fast-check.ts';
import { session, sized, zooKeeper } from '../support/zookeeper.ts';

jest.setTimeout(120_000);

let server: Server | undefined;
afterEach(async () => {
  await endAll();
  server?.close();
});

/** What broker 1 finds in some seconds. */
async function found(
  respond: (bytes: Buffer) => Buffer,
  seconds: number,
  each = (_second: number) => {},
): Promise<Neighbour[]> {
  const clock = new SimulatedClock();
  const connect: Connect = (_, events) =>
    Promise.resolve({ write: (bytes) => events.data(respond(bytes)), close: () => events.closed() });
  let others: Neighbour[] = [];
  void findNeighbours('zookeeper/kafka', { id: 1, host: 'new', address: '' }, { connect, clock }).then(
    (all) => (others = all),
  );
  for (let second = 0; second < seconds; second++) {
    each(second);
    await new Promise(setImmediate);
    clock.advance(1000);
  }
  return others;
}

test('two brokers both stop, and name the variable that makes them a cluster', async () => {
  server = zooKeeper().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const KAFKA_ZOOKEEPER_CONNECT = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const args = ['start', '--image', '--memory', '-p', '0', '--no-metrics', '--no-schema-registry'];
  for (const run of ['1', '2'].map((KAFKA_BROKER_ID) =>
    ottla(args, { env: { KAFKA_BROKER_ID, KAFKA_ZOOKEEPER_CONNECT } }),
  )) {
    expect(await run.ended).toBe(2);
    expect(run.output()).toMatch(/ottla: other brokers .* KAFKA_CONTROLLER_QUORUM_VOTERS.* 1@\S+:9190,2@\S+:9190/);
  }
});

test('a broker with the same id counts only if it outlives the session of a former container', async () => {
  const names = new Set(['ottla-broker:%2Fkafka:1:old']);
  expect(await found(session(new Set(names)), 12)).toEqual([{ id: 1, host: 'old' }]);
  expect(
    await found(session(names), 12, (second) => second === 5 && names.delete('ottla-broker:%2Fkafka:1:old')),
  ).toEqual([]);
});

test('a broker under another root belongs to another cluster', async () => {
  expect(await found(session(new Set(['ottla-broker:%2Fother:2:b', 'ottla-broker::3:c'])), 3)).toEqual([]);
});

test('any other answer is ignored', async () => {
  await fc.assert(
    fc.asyncProperty(fc.uint8Array(), fc.boolean(), async (bytes, isFramed) => {
      const respond = (request: Buffer): Buffer =>
        isFramed ? sized(request.subarray(4, 8), Buffer.from(bytes)) : Buffer.from(bytes);
      expect(await found(respond, 3)).toEqual([]);
    }),
  );
});
