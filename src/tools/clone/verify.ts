import { join } from 'node:path';
import { partitionName } from '../../client/index.ts';
import type { FolderServices } from '../../remote/new-cluster/index.ts';
import { storedBatches } from '../../storage/inspection/index.ts';
import { COMPRESSION_TYPES, prepareCompression } from '../../wire/records/index.ts';
import { CloneError } from './clone-error.ts';
import { compareState } from './compare-state.ts';
import type { CloneFolder } from './folder/clone-folder.ts';
import type { CloneProgress } from './folder/progress-file.ts';
import { planClone, type ClonePlan, type CloneSource } from './plan.ts';
import { ReplicaComparison } from './replica-comparison.ts';
import { readBatches, type BatchSink } from './source/read-batches.ts';
import { Transfer, type TransferOptions } from './transfer.ts';

export interface Verification {
  readonly plan: ClonePlan;
  readonly differences: readonly string[];
  /** Whether copied records differ. The folder is then unfinished, and the next run copies their partitions again. */
  readonly isDamaged: boolean;
  /** Read from the source. */
  readonly bytes: number;
}

/** Compares the files of every replica with the part of the source that the last run has selected. Rejects as `planClone`. */
export async function verifyClone(
  source: CloneSource,
  folder: CloneFolder,
  services: FolderServices,
  options: TransferOptions,
): Promise<Verification> {
  const progress = folder.earlier;
  if (progress === undefined) throw new CloneError(`${folder.path} has no clone: run \`ottla clone --execute\` first`);
  if (!folder.isFinished)
    throw new CloneError(`${folder.path} is an incomplete clone: run \`ottla clone --execute\` again`);
  const ask = (): Promise<ClonePlan> => planClone(source, folder, progress.selection, services, 'verify');
  const before = await ask();
  const { damaged, outdated, bytes } = await compareRecords(source, before, folder, progress, services, options);
  // The source is asked again, because it may have changed while its records were read.
  const plan = await ask();
  for (const each of plan.topics.flatMap(({ partitions }) => partitions)) {
    const name = partitionName(each);
    // Records that the folder does not have yet can be the reason why the source has compacted a value away.
    if (outdated.get(name)?.end === each.lastStable)
      damaged.set(name, `the source has deleted the key of offset ${outdated.get(name)?.offset}`);
  }
  const differences = [
    ...[...damaged].map(([name, text]) => `${name}: ${text}`),
    ...compareState(plan, folder, progress, services),
  ];
  if (damaged.size > 0) {
    for (const { name: topic, partitions } of progress.topics)
      for (const [partition, each] of partitions.entries())
        if (damaged.has(partitionName({ topic, partition }))) each.copied = undefined;
    folder.markUnfinished(progress);
  }
  return { plan, differences, isDamaged: damaged.size > 0, bytes };
}

/** The maps have the names of partitions as keys. */
interface ComparedRecords {
  readonly damaged: Map<string, string>;
  /** A last value of a key that the source lacks, and the offset up to which the partition was copied. */
  readonly outdated: ReadonlyMap<string, { readonly offset: number; readonly end: number }>;
  readonly bytes: number;
}

async function compareRecords(
  { client }: CloneSource,
  plan: ClonePlan,
  { nodes }: CloneFolder,
  progress: CloneProgress,
  { fs, clock }: FolderServices,
  options: TransferOptions,
): Promise<ComparedRecords> {
  if (plan.topics.some(({ mayBeCompacted }) => mayBeCompacted))
    await Promise.all(COMPRESSION_TYPES.map((type) => prepareCompression(type)));
  const earlier = new Map(progress.topics.map((topic) => [topic.name, topic]));
  // The comparison includes the offsets after the last batch, for which the source has sent nothing to the last run.
  const partitions = plan.topics.flatMap(({ name, sourceId, mayBeCompacted, partitions: all }) =>
    all.flatMap((each) => {
      const before = earlier.get(name);
      const end = before?.partitions[each.partition]?.end ?? 0;
      const isSameLog = before?.sourceId === sourceId && each.recopied === undefined && end <= each.lastStable;
      return isSameLog && each.start < end ? { ...each, end, mayBeCompacted } : [];
    }),
  );
  const transfer = new Transfer(
    partitions.reduce((sum, { start, end }) => sum + end - start, 0),
    options,
    clock,
  );
  const damaged = new Map<string, string>();
  const outdated = new Map<string, { offset: number; end: number }>();
  const open = ({
    topic,
    topicId,
    partition,
    replicas,
    start,
    end,
    mayBeCompacted,
  }: (typeof partitions)[number]): BatchSink => {
    const name = partitionName({ topic, partition });
    const logEnd = progress.finished?.logEnds[name] ?? 0;
    const comparisons = nodes.brokers
      .filter(({ nodeId }) => replicas.includes(nodeId))
      .map(
        ({ folder }) =>
          new ReplicaComparison({
            batchesFrom: (offset) => storedBatches(fs, join(folder, name), offset),
            start,
            end,
            logEnd,
            mayBeCompacted,
          }),
      );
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
      },
    };
  };
  await readBatches(client, partitions, open, transfer.readOptions);
  return { damaged, outdated, bytes: transfer.bytes };
}
