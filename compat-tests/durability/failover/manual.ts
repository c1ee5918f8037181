/**
 * Runs the file of docs/operating/cluster.md on three nodes. Only addresses and folders differ.
 * The lines of security.md can be added.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../../test/support/until.ts';
import { freePort, repository } from '../../support/brokers.ts';
import { OTTLA } from '../cluster/cluster.ts';
import { ottla } from '../../manual/operations/operator.ts';
import { Program } from '../../support/program.ts';

const RECORDS = 30;

/** The blocks of properties from a heading on. */
function propertiesOf(page: string, heading: string): string[] {
  const [, text = ''] = readFileSync(join(repository, 'docs/operating', page), 'utf8').split(`\n## ${heading}\n`);
  return text.match(/(?<=```properties\n)[^]*?(?=```)/g) ?? assert.fail(`${page} has no properties in "${heading}"`);
}

/** Writes the files that the page expects in /etc/ottla. Returns the further lines of a node, and the flags of its administrator. */
function secure(folder: string): { lines: string; flags: string[] } {
  const [lines = '', admin = ''] = propertiesOf('security.md', 'A cluster').map((text) =>
    text.replaceAll('/etc/ottla', folder),
  );
  const request =
    'req -x509 -newkey rsa:2048 -nodes -subj /CN=kafka -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out ca.pem';
  execFileSync('openssl', request.split(' '), { cwd: folder, stdio: 'pipe' });
  writeFileSync(
    join(folder, 'broker.pem'),
    Buffer.concat(['key.pem', 'ca.pem'].map((name) => readFileSync(join(folder, name)))),
  );
  writeFileSync(join(folder, 'admin.properties'), admin);
  return { lines, flags: ['-F', join(folder, 'admin.properties')] };
}

export async function threeNodesOfManual(scratch: string, protocol: 'PLAINTEXT' | 'SASL_SSL'): Promise<void> {
  const folder = mkdtempSync(join(scratch, 'manual-'));
  const [properties = ''] = propertiesOf('cluster.md', 'Start three nodes');
  const { lines, flags } = protocol === 'SASL_SSL' ? secure(folder) : { lines: '', flags: [] };
  const ports = await Promise.all(
    [1, 2, 3].map(async (id) => ({ id, broker: await freePort(), voter: await freePort() })),
  );
  const nodes = ports.map(({ id, broker, voter }) => {
    const file = join(folder, `manual${id}.properties`);
    const ofMachine = [
      `node.id=${id}`,
      `controller.quorum.voters=${ports.map((each) => `${each.id}@127.0.0.1:${each.voter}`).join()}`,
      `listeners=${protocol}://127.0.0.1:${broker},CONTROLLER://127.0.0.1:${voter}`,
      `advertised.listeners=${protocol}://127.0.0.1:${broker}`,
      `log.dirs=${join(folder, `manual${id}`)}`,
    ];
    writeFileSync(file, properties + lines + ofMachine.join('\n'));
    const args = [OTTLA, 'start', '--properties', file, '--no-schema-registry', '--no-metrics', '--no-console'];
    return new Program(`node ${id}`, { command: process.execPath, args });
  });
  const brokers = ['-b', ports.map(({ broker }) => `127.0.0.1:${broker}`).join(), ...flags];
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
    if (protocol === 'PLAINTEXT') return;
    await ottla(['users', 'set', 'billing', '--password', 'secret', ...brokers]);
    await ottla(['acls', 'create', '--principal', 'billing', '--operation', 'read', '--topic', 'orders', ...brokers]);
    const billing = ['mechanism=SCRAM-SHA-512', 'username=billing', 'password=secret'].flatMap((each) => [
      '-X',
      `sasl.${each}`,
    ]);
    const topics = await ottla(['topics', ...brokers, ...billing]);
    assert.deepEqual(topics.match(/orders|later/g), ['orders']);
  } finally {
    await Promise.all(nodes.map((node) => node.kill()));
  }
}
