import type { GroupEvent } from './group-events.ts';
import { isModernRecord } from './group-records.ts';
import { groupTypeOf, modernKind } from './kinds.ts';
import type { ModernRecord } from './modern/modern-group.ts';
import type { Step } from './step.ts';

/** State changes of modern groups in a step. The state is not stored, it is derived from the step's records. */
export function modernGroupEvents(step: Step): GroupEvent[] {
  if (!step.records.some(isModernRecord)) return [];
  const byGroup = new Map<string, [ModernRecord, ...ModernRecord[]]>();
  for (const record of step.records) {
    if (!isModernRecord(record)) continue;
    const ofGroup = byGroup.get(record.groupId);
    if (ofGroup === undefined) byGroup.set(record.groupId, [record]);
    else ofGroup.push(record);
  }
  return [...byGroup].flatMap(([groupId, records]) => eventOf(step, groupId, records) ?? []);
}

function eventOf(
  step: Step,
  groupId: string,
  records: readonly [ModernRecord, ...ModernRecord[]],
): GroupEvent | undefined {
  const type = groupTypeOf(records[0]);
  // The group is deleted or converted.
  if (records.some((record) => record.value === null && record.type === `${type}Group`)) return undefined;
  const before = step.modernGroup(groupId);
  const { from, to, generation } = modernKind(type).transition(step, groupId, before, records);
  const cause = step.reasons.get(groupId);
  if (from === to && generation === before?.groupEpoch && cause === undefined) return undefined;
  const reason = cause ?? { kind: to === 'Stable' ? 'membersReconciled' : 'partitionsAssigned' };
  return { type, groupId, from, to, generation, reason };
}
