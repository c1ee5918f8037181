/** A suite that knows nothing of Ottla but its refusals. The first argument is the folder with Testcontainers. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { after, before, describe, it } from 'node:test';
import kafkajs from 'kafkajs';
import { until } from '../../../test/support/until.ts';
import { assertServes, STORE_PASSWORD, withAdmin, writeSecrets } from '../image/clients.ts';

const require = createRequire(join(process.argv[2] ?? '', 'index.js'));
const { GenericContainer, Network, Wait, getContainerRuntimeClient } = require('testcontainers');
const { KafkaContainer } = require('@testcontainers/kafka');
const { RedpandaContainer } = require('@testcontainers/redpanda');

const CP_KAFKA = 'confluentinc/cp-kafka:7.6.0';
const SCRIPT = 'kafka-topics --bootstrap-server localhost:9092';
const folder = mkdtempSync(join(tmpdir(), 'ottla-containers-'));
after(() => rmSync(folder, { recursive: true }));

const sh = (container, line) => container.exec(['sh', '-c', line]);
const inDocker = async (container) => (await getContainerRuntimeClient()).container.getById(container.getId());
const endOf = (port, topic) => withAdmin(port, async (admin) => (await admin.fetchTopicOffsets(topic))[0]?.high);

async function send(port, topic) {
  const producer = new kafkajs.Kafka({ brokers: [`localhost:${port}`], logLevel: 0 }).producer({
    createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
  });
  await producer.connect();
  await producer.send({ topic, messages: [{ value: 'coffee' }] }).finally(() => producer.disconnect());
}

describe('a KafkaContainer with ZooKeeper', () => {
  let kafka;
  let port;
  before(async () => {
    kafka = await new KafkaContainer(CP_KAFKA).withEnvironment({ KAFKA_NUM_PARTITIONS: '3' }).start();
    port = kafka.getMappedPort(9093);
  });
  after(() => kafka.stop());

  it('serves a client at its first try, with its variables', async () => {
    await assertServes(port);
    assert.match(
      (await sh(kafka, `${SCRIPT} --create --topic three && ${SCRIPT} --describe`)).stdout,
      /PartitionCount: 3/,
    );
  });

  it('runs scripts with pipes, and ends a consumer at its timeout', async () => {
    const client = '--bootstrap-server $(hostname):9092 --topic lines';
    await sh(
      kafka,
      `${SCRIPT} --create --topic lines --partitions 1; printf 'tea\\ncafé\\n' | kafka-console-producer ${client}`,
    );
    const read = await sh(
      kafka,
      `kafka-console-consumer ${client} --property print.key=false --from-beginning --max-messages 2 | grep -v tea`,
    );
    assert.deepEqual([read.stdout, read.exitCode], ['café\n', 0]);
    assert.equal((await sh(kafka, `timeout 0.2 kafka-console-consumer ${client}`)).exitCode, 124);
  });

  it('tells an open port from a closed one', async () => {
    const codes = (each) => [
      `nc -z localhost ${each}`,
      `</dev/tcp/localhost/${each}`,
      `grep -i :${each.toString(16)} /proc/net/tcp*`,
    ];
    for (const line of codes(9092)) assert.equal((await sh(kafka, line)).exitCode, 0, line);
    for (const line of codes(9099)) assert.equal((await sh(kafka, line)).exitCode, 1, line);
  });

  it("does not reach the run's broker on the host", async () => {
    const line = `timeout 0.5 kafka-topics --bootstrap-server ${process.env['KAFKA_BROKERS']} --create --topic escaped`;
    assert.equal((await sh(kafka, line)).exitCode, 124);
    const ofHost = Number(process.env['KAFKA_BROKERS']?.split(':')[1]);
    assert.deepEqual(await withAdmin(ofHost, (admin) => admin.listTopics()), ['of-run']);
  });

  it('refuses a program by its name, and keeps its files in memory', async () => {
    const { exitCode, stderr } = await kafka.exec(['python3', '-V']);
    assert.equal(exitCode, 126);
    assert.match(stderr, /python3/);
    await kafka.copyContentToContainer([{ content: 'text', target: join(folder, 'copied') }]);
    assert.equal((await sh(kafka, `cat ${folder}/copied; echo more > ${folder}/written`)).stdout, 'text');
    assert.ok((await buffer(await kafka.copyArchiveFromContainer(`${folder}/written`))).includes('more\n'));
    for (const name of ['copied', 'written']) assert.throws(() => readFileSync(join(folder, name)), /ENOENT/);
  });

  it('answers nothing while it is paused', async () => {
    const container = await inDocker(kafka);
    await container.pause();
    const asking = endOf(port, 'probe');
    const first = await Promise.race([asking, new Promise((done) => setTimeout(done, 300, 'silence'))]);
    await container.unpause();
    assert.deepEqual([first, await asking], ['silence', '0']);
  });

  it('keeps its records over a stop, a kill and a restart', async () => {
    const container = await inDocker(kafka);
    await withAdmin(port, (admin) => admin.createTopics({ topics: [{ topic: 'kept', numPartitions: 1 }] }));
    for (const [count, end] of [() => container.stop(), () => container.kill()].entries()) {
      await send(port, 'kept');
      await end();
      await assert.rejects(endOf(port, 'kept'), /Connection error/);
      await container.start();
      assert.equal(await endOf(port, 'kept'), `${count + 1}`);
    }
    await kafka.restart();
    assert.equal(await endOf(port, 'kept'), '2');
  });
});

it('takes a key store and a user, with ZooKeeper and with KRaft', async () => {
  const ca = writeSecrets(join(folder, 'secrets'));
  const keystore = { content: readFileSync(join(folder, 'secrets/broker.p12')), passphrase: STORE_PASSWORD };
  const sasl = { mechanism: 'SCRAM-SHA-512', user: { name: 'app', password: 'secret' } };
  for (const image of [CP_KAFKA, 'confluentinc/cp-kafka:8.0.0']) {
    await using kafka = await new KafkaContainer(image).withSaslSslListener({ port: 9096, sasl, keystore }).start();
    const signIn = (password) =>
      assertServes(kafka.getMappedPort(9096), {
        ssl: { ca },
        sasl: { mechanism: 'scram-sha-512', username: 'app', password },
      });
    await assert.rejects(signIn('wrong'), /authentication/i);
    await signIn('secret');
  }
});

it('joins a ZooKeeper, a Kafka and a registry on a network', async () => {
  const network = await new Network().start();
  await using _zooKeeper = await new GenericContainer('confluentinc/cp-zookeeper:7.6.0')
    .withNetwork(network)
    .withNetworkAliases('zookeeper')
    .withEnvironment({ ZOOKEEPER_CLIENT_PORT: '2181' })
    .withExposedPorts(2181)
    .start();
  await using kafka = await new KafkaContainer(CP_KAFKA)
    .withNetwork(network)
    .withNetworkAliases('kafka')
    .withZooKeeper('zookeeper', 2181)
    .start();
  await using registry = await new GenericContainer('confluentinc/cp-schema-registry:7.6.0')
    .withNetwork(network)
    .withEnvironment({
      SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'PLAINTEXT://kafka:9092',
      SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL: 'full',
    })
    .withExposedPorts(8081)
    .withWaitStrategy(Wait.forHttp('/subjects', 8081))
    .start();
  const url = `http://localhost:${registry.getMappedPort(8081)}`;
  const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"schema":"\\"string\\""}' };
  assert.partialDeepStrictEqual(await (await fetch(`${url}/subjects/a-value/versions`, post)).json(), { id: 1 });
  assert.partialDeepStrictEqual(await (await fetch(`${url}/config`)).json(), { compatibilityLevel: 'FULL' });
  assert.match((await sh(kafka, `${SCRIPT} --list`)).stdout, /_schemas/);
  assert.equal((await sh(registry, 'curl -s localhost:8081/subjects')).stdout, '["a-value"]');
});

it('lets a registry find Kafka by its IP address or by a port of the host', async () => {
  await using kafka = await new KafkaContainer(CP_KAFKA).start();
  for (const address of [`${kafka.getIpAddress('bridge')}:9092`, `host.docker.internal:${kafka.getMappedPort(9093)}`]) {
    await using registry = await new GenericContainer('confluentinc/cp-schema-registry:7.6.0')
      .withEnvironment({ SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: address })
      .withExposedPorts(8081)
      .start();
    const post = async (type) => {
      const body = JSON.stringify({ schema: `"${type}"` });
      const url = `http://localhost:${registry.getMappedPort(8081)}/subjects/a-value/versions`;
      return (await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body })).json();
    };
    assert.partialDeepStrictEqual([await post('string'), await post('int')], [{ id: 1 }, { error_code: 409 }]);
  }
});

it('changes the advertised listeners of a broker with ZooKeeper, as the module for Rust does', async () => {
  await using kafka = await new GenericContainer('confluentinc/cp-kafka:6.1.1')
    .withEnvironment({
      KAFKA_ZOOKEEPER_CONNECT: 'localhost:2181',
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9092',
      KAFKA_JMX_PORT: '9101',
    })
    .withExposedPorts(9092, 9101)
    .start();
  const change = `--entity-type brokers --entity-name 1001 --add-config advertised.listeners=[PLAINTEXT://localhost:${kafka.getMappedPort(9092)}]`;
  assert.equal((await sh(kafka, `kafka-configs --alter --bootstrap-server localhost:9092 ${change}`)).exitCode, 0);
  await assertServes(kafka.getMappedPort(9092));
});

it('makes one cluster of three voters, which loses no record with a broker', async () => {
  const network = await new Network().start();
  const start = (id) =>
    new GenericContainer('apache/kafka:4.0.0')
      .withNetwork(network)
      .withNetworkAliases(`kafka${id}`)
      .withExposedPorts(9092)
      .withEnvironment({
        KAFKA_NODE_ID: `${id}`,
        KAFKA_PROCESS_ROLES: 'broker,controller',
        KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
        KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
        KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka1:9093,2@kafka2:9093,3@kafka3:9093',
      })
      .withWaitStrategy(Wait.forLogMessage('Kafka Server started'))
      .start();
  const [first, second, third] = await Promise.all([1, 2, 3].map(start));
  await sh(first, `${SCRIPT} --create --topic safe --replica-assignment 1:2:3`);
  await send(first.getMappedPort(9092), 'safe');
  await first.stop();
  const port = second.getMappedPort(9092);
  await until(async () => (await endOf(port, 'safe').catch(() => '')) === '1', 'another broker leads');
  await third.stop();
  assert.equal((await sh(second, `timeout 0.5 ${SCRIPT} --create --topic without-quorum`)).exitCode, 124);
  await second.stop();
});

it('runs a start script with a background job, reads a bind mount, and checks the health', async () => {
  const script = `/etc/kafka/docker/run &\n${SCRIPT} --create --topic made\necho changed > /start.sh\nwait\necho ended`;
  writeFileSync(join(folder, 'start.sh'), script);
  await using kafka = await new GenericContainer('apache/kafka:3.9.0')
    .withBindMounts([{ source: join(folder, 'start.sh'), target: '/start.sh' }])
    .withCommand(['bash', '/start.sh'])
    .withExposedPorts(9092)
    .withHealthCheck({ test: ['CMD-SHELL', `${SCRIPT} --list | grep made`] })
    .withWaitStrategy(Wait.forAll([Wait.forHealthCheck(), Wait.forLogMessage('Created topic made')]))
    .start();
  assert.equal(await endOf(kafka.getMappedPort(9092), 'made'), '0');
  assert.equal(readFileSync(join(folder, 'start.sh'), 'utf8'), script);
});

it('starts Redpanda with its registry, its proxy and rpk', async () => {
  await using redpanda = await new RedpandaContainer('docker.redpanda.com/redpandadata/redpanda:v25.2.4').start();
  assert.equal((await redpanda.exec(['rpk', 'topic', 'create', 'made'])).stdout, 'TOPIC  STATUS\nmade   OK\n');
  assert.equal(await endOf(redpanda.getMappedPort(9092), 'made'), '0');
  assert.deepEqual(await (await fetch(`${redpanda.getSchemaRegistryAddress()}/subjects`)).json(), []);
  assert.ok((await (await fetch(`${redpanda.getRestProxyAddress()}/topics`)).text()).includes('made'));
  const users = `${redpanda.getAdminAddress()}/v1/security/users`;
  const body = JSON.stringify({ username: 'ann', password: 'a],b=[c' });
  assert.equal((await fetch(users, { method: 'POST', body })).status, 200);
  assert.deepEqual(await (await fetch(users)).json(), ['ann']);
});

it('fails by name for another image, and ends a container whose settings cannot run', async () => {
  await assert.rejects(new GenericContainer('postgres:17').start(), /postgres.* is no image that Ottla replaces/);
  const docker = (await getContainerRuntimeClient()).container.dockerode;
  for (const variable of ['KAFKA_NUM_PARTITIONS=many', 'KAFKA_CONFIG_PROVIDERS=file', 'OTTLA_METRICS_LISTENER=:0']) {
    const container = await docker.createContainer({ Image: 'apache/kafka', Env: [variable] });
    await container.start();
    assert.equal((await container.wait()).StatusCode, 1, variable);
  }
});
