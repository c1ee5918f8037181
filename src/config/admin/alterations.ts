import { definitionOf, type BrokerConfigName } from '../definitions/brokers.ts';
import { clientMetricsConfigs } from '../definitions/client-metrics.ts';
import type { ConfigDefinition, ConfigProblem, Properties } from '../definitions/definition.ts';
import { groupConfigs, STREAMS_ASSIGNOR } from '../definitions/groups.ts';
import { withOlderLimit } from '../definitions/older-limits.ts';
import { imitatesBeforeKafka4, removedTopicConfigs } from '../definitions/removed-configs.ts';
import { wholeNumber } from '../definitions/text.ts';
import { topicConfigs } from '../definitions/topics.ts';
import { configSource, type BrokerConfig } from '../effective/broker-config.ts';
import { brokenRules } from '../effective/broker-rules.ts';
import { groupBounds, groupTimings } from '../effective/group-bounds.ts';
import { groupConfig, streamsAssignorNames } from '../effective/group-config.ts';
import { brokenByListenerChange, STORE_CONFIGS, LISTENER_LIMITS } from './listener-changes.ts';
import { brokenTopicRules } from './topic-rules.ts';
import { isOfLaterRelease } from '../effective/topic-config.ts';

/** The reason for refusing a change, with Kafka's error code. */
export interface AlterationProblem extends ConfigProblem {
  readonly error: 'INVALID_CONFIG' | 'INVALID_REQUEST';
}

/**
 * Validates the configs of a topic (LogConfig.validate): `overrides` are all overrides after the change, `existing`
 * those before it (empty for a new topic).
 */
export function validateTopicConfigs(
  overrides: Properties,
  broker: BrokerConfig,
  existing: Properties = new Map(),
): AlterationProblem[] {
  const definitions = new Map(topicConfigs);
  for (const [name, text] of overrides) {
    const definition = topicConfigs.get(name) ?? removedTopicConfigs.get(name);
    // A topic keeps the configs that it got from an older release.
    if (definition !== undefined && (imitatesBeforeKafka4(broker) || existing.get(name) === text))
      definitions.set(name, withOlderLimit(definition));
    if (isOfLaterRelease(name, broker) && existing.get(name) !== text) definitions.delete(name);
  }
  const problems = badValues('Unknown topic config name', definitions, overrides);
  return as('INVALID_CONFIG', problems.length > 0 ? problems : brokenTopicRules(overrides, broker, existing));
}

/** Validates all overrides of a group as they would be after the change (GroupConfig.validate). */
export function validateGroupConfigs(overrides: Properties, broker: BrokerConfig): AlterationProblem[] {
  const problems = badValues('Unknown group config name', groupConfigs, overrides);
  if (problems.length > 0) return as('INVALID_CONFIG', problems);
  const group = groupConfig(broker, overrides);
  for (const { name, min, max } of groupBounds) {
    const value = group.get(name);
    const least = min && broker.get(min);
    const most = max && broker.get(max);
    if (value >= (least ?? -Infinity) && value <= (most ?? Infinity)) continue;
    problems.push({ name, message: `${name} must be ${rangeText(least, most)}` });
  }
  const assignor = group.get(STREAMS_ASSIGNOR);
  const assignors = streamsAssignorNames(broker);
  if (assignor !== null && !assignors.includes(assignor)) {
    const message = `${STREAMS_ASSIGNOR} '${assignor}' is not a registered task assignor. Registered assignors are: [${assignors.join(', ')}].`;
    problems.push({ name: STREAMS_ASSIGNOR, message });
  }
  for (const { session, heartbeat } of groupTimings) {
    if (group.get(session) > group.get(heartbeat)) continue;
    const message = `${session} must be greater than ${heartbeat}`;
    problems.push({ name: session, message });
  }
  return as('INVALID_CONFIG', problems);
}

function rangeText(least: number | undefined, most: number | undefined): string {
  if (least === undefined) return `less than or equal to ${most}`;
  return most === undefined ? `greater than or equal to ${least}` : `in the range ${least} to ${most} inclusive.`;
}

/** Validates a client metrics subscription (ClientMetricsConfigs.validate). */
export function validateClientMetricsConfigs(overrides: Properties): AlterationProblem[] {
  const problems = badValues('Unknown client metrics configuration', clientMetricsConfigs, overrides);
  return problems.map((problem) => {
    // Kafka uses another error code for an invalid name or interval than for a value that cannot be parsed.
    const text = overrides.get(problem.name)?.trim() ?? '';
    const isOutOfPlace =
      !clientMetricsConfigs.has(problem.name) ||
      (problem.name === 'interval.ms' && wholeNumber(text, 32) !== undefined);
    return { ...problem, error: isOutOfPlace ? 'INVALID_REQUEST' : 'INVALID_CONFIG' };
  });
}

/**
 * Validates all dynamic configs of one broker or of the cluster (`cluster`) as they would be after the change. Accepts
 * unknown names, as Kafka does, because plugins may use them. `current` has the present configs of the broker; without
 * it, each config is validated alone. `node` has the configs of the node that validates.
 */
export function validateBrokerConfigs(
  properties: Properties,
  resource: 'broker' | 'cluster',
  current: BrokerConfig | undefined,
  { isElrEnabled = true, node = current }: { readonly isElrEnabled?: boolean; readonly node?: BrokerConfig } = {},
): AlterationProblem[] {
  const problems: ConfigProblem[] = [];
  for (const [name, text] of properties) {
    const misplaced = dynamicProblem(name, resource);
    const definition = definitionOf(name);
    const limited = definition && node && imitatesBeforeKafka4(node) ? withOlderLimit(definition) : definition;
    const message = misplaced === undefined ? limited?.refusal(text) : `${misplaced}: [${name}]`;
    if (message !== undefined) problems.push({ name, message });
    else if (positiveIfDynamic.has(definition?.name ?? '') && Number(text) === 0)
      problems.push({ name, message: `${name} must be more than 0: clients could not connect to change it again` });
  }
  if (problems.length > 0) return as('INVALID_REQUEST', problems);
  return [
    ...as('INVALID_REQUEST', current === undefined ? [] : brokenByChange(properties, resource, current)),
    ...as('INVALID_CONFIG', resource === 'broker' && isElrEnabled ? differingMinIsr(properties) : []),
  ];
}

function brokenByChange(
  properties: Properties,
  resource: 'broker' | 'cluster',
  current: BrokerConfig,
): readonly ConfigProblem[] {
  const next = current.with({
    clusterDefaults: resource === 'cluster' ? properties : current.layer(configSource.dynamicDefaultBroker),
    brokerOverrides: resource === 'broker' ? properties : current.layer(configSource.dynamicBroker),
  });
  return [...brokenRules(next), ...abruptThreadChanges(current, next), ...brokenByListenerChange(current, next)];
}

/** Configs that can be 0 in the static configs, but not as dynamic ones (ConnectionQuotas.ListenerConnectionQuota). */
const positiveIfDynamic = new Set<string>([
  'max.connections',
  'max.connection.creation.rate',
] satisfies BrokerConfigName[]);

function dynamicProblem(name: string, resource: 'broker' | 'cluster'): string | undefined {
  const definition = definitionOf(name);
  const needsBroker = 'Cannot update these configs at default cluster level, broker id must be specified';
  if (definition?.name !== name) {
    const isForListener = name.startsWith('listener.name.');
    const isClusterWide = LISTENER_LIMITS.has(definition?.name ?? '');
    return isForListener && resource === 'cluster' && !isClusterWide ? needsBroker : undefined;
  }
  if (definition.scope === 'read-only') return 'Cannot update these configs dynamically';
  if (STORE_CONFIGS.has(name))
    return 'These security configs can be dynamically updated only per-listener using the listener prefix';
  if (resource === 'cluster' && definition.scope === 'per-broker') return needsBroker;
  return undefined;
}

/** Thread pools, whose size can at most double or halve in one change (DynamicThreadPool). */
const threadPools = [
  'num.network.threads',
  'num.io.threads',
  'num.replica.fetchers',
  'num.recovery.threads.per.data.dir',
  'background.threads',
  'log.cleaner.threads',
  'remote.log.reader.threads',
  'remote.log.manager.copier.thread.pool.size',
  'remote.log.manager.expiration.thread.pool.size',
  'remote.log.manager.follower.thread.pool.size',
] as const;

function abruptThreadChanges(current: BrokerConfig, next: BrokerConfig): ConfigProblem[] {
  const problems: ConfigProblem[] = [];
  for (const name of threadPools) {
    const before = current.get(name);
    const after = next.get(name);
    if (after <= before * 2 && after >= Math.trunc(before / 2)) continue;
    const limit = after > before ? 'not be greater than double' : 'be at least half';
    const message = `Dynamic thread count update validation failed for ${name}=${after}, value should ${limit} the current value ${before}`;
    problems.push({ name, message });
  }
  return problems;
}

/**
 * With eligible leader replicas (KIP-966, on by default in Kafka 4.3), min.insync.replicas must be the same on all
 * brokers.
 */
function differingMinIsr(properties: Properties): ConfigProblem[] {
  const name = 'min.insync.replicas';
  if (!properties.has(name)) return [];
  return [{ name, message: `Broker-level ${name} cannot be altered while ELR is enabled.` }];
}

function badValues(
  unknown: string,
  definitions: ReadonlyMap<string, ConfigDefinition>,
  overrides: Properties,
): ConfigProblem[] {
  const problems: ConfigProblem[] = [];
  for (const [name, text] of overrides) {
    const definition = definitions.get(name);
    const message = definition === undefined ? `${unknown}: ${name}` : definition.refusal(text);
    if (message !== undefined) problems.push({ name, message });
  }
  return problems;
}

function as(error: AlterationProblem['error'], problems: readonly ConfigProblem[]): AlterationProblem[] {
  return problems.map((problem) => ({ ...problem, error }));
}
