/** The machines of docs/guides/cluster.md are network namespaces. This file does the steps that the guide leaves to systemd. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../../test/support/until.ts';
import { Machine } from '../../durability/failover/network.ts';
import { repository } from '../../support/brokers.ts';
import { Program } from '../../support/program.ts';

const READY_MS = 120_000;

/** Starts the command of the service on each machine, and waits until it is ready. The reader's folder for a machine stands for its /etc/ottla and /var/lib/ottla. */
export async function startNodes(folder: string): Promise<Program[]> {
  const unit = readFileSync(join(repository, 'systemd/ottla.service'), 'utf8');
  const command = /^ExecStart=\/usr\/local\/bin\/(.*)/m.exec(unit)?.[1] ?? assert.fail('the unit has no command');
  const machines = await Promise.all([1, 2, 3].map((id) => Machine.at(id)));
  const hosts = machines.map(({ address }, index) => `${address} kafka${index + 1}\n`);
  writeFileSync(join(folder, 'hosts'), `127.0.0.1 localhost\n${hosts.join('')}`);
  execFileSync('mount', ['--bind', join(folder, 'hosts'), '/etc/hosts']);

  const ready = new Set<string>();
  const nodes = machines.map((machine, index) => {
    const name = `kafka${index + 1}`;
    const home = join(folder, name);
    const withHome = (text: string): string => text.replaceAll(/\/(etc|var\/lib)\/ottla/g, home);
    const properties = join(home, 'server.properties');
    writeFileSync(properties, withHome(readFileSync(properties, 'utf8')));
    const script = `hostname ${name} && cd "$0" && exec ${withHome(command)}`;
    const node = new Program(
      name,
      machine.inside({ command: 'unshare', args: ['--uts', 'sh', '-c', script, home] }),
      (line) => void (line.includes('Ottla is ready') && ready.add(name)),
    );
    node.start();
    return node;
  });
  await until(() => ready.size === nodes.length, 'each node is ready', READY_MS);
  return nodes;
}
