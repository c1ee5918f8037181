import { asValue, describeQuorum, isKafkaError, type Client, type QuorumDescription } from '../../client/index.ts';

const ANSWER_MS = 2_000;

/** The leader of a quorum is caught up at its current time. Before version 1 of DescribeQuorum, that is -1. */
export const timeOfQuorum = ({ leaderId, currentVoters }: QuorumDescription): number =>
  currentVoters.find(({ replicaId }) => replicaId === leaderId)?.lastCaughtUpTimestamp ?? -1;

/** The time by which brokers delete records. A test can have advanced it. Without Describe on the cluster, it is that of the client. */
export async function clusterTime(client: Client): Promise<number> {
  const lane = client.lane();
  const quorum = await describeQuorum(client, { timeoutMs: Math.min(client.timeoutMs, ANSWER_MS), lane })
    .catch(asValue)
    .finally(() => lane.close());
  const nowMs = isKafkaError(quorum) ? -1 : timeOfQuorum(quorum);
  return nowMs < 0 ? client.clock.now() : nowMs;
}
