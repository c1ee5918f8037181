/** Windows' Node under Wine, whose disk ignores case. kafkajs cannot connect from inside Wine, so stock clients run on Linux. */
import assert from 'node:assert/strict';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, until } from '../../../test/support/until.ts';
import { launch, native, outputOf, Platform, project, withKcat } from '../../support/platform.ts';
import { Tally } from '../../support/tally.ts';
import { kcat, windowsNode } from '../../support/toolchain.ts';

const FLAGS = [
  '--data-dir data --remote-storage remote',
  'log.retention.check.interval.ms=200',
  'log.cleaner.backoff.ms=200',
  'log.segment.delete.delay.ms=0',
  'remote.log.manager.task.interval.ms=200',
  'rlmm.config.remote.log.metadata.topic.num.partitions=1',
].join(' -c ');
const isLong = process.argv.includes('--long');

const tally = new Tally('windows');
const node = await windowsNode();
const windows = new Platform(node);
await kcat();
let broker = await windows.start(FLAGS);

const namesIn = (folder: string): string[] => readdirSync(join(project, folder));
const read = (topic: string): Promise<string> => withKcat(broker, `-C -e -t ${topic} -X fetch.wait.max.ms=50`);
const hasFirstSegment = (topic: string): boolean => namesIn(`data/${topic}-0`).some((name) => /^0{20}\.log/.test(name));

/** Creates a topic with three segments, each with one record of the same key. */
async function fill(topic: string, ...configs: string[]): Promise<void> {
  await native.run(broker, [`topics create ${topic}`, 'segment.ms=1', ...configs].join(' --config '));
  for (const number of [1, 2, 3]) await withKcat(broker, `-P -t ${topic} -k key`, `${topic} ${number}\n`);
}

await tally.check('the commands write and read records', async () => {
  await windows.run(broker, 'topics create orders --partitions 3');
  await windows.run(broker, 'produce orders --key-separator :', 'ada:coffee\r\ngrace:tea\r\nada:cake\r\n');
  assert.equal(await windows.run(broker, 'consume orders --key ada'), 'coffee\ncake\n');
});

await tally.check('names that the disk cannot have are refused', async () => {
  await assert.rejects(native.run(broker, 'topics create Orders'), /the disk ignores case/);
  await assert.rejects(native.run(broker, 'topics create aux.events'), /Windows reserves/);
});

await tally.check('retention, compaction and deletion remove files', async () => {
  await fill('short', 'retention.bytes=1');
  await fill('latest', 'cleanup.policy=compact', 'min.cleanable.dirty.ratio=0');
  await until(() => !hasFirstSegment('short'));
  await eventually(async () => assert.match(await read('latest'), /^(latest 2\n)?latest 3\n$/));
  await native.run(broker, 'topics delete latest --execute');
  await until(() => !namesIn('data').some((name) => name.startsWith('latest')));
});

await tally.check('the folder is locked, and has the records after a kill', async () => {
  await assert.rejects(windows.start(FLAGS), /in use by another broker/);
  await broker.end('SIGKILL');
  broker = await windows.start(FLAGS);
  assert.deepEqual((await read('orders')).trim().split('\n').sort(), ['cake', 'coffee', 'tea']);
});

await tally.check('`ottla run` finds a .cmd program, and passes on arguments and the exit code', async () => {
  writeFileSync(join(project, 'tests.cmd'), '@echo %KAFKA_BOOTSTRAP_SERVERS% %1\r\n@exit 7\r\n');
  assert.match(await outputOf(windows.launch(['run', '--', 'tests', 'two words']), 7), /:\d+ "two words"/);
});

if (isLong) {
  await tally.check('a group and a schema work', async () => {
    await windows.run(broker, 'consume orders --group kitchen --max 2');
    assert.match(await windows.run(broker, 'groups'), /kitchen +classic +Empty +0 +1/);
    assert.match(
      await windows.run(broker, 'groups reset kitchen --topic orders --to earliest --execute'),
      /Committed 3/,
    );
    const registry = `--schema-registry ${/schema registry is on (\S+)/.exec(broker.output())?.[1]}`;
    writeFileSync(
      join(project, 'payment.avsc'),
      '{"type": "record", "name": "Payment", "fields": [{"name": "cents", "type": "int"}]}',
    );
    await windows.run(broker, `schemas register payments-value payment.avsc ${registry}`);
    await windows.run(broker, `produce payments --value-schema ${registry}`, '{"cents": 350}');
    assert.equal(await windows.run(broker, `consume payments ${registry}`), '{"cents":350}\n');
  });

  await tally.check('a clone equals its source', async () => {
    await windows.run(broker, 'clone -d copy --topic orders --execute');
    await windows.run(broker, 'clone -d copy --topic orders --verify');
  });

  await tally.check('the test kit works, with TLS and on the disk', async () => {
    const options = `{ dataDir: require('path').resolve('kit'), security: true, records: { t: ['a'] } }`;
    const test = `async (b) => { await b.reset(); await b.waitForRecords('t', 'a'); await b.stop(); }`;
    await outputOf(launch(node, ['-e', `require('ottla/testing').startBroker(${options}).then(${test})`]));
  });
}

await tally.check('after Ctrl-C, the node grows into three brokers', async () => {
  assert.equal(await broker.end('SIGINT'), 0, broker.output());
  broker = await windows.start(`${FLAGS} --brokers 3`);
  assert.equal(await native.run(broker, 'consume orders --key grace'), 'tea\n');
  await withKcat(broker, '-P -t deliveries', 'parcel\n');
  assert.equal(await read('deliveries'), 'parcel\n');
});

if (isLong)
  await tally.check('a killed broker returns to its cluster', async () => {
    const pids = (): string[] => broker.output().match(/(?<=broker 2 is ready .* in process )\d+/g) ?? [];
    await outputOf(launch(node, ['-e', `process.kill(${pids()[0]})`]));
    await until(() => pids().length > 1);
    await windows.run(broker, 'cluster health --wait');
    assert.equal(await read('deliveries'), 'parcel\n');
  });

await tally.check('Ctrl-C stops each broker cleanly', async () => {
  assert.equal(await broker.end('SIGINT'), 0, broker.output());
  for (const number of [1, 2, 3])
    assert.ok(namesIn(`data/broker${number}`).includes('.kafka_cleanshutdown'), broker.output().slice(-500));
});

await tally.check('a detached broker is found, has a log, stops cleanly, and is wiped', async () => {
  const run = (line: string, code = 0, input = ''): Promise<string> =>
    outputOf(windows.launch(line.split(' '), input), code);
  const start = 'start -d --data-dir day --host 127.0.0.1 --port 0 --no-metrics --no-schema-registry --no-console';
  try {
    assert.match(await run(start), /^Ottla is ready/m);
    assert.match(await run(start), /^Ottla runs already/);
    await run('produce orders', 0, 'tea');
    const { bootstrapServers: servers } = JSON.parse(await run('status --json')) as { bootstrapServers: string };
    assert.equal(await withKcat({ ...broker, servers }, '-C -e -t orders -X fetch.wait.max.ms=50'), 'tea\n');
    await run('stop');
    assert.ok(namesIn('day').includes('.kafka_cleanshutdown'));
    assert.match(await run('logs --tail 5'), /Stopping: ottla stop was called/);
  } finally {
    await run('stop --wipe');
  }
  assert.ok(!namesIn('.').includes('day'));
});

if (isLong)
  await tally.check('a folder as remote storage keeps apart the topics of a broker in memory', async () => {
    broker = await windows.start(
      FLAGS.replace('--data-dir data --remote-storage remote', '--memory --remote-storage shared'),
    );
    const topics = ['Orders', 'orders', 'aux.events'];
    for (const topic of topics) await fill(topic, 'remote.storage.enable=true', 'local.retention.bytes=1');
    for (const topic of topics) {
      const localStart = () =>
        native.launch(['kafka-get-offsets', '--bootstrap-server', broker.servers, '--topic', topic, '--time', '-4']);
      await eventually(async () => assert.match(await outputOf(localStart()), /:0:[23]/));
      assert.equal(await read(topic), `${topic} 1\n${topic} 2\n${topic} 3\n`);
    }
  });
await broker.end('SIGKILL');
tally.close();
process.exit();
