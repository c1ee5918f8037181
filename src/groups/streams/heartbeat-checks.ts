/** The checks of a StreamsGroupHeartbeat request, in the order of GroupCoordinatorService. */
import { ErrorCode } from '../../wire/index.ts';
import type { StreamsGroupHeartbeatRequest } from '../../wire/messages/index.ts';
import { Refusal } from '../refusal.ts';
import { isStorable } from '../storable.ts';
import { malformed, type ConfiguredTopology } from './configured-topology.ts';
import { invalidTopology } from './partition-counts.ts';
import type { Reported } from './reconciling.ts';
import type { TaskOffsets } from './sticky-assignor.ts';
import { JOINING_EPOCH, STATIC_LEAVE_EPOCH } from './streams-member.ts';
import { ROLES } from './tasks.ts';
import type { Topology } from './topology.ts';

type Request = StreamsGroupHeartbeatRequest;

/** The value of `rebalanceTimeoutMs` for "unchanged since the last heartbeat". */
export const UNCHANGED_TIMEOUT = -1;
/** Deciding the partition counts may take a round for each subtopology. */
const MAX_SUBTOPOLOGIES = 2_000;
/** The key of each task can contain the id. Kafka Streams numbers its subtopologies. */
const MAX_ID_LENGTH = 255;

export const TOO_LARGE = malformed('The member metadata or the topology is too large to be stored.');
export const invalidRequest = (why: string): Refusal => new Refusal(ErrorCode.INVALID_REQUEST, why);

/** The checks that do not depend on the group. */
export function refusalOfRequest(request: Request): Refusal | undefined {
  const { groupId, memberId, instanceId, rackId, memberEpoch, topology } = request;
  if (topology?.subtopologies.some(({ sourceTopicRegex }) => sourceTopicRegex.length > 0) === true)
    return invalidRequest('Regular expressions for source topics are not supported yet.');
  const ids = { MemberId: memberId, GroupId: groupId, InstanceId: instanceId, RackId: rackId };
  for (const [name, id] of Object.entries(ids)) if (id?.trim() === '') return invalidRequest(`${name} can't be empty.`);
  const refusal = memberEpoch === JOINING_EPOCH ? refusalOfJoin(request) : refusalOfMember(request);
  return refusal ?? (isStorable(groupId) && isStorable(memberId) ? undefined : TOO_LARGE);
}

function refusalOfJoin(request: Request): Refusal | undefined {
  const { rebalanceTimeoutMs, topology, activeTasks, standbyTasks, warmupTasks } = request;
  if (rebalanceTimeoutMs === UNCHANGED_TIMEOUT)
    return invalidRequest('RebalanceTimeoutMs must be provided in first request.');
  const lists = { ActiveTasks: activeTasks, StandbyTasks: standbyTasks, WarmupTasks: warmupTasks };
  for (const [name, tasks] of Object.entries(lists))
    if (tasks?.length !== 0) return invalidRequest(`${name} must be empty when (re-)joining.`);
  return topology === null
    ? invalidRequest('Topology must be non-null when (re-)joining.')
    : refusalOfTopology(topology);
}

function refusalOfTopology({ subtopologies }: Topology): Refusal | undefined {
  for (const { name, partitions } of subtopologies.flatMap(({ stateChangelogTopics }) => stateChangelogTopics))
    if (partitions !== 0)
      return invalidTopology(
        `Changelog topic ${name} must have an undefined partition count, but it is set to ${partitions}.`,
      );
  if (subtopologies.length > MAX_SUBTOPOLOGIES)
    return invalidTopology(
      `The topology has ${subtopologies.length} subtopologies; the limit is ${MAX_SUBTOPOLOGIES}.`,
    );
  return subtopologies.some(({ subtopologyId }) => subtopologyId.length > MAX_ID_LENGTH)
    ? invalidTopology(`A subtopology id has more than ${MAX_ID_LENGTH} characters.`)
    : undefined;
}

function refusalOfMember(request: Request): Refusal | undefined {
  const { memberEpoch, instanceId, topology } = request;
  if (memberEpoch === STATIC_LEAVE_EPOCH && instanceId === null) return invalidRequest("InstanceId can't be null.");
  if (memberEpoch < STATIC_LEAVE_EPOCH)
    return invalidRequest(`MemberEpoch is ${memberEpoch}, but must be greater than or equal to -2.`);
  if (new Set(ROLES.map((role) => request[`${role}Tasks`] === null)).size > 1)
    return invalidRequest('If one task-type is non-null, all must be non-null.');
  return topology === null ? undefined : invalidRequest('Topology can only be provided when (re-)joining.');
}

export function reportedIn({ activeTasks: active, standbyTasks: standby, warmupTasks: warmup }: Request): Reported {
  return active === null || standby === null || warmup === null ? undefined : { active, standby, warmup };
}

/** Once the topology is ready, the reported tasks must exist in it. */
export function refusalOfTasks(
  { subtopologies, problem }: ConfiguredTopology,
  reported: Reported,
): Refusal | undefined {
  if (problem !== undefined || reported === undefined) return undefined;
  for (const { subtopologyId, partitions } of ROLES.flatMap((role) => reported[role])) {
    const count = subtopologies.get(subtopologyId)?.taskCount;
    if (count === undefined) return invalidRequest(`Subtopology ${subtopologyId} does not exist in the topology.`);
    const wrong = partitions.find((partition) => partition < 0 || partition >= count);
    if (wrong !== undefined)
      return invalidRequest(
        `Task ${wrong} for subtopology ${subtopologyId} is invalid. Number of tasks for this subtopology: ${count}`,
      );
  }
  return undefined;
}

/** Undefined if the offsets are unchanged. */
export function offsetsIn(listed: Request['taskOffsets']): TaskOffsets | Refusal | undefined {
  if (listed === null) return undefined;
  const offsets = new Map<string, Map<number, number>>();
  for (const { subtopologyId, partition, offset } of listed) {
    const partitions = offsets.get(subtopologyId) ?? new Map<number, number>();
    if (partitions.has(partition))
      return invalidRequest(
        `Task offsets contain a duplicate entry for subtopology ${subtopologyId} and partition ${partition}.`,
      );
    offsets.set(subtopologyId, partitions.set(partition, offset));
  }
  return offsets;
}
