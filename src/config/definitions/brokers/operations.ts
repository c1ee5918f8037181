import { className, int, list, long, string } from '../definition.ts';

/** Client quotas, metrics and telemetry. */
export const operationsConfigs = {
  'quota.window.num': int({
    default: 11,
    min: 1,
    supported: true,
    affects: 'clients',
    doc: 'Number of samples kept for client quotas.',
  }),
  'quota.window.size.seconds': int({
    default: 1,
    min: 1,
    supported: true,
    affects: 'clients',
    doc: 'Length of a sample for client quotas.',
  }),
  'controller.quota.window.num': int({
    default: 11,
    min: 1,
    supported: true,
    affects: 'clients',
    doc: 'Number of samples that a client can use at once of its quota of partitions created and deleted.',
  }),
  'controller.quota.window.size.seconds': int({
    default: 1,
    min: 1,
    supported: true,
    affects: 'clients',
    doc: 'Length of a sample for controller mutation quotas.',
  }),
  'client.quota.callback.class': className({
    default: null,
    affects: 'clients',
    doc: 'A Java class that computes client quotas.',
  }),
  'metric.reporters': list({
    default: ['org.apache.kafka.common.metrics.JmxReporter'],
    scope: 'cluster-wide',
    supported: true,
    affects: 'broker',
    doc: 'Metrics reporters: ottla.ClientTelemetryLog accepts the metrics of clients (KIP-714); Java classes are ignored.',
  }),
  'metrics.num.samples': int({
    default: 2,
    min: 1,
    affects: 'broker',
    doc: 'Number of samples kept to compute a metric.',
  }),
  'metrics.sample.window.ms': long({
    default: 30000,
    min: 1,
    affects: 'broker',
    doc: 'Length of a sample of a metric.',
  }),
  'metrics.recording.level': string({
    default: 'INFO',
    affects: 'broker',
    doc: 'The level of detail of the recorded metrics.',
  }),
  'kafka.metrics.reporters': list({ default: [], affects: 'broker', doc: 'Java classes that report Yammer metrics.' }),
  'kafka.metrics.polling.interval.secs': int({
    default: 10,
    min: 1,
    affects: 'broker',
    doc: 'Polling interval of kafka.metrics.reporters.',
  }),
  'telemetry.max.bytes': int({
    default: 1048576,
    min: 1,
    supported: true,
    affects: 'clients',
    since: '3.7',
    doc: 'Maximum size of pushed client metrics, as received.',
  }),
  'config.providers': list({
    default: [],
    scope: 'cluster-wide',
    supported: true,
    affects: 'machine',
    doc: 'Names of config providers, which replace variables in config values.',
  }),
};
