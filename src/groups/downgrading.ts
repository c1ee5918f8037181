/**
 * Converts a consumer group whose members all use the classic protocol to a classic group
 * (ClassicGroup.fromConsumerGroup).
 */
import { ClassicGroup } from './classic/classic-group.ts';
import type { Group } from './consumer/consumer-group.ts';
import { groupTombstones } from './consumer/consumer-group-records.ts';
import type { Member } from './consumer/consumer-member.ts';
import { encodedAssignment } from './consumer/consumer-protocol.ts';
import { forgetGroup } from './modern/timers.ts';
import type { GroupChange } from './group-change.ts';
import type { GroupChangeReason } from './group-events.ts';
import { restartSession } from './classic/members.ts';
import { prepareRebalance } from './classic/rebalancing.ts';
import { fitsIntoRecord } from './storable.ts';
import type { Step } from './step.ts';

/** Whether the group can be converted to a classic group when only these members remain. */
export function mayDowngrade(step: Step, remaining: readonly Member[]): boolean {
  const { migration } = step.config.consumer;
  return (
    remaining.length > 0 &&
    remaining.every(({ classic }) => classic !== null) &&
    migration.downgrade &&
    remaining.length <= step.config.maxSize
  );
}

/**
 * Replaces the consumer group by a classic one. Returns false if it would be too large for a GroupMetadata record.
 * @param rebalance the reason for a rebalance after the conversion; undefined if the assignment is up to date
 */
export function downgrade(
  step: Step,
  change: GroupChange,
  {
    groupId,
    group,
    members,
    rebalance,
  }: { groupId: string; group: Group; members: readonly Member[]; rebalance: GroupChangeReason | undefined },
): boolean {
  const { topics } = step.environment.image();
  const classic = ClassicGroup.ofConsumers(
    groupId,
    group.groupEpoch,
    members.map(({ memberId, instanceId, clientId, clientHost, rebalanceTimeoutMs, classic }) => ({
      memberId,
      groupInstanceId: instanceId,
      clientId,
      clientHost,
      rebalanceTimeoutMs,
      sessionTimeoutMs: classic?.sessionTimeoutMs ?? 0,
      protocols: classic?.supportedProtocols ?? [],
    })),
    step.now,
  );
  for (const member of classic.members.values()) {
    const target = group.targets.get(member.memberId) ?? new Map<string, ReadonlySet<number>>();
    member.assignment = encodedAssignment(target, topics, classic.metadataOf(member));
  }
  if (!fitsIntoRecord(classic, step.config.maxRecordBytes)) return false;
  change.write(...groupTombstones(groupId, group));
  change.write({ type: 'groupMetadata', groupId, value: classic.metadata() });
  change.onApply(() => {
    forgetGroup(step, groupId);
    step.keepInMemory(classic);
    for (const member of classic.members.values()) restartSession(step, member);
    step.report(classic, { kind: 'groupConverted', from: 'consumer', to: 'classic' });
    if (rebalance !== undefined) prepareRebalance(step, classic, rebalance);
  });
  return true;
}
