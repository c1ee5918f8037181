import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import kafkajs from 'kafkajs';
import { until } from '../../../test/support/until.ts';
import { Broker, type BrokerKind } from '../../support/brokers.ts';
import { javaCommand, Program } from '../../support/program.ts';
import { readTopic } from '../../support/read-committed.ts';
import { Tally } from '../../support/tally.ts';
import { olderKafkaClassPath } from '../../support/toolchain.ts';
import { connectAdmin, createTopics } from '../../support/topics.ts';
import { useTransactionsV1 } from '../../support/transactions-v1.ts';

type Alias = 'left' | 'right';

/** Most conditions start a client, ms. */
const PAUSE_MS = 300;
const partitionCount = 3;
/** Records that each call of `produce` sends. */
const recordsPerProduce = 3000;
/** Records that each group reads before MirrorMaker starts. */
const consumedRecords = 1000;
const topicConfigs = { 'retention.ms': '7200000', 'cleanup.policy': 'compact,delete', 'max.message.bytes': '900000' };
/** Successful runs also log these warnings, so often that they would hide the cause of a failure. */
const REPEATED_WARNING = /NetworkClient|Unable to sync offsets/;
const tally = new Tally('mirror-maker');

const topicOf = (alias: Alias): string => `orders-of-${alias}`;
const groupOf = (alias: Alias): string => `readers-of-${alias}`;
const otherAlias = (alias: Alias): Alias => (alias === 'left' ? 'right' : 'left');
const aliases: readonly Alias[] = ['left', 'right'];

const client = (address: string): kafkajs.Kafka =>
  new kafkajs.Kafka({ brokers: [address], logLevel: kafkajs.logLevel.NOTHING });

async function produce(broker: Broker, alias: Alias, from: number): Promise<void> {
  const producer = client(broker.address).producer();
  await producer.connect();
  const messages = Array.from({ length: recordsPerProduce }, (_, i) => ({ key: `k${from + i}`, value: `${from + i}` }));
  await producer.send({ topic: topicOf(alias), messages });
  await producer.disconnect();
}

/** Reads `count` records in a group, commits their offsets and leaves the group. */
async function consume(broker: Broker, groupId: string, topic: string, count: number): Promise<void> {
  const consumer = client(broker.address).consumer({ groupId });
  let read = 0;
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    autoCommitThreshold: 1,
    eachMessage: async () => {
      // kafkajs does not commit the offset of a record whose handler throws.
      if (read++ >= count) throw new Error('enough records were read');
    },
  });
  await until(() => read >= count, `group ${groupId} reads ${count} records`, 30_000, PAUSE_MS);
  await consumer.disconnect();
}

async function committedOffsets(broker: Broker, groupId: string, topic: string): Promise<number[]> {
  const admin = connectAdmin(broker.address);
  await admin.connect();
  const [answer] = await admin.fetchOffsets({ groupId, topics: [topic] });
  await admin.disconnect();
  const partitions = [...(answer?.partitions ?? [])].sort((a, b) => a.partition - b.partition);
  return partitions.map(({ offset }) => Number(offset));
}

/** Commits the end offset of one partition in the group. */
async function commitEndOffset(broker: Broker, groupId: string, topic: string, partition: number): Promise<void> {
  const admin = connectAdmin(broker.address);
  await admin.connect();
  const ends = await admin.fetchTopicOffsets(topic);
  const offset = ends.find((each) => each.partition === partition)?.offset ?? '';
  await admin.setOffsets({ groupId, topic, partitions: [{ partition, offset }] });
  await admin.disconnect();
}

async function topicConfigsOf(broker: Broker, topic: string): Promise<Record<string, string>> {
  const admin = connectAdmin(broker.address);
  await admin.connect();
  try {
    const resource = { type: kafkajs.ConfigResourceTypes.TOPIC, name: topic, configNames: Object.keys(topicConfigs) };
    const { resources } = await admin.describeConfigs({ resources: [resource], includeSynonyms: false });
    return Object.fromEntries((resources[0]?.configEntries ?? []).map((each) => [each.configName, each.configValue]));
  } finally {
    await admin.disconnect();
  }
}

async function setConfigs(broker: Broker, topic: string, wanted: Readonly<Record<string, string>>): Promise<void> {
  const admin = connectAdmin(broker.address);
  await admin.connect();
  const configEntries = Object.entries(wanted).map(([name, value]) => ({ name, value }));
  const resource = { type: kafkajs.ConfigResourceTypes.TOPIC, name: topic, configEntries };
  await admin.alterConfigs({ validateOnly: false, resources: [resource] });
  await admin.disconnect();
}

/** Starts MirrorMaker in dedicated mode with short intervals. */
async function startMirrorMaker(
  left: Broker,
  right: Broker,
  syncsAcls: boolean,
  onLine: (line: string) => void,
): Promise<Program> {
  const file = join(folder, `mirror-maker-${syncsAcls}.properties`);
  const internal = ['config', 'offset', 'status'].map((topic) => `${topic}.storage.replication.factor=1`);
  const lines = [
    'clusters=left,right',
    `left.bootstrap.servers=${left.address}`,
    `right.bootstrap.servers=${right.address}`,
    ...['left->right', 'right->left'].flatMap((direction) => [
      `${direction}.enabled=true`,
      `${direction}.topics=orders-of-.*`,
      `${direction}.groups=readers-of-.*`,
    ]),
    ...['', 'checkpoints.topic.', 'heartbeats.topic.', 'offset-syncs.topic.'].map(
      (prefix) => `${prefix}replication.factor=1`,
    ),
    ...internal,
    `sync.topic.acls.enabled=${syncsAcls}`,
    'sync.topic.acls.interval.seconds=1',
    'sync.topic.configs.interval.seconds=1',
    'refresh.topics.interval.seconds=1',
    'refresh.groups.interval.seconds=1',
    'emit.checkpoints.interval.seconds=1',
    'emit.heartbeats.interval.seconds=1',
    'sync.group.offsets.enabled=true',
    'sync.group.offsets.interval.seconds=1',
    'offset.lag.max=0',
    ...aliases.flatMap((alias) => [
      `${alias}.exactly.once.source.support=enabled`,
      `${alias}.offset.flush.interval.ms=1000`,
      `${alias}.session.timeout.ms=6000`,
      `${alias}.heartbeat.interval.ms=500`,
      `${alias}.scheduled.rebalance.max.delay.ms=0`,
      `${alias}.plugin.discovery=service_load`,
    ]),
    'reconnect.backoff.max.ms=200',
    // By default, each start also scans all classes for plug-ins.
    'plugin.discovery=service_load',
    'dedicated.mode.enable.internal.rest=true',
    'listeners=http://127.0.0.1:0',
  ];
  writeFileSync(file, lines.map((line) => `${line}\n`).join(''));
  const main = 'org.apache.kafka.connect.mirror.MirrorMaker';
  const program = new Program('mirror-maker', javaCommand(await olderKafkaClassPath(), main, [file], 'INFO'), onLine);
  program.start();
  return program;
}

/** Each source topic must have `count` distinct records. Waits until its copy is complete, and compares the two. */
async function checkCopies(brokers: Record<Alias, Broker>, count: number, limitMs: number): Promise<void> {
  for (const alias of aliases) {
    const [from, to] = [brokers[alias], brokers[otherAlias(alias)]];
    const copy = `${alias}.${topicOf(alias)}`;
    const originals = (await readTopic(from.address, topicOf(alias))).map(asText);
    // kafkajs is not idempotent, so a retry after a kill can store records twice.
    assert.equal(new Set(originals).size, count, `the records of ${alias}`);
    let read: string[] = [];
    await until(
      async () => (read = (await readTopic(to.address, copy)).map(asText)).length >= originals.length,
      `${originals.length} records are copied from ${alias}`,
      limitMs,
      PAUSE_MS,
    ).catch(async (error: unknown) => {
      const stored = await readTopic(to.address, copy, 'read_uncommitted');
      throw new Error(`${String(error)}; ${read.length} are committed, ${stored.length} stored`, { cause: error });
    });
    assert.deepEqual(read.sort(), originals.sort());
  }
}

const asText = ({ partition, key, value }: { partition: number; key: string; value: string }): string =>
  `${partition} ${key} ${value}`;

async function testMirroring(brokers: Record<Alias, Broker>): Promise<void> {
  for (const alias of aliases) {
    const { address } = brokers[alias];
    const configEntries = Object.entries(topicConfigs).map(([name, value]) => ({ name, value }));
    await createTopics(address, [{ topic: topicOf(alias), numPartitions: partitionCount, configEntries }]);
    await produce(brokers[alias], alias, 0);
    await consume(brokers[alias], groupOf(alias), topicOf(alias), consumedRecords);
  }
  const log: string[] = [];
  const start = (syncsAcls: boolean): Promise<Program> =>
    startMirrorMaker(brokers.left, brokers.right, syncsAcls, (line) => log.push(line));
  let program = await start(false);
  const withLogLines = (error: unknown): Error => {
    const errors = log.filter((line) => /ERROR|WARN/.test(line) && !REPEATED_WARNING.test(line)).slice(-8);
    return new Error(`${String(error)}: ${errors.join(' | ').slice(0, 3000)}`, { cause: error });
  };
  const check = (title: string, work: () => Promise<void> | void): Promise<boolean> =>
    tally.check(
      title,
      async () => {
        try {
          await work();
        } catch (error) {
          throw withLogLines(error);
        }
      },
      200_000,
    );
  try {
    await check('records are copied in both directions, to the same partitions', () =>
      checkCopies(brokers, recordsPerProduce, 120_000),
    );
    await check('topic configs and their changes are copied in both directions', async () => {
      for (const retention of [topicConfigs['retention.ms'], '3600000']) {
        const wanted = { ...topicConfigs, 'retention.ms': retention };
        for (const alias of aliases) {
          await setConfigs(brokers[alias], topicOf(alias), wanted);
          const copy = `${alias}.${topicOf(alias)}`;
          const areEqual = async (): Promise<boolean> =>
            isDeepStrictEqual(await topicConfigsOf(brokers[otherAlias(alias)], copy), wanted);
          await until(areEqual, `configs are copied from ${alias}`, 30_000, PAUSE_MS);
        }
      }
    });
    await check('group offsets are translated and committed on the other broker', async () => {
      for (const alias of aliases) {
        const [from, to] = [brokers[alias], brokers[otherAlias(alias)]];
        // MirrorMaker translates only offsets committed after its checkpoint task has started, so the group commits again.
        await commitEndOffset(from, groupOf(alias), topicOf(alias), 0);
        const original = await committedOffsets(from, groupOf(alias), topicOf(alias));
        let translated: number[] = [];
        const copy = `${alias}.${topicOf(alias)}`;
        await until(
          async () => (translated = await committedOffsets(to, groupOf(alias), copy)).some((offset) => offset > 0),
          `offsets ${original.join()} are copied from ${alias}`,
          60_000,
          PAUSE_MS,
        );
        // A translated offset may be too low, so that records are read again, but never too high. Records are counted, because
        // transaction markers take up offsets in the copy.
        const records = await readTopic(to.address, copy);
        const recordsBefore = original.map((_, i) =>
          records.filter(({ partition, offset }) => partition === i && offset < (translated[i] ?? -1)),
        );
        const counts = recordsBefore.map(({ length }) => length);
        assert.ok(
          counts.every((count, i) => count <= Math.max(0, original[i] ?? 0)),
          `offsets ${original.join()} were translated to offsets after ${counts.join()} records`,
        );
        await consume(to, groupOf(alias), copy, recordsPerProduce - counts.reduce((all, each) => all + each, 0));
      }
    });
    const hasLoggedMissingAuthorizer = (): boolean => log.some((line) => /No ACL authorizer is configured/.test(line));
    await check('without ACL synchronisation, MirrorMaker does not request ACLs', () =>
      assert.ok(!hasLoggedMissingAuthorizer()),
    );
    await check('after kill -9 of MirrorMaker and of a broker, no record is lost or duplicated', async () => {
      await program.kill();
      for (const alias of aliases) await produce(brokers[alias], alias, recordsPerProduce);
      program = await start(true);
      await checkCopies(brokers, 2 * recordsPerProduce, 90_000);
      await brokers.left.kill();
      await brokers.left.up();
      for (const alias of aliases) await produce(brokers[alias], alias, 2 * recordsPerProduce);
      await checkCopies(brokers, 3 * recordsPerProduce, 90_000);
    });
    await check('with ACL synchronisation, MirrorMaker logs that the broker has no authorizer', () =>
      until(hasLoggedMissingAuthorizer, 'the message about the authorizer is logged', 20_000, PAUSE_MS),
    );
  } finally {
    await program.kill();
  }
}

const { values: options } = parseArgs({ options: { pair: { type: 'string', default: 'ottla,apache' } } });
const kinds = options.pair.split(',');
if (kinds.length !== 2 || kinds.some((kind) => kind !== 'ottla' && kind !== 'apache')) {
  console.error('usage: mirror-maker/run [--pair ottla,apache|apache,apache]');
  process.exit(2);
}
const folder = mkdtempSync(join(tmpdir(), 'ottla-mirror-maker-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
let brokers: Broker[] = [];
try {
  brokers = await Promise.all(kinds.map((kind) => Broker.start(kind as BrokerKind)));
  await Promise.all(brokers.map(useTransactionsV1));
  const [left, right] = brokers as [Broker, Broker];
  await testMirroring({ left, right });
} catch (error) {
  tally.fail(`MirrorMaker between ${options.pair}`, error);
} finally {
  await Promise.all(brokers.map((broker) => broker.dispose()));
}
tally.close();
process.exit();
