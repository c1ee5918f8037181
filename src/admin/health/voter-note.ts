/** Which voters of the controllers work, and what the stop of others means. */
import { asValue, describeQuorum, isKafkaError, type Client, type QuorumDescription } from '../../client/index.ts';
import { timeOfQuorum } from '../counting/cluster-time.ts';

const ANSWER_MS = 5_000;
/** A voter whose metadata is older than this could not take over, ms. */
const MAX_VOTER_LAG_MS = 10_000;

/** Compares times of the leader's clock. All are -1 before version 1 of DescribeQuorum. */
export function laggingVoterIds(quorum: QuorumDescription): number[] {
  const nowMs = timeOfQuorum(quorum);
  return quorum.currentVoters
    .filter(({ lastCaughtUpTimestamp }) => lastCaughtUpTimestamp < nowMs - MAX_VOTER_LAG_MS)
    .map(({ replicaId }) => replicaId);
}

/** What becomes of the controllers if these brokers are retired. Undefined if none is a voter, or the quorum cannot be described. */
export async function retiredVotersNote(client: Client, brokerIds: readonly number[]): Promise<string | undefined> {
  const lane = client.lane();
  const quorum = await describeQuorum(client, { timeoutMs: ANSWER_MS, lane })
    .catch(asValue)
    .finally(() => lane.close());
  if (isKafkaError(quorum)) return undefined;
  const voters = quorum.currentVoters.map(({ replicaId }) => replicaId);
  const retired = voters.filter((id) => brokerIds.includes(id));
  if (retired.length === 0) return undefined;
  const absent = laggingVoterIds(quorum).filter((id) => !retired.includes(id));
  const left = voters.length - retired.length - absent.length;
  const spare = left - (Math.floor(voters.length / 2) + 1);
  const outcome =
    spare < 0
      ? 'the quorum has no majority'
      : `the quorum has its majority, and outlives ${spare === 0 ? 'no further failure' : `${spare} more`}`;
  const others = absent.length === 0 ? '' : `, and voter ${absent.join(', ')} does not follow the active controller`;
  return (
    `Node ${retired.join(', ')} stays a voter of the controllers${others}. ` +
    `While node ${retired.join(', ')} is stopped, ${left} of ${voters.length} voters run: ${outcome}. ` +
    'Keep it running with process.roles=controller, or replace it (docs/operating/controllers.md).'
  );
}
