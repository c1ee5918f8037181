import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { answersApiVersions, Broker, freePort } from '../../support/brokers.ts';
import { Cluster } from '../../durability/cluster/cluster.ts';
import { javaCommand, Program } from '../../support/program.ts';
import { compiledJava, zookeeperKafkaClassPath } from '../../support/toolchain.ts';

export interface Source {
  readonly addresses: string;
  /** Sends SIGKILL to the broker with this id, from 1 on. */
  kill(id: number): Promise<void>;
  dispose(): Promise<void>;
}

const COMPACTION = { 'log.cleaner.backoff.ms': '300', 'log.cleaner.dedupe.buffer.size': '4000000' };
const lines = (configs: object): string[] => Object.entries(configs).map(([name, value]) => `${name}=${value}`);

/** Apache Kafka 4.4 with tiered storage. */
export async function currentKafka(count: number, folder: string): Promise<Source> {
  const classPath = await compiledJava([join(import.meta.dirname, 'FolderStorage.java')]);
  const root = join(folder, 'remote');
  mkdirSync(root);
  const configs = {
    ...COMPACTION,
    'offsets.topic.num.partitions': '3',
    'transaction.state.log.num.partitions': '3',
    'remote.log.storage.system.enable': 'true',
    'remote.log.storage.manager.class.name': 'FolderStorage',
    'remote.log.storage.manager.class.path': classPath.split(':').at(-1) ?? '',
    'rsm.config.root': root,
    'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
    'rlmm.config.remote.log.metadata.topic.replication.factor': String(count),
    'rlmm.config.remote.log.metadata.topic.min.isr': '1',
    'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
    'remote.log.manager.task.interval.ms': '500',
    'log.retention.check.interval.ms': '500',
    'log.initial.task.delay.ms': '100',
  };
  if (count === 1) {
    const broker = await Broker.start('apache', configs);
    return { addresses: broker.address, kill: () => broker.kill(), dispose: async () => broker.abandon() };
  }
  const cluster = await Cluster.start({
    brokers: Array.from({ length: count }, () => 'apache'),
    controller: 'apache',
    configs: lines(configs),
  });
  return {
    addresses: cluster.addresses,
    kill: async (id) => cluster.brokers[id - 1]?.kill(),
    dispose: () => cluster.dispose(),
  };
}

/** Apache Kafka 2.8 with ZooKeeper. @param own the configs of a test that needs no compaction and no ACLs */
export async function zookeeperKafka(count: number, folder: string, own?: object): Promise<Source> {
  const classPath = await zookeeperKafkaClassPath();
  const start = (name: string, main: string, configs: object): Program => {
    const file = join(folder, `${name}.properties`);
    writeFileSync(file, lines(configs).join('\n'));
    const program = new Program(name, javaCommand(classPath, main, [file]));
    program.start();
    return program;
  };
  const clientPort = await freePort();
  const zookeeper = start('zookeeper', 'org.apache.zookeeper.server.ZooKeeperServerMain', {
    dataDir: join(folder, 'zookeeper'),
    clientPort,
    clientPortAddress: '127.0.0.1',
    'admin.enableServer': false,
  });
  const ports = await Promise.all(Array.from({ length: count }, freePort));
  const brokers = ports.map((port, index) =>
    start(`broker${index + 1}`, 'kafka.Kafka', {
      'broker.id': index + 1,
      listeners: `PLAINTEXT://127.0.0.1:${port}`,
      'log.dirs': join(folder, `broker${index + 1}`),
      'zookeeper.connect': `127.0.0.1:${clientPort}`,
      'zookeeper.connection.timeout.ms': 120_000,
      'zookeeper.session.timeout.ms': 10_000,
      ...(own ?? {
        ...COMPACTION,
        'default.replication.factor': count,
        'offsets.topic.replication.factor': count,
        'offsets.topic.num.partitions': 3,
        'transaction.state.log.replication.factor': count,
        'transaction.state.log.min.isr': 1,
        'transaction.state.log.num.partitions': 3,
        'group.initial.rebalance.delay.ms': 0,
        'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer',
        'allow.everyone.if.no.acl.found': true,
      }),
    }),
  );
  for (const [index, broker] of brokers.entries())
    while (!(await answersApiVersions(ports[index] ?? 0))) {
      if (!broker.isRunning) throw new Error(`${broker.name} did not start: ${broker.lastOutput}`);
      await sleep(100);
    }
  return {
    addresses: ports.map((port) => `127.0.0.1:${port}`).join(),
    kill: async (id) => brokers[id - 1]?.kill(),
    dispose: async () => void (await Promise.all([zookeeper, ...brokers].map((each) => each.kill()))),
  };
}
