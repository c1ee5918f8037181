import type { Clock } from '../base/index.ts';
import { NO_LEADER, type MetadataImage } from '../metadata/index.ts';
import type { NodeClient, Peers } from '../network/index.ts';
import type { PartitionLeader, Replicas } from '../replication/index.ts';
import { GroupedRequests } from '../transactions/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { ListOffsets, Produce } from '../wire/messages/index.ts';
import { unlessUnavailable } from './expected-errors.ts';

export interface LeadersOptions {
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  readonly replicas: Pick<Replicas, 'leader'>;
  readonly peers: Pick<Peers, 'to'>;
  readonly requestTimeoutMs: number;
  readonly clock: Clock;
}

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export interface EndOffset {
  readonly errorCode: number;
  readonly offset: number;
}

const LATEST_TIMESTAMP = -1;
const CONSUMER = -1;

/** Requests to the leaders of partitions, on this broker or on others. */
export class Leaders {
  readonly #options: LeadersOptions;
  readonly #endOffsets: GroupedRequests<TopicPartition, EndOffset>;

  constructor(options: LeadersOptions) {
    this.#options = options;
    this.#endOffsets = new GroupedRequests({
      peers: options.peers,
      keyOf: ({ topic, partition }) => `${topic} ${partition}`,
      send: (client, items) => listEndOffsets(client, items, options.requestTimeoutMs),
    });
  }

  /** The high watermark of a partition. */
  async endOffset(wanted: TopicPartition): Promise<EndOffset> {
    const leader = this.#leaderOf(wanted);
    if (typeof leader !== 'object') return { errorCode: leader, offset: -1 };
    if (!('brokerId' in leader)) return { errorCode: ErrorCode.NONE, offset: leader.highWatermark };
    const answer = await this.#endOffsets.send(leader.brokerId, wanted).catch(unlessUnavailable);
    return answer ?? { errorCode: ErrorCode.NETWORK_EXCEPTION, offset: -1 };
  }

  /** Appends a batch as a producer with acks=all. Resolves to an error code. */
  async append(target: TopicPartition, records: Buffer): Promise<number> {
    const { image, peers, requestTimeoutMs: timeoutMs } = this.#options;
    const leader = this.#leaderOf(target);
    if (typeof leader !== 'object') return leader;
    if (!('brokerId' in leader)) return this.#appendHere(leader, records);
    const topicId = image().topics.byName(target.topic)?.id ?? '';
    const topicData = [{ name: target.topic, topicId, partitionData: [{ index: target.partition, records }] }];
    const response = await peers
      .to(leader.brokerId)
      ?.send(Produce, { transactionalId: null, acks: -1, timeoutMs, topicData }, { timeoutMs })
      .catch(unlessUnavailable);
    return response?.responses[0]?.partitionResponses[0]?.errorCode ?? ErrorCode.NETWORK_EXCEPTION;
  }

  async #appendHere(leader: PartitionLeader, records: Buffer): Promise<number> {
    await leader.log.preparationFor(records);
    const ended = leader.checkEpoch(-1);
    if (ended !== ErrorCode.NONE) return ended;
    const outcome = leader.appendForAll(records, 'client');
    if (outcome.kind === 'refused') return outcome.errorCode;
    return new Promise((resolve) => {
      const timer = this.#options.clock.after(this.#options.requestTimeoutMs, () => {
        leader.stopWaiting(notify);
        resolve(ErrorCode.REQUEST_TIMED_OUT);
      });
      const notify = (errorCode: number): void => {
        timer.cancel();
        resolve(errorCode);
      };
      leader.whenCommitted(outcome.lastOffset + 1, notify);
    });
  }

  #leaderOf({ topic, partition }: TopicPartition): PartitionLeader | { readonly brokerId: number } | number {
    const { image, nodeId, replicas } = this.#options;
    const brokerId = image().topics.partition(topic, partition)?.leader;
    if (brokerId === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (brokerId === NO_LEADER) return ErrorCode.LEADER_NOT_AVAILABLE;
    return brokerId === nodeId ? replicas.leader(topic, partition) : { brokerId };
  }
}

async function listEndOffsets(
  client: NodeClient,
  items: readonly TopicPartition[],
  timeoutMs: number,
): Promise<EndOffset[]> {
  const topics = [...new Set(items.map(({ topic }) => topic))].map((name) => ({
    name,
    partitions: items
      .filter(({ topic }) => topic === name)
      .map(({ partition }) => ({ partitionIndex: partition, timestamp: LATEST_TIMESTAMP })),
  }));
  const response = await client.send(
    ListOffsets,
    { replicaId: CONSUMER, isolationLevel: 0, topics, timeoutMs },
    { timeoutMs },
  );
  const answers = new Map(
    response.topics.flatMap(({ name, partitions }) =>
      partitions.map((each) => [`${name} ${each.partitionIndex}`, each]),
    ),
  );
  const missing = { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, offset: -1 };
  return items.map(({ topic, partition }) => answers.get(`${topic} ${partition}`) ?? missing);
}
