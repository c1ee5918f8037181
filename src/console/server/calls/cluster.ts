import { alterConfigs, allSucceeded, describeCluster, describeConfigs } from '../../../client/index.ts';
import { configSource } from '../../../config/index.ts';
import { formatAddress } from '../../../http/index.ts';
import type { BrokerRow, ConfigOwner } from '../../api.ts';
import type { Handlers } from '../call.ts';
import type { Fields } from '../fields.ts';
import { groupRow } from '../group-kinds.ts';
import { groupsIn, isInternal } from '../sample.ts';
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

const ownerIn = (input: Fields): ConfigOwner => ({
  type: input.oneOf('type', ['topic', 'broker', 'group']),
  name: input.text('name'),
});

export const clusterCalls: Handlers<'ping' | 'overview' | 'configs' | 'setConfig'> = {
  async ping({ client }) {
    await client.metadata([], { timeoutMs: PING_MS });
    return null;
  },

  async overview({ client, sampler }) {
    const [cluster, sample] = await Promise.all([describeCluster(client), sampler.current()]);
    const partitions = sample.topics.flatMap((topic) => topic.partitions);
    const known = new Map(cluster.brokers.map((broker) => [broker.nodeId, broker]));
    // Before Apache Kafka 4.0, only the replicas tell of a broker that is down.
    const ids = new Set([...known.keys(), ...partitions.flatMap(({ replicas }) => replicas)]);
    const brokers = [...ids].map((id): BrokerRow => {
      const broker = known.get(id);
      const stored = (sample.directories ?? []).filter(({ nodeId }) => nodeId === id);
      return {
        id,
        address: broker === undefined ? '' : formatAddress(broker),
        rack: broker?.rack ?? null,
        isUp: broker?.isFenced === false,
        leaders: partitions.filter(({ leader }) => leader === id).length,
        replicas: partitions.filter(({ replicas }) => replicas.includes(id)).length,
        inSync: partitions.filter(({ isr }) => isr.includes(id)).length,
        bytes: sumOf(stored.map(({ replicas }) => sumOf(replicas.map(({ bytes }) => bytes)) ?? 0)),
      };
    });
    const troubled = partitions
      .filter(({ leader, replicas, isr }) => leader < 0 || isr.length < replicas.length)
      .sort(
        (one, other) =>
          Number(other.leader < 0) - Number(one.leader < 0) ||
          Number(one.topic.startsWith('_')) - Number(other.topic.startsWith('_')),
      );
    const topics = sample.topics.filter((topic) => !isInternal(topic));
    return {
      clusterId: cluster.clusterId,
      brokers: brokers.sort((one, other) => one.id - other.id),
      topics: topics.length,
      partitions: topics.reduce((sum, topic) => sum + topic.partitions.length, 0),
      groups: groupsIn(sample).length,
      troubledCount: troubled.length,
      troubled: troubled.slice(0, MAX_TROUBLED),
      busiest: figuresOf({ ...sample, topics }, sampler)
        .sort((one, other) => (other.rate ?? 0) - (one.rate ?? 0) || (other.records ?? 0) - (one.records ?? 0))
        .slice(0, TOP),
      slowest: groupsIn(sample)
        .map(groupRow)
        .sort((one, other) => (other.lag ?? 0) - (one.lag ?? 0))
        .slice(0, TOP),
      produced: sampler.history(({ produced }) => produced),
      consumed: sampler.history(({ consumed }) => consumed),
      lag: sampler.history(({ lag }) => lag),
    };
  },

  async configs({ client }, input) {
    const owner = ownerIn(input);
    const described = allSucceeded(await describeConfigs(client, [owner], { includeDocumentation: true }));
    return described
      .flatMap(({ configs }) => configs)
      .map(({ name, value, configSource: code, readOnly, isSensitive, documentation }) => ({
        name,
        value,
        source: SOURCES[code] ?? 'default',
        isOwn: SOURCES[code] === owner.type,
        isReadOnly: readOnly,
        isSensitive,
        // Apache Kafka's texts are HTML.
        documentation: (documentation ?? '').replace(/<\/?(a|b|br|code|em|i|li|ol|p|strong|ul)\b[^<>]*>/g, ''),
      }));
  },

  async setConfig({ actionClient: client }, input) {
    const name = input.text('config');
    const change = input.has('value')
      ? ({ operation: 'set', name, value: input.text('value') } as const)
      : ({ operation: 'delete', name } as const);
    allSucceeded(await alterConfigs(client, [{ ...ownerIn(input), changes: [change] }]));
    return null;
  },
};
