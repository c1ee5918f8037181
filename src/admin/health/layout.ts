import { addressText, occurrences } from '../../base/index.ts';
import { describeCluster, describeTopics, type Client, type PartitionDescription } from '../../client/index.ts';

export interface BrokerLoad {
  readonly id: number;
  /** Null for a broker that only the replicas of partitions name. */
  readonly address: string | null;
  readonly rack: string | null;
  readonly isUp: boolean;
  readonly replicas: number;
  readonly leaders: number;
}

/** The brokers of a cluster, and the partitions that the user may describe. */
export interface Layout {
  readonly clusterId: string;
  readonly brokers: readonly BrokerLoad[];
  readonly partitions: readonly PartitionDescription[];
  /** By the name of the topic. */
  readonly topicIds: ReadonlyMap<string, string>;
}

export async function readLayout(client: Client): Promise<Layout> {
  const [cluster, topics] = await Promise.all([describeCluster(client), describeTopics(client)]);
  const partitions = topics.flatMap((topic) => topic.partitions);
  const replicas = occurrences(partitions.flatMap((each) => each.replicas));
  const leaders = occurrences(partitions.map(({ leader }) => leader));
  const registered = new Map(cluster.brokers.map((broker) => [broker.nodeId, broker]));
  const ids = [...new Set([...registered.keys(), ...replicas.keys()])].sort((one, other) => one - other);
  const brokers = ids.map((id) => {
    const broker = registered.get(id);
    return {
      id,
      address: broker === undefined ? null : addressText(broker),
      rack: broker?.rack ?? null,
      isUp: broker?.isFenced === false,
      replicas: replicas.get(id) ?? 0,
      leaders: leaders.get(id) ?? 0,
    };
  });
  return {
    clusterId: cluster.clusterId,
    brokers,
    partitions,
    topicIds: new Map(topics.map(({ name, id }) => [name, id])),
  };
}
