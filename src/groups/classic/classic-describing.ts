/** DescribeGroups 0-6. */
import type { RequestId } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { GroupApis, GroupRequest } from '../group-requests.ts';
import type { Step } from '../step.ts';
import type { ClassicGroup, Member } from './classic-group.ts';

type Described = GroupApis['describeGroup']['response'];

const NOTHING = Buffer.alloc(0);

export function describeGroup(
  step: Step,
  requestId: RequestId,
  { request, context }: GroupRequest<'describeGroup'>,
): void {
  const { groupId } = request;
  const group = step.group(groupId);
  const described = group === undefined ? notFound(step, groupId, context.version) : describe(group);
  step.answer(requestId, 'describeGroup', described);
}

/** Before version 6 the response shows a missing or non-classic group as Dead, without an error. */
function notFound(step: Step, groupId: string, version: number): Described {
  const dead = { groupId, groupState: 'Dead', protocolType: '', protocolData: '', members: [] };
  const isThere = step.modernGroup(groupId) !== undefined;
  const errorMessage = isThere ? `Group ${groupId} is not a classic group.` : `Group ${groupId} not found.`;
  if (version < 6) return { ...dead, errorCode: ErrorCode.NONE };
  return { ...dead, errorCode: ErrorCode.GROUP_ID_NOT_FOUND, errorMessage };
}

function describe(group: ClassicGroup): Described {
  const { groupId, state, protocolType, protocolName } = group;
  // The protocol is selected only when the join phase is over.
  const isStable = state === 'Stable';
  return {
    errorCode: ErrorCode.NONE,
    groupId,
    groupState: state,
    protocolType: protocolType ?? '',
    protocolData: isStable ? (protocolName ?? '') : '',
    members: [...group.members.values()].map((member) =>
      describeMember(member, isStable ? group.metadataOf(member) : NOTHING),
    ),
  };
}

function describeMember(member: Member, memberMetadata: Buffer): Described['members'][number] {
  const { memberId, groupInstanceId, clientId, clientHost, assignment } = member;
  return { memberId, groupInstanceId, clientId, clientHost, memberMetadata, memberAssignment: assignment };
}
