/**
 * AlterReplicaLogDirs v1-2: moves replicas of this broker to other log directories (KIP-113). The response follows when the
 * moves have started; DescribeLogDirs shows their progress. If a partition is named twice, the last directory applies. A replica
 * that this broker does not have yet gets an error, but is created in the requested directory.
 */
import { mapping, type Clock, type Work } from '../../base/index.ts';
import type { Replicas } from '../../replication/index.ts';
import { type Input } from '../../wire/index.ts';
import {
  AlterReplicaLogDirs,
  type AlterReplicaLogDirsRequest,
  type AlterReplicaLogDirsResponse,
} from '../../wire/messages/index.ts';
import { inRequestSlices } from '../request-slices.ts';
import { route, type Route } from '../route.ts';

export function alterReplicaLogDirs({
  replicas,
  clock,
}: {
  readonly replicas: Replicas;
  readonly clock: Clock;
}): Route {
  function* moving({ dirs }: AlterReplicaLogDirsRequest): Work<Input<typeof AlterReplicaLogDirsResponse>> {
    const wanted = new Map<string, Map<number, string>>();
    for (const { path, topics } of dirs) {
      for (const { name, partitions } of topics) {
        const paths = wanted.get(name) ?? new Map<number, string>();
        for (const partition of partitions) paths.set(partition, path);
        if (paths.size > 0) wanted.set(name, paths);
      }
    }
    const results = [];
    for (const [topicName, paths] of wanted) {
      const partitions = yield* mapping(paths, ([partitionIndex, path]) => ({
        partitionIndex,
        errorCode: replicas.move(topicName, partitionIndex, path),
      }));
      results.push({ topicName, partitions });
    }
    return { results };
  }
  return route(AlterReplicaLogDirs, {}, (request, context) => inRequestSlices(clock, context, moving(request)));
}
