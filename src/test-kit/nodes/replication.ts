/** Tells how far the brokers of a test have got with metadata, leaders and replicas. */
import { nextTurn, systemClock } from '../../base/index.ts';
import { partitionName, type TopicPartition } from '../../client/index.ts';
import type { PartitionLeader } from '../../replication/index.ts';
import { ElectLeaders } from '../../wire/messages/index.ts';
import { brokerBehind, inTime, settle, spreadMetadata } from '../../operations/target/index.ts';
import { allPartitions, logOf, type LogEnd } from './logs.ts';
import type { Nodes } from './nodes.ts';

const PREFERRED_ELECTION = 0;
/** The longest wait for followers in a cluster that may have failures, ms. */
const CATCH_UP_MS = 500;

/** Undefined unless the broker that the controller has elected is available, and knows that it leads. */
export function leaderOf(nodes: Nodes, { topic, partition }: TopicPartition): PartitionLeader | undefined {
  const elected = nodes.image().topics.partition(topic, partition)?.leader;
  const leader = nodes
    .brokers()
    .find(({ nodeId }) => nodeId === elected)
    ?.replicas.leader(topic, partition);
  return typeof leader === 'number' ? undefined : leader;
}

function listed(problem: string, partitions: readonly TopicPartition[]): string | undefined {
  return partitions.length === 0 ? undefined : `${problem}: ${partitions.map(partitionName).join(', ')}`;
}

/** The reason why requests may find no broker that answers them. */
export function outageOf(nodes: Nodes): string | undefined {
  if (nodes.brokers().length === 0) return 'no broker is available';
  const offline = allPartitions(nodes.image()).filter((each) => leaderOf(nodes, each)?.isHighWatermarkStale ?? true);
  return listed('partitions have no leader that is ready', offline);
}

/** Names the partitions that have a replica outside the ISR or on a broker that is not available. */
export function missingReplicas(nodes: Nodes, topic?: string): string | undefined {
  const available = new Set(nodes.brokers().map(({ nodeId }) => nodeId));
  const behind = allPartitions(nodes.image()).filter((each) => {
    if (topic !== undefined && each.topic !== topic) return false;
    const { replicas, isr } = each.state;
    return leaderOf(nodes, each) === undefined || !replicas.every((id) => isr.includes(id) && available.has(id));
  });
  return listed('replicas are not in sync', behind);
}

/** The end offsets of the partitions that have a leader. */
export function logEnds(nodes: Nodes): LogEnd[] {
  return allPartitions(nodes.image()).flatMap(({ topic, partition }) => {
    const log = leaderOf(nodes, { topic, partition })?.log;
    return log === undefined ? [] : { topic, partition, topicId: log.topicId, offset: log.logEndOffset };
  });
}

/** The topics that have had a record, or have a partition without a leader. */
export function usedTopics(nodes: Nodes): Set<string> {
  const used = allPartitions(nodes.image()).filter((each) => leaderOf(nodes, each)?.log.logEndOffset !== 0);
  return new Set(used.map(({ topic }) => topic));
}

/** A follower has the records at once, but learns the high watermark only after `replica.fetch.wait.max.ms`. */
type FollowerOffset = 'writtenEndOffset' | 'highWatermark';

/** Names the partitions that are not committed up to these offsets, or have an available follower below them. */
export function uncommitted(
  nodes: Nodes,
  ends: readonly LogEnd[],
  ofFollowers: FollowerOffset = 'writtenEndOffset',
): string | undefined {
  const brokers = nodes.brokers();
  const behind = ends.filter((end) => {
    const ofLeader = leaderOf(nodes, end)?.log;
    return brokers.some((broker) => {
      const log = logOf(broker, end);
      return log?.topicId === end.topicId && log[log === ofLeader ? 'highWatermark' : ofFollowers] < end.offset;
    });
  });
  return listed('records are not replicated', behind);
}

async function coordinatorsIdle(nodes: Nodes): Promise<void> {
  for (const node of nodes.brokerNodes)
    await inTime(
      node.whileRunning((broker) => broker.coordinatorsIdle()),
      `the coordinators of broker ${node.nodeId} are still busy`,
    );
}

/** Gives queued writes and followers a moment. Does not fail, because the test may have cut a follower off. */
export async function letReplicasCatchUp(nodes: Nodes, ofFollowers?: FollowerOffset): Promise<void> {
  if (nodes.isCluster) {
    const { offset } = nodes.image().position;
    // After a kill, these metadata start the new coordinators.
    await briefly(() => brokerBehind(nodes, offset));
  }
  await coordinatorsIdle(nodes);
  await nextTurn(systemClock);
  if (!nodes.isCluster) return;
  const ends = logEnds(nodes);
  await briefly(() => uncommitted(nodes, ends, ofFollowers));
}

function briefly(pending: () => string | undefined): Promise<void> {
  const endMs = systemClock.elapsed() + CATCH_UP_MS;
  return settle(() => (systemClock.elapsed() < endMs ? pending() : undefined));
}

/** Resolves when all replicas are in sync, each partition has its preferred leader, and the coordinators are loaded. */
export async function balance(nodes: Nodes): Promise<void> {
  if (nodes.isCluster) await electPreferredLeaders(nodes);
  await coordinatorsIdle(nodes);
}

async function electPreferredLeaders(nodes: Nodes): Promise<void> {
  await settle(() => missingReplicas(nodes));
  if (allPartitions(nodes.image()).some(({ state }) => state.leader !== state.replicas[0]))
    await nodes.client.toAny(ElectLeaders, { electionType: PREFERRED_ELECTION, topicPartitions: null });
  await spreadMetadata(nodes);
  await settle(() => missingReplicas(nodes) ?? outageOf(nodes));
}
