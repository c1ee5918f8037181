import { dirname, join, relative } from 'node:path';
import { silentLogger, type FileSystem } from '../../base/index.ts';
import { offsetsIn } from '../recovery/checkpoint-file.ts';
import { readCleanShutdown } from '../directories/clean-shutdown.ts';
import { CHECKPOINT } from '../directories/directory-checkpoints.ts';
import type { IncompleteLogs } from '../directories/incomplete-logs.ts';
import { METADATA_PARTITION } from '../directories/unopened-partitions.ts';
import { fileName, parsePartitionDirectoryName, SUFFIX, type PartitionName } from '../segments/file-names.ts';
import type { Finding } from './finding.ts';
import { missingMarkers, type MissingMarkers } from './missing-markers.ts';

export interface LogToRepair extends MissingMarkers, PartitionName {
  /** The folder of the partition. */
  readonly path: string;
}

/**
 * The existing logs that the findings concern, with the markers that they lack. Changes no file.
 * @param losses includes those of the findings
 * @throws FileError
 */
export function logsToRepair(
  fs: FileSystem,
  directory: string,
  findings: readonly Finding[],
  losses: IncompleteLogs,
): LogToRepair[] {
  const names = new Set(findings.map(({ path }) => relative(directory, dirname(path))));
  const endingEarly = new Set(findings.flatMap(({ lost }) => lost?.partition ?? []));
  for (const name of endingEarly) if (name !== METADATA_PARTITION) names.add(name);
  const compacted = offsetsIn(fs, join(directory, CHECKPOINT.cleaner));
  const shutdown = readCleanShutdown(fs, directory, silentLogger);
  const shortened = new Set(findings.filter(({ isAtEnd }) => isAtEnd).map(({ path }) => path));
  return [...names].flatMap((name): LogToRepair | [] => {
    const path = join(directory, name);
    const parsed = parsePartitionDirectoryName(name);
    if (parsed === undefined || fs.info(path) === undefined) return [];
    const offset = losses.offsetOf(parsed.topic, parsed.partition);
    if (offset === undefined) return { ...parsed, path, markers: [], uncertain: [] };
    const listed = shutdown?.segments?.[name]?.map(([baseOffset]) => baseOffset) ?? [];
    const [endsEarly, last] = [endingEarly.has(name), listed.at(-1)];
    if (endsEarly && last !== undefined) shortened.add(join(path, fileName(last, SUFFIX.log)));
    const compactedOffset = compacted.get(name) ?? 0;
    return { ...parsed, path, ...missingMarkers(fs, path, { offset, shortened, endsEarly, listed, compactedOffset }) };
  });
}
