import { gauge, type Family, type Labels, type Series } from './family.ts';
import type { GroupFigures, GroupOffset } from './group-lags.ts';

/** The series of each committed offset. @param label the name of the group's label */
export function* offsetSeries(
  groups: readonly GroupFigures[],
  label: string,
  valueOf: (offset: GroupOffset) => number | undefined,
): Series {
  for (const { groupId, offsets } of groups)
    for (const offset of offsets)
      yield [{ [label]: groupId, topic: offset.topic, partition: String(offset.partition) }, valueOf(offset)];
}

/** Metrics of each group and its committed offsets. `groups` is collected before the page is rendered. */
export function groupFamilies(groups: () => readonly GroupFigures[]): Family[] {
  return [
    gauge('ottla_groups', 'Groups by type and state.', () => {
      const counts = new Map<string, { labels: Labels; count: number }>();
      for (const { type, state } of groups()) {
        const key = `${type} ${state}`;
        const known = counts.get(key);
        if (known === undefined) counts.set(key, { labels: { type, state }, count: 1 });
        else known.count++;
      }
      return [...counts.values()].map(({ labels, count }) => [labels, count] as const);
    }),
    gauge('ottla_group_state', 'The state of a group.', () =>
      groups().map(({ groupId, type, state }) => [{ group: groupId, type, state }, 1] as const),
    ),
    gauge('ottla_group_lag', 'Records between the committed offset of a partition and its high watermark.', () =>
      offsetSeries(groups(), 'group', ({ lag }) => lag),
    ),
    gauge('ottla_group_lag_seconds', 'Age of the oldest record of a partition that a group has not committed.', () =>
      offsetSeries(groups(), 'group', ({ lag, lagMs }) => (lag === 0 ? 0 : lagMs && lagMs / 1_000)),
    ),
    gauge(
      'ottla_group_uncommitted_records',
      'Records of an assigned partition without a committed offset, from where its member began.',
      () =>
        groups().flatMap(({ groupId, uncommitted }) =>
          uncommitted.map(
            ({ topic, partition, lag }) => [{ group: groupId, topic, partition: String(partition) }, lag] as const,
          ),
        ),
    ),
    gauge('ottla_group_committed_offset', 'The offset that a group has committed for a partition.', () =>
      offsetSeries(groups(), 'group', ({ committed }) => committed),
    ),
  ];
}

/** The number of series above the limit, by metric. */
export function leftOutFamily(leftOut: ReadonlyMap<string, number>): Family {
  return gauge(
    'ottla_metrics_series_left_out',
    'Series that were omitted from a metric (ottla.metrics.max.series).',
    () => [...leftOut].filter(([, count]) => count > 0).map(([metric, count]) => [{ metric }, count] as const),
  );
}
