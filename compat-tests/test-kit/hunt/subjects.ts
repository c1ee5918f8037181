/** Small programs on released libraries: those with a publicly reported bug, and correct ones. */
import { fileURLToPath } from 'node:url';
import { shellWord } from '../../../src/base/index.ts';
import { javaCommand } from '../../support/program.ts';
import { compiledGo, compiledJava, mavenJars, pythonWith } from '../../support/toolchain.ts';

export interface Subject {
  readonly name: string;
  /** What the report must say. Undefined for a correct program. */
  readonly explanation?: RegExp;
  /** The arguments of `ottla hunt`. */
  readonly words: () => Promise<readonly string[]>;
  readonly variables?: () => Promise<Record<string, string>>;
}

export const file = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

const EXACTLY_ONCE = '--fail-on-duplicates';

const kafkajs = (program: string): string[] => [process.execPath, file('shop.cjs'), program];
const go = async (program: string, variant: string): Promise<string[]> => [
  await compiledGo(file('go'), program),
  variant,
];

/** Two subjects that install the same release at once would use the same temporary folder. */
const installs = new Map<string, Promise<string>>();

export function pythonOf(library: string, version: string, further?: readonly string[]): Promise<string> {
  const install = installs.get(`${library} ${version}`) ?? pythonWith(library, library, version, further);
  installs.set(`${library} ${version}`, install);
  return install;
}

async function python(library: string, version: string, script: string, ...args: string[]): Promise<string[]> {
  return [await pythonOf(library, version), file(script), ...args];
}

async function java(main: string, libraries?: string): Promise<string[]> {
  const { command, args } = javaCommand(await compiledJava([file(`${main}.java`)], libraries), main, []);
  return [command, ...args];
}

const alone = (command: readonly string[], ...flags: string[]): string[] => [...flags, '--', ...command];
const service = (app: readonly string[], ...flags: string[]): string[] =>
  alone(kafkajs('orders'), '--app', app.map(shellWord).join(' '), ...flags);

const kafkaPython = async (version: string): Promise<string[]> =>
  service(await python('kafka-python', version, 'billing_kafka_python.py'));
const aiokafka = async (variant: string): Promise<string[]> =>
  alone(await python('aiokafka', '0.12.0', 'shop_aiokafka.py', variant));
const librdkafka = async (inFlight: string): Promise<string[]> =>
  alone(await python('confluent-kafka', '2.8.0', 'shop_librdkafka.py', inFlight), EXACTLY_ONCE);

/** The two longest hunts come first, so that the suite does not end with them alone. */
export const SUBJECTS: readonly Subject[] = [
  {
    name: 'Spring Kafka 3.3.10 with transactions',
    words: async () =>
      service(
        await java('SpringBilling', `${await mavenJars('org.springframework.kafka:spring-kafka:3.3.10')}/*`),
        EXACTLY_ONCE,
      ),
  },
  { name: 'Kafka Streams with exactly-once', words: async () => service(await java('StreamsBilling'), EXACTLY_ONCE) },
  {
    name: 'Sarama 1.42.1, one open request',
    explanation: /out of order[^]*sends the first record .*: it gets[^]*sends the first record .*: acknowledged/,
    words: async () => alone(await go('sarama', 'ordered')),
  },
  {
    name: 'Sarama 1.42.1, idempotent',
    explanation: /FOUND: .*(lost|out of order)[^]*\(producer \d+, epoch \d+, sequence \d+\): it gets/,
    words: async () => alone(await go('sarama', 'idempotent')),
  },
  { name: 'Sarama 1.42.1, SyncProducer', words: async () => alone(await go('sarama', 'sync')) },
  {
    name: 'kafka-go 0.4.47, LastOffset',
    explanation: /lost[^]*instance 1 ends[^]*instance 2 (begins at the end|gets)/,
    words: async () => service(await go('kafkago', 'last')),
  },
  { name: 'kafka-go 0.4.47, FirstOffset', words: async () => service(await go('kafkago', 'first')) },
  {
    name: 'kafkajs 2.2.4, several partitions',
    explanation: /lost[^]*it gets NOT_LEADER_OR_FOLLOWER[^]*The result was sent once/,
    words: async () => alone(kafkajs('all-partitions')),
  },
  { name: 'kafkajs 2.2.4, one partition', words: async () => alone(kafkajs('one-partition')) },
  {
    name: 'kafka-python 2.2.8',
    explanation: /lost[^]*begins at the end of .*; its group has committed offset/,
    words: () => kafkaPython('2.2.8'),
  },
  { name: 'kafka-python 2.2.10', words: () => kafkaPython('2.2.10') },
  {
    name: 'aiokafka 0.12.0, one producer',
    explanation: /lost[^]*it gets OUT_OF_ORDER_SEQUENCE_NUMBER/,
    words: () => aiokafka('keep'),
  },
  { name: 'aiokafka 0.12.0, a new producer after a failure', words: () => aiokafka('renew') },
  {
    name: 'librdkafka 2.8.0, five requests in flight',
    explanation: /duplicate[^]*epoch 0[^]*epoch 1.*: acknowledged/,
    words: () => librdkafka('5'),
  },
  { name: 'librdkafka 2.8.0, one request in flight', words: () => librdkafka('1') },
  {
    name: 'a commit before the worker has finished',
    explanation: /lost[^]* commits [^]*instance 1 ends[^]*delivered once, and committed/,
    words: async () => service(kafkajs('commit-early')),
  },
  { name: 'a commit after the worker has finished', words: async () => service(kafkajs('commit-late')) },
];
