import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, request, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { packTar } from 'modern-tar';
import { fc } from '../../../test/support/fast-check.ts';
import { until } from '../../../test/support/until.ts';
import { repository } from '../../support/brokers.ts';
import { Tally } from '../../support/tally.ts';
import { testcontainersForGo, testcontainersForNode, testcontainersForPython } from '../../support/toolchain.ts';
import { assertServes } from '../image/clients.ts';

const { values } = parseArgs({ options: { only: { type: 'string', default: '' } } });
const OTTLA = join(repository, 'dist/cli/main.js');
/** Gets the address as its last argument. */
const WRITE_AND_READ = [
  'sh',
  '-ec',
  `echo first | "${OTTLA}" produce orders -b $0 >&2; "${OTTLA}" consume orders -b $0`,
];
const home = mkdtempSync(join(tmpdir(), 'ottla-containers-'));
const ENGINE = join(home, 'engine.sock');
const env = { ...process.env, HOME: home, XDG_STATE_HOME: home, DOCKER_HOST: `unix://${ENGINE}` };

/** The fields of all responses that the checks read. */
interface Answer extends Readonly<Record<'Id' | 'message' | 'url', string>> {
  readonly NetworkSettings: { readonly Ports: { '9092/tcp': [{ HostIp: string; HostPort: string }] } };
}

function run(flags: string[], words: string[]): Promise<{ code: unknown; stdout: string; stderr: string }> {
  return new Promise((resolve) =>
    execFile(
      process.execPath,
      [OTTLA, 'run', '--containers', ...flags, '--', ...words],
      { cwd: home, env },
      (error, stdout, stderr) => resolve({ code: error?.code ?? 0, stdout, stderr }),
    ),
  );
}

async function assertRuns(words: string[], summary: string, flags: string[] = []): Promise<string> {
  const { code, stdout, stderr } = await run(flags, words);
  assert.equal(code, 0, stdout + stderr);
  assert.ok(stderr.includes(summary), stderr);
  return stdout;
}

/** A run whose command only waits, and a client of its socket. */
async function openRun() {
  const words = [OTTLA, 'run', '--containers', '--', 'sh', '-c', 'echo $DOCKER_HOST; cat'];
  const child = spawn(process.execPath, words, { cwd: home, env });
  const [line] = (await once(createInterface(child.stdout), 'line')) as [string];
  const socketPath = line.replace('unix://', '');
  async function call(method: string, path: string, body?: object | string) {
    const bytes = body instanceof Uint8Array || typeof body === 'string' ? body : JSON.stringify(body);
    const [response] = (await once(request({ socketPath, method, path }).end(bytes), 'response')) as [IncomingMessage];
    const answer = await text(response);
    return { status: response.statusCode, answer, json: () => JSON.parse(answer) as Answer };
  }
  const create = async (body: object): Promise<string> => (await call('POST', '/containers/create', body)).json().Id;
  return { child, socketPath, call, create, [Symbol.dispose]: () => void child.stdin.end() };
}

/** Records the creations, and echoes an upgraded connection. It has every network, and Ottla's image on request. */
async function openEngine(hasImage: boolean) {
  const created: { Image: string; Env?: string[]; HostConfig?: { Binds: string[] } }[] = [];
  async function answer(incoming: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const [url = '', body] = [incoming.url, await text(incoming)];
    if (url.endsWith('/containers/create'))
      return response.writeHead(201).end(`{"Id":"real${created.push(JSON.parse(body) as (typeof created)[number])}"}`);
    if (url.includes('/images/ottla')) return response.writeHead(hasImage ? 200 : 404).end('{}');
    if (url.includes('/logs')) return void response.write('first line');
    if (url.includes('/containers/json')) return response.end('[{"Id":"real1"}]');
    return response.end(JSON.stringify({ Id: 'id-of-net', Name: 'net', url }));
  }
  const server = createServer((...both) => void answer(...both));
  server.on(
    'upgrade',
    (incoming, socket: Duplex) =>
      void text(incoming).then((body) => {
        socket.write(`HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n${body}`);
        socket.pipe(socket);
      }),
  );
  await once(server.listen(ENGINE), 'listening');
  return { created, [Symbol.dispose]: () => void server.close().closeAllConnections() };
}

const KAFKA = { Image: 'apache/kafka:3.9.0', HostConfig: { PortBindings: { '9092/tcp': [] } } };
const onNetwork = (Image: string, more: object = {}) => ({
  ...{ Image, HostConfig: { NetworkMode: 'net' }, ...more },
  NetworkingConfig: { EndpointsConfig: { net: { Aliases: [Image.includes('/kafka') ? 'kafka' : 'other'] } } },
});

const checks: Record<string, () => Promise<void>> = {
  async 'Testcontainers for Node'() {
    const words = [
      process.execPath,
      join(import.meta.dirname, 'node-suite.mjs'),
      (await testcontainersForNode()).folder,
    ];
    await assertRuns(words, 'apache/kafka:4.0.0 as Apache Kafka 4.0.2 (3 containers)', ['--topics', 'of-run']);
  },
  async 'Testcontainers for Python, with --as and --evidence'() {
    const program = [await testcontainersForPython(), join(import.meta.dirname, '../docker/start.py')];
    const words = [...program, 'confluentinc/cp-kafka:7.6.0', 'ZooKeeper', ...WRITE_AND_READ];
    assert.equal(
      await assertRuns(words, 'cp-kafka:7.6.0 as Apache Kafka 3.3', ['--as', '3.3', '--evidence', 'seen']),
      'first\n',
    );
    const folder = join(home, 'seen/containers', readdirSync(join(home, 'seen/containers'))[0] ?? '');
    assert.match(readFileSync(join(folder, 'requests.txt'), 'utf8'), /Produce/);
    assert.match(readFileSync(join(folder, 'container.log'), 'utf8'), /Kafka Server started/);
  },
  async 'Testcontainers for Go, whose broker gives findings'() {
    const unsafe = [
      'sh',
      '-ec',
      `echo first | "${OTTLA}" kafka-console-producer --topic a --request-required-acks 1 --bootstrap-server $0`,
    ];
    const words = [await testcontainersForGo(), 'confluentinc/confluent-local:7.5.0'];
    assert.equal(
      await assertRuns([...words, ...WRITE_AND_READ], 'confluent-local:7.5.0 as Apache Kafka 3.5'),
      'first\n',
    );
    assert.equal((await run(['--fail-on-findings'], [...words, ...unsafe])).code, 3);
  },
  async 'a matrix reaches the containers'() {
    const program = [await testcontainersForPython(), join(import.meta.dirname, '../docker/start.py')];
    const describe = [
      'sh',
      '-ec',
      `"${OTTLA}" kafka-topics --create --topic a --bootstrap-server $0 >&2; "${OTTLA}" topics -b $0 --json`,
    ];
    const words = [...program, 'confluentinc/cp-kafka:7.6.0', 'KRaft', ...describe];
    const flags = ['--matrix', 'as=4.1', '--matrix', 'num.partitions=7', '--matrix', 'brokers=3'];
    const { stdout, stderr } = await run(flags, words);
    assert.match(stdout, /"partitions": ?7/);
    assert.match(stderr, /as Apache Kafka 4\.1[^]*without brokers=3/);
  },
  async 'the run says if the suite has gone round it'() {
    writeFileSync(join(home, '.testcontainers.properties'), 'tc.host=tcp\\://127.0.0.1\\:1\n');
    const { stderr } = await run([], ['true']).finally(() => rmSync(join(home, '.testcontainers.properties')));
    assert.match(stderr, /no program has used DOCKER_HOST.*\n.*tc\.host in .*\n$/);
  },
  async 'only the user can open the socket, and a killed run leaves no broker'() {
    using ottla = await openRun();
    assert.equal(statSync(dirname(ottla.socketPath)).mode & 0o077, 0);
    const id = await ottla.create(KAFKA);
    await ottla.call('POST', `/containers/${id}/start`);
    const [binding] = (await ottla.call('GET', `/containers/${id}/json`)).json().NetworkSettings.Ports['9092/tcp'];
    assert.equal(binding.HostIp, '127.0.0.1');
    await assertServes(Number(binding.HostPort));
    ottla.child.kill('SIGKILL');
    await until(() => !existsSync(ottla.socketPath), 'the socket is gone');
    await assert.rejects(assertServes(Number(binding.HostPort)), /Connection error/);
  },
  async 'a port accepts connections while a script waits for its file, as older modules for Go need'() {
    using ottla = await openRun();
    const id = await ottla.create({
      ...KAFKA,
      Cmd: ['sh', '-c', 'until [ -f /go ]; do sleep 0.1; done; /etc/kafka/docker/run'],
    });
    await ottla.call('POST', `/containers/${id}/start`);
    const [{ HostPort }] = (await ottla.call('GET', `/containers/${id}/json`)).json().NetworkSettings.Ports['9092/tcp'];
    await once(connect(Number(HostPort), 'localhost').resume(), 'close');
    await ottla.call('PUT', `/containers/${id}/archive?path=/`, await packTar([{ header: { name: 'go', size: 0 } }]));
    assert.match((await ottla.call('GET', `/containers/${id}/logs?stdout=1`)).answer, /Kafka Server started/);
    await assertServes(Number(HostPort));
  },
  async 'bad requests get an error in the form of Docker'() {
    using ottla = await openRun();
    const id = await ottla.create(KAFKA);
    const link = await packTar([{ header: { name: 'link', size: 0, type: 'symlink', linkname: '/etc/passwd' } }]);
    for (const [method, path, body, status, message] of [
      ['POST', '/containers/create', '{', 400, /JSON/],
      ['POST', '/containers/create', { ...KAFKA, Env: 'A=1' }, 400, /^Env/],
      ['POST', '/containers/create', ' '.repeat(5 * 2 ** 20), 413, /4 MiB/],
      ['PUT', `/containers/${id}/archive?path=/`, link, 400, /link is a symlink/],
      ['PUT', `/containers/${id}/archive?path=/`, 'text', 400, /archive/],
      ['GET', `/containers/${id}/stats`, undefined, 501, /stats/],
      ['POST', `/containers/${id}/exec`, { Cmd: ['true'] }, 409, /is not running/],
      ['POST', '/build', undefined, 501, /POST \/build needs Docker/],
    ] as const) {
      const response = await ottla.call(method, path, body);
      assert.equal(response.status, status, response.answer);
      assert.match(response.json().message, message);
    }
    const fields = fc.constantFrom(
      'Env',
      'Cmd',
      'Entrypoint',
      'Labels',
      'HostConfig',
      'Healthcheck',
      'NetworkingConfig',
    );
    const isAnswered = async (changes: object): Promise<boolean> =>
      (await ottla.call('POST', '/containers/create', { ...KAFKA, ...changes })).status !== 500;
    await fc.assert(fc.asyncProperty(fc.dictionary(fields, fc.jsonValue(), { maxKeys: 2 }), isAnswered));
  },
  async 'other containers go to the engine, with their streams and upgrades'() {
    using engine = await openEngine(false);
    using ottla = await openRun();
    const { socketPath } = ottla;
    await ottla.create({
      Image: 'testcontainers/ryuk:0.14.0',
      HostConfig: { Binds: [`${socketPath}:/var/run/docker.sock`] },
    });
    assert.deepEqual(engine.created[0]?.HostConfig?.Binds, [`${ENGINE}:/var/run/docker.sock`]);
    assert.equal(
      (await ottla.call('POST', '/v1.47/containers/real1/stop?t=1')).json().url,
      '/v1.47/containers/real1/stop?t=1',
    );
    const [log] = (await once(request({ socketPath, path: '/containers/real1/logs?follow=1' }).end(), 'response')) as [
      IncomingMessage,
    ];
    assert.equal(String((await once(log, 'data'))[0]), 'first line');
    const headers = { connection: 'Upgrade', upgrade: 'tcp' };
    const [, socket, head] = (await once(
      request({ socketPath, method: 'POST', path: '/exec/a/start', headers }).end('{}'),
      'upgrade',
    )) as [IncomingMessage, Duplex, Buffer];
    assert.equal(`${head.toString()}${await text(socket.end('input'))}`, '{}input');
    const own = await ottla.create(KAFKA);
    assert.partialDeepStrictEqual((await ottla.call('GET', '/containers/json?all=1')).json(), [
      { Id: own },
      { Id: 'real1' },
    ]);
  },
  async "a Kafka that a real container must reach gets Ottla's image, or a refusal"() {
    for (const hasImage of [false, true]) {
      using engine = await openEngine(hasImage);
      using ottla = await openRun();
      await ottla.call('POST', `/containers/${await ottla.create(onNetwork('apache/kafka:3.9.0'))}/start`);
      const start = async (body: object) => ottla.call('POST', `/containers/${await ottla.create(body)}/start`);
      assert.equal((await start(onNetwork('postgres'))).status, 200);
      const { status, answer } = await start(onNetwork('shop', { Env: ['BROKERS=kafka:9092'] }));
      assert.equal(status, hasImage ? 200 : 501);
      if (hasImage) assert.partialDeepStrictEqual(engine.created[0], { Image: 'ottla:8.0.0', Env: ['OTTLA_AS=3.9'] });
      else assert.match(answer, /shop cannot reach apache\/kafka:3\.9\.0.*docker build -t ottla:8\.0\.0/);
    }
  },
};

const tally = new Tally('containers');
for (const [name, check] of Object.entries(checks)) if (name.includes(values.only)) await tally.check(name, check);
rmSync(home, { recursive: true });
tally.close();
process.exit();
