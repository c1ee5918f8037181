/** The JSON form of an assignment, which `--generate` prints and the other actions read. */
import {
  comparePartitions,
  describeLogDirs,
  partitionName,
  type Client,
  type ReplicaDirectory,
  type TopicPartition,
} from '../../../client/index.ts';
import { activeBrokers } from '../cluster/active-brokers.ts';
import { fail } from '../failures.ts';
import { listOf, object, text } from '../../../input/index.ts';
import { int32, PARTITION, readVersionedJson } from '../java/json-file.ts';
import type { Session } from '../session.ts';
import type { ReassignOptions } from './flags.ts';

const ANY_DIRECTORY = 'any';

export interface Placement extends TopicPartition {
  readonly replicas: readonly number[];
}

export interface Assignment {
  /** Sorted. */
  readonly partitions: readonly Placement[];
  /** The replicas that name a log directory, sorted by broker. */
  readonly directories: readonly ReplicaDirectory[];
}

export function readAssignment(options: ReassignOptions, session: Session): Assignment {
  const entry = object({ ...PARTITION, replicas: listOf(int32) }, { log_dirs: listOf(text) });
  const json = readVersionedJson(
    session,
    options.required('reassignment-json-file'),
    object({}, { partitions: listOf(entry) }),
  );
  const partitions = (json.partitions ?? [])
    .map(({ topic, partition, replicas, log_dirs: paths }) => {
      if (paths !== undefined && paths.length !== replicas.length)
        fail(`replicas and log_dirs of ${partitionName({ topic, partition })} have different lengths`);
      return { topic, partition, replicas, paths };
    })
    .sort(comparePartitions);
  const directories = partitions
    .flatMap(({ topic, partition, replicas, paths }) =>
      replicas.map((nodeId, index) => ({ topic, partition, nodeId, path: paths?.[index] ?? ANY_DIRECTORY })),
    )
    .filter(({ path }) => path !== ANY_DIRECTORY)
    .sort((one, other) => one.nodeId - other.nodeId);
  return { partitions, directories };
}

type Replica = Omit<ReplicaDirectory, 'path'>;

/** `TopicPartitionReplica.toString` */
export const replicaName = (replica: Replica): string => `${partitionName(replica)}-${replica.nodeId}`;

/** Finds the log directory of a replica, or with `isFuture` the one to which it is moving. */
export type FindDirectory = (replica: Replica, isFuture?: boolean) => string | undefined;

export async function directoriesOf(client: Client, replicas: readonly Replica[]): Promise<FindDirectory> {
  const active = replicas.length === 0 ? [] : await activeBrokers(client);
  const nodeIds = active.map(({ nodeId }) => nodeId).filter((id) => replicas.some(({ nodeId }) => nodeId === id));
  const partitions = [...new Map(replicas.map((each) => [partitionName(each), each])).values()];
  const paths = new Map(
    (await describeLogDirs(client, partitions, nodeIds)).flatMap(({ nodeId, path, replicas: stored }) =>
      stored.map((each) => [`${replicaName({ ...each, nodeId })} ${each.isFuture}`, path]),
    ),
  );
  return (replica, isFuture = false) => paths.get(`${replicaName(replica)} ${isFuture}`);
}

export const assignmentJson = (partitions: readonly Placement[], directoryOf?: FindDirectory): string =>
  JSON.stringify({
    version: 1,
    partitions: partitions.map(({ topic, partition, replicas }) => ({
      topic,
      partition,
      replicas,
      log_dirs: replicas.map((nodeId) => directoryOf?.({ topic, partition, nodeId }) ?? ANY_DIRECTORY),
    })),
  });

/** With the log directories that the replicas have now. */
export async function currentJson(client: Client, partitions: readonly Placement[]): Promise<string> {
  const replicas = partitions.flatMap((each) => each.replicas.map((nodeId) => ({ ...each, nodeId })));
  return assignmentJson(partitions, await directoriesOf(client, replicas));
}
