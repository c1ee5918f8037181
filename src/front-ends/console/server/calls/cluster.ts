import { occurrences } from '../../../../base/index.ts';
import { allSucceeded, describeConfigs } from '../../../../client/index.ts';
import { NO_CONTROLLER } from '../../../../admin/index.ts';
import { configSource, isDeletingConfig } from '../../../../config/index.ts';
import { ApiVersions } from '../../../../wire/messages/index.ts';
import type { BrokerRow } from '../../api.ts';
import type { Handlers } from '../call.ts';
import { isInternal } from '../internal-topics.ts';
import { groupsGapIn, groupsIn } from '../sample.ts';
import { isUntraced } from '../sampler.ts';
import { sumOf } from '../sums.ts';
import { figuresOf } from './topics.ts';

const PING_MS = 2_000;
const TOP = 6;
const MAX_TROUBLED = 100;

const SOURCES: Readonly<Record<number, string>> = {
  [configSource.topic]: 'topic',
  [configSource.dynamicBroker]: 'broker',
  [configSource.dynamicDefaultBroker]: 'cluster',
  [configSource.staticBroker]: 'start-up',
  [configSource.group]: 'group',
};

export const clusterCalls: Handlers<'ping' | 'overview' | 'configs'> = {
  /** Asks all brokers, because the one that a client chooses may be frozen. */
  async ping(session) {
    const { client, brokerIds } = session;
    const options = { timeoutMs: brokerIds.length === 0 ? client.timeoutMs : PING_MS };
    const renewing = client.metadata([], options).then(({ brokers }) => {
      session.brokerIds = brokers.map(({ nodeId }) => nodeId);
    });
    const body = { clientSoftwareName: 'ottla-console', clientSoftwareVersion: '1' };
    await Promise.any([renewing, ...brokerIds.map((id) => client.toBroker(id, ApiVersions, body, options))]).catch(
      () => renewing,
    );
    return null;
  },

  async overview({ sampler, visibility }) {
    const [health, sample, topicsGap, groupsGap] = await Promise.all([
      sampler.health(),
      sampler.current(),
      visibility.topicsGap(),
      visibility.groupsGap(),
    ]);
    const inSync = occurrences(sample.topics.flatMap((topic) => topic.partitions).flatMap(({ isr }) => isr));
    const brokers = health.brokers.map((broker): BrokerRow => {
      const stored = sample.directories?.filter(({ nodeId }) => nodeId === broker.id) ?? [];
      const sizes = stored.flatMap(({ replicas }) => replicas.map(({ bytes }) => bytes));
      return {
        ...broker,
        address: broker.address ?? '',
        isSilent: health.silentBrokers.includes(broker.id),
        inSync: inSync.get(broker.id) ?? 0,
        bytes: stored.length === 0 ? null : sumOf(sizes),
      };
    });
    const topics = sample.topics.filter((topic) => !isInternal(topic));
    const figures = figuresOf({ ...sample, topics }, sampler);
    const groups = await sampler.groupRows(sample);
    const inTrouble = groups.filter(({ severity }) => severity === 'trouble');
    return {
      clusterId: health.clusterId,
      isHealthy: health.isHealthy && health.skipped.length === 0 && topicsGap === null,
      problems: health.problems,
      unchecked: [
        ...health.unchecked,
        ...health.skipped,
        ...(topicsGap === null ? [] : ['the partitions of topics that you may not describe']),
      ],
      isControllerSilent: health.problems.includes(NO_CONTROLLER),
      topicsGap,
      groupsGap: Error.isError(sample.groups) ? groupsGapIn(sample) : (groupsGap ?? groupsGapIn(sample)),
      brokers,
      topics: topics.length,
      partitions: topics.reduce((sum, topic) => sum + topic.partitions.length, 0),
      internalPartitions: sample.topics.filter(isInternal).reduce((sum, topic) => sum + topic.partitions.length, 0),
      groups: groups.length,
      untracedGroups: groupsIn(sample).filter(({ total }) => isUntraced(total)).length,
      troubledGroups: [...occurrences(inTrouble.map(({ verdict }) => verdict))],
      troubledCount: health.partitions.length,
      troubled: health.partitions.slice(0, MAX_TROUBLED),
      busiest: figures
        .sort((one, other) => (other.rate ?? 0) - (one.rate ?? 0) || (other.offsets ?? 0) - (one.offsets ?? 0))
        .slice(0, TOP),
      slowest: groups.slice(0, TOP),
      produced: sampler.history(({ produced }) => produced),
      consumed: sampler.history(({ consumed }) => consumed),
      lag: sampler.history(({ lag }) => lag),
      isLagExact: groupsIn(sample).every(({ total }) => total.isExact),
      lagAtMost: sampler.history(({ lagAtMost }) => lagAtMost),
    };
  },

  async configs({ client, visibility }, owner) {
    const isProtected = owner.type === 'topic' && (await visibility.stateOf(owner.name)).contents !== undefined;
    const described = allSucceeded(await describeConfigs(client, [owner], { includeDocumentation: true }));
    return described
      .flatMap(({ configs }) => configs)
      .map(({ name, value, configSource: code, readOnly, isSensitive, documentation }) => ({
        name,
        value,
        source: SOURCES[code] ?? 'default',
        isOwn: SOURCES[code] === owner.type,
        isReadOnly: readOnly || (isProtected && isDeletingConfig(name)),
        isSensitive,
        // Apache Kafka's texts are HTML.
        documentation: (documentation ?? '').replace(/<\/?(a|b|br|code|em|i|li|ol|p|strong|ul)\b[^<>]*>/g, ''),
      }));
  },
};
