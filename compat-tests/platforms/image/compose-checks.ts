import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { until } from '../../../test/support/until.ts';
import { zooKeeper } from '../../../test/support/zookeeper.ts';
import { assertServes, withAdmin, writeSecrets } from './clients.ts';
import { up, type Project, type Service } from './compose.ts';
import type { Container, Network } from './containers.ts';

export type Checks = Readonly<Record<string, (network: Network) => Promise<void>>>;

type Services = Record<string, Service>;

const VOTERS = ['kafka1', 'kafka2', 'kafka3'];

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const servicesIn = (text: string): Services => (parse(text, { merge: true }) as { services: Services }).services;
const servicesOf = (name: string): Services => servicesIn(read(`compose/${name}.yaml`));

const upFile = (network: Network, name: string): Project => up(network, servicesOf(name), network.folder);

const pick = (services: Services, name: string): Services => ({ [name]: services[name] ?? assert.fail(name) });

/** Runs a command line in a container. Returns its output. */
export async function sh(container: Container, command: string): Promise<string> {
  const { code, text } = await container.exec('sh', '-c', command);
  assert.equal(code, 0, `${command}: ${text}`);
  return text;
}

export const composeChecks: Checks = {
  async 'without variables, the host connects to localhost:9092, and SIGTERM stops the broker'(network) {
    const kafka = await network.run({ names: ['kafka'], ports: [[9092, 9092]], user: '4711' });
    await kafka.healthy();
    assert.match(kafka.log, /ready on localhost:9092, data in \/data /);
    await assertServes(9092);
    assert.equal(await kafka.stop('SIGTERM'), 0);
  },

  async "the entry point runs Ottla's commands, also where a program has the same name"(network) {
    const container = await network.run({ names: [], command: ['groups', '--help'] });
    assert.equal(await container.ended, 0);
    assert.match(container.log, /Usage: ottla groups/);
  },

  async "health checks, init containers and exec run Kafka's scripts"(network) {
    const project = upFile(network, 'scripts');
    await project.completed('with-sh');
    const consume =
      'kafka-console-consumer --bootstrap-server kafka:9092 --topic orders --from-beginning --max-messages 1';
    assert.match(await sh(await project.service('kafka'), consume), /^coffee$/m);
    await assertServes(19092);
  },

  async "a listener without a host advertises the container's name, and the data is in the volume"(network) {
    const project = upFile(network, 'host-name');
    assert.match((await project.completed('client')).log, /^0 +broker +9092/m);
    assert.match((await project.service('kafka')).log, /data in \/bitnami\/kafka\/data /);
  },

  async 'a mounted server.properties that keeps the data out of the volume causes a warning'(network) {
    const file = join(network.folder, 'server.properties');
    writeFileSync(file, 'log.dirs=/tmp/kraft-combined-logs\n');
    const mounts = [
      [file, '/mnt/shared/config/server.properties'],
      [join(network.folder, 'volume'), '/data'],
    ] as const;
    const kafka = await network.run({ names: [], mounts });
    await kafka.printed(/the volume \/data is not used, and the data is deleted with the container/);
  },

  async 'three voters are one cluster that outlives its controller, whose container is then created again'(network) {
    const services = servicesOf('voters');
    const project = up(network, services, network.folder);
    for (const name of VOTERS) assert.doesNotMatch((await project.healthy(name)).log, /only controller/);
    const topics = async (at: string, args: string): Promise<string> =>
      sh(await project.service(at), `kafka-topics --bootstrap-server ${at}:9092 ${args}`);
    assert.match(await topics('kafka3', '--describe'), /Topic: orders.*PartitionCount: 3\sReplicationFactor: 3/);
    const status = await sh(
      await project.service('kafka3'),
      'kafka-metadata-quorum --bootstrap-server kafka3:9092 describe --status',
    );
    const leader = `kafka${/LeaderId:\s+(\d)/.exec(status)?.[1]}`;
    const killed = await project.service(leader);
    await killed.stop('SIGKILL');
    network.forget(killed);
    // The killed broker is not fenced yet. An only replica on it would be lost, and fail the health check of the new container.
    await topics(leader === 'kafka1' ? 'kafka2' : 'kafka1', '--create --topic later --replication-factor 2');
    assert.match((await up(network, pick(services, leader), network.folder).healthy(leader)).log, /as a new member/);
  },

  async 'the three nodes of the manual keep their records when one is killed'(network) {
    const [, file = ''] =
      /^## Three nodes$[^]*?```yaml\n([^]*?)```/m.exec(read('../../../docs/starting/docker.md')) ?? [];
    const project = up(network, servicesIn(file), network.folder);
    for (const name of VOTERS) await project.healthy(name);
    const survivor = await project.service('kafka2');
    await sh(survivor, 'echo coffee | ottla produce orders -b kafka1:19092');
    await (await project.service('kafka1')).stop('SIGKILL');
    await sh(survivor, 'echo tea | ottla produce orders -b kafka2:19092 --timeout 1m');
    assert.match(await sh(survivor, 'ottla consume orders -b kafka2:19092'), /coffee\ntea/);
  },

  async 'a new container among voters without a store has no store either'(network) {
    const services = servicesOf('voters');
    const withoutStore = Object.entries(services).map(
      ([name, service]) => [name, { environment: { ...service.environment, OTTLA_CONTROLLER_STORE: 'none' } }] as const,
    );
    const project = up(network, Object.fromEntries(withoutStore), network.folder);
    for (const name of VOTERS) await project.healthy(name);
    const stopped = await project.service('kafka3');
    await stopped.stop('SIGTERM');
    network.forget(stopped);
    const { log } = await up(network, pick(services, 'kafka3'), network.folder).healthy('kafka3');
    assert.match(log, /node 1 is the only controller .* does not outlive that node/);
  },

  async 'voters without brokers become healthy, and a broker finds the controller among them'(network) {
    const broker = await upFile(network, 'controllers').healthy('broker');
    assert.match(
      await sh(broker, 'kafka-metadata-quorum --bootstrap-server broker:9092 describe --status'),
      /LeaderId:\s+1\n/,
    );
  },

  async 'a voter without a broker is unhealthy while it has no quorum'(network) {
    const start = (id: number): Promise<Container> =>
      network.run({
        names: [`c${id}`],
        mounts: [[join(network.folder, `volume${id}`), '/data']],
        env: {
          KAFKA_NODE_ID: String(id),
          KAFKA_PROCESS_ROLES: 'controller',
          KAFKA_LISTENERS: 'CONTROLLER://:9093',
          KAFKA_CONTROLLER_QUORUM_VOTERS: '1@c1:9093,2@c2:9093,3@c3:9093',
        },
      });
    const [first, ...others] = await Promise.all([start(1), start(2), start(3)]);
    for (const voter of [first, ...others]) await voter.healthy();
    for (const voter of others) {
      await voter.stop('SIGKILL');
      network.forget(voter);
    }
    const fails = async (): Promise<boolean> => (await first.exec('/app/docker/bin/health-check')).code === 1;
    await until(fails, 'the health check fails', 30_000, 200);
    await start(2);
    await first.healthy();
  },

  async 'brokers that were written for ZooKeeper are one cluster with one more variable, which --zookeeper finds'(
    network,
  ) {
    network.serve('zookeeper', 2181, zooKeeper());
    const project = upFile(network, 'zookeeper');
    assert.match((await project.completed('setup')).log, /Created topic orders/);
    const endpoints = await sh(
      await project.healthy('kafka2'),
      'kafka-cluster list-endpoints --bootstrap-server kafka1:29092',
    );
    assert.match(endpoints, /^1 +kafka1 +29092.*\n2 +kafka2 +39092/m);
  },

  async "wurstmeister's variables create topics and set the address and the id"(network) {
    const kafka = await upFile(network, 'wurstmeister').healthy('kafka');
    const { brokers } = await withAdmin(29092, (admin) => admin.describeCluster());
    assert.deepEqual(brokers, [{ nodeId: 7, host: '127.0.0.1', port: 29092 }]);
    const { topics } = await withAdmin(29092, (admin) => admin.fetchTopicMetadata({ topics: ['orders', 'prices'] }));
    const counts = Object.fromEntries(topics.map(({ name, partitions }) => [name, partitions.length]));
    assert.deepEqual(counts, { orders: 3, prices: 1 });
    assert.match(kafka.log, /a cluster of its own.* KAFKA_CONTROLLER_QUORUM_VOTERS/);
  },

  async "Bitnami's users sign in, and the authorizer's older name applies"(network) {
    await upFile(network, 'users').healthy('kafka');
    await assertServes(39092, { sasl: { mechanism: 'scram-sha-512', username: 'alice', password: 'first' } });
    const topicsOf = (username: string, password: string): Promise<string[]> =>
      withAdmin(39092, (admin) => admin.listTopics(), { sasl: { mechanism: 'plain', username, password } });
    assert.ok((await topicsOf('alice', 'first')).includes('probe'));
    assert.deepEqual(await topicsOf('bob', 'second'), []);
    await assert.rejects(topicsOf('user', 'bitnami'), /Authentication failed/);
  },

  async 'KAFKA_SSL_KEYSTORE_FILENAME and the credential files give TLS'(network) {
    const ca = writeSecrets(join(network.folder, 'secrets'));
    await upFile(network, 'tls').healthy('kafka');
    await assertServes(9093, { ssl: { ca } });
  },
};
