import { nextTurn } from '../base/index.ts';
import type { MetricsPage } from './page.ts';
import type { MetricsSettings } from './settings.ts';
import type { MetricsSources } from './sources.ts';

export { health, readiness, type HealthSources } from './health.ts';
export { MetricsListener } from './metrics-listener.ts';
export { ReplicationEvents } from './replication-events.ts';
export { isMetricsConfig, metricsConfigs, noMetrics, readMetricsSettings, type MetricsSettings } from './settings.ts';
export type { MetricsSources } from './sources.ts';

/** Creates the metrics page of a broker. Call it on the first scrape, because it loads the code of the page. */
export async function openMetricsPage(sources: MetricsSources, settings: MetricsSettings): Promise<MetricsPage> {
  // The end of this turn comes before the next input is read.
  for (let turns = 0; turns < 2; turns++) await nextTurn(sources.clock);
  const { brokerPage } = await import('./broker-page.ts');
  await nextTurn(sources.clock);
  return brokerPage(sources, settings);
}
