/** Nothing is open that the user did not open. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { Kafka } from 'kafkajs';
import type { TestSecurity } from '../../src/test-kit/index.ts';
import { readStartSettings } from '../../src/settings/start-settings.ts';
import { broker } from '../support/broker.ts';
import { runCommand } from '../support/client-command.ts';
import { endAll, ottla, printed, ready } from '../support/command.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-closed-'));
});
afterEach(async () => {
  await endAll();
  rmSync(folder, { recursive: true, force: true });
});

const START = ['start', '--no-schema-registry', '--no-console', '--port', '0', '--metrics-port', '0'];
const secure = (): string[] => ['--secure', join(folder, 'keys')];
const data = (): string => join(folder, 'data');
const start = (...flags: string[]) => ottla([...START, '--data-dir', data(), ...flags]);

async function serveOnce(...flags: string[]): Promise<void> {
  const run = start(...flags);
  await printed(run, /Ottla is ready/);
  run.process.kill();
  await run.ended;
}

async function refusalOf(...flags: string[]): Promise<string> {
  const run = start(...flags);
  expect(await run.ended).not.toBe(0);
  return run.output();
}

describe('a listener', () => {
  test.each([
    ['localhost', {}, {}],
    ['localhost', {}, { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://127.0.0.1:9092' }],
    ['', {}, { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka1:9092' }],
    ['', {}, { KAFKA_LISTENERS: 'PLAINTEXT://:9092' }],
    [
      '',
      {},
      { KAFKA_PROCESS_ROLES: 'broker', KAFKA_NODE_ID: '1', KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'kafka1:9093' },
    ],
    ['', { host: '0.0.0.0' }, {}],
    ['', { image: true as const }, {}],
    ['localhost', {}, { KAFKA_LISTENERS: 'PLAINTEXT://localhost:9092' }],
  ])('has the host %j with %j and %j', (host, options, variables) => {
    const { listeners } = readStartSettings(
      { mode: 'server', metrics: false, schemaRegistry: false, ...options },
      variables,
    );
    expect(listeners.map((each) => each.host)).toEqual([host]);
  });

  test.each([[[]], [['--brokers', '2']]])('of a plain start %j says how to let others in', async (flags) => {
    const run = start(...flags);
    await printed(run, /Only this machine can connect; .* --host/);
    expect(run.output()).not.toContain('Other machines');
  });
});

describe.each([[[]], [['--brokers', '2']]])('a guarded folder %j', (layout) => {
  test('is refused to a start that forgets a flag, until it is opened on purpose', async () => {
    await serveOnce(...layout, ...secure(), '--acls');
    expect(await refusalOf(...layout)).toContain('Add --secure --acls');
    expect(await refusalOf(...layout, ...secure())).toContain('Add --acls');
    await serveOnce(...layout, '--config', 'ottla.unguarded=true');
    await serveOnce(...layout);
  }, 60_000);
});

test('a clone with ACLs starts only with an authorizer', async () => {
  const source = await broker({
    config: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
    acls: [{ principal: 'hr', operations: ['Read'], topic: 'payroll' }],
  });
  await printed(ottla(['clone', '-b', source.bootstrapServers, '-d', data(), '--execute']), /start .* --secure --acls/);
  expect(statSync(data()).mode & 0o077).toBe(0);
  expect(await refusalOf()).toContain('has 1 ACL');
  await expect(broker({ from: data() })).rejects.toThrow('has 1 ACL');
  await serveOnce(...secure(), '--acls');
});

test.each([[[]], [['--brokers', '2']]])(
  'a clone %j of a cluster with sign-in starts only with sign-in, until it is opened on purpose',
  async (layout) => {
    const source = ottla([...START, '--memory', ...secure()]);
    const [address] = /localhost:\d+/.exec(await printed(source, /Ottla is ready.*/).then(() => source.output())) ?? [];
    const connection = ['-b', `${address}`, '-F', join(folder, 'keys', 'client.properties')];
    const clone = async (): Promise<string> => {
      const run = ottla(['clone', ...connection, '-d', data(), ...layout, '--execute']);
      expect(await run.ended).toBe(0);
      return run.output();
    };
    expect(await clone()).toMatch(/ottla start .* --secure(?! --acls)/);
    expect(await refusalOf(...layout)).toContain('is a copy of a cluster with sign-in');
    await serveOnce(...layout, '--config', 'ottla.unguarded=true');
    await clone();
    await serveOnce(...layout);
  },
  60_000,
);

test.each([
  ['has users', { users: { payroll: 'secret' } }, 'with sign-in'],
  ['does not list its users', { faults: 'denies' }, 'of which it is not known whether it has sign-in'],
])(
  'a clone over a plain listener needs sign-in if the source %s',
  async (_, { users = {}, faults }: { users?: Record<string, string>; faults?: string }, expected) => {
    const source = await broker({ users });
    if (faults !== undefined)
      source.addFault({ api: 'DescribeUserScramCredentials', error: 'CLUSTER_AUTHORIZATION_FAILED' });
    await printed(ottla(['clone', '-b', source.bootstrapServers, '-d', data(), '--execute']), /start .* --secure/);
    expect(await refusalOf()).toContain(`is a copy of a cluster ${expected}`);
    await serveOnce(...secure());
  },
);

test('security: true with ssl.client.auth=required admits only a client with a certificate', async () => {
  const { addresses, security } = await broker({ security: true, config: { 'ssl.client.auth': 'required' } });
  const { ca, key, cert, username, password } = security as TestSecurity;
  const sasl = { mechanism: 'plain', username, password } as const;
  const connect = async (ssl: object): Promise<string[]> => {
    const admin = new Kafka({ brokers: addresses, ssl, sasl, retry: { retries: 0 }, logLevel: 0 }).admin();
    return admin
      .connect()
      .then(() => admin.listTopics())
      .finally(() => admin.disconnect());
  };
  await expect(connect({ ca })).rejects.toThrow(/connection|certificate/i);
  expect(await connect({ ca, key, cert })).toEqual([]);
});

test('ssl.client.auth gets a warning for a listener with SASL that the user has configured', () => {
  const config = new Map(
    Object.entries({
      listeners: 'SASL_SSL://:9092',
      'security.inter.broker.protocol': 'SASL_SSL',
      'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-256',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
      'ssl.client.auth': 'required',
    }),
  );
  expect(readStartSettings({ mode: 'server', metrics: false, schemaRegistry: false, config }, {}).notes).toContain(
    'ssl.client.auth does not apply to SASL_SSL, which has SASL: set listener.name.sasl_ssl.ssl.client.auth',
  );
});

test('a refused start with --brokers leaves a single node as it is', async () => {
  await serveOnce(...secure());
  const before = readdirSync(data());
  expect(await refusalOf('--brokers', '2')).toContain('Add --secure');
  expect(readdirSync(data())).toEqual(before);
}, 60_000);

test.each([
  [[], []],
  [[], ['--brokers', '2']],
  [
    ['--brokers', '2'],
    ['--brokers', '2'],
  ],
])(
  'a folder of an earlier release, served with sign-in as %j, is refused again and again to a plain start %j',
  async (before, after) => {
    await serveOnce(...before, ...secure());
    for (const name of readdirSync(data(), { recursive: true, encoding: 'utf8' }))
      if (name.endsWith('ottla-guards')) rmSync(join(data(), name));
    expect(await refusalOf(...after)).toContain('was last served with sign-in');
    expect(await refusalOf(...after)).toContain('was last served with sign-in');
    await serveOnce(...after, ...secure());
  },
  60_000,
);

test('with --secure, the metrics need a password and the probes do not', async () => {
  const run = start(...secure());
  const [, url] = await printed(run, /Metrics and health are on (\S+)[^]*Every user/);
  const [, account = ''] = /password=(.*)/.exec(readFileSync(join(folder, 'keys/librdkafka.conf'), 'utf8')) ?? [];
  const statusOf = async (path: string, headers = {}): Promise<number> => (await fetch(url + path, { headers })).status;
  expect(await Promise.all(['/metrics', '/health', '/ready', '/live'].map((path) => statusOf(path)))).toEqual([
    401, 200, 200, 200,
  ]);
  expect(await statusOf('/metrics', { authorization: `Basic ${btoa(`admin:${account}`)}` })).toBe(200);
});

test.each(['create.topic.policy.class.name', 'alter.config.policy.class.name', 'client.quota.callback.class'])(
  '%s is refused',
  async (name) => {
    await expect(broker({ config: { [name]: 'com.example.Rules' } })).rejects.toThrow(`${name} is com.example.Rules`);
  },
);

test('a properties file without listeners stays on loopback, under the name localhost', async () => {
  writeFileSync(join(folder, 'server.properties'), 'num.partitions=2\n');
  const run = start('--properties', join(folder, 'server.properties'));
  const port = await ready(run);
  expect((await runCommand(`cluster -b 127.0.0.1:${port}`)).out).toContain(`localhost:${port}`);
});
