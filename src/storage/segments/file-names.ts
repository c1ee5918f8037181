import { sep } from 'node:path';

/** Names inside a partition's folder (Kafka's LogFileUtils). */
export const SUFFIX = {
  log: '.log',
  offsetIndex: '.index',
  timeIndex: '.timeindex',
  transactionIndex: '.txnindex',
  /** Not part of Kafka's format; Apache Kafka ignores this file. */
  transactionChecksum: '.txnindex.crc',
  snapshot: '.snapshot',
  deleted: '.deleted',
  cleaned: '.cleaned',
  swap: '.swap',
} as const;

/** The files of a segment; the log file comes first. */
export const SEGMENT_SUFFIXES = [
  SUFFIX.log,
  SUFFIX.offsetIndex,
  SUFFIX.timeIndex,
  SUFFIX.transactionIndex,
  SUFFIX.transactionChecksum,
] as const;

/** The path of a file in a partition's folder. `join` would normalize the folder's path again for each file of each log. */
export const fileIn = (directory: string, name: string): string => directory + sep + name;

/** The offset is padded to twenty digits, so that names sort by offset. */
export function fileName(offset: number, suffix: string): string {
  return `${String(offset).padStart(20, '0')}${suffix}`;
}

/** The offset of a name such as `00000000000000000042.log`; undefined for other names. */
export function offsetOfFileName(name: string, suffix: string): number | undefined {
  if (!name.endsWith(suffix)) return undefined;
  const digits = name.slice(0, name.length - suffix.length);
  return /^\d{20}$/.test(digits) ? Number(digits) : undefined;
}

/** The offsets of the files with this suffix, in the order of `names`. */
export const offsetsAmong = (names: readonly string[], suffix: string): number[] =>
  names.flatMap((name) => offsetOfFileName(name, suffix) ?? []);

/** The name of a file with saved records. `number` tells files of the same offset apart. */
export const formerName = (offset: number, number: number): string => `former-${fileName(offset, `.${number}`)}`;

/** Release 0.2.0 could add the suffix `.unconfirmed`. */
export function offsetOfFormerName(name: string): number | undefined {
  const match = /^former-(\d{20})\.\d+(?:\.unconfirmed)?$/.exec(name);
  return match === null ? undefined : Number(match[1]);
}

export interface PartitionName {
  readonly topic: string;
  readonly partition: number;
}

/** `<topic>-<partition>`, the name of a partition's folder. */
export function partitionDirectoryName(topic: string, partition: number): string {
  return `${topic}-${partition}`;
}

export function parsePartitionDirectoryName(name: string): PartitionName | undefined {
  const match = /^(.+)-(\d{1,10})$/.exec(name);
  if (match === null) return undefined;
  return { topic: match[1] as string, partition: Number(match[2]) };
}

/** Maximum length of a file name. */
const MAX_NAME = 255;

/** Name of a deleted partition's folder until its removal; `unique` consists of 32 hexadecimal digits. */
export function deletedDirectoryName({ topic, partition }: PartitionName, unique: string): string {
  return ending(topic, `-${partition}.${unique}-delete`);
}

/** Name of the folder of a partition that is not assigned to this broker; `unique` consists of 32 hexadecimal digits. */
export function strayDirectoryName({ topic, partition }: PartitionName, unique: string): string {
  return ending(topic, `-${partition}.${unique}-stray`);
}

const ending = (topic: string, end: string): string => `${topic.slice(0, MAX_NAME - end.length)}${end}`;

/** Name of a future replica's folder until its move is complete; `unique` consists of 32 hexadecimal digits. */
export function futureDirectoryName(topic: string, partition: number, unique: string): string {
  return `${topic}-${partition}.${unique}-future`;
}

export function parseFutureDirectoryName(name: string): PartitionName | undefined {
  const match = /^(.+)\.[0-9a-f]{32}-future$/.exec(name);
  return match === null ? undefined : parsePartitionDirectoryName(match[1] as string);
}

/** Whether the folder name of the partition's future replica would not be too long. */
export function canMove(topic: string, partition: number): boolean {
  return futureDirectoryName(topic, partition, '0'.repeat(32)).length <= MAX_NAME;
}

export function isDeletedDirectoryName(name: string): boolean {
  return /^.+-\d+\.[0-9a-f]{32}-delete$/.test(name);
}

/** The KRaft controllers' metadata log, which is not managed as a topic partition. */
export const CLUSTER_METADATA_TOPIC = '__cluster_metadata';
