/**
 * DescribeLogDirs v1-5: each of `log.dirs` with its replicas (KIP-113): size, lag, and whether the replica is a future one, which
 * is being moved to this directory.
 *
 * - null means all partitions; partitions without a replica here are left out. An offline directory is KAFKA_STORAGE_ERROR.
 * - v3 has a top-level error code, v4 the space of the disk (KIP-827), v5 whether the directory is cordoned (KIP-1066).
 * - Unlike in Apache Kafka, a tagged field lists the stray folders if the request names no partition.
 */
import { isFileError, mapInSlices, type Clock } from '../../base/index.ts';
import { CORDONED_DIRECTORIES_LEVEL, METADATA_VERSION, type MetadataImage } from '../../metadata/index.ts';
import type { Replicas } from '../../replication/index.ts';
import type { DescribedDirectory, LogDirectories, PartitionLog } from '../../storage/index.ts';
import { ErrorCode, type Input } from '../../wire/index.ts';
import { DescribeLogDirs, DescribeLogDirsResponse, type DescribeLogDirsRequest } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

type Result = NonNullable<Input<typeof DescribeLogDirsResponse>['results']>[number];
type PartitionAnswer = Result['topics'][number]['partitions'][number];

/** Whether the request includes a partition. */
type Wanted = (topic: string, partition: number) => boolean;

export function describeLogDirs({
  directories,
  replicas,
  image,
  clock,
}: {
  readonly clock: Clock;
  readonly replicas: Pick<Replicas, 'opening'>;
  readonly directories: LogDirectories;
  readonly image: () => MetadataImage;
}): Route {
  return route(DescribeLogDirs, { versions: [1, 5], preparation: () => replicas.opening }, ({ topics }) => {
    const isWanted = wantedBy(topics);
    const canCordon = (image().features.get(METADATA_VERSION) ?? 0) >= CORDONED_DIRECTORIES_LEVEL;
    const described = directories.describe().map((each) => ({ ...each, isCordoned: canCordon && each.isCordoned }));
    const results = described.map((each) => describe(directories, each, isWanted));
    if (topics?.length !== 0) return { results };
    const withStrays = results.map(async (result, at) => {
      const strays = described[at]?.directory?.strays;
      const folders = await mapInSlices(clock, [...(strays?.names ?? [])], (name) => strays?.describe(name) ?? []);
      return { ...result, strayFolders: folders.flat() };
    });
    return Promise.all(withStrays).then((all) => ({ results: all }));
  });
}

function wantedBy(topics: DescribeLogDirsRequest['topics']): Wanted {
  if (topics === null) return () => true;
  const wanted = new Map<string, Set<number>>();
  for (const { topic, partitions } of topics) wanted.set(topic, new Set([...(wanted.get(topic) ?? []), ...partitions]));
  return (topic, partition) => wanted.get(topic)?.has(partition) === true;
}

function describe(
  directories: LogDirectories,
  { absolutePath: logDir, isCordoned, directory }: DescribedDirectory,
  isWanted: Wanted,
): Result {
  const offline = { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, logDir, topics: [] };
  if (directory === undefined) return offline;
  try {
    const { freeBytes, totalBytes } = directory.space();
    const topics = new Map<string, PartitionAnswer[]>();
    const add = (log: PartitionLog, offsetLag: number, isFutureKey: boolean): void => {
      if (!isWanted(log.topic, log.partition)) return;
      const partitions = topics.get(log.topic) ?? [];
      topics.set(log.topic, partitions);
      partitions.push({ partitionIndex: log.partition, partitionSize: log.sizeInBytes, offsetLag, isFutureKey });
    };
    for (const log of directory.logs()) add(log, Math.max(log.highWatermark - log.logEndOffset, 0), false);
    for (const log of directory.futureLogs()) add(log, futureLag(directories, log), true);
    return {
      errorCode: ErrorCode.NONE,
      logDir,
      topics: [...topics].map(([name, partitions]) => ({ name, partitions })),
      totalBytes,
      usableBytes: freeBytes,
      isCordoned,
    };
  } catch (error) {
    if (isFileError(error)) return offline;
    throw error;
  }
}

/** The lag of a future replica behind the current one; -1 if there is no current one. */
function futureLag(directories: LogDirectories, future: PartitionLog): number {
  const current = directories.log(future.topic, future.partition);
  return current === undefined ? -1 : current.logEndOffset - future.logEndOffset;
}
