import { systemRandom } from '../../src/base/index.ts';
import {
  allSucceeded,
  Consumer,
  createTopics,
  offsetsAt,
  partitionsOf,
  readRanges,
  type Client,
  type ConsumedRecord,
  type ConsumerOptions,
  type NewTopic,
  type ProducerRecord,
  type ReaderOptions,
} from '../../src/client/index.ts';

/** One behaviour of the client, which holds with every broker. */
export type Check = readonly [what: string, run: (stage: Stage) => Promise<void>];

/** The configs that the checks need. */
export const brokerConfig = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'group.initial.rebalance.delay.ms': '0',
  'group.consumer.assignment.interval.ms': '0',
  'group.consumer.min.heartbeat.interval.ms': '100',
  'group.consumer.heartbeat.interval.ms': '100',
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
  'log.retention.ms': '-1',
};

let names = 0;

/** What one check works with. */
export class Stage {
  readonly client: Client;
  /** In a cluster, kills a broker; a check calls it where a failover hurts most. */
  readonly disturb: () => Promise<void>;
  /** For the topic, group or user of this check. */
  readonly name = `check-${++names}`;
  readonly #consumers: Consumer[] = [];

  constructor(client: Client, disturb = async (): Promise<void> => {}) {
    this.client = client;
    this.disturb = disturb;
  }

  async createTopic(options: Partial<NewTopic> = {}): Promise<string> {
    allSucceeded(await createTopics(this.client, [{ name: this.name, partitions: 3, ...options }]));
    return options.name ?? this.name;
  }

  /** Records with their numbers as values and timestamps, in turn for three partitions. */
  numbered(count: number, from = 0): ProducerRecord[] {
    return numbers(count, from).map((n) => ({
      topic: this.name,
      partition: n % 3,
      key: null,
      value: Buffer.from(`${n}`),
      timestampMs: n,
    }));
  }

  async readAll(options: ReaderOptions = {}): Promise<ConsumedRecord[]> {
    const partitions = await partitionsOf(this.client, [this.name]);
    const ends = await offsetsAt(this.client, partitions, 'latest', options.isolation);
    const ranges = partitions.map((each, at) => ({ ...each, offset: 0, end: ends[at] ?? 0 }));
    const all: ConsumedRecord[] = [];
    for await (const records of readRanges(this.client, ranges, options)) all.push(...records);
    return all;
  }

  consumer(options: Partial<ConsumerOptions> = {}): Consumer {
    const consumer = new Consumer(this.client, {
      topics: [this.name],
      start: 'earliest',
      metadataMaxAgeMs: 50,
      maxWaitMs: 50,
      random: systemRandom,
      ...options,
    });
    this.#consumers.push(consumer);
    return consumer;
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#consumers.map((consumer) => consumer.close()));
    this.client.close();
  }
}

export const numbers = (count: number, from = 0): number[] => Array.from({ length: count }, (_, at) => from + at);

export const sortedValues = (records: readonly ConsumedRecord[]): number[] =>
  records.map(({ value }) => Number(value?.toString())).sort((one, other) => one - other);

export async function take(consumer: Consumer, count: number): Promise<ConsumedRecord[]> {
  const taken: ConsumedRecord[] = [];
  while (taken.length < count && !consumer.isAtEnd) taken.push(...(await consumer.poll()));
  return taken;
}

export { eventually } from '../support/until.ts';
