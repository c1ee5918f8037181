/** The steps that concern all nodes. */
import assert from 'node:assert/strict';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { OTTLA } from '../../durability/cluster/cluster.ts';
import { ottla, type Operator } from './operator.ts';

export async function upgrade(operator: Operator): Promise<void> {
  const { controller, brokers } = operator.cluster;
  for (const node of [controller, ...brokers]) await operator.restart(node, () => (node.ottla = OTTLA));
  await operator.balance();
}

export async function raiseFeatureLevels(operator: Operator): Promise<void> {
  await operator.run('features', 'upgrade', '--execute');
  await operator.untilHealthy();
  const features = JSON.parse(await operator.run('features', '--json')) as {
    name: string;
    level: number;
    max: number;
  }[];
  const { level, max } = features.find(({ name }) => name === 'metadata.version') ?? assert.fail('no metadata.version');
  assert.equal(level, max);
}

export async function backUpAndRestore(operator: Operator): Promise<void> {
  const { cluster } = operator;
  const { controller, brokers } = cluster;
  await cluster.stopBrokers();
  await controller.stop();
  for (const { folder, dataFolder } of [controller, ...brokers]) {
    const backup = join(folder, 'backup');
    cpSync(dataFolder, backup, { recursive: true, preserveTimestamps: true });
    await ottla(['log', 'verify', backup]);
    rmSync(dataFolder, { recursive: true });
    cpSync(backup, dataFolder, { recursive: true, preserveTimestamps: true });
  }
  await controller.start();
  await Promise.all(brokers.map((broker) => broker.start()));
  await operator.balance();
}
