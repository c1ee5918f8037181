import { join } from 'node:path';
import { groupBy } from '../../base/index.ts';
import { partitionName, type CommittedOffset } from '../../client/index.ts';
import type { FolderServices } from '../../remote/new-cluster/index.ts';
import { SCHEMAS_TOPIC } from '../../services/registry/index.ts';
import { GROUPS_TOPIC } from '../../server/index.ts';
import { storedBatches } from '../../storage/inspection/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import { decoded } from './decoded.ts';
import type { CloneFolder } from './folder/clone-folder.ts';
import type { CloneProgress } from './folder/progress-file.ts';
import { offsetRecordsIn, storedLogStarts } from './folder/served-writes.ts';
import { metadataLines, storedMetadata } from './folder/stored-metadata.ts';
import { INTERNAL_REPLICAS, newMetadata } from './new-metadata.ts';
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
  const topics = plan.topics.map(({ name }) => name);
  const stored = storedMetadata(fs, controller, progress.clusterId);
  const haveExpired = plan.groups.length > 0 && plan.askedAt >= (progress.finished?.offsetsExpireAt ?? 0);
  return [
    ...(plan.selection.skipsDenied
      ? []
      : linesOf(plan.omissions.denied).map((line) => `the user may not read ${line}`)),
    ...compareOffsets(plan, folder, progress),
    ...compareLines(metadataLines(metadata, topics), metadataLines(stored, topics)),
    ...(haveExpired ? ['the committed offsets of the folder have expired since the last run'] : []),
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
  const logStarts = nodes.brokers.map((node) => ({ ...node, startOf: storedLogStarts(fs, node.folder) }));
  const ofPartitions = topics.flatMap(({ name: topic, sourceId, partitions }) => {
    const before = earlier.get(topic);
    if (before === undefined) return `only the source has the topic ${topic}`;
    if (before.sourceId !== sourceId) return `the topic ${topic} was deleted and created again`;
    return partitions.flatMap((each) => {
      const name = partitionName(each);
      const { end } = before.partitions[each.partition] ?? {};
      const starts = logStarts
        .filter(({ nodeId }) => each.replicas.includes(nodeId))
        .map(({ startOf }) => startOf(name));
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
  const offsetLine = (
    groupId: string,
    { topic, partition, offset, metadata }: Omit<CommittedOffset, 'leaderEpoch'>,
  ): string =>
    `offset ${offset} of group ${groupId} in ${topic}-${partition}${metadata === '' ? '' : ` with the metadata ${metadata}`}`;
  const schemaLine = ({ key, value }: { key: Buffer | null; value: Buffer | null }): string =>
    `schema record ${key?.toString()} ${value?.toString()}`;
  const expected = [
    ...plan.groups.flatMap(({ id, offsets }) => offsets.map((each) => offsetLine(id, each))),
    ...(plan.schemas?.records.map(schemaLine) ?? []),
  ];
  const linesIn = (folder: string): string[] => [
    ...batchesOf(folder, GROUPS_TOPIC)
      .flatMap((batch) => [...offsetRecordsIn(batch)])
      .flatMap(({ value, ...key }) => (value === null ? [] : offsetLine(key.groupId, { ...key, ...value }))),
    ...(plan.schemas === undefined
      ? []
      : batchesOf(folder, SCHEMAS_TOPIC).flatMap((batch) => decoded(batch).map(schemaLine))),
  ];
  const copies = groupBy(
    nodes.brokers.flatMap(({ folder }) => [...new Set(linesIn(folder))]),
    (line) => line,
  );
  const replicas = Math.min(INTERNAL_REPLICAS, nodes.brokers.length);
  return [
    ...compareLines(expected, [...copies.keys()]),
    ...[...copies].flatMap(([line, { length }]) => (length < replicas ? `a replica lacks the ${line}` : [])),
  ];
}
