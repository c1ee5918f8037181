/** The page `/metrics`. */
import { nextTurn } from '../base/index.ts';
import { brokerFamilies, topicFamilies } from './broker-families.ts';
import { clusterFamilies } from './cluster-families.ts';
import type { Family } from './family.ts';
import { groupFamilies, leftOutFamily } from './group-families.ts';
import { groupLags, type GroupFigures } from './group-lags.ts';
import { exporterFamilies } from './kafka-names/exporter-families.ts';
import { jmxFamilies } from './kafka-names/jmx-families.ts';
import { partitionFamilies } from './kafka-names/partition-families.ts';
import { LagAges } from './lag-ages.ts';
import { metricsPage, type MetricsPage } from './page.ts';
import { partitionCountFamilies, partitionCounts, PartitionCounts } from './partition-counts.ts';
import { requestFamilies } from './request-families.ts';
import type { MetricsSettings } from './settings.ts';
import { shareFamilies } from './share-families.ts';
import type { MetricsSources } from './sources.ts';
import { storeFamilies, tieredTopicFamilies, type RemoteFigures } from './tiered-families.ts';
import { transactionCounts, transactionFamily } from './transaction-counts.ts';

export function brokerPage(sources: MetricsSources, settings: MetricsSettings): Promise<MetricsPage> {
  const { maxSeries, kafkaNames, perPartition } = settings;
  const leftOut = new Map<string, number>();
  const limited = (lines: number, families: readonly Family[]): Family[] =>
    families.map((family) => ({
      ...family,
      limit: { lines, leftOut: (count) => void leftOut.set(family.name, count) },
    }));
  const ages = new LagAges(sources);
  let partitions = new PartitionCounts();
  let groups: readonly GroupFigures[] = [];
  let transactions: ReadonlyMap<string, number> = new Map();
  let remote: RemoteFigures | undefined;
  const families = [
    ...brokerFamilies(sources),
    ...clusterFamilies(sources),
    ...partitionCountFamilies(() => partitions, sources),
    ...requestFamilies(sources),
    ...shareFamilies(sources),
    ...storeFamilies(() => remote),
    transactionFamily(() => transactions),
    ...limited(maxSeries, [
      ...topicFamilies(sources, settings),
      ...groupFamilies(() => groups),
      ...tieredTopicFamilies(() => remote),
    ]),
    ...(kafkaNames === undefined
      ? []
      : limited(kafkaNames.maxSeries, [
          ...jmxFamilies(sources, () => partitions),
          ...exporterFamilies(sources, () => groups),
          ...(perPartition ? partitionFamilies(sources, () => partitions) : []),
        ])),
    leftOutFamily(leftOut),
  ];
  const { clock } = sources;
  return metricsPage(families, {
    clock,
    // Each step begins with a whole slice of work, so it gets a turn of its own.
    prepare: async () => {
      await sources.replicas.opening;
      await nextTurn(clock);
      remote = sources.remote();
      transactions = await transactionCounts(sources.transactions);
      const maxOffsets = kafkaNames?.maxSeries ?? maxSeries;
      await nextTurn(clock);
      groups = await groupLags(sources, maxOffsets);
      await nextTurn(clock);
      await ages.addTo(groups);
      await nextTurn(clock);
      partitions = await partitionCounts(sources);
    },
  });
}
