import type { FailureKind } from '../adapters/object-store/index.ts';
import type { TieredFigures, TopicFigures } from '../remote/tiered/index.ts';
import { counter, gauge, type Family } from './family.ts';

const CAUSES: readonly FailureKind[] = ['unreachable', 'slow', 'full', 'denied', 'conflict', 'absent', 'damaged'];
const OPERATIONS = ['copy', 'fetch', 'delete'] as const;

/** The figures of a broker with remote storage. */
export interface RemoteFigures extends TieredFigures {
  /** ms since the epoch; only on the broker that saves the snapshot for a restore. */
  readonly snapshotSavedAt: number | undefined;
}

/** Metrics of the whole store. Like those of its topics, they have no series without remote storage. */
export function storeFamilies(figures: () => RemoteFigures | undefined): Family[] {
  return [
    gauge('ottla_remote_storage_failing', '1 while remote storage fails for this cause.', () => {
      const current = figures();
      const kind = current?.failure?.kind;
      return current && CAUSES.map((cause) => [{ cause }, Number(cause === kind)] as const);
    }),
    gauge('ottla_remote_snapshot_timestamp_seconds', 'When the snapshot for a restore was last current.', () => {
      const savedAt = figures()?.snapshotSavedAt;
      return savedAt === undefined ? undefined : savedAt / 1_000;
    }),
  ];
}

export function tieredTopicFamilies(figures: () => RemoteFigures | undefined): Family[] {
  const topics = (): (readonly [string, TopicFigures])[] => [...(figures()?.topics ?? [])];
  const byTopic = (value: (figures: TopicFigures) => number) => () =>
    topics().map(([topic, each]) => [{ topic }, value(each)] as const);
  const size = (name: 'remoteBytes' | 'remoteSegments' | 'lagBytes' | 'lagSegments') => () =>
    topics().flatMap(([topic, each]) => (each.isLoaded ? [[{ topic }, each[name]] as const] : []));
  const byOperation = (count: 'requests' | 'errors') => () =>
    topics().flatMap(([topic, each]) =>
      OPERATIONS.map((operation) => [{ topic, operation }, each[operation][count]] as const),
    );
  return [
    gauge(
      'ottla_remote_log_bytes',
      'Size of the remote segments of the partitions that this broker leads.',
      size('remoteBytes'),
    ),
    gauge(
      'ottla_remote_log_segments',
      'Remote segments of the partitions that this broker leads.',
      size('remoteSegments'),
    ),
    gauge('ottla_remote_copy_lag_bytes', 'Size of the closed segments that are not copied yet.', size('lagBytes')),
    gauge('ottla_remote_copy_lag_segments', 'Closed segments that are not copied yet.', size('lagSegments')),
    counter(
      'ottla_remote_copied_bytes_total',
      'Bytes copied to remote storage.',
      byTopic(({ copy }) => copy.bytes),
    ),
    counter(
      'ottla_remote_fetched_bytes_total',
      'Bytes that fetches got from remote storage.',
      byTopic(({ fetch }) => fetch.bytes),
    ),
    counter(
      'ottla_remote_requests_total',
      'Copies, fetches and deletions of remote segments.',
      byOperation('requests'),
    ),
    counter(
      'ottla_remote_errors_total',
      'Failed copies, fetches and deletions of remote segments.',
      byOperation('errors'),
    ),
  ];
}
