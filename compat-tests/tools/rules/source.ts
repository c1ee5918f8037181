/** A team's Apache Kafka: its rules, its contents, and what its service tries. */
import { DAY, HOUR, MINUTE, type Configs } from './drawn-configs.ts';

export const SERVICE = 'billing';
export const PASSWORD = 'of-the-source';

export interface Source {
  readonly version: string;
  readonly brokers: number;
  readonly mechanisms: readonly string[];
}

export const LATEST = '4.4.0';
export const BEFORE_KAFKA_4 = '3.9.1';
export const VERSIONS = [LATEST, BEFORE_KAFKA_4, '2.8.2'];
const MECHANISMS = ['SCRAM-SHA-512', 'PLAIN', 'SCRAM-SHA-256,SCRAM-SHA-512', 'PLAIN,SCRAM-SHA-256'];

/** Six seeds in a row have each release with one broker and with three. */
export const sourceOf = (seed: number): Source => ({
  version: VERSIONS[(seed - 1) % VERSIONS.length] ?? '',
  brokers: seed % 2 === 1 ? 1 : 3,
  mechanisms: MECHANISMS[(seed - 1) % MECHANISMS.length]?.split(',') ?? [],
});

/** A cluster is new until the first round of actions. Each round has its own groups and new topics. */
export const ROUNDS = ['new', 'used'] as const;
export type Round = (typeof ROUNDS)[number];

const topic = (name: string, config = {}, replicationFactor = 1): object => ({
  name,
  partitions: 1,
  replicationFactor,
  config,
});

/** @param drawn the configs of one topic */
export const contentsOf = ({ brokers }: Source, drawn: Configs): object => ({
  topics: [
    topic('own.orders', {}, brokers),
    topic('own.drawn', drawn, brokers),
    topic('own.safe', { 'min.insync.replicas': 2 }),
    topic('payroll'),
    ...ROUNDS.flatMap((round) => [topic(`own.java.${round}.old`), topic(`own.librdkafka.${round}.old`)]),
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
    { principal: SERVICE, operations: ['DescribeConfigs'], cluster: true },
  ],
});

/** The words of each action, by its name. Both clients read them, and put their name and the round in place of `%`. */
export const ACTIONS: Readonly<Record<string, string>> = {
  'a small record': 'produce own.orders 10 0 key',
  'a record of 50 kB': 'produce own.orders 50000 0 key',
  'a record of 200 kB': 'produce own.orders 200000 0 key',
  'a record of 900 kB': 'produce own.orders 900000 0 key',
  'a record from two hours ago': `produce own.orders 10 ${-2 * HOUR} key`,
  'a record from three days ago': `produce own.orders 10 ${-3 * DAY} key`,
  'a record for ten minutes from now': `produce own.orders 10 ${10 * MINUTE} key`,
  'a record for two hours from now': `produce own.orders 10 ${2 * HOUR} key`,
  'a record without a key': 'produce own.orders 10 0 none',
  'a record of 200 kB for the drawn topic': 'produce own.drawn 200000 0 key',
  'a record from two hours ago for the drawn topic': `produce own.drawn 10 ${-2 * HOUR} key`,
  'a record from three days ago for the drawn topic': `produce own.drawn 10 ${-3 * DAY} key`,
  'a record for two hours from now for the drawn topic': `produce own.drawn 10 ${2 * HOUR} key`,
  'a record without a key for the drawn topic': 'produce own.drawn 10 0 none',
  // Not among the first, because a cold JVM can use up its time limit.
  'a missing topic': 'produce own.%.missing 10 0 key',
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
