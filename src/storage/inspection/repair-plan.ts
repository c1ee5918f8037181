/** A repair removes the signs from which it decides. It therefore decides first, and stores its plan until it has finished. */
import { basename, dirname, join, relative } from 'node:path';
import { readFileIfThere, silentLogger, type FileSystem } from '../../base/index.ts';
import { crc32c } from '../../wire/records/index.ts';
import { offsetsIn } from '../checkpoint-file.ts';
import { readCleanShutdown } from '../directories/clean-shutdown.ts';
import { CHECKPOINT } from '../directories/directory-checkpoints.ts';
import { IncompleteLogs } from '../directories/incomplete-logs.ts';
import { LogDirectoryError } from '../directories/log-directory-error.ts';
import { UNFINISHED_REPAIR } from '../directories/unfinished-commands.ts';
import { METADATA_PARTITION } from '../directories/unopened-partitions.ts';
import { listedIn } from '../segment-list.ts';
import { fileName, parsePartitionDirectoryName, SUFFIX } from '../segments/file-names.ts';
import { lossOf, type Finding } from './finding.ts';
import { missingMarkers, type MissingMarker } from './missing-markers.ts';

export interface RepairPlan {
  /** Those that can be repaired. */
  readonly findings: readonly Finding[];
  /** The folders of the logs that need a recovery. */
  readonly partitions: readonly PartitionPlan[];
}

interface PartitionPlan {
  readonly path: string;
  /** In offset order. */
  readonly markers: readonly MissingMarker[];
  /** The ids of the producers that may have lost a further marker. */
  readonly uncertain: readonly number[];
}

/** Changes no file. @throws FileError */
export function planRepair(fs: FileSystem, directory: string, all: readonly Finding[]): RepairPlan {
  const findings = all.filter(
    ({ remedy, path }) => remedy !== 'none' && basename(dirname(path)) !== METADATA_PARTITION,
  );
  const names = new Set(findings.map(({ path }) => relative(directory, dirname(path))));
  const endingEarly = new Set(findings.flatMap(({ lost }) => lost?.partition ?? []));
  for (const name of endingEarly) if (name !== METADATA_PARTITION) names.add(name);
  const losses = withLosses(fs, directory, findings);
  const compacted = offsetsIn(fs, join(directory, CHECKPOINT.cleaner));
  const shutdown = readCleanShutdown(fs, directory, silentLogger);
  const shortened = new Set(findings.filter(({ isAtEnd }) => isAtEnd).map(({ path }) => path));
  const partitions = [...names].flatMap((name): PartitionPlan | [] => {
    const path = join(directory, name);
    const parsed = parsePartitionDirectoryName(name);
    if (parsed === undefined || fs.info(path) === undefined) return [];
    const offset = losses.offsetOf(parsed.topic, parsed.partition);
    if (offset === undefined) return { path, markers: [], uncertain: [] };
    const atShutdown = shutdown?.segments?.[name]?.map(([baseOffset]) => baseOffset);
    const listed = atShutdown ?? [...listedIn(fs, path).segments.keys()];
    const [endsEarly, last] = [endingEarly.has(name), atShutdown?.at(-1)];
    if (endsEarly && last !== undefined) shortened.add(join(path, fileName(last, SUFFIX.log)));
    const compactedOffset = compacted.get(name) ?? 0;
    return { path, ...missingMarkers(fs, path, { offset, shortened, endsEarly, listed, compactedOffset }) };
  });
  return { findings, partitions };
}

/** The known losses of the directory, and those of the findings, which are not stored yet. */
export function withLosses(fs: FileSystem, directory: string, findings: readonly Finding[]): IncompleteLogs {
  const incomplete = new IncompleteLogs({ fs, logger: silentLogger }, directory);
  for (const finding of findings) {
    const lost = lossOf(finding);
    if (lost === undefined) continue;
    incomplete.add(lost.partition, lost.offset, finding.problem);
    incomplete.accept(lost.partition);
  }
  return incomplete;
}

const checksumOf = (json: string): string => String(crc32c(Buffer.from(json)));

/** Writes a checksum and a line of JSON. Paths are relative, because the directory may move to a disk with more space. */
export function storePlan(fs: FileSystem, directory: string, plan: RepairPlan): void {
  const json = JSON.stringify(plan, (key, value: unknown) =>
    key === 'path' ? relative(directory, value as string) : value,
  );
  fs.replaceFile(join(directory, UNFINISHED_REPAIR), `${checksumOf(json)}\n${json}\n`);
}

/** The plan of a repair that has not finished. @throws FileError, LogDirectoryError */
export function storedPlan(fs: FileSystem, directory: string): RepairPlan | undefined {
  const path = join(directory, UNFINISHED_REPAIR);
  const [checksum, json = ''] = readFileIfThere(fs, path)?.toString().split('\n') ?? [];
  if (checksum === undefined) return undefined;
  const refuse = (): never => {
    throw new LogDirectoryError(
      directory,
      `${path} is damaged. If you remove it, transactions in the repaired logs may get wrong results`,
    );
  };
  if (json === '' || checksum !== checksumOf(json)) refuse();
  return JSON.parse(json, (key, value: unknown) => {
    if (key === 'bytes') return Buffer.from((value as { readonly data: number[] }).data);
    if (key !== 'path') return value;
    return String(value).split(/[\\/]/).includes('..') ? refuse() : join(directory, String(value));
  }) as RepairPlan;
}

export function removePlan(fs: FileSystem, directory: string): void {
  fs.remove(join(directory, UNFINISHED_REPAIR));
  fs.syncDirectory(directory);
}
