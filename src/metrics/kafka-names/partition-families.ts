/** The metrics of single partitions, of the JMX exporter and of kafka-exporter. */
import type { Partition } from '../../metadata/index.ts';
import type { PartitionLog } from '../../storage/index.ts';
import { isFirstBroker } from '../cluster-families.ts';
import type { Family, Series } from '../family.ts';
import { knownCount, type LedPartition, type PartitionCounts } from '../partition-counts.ts';
import type { MetricsSources } from '../sources.ts';
import { exporterGauge } from './exporter-families.ts';
import { mbeanGauge } from './jmx-families.ts';

const labelsOf = ({ topic, partition }: PartitionLog) => ({ topic, partition: String(partition) });

export function partitionFamilies(sources: MetricsSources, counts: () => PartitionCounts): Family[] {
  const problem = (isPresent: boolean): number | undefined => knownCount(Number(isPresent), sources);
  const ofLogs = (valueOf: (log: PartitionLog) => number) => (): Series =>
    sources.replicas.logs().map((log) => [labelsOf(log), valueOf(log)]);
  const ofLeaders = (valueOf: (led: LedPartition) => number | undefined) => (): Series =>
    counts().led.map((led) => [labelsOf(led.leader.log), valueOf(led)]);
  /** The leader reports a partition, and the first broker those without one. */
  const ofAll = (valueOf: (partition: Partition) => number | undefined) => (): Series => [
    ...ofLeaders(({ partition }) => valueOf(partition))(),
    ...(isFirstBroker(sources) ? counts().leaderless : []).map(
      ({ topic, partition }) => [{ topic, partition: String(partition.index) }, valueOf(partition)] as const,
    ),
  ];
  return [
    mbeanGauge(
      'kafka.log:Log:Size',
      ofLogs((log) => log.sizeInBytes),
    ),
    mbeanGauge(
      'kafka.log:Log:NumLogSegments',
      ofLogs((log) => log.segmentCount),
    ),
    mbeanGauge(
      'kafka.log:Log:LogStartOffset',
      ofLogs((log) => log.logStartOffset),
    ),
    mbeanGauge(
      'kafka.log:Log:LogEndOffset',
      ofLogs((log) => log.logEndOffset),
    ),
    mbeanGauge(
      'kafka.cluster:Partition:ReplicasCount',
      ofLeaders((led) => led.replicationFactor),
    ),
    mbeanGauge(
      'kafka.cluster:Partition:InSyncReplicasCount',
      ofLeaders((led) => led.isrSize),
    ),
    mbeanGauge(
      'kafka.cluster:Partition:UnderReplicated',
      ofLeaders((led) => problem(led.isrSize < led.replicationFactor)),
    ),
    mbeanGauge(
      'kafka.cluster:Partition:UnderMinIsr',
      ofLeaders((led) => problem(led.isrSize < led.minIsrSize)),
    ),
    mbeanGauge(
      'kafka.cluster:Partition:AtMinIsr',
      ofLeaders((led) => problem(led.isrSize === led.minIsrSize)),
    ),
    mbeanGauge(
      'kafka.cluster:Partition:LastStableOffsetLag',
      ofLogs((log) => log.highWatermark - log.lastStableOffset),
    ),
    exporterGauge(
      'kafka_topic_partition_current_offset',
      ofLeaders(({ leader }) => (leader.isHighWatermarkStale ? undefined : leader.highWatermark)),
    ),
    exporterGauge(
      'kafka_topic_partition_oldest_offset',
      ofLeaders(({ leader }) => leader.logStartOffset),
    ),
    exporterGauge(
      'kafka_topic_partition_leader',
      ofAll(({ leader }) => leader),
    ),
    exporterGauge(
      'kafka_topic_partition_leader_is_preferred',
      ofAll(({ leader, replicas }) => Number(leader === replicas[0])),
    ),
    exporterGauge(
      'kafka_topic_partition_replicas',
      ofAll(({ replicas }) => replicas.length),
    ),
    exporterGauge(
      'kafka_topic_partition_in_sync_replica',
      ofAll(({ isr }) => isr.length),
    ),
    exporterGauge(
      'kafka_topic_partition_under_replicated_partition',
      ofAll(({ isr, replicas }) => problem(isr.length < replicas.length)),
    ),
  ];
}
