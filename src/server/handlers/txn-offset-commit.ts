/**
 * TxnOffsetCommit v0-6: stores offsets of a group that take effect when the producer's transaction commits.
 *
 * - v3 adds the group member, so that requests of fenced members are rejected (KIP-447). v4 adds TRANSACTION_ABORTABLE.
 * - Up to v4, the client adds the group's partition to the transaction, and the broker verifies it with the transaction
 *   coordinator. From v5, the broker adds it (KIP-890).
 * - v6 has topic ids instead of names, and adds GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH (KIP-1319).
 * - Before v2, COORDINATOR_LOAD_IN_PROGRESS is returned as COORDINATOR_NOT_AVAILABLE, which old producers support.
 */
import type { MetadataImage } from '../../metadata/index.ts';
import type { Replicas } from '../../replication/index.ts';
import type { VerificationGuard } from '../../storage/index.ts';
import { ErrorCode, errorResponse, type Input } from '../../wire/index.ts';
import { TxnOffsetCommit, TxnOffsetCommitRequest, TxnOffsetCommitResponse } from '../../wire/messages/index.ts';
import { mergeTopics, resolveTopics } from '../coordinators/committed-topics.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { route, type RequestContext, type Route } from '../route.ts';
import type { Membership, TransactionMembership } from '../coordinators/transaction-membership.ts';

const FIRST_WITH_LOADING = 2;
const FIRST_ABORTABLE = 4;
const FIRST_ADDING = 5;
const FIRST_BY_TOPIC_ID = 6;

type TopicAnswer = Input<typeof TxnOffsetCommitResponse>['topics'][number];

interface Services {
  readonly groups: GroupCoordinator;
  readonly replicas: Replicas;
  readonly membership: TransactionMembership;
  readonly image: () => MetadataImage;
}

export function txnOffsetCommit(services: Services): Route {
  return route(TxnOffsetCommit, { versions: [0, 6] }, async (request, context) => {
    const byId = context.version >= FIRST_BY_TOPIC_ID;
    const { known, unknown } = resolveTopics(services.image(), request.topics, byId);
    const stored = known.length > 0 ? await commit(services, { ...request, topics: known }, context) : [];
    return { topics: mergeTopics(unknown, stored, byId) };
  });
}

async function commit(
  services: Services,
  request: TxnOffsetCommitRequest,
  context: RequestContext,
): Promise<TopicAnswer[]> {
  const { groups, membership, replicas } = services;
  const { transactionalId, producerId, producerEpoch, groupId } = request;
  const errorForAll = (errorCode: number): TopicAnswer[] => [
    ...errorResponse(TxnOffsetCommit, context.version, request, errorForVersion(errorCode, context.version)).topics,
  ];
  if (groupId === '') return errorForAll(ErrorCode.INVALID_GROUP_ID);
  const partition = groups.partitionOf(groupId);
  const leader = replicas.leader(groups.topic, partition);
  if (typeof leader === 'number') return errorForAll(ErrorCode.NOT_COORDINATOR);

  const kind = membershipOf(context.version);
  const batch = { producerId, producerEpoch, baseSequence: -1, raisesEpochs: kind === 'add' };
  const needsVerification = membership.isNeeded(kind);
  const verification = (): VerificationGuard | undefined =>
    needsVerification ? leader.log.producerChecks.startVerification(batch) : undefined;
  const guard = verification();
  if (guard !== undefined) {
    const partitions = new Map([[groups.topic, new Set([partition])]]);
    const errors = await membership.check({ transactionalId, producerId, producerEpoch }, partitions, kind);
    const errorCode = errors.get(groups.topic)?.get(partition) ?? ErrorCode.NONE;
    if (errorCode !== ErrorCode.NONE) return errorForAll(errorCode);
  }
  // A marker can end the transaction during the coordinator's check, and while the request waits in the shard's queue.
  const checkProducer = (): number => {
    const refusal = leader.log.producerChecks.checkProducer(producerId, producerEpoch);
    if (refusal !== ErrorCode.NONE) return refusal;
    const now = verification();
    if (now === undefined || now === guard) return ErrorCode.NONE;
    // A replica that has become a follower can lose its guards too. INVALID_TXN_STATE would end the producer.
    const hasMoved = replicas.leader(groups.topic, partition) !== leader;
    return hasMoved ? ErrorCode.NOT_COORDINATOR : ErrorCode.INVALID_TXN_STATE;
  };
  const answer = await groups.request('txnOffsetCommit', groupId, request, context, checkProducer);
  return typeof answer === 'number' ? errorForAll(answer) : [...answer.topics];
}

function membershipOf(version: number): Membership {
  if (version >= FIRST_ADDING) return 'add';
  return version >= FIRST_ABORTABLE ? 'verify, abortable' : 'verify';
}

/** Producers of earlier releases stop after NETWORK_EXCEPTION, which means that the transaction coordinator did not answer. */
function errorForVersion(errorCode: number, version: number): number {
  if (errorCode !== ErrorCode.COORDINATOR_LOAD_IN_PROGRESS && errorCode !== ErrorCode.NETWORK_EXCEPTION)
    return errorCode;
  return version < FIRST_WITH_LOADING ? ErrorCode.COORDINATOR_NOT_AVAILABLE : ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
}
