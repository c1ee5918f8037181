/** Runs the file of docs/operating/controllers.md on three nodes. Only addresses, folders and the place of etcd differ. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../test/kit/until.ts';
import { freePort, repository } from '../brokers.ts';
import { OTTLA } from '../cluster/cluster.ts';
import { ottla } from '../operations/operator.ts';
import { Program } from '../program.ts';

const page = readFileSync(join(repository, 'docs/operating/controllers.md'), 'utf8');
const properties = /```properties\n([^]*?)```/.exec(page)?.[1] ?? assert.fail('the page has no properties');
const RECORDS = 30;

export async function threeNodesOfManual(folder: string): Promise<void> {
  const ports = await Promise.all(
    [1, 2, 3].map(async (id) => ({ id, broker: await freePort(), voter: await freePort() })),
  );
  const nodes = ports.map(({ id, broker, voter }) => {
    const file = join(folder, `manual${id}.properties`);
    const ofMachine = [
      `node.id=${id}`,
      `controller.quorum.voters=${ports.map((each) => `${each.id}@127.0.0.1:${each.voter}`).join()}`,
      'ottla.controller.store=managed',
      `listeners=PLAINTEXT://127.0.0.1:${broker},CONTROLLER://127.0.0.1:${voter}`,
      `advertised.listeners=PLAINTEXT://127.0.0.1:${broker}`,
      `log.dirs=${join(folder, `manual${id}`)}`,
    ];
    writeFileSync(file, properties + ofMachine.join('\n'));
    const args = [OTTLA, 'start', '--properties', file, '--no-schema-registry', '--no-metrics', '--no-console'];
    return new Program(`node ${id}`, { command: process.execPath, args });
  });
  const brokers = ['-b', ports.map(({ broker }) => `127.0.0.1:${broker}`).join()];
  function produce(word: string): void {
    const input = Array.from({ length: RECORDS }, (_, at) => `${at}:${word}`).join('\n');
    const args = [OTTLA, 'produce', 'orders', '--key-separator', ':', '--timeout', '1m', ...brokers];
    const { status, stderr } = spawnSync(process.execPath, args, { input, encoding: 'utf8' });
    assert.equal(status, 0, stderr);
  }
  try {
    for (const node of nodes) node.start();
    await until(() => nodes.every((node) => node.lastOutput.includes('ready on ')), 'the nodes to start', 120_000);
    assert.doesNotMatch(nodes[0]?.lastOutput ?? '', /will have one replica/);
    await ottla(['cluster', 'health', '--wait', '--timeout', '1m', ...brokers]);
    await ottla(['topics', 'create', 'orders', '--partitions', '3', ...brokers]);
    produce('before');
    await nodes[0]?.kill();
    produce('after');
    const read = await ottla(['consume', 'orders', '--timeout', '1m', ...brokers]);
    assert.deepEqual([read.match(/before/g)?.length, read.match(/after/g)?.length], [RECORDS, RECORDS]);
    await ottla(['topics', 'create', 'later', ...brokers]);
  } finally {
    await Promise.all(nodes.map((node) => node.kill()));
  }
}
