import { assert } from '../../base/index.ts';
import { compileJavaPattern, type JavaPattern } from '../../adapters/regex/index.ts';
import { clientMetricsTable } from '../definitions/client-metrics.ts';
import type { ConfigSpec, ConfigValue, Properties } from '../definitions/definition.ts';

/** A client metrics subscription (KIP-714). */
export interface ClientMetricsConfig {
  readonly intervalMs: number;
  /** Prefixes of the requested metrics; `*` requests all. */
  readonly metrics: readonly string[];
  /** A client must match all selectors; an empty list matches every client. */
  readonly match: readonly ClientSelector[];
}

/** Selects clients whose attribute matches the whole pattern. */
export interface ClientSelector {
  readonly attribute: string;
  readonly pattern: JavaPattern;
}

/** Returns the effective configs of a subscription. Invalid values are ignored in favour of the defaults. */
export function clientMetricsConfig(overrides: Properties): ClientMetricsConfig {
  const patterns = new Map<string, JavaPattern>();
  for (const item of valueOf('match', clientMetricsTable.match, overrides)) {
    const [attribute = '', pattern = ''] = item.split('=').map((part) => part.trim());
    const compiled = compileJavaPattern(pattern);
    assert(typeof compiled !== 'string', 'the definition of the config accepts only valid patterns');
    patterns.set(attribute, compiled);
  }
  return {
    intervalMs: valueOf('interval.ms', clientMetricsTable['interval.ms'], overrides),
    metrics: valueOf('metrics', clientMetricsTable.metrics, overrides),
    match: [...patterns].map(([attribute, pattern]) => ({ attribute, pattern })),
  };
}

function valueOf<T extends ConfigValue>(name: string, spec: ConfigSpec<T>, overrides: Properties): T {
  const definition = spec.define(name);
  const text = overrides.get(name);
  const parsed = text === undefined ? undefined : definition.parse(text);
  // All of these configs have defaults.
  return parsed === undefined || 'message' in parsed ? (definition.initial.value as T) : parsed.value;
}
