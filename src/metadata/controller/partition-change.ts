import type { MetadataRecord } from '../record.ts';
import { NO_LEADER_CHANGE, RECOVERING, type Partition, type Topic } from '../topics.ts';
import type { ControllerContext } from './context.ts';
import { electedLeader, targetLastKnown, type ElectionOptions } from './elections.ts';
import { defaultDirectory } from './placement.ts';
import { completedReassignment } from './reassignment.ts';

/** The intended changes of a partition; omitted fields do not change. A new leader is elected if the current one cannot lead. */
export interface PartitionTarget extends ElectionOptions {
  readonly isr?: readonly number[];
  readonly replicas?: readonly number[];
  readonly addingReplicas?: readonly number[];
  readonly removingReplicas?: readonly number[];
  readonly leaderRecoveryState?: number;
}

/**
 * Returns the record for the changes, or undefined if nothing changes. Follows Kafka's PartitionChangeBuilder,
 * including eligible leader replicas (KIP-966). Completes a reassignment when its new replicas are in sync.
 */
export function changePartition(
  context: ControllerContext,
  topic: Topic,
  partition: Partition,
  target: PartitionTarget,
): MetadataRecord | undefined {
  const wanted = {
    replicas: target.replicas ?? partition.replicas,
    addingReplicas: target.addingReplicas ?? partition.addingReplicas,
    removingReplicas: target.removingReplicas ?? partition.removingReplicas,
    isr: target.isr ?? partition.isr,
  };
  const { replicas, addingReplicas, removingReplicas, isr } = completedReassignment(wanted, wanted.isr) ?? wanted;
  const elected = electedLeader(context, topic, partition, { replicas, isr }, target);
  const { leader } = elected;
  const recovery = elected.isUnclean ? RECOVERING : (target.leaderRecoveryState ?? partition.leaderRecoveryState);
  const lastKnown = context.isElrEnabled ? targetLastKnown(partition, leader) : [];
  // If replicas are removed, the record repeats the leader, which raises the leader epoch and so stops them from
  // fetching.
  const losesReplicas = partition.replicas.some((replica) => !replicas.includes(replica));
  const directories = replicas.map((replica) =>
    replica === target.directory?.brokerId
      ? target.directory.directoryId
      : (partition.directories[partition.replicas.indexOf(replica)] ?? defaultDirectory(context, replica)),
  );
  const lists = {
    replicas: ifChanged(replicas, partition.replicas),
    addingReplicas: ifChanged(addingReplicas, partition.addingReplicas),
    removingReplicas: ifChanged(removingReplicas, partition.removingReplicas),
    directories: ifChanged(directories, partition.directories),
    isr: ifChanged(elected.isr, partition.isr),
    eligibleLeaderReplicas: ifChanged(elected.elr, partition.eligibleLeaderReplicas),
    lastKnownElr: ifChanged(lastKnown, partition.lastKnownEligibleLeaderReplicas),
  };
  const ids = {
    partitionId: partition.index,
    topicId: topic.id,
    leader: leader !== partition.leader || losesReplicas ? leader : NO_LEADER_CHANGE,
    leaderRecoveryState: recovery === partition.leaderRecoveryState ? -1 : recovery,
  };
  const isNothing =
    ids.leader === NO_LEADER_CHANGE &&
    ids.leaderRecoveryState === -1 &&
    Object.values(lists).every((list) => list === null);
  return isNothing ? undefined : { type: 'PartitionChangeRecord', value: Object.assign(ids, lists) };
}

/** In the record, null means that the list does not change. */
function ifChanged<Member>(after: readonly Member[], before: readonly Member[]): Member[] | null {
  const isSame = after.length === before.length && after.every((member, place) => member === before[place]);
  return isSame ? null : [...after];
}
