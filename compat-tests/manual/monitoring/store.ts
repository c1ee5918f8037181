/** The incident of a voter whose etcd has a small quota. */
import { match, ok } from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { eventually } from '../../../test/support/until.ts';
import { freePort } from '../../support/brokers.ts';
import { killAtExit } from '../../support/children.ts';
import { ottla } from '../operations/operator.ts';
import { etcdProgram } from '../../support/toolchain.ts';
import type { Incident } from './alerts.ts';
import { Node } from './node.ts';

const VALUE_BYTES = 50_000;
const QUOTA_BYTES = 8_000_000;

interface Reply {
  readonly header: { readonly revision: string };
  readonly dbSize?: string;
}

export async function startWithStore(folder: string): Promise<{ metricsPorts: number[]; incidents: Incident[] }> {
  const [port, controllerPort, metricsPort] = [await freePort(), await freePort(), await freePort()];
  const [client, peer] = [`127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  const flags = [
    ...[`--data-dir=${join(folder, 'etcd')}`, `--quota-backend-bytes=${QUOTA_BYTES}`],
    ...[`--listen-client-urls=http://${client}`, `--advertise-client-urls=http://${client}`],
    ...[`--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`, `--initial-cluster=default=${peer}`],
  ];
  killAtExit(spawn(await etcdProgram(), flags, { stdio: 'ignore' }));
  const node = new Node(port, {
    'node.id': 1,
    'process.roles': 'broker,controller',
    'log.dirs': join(folder, 'voter'),
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
    'ottla.controller.store': `etcd://${client}`,
    'ottla.metrics.listener': `127.0.0.1:${metricsPort}`,
  });
  await node.start();
  const post = async (method: string, body: object): Promise<Reply> => {
    const response = await fetch(`http://${client}/v3/${method}`, { method: 'POST', body: JSON.stringify(body) });
    ok(response.ok, `${method} returns the status ${response.status}`);
    return (await response.json()) as Reply;
  };
  const put = (bytes: number) => post('kv/put', { key: 'YQ==', value: Buffer.alloc(bytes).toString('base64') });
  const incident: Incident = {
    what: 'nobody compacts etcd',
    alerts: ['OttlaControllerStoreFilling'],
    async cause() {
      // etcd's size follows its writes only after a commit of its database, which a hash forces.
      while (Number((await post('maintenance/status', {})).dbSize) < 0.8 * QUOTA_BYTES) {
        await put(VALUE_BYTES);
        await post('maintenance/hash', {});
      }
      const health = () => ottla(['cluster', 'health', '--bootstrap-server', `127.0.0.1:${port}`], 1);
      await eventually(async () => match(await health(), /% of its quota.*--auto-compaction-retention/), 60_000);
    },
    async mend() {
      await post('kv/compaction', { revision: (await put(1)).header.revision, physical: true });
      await post('maintenance/defragment', {});
    },
  };
  return { metricsPorts: [metricsPort], incidents: [incident] };
}
