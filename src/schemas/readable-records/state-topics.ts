/** Recognizes the topics in which brokers, schema registries and Kafka Connect keep their state. */
import { Slots } from '../../base/index.ts';
import {
  allSucceeded,
  asValue,
  describeConfigs,
  describeTopics,
  isKafkaError,
  KafkaError,
  offsetsAt,
  readRanges,
  type Client,
  type ConsumedRecord,
} from '../../client/index.ts';
import { SENT_BACK_TOPIC } from '../../admin/index.ts';
import { DEFAULT_SCHEMAS_TOPIC } from '../serde/index.ts';
import { ErrorCode } from '../../wire/index.ts';

const SCHEMAS = 'all schemas';
const CONNECT = 'the state of Kafka Connect';
const BY_NAME = new Map([
  ['__consumer_offsets', 'the offsets of all groups'],
  ['__transaction_state', 'the state of all transactions'],
  ['__share_group_state', 'the state of all share groups'],
  ['__remote_log_metadata', 'the places of all segments in remote storage'],
  [DEFAULT_SCHEMAS_TOPIC, SCHEMAS],
  [SENT_BACK_TOPIC, 'the list of dead letters that were sent back'],
]);
/** Kafka Connect has no default names. These are those of its examples, of Confluent's images, Debezium and Strimzi. */
const CONNECT_NAME = /(^|[-_.])connect[-_.](cluster-)?(configs?|offsets?|status(es)?)$/;

/** Key and value of the records of a registry, and of KafkaConfigBackingStore, KafkaStatusBackingStore and KafkaOffsetBackingStore. */
const BY_RECORD: readonly (readonly [key: RegExp, value: RegExp, contents: string])[] = [
  [/^\{.*"keytype": ?"[A-Z_]+"/, /^/, SCHEMAS],
  [/^(connector|task)-/, /^\{"properties":\{/, CONNECT],
  [/^commit-/, /^\{"tasks":\d+\}$/, CONNECT],
  [/^session-key$/, /"creation-timestamp":/, CONNECT],
  [/^status-(connector|task)-/, /^\{"state":"[A-Z]+","trace":|"worker_id":/, CONNECT],
  [/^status-topic-.*:connector-/, /^\{"topic":/, CONNECT],
  [/^(\{"schema":null,"payload":)?\["[^"]*",\{.*\}\]\}?$/, /^\{/, CONNECT],
];
/** The start of a key or value that is compared, bytes. */
const HEAD_BYTES = 2_000;
const PARTITION_BYTES = 16 * 1024;
const TOPICS_AT_ONCE = 8;

export interface TopicState {
  /** Such as "all schemas"; undefined for other topics. */
  readonly contents?: string | undefined;
  /** The reason why the records could not be examined. */
  readonly doubt?: string;
}

/** What a topic has by its name alone. */
export const knownStateOf = (name: string): string | undefined =>
  BY_NAME.get(name) ?? (CONNECT_NAME.test(name) ? CONNECT : undefined);

/** Operators choose the names of these topics, so it also reads the first records of each compacted one. */
export async function statesOf(client: Client, names: readonly string[]): Promise<TopicState[]> {
  const described = await describeConfigs(
    client,
    names.map((name) => ({ type: 'topic', name })),
  );
  const slots = new Slots(TOPICS_AT_ONCE);
  const states = described.map(async ({ name, configs, error }): Promise<TopicState> => {
    const policy = configs.find((config) => config.name === 'cleanup.policy')?.value ?? 'compact';
    const known = knownStateOf(name);
    if (known !== undefined || !policy.includes('compact') || error?.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      return { contents: known };
    const contents = await slots.run(() => stateByRecords(client, name)).catch(asValue);
    return isKafkaError(contents) ? { doubt: contents.message } : { contents };
  });
  return Promise.all(states);
}

async function stateByRecords(client: Client, topic: string): Promise<string | undefined> {
  const all = allSucceeded(await describeTopics(client, [topic])).flatMap(({ partitions }) => partitions);
  const led = all.filter(({ leader }) => leader >= 0);
  const [starts, ends] = await Promise.all([
    offsetsAt(client, led, 'earliest', undefined),
    offsetsAt(client, led, 'latest', undefined),
  ]);
  const ranges = led.map(({ partition }, at) => ({ topic, partition, offset: starts[at] ?? 0, end: ends[at] ?? 0 }));
  for await (const records of readRanges(client, ranges, { partitionMaxBytes: PARTITION_BYTES })) {
    const contents = records.map(stateByRecord).find((each) => each !== undefined);
    // Tombstones do not tell what a topic has.
    if (contents !== undefined || records.some(({ value }) => value !== null)) return contents;
  }
  if (led.length < all.length) throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, `topic ${topic}`);
  return undefined;
}

const stateByRecord = ({ key, value }: ConsumedRecord): string | undefined =>
  BY_RECORD.find(
    ([ofKey, ofValue]) =>
      ofKey.test(key?.toString('utf8', 0, HEAD_BYTES) ?? '') &&
      ofValue.test(value?.toString('utf8', 0, HEAD_BYTES) ?? ''),
  )?.[2];
