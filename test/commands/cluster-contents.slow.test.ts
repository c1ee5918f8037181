/** `ottla start --brokers` with `--contents`, `--secure` and `--control`. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { runCommand } from '../support/client-command.ts';
import { endAll, ottla, printed, type Run } from '../support/command.ts';
import { until } from '../support/until.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-cluster-contents-'));
});
afterEach(async () => {
  await endAll();
  rmSync(folder, { recursive: true, force: true });
});

const contents = (partition: number): object => ({
  topics: [{ name: 'orders', partitions: 2 }],
  schemas: { 'orders-value': { schema: { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }] } } },
  records: { orders: [{ value: { id: 7 }, schema: true, partition }] },
  groups: { kitchen: { orders: 0 } },
  users: { alice: 'secret' },
});

function start(given: object, ...flags: string[]): Run {
  const file = join(folder, 'kafka.json');
  writeFileSync(file, JSON.stringify(given));
  const addresses = '--port 0 --host localhost --no-metrics --schema-registry-port 0'.split(' ');
  const secure = ['--secure', join(folder, 'ottla-security')];
  return ottla(['start', '--brokers', '2', ...addresses, ...secure, '--contents', file, ...flags]);
}

async function expectContents(run: Run): Promise<void> {
  await printed(run, /Ottla is ready[^]*client\.properties/);
  const out = async (line: string): Promise<string> => (await runCommand(line, { cwd: () => folder })).out;
  expect(await out('consume orders')).toBe('{"id":7}\n');
  expect(JSON.parse(await out('groups --json'))).toMatchObject([{ group: 'kitchen', lag: 1 }]);
  expect(await out('users')).toContain('alice');
}

test('refused contents end the cluster and leave nothing, so that corrected contents load', async () => {
  const refused = start(contents(5), '--data-dir', join(folder, 'data'));
  expect(await refused.ended).toBe(1);
  expect(refused.output()).toContain('partition 5 does not exist');
  await expectContents(start(contents(1), '--data-dir', join(folder, 'data')));
}, 120_000);

test('a cluster with the control API has the contents too', async () => {
  await expectContents(start(contents(1), '--memory', '--control', '127.0.0.1:0'));
}, 120_000);

test('a controller refuses contents', async () => {
  const configs = [
    'process.roles=controller',
    'listeners=CONTROLLER://127.0.0.1:0',
    'controller.listener.names=CONTROLLER',
  ];
  const run = ottla(['start', '--memory', '--no-metrics', '--topics', 'orders', '--config', ...configs]);
  expect([await run.ended, run.output()]).toEqual([2, 'ottla: --topics is for a broker, not a controller\n']);
});

test.each([
  ['a single node', [], '.'],
  ['a single node with the control API', ['--control', '127.0.0.1:0'], '.'],
  ['a cluster', ['--brokers', '1'], 'broker1'],
])('%s completes its contents before a signal stops it', async (_, flags, ofBroker) => {
  const [file, data] = [join(folder, 'kafka.json'), join(folder, 'data')];
  const many = Array.from({ length: 50_000 }, (_, index) => ({ value: `${index}` }));
  writeFileSync(file, JSON.stringify({ records: { first: many, last: [{ value: 'a' }] } }));
  const addresses = '--port 0 --host localhost --no-metrics --no-schema-registry'.split(' ');
  const run = ottla(['start', ...addresses, '--data-dir', data, '--contents', file, ...flags]);
  await until(() => existsSync(join(data, ofBroker, 'first-0')), 'the first topic');
  run.process.kill('SIGTERM');
  expect(await run.ended).toBe(0);
  expect(existsSync(join(data, ofBroker, 'last-0'))).toBe(true);
});
