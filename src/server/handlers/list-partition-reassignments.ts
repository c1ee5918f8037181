/** ListPartitionReassignments v0: the reassignments in progress of the named partitions. Null means all partitions. */
import type { MetadataImage, Topic } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { ListPartitionReassignments } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function listPartitionReassignments({ image }: { readonly image: () => MetadataImage }): Route {
  return route(ListPartitionReassignments, { versions: [0, 0] }, ({ topics: requested }) => {
    const { topics } = image();
    const found =
      requested === null
        ? [...topics].map((topic) => ongoing(topic, topic.partitions.keys()))
        : requested.map(({ name, partitionIndexes }) => ongoing(topics.byName(name), partitionIndexes));
    return {
      errorCode: ErrorCode.NONE,
      errorMessage: null,
      topics: found.filter(({ partitions }) => partitions.length > 0),
    };
  });
}

function ongoing(topic: Topic | undefined, indexes: Iterable<number>) {
  const partitions = [...indexes].flatMap((index) => {
    const partition = topic?.partitions[index];
    if (partition === undefined) return [];
    const { replicas, addingReplicas, removingReplicas } = partition;
    if (addingReplicas.length === 0 && removingReplicas.length === 0) return [];
    return {
      partitionIndex: index,
      replicas: [...replicas],
      addingReplicas: [...addingReplicas],
      removingReplicas: [...removingReplicas],
    };
  });
  return { name: topic?.name ?? '', partitions };
}
