import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { Kafka, logLevel } from 'kafkajs';
import { silentLogger } from '../../src/base/index.ts';
import { openConsole } from '../../src/front-ends/console/index.ts';
import { endAll, ottla, printed, type Run } from '../support/command.ts';

const START = ['start', '--memory', '--host', 'localhost', '--port', '0', '--no-metrics', '--no-schema-registry'];

afterEach(endAll);

const urlOf = async (run: Run): Promise<string> => (await printed(run, /The console is on (\S+)\n/))[1] ?? '';
const post = async (url: string, headers = {}): Promise<unknown> =>
  (await fetch(url, { method: 'POST', headers })).json();

test('a local cluster serves the page under a strict policy, and gets the clients from the processes of its brokers', async () => {
  const run = ottla([...START, '--brokers', '2']);
  const url = await urlOf(run);
  const page = await fetch(url);
  expect(page.headers.get('content-security-policy')).toMatch(/^default-src 'none'; script-src 'self';/);
  expect(await page.text()).toContain('page.js');
  expect((await fetch(`${url}/program.cjs`)).status).toBe(404);
  const brokers = (await printed(run, / on (\S+), data/))[1]?.split(',') ?? [];
  const admin = new Kafka({ brokers, clientId: 'shop', logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  expect(await post(`${url}/api/clients`)).toContainEqual(
    expect.objectContaining({ clientId: 'shop', connections: 1 }),
  );
  await admin.disconnect();
  run.process.kill();
  expect(await run.ended).toBe(0);
});

test('a busy default port moves the console; a busy chosen port ends the start', async () => {
  const busy = createServer().listen(0, '127.0.0.1');
  await once(busy, 'listening');
  const { port } = busy.address() as AddressInfo;
  const properties = new Map([['bootstrap.servers', `127.0.0.1:${port}`]]);
  const target = () => ({ properties, mechanisms: undefined, registry: undefined });
  const moved = await openConsole({ host: '127.0.0.1', port, mayMove: true, target, logger: silentLogger });
  expect(await post(`${moved.url}/api/status`)).toMatchObject({ needsSignIn: false });
  await moved.close();
  const run = ottla([...START, '--console-host', '127.0.0.1', '--console-port', `${port}`]);
  expect(await run.ended).toBe(1);
  expect(run.output()).toContain(`${port}`);
  busy.close();
});

test('the control page needs the token of the control API', async () => {
  const url = await urlOf(ottla([...START, '--control', '127.0.0.1:0', '--control-token', 'secret']));
  expect(await post(`${url}/api/control`)).toMatchObject({ kind: 'token' });
  expect(await post(`${url}/api/control`, { 'x-ottla-control': 'secret' })).toMatchObject({ aheadMs: 0 });
});

test('behind a proxy, the control page needs a token, because all browsers seem to be on this machine', async () => {
  const origin = 'https://kafka.example.com';
  const url = await urlOf(ottla([...START, '--control', '127.0.0.1:0', '--console-origin', origin]));
  expect(await post(`${url}/api/topics`, { origin })).toEqual([]);
  expect(await post(`${url}/api/topics`, { origin: 'https://other.example.com' })).toMatchObject({ error_code: 403 });
  expect(await post(`${url}/api/control`)).toEqual({
    kind: 'denied',
    message: 'with --console-origin, control needs --control-token',
  });
});

test('with an authorizer and no sign-in, the ready message names the console as open', async () => {
  const run = ottla([...START, '-c', 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer']);
  const url = await urlOf(run);
  expect(run.output()).toContain('Programs on this machine can use the console without signing in');
  expect(await post(`${url}/api/clients`)).toMatchObject({ kind: 'denied' });
});

test('a start passes --console-read-only and --console-connect to its console', async () => {
  const worker = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(worker, 'listening');
  const workerUrl = `http://127.0.0.1:${(worker.address() as AddressInfo).port}`;
  const url = await urlOf(ottla([...START, '--console-read-only', '--console-connect', workerUrl]));
  expect(await post(`${url}/api/createTopic`)).toMatchObject({ message: 'this console is read-only' });
  expect(await post(`${url}/api/connectors`)).toMatchObject({ message: expect.stringContaining(workerUrl) });
  worker.close();
});

test('flags that contradict each other are refused by name', async () => {
  const run = ottla([...START, '--no-console', '--console-port', '0']);
  expect(await run.ended).toBe(2);
  expect(run.output()).toContain('--no-console and --console-port contradict each other');
});
