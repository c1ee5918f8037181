import { partitionName } from '../../client/index.ts';
import type { FolderServices } from '../../remote/new-cluster/index.ts';
import { SCHEMAS_TOPIC } from '../../schemas/registry/index.ts';
import { compareGroups } from './compare-groups.ts';
import { decoded } from './decoded.ts';
import type { CloneFolder } from './folder/clone-folder.ts';
import type { CloneProgress } from './folder/progress-file.ts';
import { metadataLines, storedMetadata } from './folder/stored-metadata.ts';
import { INTERNAL_REPLICAS, newMetadata } from './new-metadata.ts';
import { linesOf } from './omissions.ts';
import type { ClonePlan } from './plan.ts';

/** Compares all but the copied records. Returns a line for each difference, and adds to `omissions.ignored` of the plan. */
export function compareState(
  plan: ClonePlan,
  folder: CloneFolder,
  progress: CloneProgress,
  { fs, random }: FolderServices,
  isIgnored: (topic: string) => boolean,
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
    ...compareLines(metadataLines(metadata, topics, isIgnored), metadataLines(stored, topics, isIgnored)),
    ...(haveExpired ? ['the committed offsets of the folder have expired since the last run'] : []),
    ...compareGroups(plan, folder, isIgnored),
    ...compareSchemas(plan, folder),
  ];
}

function compareLines(source: readonly string[], folder: readonly string[]): string[] {
  const only = (side: string, lines: readonly string[], others: ReadonlySet<string>): string[] =>
    lines.filter((line) => !others.has(line)).map((line) => `only ${side} has the ${line}`);
  return [...only('the source', source, new Set(folder)), ...only('the folder', folder, new Set(source))];
}

function compareOffsets(
  { topics, deleted, omissions }: ClonePlan,
  folder: CloneFolder,
  progress: CloneProgress,
): string[] {
  const earlier = new Map(progress.topics.map((topic) => [topic.name, topic]));
  const ofPartitions = topics.flatMap(({ name: topic, sourceId, partitions }) => {
    const before = earlier.get(topic);
    if (before === undefined) return `only the source has the topic ${topic}`;
    if (before.sourceId !== sourceId) return `the topic ${topic} was deleted and created again`;
    return partitions.flatMap((each) => {
      const name = partitionName(each);
      const { end } = before.partitions[each.partition] ?? {};
      const start = Math.max(...folder.logsOf(each).map((log) => log.start));
      if (end === undefined) return [];
      if (end !== each.lastStable)
        return `${name}: the folder ends at offset ${end}, and the source at ${each.lastStable}`;
      if (each.recopied !== undefined) return `${name}: ${each.recopied}`;
      if (each.highWatermark > end) return `${name}: the source has an open transaction from offset ${end} on`;
      if (start < each.start)
        omissions.ignore(
          'records that the source has deleted since the last run',
          `${name} before offset ${each.start}`,
        );
      return start > each.start ? `${name}: the folder starts at offset ${start}, and the source at ${each.start}` : [];
    });
  });
  return [...deleted.map((name) => `only the folder has the topic ${name}`), ...ofPartitions];
}

/** Compares the schemas of a registry with the logs that the clone has written. */
function compareSchemas({ schemas }: ClonePlan, folder: CloneFolder): string[] {
  if (schemas === undefined) return [];
  const lineOf = ({ key, value }: { key: Buffer | null; value: Buffer | null }): string =>
    `schema record ${key?.toString()} ${value?.toString()}`;
  const { brokers } = folder.nodes;
  const copies = Map.groupBy(
    brokers.flatMap((node) => [...new Set([...folder.batchesOf(node, SCHEMAS_TOPIC)].flatMap(decoded).map(lineOf))]),
    (line) => line,
  );
  const replicas = Math.min(INTERNAL_REPLICAS, brokers.length);
  return [
    ...compareLines(schemas.records.map(lineOf), [...copies.keys()]),
    ...[...copies].flatMap(([line, { length }]) => (length < replicas ? `a replica lacks the ${line}` : [])),
  ];
}
