/** Translates the configs of share groups into the values that the modules `share` and `groups` take. */
import { assert, type Logger } from '../base/index.ts';
import {
  configSource,
  groupConfig,
  topicConfig,
  type BrokerConfig,
  type GroupConfig,
  type Properties,
} from '../config/index.ts';
import type { GroupsConfig } from '../groups/index.ts';
import { ConfigResourceType, missingFeature, SHARE_VERSION, type MetadataImage } from '../metadata/index.ts';
import { readImitation } from '../server/index.ts';
import type { GroupSettings, OffsetReset, ShareSettings } from '../share/index.ts';
import { COMPRESSION_TYPES } from '../wire/records/index.ts';

/** The first `share.version` with dead-letter topics (KIP-1191). */
const FIRST_WITH_DEAD_LETTERS = 2;
const UNITS_MS: Readonly<Record<string, number>> = { D: 86_400_000, H: 3_600_000, M: 60_000, S: 1_000 };
const PERSISTER = 'group.share.persister.class.name';
const STORES_NOTHING = /^$|\.NoOpStatePersister$/;

/** A warning if the persister is a Java class whose work Ottla does not know. */
export function persisterNotes(broker: BrokerConfig): string[] {
  const name = broker.get(PERSISTER);
  return STORES_NOTHING.test(name) || name.endsWith('.DefaultStatePersister')
    ? []
    : [`Ottla cannot run ${name} (${PERSISTER}), so the state of share groups is stored in __share_group_state`];
}

export function shareSettings(config: () => BrokerConfig, image: () => MetadataImage, logger: Logger): ShareSettings {
  const broker = config();
  const compressionType = COMPRESSION_TYPES[broker.get('share.coordinator.state.topic.compression.codec')];
  assert(compressionType !== undefined, 'share.coordinator.state.topic.compression.codec is the number of a codec');
  let hasWarned = false;
  return {
    coordinator: {
      compressionType,
      updatesPerSnapshot: broker.get('share.coordinator.snapshot.update.records.per.snapshot'),
      writeTimeoutMs: broker.get('share.coordinator.write.timeout.ms'),
      pruneIntervalMs: broker.get('share.coordinator.state.topic.prune.interval.ms'),
      coldSnapshotIntervalMs: broker.get('share.coordinator.cold.partition.snapshot.interval.ms'),
    },
    storesState: !STORES_NOTHING.test(broker.get('group.share.persister.class.name')),
    maxSessions: broker.get('group.share.max.share.sessions'),
    isStrict: readImitation(broker.layer(configSource.staticBroker)).settings.isStrict,
    requestTimeoutMs: broker.get('request.timeout.ms'),
    maxBytes: () => config().get('fetch.max.bytes'),
    ofGroup(groupId) {
      const settings = groupSettings(groupConfig(config(), image().configs.of(ConfigResourceType.group, groupId)));
      const reason = settings.deadLetters && missingFeature(image().features, SHARE_VERSION, FIRST_WITH_DEAD_LETTERS);
      if (reason === undefined) return settings;
      if (!hasWarned) logger.warn(`share groups write no dead letters: ${reason}`, { groupId });
      hasWarned = true;
      return { ...settings, deadLetters: undefined };
    },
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

function groupSettings(group: GroupConfig): GroupSettings {
  const topic = group.get('errors.deadletterqueue.topic.name');
  const copiesRecords = group.get('errors.deadletterqueue.copy.record.enable');
  return {
    lockDurationMs: group.get('share.record.lock.duration.ms'),
    deliveryLimit: group.get('share.delivery.count.limit'),
    maxRecordLocks: group.get('share.partition.max.record.locks'),
    offsetReset: offsetReset(group.get('share.auto.offset.reset')),
    isolation: group.get('share.isolation.level') === 'read_committed' ? 'read committed' : 'read uncommitted',
    allowsRenew: group.get('share.renew.acknowledge.enable'),
    deadLetters: topic === '' ? undefined : { topic, copiesRecords },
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
