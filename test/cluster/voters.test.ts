/** Several voters, as processes of the command: whatever happens, at most one of them is a controller. */
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { join } from 'node:path';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { encodeResponseFrame } from '../../src/wire/index.ts';
import { ApiVersions, BrokerRegistration, Vote } from '../../src/wire/messages/index.ts';
import { endAll, ottla, printed, ready, type Run } from '../kit/command.ts';
import { newFolder, script } from '../kit/kafka-script.ts';

jest.setTimeout(120_000);

const CONTROLLER_READY = /The Ottla controller is ready/;
const IDLE_READY = /This voter is ready/;

const servers: Server[] = [];
afterEach(async () => {
  await endAll();
  for (const server of servers.splice(0)) server.close();
});

async function listening(port = 0): Promise<Server> {
  const server = createServer().listen(port, '127.0.0.1');
  await once(server, 'listening');
  return server;
}

/** Four nodes, each with a controller port and a folder. */
async function nodes() {
  const reserved = await Promise.all([0, 1, 2, 3].map(() => listening()));
  const ports = reserved.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(reserved.map((server) => once(server.close(), 'close')));
  const folders = ports.map(() => newFolder());
  const folderOf = (id: number): string => folders[id] ?? '';
  return {
    folderOf,
    /** @param at the node whose port and folder the process has */
    start: (id: number, voters: readonly number[], { roles = 'controller', at = id } = {}): Run => {
      const configs = [
        `node.id=${id}`,
        `process.roles=${roles}`,
        `listeners=${roles.includes('broker') ? 'PLAINTEXT://127.0.0.1:0,' : ''}CONTROLLER://127.0.0.1:${ports[at]}`,
        `controller.quorum.voters=${voters.map((each) => `${each}@127.0.0.1:${ports[each]}`).join()}`,
      ];
      return ottla(['start', '--no-metrics', '--no-schema-registry', '-d', folderOf(at), '-c', ...configs]);
    },
    /** Answers ApiVersions as a controller of Apache Kafka does. */
    apacheKafka: async (id: number): Promise<void> => {
      const apiKeys = [ApiVersions, Vote, BrokerRegistration].map(({ request }) => ({
        apiKey: request.apiKey,
        minVersion: 0,
        maxVersion: 4,
      }));
      const server = await listening(ports[id]);
      servers.push(server);
      server.on('connection', (socket) => {
        socket.on('error', () => {});
        socket.on('data', (frame) => {
          const answer = encodeResponseFrame(ApiVersions.response, frame.readInt16BE(6), frame.readInt32BE(8), {
            errorCode: 0,
            apiKeys,
          });
          socket.write(Buffer.concat(answer as Buffer[]));
        });
      });
    },
  };
}

async function expectRefusal(run: Run, why: RegExp): Promise<void> {
  expect(await run.ended).not.toBe(0);
  expect(run.output()).toMatch(why);
  expect(run.output()).not.toMatch(/is ready/);
}

describe('several voters', () => {
  test('become one cluster when the last has started, and each warns that it has one controller', async () => {
    const { start } = await nodes();
    const node = (id: number): Run => start(id, [3, 1, 2], { roles: 'broker,controller' });
    const runs = [node(2), node(1)];
    await printed(runs[1] as Run, /this node waits for voter 3 at/);
    for (const run of runs) expect(run.output()).not.toMatch(/is ready/);
    runs.push(node(3));
    const [port] = await Promise.all(runs.map(ready));
    for (const run of runs)
      expect(run.output()).toMatch(/node 1 is the only controller .* does not outlive that node. Apache Kafka's/);
    const created = await script(
      `topics --bootstrap-server 127.0.0.1:${port} --create --topic orders --replication-factor 3`,
    );
    expect(created.out).toMatch(/Created topic orders/);
  });

  test('start again with a majority, and their folders refuse every other controller', async () => {
    const { start, folderOf } = await nodes();
    await printed([1, 2, 3].map((id) => start(id, [1, 2, 3]))[0] as Run, CONTROLLER_READY);
    await endAll();
    await Promise.all([
      expectRefusal(start(2, [2, 3]), /whose controller is node 1, and node 2 would be a second one/),
      expectRefusal(start(3, [3]), /whose controller is node 1, and node 3 would be a second one/),
      expectRefusal(start(1, [0, 1, 2]), /whose controller is node 1, and node 0 would be a second one/),
    ]);
    const controller = start(1, [1, 2, 3]);
    await printed(controller, /this node waits for voter 3/);
    expect(controller.output()).not.toMatch(CONTROLLER_READY);
    await printed(start(3, [1, 2, 3]), IDLE_READY);
    await printed(controller, CONTROLLER_READY);
    writeFileSync(join(folderOf(2), 'meta.properties'), '');
    await expectRefusal(
      ottla(['start', '--brokers', '2', '-p', '0', '--no-metrics', '--no-schema-registry', '-d', folderOf(2)]),
      /one of several voters/,
    );
  });

  test('with different lists have one controller at most', async () => {
    const { start } = await nodes();
    const [first, second] = [start(1, [1, 2, 3]), start(2, [2, 3]), start(3, [2, 3])];
    await printed(second, CONTROLLER_READY);
    await expectRefusal(first, /voter 2 at \S+ is a controller, but node 1 must be the only one/);
  });

  test('wait while a list differs, and say so', async () => {
    const { start } = await nodes();
    const runs = [start(1, [1, 2]), start(2, [1, 2, 3])] as const;
    await printed(runs[0], /waits for voter 2 at \S+ it has the voters 1, 2, 3/);
    for (const run of runs) expect(run.output()).not.toMatch(/is ready/);
  });

  test('do not accept a second process with the lowest id', async () => {
    const { start } = await nodes();
    const [copy, original] = [start(1, [1, 2], { at: 0 }), start(1, [1, 2]), start(2, [1, 2])];
    await printed(original, CONTROLLER_READY);
    await printed(copy, /it does not find this process at its address of node 1/);
    expect(copy.output()).not.toMatch(CONTROLLER_READY);
  });

  test('refuse to start beside Apache Kafka', async () => {
    const { start, apacheKafka } = await nodes();
    await apacheKafka(2);
    const why = /voter 2 at \S+ is Apache Kafka/;
    await Promise.all([expectRefusal(start(1, [1, 2]), why), expectRefusal(start(3, [2, 3]), why)]);
  });

  test('stop when one of them is replaced by Apache Kafka', async () => {
    const { start, apacheKafka } = await nodes();
    const [controller, other] = [start(1, [1, 2]), start(2, [1, 2])];
    await printed(controller, CONTROLLER_READY);
    other.process.kill('SIGKILL');
    await other.ended;
    await apacheKafka(2);
    expect(await controller.ended).toBe(1);
    expect(controller.output()).toMatch(/voter 2 at \S+ is Apache Kafka/);
  });

  test('refuse the folder of a real quorum, and that of another controller', async () => {
    const { start, folderOf } = await nodes();
    const withState = (id: number, voters: readonly number[]): void => {
      const state = {
        leaderId: id,
        leaderEpoch: 4,
        currentVoters: voters.map((voterId) => ({ voterId })),
        data_version: 0,
      };
      mkdirSync(join(folderOf(id), '__cluster_metadata-0'));
      writeFileSync(join(folderOf(id), '__cluster_metadata-0/quorum-state'), JSON.stringify(state));
    };
    withState(0, [0, 1, 2]);
    withState(1, [1, 2, 3]);
    withState(2, [2]);
    await Promise.all([
      expectRefusal(start(0, [0]), /comes from a quorum of Apache Kafka with the voters 0, 1, 2/),
      expectRefusal(start(1, [1, 2, 3]), /comes from a quorum of Apache Kafka with the voters 1, 2, 3/),
      expectRefusal(start(2, [1, 2, 3]), /has the metadata of a controller/),
    ]);
  });
});
