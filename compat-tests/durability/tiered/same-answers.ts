/** Sends the same requests to Ottla and to Apache Kafka, both with the configs for LocalTieredStorage. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { mismatches } from '../../protocol/answers/compare.ts';
import { Talk, type Step } from '../../protocol/answers/talk.ts';
import { Broker, FOLDER } from '../../support/brokers.ts';
import { Tally } from '../../support/tally.ts';
import { mavenJars } from '../../support/toolchain.ts';
import { conversations } from './conversations.ts';

const tally = new Tally('tiered, same answers');
const fixtures = await mavenJars('org.apache.kafka:kafka-storage:4.4.0:test-fixtures');
const configs = {
  'remote.log.storage.system.enable': 'true',
  'remote.log.storage.manager.class.name': 'org.apache.kafka.server.log.remote.storage.LocalTieredStorage',
  'remote.log.storage.manager.class.path': join(fixtures, 'kafka-storage-4.4.0-test-fixtures.jar'),
  'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
  'rsm.config.dir': `${FOLDER}/remote`,
  'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
  'rlmm.config.remote.log.metadata.topic.min.isr': '1',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
  'remote.log.manager.task.interval.ms': '500',
  'remote.fetch.max.wait.ms': '20000',
  'log.retention.check.interval.ms': '500',
  'log.initial.task.delay.ms': '500',
  'transaction.state.log.num.partitions': '1',
};

async function stepsOf({ port }: Broker, name: string, run: (talk: Talk) => Promise<void>): Promise<Step[]> {
  const talk = new Talk({ host: '127.0.0.1', port }, '', 0, name);
  await run(talk).finally(() => talk.close());
  return talk.steps;
}

const brokers = await Promise.all([Broker.start('apache', configs), Broker.start('ottla', configs)]);
try {
  for (const [index, [title, run]] of Object.entries(conversations).entries())
    await tally.check(title, async () => {
      const [expected = [], actual = []] = await Promise.all(brokers.map((each) => stepsOf(each, `t${index}`, run)));
      const differences = expected.flatMap(({ label, outcome }, at) =>
        mismatches(outcome, actual[at]?.outcome).map(
          (each) => `${label}: ${each.path} is ${each.actual}, not ${each.expected}`,
        ),
      );
      for (const line of differences) console.log(`   ${line}`);
      assert.ok(expected.length > 0 && differences.length === 0, differences[0]);
    });
} finally {
  await Promise.all(brokers.map((each) => each.dispose()));
}
tally.close();
