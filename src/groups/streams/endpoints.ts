/** Which endpoint has the state of which partitions, for interactive queries (EndpointToPartitionsManager). */
import type { Topics } from '../../metadata/index.ts';
import type { ConfiguredTopology } from './configured-topology.ts';
import type { Member } from './streams-member.ts';
import type { StreamsGroupApis } from './streams-requests.ts';
import { listTasks, type Task } from './tasks.ts';
import { inputsOf } from './topology.ts';

type Endpoints = NonNullable<StreamsGroupApis['streamsGroupHeartbeat']['response']['partitionsByUserEndpoint']>;

/** One entry for each member with an endpoint. */
export function partitionsByEndpoint(
  members: readonly Member[],
  topology: ConfiguredTopology,
  topics: Topics,
): Endpoints {
  const partitionsOf = (tasks: Iterable<Task>): Endpoints[number]['activePartitions'] =>
    listTasks(tasks).flatMap(({ subtopologyId, partitions }) => {
      const subtopology = topology.subtopologies.get(subtopologyId);
      return [...new Set(subtopology && inputsOf(subtopology))].flatMap((topic) => {
        // The inputs of a subtopology may have different partition counts.
        const existing = partitions.filter((each) => each < (topics.byName(topic)?.partitions.length ?? 0));
        return existing.length === 0 ? [] : [{ topic, partitions: existing }];
      });
    });
  return members.flatMap(({ metadata: { userEndpoint }, assigned }) =>
    userEndpoint === null
      ? []
      : {
          userEndpoint,
          activePartitions: partitionsOf(assigned.active.keys()),
          standbyPartitions: partitionsOf([...assigned.standby.keys(), ...assigned.warmup.keys()]),
        },
  );
}
