/** `ottla restart` never leaves a project without its broker. */
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import { TestProject } from '../support/project.ts';

const CLUSTER = { port: 'auto', console: false, metrics: false };
const schemaOf = (name: string, field: string): object => ({
  type: 'record',
  name,
  fields: [{ name: field, type: 'string' }],
});

test("a schema whose id a local schema has gets another id, and both topics' records stay readable", async () => {
  const project = new TestProject({
    'ottla.yaml': JSON.stringify({ cluster: CLUSTER }),
    'order.avsc': JSON.stringify(schemaOf('Order', 'drink')),
    'order.json': '{"drink":"tea"}',
  });
  for (const line of [
    'start -d',
    'topics create orders',
    'schemas register orders-value order.avsc',
    'produce orders order.json --value-schema orders-value',
  ])
    await project.output(line);
  const schemas = {
    'bills-value': { id: 1, version: 1, schema: schemaOf('Bill', 'payer') },
    'menus-value': { id: 2, version: 1, schema: schemaOf('Menu', 'day') },
  };
  project.write(
    'ottla.yaml',
    JSON.stringify({ cluster: CLUSTER, schemas, records: { bills: [{ value: { payer: 'ada' }, schema: 1 }] } }),
  );
  expect(await project.output('restart')).toContain(
    'version 1 of bills-value has the id 3 instead of 1, because a schema of orders-value has that id',
  );
  expect(await project.output('consume orders')).toContain('{"drink":"tea"}');
  expect(await project.output('consume bills')).toContain('{"payer":"ada"}');
}, 120_000);

test('a busy port and a missing sign-in are refused before the stop, and contents that do not fit the data leave the broker running', async () => {
  const cluster = { ...CLUSTER, secure: true };
  const project = new TestProject({ 'ottla.yaml': JSON.stringify({ cluster, topics: ['orders'] }) });
  await project.output('start -d');
  const { pid } = await project.status();
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  for (const changed of [{ ...cluster, proxyPort: (server.address() as AddressInfo).port }, CLUSTER]) {
    project.write('ottla.yaml', JSON.stringify({ cluster: changed }));
    expect((await project.run('restart')).output).toContain('nothing was changed, and the broker still runs');
  }
  expect((await project.status()).pid).toBe(pid);
  project.write(
    'ottla.yaml',
    JSON.stringify({ cluster, topics: [{ name: 'orders', partitions: 2 }], groups: { kitchen: { orders: [0, 0] } } }),
  );
  expect(await project.output('restart', 1)).toMatch(/orders-1, which does not exist\n.*The broker runs with its data/);
  expect((await project.status()).state).toBe('running');
}, 120_000);

test('a broker with a free port keeps it when the way of signing in changes', async () => {
  const project = new TestProject({ 'ottla.yaml': JSON.stringify({ cluster: CLUSTER }) });
  await project.output('start -d');
  const { bootstrapServers } = await project.status();
  project.write('ottla.yaml', JSON.stringify({ cluster: { ...CLUSTER, signIn: 'plain' } }));
  await project.output('restart');
  expect((await project.status()).bootstrapServers).toBe(bootstrapServers);
}, 120_000);
