/** What start scripts, health checks and Kubernetes expect of the other images. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { sh, type Checks } from './compose-checks.ts';

const ADVERTISED = { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9092' };
const WITH_ZOOKEEPER = { ...ADVERTISED, KAFKA_BROKER_ID: '7', KAFKA_ZOOKEEPER_CONNECT: 'localhost:2181' };
const bash = (script: string): string[] => ['bash', '-ec', script];

export const startScriptChecks: Checks = {
  async "a container with the variables of Confluent's REST Proxy runs the HTTP proxy"(network) {
    const kafka = await network.run({
      names: ['kafka'],
      env: { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092' },
    });
    const env = {
      KAFKA_REST_HOST_NAME: 'rest-proxy',
      KAFKA_REST_BOOTSTRAP_SERVERS: 'kafka:9092',
      KAFKA_REST_LISTENERS: 'http://0.0.0.0:8082',
      KAFKA_REST_SCHEMA_REGISTRY_URL: 'http://kafka:8081',
    };
    const proxy = await network.run({ names: ['rest-proxy'], env });
    await Promise.all([kafka.healthy(), proxy.healthy()]);
    const post = async (path: string, body: object): Promise<string> => {
      const headers = { 'content-type': 'application/vnd.kafka.avro.v2+json' };
      return (
        await fetch(`http://${proxy.address}:8082${path}`, { method: 'POST', headers, body: JSON.stringify(body) })
      ).text();
    };
    assert.match(await post('/topics/counts', { value_schema: '"int"', records: [{ value: 7 }] }), /"offset":0/);
    assert.match(await post('/consumers/g', {}), /"http:\/\/rest-proxy:8082\/consumers\/g\//);
  },

  async 'a pod advertises its name with the domain, whatever Services its namespace has'(network) {
    const links = ['kafka', 'kafka_advertised', 'kafka_cfg', 'kafka_jmx', 'ottla_console']
      .map((name) => name.toUpperCase())
      .flatMap((name) => [
        [`${name}_PORT`, 'tcp://192.0.2.9:1'],
        [`${name}_SERVICE_HOST`, '192.0.2.9'],
        [`${name}_PORT_1_TCP_PORT`, '1'],
      ]);
    const env = { ...(Object.fromEntries(links) as object), KAFKA_LISTENERS: 'PLAINTEXT://:9092' };
    const kafka = await network.run({ names: ['kafka-0'], hostname: 'kafka-0', domain: 'kafka.shop.svc', env });
    await kafka.healthy();
    assert.match(
      await sh(kafka, 'kafka-broker-api-versions --bootstrap-server localhost:9092'),
      /^kafka-0.kafka.shop.svc:9092/,
    );
    assert.doesNotMatch(kafka.log, /_PORT|_SERVICE_/);
  },

  async "a folder keeps its cluster id when a script formats it again, and the image's own configs start it"(network) {
    const file = '/opt/kafka/config/kraft/server.properties';
    const command = bash(
      `kafka-storage format -g -s -t $(kafka-storage random-uuid) -c ${file}; exec kafka-server-start ${file}`,
    );
    const spec = { names: [], command, mounts: [[join(network.folder, 'volume'), '/data']] as const };
    const first = await network.run(spec);
    await first.printed(/ready on localhost:9092, data in \/data /);
    await first.stop('SIGTERM');
    await (await network.run(spec)).printed(/keeps its cluster id[^]*Ottla is ready/);
  },

  async 'a script that writes /etc/kafka/server.properties gets only its own configs'(network) {
    const file = '/etc/kafka/server.properties';
    const lines = 'log.dir=/tmp/own\nlisteners=PLAINTEXT://:9092';
    const command = bash(`echo '${lines}' >${file}; exec kafka-server-start ${file}`);
    const kafka = await network.run({ names: [], hostname: 'kafka', command });
    await kafka.printed(/Kafka Server started/);
    assert.match(kafka.log, /ready on kafka:9092, data in \/tmp\/own /);
  },

  async "a script that formats with the image's file formats the volume, in each new container"(network) {
    const file = '/opt/kafka/config/server.properties';
    const format = `kafka-storage format -s -t $(kafka-storage random-uuid) -S 'SCRAM-SHA-256=[name=ann,password=a]'`;
    const mounts = [[join(network.folder, 'volume'), '/var/lib/kafka']] as const;
    for (const script of [`${format} -c ${file}`, `echo num.partitions=2 >>${file}; ${format} --config=.${file}`]) {
      const command = bash(`${script}; exec kafka-server-start ${file}`);
      const kafka = await network.run({ names: [], command, mounts, env: { KAFKA_NODE_ID: '5' } });
      await kafka.printed(/Kafka Server started/);
      assert.match(kafka.log, /data in \/var\/lib\/kafka\/data /);
      assert.match(
        await sh(kafka, 'kafka-configs --bootstrap-server localhost:9092 --describe --user ann'),
        /SCRAM-SHA-256/,
      );
      await kafka.stop('SIGTERM');
    }
  },

  async 'users that a script writes to ZooKeeper before the start exist, and zookeeper-shell finds the broker'(
    network,
  ) {
    const add = `kafka-configs --zookeeper localhost:2181 --alter --entity-type users --entity-name ann --add-config 'SCRAM-SHA-256=[iterations=8192,password=a b],SCRAM-SHA-512=[password=c]'`;
    const command = bash(`touch /opt/bitnami/kafka/config/certs/written; ${add}; exec /run.sh`);
    const kafka = await network.run({ names: [], env: WITH_ZOOKEEPER, command });
    await kafka.printed(/Kafka Server started/);
    const users = await sh(kafka, 'kafka-configs --bootstrap-server localhost:9092 --describe --entity-type users');
    assert.match(users, /'ann' are SCRAM-SHA-256=iterations=8192, SCRAM-SHA-512/);
    assert.match(
      await sh(kafka, 'zookeeper-shell localhost:2181 get /brokers/ids/7'),
      /"host":"localhost","port":9092/,
    );
    assert.equal(await sh(kafka, 'echo ls /brokers/ids | zookeeper-shell localhost:2181'), '[7]\n');
    assert.equal((await kafka.exec('zookeeper-shell', 'localhost:2181', 'get', '/brokers/ids/8')).code, 1);
  },

  async "Bitnami's setup.sh writes a file that a script formats and extends"(network) {
    const scripts = '/opt/bitnami/scripts/kafka';
    const command = bash(`${scripts}/setup.sh; ${scripts}/setup.sh; echo num.partitions=7 >>$KAFKA_CONF_FILE
      kafka-storage.sh format -t AQAAAAAAAAAAAAAAAAAAAQ -c $KAFKA_CONF_FILE; exec ${scripts}/run.sh`);
    const env = {
      ...{ KAFKA_CFG_NODE_ID: '3', KAFKA_CFG_PROCESS_ROLES: 'broker,controller' },
      KAFKA_CFG_LISTENERS: 'PLAINTEXT://localhost:9092,CONTROLLER://:9093',
      KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '3@localhost:9093',
    };
    const kafka = await network.run({ names: [], env, command });
    await kafka.printed(/Kafka Server started/);
    assert.match(await sh(kafka, 'cat /data/meta.properties'), /AQAAAAAAAAAAAAAAAAAAAQ/);
    assert.match(await sh(kafka, 'ottla configs get --broker 3 num.partitions'), /7/);
    assert.doesNotMatch(kafka.log, /KAFKA_CONF_FILE/);
  },

  async 'every link of the image can be called'(network) {
    // With a `node` that does nothing, the several hundred calls take seconds.
    const command = bash(`mkdir /tmp/bin; echo '#!/bin/sh' >/tmp/bin/node; chmod +x /tmp/bin/node; PATH=/tmp/bin:$PATH
      for link in $(find / -xdev -name node_modules -prune -o -type l ! -name npm -print); do
        [ /bin/busybox = "$(readlink $link)" ] || { $link --help &>/dev/null </dev/null && echo 0 $link || echo $? $link; }
      done`);
    const container = await network.run({ names: [], command });
    await container.ended;
    assert.match(container.log, /^0 .*setup.sh/m);
    // These two have no --help, and print their usage.
    assert.deepEqual(container.log.match(/^(?!0 |[12] .*(zookeeper-shell|\/c?ub$)).+/gm), null);
  },

  async 'a cluster in one container is healthy with any port for metrics'(network) {
    const kafka = await network.run({
      names: [],
      command: 'start --brokers 2 --memory --metrics-port 9500'.split(' '),
    });
    await kafka.printed(/Ottla is ready/);
    await kafka.healthy();
    assert.match(await sh(kafka, 'cat $OTTLA_IMAGE_STATE'), /^localhost:9500 localhost:\d+\n/);
  },

  async 'a cluster in one container warns only if its data is outside of the volume'(network) {
    const logOf = async (...flags: string[]): Promise<string> => {
      const mounts = [[join(network.folder, 'volume'), '/data']] as const;
      const kafka = await network.run({ names: [], mounts, command: ['start', '--brokers', '2', ...flags] });
      await kafka.printed(/Ottla is ready/);
      await kafka.stop('SIGTERM');
      return kafka.log;
    };
    assert.doesNotMatch(await logOf(), /no volume|not used/);
    assert.match(await logOf('--data-dir', '/tmp/k'), /no volume holds \/tmp\/k[^]*KAFKA_LOG_DIRS=\/data to use/);
  },

  async 'scripts that wait for a broker end on SIGTERM'(network) {
    for (const line of [
      'kafka-topics --bootstrap-server localhost:9092 --list',
      'kafka-topics --zookeeper localhost --list',
      'cub kafka-ready 1 600 -b localhost:9092',
    ]) {
      const container = await network.run({ names: [], command: line.split(' ') });
      // A signal before the handler is lost, as with any program.
      const signals = setInterval(() => void container.stop('SIGTERM'), 500);
      assert.equal(await container.ended.finally(() => clearInterval(signals)), 143, line);
    }
  },
};
