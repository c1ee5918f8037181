/** Several voters, as processes of the command: whatever happens, at most one of them is a controller. */
import { once } from 'node:events';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { join } from 'node:path';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { encodeResponseFrame } from '../../src/wire/index.ts';
import { ApiVersions, BrokerRegistration, Vote } from '../../src/wire/messages/index.ts';
import { endAll, ottla, printed, ready, type Run } from '../support/command.ts';
import { fileWith, newFolder, script } from '../support/kafka-script.ts';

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
    /** @param at the node whose port and folder the process has; `firstAt`: the node on whose port it looks for node 1 */
    start: (id: number, voters: readonly number[], { roles = 'controller', at = id, firstAt = 1 } = {}): Run => {
      const configs = [
        `node.id=${id}`,
        `process.roles=${roles}`,
        `listeners=${roles.includes('broker') ? 'PLAINTEXT://127.0.0.1:0,' : ''}CONTROLLER://127.0.0.1:${ports[at]}`,
        `controller.quorum.voters=${voters.map((each) => `${each}@127.0.0.1:${ports[each === 1 ? firstAt : each]}`).join()}`,
      ];
      return ottla(['start', '--no-metrics', '--no-schema-registry', '--data-dir', folderOf(at), '-c', ...configs]);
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
        socket.on('data', (frame: Buffer) => {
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
      expect(run.output()).toMatch(
        /node 1 is the only controller .* does not outlive that node.* ottla.controller.store/,
      );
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
      ottla(['start', '--brokers', '2', '-p', '0', '--no-metrics', '--no-schema-registry', '--data-dir', folderOf(2)]),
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

  test('stop the controller when one of them accepts a copy of its folder', async () => {
    const { start, folderOf } = await nodes();
    const all = [1, 2, 3];
    const [original, second, third] = [start(1, all), start(2, all), start(3, all)];
    await Promise.all([printed(original, CONTROLLER_READY), printed(second, IDLE_READY), printed(third, IDLE_READY)]);
    cpSync(folderOf(1), folderOf(0), { recursive: true });
    second.process.kill('SIGKILL');
    await second.ended;
    const copy = start(1, all, { at: 0, firstAt: 0 });
    await printed(copy, /waits for voter 3 .* stop the process that it finds/);
    start(2, all, { firstAt: 0 });
    await printed(copy, CONTROLLER_READY);
    expect(await original.ended).toBe(1);
    expect(original.output()).toMatch(/voter 2 at \S+ has accepted another process as node 1/);
  });

  test('stop a controller that wakes up after it was replaced', async () => {
    const { start } = await nodes();
    const [old, other] = [start(1, [1, 2]), start(2, [1, 2])];
    await printed(old, CONTROLLER_READY);
    old.process.kill('SIGSTOP');
    other.process.kill('SIGKILL');
    await other.ended;
    start(2, [1, 2], { firstAt: 0 });
    await printed(start(1, [1, 2], { at: 0, firstAt: 0 }), CONTROLLER_READY);
    old.process.kill('SIGCONT');
    expect(await old.ended).toBe(1);
    expect(old.output()).toMatch(/voter 2 at \S+ has accepted another process as node 1/);
  });

  test('accept the next process of a killed controller while they run', async () => {
    const { start } = await nodes();
    const [killed] = [start(1, [1, 2, 3]), start(2, [1, 2, 3]), start(3, [1, 2, 3])];
    await printed(killed, CONTROLLER_READY);
    killed.process.kill('SIGKILL');
    await killed.ended;
    const next = start(1, [1, 2, 3]);
    await printed(next, CONTROLLER_READY);
    expect(next.output()).not.toMatch(/another process/);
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

describe('a controller with several bootstrap servers and no voters', () => {
  const configs = ['process.roles=controller', 'node.id=1', 'controller.listener.names=CONTROLLER'];
  const QUORUM = 'controller.quorum.bootstrap.servers=127.0.0.1:1,127.0.0.1:2';
  const start = (folder: string, ...more: string[]): Run =>
    ottla([
      'start',
      '--no-metrics',
      '--data-dir',
      folder,
      '-c',
      ...configs,
      'listeners=CONTROLLER://127.0.0.1:0',
      ...more,
    ]);

  test('is refused with a new folder, and continues its own cluster with a warning', async () => {
    const folder = newFolder();
    await expectRefusal(start(folder, QUORUM), /controller.quorum.voters must name the controllers/);
    await printed(start(folder), CONTROLLER_READY);
    await endAll();
    const run = start(folder, QUORUM);
    await printed(run, CONTROLLER_READY);
    expect(run.output()).toMatch(/this node is the only controller of its cluster/);
  });

  test('starts on a folder that is formatted with --standalone', async () => {
    const folder = newFolder();
    const file = fileWith([...configs, 'listeners=CONTROLLER://127.0.0.1:1', QUORUM, `log.dirs=${folder}`].join('\n'));
    await script(`storage format --standalone -t 4L6g3nShT-eMCtK--X86sw -c ${file}`);
    const run = start(folder, QUORUM);
    await printed(run, CONTROLLER_READY);
    expect(run.output()).toMatch(/this node is the only controller of its cluster/);
  });
});
