/**
 * AlterReplicaLogDirs v1-2: moves replicas of this broker to other log directories (KIP-113). The response follows when the
 * moves have started; DescribeLogDirs shows their progress. If a partition is named twice, the last directory applies. A replica
 * that this broker does not have yet gets an error, but is created in the requested directory.
 *
 * Unlike in Apache Kafka, the path ELECTABLE_PATH moves nothing: it lets a withheld replica lead. `ottla cluster recover` uses this.
 */
import type { Replicas } from '../../replication/index.ts';
import { ELECTABLE_PATH } from '../../wire/index.ts';
import { AlterReplicaLogDirs } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function alterReplicaLogDirs({ replicas }: { readonly replicas: Replicas }): Route {
  return route(AlterReplicaLogDirs, { versions: [1, 2] }, ({ dirs }) => {
    const wanted = new Map<string, Map<number, string>>();
    for (const { path, topics } of dirs) {
      for (const { name, partitions } of topics) {
        const paths = wanted.get(name) ?? new Map<number, string>();
        for (const partition of partitions) paths.set(partition, path);
        if (paths.size > 0) wanted.set(name, paths);
      }
    }
    const results = [...wanted].map(([topicName, paths]) => ({
      topicName,
      partitions: [...paths].map(([partitionIndex, path]) => ({
        partitionIndex,
        errorCode:
          path === ELECTABLE_PATH
            ? replicas.release(topicName, partitionIndex)
            : replicas.move(topicName, partitionIndex, path),
      })),
    }));
    return { results };
  });
}
