/** StreamsGroupHeartbeat 0-1 (KIP-1071; GroupMetadataManager.streamsGroupHeartbeat): joins, heartbeats and leaves. */
import type { Work } from '../../base/index.ts';
import type { RequestId } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { GroupChange } from '../group-change.ts';
import type { GroupChangeReason } from '../group-events.ts';
import type { GroupApis, GroupRequest } from '../group-requests.ts';
import { mayAssign } from '../modern/modern-group.ts';
import { cancelTimer, isTimerRunning, softStateOf, startTimer } from '../modern/timers.ts';
import { Refusal } from '../refusal.ts';
import type { Step } from '../step.ts';
import { partitionsByEndpoint } from './endpoints.ts';
import { refusalOfRequest } from './heartbeat-checks.ts';
import { isSame, readHeartbeat, type Heartbeat } from './heartbeat-input.ts';
import { reconcile, type Target } from './reconciling.ts';
import { forgetMember, leave } from './removing-members.ts';
import { NOT_VALIDATED, type Group } from './streams-group.ts';
import { JOINING_EPOCH, MemberState, type Member } from './streams-member.ts';
import { memberAssignmentRecord, memberRecord, memberTargetRecord, memberTombstones } from './streams-records.ts';
import { StreamsStatus, type Status } from './streams-requests.ts';
import { assignmentConfigs, assignTasks, initialDelay } from './target-assignment.ts';
import { assignmentOf, isSameAssignment, listAssignment, NO_TASKS } from './tasks.ts';

type Response = GroupApis['streamsGroupHeartbeat']['response'];

const EMPTY: Response = {
  errorCode: ErrorCode.NONE,
  memberId: '',
  memberEpoch: 0,
  heartbeatIntervalMs: 0,
  acceptableRecoveryLagLegacy: 0,
  taskOffsetIntervalMs: 0,
  endpointInformationEpoch: 0,
  status: [],
};

export function* streamsGroupHeartbeat(
  step: Step,
  requestId: RequestId,
  heartbeat: GroupRequest<'streamsGroupHeartbeat'>,
): Work {
  const { memberId, memberEpoch } = heartbeat.request;
  const outcome =
    refusalOfRequest(heartbeat.request) ??
    (memberEpoch < 0
      ? (leave(step, heartbeat.request) ?? { ...EMPTY, memberId, memberEpoch })
      : yield* keep(step, heartbeat));
  const response =
    outcome instanceof Refusal
      ? { ...EMPTY, errorCode: outcome.errorCode, errorMessage: outcome.errorMessage }
      : outcome;
  step.answer(requestId, 'streamsGroupHeartbeat', response);
}

function* keep(step: Step, { request, context }: GroupRequest<'streamsGroupHeartbeat'>): Work<Response | Refusal> {
  const { groupId, memberId } = request;
  const change = new GroupChange();
  const heartbeat = readHeartbeat(step, change, request, context);
  if (heartbeat instanceof Refusal) return heartbeat;
  const { group, memory, configured, reported } = heartbeat;
  const member = writeMember(step, change, heartbeat);
  const epoch = updateEpoch(step, change, heartbeat);
  const delay = delayOf(step, change, heartbeat, epoch.groupEpoch);
  const target = yield* updateTarget(step, change, heartbeat, { epoch, member, isDelayed: delay !== undefined });
  yield;
  const after = reconcile(group, member, target, reported);
  if (after instanceof Refusal) return after;
  yield;
  if (!isSameProgress(member, after)) writeAssignment(step, change, groupId, after);
  yield;

  change.apply(step);
  startTimer(
    step,
    { type: 'streams', groupId, memberId, timer: 'session' },
    step.config.streams.sessionTimeoutMs(groupId),
  );
  softStateOf(step, groupId).topics = step.environment.image().topics;
  memory.configured = configured;
  memory.offsets.set(memberId, heartbeat.offsets);
  if (request.shutdownApplication) memory.shutdownBy ??= memberId;
  return { ...responseTo(step, heartbeat, after), status: statusOf(step, heartbeat, delay, context.version) };
}

/** Writes the member's changed metadata, and a static member's takeover. Returns the member with that metadata. */
function writeMember(step: Step, change: GroupChange, heartbeat: Heartbeat): Member {
  const { group, member, metadata, replacedId, request } = heartbeat;
  const { groupId, memberId } = request;
  if (replacedId !== undefined) {
    change.write(
      ...memberTombstones(groupId, replacedId),
      memberRecord(groupId, member),
      memberTargetRecord(groupId, memberId, listAssignment(group.targets.get(replacedId) ?? NO_TASKS)),
      memberAssignmentRecord(groupId, member),
    );
    change.onApply(() => {
      forgetMember(step, groupId, replacedId);
      step.reasons.set(groupId, { kind: 'memberReplaced', memberId, replacedId, clientReason: null });
    });
  }
  if (metadata === member.metadata) return member;
  change.write(memberRecord(groupId, { ...member, metadata }));
  return { ...member, metadata };
}

type Epoch = Pick<Group, 'groupEpoch' | 'facts'>;

/** Increases the group epoch if the member, the topics or the configs require a new assignment. */
function updateEpoch(step: Step, change: GroupChange, heartbeat: Heartbeat): Epoch {
  const { group, topology, configured, request } = heartbeat;
  const { groupId } = request;
  if (group.topology === undefined) change.write({ type: 'streamsGroupTopology', groupId, value: topology });
  const { metadataHash } = configured;
  const facts = {
    ...group.facts,
    validatedTopologyEpoch: configured.problem === undefined ? topology.epoch : NOT_VALIDATED,
    lastAssignmentConfigs: assignmentConfigs(step, groupId),
  };
  let reason = reasonOfMember(heartbeat);
  if (metadataHash !== group.metadataHash || facts.validatedTopologyEpoch !== group.facts.validatedTopologyEpoch)
    reason ??= { kind: 'topicsChanged' };
  if (!isSame(facts.lastAssignmentConfigs, group.facts.lastAssignmentConfigs)) reason ??= { kind: 'configsChanged' };
  if (reason === undefined) return group;
  const groupEpoch = group.groupEpoch + 1;
  change.write({ type: 'streamsGroup', groupId, value: { ...facts, epoch: groupEpoch, metadataHash } });
  change.onApply(() => step.reasons.set(groupId, reason));
  return { groupEpoch, facts };
}

/** A static member that restarts with another client id, host or endpoint causes no rebalance. */
const ASSIGNOR_INPUTS = ['topologyEpoch', 'rackId', 'clientTags', 'processId'] as const;

function reasonOfMember({ group, member, metadata, request, replacedId }: Heartbeat): GroupChangeReason | undefined {
  const { memberId, instanceId } = request;
  if (metadata === member.metadata) return undefined;
  if (instanceId !== null && ASSIGNOR_INPUTS.every((name) => isSame(metadata[name], member.metadata[name])))
    return undefined;
  if (replacedId !== undefined) return { kind: 'memberReplaced', memberId, replacedId, clientReason: null };
  return group.members.has(memberId)
    ? { kind: 'memberChanged', memberId }
    : { kind: 'memberJoined', memberId, clientReason: null };
}

/** Returns the config that delays the next assignment, if one does. The first member starts the initial delay. */
function delayOf(
  step: Step,
  change: GroupChange,
  { group, request }: Heartbeat,
  groupEpoch: number,
): string | undefined {
  const { groupId } = request;
  const { streams } = step.config;
  const isWaiting = isTimerRunning(step, initialDelay(groupId));
  const delayMs = isWaiting || group.members.size > 0 ? 0 : streams.initialRebalanceDelayMs(groupId);
  if (delayMs > 0) change.onApply(() => startTimer(step, initialDelay(groupId), delayMs));
  if (isWaiting || delayMs > 0) return 'initial rebalance delay';
  if (group.assignmentEpoch >= groupEpoch) return undefined;
  return mayAssign(group, streams.assignmentIntervalMs(groupId), step.now) ? undefined : 'assignment interval';
}

function* updateTarget(
  step: Step,
  change: GroupChange,
  heartbeat: Heartbeat,
  { epoch, member, isDelayed }: { readonly epoch: Epoch; readonly member: Member; readonly isDelayed: boolean },
): Work<Target> {
  const { group, memory, configured, replacedId, request } = heartbeat;
  const { groupId, memberId } = request;
  if (isDelayed || group.assignmentEpoch >= epoch.groupEpoch)
    return { epoch: group.assignmentEpoch, tasks: group.targets.get(replacedId ?? memberId) ?? NO_TASKS };
  const { targets, records } = yield* assignTasks(step, {
    groupId,
    group: { ...epoch, targets: replacedId === undefined ? group.targets : withoutTarget(group, memberId) },
    members: membersWith(heartbeat, member),
    topology: configured,
    offsets: new Map(memory.offsets).set(memberId, heartbeat.offsets),
  });
  for (const record of records) change.write(record);
  return { epoch: epoch.groupEpoch, tasks: assignmentOf(targets.get(memberId)) };
}

/** The takeover has overwritten the stored target of this member id, so the new one must be written in any case. */
const withoutTarget = ({ targets }: Group, memberId: string): Group['targets'] =>
  new Map([...targets].filter(([id]) => id !== memberId));

/** The group's members after this heartbeat; its sender is the last. */
const membersWith = ({ group, replacedId }: Heartbeat, member: Member): Member[] => [
  ...[...group.members.values()].filter(({ memberId }) => memberId !== member.memberId && memberId !== replacedId),
  member,
];

const isSameProgress = (a: Member, b: Member): boolean =>
  a.memberEpoch === b.memberEpoch &&
  a.previousMemberEpoch === b.previousMemberEpoch &&
  a.state === b.state &&
  isSameAssignment(a.assigned, b.assigned) &&
  isSameAssignment(a.revoking, b.revoking);

function writeAssignment(step: Step, change: GroupChange, groupId: string, member: Member): void {
  change.write(memberAssignmentRecord(groupId, member));
  change.onApply(() => updateRebalanceTimeout(step, groupId, member));
}

/** A member that does not revoke its tasks within its rebalance timeout is removed. */
export function updateRebalanceTimeout(step: Step, groupId: string, member: Member): void {
  const { memberId, memberEpoch, metadata, state } = member;
  const key = { type: 'streams', groupId, memberId, timer: 'rebalance' } as const;
  if (state === MemberState.unrevokedTasks) startTimer(step, key, metadata.rebalanceTimeoutMs, memberEpoch);
  else cancelTimer(step, key);
}

/** Lists the tasks only if they have changed, and the endpoints only if the member's are outdated. */
function responseTo(step: Step, heartbeat: Heartbeat, after: Member): Response {
  const { member: before, memory, configured, request } = heartbeat;
  const { groupId, memberId } = request;
  const { streams } = step.config;
  const haveTasksChanged = !isSameAssignment(before.assigned, after.assigned);
  const { userEndpoint } = after.metadata;
  if (!isSame(before.metadata.userEndpoint, userEndpoint) || (haveTasksChanged && userEndpoint !== null))
    memory.endpointEpoch++;
  return {
    ...EMPTY,
    memberId,
    memberEpoch: after.memberEpoch,
    heartbeatIntervalMs: streams.heartbeatIntervalMs(groupId),
    taskOffsetIntervalMs: streams.taskOffsetIntervalMs(groupId),
    acceptableRecoveryLag: streams.acceptableRecoveryLag(groupId),
    ...((request.memberEpoch === JOINING_EPOCH || haveTasksChanged) && listAssignment(after.assigned)),
    endpointInformationEpoch: step.hard.groups.has(groupId) ? memory.endpointEpoch : 0,
    partitionsByUserEndpoint:
      memory.endpointEpoch === request.endpointInformationEpoch
        ? null
        : partitionsByEndpoint(membersWith(heartbeat, after), configured, step.environment.image().topics),
    missingTopics: configured.missingTopics,
  };
}

const FIRST_WITH_TAG_STATUS = 1;

function statusOf(step: Step, heartbeat: Heartbeat, delay: string | undefined, version: number): Status[] {
  const { metadata, topology, configured, memory, request } = heartbeat;
  const status: Status[] = [];
  const add = (statusCode: number, statusDetail: string): void => void status.push({ statusCode, statusDetail });
  if (metadata.topologyEpoch < topology.epoch)
    add(
      StreamsStatus.staleTopology,
      `The member's topology epoch ${metadata.topologyEpoch} is behind the group's topology epoch ${topology.epoch}.`,
    );
  if (delay !== undefined) add(StreamsStatus.assignmentDelayed, `Assignment delayed due to the configured ${delay}.`);
  if (configured.problem !== undefined) status.push(configured.problem);
  if (memory.shutdownBy !== undefined)
    add(
      StreamsStatus.shutdownApplication,
      `Streams group member ${memory.shutdownBy} encountered a fatal error and requested a shutdown for the entire application.`,
    );
  const missingTags = step.config.streams
    .rackAwareTags(request.groupId)
    .filter((tag) => !metadata.clientTags.some(({ key }) => key === tag));
  if (missingTags.length > 0 && version >= FIRST_WITH_TAG_STATUS)
    add(
      StreamsStatus.missingClientTags,
      `Missing required client tags for rack-aware standby assignment: [${missingTags.join(', ')}]. Configure them via 'client.tag.<tagKey>' in your Streams config.`,
    );
  return status;
}
