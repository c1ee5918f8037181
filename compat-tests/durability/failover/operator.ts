/** The steps of docs/operating/controllers.md, and those for etcd in recovery.md. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { untilProgress } from '../cluster/checks.ts';
import { ottla } from '../../manual/operations/operator.ts';
import type { Tally } from '../../support/tally.ts';
import { EtcdCluster } from './etcd-cluster.ts';
import { Stage } from './stage.ts';
import { votersConfig, type Node } from './voters.ts';

export async function rebuild(node: Node, { voters }: Pick<Stage, 'voters'>): Promise<void> {
  const others = voters.brokers.filter((each) => each !== node).map(({ dataFolder }) => dataFolder);
  await ottla(['controller', 'rebuild', node.dataFolder, '--from', ...others, '--execute']);
}

async function restartInTurn(nodes: readonly Node[], config: string): Promise<void> {
  for (const node of nodes) {
    await node.stop();
    node.configure(config);
    await node.start();
    await node.untilReady();
  }
}

async function outlivesController(stage: Stage): Promise<void> {
  const controller = await stage.voters.controller();
  await controller.kill();
  await stage.assertWorks('without the controller');
  await controller.start();
  await stage.settle();
}

/** Starts from three voters without a store. */
export async function withManagedEtcd(stage: Stage): Promise<void> {
  const { voters } = stage;
  const [one, two, three] = [voters.node(1), voters.node(2), voters.node(3)];
  await stage.step('voters move to their own etcd, one after another', async () => {
    assert.match(two.output, /does not outlive that node.*ottla\.controller\.store/);
    await restartInTurn([three, two, one], 'ottla.controller.store=managed');
    await outlivesController(stage);
  });

  await stage.step('two voters that have lost their etcd do not found another', async () => {
    const { token } = three;
    await Promise.all([one.kill(), two.kill()]);
    for (const node of [one, two]) rmSync(node.etcdFolder, { recursive: true });
    await Promise.all([one.launch(), two.launch()]);
    for (const node of [one, two]) {
      await node.printed(/etcd needs most of its members/);
      assert.deepEqual([node.token, await node.etcdProcesses()], [token, []]);
    }
  });

  await stage.step('a new etcd stays empty until the metadata is rebuilt', async () => {
    await Promise.all(voters.brokers.map((node) => node.kill()));
    for (const node of voters.brokers) rmSync(node.etcdFolder, { recursive: true });
    await Promise.all(voters.brokers.map((node) => node.launch()));
    await one.printed(/ottla controller rebuild/);
    await one.kill();
    await rebuild(one, stage);
    await one.start();
    await stage.assertWorks('after the rebuild');
    await stage.settle();
  });

  await stage.step('a voter is replaced by one with another id', async () => {
    const five = await voters.newNode(5, 'ottla');
    const ids = votersConfig([1, 2, 5]);
    await restartInTurn([one, two], ids);
    await three.stop();
    five.configure(ids, 'ottla.controller.store=managed');
    await five.start();
    three.configure(
      ids,
      'process.roles=broker',
      `listeners=BROKER://${three.machine.address}:9092`,
      'ottla.controller.store=none',
    );
    await three.start();
    voters.brokers = [...voters.brokers, five];
    await stage.settle();
    await outlivesController(stage);
  });

  await stage.step('the voters go back to one controller', async () => {
    await Promise.all(voters.brokers.map((node) => node.kill()));
    await rebuild(one, stage);
    for (const node of voters.brokers) node.configure('ottla.controller.store=none');
    await voters.start();
    await stage.assertWorks('without the store');
    assert.deepEqual(await one.etcdProcesses(), []);
    await stage.settle();
  });
}

export async function withOperatorsEtcd(tally: Tally, scratch: string): Promise<void> {
  const etcd = await EtcdCluster.start(scratch, 3, ['--pre-vote']);
  const config = `ottla.controller.store=etcd://${etcd.hosts}/kafka`;
  await Stage.play(tally, scratch, [config], async (stage) => {
    const { voters, clients } = stage;
    await stage.step('a member of etcd is frozen, and the controller killed', async () => {
      etcd.members[0]?.signal('SIGSTOP');
      await outlivesController(stage);
      etcd.members[0]?.signal('SIGCONT');
    });
    await stage.step('clients go on while etcd is lost, and a rebuild fills its replacement', async () => {
      const node = voters.node(2);
      await etcd.wipe();
      await node.printed(/cannot become the active controller/);
      await untilProgress(clients, 'without etcd');
      for (const member of etcd.members) member.start();
      await node.printed(/ottla controller rebuild/);
      await node.stop();
      await rebuild(node, stage);
      await node.start();
      await stage.assertWorks('after the rebuild');
      await stage.settle();
    });
  });
  await etcd.wipe();
}
