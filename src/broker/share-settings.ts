/** Translates the configs of share groups into the values that the modules `share` and `groups` take. */
import { assert } from '../base/index.ts';
import { groupConfig, topicConfig, type BrokerConfig, type GroupConfig, type Properties } from '../config/index.ts';
import type { GroupsConfig } from '../groups/index.ts';
import { ConfigResourceType, SHARE_VERSION, type MetadataImage } from '../metadata/index.ts';
import type { GroupSettings, OffsetReset, ShareSettings } from '../share/index.ts';
import { COMPRESSION_TYPES } from '../wire/records/index.ts';

/** The first `share.version` with dead-letter topics (KIP-1191). */
const FIRST_WITH_DEAD_LETTERS = 2;
const UNITS_MS: Readonly<Record<string, number>> = { D: 86_400_000, H: 3_600_000, M: 60_000, S: 1_000 };

export function shareSettings(config: () => BrokerConfig, image: () => MetadataImage): ShareSettings {
  const broker = config();
  const level = (): number => image().features.get(SHARE_VERSION) ?? 0;
  const compressionType = COMPRESSION_TYPES[broker.get('share.coordinator.state.topic.compression.codec')];
  assert(compressionType !== undefined, 'share.coordinator.state.topic.compression.codec is the number of a codec');
  return {
    coordinator: {
      compressionType,
      updatesPerSnapshot: broker.get('share.coordinator.snapshot.update.records.per.snapshot'),
      writeTimeoutMs: broker.get('share.coordinator.write.timeout.ms'),
      pruneIntervalMs: broker.get('share.coordinator.state.topic.prune.interval.ms'),
      coldSnapshotIntervalMs: broker.get('share.coordinator.cold.partition.snapshot.interval.ms'),
    },
    storesState: !/^$|\.NoOpStatePersister$/.test(broker.get('group.share.persister.class.name')),
    maxSessions: broker.get('group.share.max.share.sessions'),
    requestTimeoutMs: broker.get('request.timeout.ms'),
    maxBytes: () => config().get('fetch.max.bytes'),
    isEnabled: () => level() > 0,
    ofGroup: (groupId) =>
      groupSettings(groupConfig(config(), image().configs.of(ConfigResourceType.group, groupId)), level()),
    deadLetterRulesOf(name) {
      const topic = topicConfig(config(), image().configs.of(ConfigResourceType.topic, name));
      return {
        namePrefix: config().get('errors.deadletterqueue.topic.name.prefix'),
        createsTopics: config().get('errors.deadletterqueue.auto.create.topics.enable'),
        isEnabled: topic.get('errors.deadletterqueue.group.enable'),
        maxMessageBytes: topic.get('max.message.bytes'),
      };
    },
  };
}

function groupSettings(group: GroupConfig, level: number): GroupSettings {
  const topic = group.get('errors.deadletterqueue.topic.name');
  const copiesRecords = group.get('errors.deadletterqueue.copy.record.enable');
  return {
    lockDurationMs: group.get('share.record.lock.duration.ms'),
    deliveryLimit: group.get('share.delivery.count.limit'),
    maxRecordLocks: group.get('share.partition.max.record.locks'),
    offsetReset: offsetReset(group.get('share.auto.offset.reset')),
    isolation: group.get('share.isolation.level') === 'read_committed' ? 'read committed' : 'read uncommitted',
    allowsRenew: group.get('share.renew.acknowledge.enable'),
    deadLetters: topic === '' || level < FIRST_WITH_DEAD_LETTERS ? undefined : { topic, copiesRecords },
  };
}

/** @param value has passed the check of its definition */
function offsetReset(value: string): OffsetReset {
  if (value === 'earliest' || value === 'latest') return value;
  const parts = [...value.toUpperCase().matchAll(/([\d.]+)([DHMS])/g)];
  return { beforeNowMs: parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (UNITS_MS[unit] ?? 0), 0) };
}

export function shareGroupsConfig(
  broker: BrokerConfig,
  now: { config(): BrokerConfig; ofGroup(groupId: string): Properties },
): GroupsConfig['share'] {
  const valueOf =
    (name: 'share.session.timeout.ms' | 'share.heartbeat.interval.ms' | 'share.assignment.interval.ms') =>
    (groupId: string): number => {
      const own = now.ofGroup(groupId);
      return own.has(name) ? groupConfig(now.config(), own).get(name) : now.config().get(`group.${name}`);
    };
  return {
    maxSize: broker.get('group.share.max.size'),
    initializeRetryIntervalMs: broker.get('group.share.initialize.retry.interval.ms'),
    sessionTimeoutMs: valueOf('share.session.timeout.ms'),
    heartbeatIntervalMs: valueOf('share.heartbeat.interval.ms'),
    assignmentIntervalMs: valueOf('share.assignment.interval.ms'),
  };
}
