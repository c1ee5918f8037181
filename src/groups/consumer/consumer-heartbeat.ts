/** ConsumerGroupHeartbeat 0-1 (KIP-848; GroupMetadataManager.consumerGroupHeartbeat): joins, heartbeats and leaves. */
import { randomUuid, type Work } from '../../base/index.ts';
import type { RequestId } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { ConsumerGroupHeartbeatRequest } from '../../wire/messages/index.ts';
import { memberAssignmentRecord } from './consumer-group-records.ts';
import {
  STATIC_LEAVE_EPOCH,
  LEAVE_EPOCH,
  subscriptionTo,
  type ConsumerMember,
  type Member,
} from './consumer-member.ts';
import { updateRegexes } from './consumer-regexes.ts';
import {
  consumerGroupFor,
  existingConsumerGroup,
  refusalIfFenced,
  refusalIfFull,
  findMember,
  staticMember,
  unknownMember,
} from './find-member.ts';
import { currentSubscriptions, updateSubscriptions } from './consumer-subscriptions.ts';
import { writeMember } from './consumer-update.ts';
import { restartMemberSession } from './consumer-timeouts.ts';
import { fenceMembers } from './removing-members.ts';
import { mayHaveOtherTopics } from '../modern/timers.ts';
import { GroupChange } from '../group-change.ts';
import type { GroupApis, GroupRequest, RequestContext } from '../group-requests.ts';
import { listPartitions } from '../partitions.ts';
import { isSameOwned, reconcile } from './reconciling.ts';
import { Refusal } from '../refusal.ts';
import { fitIntoRecords, isStorable } from '../storable.ts';
import type { Step } from '../step.ts';
import { updateTarget } from './target-assignment.ts';

type Response = GroupApis['consumerGroupHeartbeat']['response'];

/** The first version in which clients generate their member ids (KIP-1082). */
const FIRST_WITH_CLIENT_MEMBER_IDS = 1;
/** Kafka's error code for a record that can't be written. */
const TOO_LARGE = new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, 'The member metadata is too large to be stored.');
const JOINING_EPOCH = 0;
/** The value of `rebalanceTimeoutMs` for "unchanged since the last heartbeat". */
const UNCHANGED_TIMEOUT = -1;

export function* consumerGroupHeartbeat(
  step: Step,
  requestId: RequestId,
  { request, context }: GroupRequest<'consumerGroupHeartbeat'>,
): Work {
  const change = new GroupChange();
  const outcome = yield* responseTo(step, change, request, context);
  if (outcome instanceof Refusal) {
    const { errorCode, errorMessage } = outcome;
    const response = { errorCode, errorMessage, memberEpoch: 0, heartbeatIntervalMs: 0 };
    step.answer(requestId, 'consumerGroupHeartbeat', response);
    return;
  }
  change.apply(step);
  step.answer(requestId, 'consumerGroupHeartbeat', outcome);
}

function* responseTo(
  step: Step,
  change: GroupChange,
  request: ConsumerGroupHeartbeatRequest,
  context: RequestContext,
): Work<Response | Refusal> {
  const invalid = validate(step, request, context.version);
  if (invalid !== undefined) return invalid;
  if (request.memberEpoch === LEAVE_EPOCH || request.memberEpoch === STATIC_LEAVE_EPOCH)
    return leave(step, change, request);
  return yield* keep(step, change, request, context);
}

/** The checks of GroupCoordinatorService that do not depend on the group. */
function validate(step: Step, request: ConsumerGroupHeartbeatRequest, version: number): Refusal | undefined {
  const { memberId, memberEpoch, groupId, instanceId, rackId, serverAssignor } = request;
  const invalid = (why: string): Refusal => new Refusal(ErrorCode.INVALID_REQUEST, why);
  const isBlank = (text: string | null): boolean => text !== null && text.trim() === '';
  const needsId = version >= FIRST_WITH_CLIENT_MEMBER_IDS || memberEpoch > 0 || memberEpoch === LEAVE_EPOCH;
  if (needsId && isBlank(memberId)) return invalid("MemberId can't be empty.");
  if (isBlank(groupId)) return invalid("GroupId can't be empty.");
  if (isBlank(instanceId)) return invalid("InstanceId can't be empty.");
  if (isBlank(rackId)) return invalid("RackId can't be empty.");
  if (memberEpoch === JOINING_EPOCH) {
    if (request.rebalanceTimeoutMs === UNCHANGED_TIMEOUT)
      return invalid('RebalanceTimeoutMs must be provided in first request.');
    if (request.topicPartitions?.length !== 0) return invalid('TopicPartitions must be empty when (re-)joining.');
    if (request.subscribedTopicNames === null && request.subscribedTopicRegex === null)
      return invalid('Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.');
  } else if (memberEpoch === STATIC_LEAVE_EPOCH) {
    if (instanceId === null) return invalid("InstanceId can't be null.");
  } else if (memberEpoch < STATIC_LEAVE_EPOCH) return invalid('MemberEpoch is invalid.');
  const { assignors } = step.config.consumer;
  if (serverAssignor !== null && !assignors.some((each) => each === serverAssignor))
    return new Refusal(
      ErrorCode.UNSUPPORTED_ASSIGNOR,
      `ServerAssignor ${serverAssignor} is not supported. Supported assignors: ${[...assignors].sort().join(', ')}.`,
    );
  const texts = [
    groupId,
    memberId,
    instanceId,
    rackId,
    request.subscribedTopicRegex,
    ...(request.subscribedTopicNames ?? []),
  ];
  return texts.every((text) => isStorable(text ?? '')) ? undefined : TOO_LARGE;
}

function* keep(
  step: Step,
  change: GroupChange,
  request: ConsumerGroupHeartbeatRequest,
  context: RequestContext,
): Work<Response | Refusal> {
  const { groupId, instanceId, memberEpoch } = request;
  const isJoining = memberEpoch === JOINING_EPOCH;
  const found = consumerGroupFor(step, change, groupId, isJoining);
  if (found instanceof Refusal) return found;
  const full = refusalIfFull(step, found, request.memberId);
  if (full !== undefined) return full;
  const memberId = request.memberId === '' ? randomUuid(step.environment.random) : request.memberId;
  const reported = { memberEpoch, owned: request.topicPartitions };
  const current = findMember(step, change, found, { groupId, memberId, instanceId, isJoining, reported });
  if (current instanceof Refusal) return current;

  const { group, member: before } = current;
  const update = { before, after: updated(before, request, context) };
  const haveNamesChanged = writeMember(change, groupId, update);
  const regexes = updateRegexes(step, change, { groupId, group, update, context });
  if (regexes instanceof Refusal) return regexes;
  const hasChanged = haveNamesChanged || regexes === 'resolved';
  const subscriptions =
    hasChanged || mayHaveOtherTopics(step, groupId)
      ? updateSubscriptions(step, change, { groupId, group, update, hasChanged })
      : currentSubscriptions(group);
  const target = yield* updateTarget(step, change, { groupId, group, update, subscriptions });
  const after = reconcile(step, change, {
    groupId,
    group,
    member: update.after,
    target,
    hasSubscriptionChanged: haveNamesChanged || regexes !== 'unchanged',
    reported: request.topicPartitions,
  });
  if (after instanceof Refusal) return after;
  change.onApply(() => restartMemberSession(step, groupId, memberId));
  if (!fitIntoRecords(change.records, step.config.maxRecordBytes)) return TOO_LARGE;

  const saysAll =
    request.rebalanceTimeoutMs !== UNCHANGED_TIMEOUT &&
    (request.subscribedTopicNames !== null || request.subscribedTopicRegex !== null) &&
    request.topicPartitions !== null;
  const wantsAssignment = isJoining || saysAll || !isSameOwned(before.assigned, after.assigned);
  return {
    errorCode: ErrorCode.NONE,
    memberId,
    memberEpoch: after.memberEpoch,
    heartbeatIntervalMs: step.config.consumer.heartbeatIntervalMs(groupId),
    assignment: wantsAssignment ? { topicPartitions: listPartitions(after.assigned) } : null,
  };
}

/** The member updated from the request; null fields leave the member's values unchanged. */
function updated(member: Member, request: ConsumerGroupHeartbeatRequest, context: RequestContext): Member {
  const { instanceId, rackId, rebalanceTimeoutMs, serverAssignor, subscribedTopicNames, subscribedTopicRegex } =
    request;
  const after: Partial<ConsumerMember> = {
    instanceId: instanceId ?? member.instanceId,
    rackId: rackId ?? member.rackId,
    rebalanceTimeoutMs: rebalanceTimeoutMs === UNCHANGED_TIMEOUT ? member.rebalanceTimeoutMs : rebalanceTimeoutMs,
    serverAssignor: serverAssignor ?? member.serverAssignor,
    subscribedTopicNames:
      subscribedTopicNames === null ? member.subscribedTopicNames : subscriptionTo(subscribedTopicNames),
    subscribedTopicRegex: subscribedTopicRegex ?? member.subscribedTopicRegex,
    clientId: context.clientId,
    clientHost: context.clientHost,
    classic: null,
  };
  return { ...member, ...after };
}

function leave(
  step: Step,
  change: GroupChange,
  { groupId, memberId, instanceId, memberEpoch }: ConsumerGroupHeartbeatRequest,
): Response | Refusal {
  const group = existingConsumerGroup(step, groupId);
  if (group instanceof Refusal) return group;
  const response = { errorCode: ErrorCode.NONE, memberId, memberEpoch, heartbeatIntervalMs: 0 };
  const leave = (member: Member): void => {
    const members = [{ memberId: member.memberId, clientReason: null }];
    fenceMembers(step, change, { groupId, group, leaving: [member], reason: { kind: 'membersLeft', members } });
  };
  if (instanceId === null) {
    const member = group.members.get(memberId);
    if (member === undefined) return unknownMember(`Member ${memberId} is not a member of group ${groupId}.`);
    leave(member);
    return response;
  }
  const member = staticMember(group, instanceId);
  if (member === undefined) return unknownMember(`Instance id ${instanceId} is unknown.`);
  const fenced = refusalIfFenced(member, memberId, instanceId);
  if (fenced !== undefined) return fenced;
  if (memberEpoch === STATIC_LEAVE_EPOCH) {
    change.write(memberAssignmentRecord(groupId, leftTemporarily(member)));
    change.onApply(() => step.reasons.set(groupId, { kind: 'staticMemberStopped', memberId: member.memberId }));
  } else leave(member);
  return response;
}

/** A static member that leaves temporarily: it keeps its partitions for its replacement until its session expires. */
function leftTemporarily(member: Member): Member {
  const assigned = [...member.assigned].map(
    ([topicId, partitions]) => [topicId, new Map([...partitions.keys()].map((partition) => [partition, 0]))] as const,
  );
  return { ...member, memberEpoch: STATIC_LEAVE_EPOCH, assigned: new Map(assigned), pendingRevocation: new Map() };
}
