import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { broker } from '../support/broker.ts';
import { runCommand } from '../support/client-command.ts';

let home: string;
beforeEach(() => void (home = mkdtempSync(join(tmpdir(), 'ottla-profiles-'))));
afterEach(() => rmSync(home, { recursive: true }));

const run = (line: string, env = {}) => runCommand(line, { env: { HOME: home, ...env }, cwd: () => home });
const file = (): string => join(home, '.config/ottla/profiles.json');

test('a flag comes before OTTLA_PROFILE, other variables, and the current profile', async () => {
  const [one, two] = [await broker({ topics: ['one'] }), await broker({ topics: ['two'] })];
  await run(`profiles set one -b ${one.bootstrapServers}`);
  await run(`profiles create two -X metadata.broker.list=${two.bootstrapServers}`);
  await run('profiles use one');
  const reached = async (flags: string, env = {}) => /one|two/.exec((await run(`topics${flags}`, env)).out)?.[0];
  expect(await reached('')).toBe('one');
  expect(await reached(' --profile two', { OTTLA_PROFILE: 'one', KAFKA_BOOTSTRAP_SERVERS: one.bootstrapServers })).toBe(
    'two',
  );
  expect(await reached('', { OTTLA_PROFILE: 'two', KAFKA_BOOTSTRAP_SERVERS: one.bootstrapServers })).toBe('two');
  expect(await reached('', { KAFKA_BOOTSTRAP_SERVERS: two.bootstrapServers })).toBe('two');
  expect(await run('topics --profile tree')).toMatchObject({
    code: 2,
    err: expect.stringContaining('the profiles are one, two'),
  });
  expect(JSON.parse((await run('profiles --json')).out)).toMatchObject([
    { name: 'one', isCurrent: true },
    { isCurrent: false },
  ]);
  await run('profiles delete one');
  expect(JSON.parse((await run('profiles --json')).out)).toEqual([
    { name: 'two', brokers: two.bootstrapServers, isCurrent: false },
  ]);
});

test('the password of a profile is private, and goes to no other cluster', async () => {
  const { bootstrapServers, security } = await broker({ security: true });
  const open = await broker({ topics: ['open'] });
  writeFileSync(join(home, 'ca.pem'), security?.ca ?? '');
  writeFileSync(
    join(home, 'client.properties'),
    `security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nssl.ca.location=ca.pem\nsasl.username=${security?.username}\nsasl.password=${security?.password}`,
  );
  await run(`profiles set prod -b ${bootstrapServers} -F client.properties`);
  await run('profiles use prod');
  expect(await runCommand('topics --json', { env: { HOME: home } })).toEqual({ code: 0, out: '[]\n', err: '' });
  expect((await run(`topics -b ${open.bootstrapServers}`, { OTTLA_PROFILE: 'prod' })).out).toContain('open');
  expect((await run(`topics -b ${open.bootstrapServers}`)).out).toContain('open');
  const { out } = await run('profiles show prod');
  expect([out.includes('SASL_SSL'), out.includes(security?.password ?? '')]).toEqual([true, false]);
  expect(statSync(file()).mode & 0o077).toBe(0);
});

test('a profile needs brokers, and a damaged file is named without its content', async () => {
  expect(await run('profiles set a -X client.id=a')).toMatchObject({
    code: 2,
    err: expect.stringContaining('--bootstrap-server'),
  });
  await run('profiles set a -b 127.0.0.1:1');
  writeFileSync(file(), Buffer.from('\ufeff{"profiles":\r\n{"b": {"bootstrap.servers": "b:1"}}}', 'utf16le'));
  expect((await run('profiles')).out).toContain('b:1');
  writeFileSync(file(), '{"profiles": s3cret}');
  const { code, err } = await run('profiles');
  expect([code, err.includes(file()), err.includes('s3cret')]).toEqual([2, true, false]);
});

test.each([
  ['ssl.ca.pem=old', 'ssl.ca.location=/new'],
  ['ssl.ca.location=/old', 'ssl.truststore.location=/new'],
  ['ssl.key.location=/old', 'ssl.keystore.location=/new'],
  ['ssl.truststore.location=/old', 'ssl.truststore.certificates=new'],
  ['partitioner.class=old', 'partitioner=random'],
  ['metadata.broker.list=old', 'Bootstrap.Servers=new'],
])('%s in a profile gives way to a later %s', async (earlier, later) => {
  await run(`profiles set p -b localhost`);
  await run(`profiles set p -X ${earlier}`);
  await run(`profiles set p -X ${later}`);
  const { properties } = JSON.parse((await run('profiles show p --json')).out) as { properties: object };
  expect(Object.keys(properties)).not.toContain(earlier.split('=')[0]);
});

test('a profile keeps the variables of config providers, and no secret', async () => {
  const { bootstrapServers, security } = await broker({ security: true });
  const provider = (name: string, kind: string): string =>
    `config.providers.${name}.class=org.apache.kafka.common.config.provider.${kind}ConfigProvider`;
  writeFileSync(join(home, 'secrets'), `password=${security?.password}`);
  writeFileSync(
    join(home, 'client.properties'),
    `security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.password=\${myFile:secrets:password}\nconfig.providers=myFile\n${provider('myFile', 'File')}`,
  );
  await run(`profiles set prod -b ${bootstrapServers} -F client.properties`);
  await run(`profiles set prod -X config.providers=Env -X ${provider('Env', 'EnvVar')} -X sasl.username=\${Env:WHO}`);
  expect(readFileSync(file(), 'utf8')).not.toContain(security?.password);
  const elsewhere = (env: object) =>
    runCommand('topics --json --profile prod -X enable.ssl.certificate.verification=false', {
      env: { HOME: home, ...env },
    });
  expect(await elsewhere({ WHO: security?.username })).toEqual({ code: 0, out: '[]\n', err: '' });
  expect(await elsewhere({})).toMatchObject({ code: 1, err: expect.stringContaining('${Env:WHO} has no value') });
});

test('a trust store in either spelling overrides that of a profile, and only `false` turns the check off', async () => {
  const { bootstrapServers, security } = await broker({ security: true });
  writeFileSync(join(home, 'ca.pem'), security?.ca ?? '');
  const login = `-X sasl.mechanism=PLAIN -X sasl.username=${security?.username} -X sasl.password=${security?.password}`;
  const java = `-X ssl.truststore.type=PEM -X ssl.truststore.location=${join(home, 'ca.pem')}`;
  const librdkafka = `-X ssl.ca.location=${join(home, 'ca.pem')}`;
  const codeWith = async (saved: string, flags: string): Promise<number> => {
    await run('profiles delete p');
    await run(`profiles set p -b ${bootstrapServers} -X security.protocol=SASL_SSL ${login} ${saved}`);
    return (await run(`topics --profile p ${flags}`)).code;
  };
  expect(await codeWith('-X ssl.ca.location=/missing', java)).toBe(0);
  expect(await codeWith('-X ssl.truststore.location=/missing -X ssl.truststore.password=p', librdkafka)).toBe(0);
  expect(await codeWith('-X client.id=a', '-X enable.ssl.certificate.verification=true')).toBe(1);
  expect(await codeWith('-X client.id=a', '-X enable.ssl.certificate.verification=false')).toBe(0);
});

test('profiles set refuses --profile, which it would not copy', async () =>
  expect(await run('profiles set copy --profile prod -b localhost')).toMatchObject({ code: 2 }));

test('ssl.ca.location can name a file in UTF-16', async () => {
  const { bootstrapServers, security } = await broker({ security: true });
  writeFileSync(join(home, 'ca.pem'), `\ufeff${security?.ca.replaceAll('\n', '\r\n')}`, 'utf16le');
  const login = `-X sasl.mechanism=PLAIN -X sasl.username=${security?.username} -X sasl.password=${security?.password}`;
  const tls = `-X security.protocol=SASL_SSL -X ssl.ca.location=${join(home, 'ca.pem')}`;
  expect(await run(`topics -b ${bootstrapServers} ${tls} ${login}`)).toMatchObject({ code: 0 });
});
