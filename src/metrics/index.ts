import type { Family } from './family.ts';
import { brokerFamilies, topicFamilies } from './broker-families.ts';
import { groupFamilies, leftOutFamily } from './group-families.ts';
import { groupLags, type GroupFigures } from './group-lags.ts';
import { metricsPage, type MetricsPage } from './page.ts';
import { partitionCountFamilies, partitionCounts, type PartitionCounts } from './partition-counts.ts';
import { requestFamilies } from './request-families.ts';
import { shareFamilies } from './share-families.ts';
import { storeFamilies, tieredTopicFamilies, type RemoteFigures } from './tiered-families.ts';
import type { MetricsSettings } from './settings.ts';
import type { MetricsSources } from './sources.ts';
import { transactionCounts, transactionFamily } from './transaction-counts.ts';

export { health, type HealthSources } from './health.ts';
export { MetricsListener } from './metrics-listener.ts';
export { isMetricsConfig, metricsConfigs, noMetrics, readMetricsSettings, type MetricsSettings } from './settings.ts';
export type { MetricsSources } from './sources.ts';

/** Creates the metrics page of a broker. Call it on the first scrape, because it loads the metrics library. */
export function brokerPage(sources: MetricsSources, settings: MetricsSettings): Promise<MetricsPage> {
  const { clock } = sources;
  const leftOut = new Map<string, number>();
  let partitions: PartitionCounts | undefined;
  let groups: readonly GroupFigures[] = [];
  let transactions: ReadonlyMap<string, number> = new Map();
  let remote: RemoteFigures | undefined;
  const ofEach: Family[] = [
    ...topicFamilies(sources, settings),
    ...groupFamilies(() => groups),
    ...tieredTopicFamilies(() => remote),
  ];
  const families = [
    ...brokerFamilies(sources),
    ...partitionCountFamilies(() => partitions),
    ...requestFamilies(sources),
    ...shareFamilies(sources),
    ...storeFamilies(() => remote),
    transactionFamily(() => transactions),
    ...ofEach.map((family) => ({
      ...family,
      limit: { lines: settings.maxSeries, leftOut: (count: number) => void leftOut.set(family.name, count) },
    })),
    leftOutFamily(leftOut),
  ];
  return metricsPage(families, {
    clock,
    prepare: async () => {
      remote = sources.remote();
      partitions = await partitionCounts(sources);
      transactions = await transactionCounts(sources.transactions);
      groups = await groupLags(sources, settings.maxSeries);
    },
  });
}
