import type { RequestId } from '../coordinator/index.ts';
import { ErrorCode } from '../wire/index.ts';
import type { GroupRequest } from './group-requests.ts';
import type { Step } from './step.ts';

/** ListGroups 0-5. Filters ignore case; an unknown state or type matches no group. */
export function listGroups(step: Step, requestId: RequestId, { request }: GroupRequest<'listGroups'>): void {
  const states = new Set(request.statesFilter.map((state) => state.trim().toLowerCase()));
  // Kafka's filter has another name for this state of streams groups.
  if (states.has('not_ready')) states.add('notready');
  const types = new Set(request.typesFilter.map((type) => type.toLowerCase()));
  const groups = [];
  for (const groupId of step.hard.groups.keys()) {
    const group = step.find(groupId);
    if (group === undefined || (types.size > 0 && !types.has(group.type))) continue;
    const groupState = group.state();
    if (states.size === 0 || states.has(groupState.toLowerCase()))
      groups.push({ groupId, protocolType: group.protocolType, groupState, groupType: group.type });
  }
  step.answer(requestId, 'listGroups', { errorCode: ErrorCode.NONE, groups });
}
