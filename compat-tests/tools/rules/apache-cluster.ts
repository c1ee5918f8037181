/** Apache Kafka with an authorizer, an open listener for its administrator, and a listener with passwords. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { answersApiVersions, freePort } from '../../support/brokers.ts';
import { javaCommand, Program } from '../../support/program.ts';
import { referenceClassPath, zookeeperKafkaClassPath } from '../../support/toolchain.ts';
import type { Configs } from './drawn-configs.ts';
import { PASSWORD, SERVICE, type Source } from './source.ts';

export interface ApacheCluster extends AsyncDisposable {
  readonly openAddress: string;
  readonly address: string;
}

const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required;';
const COMMON = {
  'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CLIENTS:SASL_PLAINTEXT',
  'listener.name.clients.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="${PASSWORD}" user_${SERVICE}="${PASSWORD}";`,
  'listener.name.clients.scram-sha-256.sasl.jaas.config': SCRAM,
  'listener.name.clients.scram-sha-512.sasl.jaas.config': SCRAM,
  'super.users': 'User:ANONYMOUS;User:admin',
  // For small JVMs on a busy machine. No client notices these.
  'log.cleaner.dedupe.buffer.size': 4_000_000,
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.num.partitions': 3,
  'broker.session.timeout.ms': 120_000,
  'controller.quorum.fetch.timeout.ms': 120_000,
  'initial.broker.registration.timeout.ms': 300_000,
  'zookeeper.session.timeout.ms': 60_000,
  'zookeeper.connection.timeout.ms': 120_000,
};

export async function apacheCluster(
  { version, brokers, mechanisms }: Source,
  configs: Configs,
): Promise<ApacheCluster> {
  const hasZooKeeper = version.startsWith('2.');
  const classPath = await (hasZooKeeper
    ? zookeeperKafkaClassPath()
    : referenceClassPath({ ...process.env, KAFKA_VERSION: version }));
  const folder = mkdtempSync(join(tmpdir(), 'ottla-rules-source-'));
  const programs: Program[] = [];
  const start = (main: string, ...args: string[]): Program => {
    const program = new Program(main, javaCommand(classPath, main, args));
    program.start();
    programs.push(program);
    return program;
  };
  const written = (name: string, properties: object): string => {
    const lines = Object.entries(properties).map((entry) => entry.join('='));
    writeFileSync(join(folder, name), lines.join('\n'));
    return join(folder, name);
  };
  const stop = async (): Promise<void> => {
    await Promise.all(programs.map((each) => each.kill()));
    rmSync(folder, { recursive: true, force: true });
  };
  // The port of ZooKeeper, or of the first broker as the only controller.
  const quorumPort = await freePort();
  const quorum = `127.0.0.1:${quorumPort}`;

  async function startBroker(id: number): Promise<Pick<ApacheCluster, 'openAddress' | 'address'>> {
    const openPort = await freePort();
    const addresses = { openAddress: `127.0.0.1:${openPort}`, address: `127.0.0.1:${await freePort()}` };
    const listeners = `PLAINTEXT://${addresses.openAddress},CLIENTS://${addresses.address}`;
    const file = written(`${id}.properties`, {
      ...COMMON,
      'broker.id': id,
      'log.dirs': join(folder, String(id)),
      listeners,
      'advertised.listeners': listeners,
      'listener.name.clients.sasl.enabled.mechanisms': mechanisms.join(),
      ...(hasZooKeeper
        ? { 'zookeeper.connect': quorum, 'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer' }
        : {
            'process.roles': 'broker',
            'controller.listener.names': 'CONTROLLER',
            'controller.quorum.voters': `1@${quorum}`,
            'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
            ...(id === 1 && { 'process.roles': 'broker,controller', listeners: `${listeners},CONTROLLER://${quorum}` }),
          }),
      ...configs,
    });
    if (!hasZooKeeper) {
      const format = start('kafka.tools.StorageTool', 'format', '-t', 'AQIDBAUGBwgJCgsMDQ4PEA', '-c', file);
      if ((await format.ended(300_000)) !== 0) throw new Error(`the format has failed: ${format.lastOutput}`);
    }
    const broker = start('kafka.Kafka', file);
    while (!(await answersApiVersions(openPort))) {
      if (!broker.isRunning) throw new Error(`broker ${id} did not start: ${broker.lastOutput}`);
      await sleep(200);
    }
    return addresses;
  }

  try {
    if (hasZooKeeper) {
      const settings = { clientPort: quorumPort, clientPortAddress: '127.0.0.1', 'admin.enableServer': false };
      const file = written('zookeeper.properties', { ...settings, dataDir: join(folder, 'zookeeper') });
      start('org.apache.zookeeper.server.ZooKeeperServerMain', file);
    }
    // With ZooKeeper, the first broker becomes the controller, and no other one takes new topics.
    const first = await startBroker(1);
    await Promise.all(Array.from({ length: brokers - 1 }, (_, at) => startBroker(at + 2)));
    return { ...first, [Symbol.asyncDispose]: stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
