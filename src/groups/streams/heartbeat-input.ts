/** Validates a heartbeat against its group and works out what it changes, without changing anything. */
import type { StreamsGroupHeartbeatRequest } from '../../wire/messages/index.ts';
import type { GroupChange } from '../group-change.ts';
import type { RequestContext } from '../group-requests.ts';
import { metadataHash } from '../modern/metadata-hash.ts';
import { mayHaveOtherTopics } from '../modern/timers.ts';
import { Refusal } from '../refusal.ts';
import type { Step } from '../step.ts';
import { configureTopology, malformed } from './configured-topology.ts';
import { existingGroup, findMember, groupToJoin, storedGroup, type FoundMember } from './find-member.ts';
import {
  invalidRequest,
  offsetsIn,
  refusalOfTasks,
  reportedIn,
  TOO_LARGE,
  UNCHANGED_TIMEOUT,
} from './heartbeat-checks.ts';
import type { Reported } from './reconciling.ts';
import type { Group } from './streams-group.ts';
import { JOINING_EPOCH, type MemberMetadata } from './streams-member.ts';
import { memoryOf, newMemory, type ReportedOffsets, type StreamsMemory } from './streams-memory.ts';
import { memberRecord, streamsRecordFormat, type StreamsRecord } from './streams-records.ts';
import { compareTexts } from './tasks.ts';
import { hasDuplicates, requiredTopics, type Topology } from './topology.ts';
import { WireError } from '../../wire/index.ts';

type Request = StreamsGroupHeartbeatRequest;
type Configured = NonNullable<StreamsMemory['configured']>;

/** Upper bound for the headers of a batch and a record. */
const OVERHEAD_BYTES = 128;

export interface Heartbeat extends FoundMember {
  readonly request: Request;
  readonly group: Group;
  readonly memory: StreamsMemory;
  /** The member's metadata with the request's changes; the same object if there are none. */
  readonly metadata: MemberMetadata;
  readonly topology: Topology;
  readonly configured: Configured;
  readonly reported: Reported;
  readonly offsets: ReportedOffsets;
}

export function readHeartbeat(
  step: Step,
  change: GroupChange,
  request: Request,
  context: RequestContext,
): Heartbeat | Refusal {
  const { groupId, memberEpoch } = request;
  const group =
    memberEpoch === JOINING_EPOCH ? groupToJoin(step, change, request) : existingGroup(step, groupId, 'Streams group');
  if (group instanceof Refusal) return group;
  const reported = reportedIn(request);
  const found = findMember(group, request, reported);
  if (found instanceof Refusal) return found;
  const metadata = updatedMetadata(found.member.metadata, request, context);
  if (metadata !== found.member.metadata) {
    if (hasDuplicates(metadata.clientTags.map(({ key }) => key))) return malformed('A client tag is listed twice.');
    if (!fits(step, memberRecord(groupId, { ...found.member, metadata }))) return TOO_LARGE;
  }
  const topology = topologyOf(step, group, request);
  if (topology instanceof Refusal) return topology;
  // As in Kafka, the heartbeat that creates a group leaves only records behind.
  const memory = storedGroup(step, groupId) === undefined ? newMemory() : memoryOf(step, groupId);
  const configured = configuredTopology(step, groupId, topology, memory);
  if (configured instanceof Refusal) return configured;
  const offsets = refusalOfTasks(configured, reported) ?? updatedOffsets(memory, request);
  if (offsets instanceof Refusal) return offsets;
  return { ...found, request, group, memory, metadata, topology, configured, reported, offsets };
}

function fits({ config }: Step, record: StreamsRecord): boolean {
  try {
    const { key, value } = streamsRecordFormat.write(record);
    return OVERHEAD_BYTES + key.length + (value?.length ?? 0) <= config.maxRecordBytes;
  } catch (error) {
    // Decoding replaces each invalid byte by three bytes, so a string of a request can be too long for a record.
    if (error instanceof WireError) return false;
    throw error;
  }
}

/** Null fields leave the member's values unchanged, except that a member that joins without an endpoint has none. */
function updatedMetadata(before: MemberMetadata, request: Request, context: RequestContext): MemberMetadata {
  const { rebalanceTimeoutMs, userEndpoint, memberEpoch } = request;
  const after: MemberMetadata = {
    instanceId: request.instanceId ?? before.instanceId,
    rackId: request.rackId ?? before.rackId,
    clientId: context.clientId,
    clientHost: context.clientHost,
    rebalanceTimeoutMs: rebalanceTimeoutMs === UNCHANGED_TIMEOUT ? before.rebalanceTimeoutMs : rebalanceTimeoutMs,
    topologyEpoch: request.topology?.epoch ?? before.topologyEpoch,
    processId: request.processId ?? before.processId,
    userEndpoint: memberEpoch === JOINING_EPOCH ? userEndpoint : (userEndpoint ?? before.userEndpoint),
    clientTags: request.clientTags?.toSorted((a, b) => compareTexts(a.key, b.key)) ?? before.clientTags,
  };
  return isSame(before, after) ? before : after;
}

/** Compares parts of messages, whose fields are in the same order in requests and records. */
export const isSame = (a: unknown, b: unknown): boolean => a === b || JSON.stringify(a) === JSON.stringify(b);

/** The first member sets the topology. Later ones must have the same, or an older epoch. */
function topologyOf(step: Step, group: Group, { groupId, topology: sent }: Request): Topology | Refusal {
  if (sent === null) return group.topology ?? malformed('The group has no topology.');
  if (sent.epoch < 0) return malformed('The topology epoch is negative.');
  if (hasDuplicates(sent.subtopologies.map(({ subtopologyId }) => subtopologyId)))
    return malformed('A subtopology id is listed twice.');
  if (group.topology === undefined)
    return fits(step, { type: 'streamsGroupTopology', groupId, value: sent }) ? sent : TOO_LARGE;
  const sorted = ({ epoch, subtopologies }: Topology): Topology => ({
    epoch,
    subtopologies: subtopologies.toSorted((a, b) => compareTexts(a.subtopologyId, b.subtopologyId)),
  });
  return group.topology.epoch > sent.epoch || isSame(sorted(group.topology), sorted(sent))
    ? group.topology
    : invalidRequest('Topology updates are not supported yet.');
}

function configuredTopology(
  step: Step,
  groupId: string,
  topology: Topology,
  { configured: known }: StreamsMemory,
): Configured | Refusal {
  if (known !== undefined && !mayHaveOtherTopics(step, groupId)) return known;
  const image = step.environment.image();
  const hash = metadataHash(requiredTopics(topology), image);
  if (known?.metadataHash === hash) return known;
  const configured = configureTopology(topology, image.topics);
  return configured instanceof Refusal ? configured : { ...configured, metadataHash: hash };
}

function updatedOffsets(memory: StreamsMemory, request: Request): ReportedOffsets | Refusal {
  const [current, end] = [offsetsIn(request.taskOffsets), offsetsIn(request.taskEndOffsets)];
  if (current instanceof Refusal) return current;
  if (end instanceof Refusal) return end;
  const before = memory.offsets.get(request.memberId);
  return { current: current ?? before?.current, end: end ?? before?.end };
}
