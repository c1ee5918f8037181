import { systemClock } from '../../base/index.ts';
import type { Broker } from '../../broker/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { FindCoordinator } from '../../wire/messages/index.ts';
import type { BrokerOrCluster } from '../access/target.ts';
import type { ClusterNode } from './cluster-node.ts';

const RETRY_MS = 10;
/** Longer than a failover, shorter than the timeouts of clients. */
const TIMEOUT_MS = 20_000;
const TRANSACTION = 1;

/** Errors that occur while leaders or coordinators change, or before a broker knows a new topic. */
const TRANSIENT: ReadonlySet<unknown> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.NOT_ENOUGH_REPLICAS,
]);

type Struct = Readonly<Record<string, unknown>>;

/** Sends requests to the responsible leader or coordinator, and repeats them during a failover. */
export class ClusterRequests implements BrokerOrCluster {
  readonly image: () => MetadataImage;
  readonly #nodes: readonly ClusterNode[];
  #isStopped = false;

  constructor(image: () => MetadataImage, nodes: readonly ClusterNode[]) {
    this.image = image;
    this.#nodes = nodes;
  }

  /** Rejects the requests that wait for a broker. */
  stop(): void {
    this.#isStopped = true;
  }

  /** Rejects if the cluster is stopped. */
  async ready(): Promise<this> {
    if (this.#isStopped) throw new Error('the cluster is stopped');
    return this;
  }

  readonly request: Broker['request'] = async (api, body, options) => {
    const end = systemClock.elapsed() + TIMEOUT_MS;
    for (;;) {
      await this.ready();
      const broker = await this.#brokerFor(body);
      const answer = await broker?.request(api, body, options);
      if (answer !== undefined && !hasTransientError(answer)) return answer;
      if (systemClock.elapsed() > end) {
        if (answer !== undefined) return answer;
        throw new Error(`no broker of the cluster answers ${api.request.name}`);
      }
      await retryDelay();
    }
  };

  /** Undefined if the partition has no leader, or the leader is not running. */
  leader(topic: string, partition: number): ClusterNode | undefined {
    const leader = this.image().topics.byName(topic)?.partitions[partition]?.leader;
    return this.#nodes.find(({ nodeId, broker }) => nodeId === leader && broker !== undefined);
  }

  async #brokerFor(body: Struct): Promise<Broker | undefined> {
    const partition = partitionIn(body);
    if (partition !== undefined) return this.leader(partition.topic, partition.index)?.broker;
    const any = this.#nodes.find(({ broker }) => broker !== undefined)?.broker;
    const key = coordinatedIn(body);
    if (key === undefined || any === undefined) return any;
    const { coordinators } = await any.request(FindCoordinator, { keyType: key.type, coordinatorKeys: [key.id] });
    return this.#nodes.find(({ nodeId }) => nodeId === coordinators[0]?.nodeId)?.broker;
  }
}

export const retryDelay = (): Promise<void> => new Promise((done) => void systemClock.after(RETRY_MS, done));

/** The first partition in a Produce, Fetch or ListOffsets request. */
function partitionIn(body: Struct): { readonly topic: string; readonly index: number } | undefined {
  const [ofTopic] = (body['topicData'] ?? body['topics'] ?? []) as readonly Struct[];
  const [ofPartition] = (ofTopic?.['partitionData'] ?? ofTopic?.['partitions'] ?? []) as readonly Struct[];
  const topic = ofTopic?.['name'] ?? ofTopic?.['topic'];
  const index = ofPartition?.['index'] ?? ofPartition?.['partition'] ?? ofPartition?.['partitionIndex'];
  return typeof topic === 'string' && typeof index === 'number' ? { topic, index } : undefined;
}

/** The group or transactional id whose coordinator must handle a request. */
function coordinatedIn(body: Struct): { readonly id: string; readonly type: number } | undefined {
  const [producer] = (body['transactionalIds'] ?? []) as readonly string[];
  if (producer !== undefined) return { id: producer, type: TRANSACTION };
  const [group] = (body['groups'] ?? body['groupIds'] ?? [body['groupId']]) as readonly unknown[];
  const id = typeof group === 'object' ? (group as Struct)['groupId'] : group;
  return typeof id === 'string' ? { id, type: 0 } : undefined;
}

function hasTransientError(answer: unknown): boolean {
  if (typeof answer !== 'object' || answer === null || Buffer.isBuffer(answer)) return false;
  return Object.entries(answer).some(([name, value]) =>
    name === 'errorCode' ? TRANSIENT.has(value) : hasTransientError(value),
  );
}
