import { readFileIfThere, replacingFile, type DiskSteps, type FileSystem } from '../../base/index.ts';
import { withChecksum, withoutChecksum } from '../segments/blank-checksum.ts';
import { parsePartitionDirectoryName } from '../segments/file-names.ts';
import type { EpochStart } from '../leader-epochs.ts';

const VERSION = '0';

/** A checkpoint file is invalid; `line` counts from 1. */
export class CheckpointError extends Error {
  override name = 'CheckpointError';
  readonly path: string;
  readonly line: number;
  /** Description of the error, without the path. */
  readonly problem: string;

  constructor(path: string, line: number, message: string) {
    const problem = `line ${line}: ${message}`;
    super(`${path}, ${problem}`);
    this.problem = problem;
    this.path = path;
    this.line = line;
  }
}

/**
 * Reads a checkpoint file in Kafka's format: version, number of entries, then one entry per line. A missing or empty file has no
 * entries. Files written by this broker end with a checksum.
 * @throws CheckpointError
 */
function readLines(fs: FileSystem, path: string): string[] {
  return parseLines(path, readFileIfThere(fs, path)?.toString('utf8') ?? '');
}

function parseLines(path: string, content: string): string[] {
  if (content === '') return [];
  const text = withoutChecksum(content);
  if (text === undefined)
    throw new CheckpointError(path, content.split('\n').length - 1, 'the checksum does not match');
  const [version, count, ...lines] = text.split('\n');
  if (version !== VERSION) throw new CheckpointError(path, 1, `version ${version} is not supported`);
  // If the final newline is missing, the last entry may be incomplete.
  if (lines.pop() !== '') throw new CheckpointError(path, lines.length + 3, 'the file ends within a line');
  if (count !== String(lines.length)) {
    throw new CheckpointError(path, 2, `expected ${count} entries, found ${lines.length}`);
  }
  return lines;
}

function format(lines: readonly string[]): string {
  const text = [VERSION, String(lines.length), ...lines, ''].join('\n');
  // An empty list has no checksum: its blanks would follow the number of entries, where Kafka does not accept them.
  return lines.length === 0 ? text : withChecksum(text);
}

/** Reads offsets by `<topic>-<partition>`. @throws CheckpointError */
export function readOffsetCheckpoint(fs: FileSystem, path: string): Map<string, number> {
  const offsets = new Map<string, number>();
  for (const [index, line] of readLines(fs, path).entries()) {
    const match = /^(\S+) (\d{1,10}) (\d{1,16})$/.exec(line);
    const name = `${match?.[1]}-${match?.[2]}`;
    if (match === null || offsets.has(name)) throw new CheckpointError(path, index + 3, 'not an offset of a partition');
    offsets.set(name, Number(match[3]));
  }
  return offsets;
}

/** The content of a checkpoint file by partition; empty if the file is damaged. */
export function offsetsIn(fs: FileSystem, path: string): Map<string, number> {
  try {
    return readOffsetCheckpoint(fs, path);
  } catch (error) {
    if (!(error instanceof CheckpointError)) throw error;
    return new Map();
  }
}

export interface PartitionOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** The entries for offsets by `<topic>-<partition>`. */
export const partitionOffsets = (offsets: ReadonlyMap<string, number>): PartitionOffset[] =>
  [...offsets].flatMap(([name, offset]) => {
    const parsed = parsePartitionDirectoryName(name);
    return parsed === undefined ? [] : [{ ...parsed, offset }];
  });

const formatOffsets = (offsets: readonly PartitionOffset[]): string =>
  format(offsets.map(({ topic, partition, offset }) => `${topic} ${partition} ${offset}`));

export const writingOffsetCheckpoint = (fs: FileSystem, path: string, offsets: readonly PartitionOffset[]): DiskSteps =>
  replacingFile(fs, path, formatOffsets(offsets));

/** @throws CheckpointError */
export function readEpochCheckpoint(fs: FileSystem, path: string): EpochStart[] {
  return parseEpochs(path, readLines(fs, path));
}

function parseEpochs(path: string, lines: readonly string[]): EpochStart[] {
  return lines.map((line, index) => {
    const match = /^(\d{1,10}) (\d{1,16})$/.exec(line);
    if (match === null) throw new CheckpointError(path, index + 3, 'not the start of a leader epoch');
    return { epoch: Number(match[1]), startOffset: Number(match[2]) };
  });
}

/** The epochs in Kafka's format without a checksum, for remote storage. */
export const encodeEpochs = (epochs: readonly EpochStart[]): Buffer =>
  Buffer.from(
    [VERSION, epochs.length, ...epochs.map(({ epoch, startOffset }) => `${epoch} ${startOffset}`), ''].join('\n'),
  );

/** The reverse of `encodeEpochs`; undefined if the bytes are invalid. */
export function decodeEpochs(bytes: Buffer): EpochStart[] | undefined {
  try {
    return parseEpochs('', parseLines('', bytes.toString('utf8')));
  } catch (error) {
    if (error instanceof CheckpointError) return undefined;
    throw error;
  }
}

const formatEpochs = (epochs: readonly EpochStart[]): string =>
  format(epochs.map(({ epoch, startOffset }) => `${epoch} ${startOffset}`));

/** Writes the file without syncing it. */
export function createEpochCheckpoint(fs: FileSystem, path: string, epochs: readonly EpochStart[]): void {
  const file = fs.open(path, { create: true });
  try {
    file.write([Buffer.from(formatEpochs(epochs))], 0);
  } finally {
    file.close();
  }
}

export const writingEpochCheckpoint = (fs: FileSystem, path: string, epochs: readonly EpochStart[]): DiskSteps =>
  replacingFile(fs, path, formatEpochs(epochs));
