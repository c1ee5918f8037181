/** A team's Apache Kafka: its rules, its contents, and what its service tries. */
import { createHash } from 'node:crypto';

export const SERVICE = 'billing';
export const PASSWORD = 'of-the-source';

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];

/** A seed takes one value of each config, or its default. */
const RULES: Readonly<Record<string, readonly (string | number | boolean)[]>> = {
  'auto.create.topics.enable': [false, false, false],
  'delete.topic.enable': [false],
  'num.partitions': [3, 6],
  'default.replication.factor': [2],
  'min.insync.replicas': [2],
  'message.max.bytes': [10_000, 100_000, 500_000],
  'log.message.timestamp.before.max.ms': [HOUR, DAY, DAY],
  'log.message.timestamp.after.max.ms': [MINUTE, DAY],
  'log.message.timestamp.type': ['CreateTime', 'CreateTime', 'LogAppendTime'],
  'log.cleanup.policy': ['compact', 'compact,delete'],
  'log.retention.hours': [24, 720],
  'compression.type': ['zstd', 'gzip'],
  'group.min.session.timeout.ms': [10_000, 20_000],
  'group.max.session.timeout.ms': [50_000, 5 * MINUTE],
  'group.initial.rebalance.delay.ms': [100, 500],
  'group.coordinator.rebalance.protocols': ['classic'],
  'offset.metadata.max.bytes': [100, 1_000],
  'transaction.max.timeout.ms': [20_000, MINUTE],
  'num.io.threads': [2, 4],
};

const MECHANISMS = ['SCRAM-SHA-512', 'PLAIN', 'SCRAM-SHA-256,SCRAM-SHA-512', 'PLAIN,SCRAM-SHA-256'];

export const mechanismsOf = (seed: number): string[] => MECHANISMS[(seed - 1) % MECHANISMS.length]?.split(',') ?? [];

export function rulesOf(seed: number): Record<string, string> {
  return Object.fromEntries(
    Object.entries(RULES).flatMap(([name, values]) => {
      const value =
        values[createHash('sha256').update(`${seed} ${name}`).digest().readUInt16BE() % (values.length + 1)];
      return value === undefined ? [] : [[name, String(value)]];
    }),
  );
}

const topic = (name: string, config = {}): object => ({ name, partitions: 1, replicationFactor: 1, config });

export const CONTENTS = {
  topics: [
    ...['own.orders', 'own.java.old', 'own.librdkafka.old', 'payroll'].map((name) => topic(name)),
    topic('own.safe', { 'min.insync.replicas': 2 }),
  ],
  users: { admin: PASSWORD, [SERVICE]: PASSWORD },
  acls: [
    ...['topic', 'group', 'transactionalId'].map((type) => ({
      principal: SERVICE,
      operations: ['All'],
      [type]: 'own.',
      prefixed: true,
    })),
    { principal: SERVICE, operations: ['Describe'], topic: 'payroll' },
  ],
};

/** The words of each action, by its name. Both clients read them, and put their name in place of `%`. */
export const ACTIONS: Readonly<Record<string, string>> = {
  'a small record': 'produce own.orders 10 0 key',
  'a missing topic': 'produce own.%.missing 10 0 key',
  'a record of 50 kB': 'produce own.orders 50000 0 key',
  'a record of 200 kB': 'produce own.orders 200000 0 key',
  'a record of 900 kB': 'produce own.orders 900000 0 key',
  'a record from two hours ago': `produce own.orders 10 ${-2 * HOUR} key`,
  'a record from three days ago': `produce own.orders 10 ${-3 * DAY} key`,
  'a record for ten minutes from now': `produce own.orders 10 ${10 * MINUTE} key`,
  'a record for two hours from now': `produce own.orders 10 ${2 * HOUR} key`,
  'a record without a key': 'produce own.orders 10 0 none',
  'a topic that wants two replicas in sync': 'produce own.safe 10 0 key',
  'a topic without the right to write': 'produce payroll 10 0 key',
  'a new topic with the defaults': 'create own.%.new -1',
  'a new topic with two replicas': 'create own.%.two 2',
  'a new topic without the right': 'create %.other 1',
  'the deletion of a topic': 'delete own.%.old',
  'a session of 7 s': 'join own.%.short classic 7000',
  'a session of 15 s': 'join own.%.middle classic 15000',
  'a session of 2 minutes': `join own.%.long classic ${2 * MINUTE}`,
  'a session of 10 minutes': `join own.%.longest classic ${10 * MINUTE}`,
  'the consumer protocol': 'join own.%.newer consumer 0',
  'a group without the right': 'join %.other classic 45000',
  'an offset with 500 bytes of metadata': 'commit own.%.small 500',
  'an offset with 2,000 bytes of metadata': 'commit own.%.large 2000',
  'a transaction of 30 s': 'transact own.%.short 30000',
  'a transaction of 5 minutes': `transact own.%.long ${5 * MINUTE}`,
  'a transactional id without the right': 'transact %.other 15000',
  'a sign-in with PLAIN': 'sign PLAIN',
  'a sign-in with SCRAM-SHA-256': 'sign SCRAM-SHA-256',
  'a sign-in with SCRAM-SHA-512': 'sign SCRAM-SHA-512',
};
