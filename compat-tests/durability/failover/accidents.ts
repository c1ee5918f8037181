import assert from 'node:assert/strict';
import { readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { diskFileSystem, randomUuid, systemClock, systemRandom } from '../../../src/base/index.ts';
import { connectOf } from '../../../src/client/index.ts';
import { NodeClient } from '../../../src/adapters/network/index.ts';
import { errorName, ManageEtcd, TunnelEtcd } from '../../../src/wire/index.ts';
import { until } from '../../../test/support/until.ts';
import { untilProgress } from '../cluster/checks.ts';
import type { Stage } from './stage.ts';
import { CONTROLLER_PORT, type Node } from './voters.ts';

/** Longer than a session, so that the node is replaced even if clients could go on without it. */
const ABSENT_MS = 10_000;

/** Each starts an accident, and resolves to its repair. */
const ACCIDENTS = {
  async killed(node: Node) {
    await node.kill();
    return () => node.start();
  },
  async frozen(node: Node) {
    await node.signal('SIGSTOP');
    await sleep(ABSENT_MS);
    return () => node.signal('SIGCONT');
  },
  async 'cut off'(node: Node) {
    node.machine.cutOff();
    await sleep(ABSENT_MS);
    return async () => node.machine.connect();
  },
  async wiped(node: Node) {
    await node.kill();
    node.wipe();
    return () => node.start();
  },
};

async function suffer(stage: Stage, node: Node, accident: keyof typeof ACCIDENTS): Promise<void> {
  const role = node === (await stage.voters.controller()) ? 'the controller' : 'a standby';
  await stage.step(`${node.name}, ${role}, is ${accident}`, async () => {
    const repair = await ACCIDENTS[accident](node);
    await stage.assertWorks('without it');
    await repair();
    await stage.settle();
  });
}

async function killAll(stage: Stage): Promise<void> {
  const { voters } = stage;
  await stage.step('all nodes are killed at once', async () => {
    await Promise.all(voters.brokers.map((node) => node.kill()));
    await voters.start();
    await stage.assertWorks('after the outage');
    await stage.settle();
  });
}

/** The tunnel to etcd, and the changes of its members, need the sign-in and ClusterAction. */
async function refusesOthers({ voters }: Stage): Promise<void> {
  const { address: host } = voters.node(1).machine;
  const errorsAs = async (user: string, protocol?: string): Promise<unknown> => {
    const lines = [...voters.clientConfigs(user), ...(protocol === undefined ? [] : [`security.protocol=${protocol}`])];
    const properties = new Map(lines.map((line) => line.split(/=(.*)/, 2) as [string, string]));
    const environment = { fs: diskFileSystem, clock: systemClock, random: systemRandom, environment: {} };
    const client = new NodeClient({
      host,
      port: CONTROLLER_PORT,
      clientId: user,
      connect: await connectOf(properties, environment),
      clock: systemClock,
    });
    const limit = { timeoutMs: 30_000 };
    const responses = [
      client.send(ManageEtcd, { action: 'describe', voterId: 2 }, limit),
      client.send(TunnelEtcd, { sequence: 0, bytes: Buffer.from('GET /version HTTP/1.0\r\n\r\n') }, limit),
    ].map((response) =>
      response.then(
        ({ errorCode }) => errorName(errorCode),
        () => 'closed',
      ),
    );
    return Promise.all(responses).finally(() => client.close());
  };
  assert.deepEqual(await errorsAs('admin'), ['NONE', 'NONE']);
  assert.deepEqual(await errorsAs('guest'), ['CLUSTER_AUTHORIZATION_FAILED', 'CLUSTER_AUTHORIZATION_FAILED']);
  assert.deepEqual(await errorsAs('admin', 'SSL'), ['closed', 'closed']);
}

/** The second accident needs the wiped node as a member of etcd. */
export async function someAccidents(stage: Stage): Promise<void> {
  const { voters } = stage;
  const first = await voters.controller();
  const { token } = first;
  await stage.step('only a node reaches etcd through the controller listener', () => refusesOthers(stage));
  await suffer(stage, first, 'wiped');
  await stage.step('its broker was fenced early, and etcd was not founded again', async () => {
    assert.match(voters.nodes.map(({ output }) => output).join(), /is fenced: its process has ended/);
    assert.deepEqual(
      voters.brokers.map((node) => node.token),
      [token, token, token],
    );
  });
  await suffer(stage, await voters.controller(), 'cut off');
}

export async function allAccidents(stage: Stage): Promise<void> {
  const { voters } = stage;
  for (const accident of ['killed', 'frozen', 'cut off', 'wiped'] as const) {
    const first = await voters.controller();
    for (const node of [first, ...voters.brokers.filter((each) => each !== first)]) await suffer(stage, node, accident);
  }
  await killAll(stage);
}

/** Accidents of the children alone. Each leaves a cluster that outlives another node. */
export async function etcdAccidents(stage: Stage): Promise<void> {
  const { voters } = stage;
  const [one, two, three] = [voters.node(1), voters.node(2), voters.node(3)];
  await stage.step('a killed etcd is started again', async () => {
    for (const node of [one, two]) for (const pid of await node.etcdProcesses()) process.kill(pid, 'SIGKILL');
    await one.printed(/the etcd of this node has ended, and is started again/);
    await stage.assertWorks('after the restart of etcd');
  });
  await stage.step('an etcd whose sockets are removed gets new ones', async () => {
    for (const node of [one, three]) {
      for (const pid of await node.etcdProcesses()) rmSync(readlinkSync(`/proc/${pid}/cwd`), { recursive: true });
      await node.printed(/is started again: its sockets in .* were removed/);
    }
    await stage.assertWorks('with new sockets');
  });
  await stage.step('an etcd with a damaged database is replaced', async () => {
    await two.kill();
    writeFileSync(join(two.etcdFolder, 'data/member/snap/db'), Buffer.alloc(65_536, 1));
    await two.start();
    await two.printed(/joins the voters' etcd as a new member/);
    await stage.settle();
  });
  await suffer(stage, three, 'killed');
  await stage.step('a member that has lost its log does not start again under its old identity', async () => {
    await three.kill();
    rmSync(join(three.etcdFolder, 'data'), { recursive: true });
    await three.start();
    await three.printed(/joins the voters' etcd as a new member/);
    await stage.settle();
  });
}

export async function withJavaBroker(stage: Stage): Promise<void> {
  const { voters, clients } = stage;
  const java = await voters.newNode(4, 'apache');
  await stage.step('a broker of Apache Kafka joins, and gets replicas', async () => {
    const clusterId = /^cluster\.id=.*/m.exec(readFileSync(join(voters.node(1).dataFolder, 'meta.properties'), 'utf8'));
    const meta = ['version=1', clusterId?.[0], 'node.id=4', `directory.id=${randomUuid(systemRandom)}`];
    writeFileSync(join(java.dataFolder, 'meta.properties'), meta.join('\n'));
    await java.launch();
    voters.brokers = [...voters.brokers, java];
    await until(
      async () => (await voters.run('cluster', 'health').catch(() => '')).includes(java.machine.address),
      'its start',
      180_000,
    );
    await voters.run('cluster', 'balance', '--execute');
    await stage.settle();
  });
  for (const accident of ['killed', 'frozen', 'cut off'] as const)
    await suffer(stage, await voters.controller(), accident);
  await stage.step('the broker of Apache Kafka is killed, and fenced early', async () => {
    const controller = await voters.controller();
    await java.kill();
    await controller.printed(/broker 4 is fenced: its process has ended/);
    await untilProgress(clients, 'without it');
    await java.launch();
    await stage.settle();
  });
}
