import type { Clock } from '../../base/index.ts';
import {
  NO_LEADER,
  RECOVERING,
  untilKnown,
  type ControllerRequests,
  type MetadataImage,
  type Partition,
} from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { WithheldReplica } from '../withheld-replicas.ts';

const TIMEOUT_MS = 30_000;
const UNCLEAN_ELECTION = 1;

export interface ElectionContext {
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
  readonly image: () => MetadataImage;
  readonly controller: ControllerRequests;
  readonly clock: Clock;
}

/** The result of a comparison of logs, with the state in which it was made. */
export interface Choice {
  readonly state: Partition;
  readonly brokerId: number;
  readonly brokerEpoch: number;
  /** Whether an unclean election would take this replica. */
  readonly isFirst: boolean;
}

/**
 * Elects another broker's replica of a partition without a leader. Resolves to an error code, or to the actual leader.
 * @param designation the result of `designate`, for a caller with several partitions
 */
export async function electReplica(
  context: ElectionContext,
  replica: WithheldReplica,
  choice: Choice,
  designation?: number,
): Promise<number | { readonly leader: number }> {
  const refusal = (designation ?? (await designate(context, [{ replica, choice }]))[0]) as number;
  if (refusal === ErrorCode.NONE) return { leader: choice.brokerId };
  const current = (): Partition | undefined =>
    context.image().topics.byId(replica.topicId)?.partitions[replica.partition];
  // A request is repeated if its response is lost, and is then refused because of its own election.
  if (refusal === ErrorCode.FENCED_LEADER_EPOCH) {
    await untilKnown(context.clock, () => current()?.leaderEpoch !== choice.state.leaderEpoch, TIMEOUT_MS);
    if (current()?.leader === choice.brokerId) return { leader: choice.brokerId };
  }
  if (refusal !== ErrorCode.INVALID_REQUEST) return refusal;
  // The controller of Apache Kafka cannot elect a named replica. It takes the next one if this one fails meanwhile.
  const errorCode = await (choice.isFirst ? electFirst(context, replica) : electByOrder(context, replica, choice));
  if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.ELECTION_NOT_NEEDED) return errorCode;
  await untilKnown(context.clock, () => current()?.leader !== NO_LEADER, TIMEOUT_MS);
  const leader = current()?.leader;
  if (leader === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
  return leader === NO_LEADER ? ErrorCode.REQUEST_TIMED_OUT : { leader };
}

/** Ottla's controller elects each chosen replica or none: see `designatesLeader`. Resolves to an error code for each. */
export async function designate(
  context: ElectionContext,
  elections: readonly { readonly replica: WithheldReplica; readonly choice: Choice }[],
): Promise<number[]> {
  const { errorCode, topics } = await context.controller.request('alterPartition', {
    brokerId: context.nodeId,
    brokerEpoch: context.brokerEpoch(),
    topics: [...Map.groupBy(elections, ({ replica }) => replica.topicId)].map(([topicId, all]) => ({
      topicId,
      partitions: all.map(({ replica, choice: { state, brokerId, brokerEpoch } }) => ({
        partitionIndex: replica.partition,
        leaderEpoch: state.leaderEpoch,
        partitionEpoch: state.partitionEpoch,
        newIsr: [],
        newIsrWithEpochs: [{ brokerId, brokerEpoch }],
        leaderRecoveryState: RECOVERING,
      })),
    })),
  });
  const answers = new Map(topics?.map(({ topicId, partitions }) => [topicId, partitions]));
  return elections.map(
    ({ replica: { topicId, partition } }) =>
      answers.get(topicId)?.find(({ partitionIndex }) => partitionIndex === partition)?.errorCode ?? errorCode,
  );
}

/** An unclean election takes the first available replica, so the wanted one is put first for the time of the election. */
async function electByOrder(
  context: ElectionContext,
  replica: WithheldReplica,
  { state, brokerId }: Choice,
): Promise<number> {
  // A request with the target of a reassignment in progress continues that reassignment.
  const target = state.replicas.filter((id) => !state.removingReplicas.includes(id));
  const errorCode = await reorder(context, replica, [brokerId, ...target.filter((id) => id !== brokerId)]);
  if (errorCode !== ErrorCode.NONE) return errorCode;
  try {
    return await electFirst(context, replica);
  } finally {
    await reorder(context, replica, target);
  }
}

async function electFirst({ controller }: ElectionContext, { topic, partition }: WithheldReplica): Promise<number> {
  const { errorCode, replicaElectionResults } = await controller.request('electLeaders', {
    electionType: UNCLEAN_ELECTION,
    topicPartitions: [{ topic, partitions: [partition] }],
    timeoutMs: TIMEOUT_MS,
  });
  return replicaElectionResults[0]?.partitionResult[0]?.errorCode ?? errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
}

async function reorder(
  { controller }: ElectionContext,
  { topic, partition }: WithheldReplica,
  replicas: number[],
): Promise<number> {
  const { errorCode, responses } = await controller.request('alterPartitionReassignments', {
    topics: [{ name: topic, partitions: [{ partitionIndex: partition, replicas }] }],
    allowReplicationFactorChange: true,
    timeoutMs: TIMEOUT_MS,
  });
  return responses[0]?.partitions[0]?.errorCode ?? errorCode;
}
