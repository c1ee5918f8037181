/** The steps that concern the controller. */
import assert from 'node:assert/strict';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterNode } from '../../durability/cluster/cluster.ts';
import { ottla, type Operator } from './operator.ts';

const METADATA = '__cluster_metadata-0';

/** The disk of the controller is lost. An older backup is tried first, and then the rebuild. */
export async function replaceController(operator: Operator): Promise<void> {
  const { controller, brokers } = operator.cluster;
  const { dataFolder } = controller;
  const backup = join(controller.folder, 'older');
  await operator.restart(controller, () => cpSync(dataFolder, backup, { recursive: true }));
  await controller.kill();
  rmSync(dataFolder, { recursive: true });
  await operator.untilProgress('without a controller');

  const properties = join(controller.folder, 'server.properties');
  assert.match(await ottla(['start', '--properties', properties, '--data-dir', backup], 1), /ottla controller rebuild/);
  await operator.untilProgress('after the refusal');

  const copies = brokers.map((broker) => {
    const copy = join(controller.folder, `copy${broker.id}`);
    for (const name of ['meta.properties', METADATA])
      cpSync(join(broker.dataFolder, name), join(copy, name), { recursive: true });
    return copy;
  });
  const rebuild = ['controller', 'rebuild', dataFolder, '--node-id', String(controller.id), '--from', ...copies];
  assert.match(await ottla(rebuild), /Nothing was changed/);
  await ottla([...rebuild, '--execute']);
  await controller.start();
  await operator.untilHealthy();
  await electsLeaders(operator);
}

export async function moveToApacheControllers(operator: Operator): Promise<void> {
  const { cluster } = operator;
  const voters = await Promise.all([201, 202, 203].map((id) => cluster.newNode(id, 'apache', 'controller')));
  for (const voter of voters) {
    voter.configure(`controller.quorum.voters=${voters.map(({ id, address }) => `${id}@${address}`).join()}`);
    await cluster.format(voter, 'controller');
  }
  const addresses = [cluster.controller, ...voters].map(({ address }) => address).join();
  for (const broker of cluster.brokers)
    await operator.restart(broker, () =>
      broker.configure('controller.quorum.voters=', `controller.quorum.bootstrap.servers=${addresses}`),
    );
  await cluster.controller.stop();
  for (const voter of voters) copyMetadata(cluster.controller, voter);
  await Promise.all(voters.map((voter) => voter.start()));
  await operator.balance();

  const { controller } = JSON.parse(await operator.run('health', '--wait', '--json')) as {
    readonly controller: number;
  };
  const leader = voters.find(({ id }) => id === controller) ?? assert.fail(`node ${controller} is the controller`);
  await leader.kill();
  await operator.restart(operator.broker(3), async () => {
    await operator.untilProgress('without broker 3 and the former leader');
    // A cluster with a dead voter is not healthy.
    await leader.start();
  });
}

function copyMetadata(from: ClusterNode, to: ClusterNode): void {
  const target = join(to.dataFolder, METADATA);
  rmSync(target, { recursive: true, force: true });
  cpSync(join(from.dataFolder, METADATA), target, { recursive: true });
  rmSync(join(target, 'quorum-state'));
}

const electsLeaders = (operator: Operator): Promise<void> =>
  operator.restart(operator.broker(3), () => operator.untilProgress('without broker 3'));
