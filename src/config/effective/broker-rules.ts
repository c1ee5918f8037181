import type { BrokerConfigName } from '../definitions/brokers.ts';
import { consumerAssignors } from '../definitions/brokers/groups.ts';
import type { ConfigProblem } from '../definitions/definition.ts';
import type { BrokerConfigReader } from './broker-config-values.ts';
import { groupBounds, groupTimings } from './group-bounds.ts';

/** Validates configs that depend on each other (KafkaConfig.validateValues, GroupCoordinatorConfig). */
export function brokenRules(config: BrokerConfigReader): ConfigProblem[] {
  return rules
    .filter((rule) => !rule.holds(config))
    .map((rule) => ({ name: rule.name, message: `${rule.name}: ${rule.claim}` }));
}

interface Rule {
  readonly name: BrokerConfigName;
  readonly claim: string;
  readonly holds: (config: BrokerConfigReader) => boolean;
}

function rangeText(min: string | undefined, max: string | undefined): string {
  if (min === undefined) return `at most ${max}`;
  return max === undefined ? `at least ${min}` : `between ${min} and ${max}`;
}

const megabyte = 1 << 20;

const rules: readonly Rule[] = [
  {
    name: 'node.id',
    claim: 'broker.id and node.id must be equal if both are set',
    holds: (config) => !config.isSet('node.id') || config.plain('node.id') === config.plain('broker.id'),
  },
  { name: 'log.roll.ms', claim: 'it must be at least 1', holds: (config) => config.get('log.roll.ms') >= 1 },
  {
    name: 'log.roll.jitter.ms',
    claim: 'it must be at least 0',
    holds: (config) => config.get('log.roll.jitter.ms') >= 0,
  },
  {
    name: 'log.retention.ms',
    claim: 'it must be at least 1, or -1 to keep records forever',
    holds: (config) => config.get('log.retention.ms') !== 0,
  },
  {
    name: 'log.cleaner.dedupe.buffer.size',
    claim: 'it must be more than 1 MiB for each of log.cleaner.threads',
    holds: (config) => config.get('log.cleaner.dedupe.buffer.size') > config.get('log.cleaner.threads') * megabyte,
  },
  {
    name: 'replica.fetch.wait.max.ms',
    claim: 'it must not be more than replica.socket.timeout.ms',
    holds: (config) => config.get('replica.fetch.wait.max.ms') <= config.get('replica.socket.timeout.ms'),
  },
  {
    name: 'replica.fetch.wait.max.ms',
    claim: 'it must not be more than replica.lag.time.max.ms',
    holds: (config) => config.get('replica.fetch.wait.max.ms') <= config.get('replica.lag.time.max.ms'),
  },
  {
    name: 'queued.max.request.bytes',
    claim: 'it must be at least socket.request.max.bytes, or none at all (-1)',
    holds: (config) => {
      const queued = config.get('queued.max.request.bytes');
      return queued <= 0 || queued >= config.get('socket.request.max.bytes');
    },
  },
  {
    name: 'max.connections.per.ip',
    claim: 'it can be 0 only with max.connections.per.ip.overrides',
    holds: (config) =>
      config.get('max.connections.per.ip') !== 0 || config.get('max.connections.per.ip.overrides') !== '',
  },
  {
    name: 'connection.failed.authentication.delay.ms',
    claim: 'it must be less than connections.max.idle.ms',
    holds: (config) =>
      config.get('connections.max.idle.ms') < 0 ||
      config.get('connection.failed.authentication.delay.ms') < config.get('connections.max.idle.ms'),
  },
  {
    name: 'cordoned.log.dirs',
    claim: 'it must be only *, or some of log.dirs',
    holds: (config) => {
      const cordoned = config.get('cordoned.log.dirs');
      if (cordoned.length === 1 && cordoned[0] === '*') return true;
      return cordoned.every((each) => config.get('log.dirs').includes(each));
    },
  },
  {
    name: 'group.consumer.assignors',
    claim: 'each must be uniform, range, or the class name of one of them in Apache Kafka',
    holds: (config) => config.get('group.consumer.assignors').every((name) => consumerAssignors.has(name)),
  },
  {
    name: 'group.share.assignors',
    claim: 'it must be exactly one',
    holds: (config) => config.get('group.share.assignors').length === 1,
  },
  ...(['offsets.topic.compression.codec', 'share.coordinator.state.topic.compression.codec'] as const).map(
    (name): Rule => ({
      name,
      claim: 'it must be between 0 and 4',
      holds: (config) => config.get(name) >= 0 && config.get(name) <= 4,
    }),
  ),
  ...groupBounds.map(({ name, min, max }): Rule => ({
    name: `group.${name}`,
    claim: `it must be ${rangeText(min, max)}`,
    holds: (config) => {
      const value = config.get(`group.${name}`);
      return (min === undefined || value >= config.get(min)) && (max === undefined || value <= config.get(max));
    },
  })),
  ...groupTimings.map(({ session, heartbeat }): Rule => ({
    name: `group.${session}`,
    claim: `it must be more than group.${heartbeat}`,
    holds: (config) => config.get(`group.${session}`) > config.get(`group.${heartbeat}`),
  })),
];
