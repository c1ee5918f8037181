/** The schema registry of `ottla start --brokers`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { endAll, ottla, printed, type Run } from '../support/command.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-registry-'));
afterEach(endAll);
afterAll(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));

async function start(...args: readonly string[]): Promise<{ readonly run: Run; readonly url: string }> {
  const run = ottla(['start', '--port', '0', '--no-metrics', '--schema-registry-port', '0', ...args]);
  const [, url = ''] = await printed(run, /The schema registry is on (\S+)/);
  return { run, url };
}

async function register(url: string, subject: string, account = ''): Promise<unknown> {
  const response = await fetch(`${url}/subjects/${subject}/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization: `Basic ${btoa(account)}` },
    body: JSON.stringify({ schema: JSON.stringify({ type: 'record', name: subject, fields: [] }) }),
  });
  return response.json();
}

async function stopBroker(run: Run, nodeId: number): Promise<void> {
  process.kill(Number((await printed(run, new RegExp(`broker ${nodeId} .*process (\\d+)`)))[1]), 'SIGTERM');
  await printed(run, new RegExp(`broker ${nodeId} on port \\d+ was`));
}

test('the schemas of a single node outlast its broker in a cluster', async () => {
  const single = await start('--data-dir', folder);
  await register(single.url, 'a');
  single.run.process.kill('SIGTERM');
  await single.run.ended;
  const { run, url } = await start('--data-dir', folder, '--brokers', '3');
  const [, servers = ''] = await printed(run, /brokers on (\S+), data/);
  expect(await ottla(['cluster', 'health', '--wait', '--bootstrap-server', servers]).ended).toBe(0);
  await stopBroker(run, 1);
  expect(await register(url, 'b')).toMatchObject({ id: 2 });
  expect(await (await fetch(`${url}/subjects`)).json()).toEqual(['a', 'b']);
  run.process.kill('SIGTERM');
  expect(await run.ended).toBe(0);
}, 120_000);

test('users and ACLs apply, and the first schema is stored while a broker is down', async () => {
  const configs = [
    'listeners=SASL_PLAINTEXT://127.0.0.1:0',
    'security.inter.broker.protocol=SASL_PLAINTEXT',
    'sasl.enabled.mechanisms=PLAIN',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="a" user_bob="b";',
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:admin',
  ];
  const file = join(folder, 'server.properties');
  writeFileSync(file, configs.join('\n'));
  const { run, url } = await start('--memory', '--brokers', '3', '--properties', file);
  await stopBroker(run, 1);
  expect(await register(url, 'a', 'admin:b')).toMatchObject({ error_code: 401 });
  expect(await register(url, 'a', 'bob:b')).toMatchObject({ error_code: 40301 });
  expect(await register(url, 'a', 'admin:a')).toMatchObject({ id: 1 });
}, 120_000);
