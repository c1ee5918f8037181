/** The metrics of the process. */
import { collectDefaultMetrics, Registry } from 'prom-client';

/** Starts to measure. Each of the returned functions renders one metric, and none if it has no values. */
export function processMetrics(): (() => Promise<string>)[] {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: 60_000 });
  return registry
    .getMetricsAsArray()
    // These reset with each scrape and need a timer. `ottla_event_loop_delay_seconds` works with any number of scrapers.
    .filter(({ name }) => !name.startsWith('nodejs_eventloop_lag'))
    .map(({ name }) => async () => {
      const text = await registry.getSingleMetricAsString(name);
      return text.split('\n', 3).length > 2 ? `${text}\n\n` : '';
    });
}
