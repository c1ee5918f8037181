import { NO_LEADER, type Partition, type Topic } from '../topics.ts';
import type { ControllerContext } from './context.ts';
import { directoryOf, isOnline } from '../directories.ts';

/**
 * Which replicas an election may choose: `preferred` the preferred replica, `online` any replica in sync, `unclean` any
 * available replica, which can lose records.
 */
export type Election = 'preferred' | 'online' | 'unclean';

/** The type of election for partitions of a topic that lose their leader. */
export function electionAllowed(context: ControllerContext, topic: string): Election {
  return context.topicConfig(topic).get('unclean.leader.election.enable') ? 'unclean' : 'online';
}

/** The parameters of an election. */
export interface ElectionOptions {
  /** `online` by default. */
  readonly election?: Election;
  /** Replicas that may have lost records in an unclean shutdown, and so are no longer eligible leaders. */
  readonly uncleanShutdown?: readonly number[];
  /** The new log directory (uuid) of a broker's replica. */
  readonly directory?: { readonly brokerId: number; readonly directoryId: string };
  /** Whether a broker can lead. It must also be in the ISR or ELR. */
  readonly isAcceptable: (brokerId: number) => boolean;
}

interface Elected {
  readonly leader: number;
  readonly isUnclean: boolean;
}

/** The new replicas and ISR of a partition. */
interface Membership {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

/** Elects a leader. Returns it with the resulting ISR and eligible leader replicas. */
export function electedLeader(
  context: ControllerContext,
  topic: Topic,
  partition: Partition,
  { replicas, isr }: Membership,
  target: ElectionOptions,
): Elected & { readonly isr: readonly number[]; readonly elr: readonly number[] } {
  const { isElrEnabled } = context;
  const elr = isElrEnabled ? targetElr(context, topic, partition, { replicas, isr }, target.uncleanShutdown ?? []) : [];
  // A replica in an offline directory cannot lead.
  const isAcceptable = (replica: number): boolean => {
    const broker = context.image.brokers.get(replica);
    const directory =
      replica === target.directory?.brokerId ? target.directory.directoryId : directoryOf(partition, replica);
    return broker !== undefined && isOnline(broker, directory) && target.isAcceptable(replica);
  };
  const { leader, isUnclean } = elect(partition, { replicas, isr }, elr, isElrEnabled, { ...target, isAcceptable });
  if (isUnclean) return { leader, isUnclean, isr: [leader], elr: [] };
  if (leader !== NO_LEADER && elr.includes(leader))
    return { leader, isUnclean, isr: [leader], elr: elr.filter((replica) => replica !== leader) };
  // Without ELR, the last member stays in the ISR, so that it can be elected again.
  return { leader, isUnclean, isr: isr.length === 0 && !isElrEnabled ? partition.isr : isr, elr };
}

/**
 * Returns the eligible leader replicas: those that left the ISR when it shrank below the minimum, because they still
 * have all committed records. Unlike Kafka, omits replicas that a reassignment has removed: if only such a replica were
 * left, no leader could ever be elected.
 */
function targetElr(
  context: ControllerContext,
  topic: Topic,
  partition: Partition,
  { replicas, isr }: Membership,
  uncleanShutdown: readonly number[],
): readonly number[] {
  const minIsr = context.topicConfig(topic.name).get('min.insync.replicas');
  // The replication factor of a topic is that of its first partition, even during a reassignment.
  const replicationFactor = topic.partitions[0]?.replicas.length ?? partition.replicas.length;
  if (isr.length >= Math.min(minIsr, replicationFactor)) return [];
  return [...new Set([...partition.eligibleLeaderReplicas, ...partition.isr])].filter(
    (replica) => replicas.includes(replica) && !isr.includes(replica) && !uncleanShutdown.includes(replica),
  );
}

/** The last known leader, stored only while the partition has no leader. */
export function targetLastKnown(partition: Partition, leader: number): readonly number[] {
  if (leader !== NO_LEADER) return [];
  const { leader: before, lastKnownEligibleLeaderReplicas: known } = partition;
  return known.length === 0 && before !== NO_LEADER ? [before] : known;
}

function elect(
  partition: Partition,
  { replicas, isr }: Membership,
  elr: readonly number[],
  isElrEnabled: boolean,
  { election = 'online', isAcceptable }: ElectionOptions,
): Elected {
  const canLead = (replica: number): boolean =>
    (isr.includes(replica) || (isr.length === 0 && elr.includes(replica))) && isAcceptable(replica);
  const preferred = replicas[0];
  if (election === 'preferred' && preferred !== undefined && canLead(preferred))
    return { leader: preferred, isUnclean: false };
  if (canLead(partition.leader)) return { leader: partition.leader, isUnclean: false };
  const inSync = replicas.find(canLead);
  if (inSync !== undefined) return { leader: inSync, isUnclean: false };
  const [lastKnown, ...more] = partition.lastKnownEligibleLeaderReplicas;
  const hasNoEligible = isElrEnabled && isr.length === 0 && elr.length === 0;
  const isReplica = lastKnown !== undefined && replicas.includes(lastKnown);
  if (hasNoEligible && isReplica && more.length === 0 && isAcceptable(lastKnown))
    return { leader: lastKnown, isUnclean: true };
  if (election === 'unclean') {
    const alive = replicas.find(isAcceptable);
    if (alive !== undefined) return { leader: alive, isUnclean: true };
  }
  return { leader: NO_LEADER, isUnclean: false };
}
