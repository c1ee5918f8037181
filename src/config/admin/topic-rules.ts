import type { ConfigProblem, Properties } from '../definitions/definition.ts';
import type { BrokerConfig } from '../effective/broker-config.ts';
import { topicConfig, type TopicConfig } from '../effective/topic-config.ts';

/** Validates topic configs that depend on each other (LogConfig.validateTopicLogConfigValues). */
export function brokenTopicRules(overrides: Properties, broker: BrokerConfig, existing: Properties): ConfigProblem[] {
  const topic = topicConfig(broker, overrides);
  const problems: ConfigProblem[] = [];
  const [least, most] = [topic.get('min.compaction.lag.ms'), topic.get('max.compaction.lag.ms')];
  if (least > most) {
    const message = `conflict topic config setting min.compaction.lag.ms (${least}) > max.compaction.lag.ms (${most})`;
    problems.push({ name: 'min.compaction.lag.ms', message });
  }
  if (topic.get('remote.storage.enable')) problems.push(...tieredProblems(topic, broker));
  else if (topicConfig(broker, existing).get('remote.storage.enable') && !topic.get('remote.log.delete.on.disable')) {
    const message =
      'remote.storage.enable can be turned off only together with remote.log.delete.on.disable=true; ' +
      'to keep the data in tiered storage, set remote.log.copy.disable=true instead';
    problems.push({ name: 'remote.storage.enable', message });
  }
  return problems;
}

function tieredProblems(topic: TopicConfig, broker: BrokerConfig): ConfigProblem[] {
  const problems: ConfigProblem[] = [];
  if (!broker.get('remote.log.storage.system.enable')) {
    const message =
      'remote.storage.enable needs a broker with tiered storage: --remote-storage, or remote.log.storage.system.enable=true, also on a separate controller';
    problems.push({ name: 'remote.storage.enable', message });
  }
  const policy = topic.get('cleanup.policy');
  if (policy.includes('compact')) {
    const message = 'cleanup.policy cannot have compact with remote.storage.enable: it must be delete, or empty';
    problems.push({ name: 'cleanup.policy', message });
  }
  problems.push(
    ...localRetentionProblems(topic, 'local.retention.ms', 'retention.ms'),
    ...localRetentionProblems(topic, 'local.retention.bytes', 'retention.bytes'),
    ...copyLagProblems(topic, 'ms'),
    ...copyLagProblems(topic, 'bytes'),
  );
  return problems;
}

/**
 * In tiered storage, the local retention must not exceed the total retention. -2 means equal to the total, -1 no limit.
 */
function localRetentionProblems(
  topic: TopicConfig,
  localName: 'local.retention.ms' | 'local.retention.bytes',
  totalName: 'retention.ms' | 'retention.bytes',
): ConfigProblem[] {
  const [local, total] = [topic.get(localName), topic.get(totalName)];
  if (local === -2) return [];
  if (topic.get('remote.log.copy.disable') && local !== total) {
    const message = `${localName} must be ${totalName} (${total}) or -2 with remote.log.copy.disable, not ${local}`;
    return [{ name: localName, message }];
  }
  if (total !== -1 && (local === -1 || local > total)) {
    return [{ name: localName, message: `${localName} (${local}) must not be more than ${totalName} (${total})` }];
  }
  return [];
}

/** A segment must be copied to tiered storage before its local retention ends. */
function copyLagProblems(topic: TopicConfig, unit: 'ms' | 'bytes'): ConfigProblem[] {
  const name = `remote.copy.lag.${unit}` as const;
  const [lag, local] = [topic.get(name), topic.get(`local.retention.${unit}`)];
  const limit = local === -2 ? topic.get(`retention.${unit}`) : local;
  return limit < 0 || lag <= limit
    ? []
    : [{ name, message: `${name} (${lag}) must not be more than local.retention.${unit} (${limit})` }];
}
