/** Who the user of the console is: client certificates, changed passwords, and the host of the control page. */
import { request as plainRequest } from 'node:http';
import { request, type RequestOptions } from 'node:https';
import { json } from 'node:stream/consumers';
import { afterEach, expect, jest, test } from '@jest/globals';
import { systemClock } from '../../src/base/index.ts';
import { Sessions } from '../../src/console/server/sessions.ts';
import { broker } from '../kit/broker.ts';

afterEach(() => void jest.restoreAllMocks());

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

test('the user of a certificate does not become anonymous at brokers in other processes', async () => {
  const sessions = new Sessions({ properties: new Map(), mechanisms: undefined, registry: undefined });
  await expect(sessions.find('', 'CN=dave')).rejects.toThrow(/--brokers: use `ottla console/);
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
