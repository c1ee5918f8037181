/** Configs that only Ottla has: Apache Kafka exposes its metrics through JMX. */
import { readHttpSettings, type HttpEndpoint } from '../adapters/http/index.ts';

/** The settings of the metrics. */
export interface MetricsSettings {
  /** Undefined disables the metrics. */
  readonly listener: HttpEndpoint | undefined;
  /** Whether partitions have their own series. */
  readonly perPartition: boolean;
  /** Maximum number of series per metric. */
  readonly maxSeries: number;
  /** Undefined without the names of Kafka's exporters. By default they have no limit, because dashboards add their series up. */
  readonly kafkaNames: { readonly maxSeries: number } | undefined;
}

export const metricsConfigs = {
  listener: 'ottla.metrics.listener',
  authentication: 'ottla.metrics.authentication',
  allowedOrigins: 'ottla.metrics.access.control.allow.origin',
  perPartition: 'ottla.metrics.per.partition',
  maxSeries: 'ottla.metrics.max.series',
  kafkaNames: 'ottla.metrics.kafka.names',
} as const;

export const noMetrics: MetricsSettings = {
  listener: undefined,
  perPartition: true,
  maxSeries: 2_000,
  kafkaNames: undefined,
};

const NAMES: ReadonlySet<string> = new Set(Object.values(metricsConfigs));

export const isMetricsConfig = (name: string): boolean => NAMES.has(name);

/** Reads the metrics configs. Reports invalid values in `problems` and uses the defaults for them. */
export function readMetricsSettings(given: ReadonlyMap<string, string>): {
  readonly settings: MetricsSettings;
  readonly problems: { readonly name: string; readonly message: string }[];
} {
  const { settings: listener, problems: ofListener } = readHttpSettings(metricsConfigs, given, 'metrics');
  const problems = [...ofListener];
  const read = <T>(name: string, fallback: T, parse: (text: string) => T | undefined, wants: string): T => {
    const text = given.get(name)?.trim();
    if (text === undefined) return fallback;
    const value = parse(text);
    if (value === undefined) problems.push({ name, message: `${name} is ${text}: it must be ${wants}` });
    return value ?? fallback;
  };
  const flag = (name: string, fallback: boolean): boolean =>
    read(
      name,
      fallback,
      (text) => (/^(true|false)$/i.test(text) ? text.toLowerCase() === 'true' : undefined),
      'true or false',
    );
  const maxSeries = read(
    metricsConfigs.maxSeries,
    Infinity,
    (text) => (/^\d{1,6}$/.test(text) ? Number(text) : undefined),
    'a number from 0 to 999999',
  );
  return {
    settings: {
      // By default without TLS, which health probes rarely have.
      listener: listener && { hasTls: false, hasUsers: false, ...listener },
      perPartition: flag(metricsConfigs.perPartition, noMetrics.perPartition),
      maxSeries: maxSeries === Infinity ? noMetrics.maxSeries : maxSeries,
      kafkaNames: flag(metricsConfigs.kafkaNames, false) ? { maxSeries } : undefined,
    },
    problems,
  };
}
