/** `--compose`. src/containers/compose/read-compose.test.ts has the forms of the file. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { Kafka, logLevel, type KafkaConfig } from 'kafkajs';
import { COMMAND, endAll, ottla, printed, SHELL, type Run } from '../support/command.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-compose-'));
const file = join(folder, 'compose.yaml');
afterEach(endAll);
afterEach(() => rmSync(join(folder, 'ottla-volumes'), { recursive: true, force: true }));
afterAll(() => rmSync(folder, { recursive: true }));

async function freePorts(length: number): Promise<number[]> {
  const servers = Array.from({ length }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}

async function started(...flags: string[]): Promise<Run> {
  const run = ottla(['start', '--compose', file, '--no-console', ...flags]);
  await printed(run, /Running without Docker: .*\n/);
  return run;
}

async function stopped(run: Run): Promise<void> {
  run.process.kill('SIGTERM');
  await run.ended;
}

async function topicsAt(
  port: number | undefined,
  config: Partial<KafkaConfig> = {},
): Promise<Record<string, number[][]>> {
  const settings = {
    brokers: [`localhost:${port}`],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 30_000,
    retry: { retries: 0 },
  };
  const admin = new Kafka({ ...settings, ...config }).admin();
  try {
    await admin.connect();
    const { topics } = await admin.fetchTopicMetadata();
    return Object.fromEntries(
      topics.map(({ name, partitions }) => [name, partitions.map(({ replicas }) => replicas.toSorted())]),
    );
  } finally {
    await admin.disconnect();
  }
}

const single = (port: number | undefined, topics: string): object => ({
  image: 'wurstmeister/kafka',
  ports: [`${port}:9092`],
  environment: { KAFKA_ADVERTISED_HOST_NAME: 'localhost', KAFKA_CREATE_TOPICS: topics },
});

test('starts the brokers, users, topics and registry of a file, and runs none of its commands', async () => {
  const [first, second, registry] = await freePorts(3);
  const broker = (id: number, port: number | undefined): object => ({
    image: 'confluentinc/cp-kafka:7.6.0',
    ports: [`${port}:9092`],
    volumes: ['./jaas.conf:/etc/kafka/jaas.conf'],
    environment: {
      KAFKA_BROKER_ID: id,
      KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
      KAFKA_LISTENERS: 'INNER://:29092,OUTER://:9092',
      KAFKA_ADVERTISED_LISTENERS: `INNER://kafka${id}:29092,OUTER://localhost:${port}`,
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'INNER:PLAINTEXT,OUTER:SASL_PLAINTEXT',
      KAFKA_INTER_BROKER_LISTENER_NAME: 'INNER',
      KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
      KAFKA_OPTS: '-Djava.security.auth.login.config=/etc/kafka/jaas.conf',
      KAFKA_CREATE_TOPICS: 'orders:1:2',
    },
  });
  const services = {
    zookeeper: { image: 'zookeeper' },
    kafka5: broker(5, first),
    kafka7: broker(7, second),
    registry: {
      image: 'confluentinc/cp-schema-registry',
      ports: [`${registry}:8081`],
      environment: { SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL: 'full' },
    },
    init: { image: 'confluentinc/cp-kafka', command: `touch ${folder}/ran` },
  };
  writeFileSync(file, JSON.stringify({ services }));
  writeFileSync(
    join(folder, 'jaas.conf'),
    'KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_ann="tea"; };',
  );
  const run = await started();
  expect(run.output()).toContain(
    `Running without Docker: kafka5 (port ${first} with SASL_PLAINTEXT), kafka7 (port ${second} with SASL_PLAINTEXT) as Apache Kafka 3.6.2; the schema registry (port ${registry}); the topics orders\n` +
      'Not needed: zookeeper\nLeft out: init; to start them with Docker, add --with-services\n',
  );
  const withPassword = (password: string) => ({ sasl: { mechanism: 'plain', username: 'ann', password } as const });
  expect(await topicsAt(second, withPassword('tea'))).toMatchObject({ orders: [[5, 7]] });
  await expect(topicsAt(second, withPassword('milk'))).rejects.toThrow(/SASL PLAIN authentication failed/);
  expect(await (await fetch(`http://localhost:${registry}/subjects`)).json()).toEqual([]);
  expect(await (await fetch(`http://localhost:${registry}/config`)).json()).toEqual({ compatibilityLevel: 'FULL' });
  expect(existsSync(join(folder, 'ran'))).toBe(false);
});

test('an init container creates topics, configs, users and ACLs, and only the topics that exist count as taken', async () => {
  const [first, second] = await freePorts(2);
  const broker = (port: number | undefined): object => ({
    image: 'confluentinc/cp-kafka:7.6.0',
    ports: [`${port}:${port}`],
    environment: {
      KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
      KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://localhost:${port}`,
      KAFKA_AUTHORIZER_CLASS_NAME: 'kafka.security.authorizer.AclAuthorizer',
      KAFKA_SUPER_USERS: 'User:ANONYMOUS',
      KAFKA_CREATE_TOPICS: 'wide:1:5',
    },
  });
  writeFileSync(
    join(folder, 'init.sh'),
    `B='--bootstrap-server a:9092'
    for topic in orders stock orders; do
      kafka-topics $B --list | grep -qx $topic && continue
      kafka-topics $B --create --topic $topic --partitions 1 --replication-factor 2
      kafka-configs $B --alter --topic $topic --add-config retention.ms=1234
    done
    kafka-topics $B --create --topic wider --replication-factor 3
    kafka-configs $B --alter --user ann --add-config 'SCRAM-SHA-256=[password=tea]'
    kafka-acls $B --add --allow-principal User:ann --operation Read --topic orders`,
  );
  const init = { image: 'confluentinc/cp-kafka', volumes: ['./init.sh:/init.sh'], command: 'bash /init.sh' };
  writeFileSync(file, JSON.stringify({ services: { a: broker(first), b: broker(second), init } }));
  const run = await started();
  expect(run.output()).toMatch(
    /; the topics orders, stock\nFailed: a line of init: .* wider .*replication factor.*\nOttla has run the Kafka commands of init\n/i,
  );
  expect(await topicsAt(first)).toMatchObject({ orders: [[1001, 1002]], stock: [[1001, 1002]] });
  for (const [words, expected] of [
    ['kafka-configs --describe --topic stock', 'retention.ms=1234'],
    ['kafka-configs --describe --user ann', 'SCRAM-SHA-256'],
    ['kafka-acls --list', 'principal=User:ann'],
  ] as const) {
    const script = ottla([...words.split(' '), '--bootstrap-server', `localhost:${second}`]);
    await script.ended;
    expect(script.output()).toContain(expected);
  }
});

test.each([
  ['without a volume', 'kafka', []],
  ['in a volume whose service is renamed', 'broker', ['records:/kafka']],
])('a start keeps the data %s, and a run begins without them', async (_, renamed, volumes) => {
  const [port] = await freePorts(1);
  const write = (name: string, topics: string): void =>
    writeFileSync(file, JSON.stringify({ services: { [name]: { ...single(port, topics), volumes } } }));
  write('kafka', 'orders:1:1');
  await stopped(await started());
  write(renamed, '');
  const second = await started();
  expect(await topicsAt(port)).toEqual({ orders: [[1]] });
  await stopped(second);
  const run = ottla(['run', '--compose', file, '--', process.execPath, COMMAND, 'topics', 'list']);
  expect(await run.ended).toBe(0);
  expect(run.output()).not.toContain('orders');
});

test('starts each cluster of a file, and keeps their data in a folder', async () => {
  const [first, second] = await freePorts(2);
  writeFileSync(
    file,
    JSON.stringify({ services: { east: single(first, 'orders:1:1'), west: single(second, 'stock:1:1') } }),
  );
  const run = await started('--data-dir', join(folder, 'data'));
  run.process.kill('SIGTERM');
  expect(await run.ended).toBe(0);
  writeFileSync(file, JSON.stringify({ services: { east: single(first, ''), west: single(second, '') } }));
  await started('--data-dir', join(folder, 'data'));
  expect([await topicsAt(first), await topicsAt(second)]).toEqual([{ orders: [[1]] }, { stock: [[1]] }]);
});

test('a start without --compose does not silently treat the data folder of a compose file as empty', async () => {
  const [port] = await freePorts(1);
  const data = join(folder, 'kept');
  async function outputWith(service: string): Promise<string> {
    writeFileSync(file, JSON.stringify({ services: { [service]: single(port, '') } }));
    const run = await started('--data-dir', data);
    run.process.kill('SIGTERM');
    await run.ended;
    return run.output();
  }
  expect(await outputWith('kafka')).not.toContain('stay unused');
  for (const flags of [[], ['--brokers', '2']]) {
    const plain = ottla(['start', '--data-dir', data, '--port', '0', ...flags]);
    expect(await plain.ended).not.toBe(0);
    expect(plain.output()).toContain('holds the data of a compose file: start it with --compose');
  }
  expect(await outputWith('broker')).toContain('which stay unused: kafka.data');
});

(process.platform === 'win32' ? test.skip : test)(
  'gives a command the addresses, and a reset keeps the topics of the file',
  async () => {
    const [port, proxy] = await freePorts(2);
    const services = {
      kafka: single(port, '${KAFKA_TOPIC}:1:1'),
      rest: { image: 'confluentinc/cp-kafka-rest', ports: [`${proxy}:8082`] },
    };
    writeFileSync(file, JSON.stringify({ services }));
    const reset = `fetch(process.env.OTTLA_CONTROL_URL + '/reset', { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' }).then((response) => console.log(response.ok))`;
    const node = `"${process.execPath}"`;
    const script = `echo $KAFKA_BROKERS $OTTLA_PROXY_URL; ${node} -e "${reset}"; ${node} "${COMMAND}" topics list`;
    const run = ottla(['run', '--compose', file, '--', SHELL, '-c', script], { env: { KAFKA_TOPIC: 'orders' } });
    expect(await run.ended).toBe(0);
    expect(run.output()).toMatch(new RegExp(`\nlocalhost:${port} http://localhost:${proxy}\ntrue\n.*orders`, 's'));
    expect(run.output()).toContain(
      `ottla: Running without Docker: kafka (port ${port}) as Apache Kafka 2.8; the HTTP proxy`,
    );
  },
);

(process.platform === 'win32' ? test.skip : test)(
  'seeds reach each cluster and the registry of its tag, a variable of the user stays, and findings cover all clusters',
  async () => {
    const [west, registry] = await freePorts(2);
    const seed = `echo tea | kafka-console-producer --bootstrap-server west:9092 --topic stock
      curl -sf -H 'Content-Type: application/json' -d '{"schema": "\\"string\\""}' http://registry:8081/subjects/a/versions`;
    const services = {
      east: { ...single(0, ''), ports: [] },
      west: single(west, 'stock:1:1'),
      registry: { image: 'confluentinc/cp-schema-registry:5.5.3', ports: [`${registry}:8081`] },
      seed: { image: 'confluentinc/cp-kafka', entrypoint: ['bash', '-ec', seed] },
    };
    writeFileSync(file, JSON.stringify({ services }));
    const node = `"${process.execPath}"`;
    const schema = `fetch(process.env.SCHEMA_REGISTRY_URL + '/subjects/a/versions/1').then((each) => each.text()).then(console.log)`;
    const script = `echo $KAFKA_BOOTSTRAP_SERVERS; ${node} -e "${schema}"; ${node} "${COMMAND}" consume stock -b localhost:${west}`;
    const env = { KAFKA_BOOTSTRAP_SERVERS: `["localhost:${west}"]`, KAFKA_BROKERS: 'other.invalid:9092' };
    const run = ottla(['run', '--compose', file, '--fail-on-findings', '--', SHELL, '-c', script], { env });
    expect(await run.ended).toBe(0);
    expect(run.output()).toMatch(/Running without Docker: east \(port \d{4,5}\)/);
    expect(run.output().match(/\w+(?= keeps the value)/g)).toEqual(['KAFKA_BROKERS']);
    expect(run.output()).toContain(
      `["localhost:${west}"]\n{"subject":"a","version":1,"id":1,"schema":"\\"string\\""}\ntea\n`,
    );
  },
);

test('a signal ends an init script at its next call', async () => {
  const [port] = await freePorts(1);
  const command = 'for i in $$(seq 2000); do kafka-topics --bootstrap-server kafka:9092 --create --topic t$$i; done';
  const services = { kafka: single(port, 'a:1:1'), init: { image: 'apache/kafka', command: ['bash', '-c', command] } };
  writeFileSync(file, JSON.stringify({ services }));
  const run = ottla(['start', '--compose', file, '--no-console', '--memory']);
  await printed(run, /Topic:t2\b/);
  await stopped(run);
  expect(run.output()).not.toContain('Topic:t2000');
});
