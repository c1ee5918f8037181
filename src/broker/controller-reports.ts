/** Reports of failed and cordoned log directories to the controller (KIP-858, KIP-1066). */
import type { Clock, Logger } from '../base/index.ts';
import { CORDONED_DIRECTORIES_LEVEL, METADATA_VERSION, type Cluster, type MetadataImage } from '../metadata/index.ts';
import type { LogDirectories } from '../storage/index.ts';

interface Services {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Reports each log directory that fails after this call. */
export function reportFailures(cluster: Cluster, directories: LogDirectories, { clock, logger }: Services): void {
  directories.onOffline(({ directoryId, path }) =>
    clock.endOfTurn(() => {
      cluster
        .directoryFailed(directoryId)
        .catch((error: unknown) => logger.warn('a failed log directory could not be reported', { path, error }));
    }),
  );
}

/**
 * Reports cordoned log directories each time they change, and when metadata.version reaches the level that records them. Returns a
 * function that stops the reports.
 */
export function reportCordoned(cluster: Cluster, directories: LogDirectories, { clock, logger }: Services): () => void {
  const recordable = ({ features }: MetadataImage): readonly string[] =>
    (features.get(METADATA_VERSION) ?? 0) >= CORDONED_DIRECTORIES_LEVEL ? directories.cordonedIds : [];
  let reported = String(recordable(cluster.image()));
  return cluster.subscribe((_, image) => {
    const ids = recordable(image);
    if (String(ids) === reported) return;
    reported = String(ids);
    clock.endOfTurn(() => {
      cluster
        .cordon(ids)
        .catch((error: unknown) => logger.warn('cordoned log directories could not be reported', { error }));
    });
  });
}
