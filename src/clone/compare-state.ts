import { join } from 'node:path';
import { partitionName } from '../client/index.ts';
import type { FolderServices } from '../new-cluster/index.ts';
import { SCHEMAS_TOPIC } from '../registry/index.ts';
import { GROUPS_TOPIC } from '../server/index.ts';
import { CHECKPOINT, readOffsetCheckpoint } from '../storage/index.ts';
import { storedBatches, storedSegments } from '../storage/inspection/index.ts';
import type { RecordBatch } from '../wire/records/index.ts';
import { decoded } from './decoded.ts';
import type { CloneFolder } from './folder/clone-folder.ts';
import type { CloneProgress } from './folder/progress-file.ts';
import { offsetCommitsIn, type OffsetCommit } from './folder/served-writes.ts';
import { metadataLines, storedMetadata } from './folder/stored-metadata.ts';
import { newMetadata } from './new-metadata.ts';
import { linesOf } from './omissions.ts';
import type { ClonePlan } from './plan.ts';

/** Compares all but the copied records. Returns a line for each difference. */
export function compareState(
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
  const offsetLine = ({ groupId, topic, partition, offset, metadata }: OffsetCommit): string =>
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
