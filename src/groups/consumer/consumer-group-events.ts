import { groupWith, newConsumerGroup, stateOf, type ConsumerGroupState, type Group } from './consumer-group.ts';
import type { ConsumerGroupRecord } from './consumer-group-records.ts';
import type { Member } from './consumer-member.ts';
import type { Transition } from '../group-kind.ts';
import type { Step } from '../step.ts';

export function consumerTransition(
  step: Step,
  groupId: string,
  before: Group | undefined,
  records: readonly ConsumerGroupRecord[],
): Transition {
  const wasClassic = (step.hard.groups.get(groupId)?.metadata?.members.length ?? 0) > 0;
  const from = before === undefined ? (wasClassic ? 'Stable' : 'Empty') : stateOf(before);
  return { from, ...stateAfter(before ?? newConsumerGroup(), records) };
}

/** Copies only the members that change: a group may have thousands of members, and each member writes records. */
function stateAfter(
  group: Group,
  records: readonly ConsumerGroupRecord[],
): { readonly to: ConsumerGroupState; readonly generation: number } {
  const changed = new Map<string, Member>();
  const changedIds = new Set<string>();
  for (const record of records) {
    if (record.type !== 'consumerGroupMember' && record.type !== 'consumerGroupMemberAssignment') continue;
    changedIds.add(record.memberId);
    const member = group.members.get(record.memberId);
    if (member !== undefined) changed.set(record.memberId, member);
  }
  const after = groupWith({ ...group, members: changed, targets: new Map(), regexes: new Map() }, records);
  const members = {
    size: group.members.size - changed.size + after.members.size,
    *values(): Generator<Member> {
      yield* after.members.values();
      for (const member of group.members.values()) if (!changedIds.has(member.memberId)) yield member;
    },
  };
  const { groupEpoch, assignmentEpoch } = after;
  return { to: stateOf({ groupEpoch, assignmentEpoch, members }), generation: groupEpoch };
}
