import { join } from 'node:path';
import { partitionName } from '../client/index.ts';
import type { FolderServices } from '../new-cluster/index.ts';
import { SCHEMAS_TOPIC } from '../registry/index.ts';
import { GROUPS_TOPIC } from '../server/index.ts';
import { CHECKPOINT, readOffsetCheckpoint } from '../storage/index.ts';
import { storedBatches, storedSegments } from '../storage/inspection/index.ts';
import { COMPRESSION_TYPES, prepareCompression, type RecordBatch } from '../wire/records/index.ts';
import { CloneError } from './clone-error.ts';
import { decoded } from './decoded.ts';
import type { CloneFolder } from './folder/clone-folder.ts';
import type { CloneProgress } from './folder/progress-file.ts';
import { offsetCommitsIn } from './folder/served-writes.ts';
import { metadataLines, storedMetadata } from './folder/stored-metadata.ts';
import { newMetadata } from './new-metadata.ts';
import { linesOf } from './omissions.ts';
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
  const { damaged, bytes } = await compareRecords(source, before, folder, progress, services, options);
  // The source is asked again, because it may have changed while its records were read.
  const plan = await ask();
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

async function compareRecords(
  { client }: CloneSource,
  plan: ClonePlan,
  { nodes }: CloneFolder,
  progress: CloneProgress,
  { fs, clock }: FolderServices,
  options: TransferOptions,
): Promise<{ readonly damaged: ReadonlyMap<string, string>; readonly bytes: number }> {
  if (plan.topics.some(({ mayBeCompacted }) => mayBeCompacted))
    await Promise.all(COMPRESSION_TYPES.map((type) => prepareCompression(type)));
  const partitions = plan.topics.flatMap(({ mayBeCompacted, partitions: all }) =>
    all.flatMap((each) => (each.kept === undefined ? [] : { ...each, end: each.kept.end, mayBeCompacted })),
  );
  const transfer = new Transfer(
    partitions.reduce((sum, { start, end }) => sum + end - start, 0),
    options,
    clock,
  );
  const damaged = new Map<string, string>();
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
      },
    };
  };
  await readBatches(client, partitions, open, transfer.readOptions);
  return { damaged, bytes: transfer.bytes };
}

/** Compares all but the copied records. */
function compareState(
  plan: ClonePlan,
  folder: CloneFolder,
  progress: CloneProgress,
  { fs, random }: FolderServices,
): string[] {
  const { brokers, controller } = folder.nodes;
  const directories = new Map(brokers.map(({ nodeId }) => [nodeId, '']));
  const metadata = newMetadata(plan, { generated: [], directories, usedProducerIds: 0, leaderEpoch: 0 }, random);
  return [
    ...(plan.selection.skipsDenied
      ? []
      : linesOf(plan.omissions.denied).map((line) => `the user may not read ${line}`)),
    ...compareOffsets(plan, folder, progress),
    ...compareLines(metadataLines(metadata), metadataLines(storedMetadata(fs, controller, progress.clusterId))),
    ...compareGenerated(plan, folder),
  ];
}

function compareLines(source: readonly string[], folder: readonly string[]): string[] {
  const only = (side: string, lines: readonly string[], others: ReadonlySet<string>): string[] =>
    lines.filter((line) => !others.has(line)).map((line) => `only ${side} has the ${line}`);
  return [...only('the source', source, new Set(folder)), ...only('the folder', folder, new Set(source))];
}

function compareOffsets({ topics, deleted }: ClonePlan, { fs, nodes }: CloneFolder, progress: CloneProgress): string[] {
  const earlier = new Map(progress.topics.map((topic) => [topic.name, topic]));
  const logStarts = nodes.brokers.map((node) => ({
    ...node,
    offsets: readOffsetCheckpoint(fs, join(node.folder, CHECKPOINT.logStart)),
  }));
  const ofPartitions = topics.flatMap(({ name: topic, sourceId, partitions }) => {
    const before = earlier.get(topic);
    if (before === undefined) return `only the source has the topic ${topic}`;
    if (before.sourceId !== sourceId) return `the topic ${topic} was deleted and created again`;
    return partitions.flatMap((each) => {
      const name = partitionName(each);
      const { end } = before.partitions[each.partition] ?? {};
      const starts = logStarts
        .filter(({ nodeId }) => each.replicas.includes(nodeId))
        .map(({ folder, offsets }) => Math.max(offsets.get(name) ?? 0, storedSegments(fs, join(folder, name))[0] ?? 0));
      const start = starts.find((offset) => offset !== each.start);
      if (end === undefined) return [];
      if (end !== each.lastStable)
        return `${name}: the folder ends at offset ${end}, and the source at ${each.lastStable}`;
      if (each.recopied !== undefined) return `${name}: ${each.recopied}`;
      if (each.highWatermark > end) return `${name}: the source has an open transaction from offset ${end} on`;
      return start === undefined
        ? []
        : `${name}: the folder starts at offset ${start}, and the source at ${each.start}`;
    });
  });
  return [...deleted.map((name) => `only the folder has the topic ${name}`), ...ofPartitions];
}

/** Compares the committed offsets and the schemas of a registry with the logs that the clone has written. */
function compareGenerated(plan: ClonePlan, { fs, nodes }: CloneFolder): string[] {
  const batchesOf = (folder: string, topic: string): RecordBatch[] =>
    fs
      .list(folder)
      .filter((name) => name.startsWith(`${topic}-`))
      .flatMap((name) => [...storedBatches(fs, join(folder, name), 0)].filter((batch) => batch.isValid()));
  const offsetLine = ({
    groupId,
    topic,
    partition,
    offset,
    metadata,
  }: {
    groupId: string;
    topic: string;
    partition: number;
    offset: number;
    metadata: string;
  }): string =>
    `offset ${offset} of group ${groupId} in ${topic}-${partition}${metadata === '' ? '' : ` with the metadata ${metadata}`}`;
  const schemaLine = ({ key, value }: { key: Buffer | null; value: Buffer | null }): string =>
    `schema record ${key?.toString()} ${value?.toString()}`;
  const expected = [
    ...plan.groups.flatMap(({ id: groupId, offsets }) => offsets.map((each) => offsetLine({ ...each, groupId }))),
    ...(plan.schemas?.records.map(schemaLine) ?? []),
  ];
  const stored = nodes.brokers.flatMap(({ folder }) => [
    ...batchesOf(folder, GROUPS_TOPIC).flatMap((batch) => [...offsetCommitsIn(batch)].map(offsetLine)),
    ...(plan.schemas === undefined
      ? []
      : batchesOf(folder, SCHEMAS_TOPIC).flatMap((batch) => decoded(batch).map(schemaLine))),
  ]);
  return compareLines(expected, [...new Set(stored)]);
}
