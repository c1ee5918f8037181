/** `ottla start --secure --acls` limits all users but admin. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { runCommand } from '../support/client-command.ts';
import { endAll, ottla, printed } from '../support/command.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-acls-'));
});
afterEach(async () => {
  await endAll();
  rmSync(folder, { recursive: true, force: true });
});

const START = ['start', '--memory', '--no-metrics', '--no-schema-registry', '--host', '127.0.0.1', '--port', '0'];
const as = (file: string, line: string) => runCommand(`${line} -F ${join(folder, file)}`);
const CREATE_ACL = 'acls create --principal alice --operation create --topic orders';

test.each([[[]], [['--brokers', '2']]])('a new user needs ACLs %j', async (flags) => {
  await printed(ottla([...START, '--secure', folder, '--acls', ...flags]), /may do only what ACLs allow/);
  const created = await as('client.properties', 'users set alice --password secret');
  expect(created).toMatchObject({ code: 0, out: expect.not.stringContaining('everything') });
  const ofAdmin = readFileSync(join(folder, 'client.properties'), 'utf8');
  const login = 'org.apache.kafka.common.security.scram.ScramLoginModule required username="alice" password="secret";';
  writeFileSync(join(folder, 'alice'), `${ofAdmin}\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=${login}\n`);
  expect((await as('alice', 'topics create orders')).err).toMatch(/authoriz/i);
  expect(await as('client.properties', CREATE_ACL)).toMatchObject({ code: 0 });
  expect(await as('alice', 'topics create orders')).toMatchObject({ code: 0 });
});

test('without the flag, the start and the creation of a user or an ACL name it', async () => {
  await printed(ottla([...START, '--secure', folder]), /Every user may do everything; with --acls/);
  expect((await as('client.properties', 'users set alice')).out).toMatch(/alice may do everything: .*--secure --acls/);
  expect((await as('client.properties', CREATE_ACL)).err).toContain('--secure --acls');
});

test('the flag is refused where it would have no effect', async () => {
  const alone = ottla([...START, '--acls']);
  const undone = ottla([...START, '--secure', folder, '--acls', '-c', 'authorizer.class.name=']);
  expect([await alone.ended, await undone.ended]).toEqual([2, 2]);
  expect(alone.output()).toContain('--acls needs --secure');
  expect(undone.output()).toContain('--acls would have no effect');
});
