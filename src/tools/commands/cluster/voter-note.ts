import { asValue, describeQuorum, isKafkaError } from '../../../client/index.ts';
import type { Session } from '../session/session.ts';

const ANSWER_MS = 5_000;

/** Says what becomes of the controllers if these brokers are retired. Says nothing if the quorum cannot be described. */
export async function noteVoters(session: Session, brokerIds: readonly number[]): Promise<void> {
  const client = await session.client();
  const quorum = await describeQuorum(client, { timeoutMs: ANSWER_MS, lane: client.lane() }).catch(asValue);
  const voters = isKafkaError(quorum) ? [] : quorum.currentVoters.map(({ replicaId }) => replicaId);
  const retired = voters.filter((id) => brokerIds.includes(id));
  if (retired.length === 0) return;
  const left = voters.length - retired.length;
  const spare = left - (Math.floor(voters.length / 2) + 1);
  const outcome =
    spare < 0
      ? 'the quorum has no majority'
      : `the quorum has its majority, and outlives ${spare === 0 ? 'no further failure' : `${spare} more`}`;
  session.output.note(
    `Node ${retired.join(', ')} stays a voter of the controllers. While it is stopped, ${left} of ${voters.length} voters run: ${outcome}. ` +
      'Keep it running with process.roles=controller, or replace it (docs/operating/controllers.md).',
  );
}
