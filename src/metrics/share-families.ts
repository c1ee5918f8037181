import { counter, gauge, type Family } from './family.ts';
import type { MetricsSources } from './sources.ts';

/** Metrics of the share partitions that this broker leads. They have no series until share groups are used. */
export function shareFamilies({ share }: Pick<MetricsSources, 'share'>): Family[] {
  const byLabel = (label: string, counts: Readonly<Record<string, number>> = {}) =>
    Object.entries(counts).map(([name, count]) => [{ [label]: name }, count] as const);
  return [
    gauge('ottla_share_sessions', 'Share sessions.', () => share()?.sessions),
    gauge('ottla_share_partitions', 'Share partitions in memory.', () => share()?.partitions),
    gauge(
      'ottla_share_records_in_flight',
      'Offsets between the start offset and the last acquired record, in all share partitions.',
      () => share()?.recordsInFlight,
    ),
    counter('ottla_share_records_total', 'Records that were acquired or acknowledged, or whose lock expired.', () =>
      byLabel('event', share()?.records),
    ),
    counter('ottla_share_dead_letters_total', 'Records for dead-letter topics, written or given up.', () =>
      byLabel('result', share()?.deadLetters),
    ),
  ];
}
