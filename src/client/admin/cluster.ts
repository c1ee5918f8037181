import { ErrorCode, isRetriable } from '../../wire/index.ts';
import {
  DescribeCluster,
  DescribeLogDirs,
  DescribeQuorum,
  type DescribeQuorumResponse,
} from '../../wire/messages/index.ts';
import { blamesAdvertisedAddress } from '../advertised-addresses.ts';
import type { CallOptions, Client } from '../client.ts';
import { asValue, checked, errorIn, isKafkaError, type Outcome } from '../kafka-error.ts';
import type { SendOptions } from '../lane.ts';
import { byTopic, comparePartitions, partitionsIn, type TopicPartition } from '../partitions.ts';
import type { BrokerAddress } from '../transport.ts';

export interface BrokerDescription extends BrokerAddress {
  readonly rack: string | null;
  readonly isFenced: boolean;
}

export interface ClusterDescription {
  readonly clusterId: string;
  /** With KRaft this is any broker; `describeQuorum` names the active controller. */
  readonly controllerId: number;
  /** Sorted by id. Includes fenced brokers since Apache Kafka 4.0 (KIP-1073). */
  readonly brokers: readonly BrokerDescription[];
}

export async function describeCluster(client: Client): Promise<ClusterDescription> {
  const answer = client.reachesControllers
    ? undefined
    : await client
        .toAny(DescribeCluster, (version) => ({
          includeClusterAuthorizedOperations: false,
          includeFencedBrokers: version >= 2,
        }))
        .catch(asValue);
  if (isKafkaError(answer) && answer.code !== ErrorCode.UNSUPPORTED_VERSION) throw answer;
  const { clusterId, controllerId, brokers } =
    answer === undefined || isKafkaError(answer) ? await client.metadata([]) : checked(answer);
  const described = brokers.map(({ host, port, rack, ...broker }) =>
    'brokerId' in broker
      ? { nodeId: broker.brokerId, host, port, rack, isFenced: broker.isFenced }
      : { nodeId: broker.nodeId, host, port, rack, isFenced: false },
  );
  return {
    clusterId: clusterId ?? '',
    controllerId,
    brokers: described.sort((one, other) => one.nodeId - other.nodeId),
  };
}

export type QuorumDescription = DescribeQuorumResponse['topics'][number]['partitions'][number] &
  Pick<DescribeQuorumResponse, 'nodes'>;

export async function describeQuorum(
  client: Client,
  options: CallOptions & SendOptions = {},
): Promise<QuorumDescription> {
  const response = await client.toAny(
    DescribeQuorum,
    { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] },
    { ...options, errorCodeOf: ({ errorCode, topics }) => errorCode || topics[0]?.partitions[0]?.errorCode },
  );
  return { ...checked(checked(response).topics[0]?.partitions[0]), nodes: response.nodes };
}

export interface LogDirDescription extends Outcome {
  readonly nodeId: number;
  readonly path: string;
  /** Of the volume; -1 if the broker does not report them. */
  readonly totalBytes: number;
  readonly usableBytes: number;
  readonly replicas: readonly (TopicPartition & {
    readonly bytes: number;
    readonly offsetLag: number;
    readonly isFuture: boolean;
  })[];
}

/**
 * The log directories of brokers, with their replicas of the given partitions or of all.
 * @param nodeIds by default all active brokers
 */
export async function describeLogDirs(
  client: Client,
  partitions?: readonly TopicPartition[],
  nodeIds?: readonly number[],
): Promise<LogDirDescription[]> {
  const topics =
    partitions &&
    byTopic(partitions, ({ partition }) => partition).map(({ name, partitions }) => ({ topic: name, partitions }));
  const ask = async (nodeId: number, options?: CallOptions): Promise<LogDirDescription[]> => {
    const { results } = checked(await client.toBroker(nodeId, DescribeLogDirs, { topics: topics ?? null }, options));
    return results.map(({ logDir: path, totalBytes, usableBytes, ...directory }) => {
      const replicas = partitionsIn(directory.topics)
        .map(({ topic, partition, partitionSize, offsetLag, isFutureKey }) => ({
          topic,
          partition,
          bytes: partitionSize,
          offsetLag,
          isFuture: isFutureKey,
        }))
        .sort(comparePartitions);
      return {
        nodeId,
        path,
        totalBytes,
        usableBytes,
        replicas,
        error: errorIn(directory, `${path} of broker ${nodeId}`),
      };
    });
  };
  return (
    await (nodeIds === undefined ? askEachBroker(client, ask) : Promise.all(nodeIds.map((id) => ask(id))))
  ).flat();
}

/**
 * Returns an answer of each active broker, by ascending id. If one fails, all are asked again: another broker takes over its
 * groups and transactions.
 * @param ask passes `options` to `Client.toBroker`, and throws the error of the response
 */
export async function askEachBroker<T>(
  client: Client,
  ask: (nodeId: number, options: CallOptions) => Promise<T>,
): Promise<T[]> {
  const deadline = client.deadline();
  for (;;) {
    const { brokers } = await client.metadata([], { timeoutMs: deadline.leftMs });
    const ids = brokers.map(({ nodeId }) => nodeId).sort((one, other) => one - other);
    const answers = await Promise.all(ids.map((nodeId) => ask(nodeId, { timeoutMs: deadline.leftMs }))).catch(asValue);
    if (!isKafkaError(answers)) return answers;
    const hasLeft = answers.code === ErrorCode.BROKER_NOT_AVAILABLE && !blamesAdvertisedAddress(answers);
    const mayPass = isRetriable(answers.code) || hasLeft;
    if (!mayPass || !(await deadline.backOff())) throw answers;
  }
}
