/** The return of a last leader that may have lost unsynced records, although its files show no loss. */
import { describe, expect, test } from '@jest/globals';
import type { Broker } from '../../../src/broker/index.ts';
import { DeleteRecords, ElectLeaders, UpdateFeatures } from '../../../src/wire/messages/index.ts';
import { TOPIC } from './client.ts';
import type { Machine } from './cluster.ts';
import { CHECKED_MS, savedValues, segment, staged, TIMEOUT, type Stage } from './loss-stage.ts';

const GIVES_UP = 'a crashed leader may lead again without its last records';
const HIGH_WATERMARKS = '/a/replication-offset-checkpoint';
const EACH_CHANGE_IN_A_SNAPSHOT = { 'metadata.log.max.record.bytes.between.snapshots': '1' };

async function crash({ cluster }: Stage, ...brokers: readonly Machine[]): Promise<void> {
  for (const broker of brokers) {
    cluster.kill(broker);
    await cluster.time.until('the broker is fenced', () => cluster.image.brokers.get(broker.nodeId)?.fenced === true);
  }
}

/** Stops all brokers. The last leader, broker 1, then has three records, broker 2 six, and broker 3 all nine. */
async function loseWrites(stage: Stage): Promise<void> {
  const [first, second, third] = stage.cluster.brokers;
  await stage.create();
  const earlier = first.fs.copy();
  await stage.produce();
  await crash(stage, second);
  await stage.produce();
  await crash(stage, third, first);
  Object.assign(first, { fs: earlier, reboots: 1 });
}

test.each([
  [0, '1'],
  [1, '1'],
  [1, '2'],
])('the longest log leads, with eligible.leader.replicas.version %i and min.insync.replicas %s', (level, minIsr) =>
  staged(
    async (stage, ...brokers) => {
      const featureUpdates = [{ feature: 'eligible.leader.replicas.version', maxVersionLevel: level, upgradeType: 2 }];
      await stage.client.send(1, UpdateFeatures, { featureUpdates, ...TIMEOUT });
      await loseWrites(stage);
      for (const broker of brokers) {
        await stage.start(broker);
        await stage.cluster.time.sleep(15_000);
      }
      await stage.expectAllRecords();
      expect(brokers.flatMap(savedValues)).toEqual([]);
    },
    { 'min.insync.replicas': minIsr },
  ),
);

test('another log leads if the disk is older than the topic', () =>
  staged(async (stage, first, second, third) => {
    const earlier = first.fs.copy();
    await loseWrites(stage);
    first.fs = earlier;
    await stage.start(first, second, third);
    await stage.expectAllRecords();
  }));

test('a broker that stays down delays the election by a minute, and is named', () =>
  staged(async (stage, first, second) => {
    await loseWrites(stage);
    await stage.start(first, second);
    await stage.cluster.time.sleep(50_000);
    expect(stage.partition?.leader).toBe(-1);
    await stage.cluster.time.sleep(15_000);
    expect(stage.partition?.leader).toBe(2);
    expect(stage.cluster.log.join()).toContain('notCompared=3');
  }));

test('without other brokers, the last leader leads after that minute', () =>
  staged(async (stage, first) => {
    await loseWrites(stage);
    await stage.start(first);
    await stage.cluster.time.sleep(65_000);
    expect(stage.partition?.leader).toBe(1);
    expect(stage.cluster.log.join()).toContain(GIVES_UP);
  }));

/** Stops all brokers. Broker 1 then lacks the last record, which broker 2 has above its stored high watermark. */
async function loseLastRecord(stage: Stage): Promise<void> {
  const [first, second, third] = stage.cluster.brokers;
  await stage.create();
  const [earlier, checkpoint] = [first.fs.copy(), second.fs.readFile(HIGH_WATERMARKS)];
  expect(await stage.client.produce(0, 'record 3')).toMatchObject({ errorCode: 0 });
  await crash(stage, third, second, first);
  second.fs.replaceFile(HIGH_WATERMARKS, checkpoint);
  Object.assign(first, { fs: earlier, reboots: 1 });
}

/** Starts a broker. Returns the records that it saves, and whether it fails health checks. */
async function savedAtReturn(stage: Stage, broker: Machine): Promise<[string[], boolean]> {
  await stage.start(broker);
  await stage.cluster.time.sleep(CHECKED_MS);
  return [savedValues(broker), await stage.reportsDamage(broker.nodeId)];
}

describe('a late broker fails health checks for records above its stored high watermark', () => {
  async function leadAlone(stage: Stage, broker: Machine): Promise<void> {
    await stage.start(broker);
    await stage.cluster.time.sleep(65_000);
  }

  test("if only the leader's machine has rebooted", () =>
    staged(async (stage, first, second) => {
      await loseLastRecord(stage);
      await leadAlone(stage, first);
      expect(await savedAtReturn(stage, second)).toEqual([['record 3'], true]);
    }));

  test('if it was started once before the leader', () =>
    staged(async (stage, first, second) => {
      await loseLastRecord(stage);
      await stage.start(Object.assign(second, { reboots: 1 }));
      await stage.cluster.down(second);
      await leadAlone(stage, first);
      expect(await savedAtReturn(stage, second)).toEqual([['record 3'], true]);
    }));

  test('if it is killed right after its truncation', () =>
    staged(async (stage, first, second) => {
      await loseLastRecord(stage);
      await leadAlone(stage, first);
      await stage.cluster.up(second);
      await stage.cluster.time.until('the log is truncated', () => savedValues(second).length > 0);
      await crash(stage, second);
      expect(await savedAtReturn(stage, second)).toEqual([['record 3'], true]);
    }));

  test('if the leader has written, and was elected once more', () =>
    staged(async (stage, first, second) => {
      await loseLastRecord(stage);
      await leadAlone(stage, first);
      expect(await stage.client.produce(0, 'a later record')).toMatchObject({ errorCode: 0 });
      await crash(stage, first);
      await stage.start(first);
      expect(await savedAtReturn(stage, second)).toEqual([['record 3'], true]);
    }));

  test('if it gets a metadata snapshot instead of the election', () =>
    staged(async (stage, first, second) => {
      await loseLastRecord(stage);
      await leadAlone(stage, first);
      expect(await savedAtReturn(stage, second)).toEqual([['record 3'], true]);
    }, EACH_CHANGE_IN_A_SNAPSHOT));

  test('after a requested unclean election', () =>
    staged(async (stage, first, second, third) => {
      await stage.create();
      await crash(stage, third, second);
      const checkpoint = first.fs.readFile(HIGH_WATERMARKS);
      expect(await stage.client.produce(0, 'record 3')).toMatchObject({ errorCode: 0 });
      await crash(stage, first);
      first.fs.replaceFile(HIGH_WATERMARKS, checkpoint);
      await stage.start(second);
      const topicPartitions = [{ topic: TOPIC, partitions: [0] }];
      await stage.client.send(2, ElectLeaders, { electionType: 1, topicPartitions, ...TIMEOUT });
      expect(await savedAtReturn(stage, first)).toEqual([['record 3'], true]);
    }));
});

test.each([{}, EACH_CHANGE_IN_A_SNAPSHOT])(
  'unacknowledged records are no loss after a kill of all brokers (%j)',
  (configs) =>
    staged(async (stage, first, second, third) => {
      const { cluster, client } = stage;
      await stage.create();
      cluster.network.separate(first.host, [second.host, third.host]);
      await client.produceAttempt(0, 'record 99', {}, 50)(1);
      await crash(stage, first, second, third);
      cluster.network.heal();
      await stage.start(second, third);
      await stage.produce();
      expect(await savedAtReturn(stage, first)).toEqual([[], false]);
    }, configs),
);

test.each([
  ['no loss', 'a metadata snapshot', [[], false]],
  ['saved and reported', 'a power loss of the others', [['record 99'], true]],
])('records that an ordinary failover has replaced are %s after %s', (_, event, expected) =>
  staged(
    async (stage, first, second, third) => {
      const { cluster, client } = stage;
      await stage.create();
      cluster.network.separate(first.host, [second.host, third.host]);
      await client.produceAttempt(0, 'record 99', {}, 50)(1);
      await crash(stage, Object.assign(first, { reboots: 1 }));
      cluster.network.heal();
      await cluster.time.sleep(6_000);
      await stage.produce();
      if (event === 'a metadata snapshot') await stage.configure('topic', TOPIC, 'retention.ms', '-1', 2);
      else {
        await crash(stage, ...[third, second].map((each) => Object.assign(each, { reboots: 1 })));
        await stage.start(second, third);
      }
      expect(await savedAtReturn(stage, first)).toEqual(expected);
    },
    event === 'a metadata snapshot' ? EACH_CHANGE_IN_A_SNAPSHOT : {},
  ),
);

test('if an eligible replica stays down, an unclean election can take the last leader after that minute', () =>
  staged(
    async (stage, first) => {
      await loseWrites(stage);
      await stage.start(first);
      await stage.cluster.time.sleep(65_000);
      const topicPartitions = [{ topic: TOPIC, partitions: [0] }];
      await stage.client.send(1, ElectLeaders, { electionType: 1, topicPartitions, ...TIMEOUT });
      expect(stage.partition?.leader).toBe(1);
    },
    { 'min.insync.replicas': '2' },
  ));

test.each(['a kill', 'a clean stop and a reboot'])('after %s, the last leader leads at once', (end) =>
  staged(async (stage, first, second, third) => {
    await stage.create();
    await crash(stage, second, third);
    if (end === 'a kill') await crash(stage, first);
    else await stage.cluster.down(Object.assign(first, { reboots: 1 }));
    await stage.start(first);
    expect(stage.partition?.leader).toBe(1);
  }),
);

test('a longer log that lacks records of the last leader does not lead', () =>
  staged(async (stage, first, second, third) => {
    const { cluster, client } = stage;
    await stage.create();
    cluster.network.separate(first.host, [second.host, third.host]);
    for (let count = 0; count < 5; count++) await client.produceAttempt(0, 'not committed', {}, 50)(1);
    await crash(stage, first);
    cluster.network.heal();
    await cluster.time.sleep(6_000);
    await stage.produce();
    await crash(stage, third, second);
    second.reboots = 1;
    await stage.start(first, second, third);
    expect(stage.partition?.leader).toBe(2);
    await stage.expectAllRecords();
    expect(cluster.log.join()).toContain('the longer logs of the brokers 1 do not continue its own');
  }));

test('a longer log of a later epoch does not replace records that the last leader has committed since', () =>
  staged(
    async (stage, first, second, third) => {
      const { cluster, client } = stage;
      await stage.create();
      cluster.network.separate(second.host, [first.host, third.host]);
      await client.produceAttempt(0, 'committed by broker 3', {}, 500)(1);
      stage.sent.push('committed by broker 3');
      await crash(stage, first);
      await cluster.time.sleep(1_000);
      for (let count = 0; count < 3; count++) await client.produceAttempt(0, 'not committed', {}, 50)(2);
      await crash(stage, second);
      await cluster.time.sleep(1_000);
      expect(await stage.valuesOn(3)).toEqual(stage.sent);
      await crash(stage, third);
      cluster.network.heal();
      third.reboots = 1;
      await stage.start(first, second, third);
      await stage.expectAllRecords();
    },
    { 'replica.lag.time.max.ms': '30000' },
  ));

test.each(['power loss', 'stop'])(
  'after a %s during the wait, the logs are compared, and the wait keeps its limit',
  (end) =>
    staged(async (stage, first, _second, third) => {
      await loseWrites(stage);
      await stage.start(first);
      if (end === 'stop') await stage.cluster.down(first);
      else stage.cluster.kill(first, { powerLoss: true });
      await stage.start(first, third);
      await stage.cluster.time.sleep(65_000);
      expect(stage.partition?.leader).toBe(3);
    }),
);

test.each([2, 3])('a longer log that has missed the deletion of the records before offset %i does not lead', (offset) =>
  staged(async (stage, first, second, third) => {
    const { cluster, client } = stage;
    await client.createTopic([[1, 2, 3]]);
    await stage.produce();
    cluster.network.separate(first.host, [second.host, third.host]);
    await client.produceAttempt(0, 'not committed', {}, 50)(1);
    await crash(stage, first);
    cluster.network.heal();
    await cluster.time.sleep(2_000);
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset }] }];
    const deleted = await client.send(2, DeleteRecords, { topics, ...TIMEOUT });
    expect(deleted?.topics[0]?.partitions).toMatchObject([{ lowWatermark: offset }]);
    await crash(stage, third, second);
    second.reboots = 1;
    await stage.start(first, second, third);
    expect(stage.partition?.leader).toBe(2);
  }),
);

test('a longer log leads although the last leader has applied its retention first', () =>
  staged(async (stage, first, second, third) => {
    await stage.create([2, 1, 3]);
    await stage.configure('topic', TOPIC, 'retention.bytes', '1');
    await (first.running?.node as Broker).cleanLogs();
    expect(first.fs.info(segment(0))).toBeUndefined();
    await stage.configure('topic', TOPIC, 'retention.bytes', '-1');
    const earlier = first.fs.copy();
    await stage.produce();
    await crash(stage, third, second, first);
    Object.assign(first, { fs: earlier, reboots: 1 });
    await stage.start(first, second, third);
    expect([stage.partition?.leader, await stage.valuesOn(2)]).toEqual([2, stage.sent]);
  }));
