import {
  decodeMessage,
  ErrorCode,
  errorName,
  readResponseHeader,
  type Infer,
  type Message,
} from '../../src/wire/index.ts';
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
  DeleteTopicsRequest,
  MetadataRequest,
  MetadataResponse,
} from '../../src/wire/messages/index.ts';
import { Connection, prepare, type Target } from './connection.ts';

const VERSION = 7;
const DELETE_VERSION = 5;
const METADATA_VERSION = 12;

export function decode<P extends Message>(response: P, version: number, frame: Buffer): Infer<P> {
  return decodeMessage(response, version, frame.subarray(readResponseHeader(frame, response, version).bodyAt));
}

/** Creates a topic if it does not exist. */
export async function createTopic(target: Target, name: string, partitions: number): Promise<void> {
  await createTopics(target, [{ name, partitions }]);
}

export interface NewTopic {
  readonly name: string;
  readonly partitions: number;
  /** Default: one replica. */
  readonly replicationFactor?: number;
  /** The broker that gets the only replica of each partition. Default: chosen by the controller. */
  readonly brokerId?: number;
  readonly configs?: Readonly<Record<string, string>>;
}

/** Creates several topics with one request. */
export async function createTopics(target: Target, topics: readonly NewTopic[]): Promise<void> {
  const connection = await Connection.open(target);
  const value = {
    topics: topics.map(({ name, partitions, replicationFactor = 1, brokerId, configs = {} }) => ({
      name,
      ...(brokerId === undefined
        ? { numPartitions: partitions, replicationFactor, assignments: [] }
        : { numPartitions: -1, replicationFactor: -1, assignments: onBroker(brokerId, partitions) }),
      configs: Object.entries(configs).map(([config, value]) => ({ name: config, value })),
    })),
    timeoutMs: 60_000,
  };
  const frame = await connection.request(prepare(CreateTopicsRequest, VERSION, value));
  connection.close();
  for (const { name, errorCode } of decode(CreateTopicsResponse, VERSION, frame).topics) {
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS)
      throw new Error(`topic ${name} was not created: ${errorName(errorCode)}`);
  }
}

export async function deleteTopic(target: Target, name: string): Promise<void> {
  const connection = await Connection.open(target);
  await connection.request(prepare(DeleteTopicsRequest, DELETE_VERSION, { topicNames: [name], timeoutMs: 60_000 }));
  connection.close();
}

function onBroker(brokerId: number, partitions: number): { partitionIndex: number; brokerIds: number[] }[] {
  return Array.from({ length: partitions }, (_, partitionIndex) => ({ partitionIndex, brokerIds: [brokerId] }));
}

/** Returns the id of an existing topic. */
export async function topicId(target: Target, name: string): Promise<string> {
  const topic = (await metadata(target, [name])).topics[0];
  if (topic?.errorCode !== ErrorCode.NONE) throw new Error(`topic ${name}: ${errorName(topic?.errorCode ?? -1)}`);
  return topic.topicId;
}

export async function metadata(target: Target, names: readonly string[]): Promise<Infer<typeof MetadataResponse>> {
  const connection = await Connection.open(target);
  const topics = names.map((name) => ({ name }));
  const frame = await connection.request(prepare(MetadataRequest, METADATA_VERSION, { topics }));
  connection.close();
  return decode(MetadataResponse, METADATA_VERSION, frame);
}
