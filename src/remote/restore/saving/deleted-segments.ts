import type { Logger } from '../../../base/index.ts';
import { deleteRecords, type Client } from '../../../client/index.ts';
import { keyOf } from '../../remote-segments/index.ts';
import type { SavedTopic } from '../cluster-snapshot.ts';
import type { SurveyOptions } from './foreign-segments.ts';

/**
 * After a return to a backup, the cluster lists segments that its retention has deleted since, and consumers would fail at them. Moves
 * the log start offsets past those that are absent and below the start in the last snapshot. Resolves to false after a failure.
 */
export async function skipDeletedSegments(
  { remote, metadata, image, logger }: SurveyOptions & { readonly logger: Logger },
  client: Client,
  saved: readonly SavedTopic[],
): Promise<boolean> {
  for (const { name: topic, id: topicId, partitions } of saved)
    for (const [partition, { start }] of partitions.entries()) {
      const known = metadata.catalog.of({ topicId, partition })?.readable.sorted ?? [];
      let offset = 0;
      for (const segment of known.filter(({ endOffset }) => endOffset < start)) {
        const found = await remote.store.head(keyOf(segment, 'log'));
        if (found.ok) break;
        if (found.kind !== 'absent') return false;
        offset = segment.endOffset + 1;
      }
      if (offset === 0 || known[0] === undefined || known[0].endOffset >= offset) continue;
      if (image().topics.byName(topic)?.id !== topicId) continue;
      const [moved] = await deleteRecords(client, [{ topic, partition, offset }]);
      if (moved?.error !== undefined) return false;
      logger.warn('moved the start of a log past remote segments that were deleted after its backup', {
        topic,
        partition,
        offset,
      });
    }
  return true;
}
