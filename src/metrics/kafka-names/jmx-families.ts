/** MBeans of Apache Kafka, under the names that Prometheus' JMX exporter gives them with Strimzi's rules. */
import { diskTraffic, eventLoopTimes } from '../../base/index.ts';
import type { TopicTraffic } from '../../replication/index.ts';
import { brokerCounts, reportsForController } from '../cluster-families.ts';
import { counter, gauge, type Family } from '../family.ts';
import { knownCount, type PartitionCounts } from '../partition-counts.ts';
import { errorCounts, requestCounts } from '../request-families.ts';
import type { MetricsSources } from '../sources.ts';

/** The recent idle share covers at least this time, however often the page is scraped, ms. */
const IDLE_WINDOW_MS = 10_000;

type Values = Parameters<typeof gauge>[2];

/** @param mbean domain, type and name, such as `kafka.log:Log:Size` */
export const mbeanGauge = (mbean: string, values: Values): Family => gauge(nameOf(mbean), helpOf(mbean), values);

const mbeanMeter = (mbean: string, values: Values): Family => counter(nameOf(mbean), helpOf(mbean), values);

const nameOf = (mbean: string): string =>
  mbean
    .replace(/PerSec$/, '_total')
    .replace(/Percent$/, '_percent')
    .replace(/\W/g, '_')
    .toLowerCase();

const helpOf = (mbean: string): string => `As ${mbean.replace(/:(.*):/, ':type=$1,name=')} of Apache Kafka.`;

/** All but those of single partitions. */
export function jmxFamilies(sources: MetricsSources, counts: () => PartitionCounts): Family[] {
  return [
    ...replicaFamilies(sources, counts),
    ...controllerFamilies(sources, counts),
    ...trafficFamilies(sources),
    ...networkFamilies(sources),
    ...processFamilies(),
  ];
}

function replicaFamilies(sources: MetricsSources, counts: () => PartitionCounts): Family[] {
  const { replicas, events, directories } = sources;
  const manager = 'kafka.server:ReplicaManager';
  return [
    mbeanGauge(`${manager}:LeaderCount`, () => replicas.counts.leaders),
    mbeanGauge(`${manager}:PartitionCount`, () => replicas.counts.replicas),
    mbeanGauge(`${manager}:OfflineReplicaCount`, () => replicas.counts.offline),
    mbeanGauge(`${manager}:UnderReplicatedPartitions`, () => knownCount(counts().underReplicated, sources)),
    mbeanGauge(`${manager}:UnderMinIsrPartitionCount`, () => knownCount(counts().underMinIsr, sources)),
    mbeanGauge(`${manager}:AtMinIsrPartitionCount`, () => knownCount(counts().atMinIsr, sources)),
    mbeanGauge(`${manager}:ReassigningPartitions`, () => counts().reassigning),
    // Apache Kafka counts only the changes that the leader makes.
    mbeanMeter(`${manager}:IsrShrinksPerSec`, () => events.isrShrinks.lag),
    mbeanMeter(`${manager}:IsrExpandsPerSec`, () => events.isrExpansions),
    mbeanGauge(
      'kafka.log:LogManager:OfflineLogDirectoryCount',
      () => directories.describe().filter(({ directory }) => directory === undefined).length,
    ),
  ];
}

/** One broker reports these, so that their sums over a cluster are right. */
function controllerFamilies(sources: MetricsSources, counts: () => PartitionCounts): Family[] {
  const { image, events } = sources;
  const once = (value: () => number) => () => (reportsForController(sources) ? value() : undefined);
  const controller = 'kafka.controller:KafkaController';
  return [
    mbeanGauge(`${controller}:ActiveControllerCount`, () => Number(reportsForController(sources))),
    mbeanGauge(
      `${controller}:OfflinePartitionsCount`,
      once(() => counts().leaderless.length),
    ),
    mbeanGauge(
      `${controller}:PreferredReplicaImbalanceCount`,
      once(() => counts().notOnPreferredLeader),
    ),
    mbeanGauge(
      `${controller}:GlobalTopicCount`,
      once(() => image().topics.size),
    ),
    mbeanGauge(
      `${controller}:GlobalPartitionCount`,
      once(() => image().topics.partitionCount),
    ),
    mbeanGauge(
      `${controller}:ActiveBrokerCount`,
      once(() => brokerCounts(image()).active),
    ),
    mbeanGauge(
      `${controller}:FencedBrokerCount`,
      once(() => brokerCounts(image()).fenced),
    ),
    mbeanMeter(
      'kafka.controller:ControllerStats:UncleanLeaderElectionsPerSec',
      once(() => events.uncleanElections),
    ),
  ];
}

function trafficFamilies({ replicas }: MetricsSources): Family[] {
  const meter = (name: string, field: keyof TopicTraffic): Family =>
    mbeanMeter(`kafka.server:BrokerTopicMetrics:${name}PerSec`, () => [
      [{}, replicas.traffic[field]],
      ...[...replicas.topicTraffic].map(([topic, traffic]) => [{ topic }, traffic[field]] as const),
    ]);
  return [
    meter('BytesIn', 'bytesIn'),
    meter('BytesOut', 'bytesOut'),
    meter('MessagesIn', 'recordsIn'),
    meter('TotalProduceRequests', 'appends'),
    meter('FailedProduceRequests', 'failedAppends'),
  ];
}

function networkFamilies({ apis, connections, network, fetchSessions }: MetricsSources): Family[] {
  const byListener = (counts: ReadonlyMap<string, number>) =>
    [...counts].map(([listener, count]) => [{ listener, networkProcessor: '0' }, count] as const);
  return [
    mbeanMeter('kafka.network:RequestMetrics:RequestsPerSec', () => requestCounts(apis(), 'request')),
    mbeanMeter('kafka.network:RequestMetrics:ErrorsPerSec', () => errorCounts(apis(), 'request')),
    mbeanGauge('kafka.server:socket-server-metrics:connection-count', () => byListener(connections())),
    mbeanMeter('kafka.server:socket-server-metrics:connection-creation-total', () => byListener(network.accepted)),
    mbeanGauge('kafka.server:FetchSessionCache:NumIncrementalFetchSessions', fetchSessions),
  ];
}

/** One event loop does the work of Kafka's network threads and of its request handlers. */
function processFamilies(): Family[] {
  const idleShare = (idleMs: number, busyMs: number): number => (idleMs + busyMs > 0 ? idleMs / (idleMs + busyMs) : 1);
  let windowStart = { idleMs: 0, busyMs: 0 };
  let nextStart = windowStart;
  return [
    mbeanGauge('kafka.network:SocketServer:NetworkProcessorAvgIdlePercent', () => {
      const now = eventLoopTimes();
      if (now.idleMs + now.busyMs - nextStart.idleMs - nextStart.busyMs >= IDLE_WINDOW_MS) {
        windowStart = nextStart;
        nextStart = now;
      }
      return idleShare(now.idleMs - windowStart.idleMs, now.busyMs - windowStart.busyMs);
    }),
    // Strimzi's rules take the mean since the start.
    mbeanGauge('kafka.server:KafkaRequestHandlerPool:RequestHandlerAvgIdlePercent', () => {
      const { idleMs, busyMs } = eventLoopTimes();
      return idleShare(idleMs, busyMs);
    }),
    mbeanGauge('kafka.server:KafkaServer:linux-disk-read-bytes', () => diskTraffic()?.readBytes),
    mbeanGauge('kafka.server:KafkaServer:linux-disk-write-bytes', () => diskTraffic()?.writtenBytes),
  ];
}
