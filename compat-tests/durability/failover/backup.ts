/** "Backup and restore" in docs/operating/operations.md, for each kind of store. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { output } from '../../platforms/image/image.ts';
import type { Tally } from '../../support/tally.ts';
import { EtcdCluster } from './etcd-cluster.ts';
import { rebuild } from './operator.ts';
import { Voters } from './voters.ts';

const LIMIT_MS = 400_000;

/** @param afterCopy the steps between the return of the folders and the start */
async function undoDeletion(scratch: string, store: string, afterCopy?: (voters: Voters) => Promise<void>) {
  const voters = await Voters.create(scratch, [`ottla.controller.store=${store}`]);
  try {
    await voters.start();
    await voters.run('topics', 'create', 'orders', '--replication-factor', '3');
    const records = join(voters.node(1).folder, 'records.txt');
    writeFileSync(records, 'tea\n');
    await voters.run('produce', 'orders', records);
    await voters.stopBrokers();
    for (const { dataFolder } of voters.brokers) output('cp', '-a', dataFolder, `${dataFolder}.backup`);
    await voters.start();
    await voters.run('topics', 'delete', '--execute', 'orders');
    await voters.stopBrokers();
    for (const node of voters.brokers) {
      node.wipe();
      output('cp', '-a', `${node.dataFolder}.backup`, node.dataFolder);
    }
    await afterCopy?.(voters);
    await voters.start();
    await voters.controller();
    assert.match(await voters.run('consume', 'orders'), /tea/);
  } finally {
    await voters.dispose();
  }
}

export async function checkBackups(tally: Tally, scratch: string): Promise<void> {
  await tally.check(
    "a backup of the voters' folders undoes a deletion",
    () => undoDeletion(scratch, 'managed'),
    LIMIT_MS,
  );
  const etcd = await EtcdCluster.start(scratch, 1);
  const withNewPrefix = async (voters: Voters): Promise<void> => {
    for (const node of voters.brokers) await node.launch();
    for (const node of voters.brokers) await node.printed(/is newer than the folders of all voters/);
    await Promise.all(voters.brokers.map((node) => node.kill()));
    await rebuild(voters.node(1), { voters });
    for (const node of voters.brokers) node.configure(`ottla.controller.store=etcd://${etcd.hosts}/restored`);
  };
  await tally.check(
    'with an etcd cluster, the nodes wait until the backup fills a new prefix',
    () => undoDeletion(scratch, `etcd://${etcd.hosts}/first`, withNewPrefix),
    LIMIT_MS,
  );
  await etcd.wipe();
}
