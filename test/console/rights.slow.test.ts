/** Who the user of the console is: client certificates, changed passwords, and the host of the control page. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { request as plainRequest } from 'node:http';
import { request, type RequestOptions } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { afterEach, expect, jest, test } from '@jest/globals';
import { systemClock } from '../../src/base/index.ts';
import { broker } from '../support/broker.ts';
import { endAll, ottla, printed } from '../support/command.ts';

afterEach(() => void jest.restoreAllMocks());
afterEach(endAll);

const post = (url: string, body: object = {}, options: RequestOptions = {}): Promise<unknown> =>
  new Promise((answered, failed) =>
    (url.startsWith('https:') ? request : plainRequest)(url, { method: 'POST', agent: false, ...options }, (answer) =>
      answered(json(answer)),
    )
      .on('error', failed)
      .end(JSON.stringify(body)),
  );

test('a listener that requires certificates makes the console require one, whose name is the user', async () => {
  const secured = await broker({
    security: true,
    schemaRegistry: true,
    config: {
      listeners: 'SSL://127.0.0.1:0',
      'security.inter.broker.protocol': 'SSL',
      'ssl.client.auth': 'required',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
  });
  const url = await secured.openConsole();
  const { ca, key, cert } = secured.security ?? {};
  await expect(post(`${url}/api/clients`, {}, { ca })).rejects.toThrow(/certificate required/);
  expect(await post(`${url}/api/status`, {}, { ca, key, cert })).toMatchObject({ user: 'CN=test' });
  expect(await post(`${url}/api/clients`, {}, { ca, key, cert })).toMatchObject({ kind: 'denied' });
  expect(await post(`${url}/api/subjects`, {}, { ca, key, cert })).toMatchObject({ kind: 'off' });
});

test('a password does not replace a certificate that the listener also requires', async () => {
  const secured = await broker({ security: true, config: { 'listener.name.sasl_ssl.ssl.client.auth': 'required' } });
  const url = `${await secured.openConsole()}/api/signIn`;
  const { ca, key, cert, username: user, password } = secured.security ?? {};
  await expect(post(url, { user, password }, { ca })).rejects.toThrow(/certificate required/);
  expect(await post(url, { user, password }, { ca, key, cert })).toHaveProperty('token');
});

test('with --brokers, the user of a certificate has its own rights at the processes of the brokers', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-console-'));
  const configs = [
    'listeners=SSL://127.0.0.1:0',
    'security.inter.broker.protocol=SSL',
    'ssl.client.auth=required',
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found=true',
  ];
  const flags = ['--memory', '--no-metrics', '--no-schema-registry', '--brokers', '2', '--secure', folder];
  const run = ottla(['start', ...flags, '--console-port', '0', ...configs.flatMap((each) => ['-c', each])]);
  const [, url] = await printed(run, /The console is on (\S+)\n/);
  const [ca, pem] = ['ca.pem', 'broker.pem'].map((name) => readFileSync(join(folder, name)));
  const call = (name: string, input = {}) => post(`${url}/api/${name}`, input, { ca, key: pem, cert: pem });
  const { user } = (await call('status')) as { user: string };
  const allowAll = (principal: string, resourceName: string) => ({
    ...{ principal, resourceName, resourceType: 'Topic', pattern: 'literal' },
    ...{ permission: 'allow', operation: 'All', host: '*' },
  });
  await call('createAcls', { acls: [allowAll(`User:${user}`, 'own'), allowAll('User:ANONYMOUS', 'other')] });
  for (const topic of ['other', 'own']) await call('createTopic', { topic, partitions: 2, configs: {} });
  expect(await call('topic', { topic: 'other' })).toMatchObject({ kind: 'denied' });
  for (const partition of [0, 1])
    await call('produce', { topic: 'own', partition, key: null, value: { text: `in ${partition}` }, headers: [] });
  expect(await call('records', { topic: 'own', order: 'oldest', limit: 5 })).toMatchObject({
    rows: [{ value: { text: 'in 0' } }, { value: { text: 'in 1' } }],
  });
  run.process.kill();
  await run.ended;
  rmSync(folder, { recursive: true });
});

test('a minute after a change of the password, no call of the session passes', async () => {
  const secured = await broker({ security: true });
  const url = await secured.openConsole();
  const signIn = async (user?: string, password?: string): Promise<RequestOptions> => {
    const { token } = (await post(`${url}/api/signIn`, { user, password })) as { token: string };
    return { headers: { 'x-ottla-session': token } };
  };
  const admin = await signIn(secured.security?.username, secured.security?.password);
  const setPassword = (password: string) =>
    post(`${url}/api/setUser`, { name: 'alice', mechanism: 'SCRAM-SHA-256', password }, admin);
  await setPassword('old');
  const alice = await signIn('alice', 'old');
  await setPassword('new');
  const elapsed = systemClock.elapsed.bind(systemClock);
  jest.spyOn(systemClock, 'elapsed').mockImplementation(() => elapsed() + 61_000);
  const answers = await Promise.all([alice, alice, alice, admin].map((each) => post(`${url}/api/topics`, {}, each)));
  expect(answers).toMatchObject([{ kind: 'signIn' }, { kind: 'signIn' }, { kind: 'signIn' }, []]);
});

test('without a token, the control page needs localhost as its host, like the control API', async () => {
  const url = `${await (await broker({})).openConsole()}/api/control`;
  expect(await post(url, {}, { headers: { host: 'kafka.example.com' } })).toMatchObject({ kind: 'denied' });
  expect(await post(url, {}, { headers: { host: '[::1]:9021' } })).toMatchObject({ faults: [] });
});

test('many sign-ins of one user end only sessions of that user', async () => {
  const secured = await broker({ users: { ann: 'ann', bob: 'bob' }, security: true });
  const url = `${await secured.openConsole()}/api`;
  const ca = secured.security?.ca;
  const signIn = async (user: string) =>
    (await post(`${url}/signIn`, { user, password: user }, { ca })) as { token: string };
  const first = [await signIn('ann'), await signIn('bob')];
  for (let i = 0; i < 100; i++) await signIn('bob');
  const [ann, bob] = await Promise.all(
    first.map(({ token }) => post(`${url}/status`, {}, { ca, headers: { 'x-ottla-session': token } })),
  );
  expect(ann).toHaveProperty('user', 'ann');
  expect(bob).not.toHaveProperty('user', 'bob');
});
