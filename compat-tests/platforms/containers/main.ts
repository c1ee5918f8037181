import assert from 'node:assert/strict';
import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createServer, request, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect, createServer as createTcpServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { packTar } from 'modern-tar';
import { parse } from 'yaml';
import { FIELDS } from '../../../src/docker-api/hosted/fields.ts';
import { fc } from '../../../test/support/fast-check.ts';
import { until } from '../../../test/support/until.ts';
import { freePort, repository } from '../../support/brokers.ts';
import { Tally } from '../../support/tally.ts';
import { testcontainersForGo, testcontainersForNode, testcontainersForPython } from '../../support/toolchain.ts';
import { assertServes } from '../image/clients.ts';
import { RECORDING, runSequence, SEEDS } from './sequences.ts';

const { values } = parseArgs({ options: { only: { type: 'string', default: '' } } });
const OTTLA = join(repository, 'dist/cli/main.js');
/** Gets the address as its last argument. */
const WRITE_AND_READ = [
  'sh',
  '-ec',
  `echo first | "${OTTLA}" produce orders -b $0 >&2; "${OTTLA}" consume orders -b $0`,
];
const PATIENCE_MS = 60_000;
const home = mkdtempSync(join(tmpdir(), 'ottla-containers-'));
const ENGINE = join(home, 'engine.sock');
const env = { ...process.env, HOME: home, XDG_STATE_HOME: home, DOCKER_HOST: `unix://${ENGINE}` };

/** The fields of all responses that the checks read. */
interface Answer extends Readonly<Record<'Id' | 'message' | 'url', string>> {
  readonly NetworkSettings: { readonly Ports: Record<'9092/tcp' | '8080/tcp', [Binding, ...Binding[]]> };
  readonly State: { readonly Status: string; readonly Health: { readonly Status: string } };
  readonly RestartCount: number;
  readonly ExitCode: number;
}
type Binding = Readonly<Record<'HostIp' | 'HostPort', string>>;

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
async function openRun(flags: string[] = [], variables: NodeJS.ProcessEnv = {}) {
  const words = [OTTLA, 'run', '--containers', ...flags, '--', 'sh', '-c', 'echo $DOCKER_HOST; cat'];
  const child = spawn(process.execPath, words, { cwd: home, env: { ...env, ...variables } });
  const stderr = text(child.stderr);
  const [line] = (await once(createInterface(child.stdout), 'line')) as [string];
  const socketPath = line.replace('unix://', '');
  async function call(method: string, path: string, body?: object | string) {
    const bytes = body instanceof Uint8Array || typeof body === 'string' ? body : JSON.stringify(body);
    const [response] = (await once(request({ socketPath, method, path }).end(bytes), 'response')) as [IncomingMessage];
    const answer = await text(response);
    return { status: response.statusCode, answer, json: () => JSON.parse(answer) as Answer };
  }
  const create = async (body: object): Promise<string> => (await call('POST', '/containers/create', body)).json().Id;
  const inspect = async (id: string): Promise<Answer> => (await call('GET', `/containers/${id}/json`)).json();
  async function start(body: object): Promise<string> {
    const id = await create(body);
    const { status, answer } = await call('POST', `/containers/${id}/start`);
    assert.equal(status, 204, answer);
    return id;
  }
  async function exec(id: string, script: string): Promise<{ code: number; output: string }> {
    const { Id } = (
      await call('POST', `/containers/${id}/exec`, {
        Cmd: ['bash', '-c', script],
        Tty: true,
        AttachStdout: true,
        AttachStderr: true,
      })
    ).json();
    const output = (await call('POST', `/exec/${Id}/start`, {})).answer;
    return { code: (await call('GET', `/exec/${Id}/json`)).json().ExitCode, output };
  }
  const logHas = (id: string, line: string, stream = 'stdout'): Promise<unknown> =>
    until(
      async () => (await call('GET', `/containers/${id}/logs?${stream}=1`)).answer.includes(line),
      `${stream} has ${line}`,
      PATIENCE_MS,
    );
  const summary = (): Promise<string> => (child.stdin.end(), stderr);
  return {
    child,
    socketPath,
    call,
    create,
    start,
    inspect,
    exec,
    logHas,
    summary,
    [Symbol.dispose]: () => void child.stdin.end(),
  };
}

/** Records the creations, and echoes an upgraded connection. It has every network, and Ottla's image on request. */
async function openEngine(hasImage: boolean, more: object = {}) {
  const created: { Image: string; Env?: string[]; HostConfig?: { Binds: string[] } }[] = [];
  async function answer(incoming: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const url = incoming.url ?? '';
    const body = await text(incoming);
    if (url.endsWith('/containers/create'))
      return response.writeHead(201).end(`{"Id":"real${created.push(JSON.parse(body) as (typeof created)[number])}"}`);
    if (url.includes('/images/ottla')) return response.writeHead(hasImage ? 200 : 404).end('{}');
    if (url.includes('/logs')) return void response.write('first line');
    if (url.includes('/containers/json')) return response.end('[{"Id":"real1"}]');
    return response.end(JSON.stringify({ Id: 'id-of-net', Name: 'net', url, ...more }));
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
  Image,
  HostConfig: { NetworkMode: 'net' },
  ...more,
  NetworkingConfig: { EndpointsConfig: { net: { Aliases: [Image.includes('/kafka') ? 'kafka' : 'other'] } } },
});

const tar = (name: string, content: string): Promise<Uint8Array> =>
  packTar([{ header: { name, size: content.length }, body: content }]);

/** Scripts with their expected exit codes, in a container beside a broker, a ZooKeeper and a registry. */
const SCRIPTS: Readonly<Record<string, number>> = {
  'nc -z kafka 9092': 0,
  'nc -z kafka 9999': 1,
  'nc -z nothing 9092': 1,
  'nc -z localhost 9092': 1,
  'echo >/dev/tcp/kafka/9092': 0,
  '(echo >/dev/tcp/kafka/9999)': 1,
  'kcat -L -b kafka:9092 | grep -q "1 brokers"': 0,
  'kcat -L -b kafka:9999': 1,
  'cub kafka-ready -b kafka:9092 1 0': 0,
  'cub kafka-ready -b kafka:9092 2 0': 1,
  'cub zk-ready zookeeper:2181 0': 0,
  'cub sr-ready registry 8081 0': 0,
  'cub sr-ready registry 8082 0': 1,
  'echo srvr | nc zookeeper 2181 | grep -q Mode': 0,
  'wget -q --spider http://registry:8081/subjects': 0,
  'wget -qO- http://registry:8081/subjects/none/versions': 8,
  'wget -q --spider http://registry:8082': 4,
  'curl -sf http://registry:8081/subjects': 0,
  '! curl -sf http://registry:8082/health': 0,
  'exec 3<>/dev/tcp/registry/8081 && printf "GET /subjects HTTP/1.0\\r\\n\\r\\n" >&3 && grep -q "200 OK" <&3': 0,
  'wait-for-it.sh kafka:9092 -t 1 -s -- true': 0,
  'wait-for-it.sh kafka:9999 -t 0.1 -s -- true': 1,
  'getent hosts kafka >/dev/null': 0,
  'ping -c 1 nothing': 1,
  'rpk topic create made --brokers kafka:9092': 0,
  'chmod 600 /tmp && apt-get install -y jq': 0,
};
const SHOP = {
  zookeeper: { image: 'confluentinc/cp-zookeeper:7.6.0', environment: ['ZOOKEEPER_CLIENT_PORT=2181'] },
  kafka: {
    image: 'confluentinc/cp-kafka:7.6.0',
    environment: ['KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181', 'KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:9092,'],
  },
  registry: {
    image: 'confluentinc/cp-schema-registry:7.6.0',
    environment: ['SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS=kafka:9092'],
    ports: ['8081'],
  },
};

const checks: Record<string, () => Promise<void> | void> = {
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
      else assert.match(answer, /shop cannot reach apache\/kafka:3\.9\.0.*--images '?apache\/kafka:3\.9\.0=docker/);
    }
  },
  async 'sequences of requests end as on a real engine with Apache Kafka'() {
    using ottla = await openRun();
    const results = await Promise.all(SEEDS.map((seed) => runSequence(ottla.socketPath, seed)));
    assert.deepEqual(results, JSON.parse(readFileSync(RECORDING, 'utf8')));
  },
  async 'each field of a creation in the definition of the API has its meaning'() {
    await testcontainersForGo();
    const cwd = join(import.meta.dirname, '../docker/go');
    const module = execFileSync('go', ['mod', 'download', '-json', 'github.com/moby/moby/api'], {
      cwd,
      encoding: 'utf8',
    });
    type Schema = { properties?: object; allOf?: Schema[] };
    const path = join((JSON.parse(module) as { Dir: string }).Dir, 'docs', 'v1.51.yaml');
    const { definitions } = parse(readFileSync(path, 'utf8')) as { definitions: Record<string, Schema> };
    const namesOf = ({ properties = {}, allOf = [] }: Schema = {}): string[] => [
      ...Object.keys(properties),
      ...allOf.flatMap(namesOf),
    ];
    const defined = ['ContainerConfig', 'HostConfig', 'Resources'].flatMap((name) => namesOf(definitions[name]));
    assert.deepEqual(Object.values(FIELDS).flat().sort(), [...defined, 'HostConfig', 'NetworkingConfig'].sort());
    using ottla = await openRun();
    for (const name of FIELDS.refused) {
      const { status, answer } = await ottla.call('POST', '/containers/create', {
        ...KAFKA,
        HostConfig: { [name]: [1] },
      });
      assert.deepEqual([status, answer.includes(name)], [501, true]);
    }
  },
  async 'scripts end alike under --compose and --containers'() {
    const lines = Object.keys(SCRIPTS);
    const report = (line: string, at: number): string =>
      `${line}\nkafka-topics --bootstrap-server kafka:9092 --create --topic ended-${at}-$?`.replaceAll('$', '$$$$');
    const init = lines.map(
      (line, at) => [`init${at}`, { image: SHOP.kafka.image, command: ['bash', '-c', report(line, at)] }] as const,
    );
    writeFileSync(join(home, 'shop.json'), JSON.stringify({ services: { ...SHOP, ...Object.fromEntries(init) } }));
    const words = [OTTLA, 'run', '--compose', 'shop.json', '--', process.execPath, OTTLA, 'topics'];
    const topics = execFileSync(process.execPath, words, { cwd: home, env, encoding: 'utf8', stdio: 'pipe' });
    const ofCompose = lines.map((line, at) => [line, Number(new RegExp(`ended-${at}-(\\d+)`).exec(topics)?.[1])]);
    assert.deepEqual(Object.fromEntries(ofCompose), SCRIPTS);
    using ottla = await openRun();
    await ottla.call('POST', '/networks/create', { Name: 'net' });
    const HostConfig = { NetworkMode: 'net' };
    for (const [Hostname, { image, environment }] of Object.entries(SHOP))
      await ottla.logHas(
        await ottla.start({ Image: image, Env: environment, Hostname, HostConfig }),
        'For tools that wait',
      );
    const id = await ottla.start({ Image: SHOP.kafka.image, Cmd: ['sleep', 'infinity'], HostConfig });
    for (const line of lines) assert.deepEqual([line, (await ottla.exec(id, line)).code], [line, SCRIPTS[line]]);
  },
  async 'a broker has the ports, the log and the entry point of its image'() {
    using ottla = await openRun(['--images', 'corp.example/broker=apache/kafka'], { TMPDIR: longFolder() });
    assert.ok(ottla.socketPath.length <= 103);
    const PortBindings = { 9092: [{ HostPort: '' }], '9092/tcp': [{ HostPort: '0/tcp' }] };
    const kafka = await ottla.start({ Image: 'corp.example/broker:3.7.2', HostConfig: { PortBindings } });
    for (const line of ['Kafka startTimeMs: ', 'Kafka version: 3.7.2', 'Awaiting socket connections on 0.0.0.0:9092'])
      await ottla.logHas(kafka, line);
    const bindings = (await ottla.inspect(kafka)).NetworkSettings.Ports['9092/tcp'];
    assert.equal(bindings.length, 2);
    for (const { HostPort } of bindings) await assertServes(Number(HostPort));
    const panda = await ottla.start({
      Image: 'redpandadata/redpanda',
      Cmd: ['redpanda start\n\t--kafka-addr a://:9092'],
      HostConfig: { PublishAllPorts: true },
    });
    await ottla.logHas(panda, 'Successfully started Redpanda!', 'stderr');
    assert.deepEqual(Object.keys((await ottla.inspect(panda)).NetworkSettings.Ports), [
      '8081/tcp',
      '8082/tcp',
      '9092/tcp',
      '9644/tcp',
    ]);
    assert.match(await ottla.summary(), /corp\.example\/broker:3\.7\.2 as Apache Kafka 3\.7/);
  },
  async 'a config that is copied after the start script applies, however late it comes'() {
    using ottla = await openRun();
    const Entrypoint = ['sh', '-c', 'until [ -f /go ]; do sleep 0.01; done; rpk redpanda start'];
    const id = await ottla.start({ ...KAFKA, Image: 'redpandadata/redpanda', Entrypoint });
    const port = Number((await ottla.inspect(id)).NetworkSettings.Ports['9092/tcp'][0].HostPort);
    const log = request({ socketPath: ottla.socketPath, path: `/containers/${id}/logs?stderr=1&follow=1` }).end();
    const [followed] = (await once(log, 'response')) as [IncomingMessage];
    await ottla.call('PUT', `/containers/${id}/archive?path=/`, await tar('go', ''));
    await once(followed, 'data');
    const config = `redpanda: { advertised_kafka_api: { address: localhost, port: ${port} } }`;
    await ottla.call('PUT', `/containers/${id}/archive?path=/etc/redpanda`, await tar('redpanda.yaml', config));
    await until(async () => (await ottla.exec(id, 'nc -z localhost 9092')).code === 0, 'it listens', PATIENCE_MS);
    await assertServes(port);
    assert.doesNotMatch(await ottla.summary(), /sends its clients/);
  },
  async 'the summary has an unhealthy container, and the way out of a refusal'() {
    using ottla = await openRun();
    const Healthcheck = { Test: ['CMD-SHELL', 'echo no topic; exit 2'], Interval: 1e7, Retries: 1 };
    const id = await ottla.start({ ...KAFKA, Cmd: ['sleep', 'infinity'], Healthcheck });
    await until(async () => (await ottla.inspect(id)).State.Health.Status === 'unhealthy', 'it is unhealthy');
    assert.match((await ottla.exec(id, 'openssl version')).output, /openssl.*--images '?apache\/kafka:3\.9\.0=docker/);
    assert.match((await ottla.exec(id, 'exec 3<>/dev/tcp/a/1; cat <&3; cat <&3')).output, /refused|second read/);
    const RestartPolicy = { Name: 'on-failure', MaximumRetryCount: 2 };
    const failing = await ottla.start({ Image: KAFKA.Image, Cmd: ['false'], HostConfig: { RestartPolicy } });
    await ottla.call('POST', `/containers/${failing}/wait`);
    assert.equal((await ottla.inspect(failing)).RestartCount, 2);
    assert.match(await ottla.summary(), /was not healthy: its check ended with code 2: no topic/);
  },
  async 'a volume needs no engine, and is new after its removal'() {
    using ottla = await openRun();
    for (const _ of [1, 2]) {
      assert.equal((await ottla.call('GET', '/volumes/data')).status, 404);
      assert.equal((await ottla.call('POST', '/volumes/create', { Name: 'data' })).status, 201);
      const id = await ottla.start({ Image: KAFKA.Image, HostConfig: { Binds: ['data:/var/lib/kafka/data'] } });
      await ottla.logHas(id, 'Kafka Server started');
      await ottla.call('DELETE', `/containers/${id}?force=1`);
      assert.equal((await ottla.call('DELETE', '/volumes/data')).status, 204);
    }
  },
  async "the engine's Ryuk, on another address, also removes the containers of Ottla"() {
    await using ryuk = createTcpServer((socket) => socket.on('data', () => socket.write('ACK\n')));
    await once(ryuk.listen(0, '127.0.0.2'), 'listening');
    const Ports = { '8080/tcp': [{ HostPort: `${(ryuk.address() as AddressInfo).port}` }] };
    const Image = 'testcontainers/ryuk:0.14.0';
    using engine = await openEngine(false, {
      OperatingSystem: 'Docker Desktop',
      Config: { Image },
      NetworkSettings: { Ports },
    });
    using ottla = await openRun(['--images', 'apache/kafka:4.1.1=docker'], {
      TESTCONTAINERS_HOST_OVERRIDE: '127.0.0.2',
    });
    const id = await ottla.create({ Image, HostConfig: { Binds: [`${ottla.socketPath}:/docker.sock`] } });
    await ottla.create({ Image: 'apache/kafka:4.1.1' });
    assert.partialDeepStrictEqual(engine.created, [
      { HostConfig: { Binds: ['/var/run/docker.sock:/docker.sock'] } },
      { Image: 'apache/kafka:4.1.1' },
    ]);
    const own = await ottla.create({ ...KAFKA, Labels: { session: 'first' } });
    const client = connect(
      Number((await ottla.inspect(id)).NetworkSettings.Ports['8080/tcp'][0].HostPort),
      'localhost',
    );
    client.write('label=session=first\n');
    assert.equal(String((await once(client, 'data'))[0]), 'ACK\n');
    client.end();
    await until(async () => (await ottla.inspect(own)).Id !== own, 'it is removed', PATIENCE_MS);
  },
  async 'the image of gnomock has its broker on BROKER_PORT, and a registry'() {
    using ottla = await openRun();
    const port = await freePort();
    const id = await ottla.start({
      Image: 'docker.io/lensesio/fast-data-dev:3.6.1-L0',
      Env: ['ADV_HOST=127.0.0.1', `BROKER_PORT=${port}`],
      HostConfig: {
        PortBindings: { [`${port}/tcp`]: [{ HostPort: String(port) }], '8081/tcp': [{}], '3030/tcp': [{}] },
      },
    });
    await ottla.logHas(id, 'Kafka version: 3.6');
    await assertServes(port);
    assert.deepEqual(await ottla.exec(id, 'curl -s localhost:8081/subjects'), { code: 0, output: '[]' });
  },
  async 'a consumer that runs in an exec prints its records before it ends'() {
    using ottla = await openRun();
    const id = await ottla.start(KAFKA);
    await ottla.logHas(id, 'Kafka Server started');
    const script = (name: string): string =>
      `/opt/kafka/bin/kafka-console-${name}.sh --bootstrap-server localhost:9092 --topic orders`;
    assert.equal((await ottla.exec(id, `echo tea | ${script('producer')}`)).code, 0);
    const Cmd = `${script('consumer')} --from-beginning`.split(' ');
    const { Id } = (await ottla.call('POST', `/containers/${id}/exec`, { Cmd, Tty: true, AttachStdout: true })).json();
    const started = request({ socketPath: ottla.socketPath, method: 'POST', path: `/exec/${Id}/start` }).end('{}');
    const [response] = (await once(started, 'response')) as [IncomingMessage];
    assert.equal(String((await once(response, 'data', { signal: AbortSignal.timeout(PATIENCE_MS) }))[0]), 'tea\r\n');
    response.destroy();
  },
  async 'an exec with a terminal runs a script although its input stays open, and refuses a shell'() {
    using ottla = await openRun();
    const id = await ottla.start(KAFKA);
    await ottla.logHas(id, 'Kafka Server started');
    const exec = (line: string) =>
      ottla.call('POST', `/containers/${id}/exec`, {
        Cmd: line.split(' '),
        Tty: true,
        AttachStdin: true,
        AttachStdout: true,
      });
    assert.match((await exec('bash')).json().message, /no interactive terminal/);
    const { Id } = (
      await exec('/opt/kafka/bin/kafka-topics.sh --bootstrap-server localhost:9092 --create --topic orders')
    ).json();
    const headers = { Connection: 'Upgrade', Upgrade: 'tcp' };
    const started = request({ socketPath: ottla.socketPath, method: 'POST', path: `/exec/${Id}/start`, headers }).end(
      '{}',
    );
    const [, socket, head] = (await once(started, 'upgrade')) as [IncomingMessage, Duplex, Buffer];
    assert.equal(String(head) + (await text(socket)), 'Created topic orders.\r\n');
  },
  'a start for containers alone leaves the usual ports, the folder and the variables of clients to the suite'() {
    const cwd = mkdtempSync(join(home, 'project-'));
    const ottla = (...words: string[]): string =>
      execFileSync(process.execPath, [OTTLA, ...words], { cwd, env, encoding: 'utf8' });
    try {
      assert.doesNotMatch(ottla('start', '-d', '--containers'), /:(9092|8081|9021|9404)\b/);
      assert.throws(() => ottla('restart'), /a restart would lose the data in memory/);
      assert.match(
        ottla('status', '--env'),
        /^(export (DOCKER_HOST|OTTLA_CONTAINERS|TESTCONTAINERS_\w+)=.*\n|unset .*\n)+$/,
      );
      assert.deepEqual(readdirSync(cwd), []);
    } finally {
      ottla('stop');
    }
  },
  'a start for containers alone keeps the topics of an earlier start'() {
    const cwd = mkdtempSync(join(home, 'project-'));
    const ottla = (line: string): string =>
      execFileSync(process.execPath, [OTTLA, ...line.split(' ')], { cwd, env, encoding: 'utf8' });
    try {
      for (const line of ['start -d --port 0', 'topics create orders', 'stop', 'start -d --containers']) ottla(line);
      assert.match(ottla('topics'), /orders/);
    } finally {
      ottla('stop');
    }
  },
  async 'a project serves the API at a path that stays, with the images of its file'() {
    const cwd = join(home, 'project');
    mkdirSync(cwd);
    writeFileSync(
      join(cwd, 'ottla.yaml'),
      'cluster: { port: auto, images: { corp/broker: apache/kafka, corp/other: docker } }',
    );
    const ottla = (words: string[], variables = {}): string =>
      execFileSync(process.execPath, [OTTLA, ...words], { cwd, env: { ...env, ...variables }, encoding: 'utf8' });
    const DOCKER_HOST = /DOCKER_HOST=(\S+)/.exec(ottla(['start', '-d', '--containers']))?.[1] ?? '';
    try {
      const socketPath = DOCKER_HOST.replace('unix://', '');
      assert.equal(statSync(dirname(socketPath)).mode & 0o077, 0);
      ottla(['restart'], { DOCKER_HOST });
      assert.match(ottla(['status', '--env']), new RegExp(`^export DOCKER_HOST='?${RegExp.escape(DOCKER_HOST)}`, 'm'));
      const [response] = (await once(request({ socketPath, path: '/images/corp/broker/json' }).end(), 'response')) as [
        IncomingMessage,
      ];
      assert.match(await text(response), /9092/);
    } finally {
      ottla(['stop']);
    }
  },
};

function longFolder(): string {
  return mkdtempSync(join(home, 't'.repeat(60)));
}

const tally = new Tally('containers');
for (const [name, check] of Object.entries(checks)) if (name.includes(values.only)) await tally.check(name, check);
rmSync(home, { recursive: true });
tally.close();
process.exit();
