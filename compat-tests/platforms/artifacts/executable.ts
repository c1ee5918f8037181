/** The single executable does what the command does, without Node on the path. */
import { deepEqual, equal, match } from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { version } from '../../../scripts/artifacts/checkout.ts';
import { repository } from '../../support/brokers.ts';
import { installed, run, withoutNode } from '../../support/installed.ts';
import { Program } from '../../support/program.ts';
import type { Checks } from './packages.ts';

const CODECS = ['gzip', 'snappy', 'lz4', 'zstd'];

const filesOfDist = (folder: string): string[] =>
  readdirSync(join(folder, 'dist'), { recursive: true, encoding: 'utf8' })
    .filter((path) => !path.includes('.cache'))
    .sort();

async function useCluster(folder: string, output: string): Promise<void> {
  const [, servers = ''] = /3 brokers on (\S+),/.exec(output) ?? [];
  const [, registry = ''] = /registry is on (\S+)/.exec(output) ?? [];
  const client = (args: readonly string[], input?: string): Promise<string> =>
    run([installed.executable, ...args, '--bootstrap-server', servers], folder, withoutNode(), input);
  const values = CODECS.map((codec) => `${codec.repeat(1000)}\n`);
  for (const [i, codec] of CODECS.entries()) await client(['produce', 'orders', '--compression', codec], values[i]);
  equal(await client(['consume', 'orders']), values.join(''));

  const link = join(folder, 'kafka-topics.sh');
  symlinkSync(installed.executable, link);
  match(await run([link, '--bootstrap-server', servers, '--list'], folder, withoutNode()), /^orders$/m);

  const schemas = { AVRO: '"long"', JSON: '{"type": "object"}', PROTOBUF: 'syntax = "proto3"; message Order {}' };
  for (const [schemaType, schema] of Object.entries(schemas)) {
    const body = JSON.stringify({ schemaType, schema });
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
    match(await (await fetch(`${registry}/subjects/${schemaType}/versions`, request)).text(), /"id":\d/);
  }
}

export const executableChecks: Checks = {
  'executable: a cluster of processes, with all codecs, a script and the schema registry': async (folder) => {
    const ports = ['--host', 'localhost', '--port', '0', '--no-metrics', '--schema-registry-port', '0'];
    const args = ['start', '--brokers', '3', '--data-dir', join(folder, 'data'), ...ports];
    const cluster = new Program('ottla', { command: installed.executable, args, env: withoutNode() });
    cluster.start();
    try {
      while (cluster.isRunning && !cluster.lastOutput.includes('registry is on')) await sleep(25);
      match(cluster.lastOutput, /Ottla is ready/);
      await useCluster(folder, cluster.lastOutput);
    } finally {
      await cluster.stop();
    }
  },
  'executable: first starts at the same time unpack all of dist/ once': async (folder) => {
    const env = { ...withoutNode(), OTTLA_CACHE_DIR: folder };
    const outputs = await Promise.all([1, 2, 3].map(() => run([installed.executable, '--version'], folder, env)));
    deepEqual(new Set(outputs), new Set([`${version}\n`]));
    deepEqual(
      readdirSync(folder).map((name) => filesOfDist(join(folder, name))),
      [filesOfDist(repository)],
    );
  },
  'executable: a cache folder that others can write to is refused': async (folder) => {
    chmodSync(folder, 0o777);
    const env = { OTTLA_CACHE_DIR: folder };
    const { status, stderr } = spawnSync(installed.executable, ['--version'], { env, encoding: 'utf8' });
    match(stderr, /^ottla: .*other users can write.*OTTLA_CACHE_DIR.*\n$/);
    deepEqual([status, readdirSync(folder)], [1, []]);
  },
};
