import { forEachInSlices } from '../base/index.ts';
import { NO_LEADER, type Partition } from '../metadata/index.ts';
import type { PartitionLeader } from '../replication/index.ts';
import { gauge, type Family } from './family.ts';
import type { MetricsSources } from './sources.ts';

/** A partition that this broker leads. */
export interface LedPartition {
  readonly leader: PartitionLeader;
  readonly partition: Partition;
  readonly isrSize: number;
  /** Like Apache Kafka, without the replicas that a reassignment adds. */
  readonly replicationFactor: number;
  /** `min.insync.replicas`, but not more than there are replicas. */
  readonly minIsrSize: number;
}

export class PartitionCounts {
  /** Of the cluster. */
  readonly leaderless: { readonly topic: string; readonly partition: Partition }[] = [];
  /** Of the cluster. */
  notOnPreferredLeader = 0;
  readonly led: LedPartition[] = [];
  underReplicated = 0;
  underMinIsr = 0;
  atMinIsr = 0;
  reassigning = 0;
}

/** Counts partitions that are not fully available. Works in slices, because a broker may lead thousands of partitions. */
export async function partitionCounts({
  clock,
  image,
  replicas,
}: Pick<MetricsSources, 'clock' | 'image' | 'replicas'>): Promise<PartitionCounts> {
  const counts = new PartitionCounts();
  await forEachInSlices(clock, image().topics, ({ name, partitions }) => {
    for (const partition of partitions) {
      if (partition.leader === NO_LEADER) counts.leaderless.push({ topic: name, partition });
      if (partition.leader !== partition.replicas[0]) counts.notOnPreferredLeader++;
    }
  });
  await forEachInSlices(clock, replicas.leaders(), (leader) => {
    const partition = image().topics.partition(leader.log.topic, leader.log.partition);
    if (partition !== undefined) addLed(counts, leader, partition);
  });
  return counts;
}

function addLed(counts: PartitionCounts, leader: PartitionLeader, partition: Partition): void {
  const { replicas, addingReplicas, removingReplicas } = partition;
  const isrSize = leader.replicas?.isr.length ?? 1;
  const replicationFactor = replicas.length - addingReplicas.length;
  const minIsrSize = Math.min(leader.log.config.minInSyncReplicas, replicas.length);
  counts.led.push({ leader, partition, isrSize, replicationFactor, minIsrSize });
  if (isrSize < replicationFactor) counts.underReplicated++;
  if (isrSize < minIsrSize) counts.underMinIsr++;
  if (isrSize === minIsrSize) counts.atMinIsr++;
  if (addingReplicas.length + removingReplicas.length > 0) counts.reassigning++;
}

/** Without a controller, the metadata shows no new problems. A count of 0 would then be a guess, so it is left out. */
export const knownCount = (count: number, { controller }: Pick<MetricsSources, 'controller'>): number | undefined =>
  count === 0 && controller().kind === 'none' ? undefined : count;

export function partitionCountFamilies(counts: () => PartitionCounts, sources: MetricsSources): readonly Family[] {
  return [
    gauge('ottla_offline_partitions', 'Partitions of the cluster without a leader.', () =>
      knownCount(counts().leaderless.length, sources),
    ),
    gauge('ottla_under_replicated_partitions', 'Partitions led by this broker with replicas outside the ISR.', () =>
      knownCount(counts().underReplicated, sources),
    ),
    gauge(
      'ottla_under_min_isr_partitions',
      'Partitions led by this broker with fewer in-sync replicas than min.insync.replicas.',
      () => knownCount(counts().underMinIsr, sources),
    ),
  ];
}
