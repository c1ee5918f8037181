/** The file in which a folder tells the next run what it has. Brokers ignore it. */
import { join } from 'node:path';
import * as v from 'valibot';
import type { FileSystem } from '../../../base/index.ts';
import { partitionName } from '../../../client/index.ts';
import { isValidTopicName } from '../../../metadata/index.ts';
import { CloneError } from '../clone-error.ts';
import { SELECTION } from '../selection.ts';

export const PROGRESS_FILE = 'ottla-clone.json';
const VERSION = 1;

const offset = v.pipe(v.number(), v.safeInteger(), v.minValue(0));

/** The batches of a partition that are in its logs. A log can have more, which the next run removes. */
const COPIED = v.object({
  start: offset,
  /** The offset after the last batch. */
  end: offset,
  last: v.object({
    crc: v.number(),
    leaderEpoch: v.number(),
    producerId: v.number(),
    records: v.number(),
    hasDeleteHorizon: v.boolean(),
    sizeInBytes: v.number(),
    maxTimestamp: v.number(),
  }),
  /** Since this time, ms since the epoch, the source may have compacted records that are not copied yet. */
  behindSince: v.number(),
  /** Whether the run found gaps from compaction, and took longer than `delete.retention.ms`. */
  mayLackTombstones: v.boolean(),
  /** The producers whose transaction at `end` was aborted. */
  abortedProducerIds: v.array(v.number()),
  /** The offset up to which `--verify` has found all replicas equal to the source. */
  verifiedEnd: v.optional(offset),
});

const PARTITION = v.object({
  replicas: v.pipe(v.array(v.number()), v.minLength(1)),
  /** The offsets that the partition has when the run ends, without the markers that the clone adds. */
  start: offset,
  end: offset,
  copied: v.optional(COPIED),
});

const TOPIC = v.object({
  name: v.pipe(v.string(), v.check(isValidTopicName)),
  id: v.string(),
  sourceId: v.optional(v.string()),
  partitions: v.array(PARTITION),
});

const PROGRESS = v.object({
  version: v.literal(VERSION),
  sourceClusterId: v.string(),
  clusterId: v.string(),
  /** A single node has neither of these two. */
  brokers: v.optional(v.number()),
  voters: v.optional(v.array(v.number())),
  selection: SELECTION,
  /** Whether the schemas were read over HTTP. */
  usesRegistry: v.boolean(),
  /** Above every producer id in the logs. */
  usedProducerIds: offset,
  topics: v.array(TOPIC),
  /** Set by a run that has completed. A cluster that differs from it has served writes. */
  finished: v.optional(
    v.object({
      metadataEndOffset: offset,
      metadataDigest: v.string(),
      /** All that the run has written, also the internal ones. */
      topics: v.array(v.string()),
      /** When the committed offsets expire, ms since the epoch. */
      offsetsExpireAt: v.number(),
      /** By partition; absent for 0. */
      logEnds: v.record(v.string(), offset),
      /** What the source has refused to describe. */
      refused: v.optional(v.array(v.string()), []),
    }),
  ),
});

export type Copied = v.InferOutput<typeof COPIED>;
export type PartitionProgress = v.InferOutput<typeof PARTITION>;
export type TopicProgress = v.InferOutput<typeof TOPIC>;
export type CloneProgress = v.InferOutput<typeof PROGRESS>;

/** Undefined if the folder has no such file. Throws CloneError or FileError. */
export function readProgress(fs: FileSystem, folder: string): CloneProgress | undefined {
  const path = join(folder, PROGRESS_FILE);
  if (fs.info(path) === undefined) return undefined;
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), PROGRESS), fs.readFile(path).toString());
  if (parsed.success) return parsed.output;
  throw new CloneError(`${path} is damaged, or of another release: clone into an empty folder`);
}

/** Makes the next run copy these partitions again. Returns `progress`. */
export function forgetCopies(progress: CloneProgress, names: Iterable<string>): CloneProgress {
  const forgotten = new Set(names);
  for (const { name: topic, partitions } of progress.topics)
    for (const [partition, each] of partitions.entries())
      if (forgotten.has(partitionName({ topic, partition }))) each.copied = undefined;
  return progress;
}

export const writeProgress = (fs: FileSystem, folder: string, progress: CloneProgress): void =>
  fs.replaceFile(join(folder, PROGRESS_FILE), `${JSON.stringify(progress)}\n`);
