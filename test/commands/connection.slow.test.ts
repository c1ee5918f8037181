import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { broker } from '../support/broker.ts';
import { runCommand } from '../support/client-command.ts';
import { endAll, ottla, printed, ready } from '../support/command.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-connection-'));
afterEach(endAll);
afterAll(() => rmSync(folder, { recursive: true }));

test('after --secure the commands need no flags, and new users can sign in', async () => {
  const start = ottla([
    'start',
    '--memory',
    '--port',
    '0',
    '--no-metrics',
    '--schema-registry-port',
    '0',
    '--secure',
    join(folder, 'ottla-security'),
  ]);
  const port = await ready(start);
  await printed(start, /client\.properties/);
  const run = (line: string, input = '') => runCommand(line, { cwd: () => folder, input });
  expect(await run('schemas --json')).toEqual({ code: 0, out: '[]\n', err: '' });
  expect(await run('users set alice --password-file -', 'secret\r\n')).toMatchObject({ code: 0 });
  expect((await run('users')).out).toContain('alice  SCRAM-SHA-256,SCRAM-SHA-512');
  const asAlice = 'topics -X sasl.mechanism=SCRAM-SHA-512 -X sasl.username=alice -X sasl.password=secret';
  expect(await run(asAlice)).toMatchObject({ code: 0 });
  await run('users delete alice');
  expect(await run(asAlice)).toMatchObject({ code: 1, err: expect.stringContaining('check the user') });
  for (const line of ['users set admin', 'users delete admin'])
    expect(await run(line)).toMatchObject({ code: 0, err: expect.stringContaining('PLAIN password for admin') });

  const other = await broker();
  expect(await run(`topics --json -b ${other.bootstrapServers}`)).toEqual({ code: 0, out: '[]\n', err: '' });

  await endAll();
  expect(await run('topics')).toMatchObject({ code: 1, err: expect.stringContaining('`ottla start`') });
  await broker({ port });
  expect(await run('topics')).toMatchObject({ code: 0, err: expect.stringContaining('runs without --secure') });
});

test('a flag overrides the environment', async () => {
  const [one, other] = [await broker({ topics: ['one'] }), await broker({ topics: ['other'] })];
  const env = { OTTLA_CLIENT_BOOTSTRAP_SERVERS: one.bootstrapServers };
  expect((await runCommand('topics', { env })).out).toContain('one');
  expect((await runCommand(`topics -b ${other.bootstrapServers}`, { env })).out).toContain('other');
});

test('a file, the environment and flags can each have a part of a login, in either spelling', async () => {
  const { bootstrapServers, security } = await broker({ security: true, users: { alice: 'secret' } });
  writeFileSync(join(folder, 'ca.pem'), security?.ca ?? '');
  const shared = `security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nssl.ca.location=${join(folder, 'ca.pem')}\n`;
  const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="secret";';
  writeFileSync(join(folder, 'kcat.conf'), `${shared}metadata.broker.list=no:port\nsasl.username=alice`);
  writeFileSync(join(folder, 'java.properties'), `${shared}sasl.jaas.config=${jaas}`);
  const topics = (flags: string, env = {}) =>
    runCommand(`topics --json -b ${bootstrapServers} ${flags}`, { env, cwd: () => folder });
  const succeeded = { code: 0, out: '[]\n', err: '' };
  expect(await topics('-F kcat.conf', { OTTLA_CLIENT_SASL_PASSWORD: 'secret' })).toEqual(succeeded);
  expect(await topics('-F kcat.conf -X sasl.password=secret')).toEqual(succeeded);
  expect(await topics('-F kcat.conf')).toMatchObject({ code: 2, err: 'ottla: sasl.password is missing\n' });
  const wrong = { OTTLA_CLIENT_SASL_USERNAME: 'bob', OTTLA_CLIENT_SASL_PASSWORD: 'wrong' };
  expect(await topics('-F java.properties', wrong)).toEqual(succeeded);
  expect(await topics('-F java.properties -X sasl.username=bob -X sasl.password=wrong')).toMatchObject({ code: 1 });
});

test('a user without the right to write is told so', async () => {
  const { bootstrapServers } = await broker({
    topics: ['o'],
    acls: [{ principal: '*', operations: ['Read'], topic: 'o' }],
  });
  expect((await runCommand(`produce o -b ${bootstrapServers}`, { input: 'tea' })).err).toContain(
    'no ACL allows this user to write',
  );
});

test('--timeout applies to a schema registry that does not answer', async () => {
  const silent = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  const url = `http://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const ran = await runCommand(`schemas --schema-registry ${url} --timeout 50ms`);
  silent.close();
  expect(ran).toMatchObject({ code: 1, err: expect.stringContaining('no response in 50 ms') });
});

test('a wrong command line gives the exit code 2', async () => {
  const run = ottla(['topics', 'describe']);
  expect([await run.ended, run.output()]).toEqual([
    2,
    "ottla: missing required argument 'topic'\nUsage: ottla topics describe [options] <topic>   (--help shows more)\n",
  ]);
});

test('a command ends quietly on a closed pipe', async () => {
  const { bootstrapServers } = await broker({ topics: ['orders'] });
  const run = ottla(['topics', '-b', bootstrapServers]);
  run.process.stdout?.destroy();
  expect([await run.ended, run.output()]).toEqual([0, '']);
});
