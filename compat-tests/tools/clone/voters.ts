/** The steps of docs/operating/moving.md into three nodes with etcd, with the properties of that page. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { connectTcp } from '../../../src/adapters/network/index.ts';
import { systemClock } from '../../../src/base/index.ts';
import {
  allSucceeded,
  Client,
  committedOffsets,
  networkTransport,
  parseBootstrapServers,
} from '../../../src/client/index.ts';
import { until } from '../../../test/support/until.ts';
import { freePort, repository } from '../../support/brokers.ts';
import { OTTLA } from '../../durability/cluster/cluster.ts';
import { ottla } from '../../manual/operations/operator.ts';
import { Program } from '../../support/program.ts';
import { readTopic } from '../../support/read-committed.ts';
import { etcdProgram } from '../../support/toolchain.ts';

const page = readFileSync(join(repository, 'docs/operating/moving.md'), 'utf8');
const properties =
  /### Into three nodes with etcd[^]*?```properties\n([^]*?)```/.exec(page)?.[1] ?? assert.fail('no properties');

async function contentOf(address: string, topic: string, group: string) {
  const transport = networkTransport(parseBootstrapServers(address), connectTcp, 'client');
  const client = new Client({ transport, clock: systemClock });
  const [committed] = allSucceeded(await committedOffsets(client, [group]).finally(() => client.close()));
  const records = (await readTopic(address, topic)).toSorted((one, other) => one.partition - other.partition);
  return { records, offsets: committed?.offsets ?? [] };
}

/**
 * Clones a source whose applications have stopped, compares a topic and a group, and stops the first controller.
 * @param forgetsFirst whether the nodes first start without the folder that has the metadata
 */
export async function moveIntoVoters(
  source: string,
  [topic, group]: readonly [string, string],
  ids: readonly number[],
  folder: string,
  forgetsFirst: boolean,
): Promise<void> {
  const data = join(folder, 'voters');
  const clone = ['clone', '-b', source, '--data-dir', data, '--voters', ids.join(), '--topic', topic];
  for (const flag of ['--execute', '--verify', '--execute', '--verify']) await ottla([...clone, flag]);
  const ports = await Promise.all(
    ids.map(async (id) => ({ id, broker: await freePort(), controller: await freePort() })),
  );
  const env = { PATH: [dirname(await etcdProgram()), process.env['PATH']].join(delimiter) };
  const nodes = ports.map(({ id, broker, controller }) => {
    const logDirs = join(folder, `machine${id}`);
    const ofMachine = [
      `node.id=${id}`,
      `controller.quorum.voters=${ports.map((each) => `${each.id}@127.0.0.1:${each.controller}`).join()}`,
      `listeners=PLAINTEXT://127.0.0.1:${broker},CONTROLLER://127.0.0.1:${controller}`,
      `advertised.listeners=PLAINTEXT://127.0.0.1:${broker}`,
      `log.dirs=${logDirs}`,
    ];
    writeFileSync(`${logDirs}.properties`, properties + ofMachine.join('\n'));
    const args = [
      OTTLA,
      'start',
      '--properties',
      `${logDirs}.properties`,
      '--no-schema-registry',
      '--no-metrics',
      '--no-console',
    ];
    return new Program(`node ${id}`, { command: process.execPath, args, env });
  });
  const [first, second, third] = ports.map(({ broker }) => `127.0.0.1:${broker}`) as [string, string, string];
  const copy = (id: number): void => {
    rmSync(join(folder, `machine${id}`), { recursive: true, force: true });
    cpSync(join(data, `node${id}`), join(folder, `machine${id}`), { recursive: true });
  };
  try {
    if (forgetsFirst) {
      ids.slice(1).forEach(copy);
      for (const node of nodes) node.start();
      await until(() => nodes[0]?.lastOutput.includes('starts no new cluster') === true, 'the refusal', 180_000);
      await Promise.all(nodes.map((node) => node.stop()));
    }
    ids.forEach(copy);
    for (const node of nodes) node.start();
    await until(() => nodes.every((node) => node.lastOutput.includes('ready on ')), 'the nodes to start', 180_000);
    await ottla(['cluster', 'health', '--wait', '--timeout', '2m', '-b', [first, second, third].join()]);
    const expected = await contentOf(source, topic, group);
    assert.ok(expected.records.length > 0 && expected.offsets.length > 0, 'the source has records and offsets');
    assert.deepEqual(await contentOf(second, topic, group), expected);
    await nodes[0]?.stop();
    await ottla(['topics', 'create', 'later', '--replication-factor', '2', '-b', third]);
  } catch (error) {
    for (const node of nodes) console.log(`${node.name}: ${node.lastOutput.slice(-1500)}`);
    throw error;
  } finally {
    await Promise.all(nodes.map((node) => node.kill()));
  }
}
