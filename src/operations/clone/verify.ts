import { partitionName } from '../../client/index.ts';
import type { FolderServices } from '../../remote/new-cluster/index.ts';
import { COMPRESSION_TYPES, prepareCompression } from '../../wire/records/index.ts';
import { CloneError } from './clone-error.ts';
import { compareState } from './compare-state.ts';
import type { CloneFolder } from './folder/clone-folder.ts';
import { forgetCopies, type CloneProgress } from './folder/progress-file.ts';
import { planClone, planRecords, type ClonePlan, type CloneSource, type PlannedTopic } from './plan.ts';
import { ReplicaComparison } from './replica-comparison.ts';
import { matcher } from './selection.ts';
import { readBatches, type BatchSink } from './source/read-batches.ts';
import { Transfer, type TransferOptions } from './transfer.ts';

/** The monitoring of Amazon MSK, Confluent, Redpanda and Strimzi writes to these topics, also while all applications are stopped. */
const OF_VENDORS = [
  '__amazon_msk_canary.*',
  '_confluent[-_](metrics|telemetry|monitoring|balancer|controlcenter).*|confluent-audit-log-events',
  '_?_redpanda[._].*',
  '__strimzi_.*|strimzi\\.cruisecontrol\\..*|__(Kafka)?CruiseControl.*',
];

interface VerifyOptions extends TransferOptions {
  /** Whether the records that an earlier verification has found equal are read again. */
  readonly repeatsAll: boolean;
  /** Patterns of further topics that are not compared. */
  readonly excludedTopics: readonly string[];
}

export interface Verification {
  readonly plan: ClonePlan;
  readonly differences: readonly string[];
  /** Whether copied records differ. The folder is then unfinished, and the next run copies their partitions again. */
  readonly isDamaged: boolean;
  /** Read from the source. */
  readonly bytes: number;
  /** The offsets that were not read again. */
  readonly earlierOffsets: number;
}

/** Compares the files of every replica with the part of the source that the last run has selected. Rejects as `planClone`. */
export async function verifyClone(
  source: CloneSource,
  folder: CloneFolder,
  services: FolderServices,
  options: VerifyOptions,
): Promise<Verification> {
  const progress = folder.earlier;
  if (progress === undefined) throw new CloneError(`${folder.path} has no clone: run \`ottla clone --execute\` first`);
  if (!folder.isFinished)
    throw new CloneError(`${folder.path} is an incomplete clone: run \`ottla clone --execute\` again`);
  const [isOfVendor, isExcluded] = [matcher(OF_VENDORS), matcher(options.excludedTopics)];
  const ignored = new Map<string, boolean>();
  const isIgnored = (topic: string): boolean => {
    if (!ignored.has(topic)) ignored.set(topic, isOfVendor(topic) || isExcluded(topic));
    return ignored.get(topic) === true;
  };
  const compared = (topics: readonly PlannedTopic[]): PlannedTopic[] => topics.filter(({ name }) => !isIgnored(name));
  const records = await compareRecords(
    source,
    compared(await planRecords(source, folder, progress.selection, services)),
    folder,
    progress,
    services,
    options,
  );
  const { damaged, outdated, bytes, earlierOffsets } = records;
  // The source is asked again, because it may have changed while its records were read.
  const whole = await planClone(source, folder, progress.selection, services, 'state');
  const plan = { ...whole, topics: compared(whole.topics), deleted: whole.deleted.filter((name) => !isIgnored(name)) };
  for (const [topic, isOut] of ignored)
    if (isOut) plan.omissions.ignore(isOfVendor(topic) ? "the vendor's own topics" : 'excluded topics', topic);
  for (const each of plan.topics.flatMap(({ partitions }) => partitions)) {
    const name = partitionName(each);
    // Records that the folder does not have yet can be the reason why the source has compacted a value away.
    if (outdated.get(name)?.end === each.lastStable)
      damaged.set(name, `the source has deleted the key of offset ${outdated.get(name)?.offset}`);
  }
  const differences = new Set([
    ...[...damaged].map(([name, text]) => `${name}: ${text}`),
    ...compareState(plan, folder, progress, services, isIgnored),
    ...records.recopied,
  ]);
  if (damaged.size > 0) folder.markUnfinished(forgetCopies(progress, damaged.keys()));
  return { plan, differences: [...differences], isDamaged: damaged.size > 0, bytes, earlierOffsets };
}

/** The maps have the names of partitions as keys. */
interface ComparedRecords extends Pick<Verification, 'bytes' | 'earlierOffsets'> {
  readonly damaged: Map<string, string>;
  /** A last value of a key that the source lacks, and the offset up to which the partition was copied. */
  readonly outdated: ReadonlyMap<string, { readonly offset: number; readonly end: number }>;
  /** A line for each partition that has another history at the source. */
  readonly recopied: readonly string[];
}

async function compareRecords(
  { client }: CloneSource,
  topics: readonly PlannedTopic[],
  folder: CloneFolder,
  progress: CloneProgress,
  { clock }: FolderServices,
  options: VerifyOptions,
): Promise<ComparedRecords> {
  if (topics.some(({ mayBeCompacted }) => mayBeCompacted))
    await Promise.all(COMPRESSION_TYPES.map((type) => prepareCompression(type)));
  const earlier = new Map(progress.topics.map((topic) => [topic.name, topic]));
  const recopied: string[] = [];
  let earlierOffsets = 0;
  // The comparison includes the offsets after the last batch, for which the source has sent nothing to the last run.
  const partitions = topics.flatMap(({ name, sourceId, mayBeCompacted, partitions: all }) =>
    all.flatMap((each) => {
      const before = earlier.get(name);
      const { end = 0, copied } = before?.partitions[each.partition] ?? {};
      if (before?.sourceId !== sourceId || end > each.lastStable) return [];
      if (each.recopied !== undefined) recopied.push(`${partitionName(each)}: ${each.recopied}`);
      if (each.recopied !== undefined || each.start >= end) return [];
      const { verifiedEnd = 0, mayLackTombstones = false, end: copiedEnd = 0 } = copied ?? {};
      const skips = verifiedEnd > each.start && !options.repeatsAll && !mayLackTombstones;
      const start =
        skips && folder.logsOf(each).every((log) => log.covers(each.start, copiedEnd)) ? verifiedEnd : each.start;
      earlierOffsets += start - each.start;
      return start < end ? { ...each, start, end, copied, mayBeCompacted } : [];
    }),
  );
  const transfer = new Transfer(
    partitions.reduce((sum, { start, end }) => sum + end - start, 0),
    options,
    clock,
  );
  const damaged = new Map<string, string>();
  const outdated = new Map<string, { offset: number; end: number }>();
  const open = (each: (typeof partitions)[number]): BatchSink => {
    const { topic, topicId, partition, start, end, copied, mayBeCompacted } = each;
    const name = partitionName(each);
    const logEnd = progress.finished?.logEnds[name] ?? 0;
    const comparisons = folder
      .logsOf(each)
      .map(({ batchesFrom }) => new ReplicaComparison({ batchesFrom, start, end, logEnd, mayBeCompacted }));
    return {
      range: { topic, topicId, partition, offset: start, end },
      add(batches) {
        for (const batch of batches) {
          for (const each of comparisons) each.add(batch);
          transfer.offsets += batch.lastOffsetDelta + 1;
        }
      },
      deletedBefore: (offset) => comparisons.forEach((each) => each.skipTo(offset)),
      truncated() {
        throw new CloneError(`${name}: the source was truncated during the comparison`);
      },
      finish() {
        for (const each of comparisons) each.finish();
        const difference = comparisons.find((each) => each.difference !== undefined)?.difference;
        if (difference !== undefined) damaged.set(name, difference);
        for (const { outdatedOffset: offset } of comparisons)
          if (offset !== undefined) outdated.set(name, { offset, end });
        if (copied !== undefined) copied.verifiedEnd = damaged.has(name) || outdated.has(name) ? undefined : copied.end;
      },
    };
  };
  try {
    await readBatches(client, partitions, open, transfer.readOptions);
  } finally {
    if (partitions.length > 0) folder.save(progress);
  }
  return { damaged, outdated, recopied, bytes: transfer.bytes, earlierOffsets };
}
