/** StreamsGroupDescribe 0-1: epochs, topology, members and their tasks (StreamsGroup.asDescribedGroup). */
import type { RequestId } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { GroupApis, GroupRequest } from '../group-requests.ts';
import { Refusal } from '../refusal.ts';
import type { Step } from '../step.ts';
import { existingGroup } from './find-member.ts';
import type { TaskOffsets } from './sticky-assignor.ts';
import { stateOf } from './streams-group.ts';
import { memoryOf } from './streams-memory.ts';
import { compareTexts, listAssignment, NO_TASKS } from './tasks.ts';
import type { InternalTopic, Subtopology } from './topology.ts';

type Described = GroupApis['describeStreamsGroup']['response'];

export function describeStreamsGroup(
  step: Step,
  requestId: RequestId,
  { request: { groupId } }: GroupRequest<'describeStreamsGroup'>,
): void {
  step.answer(requestId, 'describeStreamsGroup', describe(step, groupId));
}

function describe(step: Step, groupId: string): Described {
  const group = existingGroup(step, groupId);
  if (group instanceof Refusal) {
    const { errorCode, errorMessage } = group;
    return { errorCode, errorMessage, groupId, groupState: '', groupEpoch: 0, assignmentEpoch: 0, members: [] };
  }
  const { configured, offsets } = memoryOf(step, groupId);
  const { topology, groupEpoch, assignmentEpoch } = group;
  // Only a topology that is ready has the partition counts of its internal topics.
  const isReady = configured !== undefined && configured.problem === undefined;
  const subtopologies = isReady ? [...configured.subtopologies.values()] : (topology?.subtopologies ?? []);
  return {
    errorCode: ErrorCode.NONE,
    groupId,
    groupState: stateOf(group),
    groupEpoch,
    assignmentEpoch,
    assignorName: 'sticky',
    topology: topology === undefined ? null : { epoch: topology.epoch, subtopologies: described(subtopologies) },
    members: [...group.members.values()].map(({ memberId, memberEpoch, metadata, assigned }) => ({
      ...metadata,
      memberId,
      memberEpoch,
      taskOffsets: listOffsets(offsets.get(memberId)?.current),
      taskEndOffsets: listOffsets(offsets.get(memberId)?.end),
      assignment: listAssignment(assigned),
      targetAssignment: listAssignment(group.targets.get(memberId) ?? NO_TASKS),
      isClassic: false,
    })),
  };
}

function described(subtopologies: readonly Subtopology[]): Subtopology[] {
  const byName = (a: InternalTopic, b: InternalTopic): number => compareTexts(a.name, b.name);
  return subtopologies
    .map((each) => ({
      ...each,
      sourceTopics: each.sourceTopics.toSorted(),
      repartitionSinkTopics: each.repartitionSinkTopics.toSorted(),
      stateChangelogTopics: each.stateChangelogTopics.toSorted(byName),
      repartitionSourceTopics: each.repartitionSourceTopics.toSorted(byName),
    }))
    .sort((a, b) => compareTexts(a.subtopologyId, b.subtopologyId));
}

function listOffsets(offsets: TaskOffsets = new Map()): Described['members'][number]['taskOffsets'] {
  return [...offsets]
    .flatMap(([subtopologyId, partitions]) =>
      [...partitions].map(([partition, offset]) => ({ subtopologyId, partition, offset })),
    )
    .sort((a, b) => compareTexts(a.subtopologyId, b.subtopologyId) || a.partition - b.partition);
}
