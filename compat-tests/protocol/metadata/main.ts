/**
 * Tests that both brokers read each other's metadata logs. Apache Kafka's dump tool reads the log and the snapshots of Ottla, Apache
 * Kafka starts with that folder and writes to it, and Ottla reads the result.
 */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ConfigResourceType, type MetadataImage } from '../../../src/metadata/index.ts';
import { answersApiVersions, freePort, reference } from '../../support/brokers.ts';
import { killAtExit } from '../../support/children.ts';
import { Tally } from '../../support/tally.ts';
import { CLUSTER_ID, DIRECTORY_ID, openOttla, writeOttlaLog } from './ottla-log.ts';

const run = promisify(execFile);
const folder = mkdtempSync(join(tmpdir(), 'ottla-compat-'));
const data = join(folder, 'data');
const logFolder = join(data, '__cluster_metadata-0');

function check(isTrue: boolean, expectation: string): void {
  if (!isTrue) throw new Error(`expected: ${expectation}`);
}

async function kafkaTool(...args: string[]): Promise<string> {
  const { stdout } = await run(reference, ['tool', ...args], { maxBuffer: 1 << 26 });
  return stdout;
}

function metadataFiles(): string[] {
  const names = readdirSync(logFolder).filter((name) => /\.(log|checkpoint)$/.test(name));
  return [...names.map((name) => join(logFolder, name)), join(data, 'bootstrap.checkpoint')];
}

async function dump(): Promise<string> {
  const files = metadataFiles().join(',');
  return kafkaTool('org.apache.kafka.tools.DumpLogSegments', '--cluster-metadata-decoder', '--files', files);
}

async function startKafka(port: number): Promise<ChildProcess> {
  const child = killAtExit(
    spawn(reference, ['start', String(port), folder, 'metadata.log.max.record.bytes.between.snapshots=1000'], {
      stdio: 'ignore',
    }),
  );
  for (const end = Date.now() + 60_000; Date.now() < end;) {
    if (child.exitCode !== null) throw new Error(`Apache Kafka ended with ${child.exitCode}`);
    if (await answersApiVersions(port)) return child;
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
  child.kill('SIGKILL');
  throw new Error('Apache Kafka did not respond within a minute');
}

async function stopKafka(child: ChildProcess): Promise<void> {
  const gone = new Promise((resolve) => child.once('exit', resolve));
  child.kill('SIGTERM');
  await gone;
}

const tally = new Tally('metadata');
try {
  mkdirSync(data);
  const written: MetadataImage = await writeOttlaLog(data);
  const names = [...written.topics].map(({ name }) => name);

  await tally.check('Apache Kafka’s dump tool reads the log and snapshots of Ottla', async () => {
    const text = await dump();
    check(metadataFiles().length >= 3, 'a log, a snapshot and a bootstrap snapshot');
    check(!text.includes('isvalid: false') && !/exception|could not|cannot/i.test(text), 'no error in the output');
    for (const { name, id } of written.topics)
      check(text.includes(`{"name":"${name}","topicId":"${id}"}`), `${name} is in the dump`);
    check(text.includes('SnapshotFooter') && text.includes('LeaderChange'), 'control records are in the dump');
    check(text.includes('"type":"PRODUCER_IDS_RECORD"'), 'the block of producer ids is in the dump');
  });

  const meta = `node.id=1\ndirectory.id=${DIRECTORY_ID}\nversion=1\ncluster.id=${CLUSTER_ID}\n`;
  writeFileSync(join(data, 'meta.properties'), meta);
  const port = await freePort();
  const bootstrap = ['--bootstrap-server', `127.0.0.1:${port}`];
  const topicCommand = 'org.apache.kafka.tools.TopicCommand';
  let kafka: ChildProcess | undefined;
  const started = await tally.check(
    'Apache Kafka starts with the folder of Ottla',
    async () => {
      kafka = await startKafka(port);
    },
    70_000,
  );
  if (started && kafka !== undefined) {
    await tally.check('Apache Kafka has the topics of Ottla, with ids, partitions and configs', async () => {
      const text = await kafkaTool(topicCommand, ...bootstrap, '--describe');
      for (const { name, id, partitions } of written.topics)
        check(
          new RegExp(`Topic: ${name}\\s+TopicId: ${id}\\s+PartitionCount: ${partitions.length}`).test(text),
          `${name} has ${partitions.length} partitions in:\n${text}`,
        );
      check(/Topic: orders\s.*retention\.ms=60000/s.test(text), `orders has its configs in:\n${text}`);
      check(!text.includes('deleted'), 'the deleted topic is not listed');
    });
    await tally.check('Apache Kafka lists the reassignment that Ottla started, and cancels it', async () => {
      const reassign = ['org.apache.kafka.tools.reassign.ReassignPartitionsCommand', ...bootstrap];
      const list = await kafkaTool(...reassign, '--list');
      check(/moving-0: replicas: 2,1\. adding: 2\./.test(list), `a reassignment of moving-0 in:\n${list}`);
      check(!list.includes('moving-1'), `no reassignment of moving-1, which Ottla cancelled, in:\n${list}`);
      const file = join(folder, 'reassignment.json');
      const partitions = [{ topic: 'moving', partition: 0, replicas: [2, 1] }];
      writeFileSync(file, JSON.stringify({ version: 1, partitions }));
      await kafkaTool(...reassign, '--cancel', '--preserve-throttles', '--reassignment-json-file', file);
      const rest = await kafkaTool(...reassign, '--list');
      check(rest.includes('No partition reassignments found'), `no reassignment in:\n${rest}`);
    });
    await kafkaTool(
      topicCommand,
      ...bootstrap,
      '--create',
      '--topic',
      'from-kafka',
      '--partitions',
      '2',
      '--config',
      'cleanup.policy=compact',
    );
    await stopKafka(kafka);

    await tally.check('Ottla reads the metadata that Apache Kafka wrote', async () => {
      const cluster = await openOttla(data);
      await cluster.serve();
      const image = cluster.image();
      await cluster.close();
      for (const name of names)
        check(image.topics.byName(name)?.id === written.topics.byName(name)?.id, `${name} exists with the same id`);
      const topic = image.topics.byName('from-kafka');
      check(
        topic?.partitions.length === 2 && topic.partitions.every(({ leader }) => leader === 1),
        'from-kafka has two partitions with broker 1 as leader',
      );
      const moved = image.topics.partition('moving', 0);
      check(String(moved?.replicas) === '1' && moved?.addingReplicas.length === 0, 'moving-0 has its original replica');
      check([...image.brokers.keys()].join() === '1,2', 'broker 3 is not registered');
      check(
        image.configs.of(ConfigResourceType.topic, 'from-kafka').get('cleanup.policy') === 'compact',
        'the config of from-kafka',
      );
      check(
        image.configs.of(ConfigResourceType.topic, 'orders').get('retention.ms') === '60000',
        'the config of orders',
      );
      check(image.producerIds.next >= written.producerIds.next, 'the next producer id is not lower than before');
      check(
        image.others.some(({ type }) => type === 'RegisterControllerRecord'),
        'records of features that Ottla does not support are kept',
      );
    });
    await tally.check('Apache Kafka’s dump tool reads the log that both brokers wrote', async () => {
      const text = await dump();
      check(!text.includes('isvalid: false') && !/exception|could not|cannot/i.test(text), 'no error in the output');
    });
  }
} finally {
  tally.close();
  rmSync(folder, { recursive: true, force: true });
}
