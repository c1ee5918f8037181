import { ZERO_UUID, replacingFile, type DiskSteps, type FileSystem, type Logger } from '../base/index.ts';
import { withChecksum, withoutChecksum } from '../storage/index.ts';
import { MetadataLogError } from './metadata-log-error.ts';

const FILE = 'quorum-state';

export interface QuorumState {
  readonly leaderEpoch: number;
  /** No broker has fetched the log from this offset on: see LogReaders. Apache Kafka ignores and drops this field. */
  readonly unreadFrom?: number | undefined;
}

/**
 * Reads the file `quorum-state`. The epoch is 0 if the file is missing or damaged: the log of the only voter contains
 * the last epoch too. Throws MetadataLogError for an unknown format.
 */
export function readQuorumState(fs: FileSystem, directory: string, logger: Logger): QuorumState {
  const path = `${directory}/${FILE}`;
  if (fs.info(path) === undefined) return { leaderEpoch: 0 };
  const text = withoutChecksum(fs.readFile(path).toString('utf8'));
  if (text === undefined) {
    logger.warn('the quorum state is damaged and will be replaced', { path, position: 0 });
    return { leaderEpoch: 0 };
  }
  let state: unknown;
  try {
    state = JSON.parse(text);
  } catch (cause) {
    throw new MetadataLogError(`${path} is not JSON`, { cause });
  }
  const { leaderEpoch, unreadFrom, data_version: version } = (state ?? {}) as Readonly<Record<string, unknown>>;
  if (version !== 0 && version !== 1)
    throw new MetadataLogError(`${path} has data_version ${String(version)}; only 0 and 1 are supported`);
  if (typeof leaderEpoch !== 'number' || !Number.isSafeInteger(leaderEpoch))
    throw new MetadataLogError(`${path} has no leader epoch`);
  return { leaderEpoch: Math.max(leaderEpoch, 0), unreadFrom: typeof unreadFrom === 'number' ? unreadFrom : undefined };
}

/**
 * Stores that `leaderId` leads in `leaderEpoch` as the only voter (Kafka's QuorumStateData). From kraft.version 1 on,
 * the file has data_version 1 and does not list the voters.
 */
export function writingQuorumState(
  fs: FileSystem,
  directory: string,
  { leaderId, leaderEpoch, kraftVersion, unreadFrom }: QuorumState & { leaderId: number; kraftVersion: number },
): DiskSteps {
  const state =
    kraftVersion === 0
      ? {
          clusterId: '',
          leaderId,
          leaderEpoch,
          votedId: -1,
          appliedOffset: 0,
          currentVoters: [{ voterId: leaderId }],
          data_version: 0,
        }
      : { leaderId, leaderEpoch, votedId: -1, votedDirectoryId: ZERO_UUID, data_version: 1 };
  return replacingFile(fs, `${directory}/${FILE}`, withChecksum(JSON.stringify({ ...state, unreadFrom })));
}
