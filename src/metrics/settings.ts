/** Configs that only Ottla has: Apache Kafka exposes its metrics through JMX. */
import { readHttpSettings, type HttpEndpoint } from '../http/index.ts';

/** The settings of the metrics. */
export interface MetricsSettings {
  /** Undefined disables the metrics. */
  readonly listener: HttpEndpoint | undefined;
  /** Whether partitions have their own series. */
  readonly perPartition: boolean;
  /** Maximum number of series per metric. */
  readonly maxSeries: number;
}

export const metricsConfigs = {
  listener: 'ottla.metrics.listener',
  authentication: 'ottla.metrics.authentication',
  allowedOrigins: 'ottla.metrics.access.control.allow.origin',
  perPartition: 'ottla.metrics.per.partition',
  maxSeries: 'ottla.metrics.max.series',
} as const;

export const noMetrics: MetricsSettings = { listener: undefined, perPartition: true, maxSeries: 2_000 };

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
  return {
    settings: {
      // By default without TLS and users, because a Prometheus server rarely has the credentials of a broker user.
      listener: listener && { hasTls: false, hasUsers: false, ...listener },
      perPartition: read(
        metricsConfigs.perPartition,
        noMetrics.perPartition,
        (text) => (text === 'true' ? true : text === 'false' ? false : undefined),
        'true or false',
      ),
      maxSeries: read(
        metricsConfigs.maxSeries,
        noMetrics.maxSeries,
        (text) => (/^\d{1,6}$/.test(text) ? Number(text) : undefined),
        'a number from 0 to 999999',
      ),
    },
    problems,
  };
}
