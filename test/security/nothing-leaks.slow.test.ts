/** Each way to create a data folder, and each HTTP port, against its rule. */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { request as plainRequest } from 'node:http';
import { request } from 'node:https';
import { networkInterfaces } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { silentLogger } from '../../src/base/index.ts';
import { startCluster } from '../../src/test-kit/index.ts';
import { append, newFolder, objectsOf, restore, start, TIERED } from '../restore/stage.ts';
import { broker } from '../support/broker.ts';
import { ottla, printed, type Run } from '../support/command.ts';
import { until } from '../support/until.ts';

const ALONE = '--no-metrics --no-schema-registry --no-console'.split(' ');

async function once(...args: string[]): Promise<void> {
  const run = ottla(args);
  await printed(run, /Ottla is ready/);
  run.process.kill();
  await run.ended;
}

async function succeeds(...args: string[]): Promise<void> {
  const run = ottla(args);
  if ((await run.ended) !== 0) throw new Error(run.output());
}

const serve = (data: string, ...flags: string[]): Promise<void> =>
  once('start', '--port', '0', '--data-dir', data, ...ALONE, ...flags);

async function fillStore(store: string): Promise<void> {
  const source = await start(store, { topics: [{ name: 'orders', config: TIERED }] });
  await append(source, 'orders', [0, 1]);
  await until(() => objectsOf(store, 'orders').length > 0);
  await source.stop();
}

/** Writes a file outside of the project under test. */
function saved(name: string, text: string): string {
  const folder = newFolder();
  mkdirSync(folder);
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const WAYS: Record<string, (data: string) => Promise<unknown>> = {
  start: (data) => serve(data),
  'start --brokers': (data) => serve(data, '--brokers', '2'),
  'start --compose': (data) => {
    const file = saved('compose.yaml', 'services: { kafka: { image: "apache/kafka:4.0.0", ports: ["9092"] } }');
    return once('start', '--compose', file, '--data-dir', data, ...ALONE);
  },
  run: (data) => succeeds('run', '--data-dir', data, '--', process.execPath, '--version'),
  clone: async (data) => {
    const source = await broker({ records: { orders: ['tea'] } });
    await succeeds('clone', '-b', source.bootstrapServers, '--data-dir', data, '--execute');
  },
  restore: async (data) => {
    const store = newFolder();
    await fillStore(store);
    expect(await restore(store, data, '--read-only', '--execute')).toMatchObject({ code: 0 });
  },
  'remote storage': fillStore,
  startBroker: async (dataDir) => (await broker({ dataDir, records: { orders: ['tea'] } })).stop(),
  startCluster: async (dataDir) => (await startCluster({ brokers: 2, dataDir, logger: silentLogger })).stop(),
};

const isOpen = (path: string): boolean => (statSync(path).mode & 0o077) !== 0;
const openIn = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => isOpen(join(folder, name)));

function newProject(): string {
  const project = newFolder();
  execFileSync('git', ['init', '--quiet', project]);
  return project;
}

describe.each(Object.entries(WAYS))('%s', (_, create) => {
  test('creates a folder that is private, and that git ignores', async () => {
    const project = newProject();
    const data = join(project, 'kafka', 'data');
    await create(data);
    expect([isOpen(data), openIn(data)]).toEqual([false, []]);
    expect(readdirSync(dirname(data))).toEqual(['data']);
    expect(execFileSync('git', ['status', '--porcelain'], { cwd: project, encoding: 'utf8' })).toBe('');
  }, 60_000);
});

test.each(['start', 'clone', 'startCluster'])(
  '%s leaves the mode of a folder that the user has made, and writes private files',
  async (way) => {
    const data = newFolder();
    mkdirSync(data);
    chmodSync(data, 0o755);
    await WAYS[way]?.(data);
    expect([isOpen(data), openIn(data)]).toEqual([true, []]);
  },
  60_000,
);

test('a restore of a cluster with sign-in starts only with sign-in', async () => {
  const store = newFolder();
  const data = newFolder();
  const source = await start(store, { security: true, topics: [{ name: 'orders', config: TIERED }] });
  await append(source, 'orders', [0, 1]);
  await until(() => objectsOf(store, 'orders').length > 0);
  await source.stop();
  expect((await restore(store, data, '--read-only', '--execute')).output).toMatch(/ottla start .* --secure$/m);
  await expect(start(store, { dataDir: data })).rejects.toThrow('is a copy of a cluster with sign-in');
  await start(store, { dataDir: data, security: true });
}, 60_000);

test('a folder that an earlier release has created becomes private', async () => {
  const data = newFolder();
  await WAYS['startBroker']?.(data);
  chmodSync(data, 0o755);
  await WAYS['startBroker']?.(data);
  expect(isOpen(data)).toBe(false);
});

/** Requests to this address of the own machine do not come from loopback. */
const ownAddress = Object.values(networkInterfaces())
  .flat()
  .find((each) => each?.family === 'IPv4' && !each.internal)?.address;

/** 0 if the port closes the connection. */
const statusOf = (url: string, headers: Record<string, string> = {}): Promise<number> =>
  new Promise((done) => {
    const send = url.startsWith('https:') ? request : plainRequest;
    send(url, { headers, agent: false, rejectUnauthorized: false }, (response) =>
      done(response.resume().statusCode ?? 0),
    )
      .on('error', () => done(0))
      .end();
  });

/** By the file that opens the port: its line in the ready message, and a path that needs a password. */
const PORTS = {
  'metrics/metrics-listener.ts': [/Metrics and health are on \S+:(\d+)/, '/metrics'],
  'schemas/registry/registry-server.ts': [/schema registry is on \S+:(\d+)/, '/subjects'],
  'test-kit/control/controlled.ts': [/Control API: \S+:(\d+)/, '/'],
  'front-ends/console/open-console.ts': [/console is on \S+:(\d+)/, '/'],
  'front-ends/proxy/open-proxy.ts': [/HTTP proxy is on \S+:(\d+)/, '/topics'],
} as const;

/** No setting opens these to another machine. */
const LOOPBACK_PORTS = ['security/authentication/certificates/token-issuer.ts', 'docker-api/hosted/redpanda-admin.ts'];

test('the tables of this test list every HTTP port of the source', () => {
  const source = join(import.meta.dirname, '../../src');
  const files = readdirSync(source, { recursive: true, encoding: 'utf8' })
    .filter((name) => /(?<!\.test)\.ts$/.test(name))
    .filter((name) => readFileSync(join(source, name), 'utf8').includes('new HttpListener('));
  expect(files.map((name) => name.replaceAll('\\', '/')).sort()).toEqual(
    [...Object.keys(PORTS), ...LOOPBACK_PORTS].sort(),
  );
});

(ownAddress === undefined ? describe.skip : describe)('another machine', () => {
  const OPEN = (
    '--host 0.0.0.0 --metrics-port 0 --config ottla.schema.registry.listener=:0 --console-host 0.0.0.0 --console-port 0 ' +
    '--proxy-host 0.0.0.0 --proxy-port 0 --control 0.0.0.0:0 --control-token secret'
  ).split(' ');
  const open = (...flags: string[]): Run => ottla(['start', '--memory', '--port', '0', ...OPEN, ...flags]);
  const withSasl = (mechanism: string, module: string): string[] => [
    '--properties',
    saved(
      'server.properties',
      `listeners=SASL_PLAINTEXT://:0\ninter.broker.listener.name=SASL_PLAINTEXT\nsasl.enabled.mechanisms=${mechanism}\n` +
        `sasl.mechanism.inter.broker.protocol=${mechanism}\nlistener.name.sasl_plaintext.${mechanism.toLowerCase()}.sasl.jaas.config=` +
        `org.apache.kafka.common.security.${module} required username="a" password="b" user_a="b";\n`,
    ),
  ];
  const portsOf = (run: Run): Promise<string[]> =>
    Promise.all(Object.values(PORTS).map(async ([line, path]) => `${(await printed(run, line))[1]}${path}`));
  const statuses = (places: readonly string[], origin: string, headers = {}): Promise<number[]> =>
    Promise.all(places.map((place) => statusOf(`${origin}:${place}`, headers)));
  /** The console's page is the form for the password. */
  const ASKED = [401, 401, 401, 200, 401];

  test('is asked for a password only with TLS, and probes need neither', async () => {
    const places = await portsOf(open('--secure', newFolder()));
    expect(await statuses(places, `http://${ownAddress}`)).toEqual([403, 0, 403, 0, 0]);
    expect(await statuses(places, `https://${ownAddress}`)).toEqual(ASKED);
    expect(await statuses(places, 'http://localhost')).toEqual([401, 0, 401, 0, 0]);
    const probes = ['health', 'ready', 'live'].map((page) => places[0]?.replace('metrics', page) ?? '');
    expect(await statuses(probes, `http://${ownAddress}`)).toEqual([200, 200, 200]);
  });

  test('is not asked for a password that SCRAM keeps off the network, except through a proxy with TLS', async () => {
    const places = await portsOf(open(...withSasl('SCRAM-SHA-512', 'scram.ScramLoginModule')));
    expect(await statuses(places, `http://${ownAddress}`)).toEqual([403, 403, 403, 403, 403]);
    expect(await statuses(places, `http://${ownAddress}`, { 'x-forwarded-proto': 'https' })).toEqual(ASKED);
    expect(await statuses(places, 'http://localhost')).toEqual(ASKED);
  });

  test('needs no TLS if the Kafka listener takes plain passwords too', async () => {
    const places = await portsOf(open(...withSasl('PLAIN', 'plain.PlainLoginModule')));
    expect(await statuses(places, `http://${ownAddress}`)).toEqual(ASKED);
  });

  test.each(['console', 'proxy'])('is not asked for a password by ottla %s without TLS', async (command) => {
    const file = saved('client.properties', 'security.protocol=SASL_SSL\n');
    const { bootstrapServers } = await broker();
    const run = ottla([command, '--host', '0.0.0.0', '--port', '0', '-b', bootstrapServers, '-F', file]);
    const [, port] = await printed(run, /is on \S+:(\d+)/);
    expect(await statusOf(`http://${ownAddress}:${port}/topics`)).toBe(403);
  });
});
