/** The metrics of kafka-exporter. It runs once for a cluster, so each series here comes from one broker. */
import { brokerCounts, isFirstBroker } from '../cluster-families.ts';
import { gauge, type Family, type Series } from '../family.ts';
import { offsetSeries } from '../group-families.ts';
import type { GroupFigures, GroupOffset } from '../group-lags.ts';
import type { MetricsSources } from '../sources.ts';

export const exporterGauge = (name: string, values: Parameters<typeof gauge>[2]): Family =>
  gauge(name, 'As in kafka-exporter.', values);

/** All but those of single partitions of topics. */
export function exporterFamilies(sources: MetricsSources, allGroups: () => readonly GroupFigures[]): Family[] {
  const { nodeId, image, controller } = sources;
  const groups = (): GroupFigures[] => allGroups().filter(({ type }) => type !== 'share');
  const ofOffsets = (name: string, valueOf: (offset: GroupOffset) => number | undefined): Family[] => [
    exporterGauge(name, () => offsetSeries(groups(), 'consumergroup', valueOf)),
    exporterGauge(`${name}_sum`, () => sumsByTopic(groups(), valueOf)),
  ];
  return [
    exporterGauge('kafka_brokers', () =>
      isFirstBroker(sources) && controller().kind !== 'none' ? brokerCounts(image()).active : undefined,
    ),
    exporterGauge('kafka_broker_info', () =>
      (image().brokers.get(nodeId)?.endpoints ?? [])
        .slice(0, 1)
        .map(({ host, port }) => [{ address: `${host}:${port}`, id: String(nodeId) }, 1] as const),
    ),
    exporterGauge('kafka_topic_partitions', () =>
      isFirstBroker(sources)
        ? [...image().topics].map(({ name, partitions }) => [{ topic: name }, partitions.length] as const)
        : undefined,
    ),
    exporterGauge('kafka_consumergroup_members', () =>
      groups().map(({ groupId, members }) => [{ consumergroup: groupId }, members] as const),
    ),
    ...ofOffsets('kafka_consumergroup_current_offset', ({ committed }) => committed),
    ...ofOffsets('kafka_consumergroup_lag', ({ lag }) => lag),
  ];
}

/** A topic with an unknown value has no sum. */
function sumsByTopic(groups: readonly GroupFigures[], valueOf: (offset: GroupOffset) => number | undefined): Series {
  return groups.flatMap(({ groupId, offsets }) => {
    const sums = new Map<string, number>();
    for (const offset of offsets) sums.set(offset.topic, (sums.get(offset.topic) ?? 0) + (valueOf(offset) ?? NaN));
    return [...sums]
      .filter(([, sum]) => !Number.isNaN(sum))
      .map(([topic, sum]) => [{ consumergroup: groupId, topic }, sum] as const);
  });
}
